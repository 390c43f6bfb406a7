#include "security/node_sasl.h"

namespace tributary::broker {

struct NodeSasl::Impl {};

NodeSasl::NodeSasl(ShardContext&) {}
NodeSasl::~NodeSasl() = default;

Result<std::shared_ptr<const sasl::Server>> NodeSasl::server(const config::Listener&) {
  return fail(Errc::kUnsupported, "SASL is not supported yet");
}
Result<std::shared_ptr<const sasl::Client>> NodeSasl::client(const std::string&, bool) {
  return fail(Errc::kUnsupported, "SASL is not supported yet");
}

void NodeSasl::reconfigure(const control::ImagePtr&) {}
void NodeSasl::report(MetricSink&) const {}

}  // namespace tributary::broker
