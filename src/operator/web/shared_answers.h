// Lets all open tabs share the work for one question: who asks while its answer is being made waits for that
// one, and a small answer is kept for a moment. Any thread.
#pragma once
#include <chrono>
#include <future>

#include "tributary/admin/http_server.h"
#include "tributary/base/mutex.h"

namespace tributary::web {

class SharedAnswers {
 public:
  using Time = std::chrono::steady_clock::time_point;

  static constexpr size_t kMostKeptBytes = 2 << 20;

  explicit SharedAnswers(std::function<Time()> now) : now_(std::move(now)) {}

  // `make` must not throw.
  admin::HttpResponse get(const std::string& question, std::chrono::milliseconds lifetime,
                          const std::function<admin::HttpResponse()>& make);
  // After a change, later questions get new answers.
  void forget();

 private:
  struct Entry {
    std::shared_future<admin::HttpResponse> answer;
    Time expires = Time::max();
    size_t bytes = 0;
  };

  void keep(const std::string& question, const std::shared_ptr<Entry>& entry,
            std::chrono::milliseconds lifetime);

  const std::function<Time()> now_;
  Mutex mutex_;
  std::map<std::string, std::shared_ptr<Entry>> entries_ GUARDED_BY(mutex_);
};

}  // namespace tributary::web
