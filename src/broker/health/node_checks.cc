#include "health/node_checks.h"

#include "cluster/seeds.h"
#include "cluster/standing.h"
#include "health/shared_settings.h"
#include "security/node_security.h"
#include "shard/access_control.h"
#include "shard/health_report.h"
#include "tributary/net/reachability.h"
#include "tributary/security/rule_text.h"

namespace tributary::broker {
namespace {

using ProbeOutcome = ProbedPeer::Outcome;

constexpr std::chrono::seconds kCheckTick{4};
constexpr uint64_t kTicksPerProbe = 10;
constexpr uint64_t kTicksOfBusyStart = 4;
constexpr std::chrono::milliseconds kCutTimeout{1500};  // TCP sends two SYNs in this time
// Beside the voters. The others have been tried since their last change, and only have to accept a
// connection.
constexpr size_t kBrokersOfRound = 6;
// A load also depends on what no stamp shows, such as the time or a keytab.
constexpr std::chrono::milliseconds kLoadAgeOfRound{5000}, kLoadAgeAfterFault{15'000}, kLoadAge{600'000};

PeerRoutes running_routes(const ClusterService& cluster, const config::Listeners& listeners) {
  PeerRoutes routes;
  if (cluster.node.is_single_node) return routes;
  if (!listeners.controller.empty())
    routes.to_controllers = PeerRoute{listeners.controller.front(), cluster.node.to_controllers};
  if (config::has_role(*cluster.node.values, "broker"))
    routes.to_brokers = PeerRoute{listeners.inter_broker, cluster.node.to_brokers};
  if (const auto seeds = Seeds::from(*cluster.node.values); seeds && !seeds->has_services())
    routes.seeds = seeds->look_up().servers;
  return routes;
}

bool has_failed(PeerId, const ProbedPeer& peer) {
  return peer.outcome == ProbeOutcome::kRefused || peer.outcome == ProbeOutcome::kUnanswered;
}

HealthProblem refusal_problem(NodeId self, PeerId id, const ProbedPeer& peer) {
  const std::string other = id.is_seed() ? "a controller" : fmt::format("{} {}", id.role(), raw(id.node));
  return {std::string(kPeerConnection), fmt::format("{} {}", id.role(), raw(id.node)),
          fmt::format(
              "node {} cannot open new connections to {}: {}. Do not restart any node until this is fixed",
              raw(self), other, peer.cause)};
}

std::string cut_json(PeerId id, const Endpoint& address, std::string_view cause) {
  return to_text(reports::Cut{raw(id.node), std::string(id.role()), join_address(address.host, address.port),
                              std::string(cause)});
}

}  // namespace

void NodeChecks::start(const config::Listeners& listeners, NextStartReader::Files files) {
  const auto progress = [this] { on_progress(); };
  probes_ = std::make_shared<PeerProbes>(cluster_, running_routes(cluster_, listeners), false, progress);
  start_check_.emplace(cluster_, std::move(files), *probes_, progress);
  values_ = node_.values;
  settings_ = shared_settings(*values_);
  net::post(node_.control, [this] { tick(); });
  node_.every(std::chrono::milliseconds(kCheckTick).count(), [this] { tick(); });
}

void NodeChecks::release() {
  rounds_.clear();
  start_check_.reset();
  probes_.reset();
}

void NodeChecks::each_probes(const std::function<void(PeerProbes&)>& work) {
  work(*probes_);
  if (PeerProbes* rehearsal = start_check_->rehearsal()) work(*rehearsal);
}

// Rules count only while this node depends on one.
bool NodeChecks::have_credentials_changed() {
  const control::ImagePtr image = cluster_.metadata_source->follower().image();
  const uint64_t rules = image ? image->rules().fingerprint() : 0, tls = node_.security->tls().changes();
  const bool has_other_rules =
      std::exchange(rules_, rules) != rules &&
      std::ranges::any_of(probes_->peers(), [](const auto& peer) { return peer.second.answer.is_by_rule; });
  const bool was_reloaded = std::exchange(values_, node_.values) != node_.values;
  if (was_reloaded) settings_ = shared_settings(*values_);
  return std::exchange(tls_changes_, tls) != tls || was_reloaded || has_other_rules;
}

void NodeChecks::say_delays() {
  constexpr int64_t kNotableMs = 200;
  const int64_t worst_ms = node_.delays.worst().count();
  if (node_.is_single_node || (has_said_delays_ ? worst_ms > 0 : worst_ms < kNotableMs)) return;
  has_said_delays_ = worst_ms > 0;
  if (!has_said_delays_) return spdlog::info("the delays have ended, and timeouts are back to normal");
  spdlog::warn(
      "this node has seen delays of {} ms, so it waits up to {} ms longer for other nodes. If this "
      "continues, check the CPU limits and the load here and on the active controller",
      worst_ms, node_.delays.allowance_ms());
}

// The logins that a start needs go before those of the probes.
bool NodeChecks::is_starting() const {
  return ticks_ <= (node_.delays.allowance_ms() > 0 ? kTicksOfBusyStart : 1);
}

// A peer that does not answer is mostly down, and says so itself when it is back.
void NodeChecks::tick() {
  say_delays();
  const bool has_changed = have_credentials_changed(), has_fault = start_check_->has_fault();
  start_check_->read_files(has_changed ? std::chrono::milliseconds(0)
                           : has_fault ? kLoadAgeAfterFault
                                       : kLoadAge);
  if (++ticks_ % kTicksPerProbe == 0) probes_->make_oldest_due(1);
  probes_->make_due([](PeerId, const ProbedPeer& peer) { return peer.outcome == ProbeOutcome::kRefused; });
  each_probes([&](PeerProbes& probes) {
    probes.follow_cluster();
    if (has_changed) probes.make_all_due();
    if (has_fault) probes.make_due(has_failed);
    if (!is_starting()) probes.run();
  });
  on_progress();
}

void NodeChecks::check_now(Done done) {
  net::post(node_.control, [this, done = std::move(done)]() mutable { begin_round(std::move(done)); });
}

void NodeChecks::begin_round(Done done) {
  const bool has_changed = have_credentials_changed();
  start_check_->read_files(has_changed ? std::chrono::milliseconds(0) : kLoadAgeOfRound);
  each_probes([&](PeerProbes& probes) {
    probes.follow_cluster();
    if (has_changed) probes.make_all_due();
    probes.make_due([&](PeerId id, const ProbedPeer& peer) {
      return (!id.is_broker && !probes.rests(peer)) || has_failed(id, peer);
    });
    probes.make_oldest_due(kBrokersOfRound);
    probes.run();
  });
  const auto round =
      rounds_.emplace_back(std::make_shared<Round>(Round{std::move(done), net::Timer(node_.control)}));
  round->deadline.after(kCutTimeout, [this, round] {
    round->is_overdue = true;
    on_progress();
  });
  for (const auto& [id, peer] : probes_->peers()) {
    if (peer.address.host.empty()) continue;
    ++round->open_connections;
    net::check_for_cut(node_.control, peer.address, kCutTimeout,
                       [this, round, key = id, address = peer.address](bool is_cut) {
                         if (is_cut) round->cuts.emplace(key, address);
                         if (--round->open_connections == 0) on_progress();
                       });
  }
  on_progress();
}

// A slow probe goes on after the round, and a later round has its outcome.
std::vector<std::string> NodeChecks::cuts_of(const Round& round) const {
  std::vector<std::string> cuts;
  for (const auto& [id, peer] : probes_->peers()) {
    if (id.is_seed()) continue;
    if (round.cuts.contains(id)) {
      cuts.push_back(cut_json(id, peer.address, ""));
    } else if (peer.outcome == ProbeOutcome::kUnanswered) {
      cuts.push_back(cut_json(id, peer.address, peer.cause));
    } else if (peer.outcome == ProbeOutcome::kUntried) {
      cuts.push_back(cut_json(id, peer.address, "a new connection has not received a response yet"));
    }
  }
  return cuts;
}

void NodeChecks::on_progress() {
  publish_peers();
  note_controller_logins();
  start_check_->publish();
  const bool is_settled = probes_->is_settled() && start_check_->is_settled();
  std::erase_if(rounds_, [&](const std::shared_ptr<Round>& round) {
    if (round->open_connections > 0 || !(is_settled || round->is_overdue)) return false;
    start_check_->note_delay();
    round->deadline.cancel();
    std::exchange(round->done, nullptr)(cuts_of(*round));
    return true;
  });
}

void NodeChecks::publish_peers() {
  std::vector<HealthProblem> refusals;
  std::map<NodeId, const SharedSettings*> settings;
  std::map<NodeId, int64_t> told_ms;
  for (const auto& [id, peer] : probes_->peers()) {
    if (peer.outcome == ProbeOutcome::kRefused) refusals.push_back(refusal_problem(node_.node_id, id, peer));
    if (peer.outcome != ProbeOutcome::kAdmitted || id.is_seed() || peer.tried_ms < told_ms[id.node]) continue;
    told_ms[id.node] = peer.tried_ms;
    settings[id.node] = &peer.answer.settings;
  }
  replace_problems(node_.problems, kPeerConnection, std::move(refusals));
  replace_problems(node_.problems, kSettingsDiffer, compare_settings(settings_, settings));
}

void NodeChecks::note_controller_logins() {
  const Lock lock(mutex_);
  std::erase_if(controller_logins_,
                [&](const auto& one) { return !probes_->peers().contains({false, one.first}); });
  for (const auto& [id, peer] : probes_->peers()) {
    if (!id.is_broker && peer.outcome == ProbeOutcome::kAdmitted)
      controller_logins_[id.node] = peer.answer.logins;
  }
}

std::set<UserLogin> NodeChecks::controller_logins() const {
  const Lock lock(mutex_);
  std::set<UserLogin> all;
  for (const auto& [node, logins] : controller_logins_) all.insert(logins.begin(), logins.end());
  return all;
}

// It asks the authorizer directly, so the audit log does not hear of it.
std::string NodeChecks::answer(std::string_view question, const security::Caller& caller,
                               const net::BoundListener& listener) {
  const auto asked = read_probe_question(question);
  if (!asked || (listener.sasl && caller.principal.is_anonymous())) return "";
  const control::ImagePtr image = cluster_.metadata_source->follower().image();
  ProbeAnswer answer;
  if (const auto& authorizer = node_.access_control->authorizer) {
    if (!authorizer
             ->decide(image ? &image->rules() : nullptr, caller, security::AclOperation::kClusterAction,
                      security::AclResource::cluster())
             .allowed) {
      answer.refusal = fmt::format("this node authenticates as {}, which is not in super.users of node {}",
                                   security::shown(caller.principal.text), raw(node_.node_id));
      return to_text(answer);
    }
    answer.is_by_rule = !authorizer->is_super_user(caller.principal);
  }
  answer.settings = settings_;
  for (const NodeSasl::Login& login : node_.security->sasl().own_logins()) {
    if (!login.user.empty() && !login.is_refused && !config::has_role(*values_, "broker"))
      answer.logins.emplace_back(login.mechanism, login.user);
  }
  if (asked->is_rehearsal) {
    const Status trusted = node_.security->tls().check_server(listener.name, asked->chain, asked->host);
    if (!trusted)
      answer.refusal = "that node would not trust this node's certificate: " + trusted.error().message;
    return to_text(answer);
  }
  if ((image && image->find_broker(asked->node)) || probes_->peers().contains({false, asked->node}))
    start_check_->note_visitor(
        {!listener.for_controllers, asked->node},
        {listener.name, caller, asked->mechanism,
         node_.security->sasl().plain_password(listener.name, caller.principal.name()), asked->subject});
  if (asked->wants_probe) {
    each_probes([&](PeerProbes& probes) {
      probes.make_due([&](PeerId id, const ProbedPeer&) { return id.node == asked->node; });
    });
  }
  start_check_->publish();
  return to_text(answer);
}

}  // namespace tributary::broker
