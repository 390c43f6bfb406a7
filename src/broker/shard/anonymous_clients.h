// Counts who sends requests without a login, so that an operator sees whom closing a listener would lock out.
// Any thread.
#pragma once
#include <array>
#include <map>
#include <memory>
#include <string>

#include "tributary/base/metrics.h"
#include "tributary/base/mutex.h"

namespace tributary::broker {

class AnonymousClients {
 public:
  // Returns a token that counts as an open connection of this client for as long as it lives.
  std::shared_ptr<const void> add(std::string_view listener, std::string_view host,
                                  std::string_view client_id);
  void report(MetricSink& sink) const;

 private:
  using Key = std::array<std::string, 3>;
  struct Client {
    std::shared_ptr<const bool> token = std::make_shared<const bool>();
    uint64_t connections = 0;
  };

  mutable Mutex mutex_;
  std::map<Key, Client> clients_ GUARDED_BY(mutex_);
};

}  // namespace tributary::broker
