// The addresses of the controllers, as configured. Where one is the name of a service in DNS, it stands for
// the servers that DNS lists, which may change.
#pragma once
#include <boost/asio/io_context.hpp>
#include <functional>
#include <optional>
#include <string>
#include <vector>
#include "tributary/net/executors.h"
#include "tributary/net/timer.h"

#include "tributary/base/endpoint.h"
#include "tributary/base/result.h"
#include "tributary/config/values.h"

namespace tributary::broker {

class Seeds {
 public:
  static Result<Seeds> from(const config::Values& values);

  struct Found {
    std::vector<Endpoint> servers;  // a service that DNS does not know stands there by name, without a port
    std::string fault;              // of the last such service
  };

  bool has_services() const { return !services_.empty(); }
  Found look_up() const;  // blocks if it has services

 private:
  std::vector<Endpoint> addresses_;
  std::vector<std::string> services_;
};

// Looks the services up again, on a thread of its own.
class SeedSearch {
 public:
  // `found` is called on the thread of `context`, if DNS knows all services.
  SeedSearch(boost::asio::io_context& context, Seeds seeds, std::function<void(std::vector<Endpoint>)> found)
      : context_(context), seeds_(std::move(seeds)), found_(std::move(found)), pause_(context) {}

  // Does nothing while a search is under way, and for a second after it.
  void search();

 private:
  void take(Seeds::Found found);

  boost::asio::io_context& context_;
  const Seeds seeds_;
  const std::function<void(std::vector<Endpoint>)> found_;
  net::Timer pause_;
  bool busy_ = false;
  std::string logged_;
  std::optional<net::WorkerPool> thread_;
};

}  // namespace tributary::broker
