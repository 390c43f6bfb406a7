// The addresses at which this node has reached the other brokers. A login from there is probably theirs. Any
// thread.
#pragma once
#include <boost/asio/ip/address.hpp>
#include <set>

#include "tributary/base/mutex.h"

namespace tributary::net {

class NodeAddresses {
 public:
  void add(const boost::asio::ip::address& address) {
    constexpr size_t kMost = 4096;  // with more, most are of brokers that have moved
    const Lock lock(mutex_);
    if (addresses_.size() == kMost) addresses_.clear();
    addresses_.insert(address);
  }

  bool contains(const boost::asio::ip::address& address) const {
    const Lock lock(mutex_);
    return addresses_.contains(address);
  }

 private:
  mutable Mutex mutex_;
  std::set<boost::asio::ip::address> addresses_ GUARDED_BY(mutex_);
};

}  // namespace tributary::net
