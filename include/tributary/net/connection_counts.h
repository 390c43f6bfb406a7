// Counts the open connections, in total and for each client address, from accept to close. Used once for each
// connection. Any thread.
#pragma once
#include <boost/asio/ip/address.hpp>
#include <map>
#include <optional>
#include <utility>

#include "tributary/base/mutex.h"

namespace tributary::net {

class ConnectionCounts {
 public:
  using Address = boost::asio::ip::address;

  // One counted connection. Uncounts it when destroyed, and must not outlive the counts.
  class Place {
   public:
    Place(ConnectionCounts& counts, Address address) : counts_(&counts), address_(std::move(address)) {}
    Place(Place&& other) noexcept
        : counts_(std::exchange(other.counts_, nullptr)), address_(std::move(other.address_)) {}
    Place& operator=(Place&&) = delete;
    ~Place() {
      if (counts_ != nullptr) counts_->give_back(address_);
    }

   private:
    ConnectionCounts* counts_;
    Address address_;
  };

  // Returns null if a limit is reached.
  std::optional<Place> take(const Address& address, size_t most, size_t most_of_address) {
    const Lock lock(mutex_);
    const auto found = by_address_.find(address);
    if (total_ >= most || (found == by_address_.end() ? 0 : found->second) >= most_of_address)
      return std::nullopt;
    ++total_;
    ++by_address_[address];
    return Place(*this, address);
  }

 private:
  void give_back(const Address& address) {
    const Lock lock(mutex_);
    --total_;
    const auto found = by_address_.find(address);
    if (--found->second == 0) by_address_.erase(found);
  }

  Mutex mutex_;
  size_t total_ GUARDED_BY(mutex_) = 0;
  std::map<Address, size_t> by_address_ GUARDED_BY(mutex_);
};

}  // namespace tributary::net
