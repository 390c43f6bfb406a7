#include "cluster/cluster_service.h"

#include <spdlog/spdlog.h>

#include "cluster/directory_reports.h"
#include "cluster/isr_proposals.h"
#include "cluster/name_check.h"
#include "cluster/node_listeners.h"
#include "cluster/observer_source.h"
#include "cluster/peer_survey.h"
#include "cluster/remote_controller.h"
#include "tributary/base/assert.h"
#include "tributary/base/text.h"
#include "tributary/config/resolve.h"
#include "tributary/control/access_rules.h"
#include "tributary/control/process_id.h"
#include "tributary/control/supported_features.h"

namespace tributary::broker {

using control::BrokerLife;

namespace {
// On a single node, heartbeats only carry changes, and those are sent at once.
constexpr int64_t kSingleNodeBeatMs = 60'000;
constexpr std::string_view kReachTimeout = "broker.reachability.timeout.ms";
constexpr std::chrono::milliseconds kReachPause{500};
}  // namespace

ClusterService::ClusterService(Node& shared, std::function<void(const Error&)> on_fault)
    : node(shared), on_fault_(std::move(on_fault)) {}
ClusterService::~ClusterService() = default;

Result<std::unique_ptr<MetadataSource>> ClusterService::make_observer(const NodeStart& start) {
  quorum::ObserverOptions options;
  TRIBUTARY_ASSIGN(const Seeds seeds, Seeds::from(start.values));
  options.bootstrap = seeds.look_up().servers;
  if (options.bootstrap.empty())
    return fail(Errc::kInvalidArgument,
                "set controller.quorum.bootstrap.servers, so that this broker finds its controllers");
  const auto names = start.values.get_list("controller.listener.names");
  if (names.empty())
    return fail(Errc::kInvalidArgument,
                "set controller.listener.names to the name of the controllers' listener");
  options.listener = names.front();
  options.store.fs = &start.fs;
  options.store.log_dir = start.directories.metadata_path;
  options.store.now = node.clock.wall_ms();
  options.self = node.node_id;
  options.directory_id = start.directories.metadata_id;
  options.cluster_id = node.cluster_id;
  options.random = &start.random;
  return std::make_unique<ObserverSource>(node.controllers(), std::move(options),
                                          control::ReplayOptions{control::accepts_rules(start.values)},
                                          node.clock);
}

ClusterMemberOptions ClusterService::member_options(const NodeStart& start) const {
  ClusterMemberOptions options;
  options.is_broker = config::has_role(start.values, "broker");
  options.is_single_node = node.is_single_node;
  options.values = node.values;
  options.clock = &node.clock;
  auto& life = options.life;
  life.has_authorizer = node.has_authorizer;
  life.node = node.node_id;
  life.cluster_id = node.cluster_id;
  life.random = &start.random;
  life.incarnation = control::make_process_id(start.random, node.clock.wall_ms());
  life.endpoints = start.listeners.client_endpoints();
  if (!node.rack.empty()) life.rack = node.rack;
  life.log_directories = start.directories.ids;
  life.previous_epoch = start.directories.clean_epoch();
  life.heartbeat_interval_ms = kSingleNodeBeatMs;
  if (node.is_single_node) return options;
  life.heartbeat_interval_ms = start.values.get_long("broker.heartbeat.interval.ms");
  life.registration_timeout_ms = start.values.get_long("initial.broker.registration.timeout.ms");
  if (!start.values.get_bool("controlled.shutdown.enable")) life.shutdown_timeout_ms = 0;
  return options;
}

Status ClusterService::open(const NodeStart& start, std::unique_ptr<MetadataSource> source) {
  ClusterMemberOptions options = member_options(start);
  metadata_source = std::move(source);
  metadata_source->health().report_to(node.problems);
  Seeds seeds;
  if (!options.is_single_node) {
    TRIBUTARY_ASSIGN(seeds, Seeds::from(*options.values));
  }
  seed_search_.emplace(node.control, std::move(seeds), [this](std::vector<Endpoint> found) {
    metadata_source->quorum().set_bootstrap(std::move(found));
  });
  member = std::make_unique<ClusterMember>(
      node.controllers(), std::move(options), *metadata_source,
      ClusterMember::Events{[this](control::ImagePtr image) { on_image(std::move(image)); },
                            [this](BrokerLife life) { on_life(life); },
                            [this](int64_t epoch) { broker_epoch = epoch; },
                            [this](int64_t until_ms) { leads_until_ms = until_ms; },
                            [this] { seed_search_->search(); }, [this] { follow_controller(); },
                            [this](const net::PeerChannel::Served& apis) { on_controller(apis); },
                            [this](Status why) { on_end(std::move(why)); }});
  TRIBUTARY_TRY(member->open());
  remote_controller = std::make_unique<RemoteController>(*this, *member);
  node.forward_to_controller = [this](RequestPtr request, ByteView frame) {
    remote_controller->forward(std::move(request), frame);
  };
  isr_proposals = std::make_unique<IsrProposals>(*this, *member);
  peer_survey = std::make_unique<PeerSurvey>(*this, *member);
  directory_reports = std::make_unique<DirectoryReports>(*this, *member);
  node.knows_cluster = true;
  return {};
}

Status ClusterService::wait_for(const std::function<bool()>& reached) {
  Lock lock(mutex_);
  changed_.wait(lock, [&]() REQUIRES(mutex_) { return cancelled_ || ended_ || reached(); });
  if (cancelled_) return fail(Errc::kCancelled, "startup was cancelled");
  if (ended_ && !*ended_) return *ended_;
  if (ended_) return fail(Errc::kCancelled, "this broker has left the cluster");
  return {};
}

Result<control::ImagePtr> ClusterService::join() {
  TRIBUTARY_ASSERT(member != nullptr, "open() comes first");
  net::post(node.control, [this] { member->start(); });
  TRIBUTARY_TRY(wait_for([this]() REQUIRES(mutex_) { return first_ != nullptr; }));
  const Lock lock(mutex_);
  return first_;
}

void ClusterService::follow(std::function<void(const control::ImagePtr&)> act) {
  net::post(node.control, [this, act = std::move(act)]() mutable {
    act_ = std::move(act);
    Lock lock(mutex_);
    const control::ImagePtr later = newest_ == first_ ? nullptr : newest_;
    lock.unlock();
    if (later) act_(later);
    checks_its_name() ? member->register_fenced() : become_ready();
    if (config::has_role(*node.values, "broker") && !node.is_single_node) peer_survey->start();
  });
}

Status ClusterService::wait_until_registered() {
  return wait_for([this]() REQUIRES(mutex_) { return life_ != BrokerLife::kStarting; });
}

bool ClusterService::checks_its_name() const {
  return config::has_role(*node.values, "broker") && node.values->get_long(kReachTimeout) > 0 &&
         advertises_a_name(*this);
}

// The first answers raise no problem: their brokers may not have read the registration yet.
void ClusterService::wait_until_reached() {
  if (!checks_its_name()) return;
  const int64_t began_ms = member->now_ms();
  for (bool is_first = true;; is_first = false) {
    const std::string why = why_unreached(*this);
    if (why.empty()) break;
    if (member->now_ms() - began_ms >= node.values->get_long(kReachTimeout)) {
      spdlog::warn("{}; this broker starts anyway, because {} has expired", why, kReachTimeout);
      break;
    }
    if (!is_first) {
      node.problems.raise(
          {std::string(kUnreached), "",
           why + "; this broker leads no partitions until they can connect. DNS may still have its old "
                 "address; otherwise, check advertised.listeners and the network"});
    }
    Lock lock(mutex_);
    if (changed_.wait_for(lock, kReachPause, [this]() REQUIRES(mutex_) { return cancelled_ || ended_; }))
      return;
  }
  node.problems.clear(kUnreached);
  net::post(node.control, [this] { become_ready(); });
}

// After a stop of the whole cluster, the others count as running until they register again or are fenced.
void ClusterService::become_ready() {
  const std::vector<int32_t> outdated = control::outdated_peers(*member->image(), node.node_id);
  awaits_peers_ = !outdated.empty();
  if (!awaits_peers_) {
    node.problems.clear(kOutdatedPeers);
    return member->set_ready();
  }
  node.problems.raise({std::string(kOutdatedPeers), "",
                       fmt::format("waiting for brokers of a version before 0.3.0 to stop: {}. There is no "
                                   "rolling upgrade from their version. If they are still running, stop all "
                                   "nodes of the cluster, and then start them with the new version",
                                   tributary::join(outdated, ", "))});
  member->register_fenced();
}

Status ClusterService::wait_until_running() {
  return wait_for([this]() REQUIRES(mutex_) { return life_ == BrokerLife::kRunning; });
}

void ClusterService::cancel() {
  const Lock lock(mutex_);
  cancelled_ = true;
  changed_.notify_all();
}

void ClusterService::leave() {
  {
    const Lock lock(mutex_);
    if (ended_) return;
    leaving_ = true;
  }
  net::post(node.control, [this] {
    // Clients have no other broker to go to, so a single node does not tell them that it is fenced.
    if (node.is_single_node) act_ = [](const control::ImagePtr&) {};
    member->begin_shutdown();
  });
  Lock lock(mutex_);
  changed_.wait(lock, [this]() REQUIRES(mutex_) { return ended_.has_value(); });
}

Status ClusterService::close() {
  if (!directory_reports) return {};  // it was never open
  isr_proposals->close();
  peer_survey->close();
  directory_reports->close();
  remote_controller->close();
  return member->close();
}

void ClusterService::release() {
  peer_survey.reset();
  isr_proposals.reset();
  directory_reports.reset();
  remote_controller.reset();
  member.reset();
  metadata_source.reset();
  seed_search_.reset();
}

void ClusterService::on_image(control::ImagePtr image) {
  node.control.assert_owner();
  node.security->reconfigure(image);
  if (act_) {
    act_(image);
    if (awaits_peers_) become_ready();
    return;
  }
  const Lock lock(mutex_);
  newest_ = image;
  if (!first_) first_ = std::move(image);
  changed_.notify_all();
}

void ClusterService::on_life(BrokerLife life) {
  node.control.assert_owner();
  const Lock lock(mutex_);
  life_ = life;
  changed_.notify_all();
}

void ClusterService::follow_controller() {
  remote_controller->follow_controller();
  isr_proposals->follow_controller();
  directory_reports->follow_controller();
}

void ClusterService::on_controller(const net::PeerChannel::Served& apis) {
  const auto served = std::make_shared<const net::PeerChannel::Served>(apis);
  for (auto& shard : node.shards)
    shard->post([&shard = *shard, served] { shard.set_controller_apis(served); });
}

void ClusterService::on_end(Status why) {
  const Lock lock(mutex_);
  const bool fault = !why && !leaving_ && act_;
  ended_ = std::move(why);
  changed_.notify_all();
  if (fault) on_fault_(ended_->error());
}

}  // namespace tributary::broker
