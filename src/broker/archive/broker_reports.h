// Asks brokers for a report (tributary/reports). One thread at a time, which waits for the answer.
#pragma once
#include <map>
#include <memory>

#include "shard/node.h"
#include "tributary/control/image.h"
#include "tributary/net/peer_channel.h"
#include "tributary/reports/report.h"
#include "tributary/wire/messages/describe_configs.h"

namespace tributary::broker {

class BrokerReports {
 public:
  // `purpose` names the connections.
  BrokerReports(Node& node, const char* purpose) : node_(node), purpose_(purpose) {}
  // Ends a call that waits. Any thread, while the control thread still runs.
  void stop();

  Result<reports::Parts> ask(const control::Image& image, NodeId id, std::string_view key);
  // Sends the text in a tag of its own. Returns that of the response, or nothing if it has none.
  Result<reports::Parts> call(const control::Image& image, NodeId id, uint32_t tag, std::string_view text);

 private:
  using Read = std::function<reports::Parts(const wire::DescribeConfigsResponse&)>;
  Result<reports::Parts> send(const control::Image& image, NodeId id,
                              const wire::DescribeConfigsRequest& request, const Read& read);
  Result<reports::Parts> send_once(const control::Image& image, NodeId id,
                                   const wire::DescribeConfigsRequest& request, const Read& read);
  std::shared_ptr<net::PeerChannel> channel_to(const control::Image& image, NodeId id);

  Node& node_;
  const char* const purpose_;
  // Used on the control thread. A single channel would connect and log in again for each broker.
  struct Channels {
    std::map<NodeId, std::shared_ptr<net::PeerChannel>> by_broker;
    bool is_closed = false;
  };
  const std::shared_ptr<Channels> channels_ = std::make_shared<Channels>();
};

}  // namespace tributary::broker
