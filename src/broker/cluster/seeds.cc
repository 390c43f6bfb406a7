#include "cluster/seeds.h"

#include <spdlog/spdlog.h>

#include "tributary/net/executors.h"

#include "tributary/config/resolve.h"
#include "tributary/net/service_lookup.h"

namespace tributary::broker {
namespace {

constexpr auto kPause = std::chrono::seconds(1);

// Parses host:port, or id@host:port as in controller.quorum.voters.
Result<Endpoint> parse_server(std::string_view text) {
  if (auto endpoint = parse_endpoint(text.substr(text.find('@') + 1))) return *endpoint;
  return fail(Errc::kInvalidArgument,
              fmt::format("the address of a controller must be host:port, not \"{}\"", text));
}

}  // namespace

Result<Seeds> Seeds::from(const config::Values& values) {
  Seeds seeds;
  for (const std::string& server : config::quorum_servers(values)) {
    if (config::is_service_name(server)) {
      seeds.services_.push_back(server);
    } else {
      TRIBUTARY_ASSIGN(auto endpoint, parse_server(server));
      seeds.addresses_.push_back(std::move(endpoint));
    }
  }
  return seeds;
}

Seeds::Found Seeds::look_up() const {
  Found found{addresses_, {}};
  for (const std::string& service : services_) {
    const auto servers = net::look_up_service(service);
    if (servers && !servers->empty()) {
      found.servers.insert(found.servers.end(), servers->begin(), servers->end());
    } else {
      found.servers.push_back({"", service, 0});
      found.fault = servers ? service + " has no servers" : servers.error().message;
    }
  }
  return found;
}

void SeedSearch::search() {
  if (!seeds_.has_services() || std::exchange(busy_, true)) return;
  if (!thread_) thread_.emplace(1);
  net::post(*thread_, [this] {
    net::post(context_, [this, found = seeds_.look_up()]() mutable { take(std::move(found)); });
  });
}

void SeedSearch::take(Seeds::Found found) {
  pause_.after(kPause, [this] { busy_ = false; });
  if (found.fault.empty()) found_(std::move(found.servers));
  if (found.fault == logged_) return;
  logged_ = std::move(found.fault);
  if (!logged_.empty()) spdlog::warn("cannot find the controllers in DNS: {}", logged_);
}

}  // namespace tributary::broker
