#include "controller/founding_host.h"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <boost/asio/post.hpp>

#include "controller/introductions.h"
#include "security/node_security.h"
#include "tributary/base/backoff.h"
#include "tributary/wire/own_tags.h"

namespace tributary::broker {
namespace {

constexpr auto kQuietWait = std::chrono::seconds(1);
// Longer than the pause of a broker that looks for its controllers.
constexpr auto kTimeForBrokers = std::chrono::milliseconds(1200);
constexpr int64_t kAskTimeoutMs = 1000;
constexpr int64_t kFirstPauseMs = 50;
constexpr int kDoublings = 4;  // up to 0.8 s

}  // namespace

Result<quorum::Founding::Outcome> FoundingHost::run(Node& node, const config::Listeners& listeners,
                                                    quorum::FoundingOptions options) {
  const config::Values& values = *node.values;
  security_ = node.to_controllers;
  is_controller_ = config::is_cluster_controller(values);
  std::optional<FoundingListener> listener;
  if (is_controller_) {
    const config::Listener& advertised = listeners.controller_advertised.front();
    const auto bind = std::ranges::find(listeners.bind, advertised.name, &config::Listener::name);
    listener_name_ = bind->name;
    listener.emplace(node.network, values, node.security->protect(*bind, true), context_,
                     [this](const auto& request, const auto& respond) { answer(request, respond); });
    options.self.endpoints = {{advertised.name, advertised.host, advertised.port}};
    options.size = config::quorum_size(values);
  }
  TRIBUTARY_ASSIGN(Seeds seeds, Seeds::from(values));
  options.seeds = seeds.look_up().servers;
  const std::vector<Endpoint> endpoints = options.seeds;
  search_.emplace(context_, std::move(seeds), [this](const auto& found) { set_seeds(found); });
  TRIBUTARY_ASSIGN(founding_, quorum::Founding::open(std::move(options)));
  had_promised_ = !founding_->introduce().promised.empty();
  if (listener) TRIBUTARY_TRY(listener->start());
  if (listener) wait_for_founders();
  if (is_controller_ && !had_promised_ && !config::has_role(values, "broker")) wait_for_brokers();
  set_seeds(endpoints);
  context_.run();
  set_waiting(false);
  if (founding_->outcome()) return *founding_->outcome();
  return tl::unexpected<Error>(ended_.error());
}

void FoundingHost::cancel() { context_.stop(); }

void FoundingHost::set_waiting(bool waiting) {
  const Lock lock(mutex_);
  waiting_ = waiting;
  if (!waiting) denial_.clear();
}

bool FoundingHost::waiting() const {
  const Lock lock(mutex_);
  return waiting_ && joining_.empty() && denial_.empty();
}

std::optional<std::string> FoundingHost::describe() const {
  const Lock lock(mutex_);
  if (!denial_.empty()) return denial_;
  if (!waiting_) return std::nullopt;
  return joining_.empty() ? "waiting for other nodes to form a cluster; the log lists them" : joining_;
}

void FoundingHost::wait_for_founders() {
  wait_.after(kQuietWait, [this] {
    has_waited_ = true;
    tell_of_waiting();
  });
}

// A node with a new disk looks like a founder until it has asked the others.
void FoundingHost::tell_of_waiting() {
  if (!has_waited_ || waits_for_brokers_ || !std::ranges::all_of(seeds_, &Seed::was_asked)) return;
  has_waited_ = false;
  set_waiting(true);
  on_waiting_();
}

// If all controllers have lost their disks, only the brokers can tell that the cluster exists.
void FoundingHost::wait_for_brokers() {
  waits_for_brokers_ = true;
  brokers_.after(kTimeForBrokers, [this] {
    waits_for_brokers_ = false;
    for (const SeedPtr& seed : seeds_) ask(seed);
    tell_of_waiting();
  });
}

void FoundingHost::answer(const wire::FindFoundersRequest& request,
                          const FoundingListener::Respond& respond) {
  const bool knew_cluster = founding_->knows_cluster();
  Status taken = founding_->take(introduction_from(request, listener_name_));
  if (!knew_cluster && founding_->knows_cluster()) {
    spdlog::warn(
        "broker {} expects a controller of cluster {:.64} at this address, so this node does not form a new "
        "cluster. If all controllers have lost their disks, rebuild the quorum on a broker; see "
        "docs/operate/recovery.md",
        request.node_id, request.cluster_id.value_or(""));
  }
  const quorum::Introduction own = founding_->introduce();
  respond(message_of<wire::FindFoundersResponse>(own));
  // Runs later, so that the response is sent first.
  net::post(context_, [this, taken = std::move(taken)] { settle(taken); });
}

// ---- asking the others

FoundingHost::SeedPtr FoundingHost::make_seed(const Endpoint& endpoint) {
  auto seed = std::make_shared<Seed>(net::Peers{context_, security_}, endpoint);
  seed->channel->on_greeting([this, endpoint](const net::PeerChannel::Served& apis) {
    if (apis.contains(static_cast<int16_t>(wire::ApiKey::kFindFounders))) return;
    const std::string_view advice =
        is_controller_
            ? "To join its controllers, remove controller.quorum.voters from the configuration and format "
              "the directory with kafka-storage.sh format --no-initial-controllers"
            : "To join it, set cluster.id and node.id, or format the log directory with them";
    settle(fail(Errc::kUnsupported, fmt::format("{} belongs to an existing Apache Kafka cluster. {}",
                                                join_address(endpoint.host, endpoint.port), advice)));
  });
  return seed;
}

void FoundingHost::set_seeds(const std::vector<Endpoint>& endpoints) {
  std::vector<SeedPtr> before = std::exchange(seeds_, {});
  for (const Endpoint& endpoint : endpoints) {
    const auto known =
        std::ranges::find_if(before, [&](const SeedPtr& seed) { return seed && seed->endpoint == endpoint; });
    seeds_.push_back(known != before.end() ? std::move(*known) : make_seed(endpoint));
  }
  for (const SeedPtr& seed : before) {
    if (!seed) continue;
    seed->gone = true;
    seed->channel->close();
  }
  founding_->set_seeds(endpoints);
  for (const SeedPtr& seed : seeds_) {
    if (seed->failures == 0) ask(seed);
  }
}

void FoundingHost::ask(const SeedPtr& seed) {
  if (waits_for_brokers_ || std::exchange(seed->asking, true)) return;
  seed->timer.cancel();
  seed->told = founding_->introduce();
  seed->request = message_of<wire::FindFoundersRequest>(seed->told);
  // The seed owns the channel, so the call must not own the seed: the founding can end before the response.
  seed->channel->call<wire::FindFoundersResponse>(
      seed->endpoint, seed->request, kAskTimeoutMs,
      [this, asked = std::weak_ptr(seed)](const wire::FindFoundersResponse* response) {
        if (const SeedPtr alive = asked.lock()) take(alive, response);
      });
}

void FoundingHost::ask_later(const SeedPtr& seed) {
  seed->timer.after(std::chrono::milliseconds(doubled(kFirstPauseMs, seed->failures++, kDoublings)),
                    [this, seed] {
                      if (!seed->gone) ask(seed);
                    });
}

void FoundingHost::take(const SeedPtr& seed, const wire::FindFoundersResponse* response) {
  seed->asking = false;
  if (seed->gone) return;
  ask_later(seed);
  search_->search();
  note_denial(*seed, response == nullptr && seed->channel->was_denied() ? seed->channel->fault() : "");
  if (response != nullptr && response->is_member) {
    const auto lost = wire::find_own_tag(response->unknown_tags, wire::kNoMajorityTag);
    lost_majority_ = lost ? as_text(*lost) : "";
  }
  settle(response != nullptr ? founding_->take(seed->endpoint, introduction_from(*response, listener_name_))
                             : founding_->miss(seed->endpoint));
  seed->was_asked = true;
  if (!context_.stopped()) tell_of_waiting();
}

// A node that is refused does not merely wait, so it is not ready.
void FoundingHost::note_denial(Seed& seed, std::string denial) {
  if (denial == seed.denial) return;
  seed.denial = std::move(denial);
  if (!seed.denial.empty()) spdlog::warn("cannot connect to the controller {}", seed.denial);
  const auto denied = std::ranges::find_if(seeds_, [](const SeedPtr& one) { return !one->denial.empty(); });
  const Lock lock(mutex_);
  denial_ = denied == seeds_.end() ? "" : "cannot connect to the controller " + (*denied)->denial;
}

void FoundingHost::settle(Status taken) {
  if (!taken) ended_ = std::move(taken);
  if (founding_->outcome() || ended_.error().code != Errc::kCancelled) return context_.stop();
  const bool promised = !founding_->introduce().promised.empty();
  if (promised != std::exchange(had_promised_, promised)) {
    for (const SeedPtr& seed : seeds_) {
      seed->failures = 0;
      ask(seed);
    }
  }
  log_progress();
}

void FoundingHost::log_progress() {
  std::string now = lost_majority_.empty() ? founding_->describe() : lost_majority_;
  if (now == logged_) return;
  if (founding_->knows_cluster()) {
    const Lock lock(mutex_);
    joining_ = now;
  }
  spdlog::info("{}", now);
  logged_ = std::move(now);
}

}  // namespace tributary::broker
