// Reloads the stores of this process when they change, and reports failed reloads and certificates that
// expire. It has a thread of its own, because files may be slow, and because it also works while the node
// waits for its cluster.
#pragma once
#include <condition_variable>
#include <map>
#include <mutex>
#include <thread>

#include "shard/health_problems.h"
#include "tributary/base/clock.h"
#include "tributary/base/metrics.h"

namespace tributary::broker {

class CertificateWatch {
 public:
  explicit CertificateWatch(HealthProblems& problems);
  ~CertificateWatch();

  // Starts a round at once, and waits a moment for its end.
  void hurry();
  void report(MetricSink& sink) const;

 private:
  using Problems = std::map<std::pair<std::string, std::string>, HealthProblem>;  // by kind and subject

  void run();
  void look();
  void publish(Problems found);

  HealthProblems& problems_;
  const SystemClock clock_;  // OpenSSL goes by the real time, too
  Problems raised_;
  Counter reloads_;
  Counter failed_reloads_;
  std::mutex mutex_;  // for the next three
  uint64_t asked_ = 0;
  uint64_t answered_ = 0;
  bool stopping_ = false;
  std::condition_variable changed_;
  std::thread thread_;
};

}  // namespace tributary::broker
