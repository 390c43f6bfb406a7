#include "cluster/cluster_membership.h"

#include <spdlog/spdlog.h>

#include "cluster/directory_reports.h"
#include "cluster/isr_proposals.h"
#include "cluster/name_check.h"
#include "cluster/peer_survey.h"
#include "cluster/remote_controller.h"
#include "security/node_security.h"
#include "shard/shard.h"
#include "tributary/config/resolve.h"
#include "tributary/control/access_rules.h"

namespace tributary::broker {

using control::BrokerLife;

namespace {
// On a single node, heartbeats only carry changes, and those are sent at once.
constexpr int64_t kSingleNodeBeatMs = 60'000;
constexpr std::string_view kReachTimeout = "broker.reachability.timeout.ms";
constexpr std::chrono::milliseconds kReachPause{500};
}  // namespace

Result<quorum::ObserverOptions> observer_options(const config::Values& values) {
  quorum::ObserverOptions options;
  TRIBUTARY_ASSIGN(const Seeds seeds, Seeds::from(values));
  options.bootstrap = seeds.look_up().servers;
  if (options.bootstrap.empty())
    return fail(Errc::kInvalidArgument,
                "set controller.quorum.bootstrap.servers, so that this broker finds its controllers");
  const auto names = values.get_list("controller.listener.names");
  if (names.empty())
    return fail(Errc::kInvalidArgument,
                "set controller.listener.names to the name of the controllers' listener");
  options.listener = names.front();
  return options;
}

ClusterMemberOptions cluster_member_options(const config::Values& values) {
  ClusterMemberOptions options;
  options.life.has_authorizer = control::has_authorizer(values);
  if (config::is_single_node(values)) {
    options.is_single_node = true;
    options.life.heartbeat_interval_ms = kSingleNodeBeatMs;
    return options;
  }
  options.life.heartbeat_interval_ms = values.get_long("broker.heartbeat.interval.ms");
  options.life.registration_timeout_ms = values.get_long("initial.broker.registration.timeout.ms");
  if (!values.get_bool("controlled.shutdown.enable")) options.life.shutdown_timeout_ms = 0;
  return options;
}

Status ClusterMembership::open(ClusterMemberOptions options, std::unique_ptr<MetadataSource> source) {
  context_.metadata_source = std::move(source);
  context_.metadata_source->health().report_to(context_.problems);
  Seeds seeds;
  if (!options.is_single_node) {
    TRIBUTARY_ASSIGN(seeds, Seeds::from(*options.values));
  }
  seed_search_.emplace(context_.control, std::move(seeds), [this](std::vector<Endpoint> found) {
    context_.metadata_source->quorum().set_bootstrap(std::move(found));
  });
  context_.member = std::make_unique<ClusterMember>(
      context_.controllers(), std::move(options), *context_.metadata_source,
      ClusterMember::Events{[this](control::ImagePtr image) { on_image(std::move(image)); },
                            [this](BrokerLife life) { on_life(life); },
                            [this](int64_t epoch) { context_.broker_epoch = epoch; },
                            [this](int64_t until_ms) { context_.leads_until_ms = until_ms; },
                            [this] { seed_search_->search(); }, [this] { follow_controller(); },
                            [this](const net::PeerChannel::Served& apis) { on_controller(apis); },
                            [this](Status why) { on_end(std::move(why)); }});
  TRIBUTARY_TRY(context_.member->open());
  context_.remote_controller = std::make_unique<RemoteController>(context_, *context_.member);
  context_.forward_to_controller = [this](RequestPtr request, ByteView frame) {
    context_.remote_controller->forward(std::move(request), frame);
  };
  context_.isr_proposals = std::make_unique<IsrProposals>(context_, *context_.member);
  context_.peer_survey = std::make_unique<PeerSurvey>(context_, *context_.member);
  context_.directory_reports = std::make_unique<DirectoryReports>(context_, *context_.member);
  context_.metadata = context_.remote_controller.get();
  return {};
}

Status ClusterMembership::wait_for(const std::function<bool()>& reached) {
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [&] { return cancelled_ || ended_ || reached(); });
  if (cancelled_) return fail(Errc::kCancelled, "startup was cancelled");
  if (ended_ && !*ended_) return *ended_;
  if (ended_) return fail(Errc::kCancelled, "this broker has left the cluster");
  return {};
}

Result<control::ImagePtr> ClusterMembership::join() {
  net::post(context_.control, [this] { context_.member->start(); });
  TRIBUTARY_TRY(wait_for([this] { return first_ != nullptr; }));
  return first_;
}

void ClusterMembership::follow(std::function<void(const control::ImagePtr&)> act) {
  net::post(context_.control, [this, act = std::move(act)]() mutable {
    act_ = std::move(act);
    if (newest_ != first_) act_(newest_);
    checks_its_name() ? context_.member->register_fenced() : context_.member->set_ready();
    if (config::has_role(*context_.values, "broker") && !context_.is_single_node)
      context_.peer_survey->start();
  });
}

Status ClusterMembership::wait_until_registered() {
  return wait_for([this] { return life_ != BrokerLife::kStarting; });
}

bool ClusterMembership::checks_its_name() const {
  return config::has_role(*context_.values, "broker") && context_.values->get_long(kReachTimeout) > 0 &&
         advertises_a_name(context_);
}

// The first answers raise no problem: their brokers may not have read the registration yet.
void ClusterMembership::wait_until_reached() {
  if (!checks_its_name()) return;
  const int64_t began_ms = context_.member->now_ms();
  for (bool is_first = true;; is_first = false) {
    const std::string why = why_unreached(context_);
    if (why.empty()) break;
    if (context_.member->now_ms() - began_ms >= context_.values->get_long(kReachTimeout)) {
      spdlog::warn("{}; it starts anyway, because {} has passed", why, kReachTimeout);
      break;
    }
    if (!is_first) {
      context_.problems.raise({std::string(kUnreached), "",
                               why + "; it leads nothing until they can. DNS may still have its old address; "
                                     "if not, check advertised.listeners and the network"});
    }
    std::unique_lock lock(mutex_);
    if (changed_.wait_for(lock, kReachPause, [this] { return cancelled_ || ended_; })) return;
  }
  context_.problems.clear(kUnreached);
  net::post(context_.control, [this] { context_.member->set_ready(); });
}

Status ClusterMembership::wait_until_running() {
  return wait_for([this] { return life_ == BrokerLife::kRunning; });
}

void ClusterMembership::cancel() {
  const std::lock_guard lock(mutex_);
  cancelled_ = true;
  changed_.notify_all();
}

void ClusterMembership::leave() {
  {
    const std::lock_guard lock(mutex_);
    if (ended_) return;
    leaving_ = true;
  }
  net::post(context_.control, [this] {
    // Clients have no other broker to go to, so a single node does not tell them that it is fenced.
    if (context_.is_single_node) act_ = [](const control::ImagePtr&) {};
    context_.member->begin_shutdown();
  });
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return ended_.has_value(); });
}

Status ClusterMembership::close() {
  if (!context_.directory_reports) return {};  // it was never open
  context_.isr_proposals->close();
  context_.peer_survey->close();
  context_.directory_reports->close();
  context_.remote_controller->close();
  return context_.member->close();
}

void ClusterMembership::on_image(control::ImagePtr image) {
  context_.control.assert_owner();
  context_.security->reconfigure(image);
  if (act_) return act_(image);
  const std::lock_guard lock(mutex_);
  newest_ = image;
  if (!first_) first_ = std::move(image);
  changed_.notify_all();
}

void ClusterMembership::on_life(BrokerLife life) {
  context_.control.assert_owner();
  const std::lock_guard lock(mutex_);
  life_ = life;
  changed_.notify_all();
}

void ClusterMembership::follow_controller() {
  context_.remote_controller->follow_controller();
  context_.isr_proposals->follow_controller();
  context_.directory_reports->follow_controller();
}

void ClusterMembership::on_controller(const net::PeerChannel::Served& apis) {
  const auto served = std::make_shared<const net::PeerChannel::Served>(apis);
  for (auto& shard : context_.shards)
    shard->post([&shard = *shard, served] { shard.set_controller_apis(served); });
}

void ClusterMembership::on_end(Status why) {
  const std::lock_guard lock(mutex_);
  const bool fault = !why && !leaving_ && act_;
  ended_ = std::move(why);
  changed_.notify_all();
  if (fault) on_fault_(ended_->error());
}

}  // namespace tributary::broker
