#include "tributary/broker/broker.h"

#include "archive/shard_archive.h"
#include "broker_impl.h"
#include "cluster/private_data.h"
#include "cluster/standing.h"
#include "controller/quorum_node.h"
#include "links/links.h"
#include "make_shard.h"
#include "partitions/log_cleaner.h"
#include "partitions/partition_manager.h"
#include "replication/shard_replicas.h"
#include "tributary/base/thread_priority.h"
#include "tributary/config/reload.h"

namespace tributary::broker {

namespace {

constexpr std::string_view kNotReloaded = "not_reloaded";

// A broken disk under the metadata log is a fault of its directory, and of the quorum.
BrokerOptions with_one_fault(BrokerOptions options) {
  options.on_fault = [on_fault = options.on_fault,
                      called = std::make_shared<std::atomic<bool>>()](const Error& error) {
    if (!called->exchange(true)) on_fault(error);
  };
  return options;
}

}  // namespace

Broker::Impl::Impl(const BrokerOptions& given) : options(with_one_fault(given)) { make_shards(services); }

Broker::Broker(const BrokerOptions& options) : impl_(std::make_unique<Impl>(options)) {}
Broker::~Broker() { stop(); }

// ---- start

Status Broker::start() {
  Impl& impl = *impl_;
  TRIBUTARY_TRY(impl.open_node());
  TRIBUTARY_TRY(impl.open_services());
  impl.node.shard_threads->start();
  impl.control_thread = std::thread([&control = impl.node.control] {
    shorten_thread_wait();
    const auto guard = boost::asio::make_work_guard(control);
    control.run();
  });
  TRIBUTARY_TRY(impl.listeners.start(true));
  TRIBUTARY_ASSIGN(const control::ImagePtr image, impl.services.cluster.join());
  state_ = BrokerState::kRecovering;
  TRIBUTARY_TRY(impl.start_services(image));
  TRIBUTARY_TRY(impl.begin_serving());
  state_ = BrokerState::kServing;
  return {};
}

// Finds out who this node is, and opens its ports and its metadata log.
Status Broker::Impl::open_node() {
  TRIBUTARY_TRY(node.shard_threads->open());
  TRIBUTARY_ASSIGN(node.network.limits.max_connections_of, net::connection_overrides_of(values));
  TRIBUTARY_TRY(listeners.resolve());
  const NodeStart start{values, services.disks.fs, directories, listeners, random};
  NodeDirectories::FindIdentity find;
  if (!node.is_single_node)
    find = [&](const auto& path, const auto& known) {
      return services.controller.find_cluster(start, path, known);
    };
  TRIBUTARY_ASSIGN(directories, NodeDirectories::open(start.fs, values, random, !node.is_single_node, find));
  close_data_to_others(values);
  close_metadata_to_others(directories.metadata_path);
  node.cluster_id = directories.cluster_id;
  node.node_id = directories.node_id;
  services.partitions.take_directories(directories, options.on_fault);
  TRIBUTARY_TRY(services.coordinators.check_directories());
  TRIBUTARY_TRY(listeners.bind());
  TRIBUTARY_ASSIGN(auto source, config::has_role(values, "controller")
                                    ? services.controller.make_voter(start)
                                    : services.cluster.make_observer(start));
  return services.cluster.open(start, std::move(source));
}

Status Broker::Impl::open_services() {
  services.health.start(listeners.configured(),
                        {options.load_files, options.load_files ? options.make_file_system() : nullptr});
  TRIBUTARY_TRY(services.partitions.open(
      std::move(directories.logs),
      [this](const storage::TopicPartition& log) { services.coordinators.on_cleaned(log.topic); },
      [](Shard& shard, replica::Partition& partition, Offset offset, const Error& error) {
        shard.replicas().damage().note_corrupt(partition, offset, error);
      }));
  if (!services.partitions.cleaner->checkpoints().knows_all()) TRIBUTARY_TRY(services.coordinators.give_up());
  services.transactions.open(directories.metadata_id);
  services.schemas.open();
  services.links.start();
  services.erasures.open(options);
  return services.archive.open(options).map([this] { services.tables.open(options); });
}

Status Broker::Impl::start_services(const control::ImagePtr& image) {
  TRIBUTARY_TRY(services.partitions.start(image));
  services.archive.start(*image);
  services.declarations.start(options.declarations, image);
  services.schemas.follow(image);
  services.erasures.follow(image);
  admin_access.follow(image);
  if (!config::has_role(values, "broker")) find_stranded_replicas(*image, node.node_id, node.problems);
  services.cluster.follow([this](const control::ImagePtr& next) { follow(next); });
  services.partitions.begin_upkeep();
  services.coordinators.start();
  services.groups.start();
  net::post(node.control, [this] { services.activity.start(); });
  return {};
}

// In a cluster, an answer at this address tells the controller that the registered process lives, and others
// connect as soon as it is unfenced. The clients of a single node have no other broker to ask, so the first
// of them must find it unfenced.
Status Broker::Impl::begin_serving() {
  ClusterService& cluster = services.cluster;
  TRIBUTARY_TRY(node.is_single_node ? cluster.wait_until_running() : cluster.wait_until_registered());
  TRIBUTARY_TRY(listeners.start(false));
  cluster.wait_until_reached();
  TRIBUTARY_TRY(cluster.wait_until_running());
  services.transactions.start();
  services.schemas.start(listeners.own_address());
  services.erasures.start();
  listeners.log();
  catch_up.begin(config::has_role(values, "controller"));
  return {};
}

void Broker::cancel_start() {
  if (state_ == BrokerState::kServing) return;  // it may serve on for a while, and open new logs
  impl_->services.partitions.start_cancelled = true;
  impl_->services.controller.founding.cancel();
  impl_->services.cluster.cancel();
}

// ---- stop

// The services stop in reverse order, in three rounds: while all threads run, when the control thread has
// ended, and when the shards' threads have.
Status Broker::stop() {
  Impl& impl = *impl_;
  Services& services = impl.services;
  if (std::exchange(impl.stopped, true)) return {};
  services.partitions.start_cancelled = true;
  const bool served = state_.exchange(BrokerState::kStopping) == BrokerState::kServing;
  services.schemas.stop();
  if (served) {
    services.cluster.leave();
    services.controller.hand_over();
  }
  impl.listeners.stop();
  services.erasures.stop();
  services.tables.stop();
  services.archive.stop();
  services.partitions.stop();
  impl.stop_control(served);
  services.declarations.stop();
  services.links.stop();
  services.groups.stop();
  for (auto& shard : impl.node.shards) shard->stop();
  impl.node.shard_threads->join();
  for (auto& listener : impl.node.listeners) {
    if (listener.workers) listener.workers->drop_handlers();
  }
  Status closed = impl.close_logs(served);
  if (!closed)
    spdlog::critical("unclean shutdown, the next start recovers the logs: {}", closed.error().message);
  state_ = BrokerState::kStopped;
  return closed;
}

// A log that is being truncated or moved must return to its shard first, or it could not be closed.
void Broker::Impl::stop_control(bool served) {
  if (served) {
    net::post(node.control,
              [this] { services.partitions.manager->when_current([this] { node.control.stop(); }); });
  } else {
    node.control.stop();
  }
  if (control_thread.joinable()) control_thread.join();
}

Status Broker::Impl::close_logs(bool served) {
  const Status partitions = services.partitions.close(), metadata = services.cluster.close();
  node.read_pool.join();
  node.disk_pool.join();
  TRIBUTARY_TRY(metadata);
  TRIBUTARY_TRY(partitions);
  if (!served) return {};  // a start that failed half-way leaves no marker: the next one checks the logs
  TRIBUTARY_TRY(services.partitions.mark_clean());
  services.coordinators.finish();  // the views follow the logs to the disk
  return {};
}

// ---- changes

void Broker::Impl::follow(const control::ImagePtr& image) {
  admin_access.follow(image);
  services.schemas.follow(image);
  services.partitions.follow(image);
  services.links.agents->reconfigure(image);
  services.declarations.follow(image);
  services.erasures.follow(image);
  silent_leaders.follow(image);
  services.coordinators.follow(*image);
  find_shared_addresses(*image, node.node_id, node.problems);
  if (!config::has_role(values, "broker")) find_stranded_replicas(*image, node.node_id, node.problems);
}

void Broker::raise_warning(std::string_view kind, std::string text) {
  impl_->node.problems.raise({std::string(kind), "", std::move(text), HealthProblem::Severity::kWarning});
}

void Broker::clear_warning(std::string_view kind) { impl_->node.problems.clear(kind); }

void Broker::watch_certificates(const std::shared_ptr<transport::ReloadableTls>& tls) {
  impl_->services.security.tls().watch(tls);
}

void Broker::note_refused_reload() {
  raise_warning(kNotReloaded,
                "the configuration is invalid, so the previous settings and users stay in effect, and the "
                "next start would fail; fix the errors in this node's log, and send SIGHUP again. A new "
                "environment variable requires a restart");
}

void Broker::reload(const config::Values& loaded) {
  impl_->node.problems.clear(kNotReloaded);
  net::post(impl_->node.control, [&impl = *impl_, loaded] { impl.take_over(loaded); });
}

void Broker::reload(std::shared_ptr<const config::Declarations> declarations) {
  impl_->services.declarations.reload(std::move(declarations));
}

void Broker::Impl::take_over(const config::Values& loaded) {
  auto next = std::make_shared<const config::Values>(config::take_over(*node.values, loaded));
  const auto overrides = net::connection_overrides_of(*next);
  if (!overrides) return spdlog::error("cannot reload the configuration: {}", overrides.error().message);
  node.values = next;
  services.security.sasl().reload(services.health.lockout_by(*next));
  if (QuorumNode* voter = services.controller.quorum_node) voter->active_controller().set_values(next);
  for (auto& shard : node.shards) {
    shard->post([&shard = *shard, next] {
      shard.set_values(next);
      shard.archive().reconfigure(*shard.image());
    });
  }
  services.partitions.reconfigure();
  services.links.agents->reconfigure(services.partitions.manager->image());
  services.declarations.follow(services.cluster.member->image());
}

}  // namespace tributary::broker
