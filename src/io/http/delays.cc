#include "tributary/http/delays.h"

namespace tributary::http {

Delays::Entry::~Entry() {
  if (!place_) return;
  const Lock lock(delays_.mutex_);
  delays_.causes_.erase(*place_);
}

void Delays::Entry::set(std::string cause) {
  const Lock lock(delays_.mutex_);
  if (!place_) place_ = delays_.causes_.emplace(delays_.causes_.end());
  **place_ = std::move(cause);
}

std::string Delays::oldest() const {
  const Lock lock(mutex_);
  return causes_.empty() ? "" : causes_.front();
}

}  // namespace tributary::http
