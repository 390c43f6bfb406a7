// Has the shards copy the records of failbacks into their side topics (link/failback.h). These are replays
// that need no stored definition, because everything follows from the orders. Control thread.
#pragma once
#include "links/shard_links.h"

namespace tributary::broker {

class SavingLink {
 public:
  explicit SavingLink(Node& node) : node_(node) {}

  // This cluster's metadata has a new revision.
  void follow(const control::Image& image, const link::FailbacksPtr& failbacks);

 private:
  void define();
  void add_flow(const std::string& topic, const std::shared_ptr<const link::Failback>& order,
                bool takes_tails, link::LinkDefinition& definition);
  void share_out(const control::Image& image);

  Node& node_;
  link::Failbacks::ByTopic<link::FailbackOrder> orders_;  // those that are saving
  LinkWork common_;                                       // without brokers and feeds
  std::vector<LinkWorkPtr> work_;                         // by shard
};

}  // namespace tributary::broker
