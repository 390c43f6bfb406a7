// What holds this node up right now. Whoever notices a problem raises it here, and clears it when it ends.
// Each problem then appears in the log, in a metric, and in `tributary cluster health`. Any thread.
#pragma once
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "tributary/base/mutex.h"

namespace tributary::broker {

struct HealthProblem {
  enum class Severity {
    kWarning,    // health names it and passes: clients are served, and the next broker may stop
    kAttention,  // health fails, because an operator has to act; but the next broker may stop
    kUnhealthy,  // health fails, and the replicas of this node do not count when another one is to stop
  };

  std::string kind;     // the metric's label, from a fixed set, for example "stray_logs"
  std::string subject;  // a partition or a directory; empty if the whole node has the problem
  std::string text;     // the cause and the next step
  Severity severity = Severity::kUnhealthy;
};

class HealthProblems {
 public:
  // Logs the problem if it is new. Otherwise replaces the one of the same kind and subject.
  void raise(HealthProblem problem);
  // Does nothing if there is no such problem.
  void clear(std::string_view kind, std::string_view subject = {});
  // Sorted by kind and subject.
  std::vector<HealthProblem> list() const;

 private:
  mutable Mutex mutex_;
  std::map<std::pair<std::string, std::string>, HealthProblem> problems_ GUARDED_BY(mutex_);
};

}  // namespace tributary::broker
