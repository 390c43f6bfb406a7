// Plays plans, each in a process of its own, so that a crash ends only that one and leaks do not matter.
#pragma once
#include <sys/types.h>

#include "play.h"

namespace tributary::sim::daemon {

struct Job {
  Plan plan;
  bool prints = false;
  // Things lie elsewhere in memory then. If the trace changes, something depends on addresses.
  bool has_other_allocator = false;
  const Scenario* scenario = nullptr;  // is played in place of the plan, with its seed
};

struct Ending {
  Job job;
  Verdict verdict;
  std::string finding;  // empty: it has passed
  double cpu_seconds = 0;
};

class Runs {
 public:
  Runs();
  Runs(const Runs&) = delete;
  Runs& operator=(const Runs&) = delete;
  ~Runs();

  void start(Job job);
  size_t size() const { return running_.size(); }
  Ending wait_for_one();  // ends the program after SIGINT or SIGTERM

 private:
  void end_all();

  struct Running {
    Job job;
    Verdict* verdict;
    std::string directory;
  };
  std::map<pid_t, Running> running_;
};

}  // namespace tributary::sim::daemon
