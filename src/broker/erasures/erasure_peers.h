// What the work on an erasure asks of other threads, brokers and clusters. Calls block; any thread.
#pragma once
#include "archive/broker_reports.h"
#include "erasures/errands.h"
#include "links/link_report.h"
#include "tributary/client/cluster.h"
#include "tributary/erasure/reach.h"
#include "tributary/erasure/rules.h"

namespace tributary::broker {

std::string place_of_broker(NodeId id);
LinksReport report_of_links(ErasureService& service);
// The result refers to `image`. Without `with_store`, it lacks the names of deleted topics.
Result<erasure::ClusterTopics> describe_topics(ErasureService& service, const control::Image& image,
                                               bool with_store);

class ErasurePeers {
 public:
  explicit ErasurePeers(ErasureService& service) : service_(service), brokers_(service.node, "erasures") {}
  void stop() { brokers_.stop(); }

  using Replies = std::map<NodeId, Result<reports::ErasureReply>>;
  // Asks every registered broker, and waits until each is ready or has failed.
  Replies ask_all(reports::ErasureCall call, const GoesOn& goes_on);
  // Makes a client's call to the source of a link, with the link's credentials, and waits until it is ready.
  Result<reports::ErasureReply> ask_source(const std::string& link, reports::ErasureCall call,
                                           const GoesOn& goes_on);

  // Changes the settings together, and only if they are what they were in `image`. Null deletes one. Returns
  // when this broker's metadata has the change.
  using Changes = erasure::Settings;
  Status store(const control::Image& image, const Changes& changes);

 private:
  Result<client::ClusterOptions> options_of(const std::string& link);
  Result<reports::ErasureReply> ask(const control::Image& image, NodeId id, const std::string& text);

  ErasureService& service_;
  BrokerReports brokers_;
};

}  // namespace tributary::broker
