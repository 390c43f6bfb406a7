// What keeps this node from doing its part among the controllers. The control thread sets it; any thread may
// read it.
#pragma once
#include <array>
#include <string>

#include "tributary/base/mutex.h"

namespace tributary::broker {

class HealthProblems;

class QuorumHealth {
 public:
  // The most urgent comes first.
  enum class Kind {
    kLostMajority,  // no controller can ever be elected
    kShortLog,
    kNoController,
    kNoControllerRole,
    kNoVote,
    kSlowDisk,
    kSilentVoter,  // this node has no vote, and may be meant to replace that voter
  };

  void report_to(HealthProblems& problems) { problems_ = &problems; }
  // The text names the cause and the next step. An empty one ends the problem.
  void set(Kind kind, std::string text);
  std::string text(Kind kind) const;
  // Returns why no other controller should stop now, as far as this node is the reason. Empty if it is not.
  std::string hindrance() const;
  // Returns why there is no active controller. Empty if there is one, or during an ordinary election.
  std::string missing_controller() const;

 private:
  HealthProblems* problems_ = nullptr;
  mutable Mutex mutex_;
  std::array<std::string, 7> texts_ GUARDED_BY(mutex_);
};

}  // namespace tributary::broker
