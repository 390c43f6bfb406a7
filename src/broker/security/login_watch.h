// Reports listeners whose mechanisms lack something outside this node: an identity provider's keys, or a
// keytab. It is a job, because files may be slow.
#pragma once
#include <map>

#include "shard/health_problems.h"
#include "shard/job_pool.h"
#include "tributary/base/mutex.h"
#include "tributary/sasl/listener_server.h"

namespace tributary::broker {

class LoginWatch {
 public:
  LoginWatch(HealthProblems& problems, JobPool& pool)
      : problems_(problems), job_(std::make_shared<JobPool::Job>(pool, [this] { run(); })) {}
  ~LoginWatch() { job_->stop(); }

  // Looks at the server at once, so that a node is never ready before it has keys. One thread at a time.
  void add(const std::string& listener, std::shared_ptr<const sasl::ListenerServer> server);
  // Returns a function that starts the next round. Any thread may call it, also when this object is gone.
  std::function<void()> waker() const;

 private:
  struct Watched {
    std::string listener;
    std::shared_ptr<const sasl::ListenerServer> server;
    std::map<std::string, HealthProblem> raised = {};  // by kind
  };

  void run();
  void look_at(Watched& watched);

  HealthProblems& problems_;
  Mutex mutex_;
  std::vector<Watched> watched_ GUARDED_BY(mutex_);
  const std::shared_ptr<JobPool::Job> job_;
};

}  // namespace tributary::broker
