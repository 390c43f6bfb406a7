// A Cluster finds a broker that answers, learns the others from it, and sends each request to the broker that
// has to answer it. Each request has the whole timeout. It goes to another broker if one cannot be reached,
// and is sent again if the controller or a coordinator has moved. Calls block. Only one thread may use it.
#pragma once
#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tributary/client/broker_connection.h"
#include "tributary/client/metadata.h"
#include "tributary/security/rule.h"
#include "tributary/wire/error_code.h"

namespace tributary::client {

inline constexpr int32_t kAnyBroker = -1;

// Returns true if a signal came or the login was refused: waiting would not help.
inline bool is_final(const Error& error) {
  return error.code == Errc::kCancelled || error.code == Errc::kDenied;
}
// Also if no broker can be reached: further requests would fail in the same way.
inline bool ends_the_run(const Error& error) { return error.code == Errc::kIo || is_final(error); }

enum class CoordinatorOf : int8_t { kGroup = 0, kTransaction = 1 };

struct ClusterOptions {
  std::vector<Address> bootstrap;
  std::chrono::milliseconds timeout{};
  bool trace = false;              // prints requests to stderr
  Deadline end = Deadline::max();  // of all requests
  client::Security security = {};
  client::Security controller_security = {};  // see for_controllers()

  ConnectionOptions of_connections() const { return {security, trace, end}; }
};

class Cluster {
 public:
  explicit Cluster(ClusterOptions options) : options_(std::move(options)) {}

  // Describes these topics, or all of them. It never creates a topic.
  Result<Metadata> metadata(const std::optional<std::vector<std::string>>& topics, int32_t node = kAnyBroker);
  // For commands that act on the whole cluster, or judge it. Fails with kDenied if rules may hide a topic
  // from this login.
  Result<Metadata> whole_metadata();
  // Returns names that stand for all resources of this type: those in the rules, and * for the others.
  // Returns none without an authorizer.
  Result<std::vector<std::string>> names_in_rules(security::AclResourceType type);

  // Asks broker `node`, or any broker. If a request to any broker fails on the way, the next one gets it.
  template <typename Response, typename Request>
  Result<Answer<Response>> ask(int32_t node, const Request& request,
                               int16_t max_version = Request::kMaxVersion, Views views = Views::kOwned) {
    return on_connection<Response>(node, [&](BrokerConnection& connection) {
      return connection.call<Response>(request, deadline(), max_version, views);
    });
  }

  // Asks the broker or the controller at this address, over a connection of its own.
  template <typename Response, typename Request>
  Result<Answer<Response>> ask_at(const Address& address, const Request& request) const {
    const Deadline end = deadline();
    TRIBUTARY_ASSIGN(BrokerConnection connection,
                     BrokerConnection::open_any(address, end, options_.of_connections()));
    return connection.call<Response>(request, end);
  }

  // Asks the controller, and the new one if it has moved. code_of(response) returns its error
  // code.
  template <typename Response, typename Request, typename CodeOf>
  Result<Answer<Response>> ask_controller(const Request& request, CodeOf code_of) {
    const auto find = [&] { return controller(); };
    return ask_moving<Response>(find, request, code_of, Request::kMaxVersion);
  }
  template <typename Response, typename Request, typename CodeOf>
  Result<Answer<Response>> ask_coordinator(const std::string& group, const Request& request, CodeOf code_of,
                                           int16_t max_version = Request::kMaxVersion) {
    const auto find = [&] { return coordinator(group); };
    return ask_moving<Response>(find, request, code_of, max_version);
  }
  template <typename Response, typename Request, typename CodeOf>
  Result<Answer<Response>> ask_txn_coordinator(const std::string& id, const Request& request,
                                               CodeOf code_of) {
    const auto find = [&] { return coordinator(id, CoordinatorOf::kTransaction); };
    return ask_moving<Response>(find, request, code_of, Request::kMaxVersion);
  }

  Result<int32_t> controller();
  Result<int32_t> coordinator(const std::string& key, CoordinatorOf type = CoordinatorOf::kGroup);
  // Tells whether the first broker that answered serves the API.
  Result<bool> serves(wire::ApiKey key);
  Result<std::vector<Feature>> features(int32_t node = kAnyBroker);  // as of when the connection was opened

  // Waits a little before another attempt. Returns false if the deadline would pass.
  static bool pause(Deadline end);
  // The metadata names a broker for a moment after it has died. If `error` may mean that, waits a little and
  // returns true, for the first few rounds.
  static bool waits_for_successor(const Error& error, int round, Deadline end);
  // Returns another one for the same cluster that waits no longer than this for each response.
  Cluster with_timeout(std::chrono::milliseconds at_most) const;
  // Returns another one whose requests all end by then.
  Cluster until(Deadline end) const;
  // Returns another one whose ask_at() logs in as the controllers' listeners need it.
  Cluster for_controllers() const;
  int32_t timeout_ms() const { return static_cast<int32_t>(options_.timeout.count()); }
  Deadline deadline() const {
    return std::min(options_.end, std::chrono::steady_clock::now() + options_.timeout);
  }
  const ClusterOptions& options() const { return options_; }
  const std::vector<Address>& bootstrap() const { return options_.bootstrap; }

 private:
  template <typename Response, typename Call>
  Result<Answer<Response>> on_connection(int32_t node, Call call) {
    TRIBUTARY_ASSIGN(BrokerConnection * connection, connect(node));
    auto answer = call(*connection);
    while (!answer && answer.error().code == Errc::kIo && drop(node)) {
      TRIBUTARY_ASSIGN(connection, connect(node));
      answer = call(*connection);
    }
    return answer;
  }

  template <typename Response, typename Find, typename Request, typename CodeOf>
  Result<Answer<Response>> ask_moving(Find find, const Request& request, CodeOf code_of,
                                      int16_t max_version) {
    const Deadline end = deadline();
    for (int round = 1;; ++round) {
      TRIBUTARY_ASSIGN(const int32_t node, find());
      // Only a request that was not sent is sent again: it may change something.
      if (const auto reached = connect(node); !reached) {
        if (waits_for_successor(reached.error(), round, end)) continue;
        return tl::unexpected(reached.error());
      }
      auto answer = ask<Response>(node, request, max_version);
      if (!answer || !has_moved(code_of(**answer)) || !pause(end)) return answer;
    }
  }

  Status check_all_visible();
  Result<BrokerConnection*> connect(int32_t node);
  Result<BrokerConnection*> connect_any();
  // Closes a connection that failed. Returns true if another broker can be asked instead.
  bool drop(int32_t node);
  static bool has_moved(wire::ErrorCode code);

  ClusterOptions options_;
  size_t next_bootstrap_ = 0;
  bool sees_all_topics_ = false;
  std::map<int32_t, BrokerConnection> connections_;  // by node; kAnyBroker is the one that was found first
  std::map<int32_t, Address> brokers_;
};

}  // namespace tributary::client
