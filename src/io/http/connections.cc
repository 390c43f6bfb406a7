#include "tributary/http/connections.h"

namespace tributary::http {

std::unique_ptr<Connection> Connections::take() {
  const Lock lock(mutex_);
  if (idle_.empty()) return std::make_unique<Connection>(options_);
  auto connection = std::move(idle_.back());
  idle_.pop_back();
  return connection;
}

void Connections::give_back(std::unique_ptr<Connection> connection) {
  const Lock lock(mutex_);
  idle_.push_back(std::move(connection));
}

}  // namespace tributary::http
