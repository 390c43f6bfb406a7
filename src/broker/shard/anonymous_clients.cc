#include "shard/anonymous_clients.h"

namespace tributary::broker {
namespace {

constexpr size_t kMostAnonymousClients = 200;  // the others are counted together
constexpr size_t kLongestAnonymousId = 64;

// Many client ids end in a number or a UUID, which would give each start of a program a series of its own.
std::string stem_of(std::string_view client_id) {
  std::string stem(client_id.substr(0, kLongestAnonymousId));
  std::ranges::replace_if(stem, [](char c) { return c < ' ' || c > '~'; }, '?');
  for (size_t dash = stem.rfind('-'); dash != std::string::npos && dash > 0; dash = stem.rfind('-')) {
    if (stem.find_first_not_of("0123456789abcdef", dash + 1) != std::string::npos) break;
    stem.erase(dash);
  }
  return stem;
}

}  // namespace

std::shared_ptr<const void> AnonymousClients::add(std::string_view listener, std::string_view host,
                                                  std::string_view client_id) {
  Key key{std::string(listener), std::string(host), stem_of(client_id)};
  const Lock lock(mutex_);
  if (clients_.size() >= kMostAnonymousClients && !clients_.contains(key)) key[1] = key[2] = "(others)";
  Client& client = clients_[key];
  ++client.connections;
  return client.token;
}

void AnonymousClients::report(MetricSink& sink) const {
  const Lock lock(mutex_);
  for (const auto& [key, client] : clients_) {
    const Labels labels = {{"listener", key[0]}, {"host", key[1]}, {"client_id", key[2]}};
    sink.gauge("tributary_anonymous_connections",
               "Open connections that have sent requests without authentication.", labels,
               static_cast<double>(client.token.use_count() - 1));
    sink.counter("tributary_anonymous_connections_total",
                 "Connections that have sent requests without authentication.", labels,
                 static_cast<double>(client.connections));
  }
}

}  // namespace tributary::broker
