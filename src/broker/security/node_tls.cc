#include "security/node_tls.h"

namespace tributary::broker {

struct NodeTls::Impl {};

NodeTls::NodeTls(ShardContext&) {}
NodeTls::~NodeTls() = default;

Result<std::shared_ptr<const transport::TlsServer>> NodeTls::server(const config::Listener&) {
  return fail(Errc::kUnsupported, "TLS is not supported yet");
}
Result<std::shared_ptr<const transport::TlsClient>> NodeTls::client(const std::string&) {
  return fail(Errc::kUnsupported, "TLS is not supported yet");
}
Result<std::shared_ptr<const transport::TlsClient>> NodeTls::client(const config::SecuritySettings&) {
  return fail(Errc::kUnsupported, "TLS is not supported yet");
}

void NodeTls::reconfigure(const control::ImagePtr&) {}
void NodeTls::report(MetricSink&) const {}

}  // namespace tributary::broker
