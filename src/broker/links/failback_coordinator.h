// Takes topics through the steps of a failback (link/failback.h), for the links that this broker coordinates.
// Does nothing if there are none. Control thread.
#pragma once
#include "links/leader_poll.h"
#include "links/link_coordinator.h"
#include "links/tail_surveyor.h"

namespace tributary::broker {

class FailbackCoordinator {
 public:
  explicit FailbackCoordinator(LinkService& service);

  // This cluster's metadata has a new revision.
  void follow(control::ImagePtr image, std::shared_ptr<const link::MirrorTopics> mirrors,
              link::FailbacksPtr failbacks);
  const std::map<std::string, std::string>& waits() const { return waits_; }  // by topic

 private:
  link::FailbackView here() const;
  void take(const reports::Parts& parts);

  Node& node_;
  control::ImagePtr image_;
  std::shared_ptr<const link::MirrorTopics> mirrors_;
  link::FailbacksPtr failbacks_;
  bool has_returning_ = false;
  LinkCoordinator writer_;
  TailSurveyor surveyor_;
  std::map<std::string, std::string> waits_;
  LeaderPoll poll_;
};

// Serves reports::kFailbacks. Any thread.
void ask_failbacks(Node& node, reports::TakeParts done);

}  // namespace tributary::broker
