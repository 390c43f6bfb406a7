// Calls of the registry's REST API over a Kafka connection. So a client needs no other address or login.
#pragma once
#include "tributary/client/cluster.h"
#include "tributary/schema/service.h"

namespace tributary::registry {

// Asks any broker. Fails with kUnsupported if that has no registry.
Result<schema::Reply> ask_brokers(client::Cluster& cluster, const schema::Call& call);

// The cluster must outlive it.
class ThroughBrokers final : public schema::Service {
 public:
  explicit ThroughBrokers(client::Cluster& cluster) : cluster_(cluster) {}
  Result<schema::Reply> call(const schema::Call& call) override { return ask_brokers(cluster_, call); }

 private:
  client::Cluster& cluster_;
};

// For the broker. A call is METHOD TARGET, a line end and the body. A reply is the status, a line end and the
// body.
std::optional<schema::Call> decode_call(std::string_view bytes);
std::string encode_reply(const schema::Reply& reply);

}  // namespace tributary::registry
