// The connections of a client, kept open between requests. Any thread.
#pragma once
#include <memory>
#include <vector>

#include "tributary/base/mutex.h"
#include "tributary/http/connection.h"

namespace tributary::http {

class Connections {
 public:
  explicit Connections(ConnectionOptions options) : options_(std::move(options)) {}

  // Returns one that nobody else uses until it is given back.
  std::unique_ptr<Connection> take();
  void give_back(std::unique_ptr<Connection> connection);

 private:
  const ConnectionOptions options_;
  Mutex mutex_;
  std::vector<std::unique_ptr<Connection>> idle_ GUARDED_BY(mutex_);
};

}  // namespace tributary::http
