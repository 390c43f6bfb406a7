// Reloads the stores of this node when they change, and reports failed reloads and certificates that
// expire. It is a job, because files may be slow, and because it also works while the node waits for its
// cluster.
#pragma once
#include <map>

#include "shard/health_problems.h"
#include "shard/job_pool.h"
#include "tributary/base/clock.h"
#include "tributary/base/metrics.h"
#include "tributary/base/mutex.h"
#include "tributary/transport/reloadable_tls.h"

namespace tributary::broker {

class CertificateWatch {
 public:
  CertificateWatch(HealthProblems& problems, JobPool& pool);

  // Watches it as long as somebody uses it. `listener` is the one whose server it is, if any. Any thread.
  void add(const std::shared_ptr<transport::ReloadableTls>& tls, const std::string& listener = {});
  // Starts a round at once, and waits a moment for its end.
  void hurry();
  void report(MetricSink& sink) const;
  uint64_t changes() const { return reloads_.value() + changed_problems_.value(); }

 private:
  using Problems = std::map<std::pair<std::string, std::string>, HealthProblem>;  // by kind and subject

  std::vector<std::pair<std::shared_ptr<transport::ReloadableTls>, std::string>> in_use() const;
  void run();
  void look();
  void publish(Problems found);

  HealthProblems& problems_;
  const SystemClock clock_;  // OpenSSL goes by the real time, too
  Problems raised_;
  Counter reloads_;
  Counter failed_reloads_;
  Counter changed_problems_;
  mutable Mutex mutex_;
  std::vector<std::pair<std::weak_ptr<transport::ReloadableTls>, std::string>> watched_
      GUARDED_BY(mutex_);  // with the listener
  uint64_t asked_ GUARDED_BY(mutex_) = 0;
  uint64_t answered_ GUARDED_BY(mutex_) = 0;
  ConditionVariable changed_;
  JobPool::Job job_;
};

}  // namespace tributary::broker
