// Reports listeners whose mechanisms lack something outside this node: an identity provider's keys, or a
// keytab. It has a thread of its own, because files may be slow.
#pragma once
#include <condition_variable>
#include <map>
#include <mutex>
#include <thread>

#include "shard/health_problems.h"
#include "tributary/sasl/listener_server.h"

namespace tributary::broker {

class LoginWatch {
 public:
  explicit LoginWatch(HealthProblems& problems) : problems_(problems) {}
  ~LoginWatch();

  // Looks at the server at once, so that a node is never ready before it has keys. One thread at a time.
  void add(const std::string& listener, std::shared_ptr<const sasl::ListenerServer> server);
  // Returns a function that starts the next round. Any thread may call it, also when this object is gone.
  std::function<void()> waker() const;

 private:
  struct Signals {
    std::mutex mutex;
    std::condition_variable changed;
    bool is_due = false, stops = false;
  };
  struct Watched {
    std::string listener;
    std::shared_ptr<const sasl::ListenerServer> server;
    std::map<std::string, HealthProblem> raised = {};  // by kind
  };

  void run();
  void look_at(Watched& watched);

  HealthProblems& problems_;
  const std::shared_ptr<Signals> signals_ = std::make_shared<Signals>();
  std::mutex mutex_;  // for watched_
  std::vector<Watched> watched_;
  std::thread thread_;
};

}  // namespace tributary::broker
