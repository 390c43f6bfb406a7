#include "tributary/broker/broker.h"

#include <boost/asio/steady_timer.hpp>
#include <future>
#include <thread>

#include "activity/traffic_sampler.h"
#include "admin_access.h"
#include "api/api_table.h"
#include "api/broker_context.h"
#include "api/fetch_session.h"
#include "api/silent_leaders.h"
#include "archive/archive_services.h"
#include "archive/shard_archive.h"
#include "cluster/catch_up.h"
#include "cluster/cluster_membership.h"
#include "cluster/controller_access.h"
#include "cluster/directory_reports.h"
#include "cluster/isr_proposals.h"
#include "cluster/observer_source.h"
#include "cluster/remote_controller.h"
#include "cluster/standing.h"
#include "controller/controller_apis.h"
#include "controller/founding_host.h"
#include "controller/quorum_node.h"
#include "controller/quorum_settings.h"
#include "declarations/declaration_keeper.h"
#include "groups/group_lag.h"
#include "groups/shard_groups.h"
#include "health/node_checks.h"
#include "links/links.h"
#include "machine_shares.h"
#include "make_shard.h"
#include "metrics.h"
#include "node_listeners.h"
#include "partitions/bounded_file_system.h"
#include "partitions/directory_cordons.h"
#include "partitions/full_disks.h"
#include "partitions/log_cleaner.h"
#include "partitions/log_dir_failures.h"
#include "partitions/log_problems.h"
#include "partitions/log_scrubber.h"
#include "partitions/node_directories.h"
#include "partitions/partition_manager.h"
#include "partitions/replica_moves.h"
#include "partitions/reserving_file_system.h"
#include "partitions/stable_offsets.h"
#include "replication/shard_replicas.h"
#include "security/node_security.h"
#include "security/node_users.h"
#include "shard/health_report.h"
#include "shard/shard.h"
#include "shard/state_directory.h"
#include "transactions/producer_ids.h"
#include "tributary/base/random.h"
#include "tributary/config/reload.h"
#include "tributary/control/access_rules.h"
#include "tributary/control/adoption.h"
#include "tributary/control/inodes.h"
#include "tributary/storage/watched_file_system.h"

namespace tributary::broker {

namespace {

constexpr int64_t kSessionEvictionMs = 120'000;
constexpr int64_t kOpenViewAgainMs = 2000;
constexpr int64_t kStrayCheckMs = 10'000;
constexpr size_t kBytesOfSessionPartition = 1024;  // about a quarter of that with a short name
constexpr std::string_view kNotReloaded = "not_reloaded";
constexpr std::string_view kScrubRate = "log.scrub.max.bytes.per.second";

// A broken disk under the metadata log is a fault of its directory, and of the quorum.
std::function<void(const Error&)> only_first(std::function<void(const Error&)> on_fault) {
  return
      [on_fault = std::move(on_fault), called = std::make_shared<std::atomic<bool>>()](const Error& error) {
        if (!called->exchange(true)) on_fault(error);
      };
}

}  // namespace

struct Broker::Impl {
  Impl(const BrokerOptions& options)
      : values(*options.values),
        on_fault(only_first(options.on_fault)),
        founding(options.on_waiting),
        random(Random::from_system()),
        reserves(options.make_file_system(), values),
        disk(watched(reserves.make_file_system())),
        fs(*disk, open_log_files_of(options.machine)),
        context({*options.values, api_table(), controller_api_table(), *options.clock,
                 net::limits_of(*options.values, options.machine),
                 net::request_memory_of(*options.values, options.machine),
                 disk_threads_of(*options.values, options.machine)}) {
    fs.set_background([this](std::function<void()> work) { net::post(context.disk_pool, std::move(work)); });
    const size_t shards = shard_count_of(values, options.machine);
    // Metrics tell of it from the first moment.
    context.fetch_sessions = std::make_unique<FetchSessionCache>(
        static_cast<size_t>(values.get_long("max.incremental.fetch.session.cache.slots")),
        context.request_memory.limit() / kBytesOfSessionPartition, kSessionEvictionMs, random.next());
    make_shards(context, shards);
    context.prepare_for_produces();
    context.traffic.resize(shards);
    context.group_lag = &group_lag;
  }

  std::unique_ptr<storage::FileSystem> watched(std::unique_ptr<storage::FileSystem> below) {
    return storage::watch(std::move(below), [this](const std::string& path, const Error& error) {
      if (context.log_dir_failures) context.log_dir_failures->on_io_error(path, error);
    });
  }
  Status open_directories();
  Status open_membership();
  Result<std::unique_ptr<MetadataSource>> open_observer_source();
  Result<std::unique_ptr<MetadataSource>> open_quorum_node();
  void stand_alone(QuorumNodeOptions& options);
  Status find_other_voters(QuorumNodeOptions& options);
  Result<NodeIdentity> find_cluster(const std::string& metadata_path, const NodeIdentity& configured);
  Status begin_serving();
  void hand_over_quorum();
  void run_control();
  void stop_control(bool served);
  bool was_clean() const;
  void log_recovery() const;
  void checkpoint_now();
  void follow_metadata();
  void every(int64_t interval_ms, std::function<void()> work);
  void schedule_upkeep();
  Status close_logs();
  Status mark_clean();
  void take_over(const config::Values& loaded);

  const config::Values& values;  // as at the start
  const std::function<void(const Error&)> on_fault;
  FoundingHost founding;
  Random random;
  DiskReserves reserves;
  const std::unique_ptr<storage::FileSystem> disk;
  BoundedFileSystem fs;  // the same, for all that is kept open
  BrokerContext context;
  NodeSecurity security{context};
  AdminAccess admin_access{*context.access_control};
  CatchUp catch_up{context};
  GroupLag group_lag{context};
  StableOffsets stable_offsets{context};
  ArchiveServices archive_services{context, values};
  DeclarationKeeper declarations{context};
  SilentLeaders silent_leaders{context};
  NodeDirectories directories;
  NodeListeners listeners{context, values, security};
  std::thread control_thread;
  ClusterMembership membership{context, on_fault};
  std::unique_ptr<NodeChecks> checks;
  std::vector<std::shared_ptr<boost::asio::steady_timer>> timers;
  bool stopped = false;
};

// ---- start

Status Broker::Impl::open_directories() {
  NodeDirectories::FindIdentity find;
  if (!context.is_single_node)
    find = [this](const auto& path, const auto& known) { return find_cluster(path, known); };
  TRIBUTARY_ASSIGN(directories, NodeDirectories::open(fs, values, random, !context.is_single_node, find));
  close_metadata_to_others(directories.metadata_path);
  context.cluster_id = directories.cluster_id;
  context.node_id = directories.node_id;
  context.log_dir_failures = std::make_unique<LogDirFailures>(context, *disk, directories, on_fault);
  context.full_disks = std::make_unique<FullDisks>(context, reserves, directories);
  context.directory_cordons = std::make_unique<DirectoryCordons>(context, directories);
  return {};
}

// Called on the first start, before the listeners are open.
Result<NodeIdentity> Broker::Impl::find_cluster(const std::string& metadata_path,
                                                const NodeIdentity& configured) {
  if (!config::has_role(values, "controller") && !configured.cluster_id.empty() &&
      raw(configured.node_id) >= 0)
    return configured;
  quorum::FoundingOptions options;
  options.fs = &fs;
  options.directory = metadata_path;
  options.self = {configured.node_id, configured.metadata_id, {}};
  if (!configured.cluster_id.empty()) options.cluster_id = configured.cluster_id;
  options.random = &random;
  TRIBUTARY_ASSIGN(const auto found, founding.run(context, listeners.configured(), std::move(options)));
  spdlog::info("this is node {} of {} cluster {}", raw(found.self.id),
               found.founders.empty() ? "the existing" : "the new", found.cluster_id);
  return NodeIdentity{found.cluster_id, found.self.id, found.self.directory_id};
}

Result<std::unique_ptr<MetadataSource>> Broker::Impl::open_observer_source() {
  TRIBUTARY_ASSIGN(auto options, observer_options(values));
  options.store.fs = &fs;
  options.store.log_dir = directories.metadata_path;
  options.store.now = context.clock.wall_ms();
  options.self = context.node_id;
  options.directory_id = directories.metadata_id;
  options.cluster_id = context.cluster_id;
  options.random = &random;
  return std::make_unique<ObserverSource>(context.controllers(), std::move(options),
                                          control::ReplayOptions{control::accepts_rules(values)},
                                          context.clock);
}

void Broker::Impl::stand_alone(QuorumNodeOptions& options) {
  options.raft.founders = {options.raft.self};
  options.all_directories_readable = directories.unreadable.empty();
  const auto count_inodes = [this](uint64_t partitions) {
    return control::count_inodes(fs, config::log_dirs(values), partitions);
  };
  options.controller.single_node = {directories.ids, count_inodes};
}

Status Broker::Impl::find_other_voters(QuorumNodeOptions& options) {
  options.raft.listener = listeners.configured().controller.front();
  TRIBUTARY_ASSIGN(const Seeds seeds, Seeds::from(values));
  options.raft.bootstrap = seeds.look_up().servers;
  TRIBUTARY_ASSIGN(const auto founded, quorum::read_founding_set(fs, directories.metadata_path));
  if (founded) options.raft.founders = founded->founders;
  options.raft.knows_quorum = quorum::was_founded(fs, directories.metadata_path);
  options.voters = config::quorum_size(values);
  return {};
}

Result<std::unique_ptr<MetadataSource>> Broker::Impl::open_quorum_node() {
  QuorumNodeOptions options;
  options.raft = raft_options(values);
  options.raft.store.fs = &fs;
  options.raft.store.log_dir = directories.metadata_path;
  options.raft.store.now = context.clock.wall_ms();
  options.raft.self = {context.node_id, directories.metadata_id, listeners.controller_endpoints()};
  options.raft.cluster_id = options.controller.cluster_id = context.cluster_id;
  if (context.is_single_node) {
    stand_alone(options);
  } else {
    TRIBUTARY_TRY(find_other_voters(options));
  }
  options.rack = values.get_string("broker.rack");
  options.inter_broker_listener = listeners.configured().inter_broker;
  options.to_brokers = context.to_brokers;
  options.protocol = listeners.configured().controller_protocol;
  options.raft.random = options.controller.random = &random;
  options.controller.node_id = context.node_id;
  options.controller.values = context.values;
  options.controller.replace_after_ms = values.get_long("lost.broker.replacement.delay.ms");
  options.controller.replay = {control::accepts_rules(values)};
  options.access_control = context.access_control.get();
  options.controller.read_bootstrap = [this] {
    return control::read_formatted_records(fs, directories.metadata_path).and_then([this](auto records) {
      return with_initial_users(std::move(records), values);
    });
  };
  options.controller.on_note = [](const std::string& note) { spdlog::info("controller: {}", note); };
  options.controller.on_warning = [](std::string_view warning) { spdlog::warn("controller: {}", warning); };
  auto node = std::make_unique<QuorumNode>(context.controllers(), std::move(options), context.clock);
  context.quorum_node = node.get();
  return node;
}

Status Broker::Impl::open_membership() {
  ClusterMemberOptions options = cluster_member_options(values);
  options.is_broker = config::has_role(values, "broker");
  options.life.node = context.node_id;
  options.life.cluster_id = context.cluster_id;
  options.life.random = &random;
  options.life.incarnation = Uuid::generate(random);
  options.life.endpoints = listeners.client_endpoints();
  if (const std::string rack = values.get_string("broker.rack"); !rack.empty()) options.life.rack = rack;
  options.life.log_directories = directories.ids;
  options.life.previous_epoch = directories.clean_epoch();
  options.values = context.values;
  options.clock = &context.clock;
  TRIBUTARY_ASSIGN(auto source,
                   config::has_role(values, "controller") ? open_quorum_node() : open_observer_source());
  return membership.open(std::move(options), std::move(source));
}

// In a cluster, an answer at this address tells the controller that the registered process lives, and others
// connect as soon as it is unfenced. The clients of a single node have no other broker to ask, so the first
// of them must find it unfenced.
Status Broker::Impl::begin_serving() {
  TRIBUTARY_TRY(context.is_single_node ? membership.wait_until_running()
                                       : membership.wait_until_registered());
  TRIBUTARY_TRY(listeners.start(false));
  membership.wait_until_reached();
  return membership.wait_until_running();
}

bool Broker::Impl::was_clean() const {
  return std::ranges::all_of(context.partitions->directories(),
                             [](const auto& directory) { return directory->was_clean(); });
}

void Broker::Impl::log_recovery() const {
  uint64_t truncated = 0;
  for (const auto& shard : context.shards) truncated += shard->probe().log.truncated_bytes.value();
  if (const size_t logs = context.partitions->progress().opened; logs > 0)
    spdlog::info("recovered {} logs after an unclean shutdown, truncated {} bytes", logs, truncated);
}

// A recovery may have left less than the checkpoints speak of: another crash would find them still saying so
// of what was appended since.
void Broker::Impl::checkpoint_now() {
  std::promise<void> written;
  context.partitions->checkpoint([&](const Status&) { written.set_value(); });
  written.get_future().wait();
}

void Broker::Impl::follow_metadata() {
  membership.follow([this](const control::ImagePtr& image) {
    admin_access.follow(image);
    context.partitions->apply(image);
    context.cleaner->reconfigure();
    context.directory_cordons->reconfigure(*image);
    context.links->reconfigure(image);
    declarations.follow(image);
    silent_leaders.follow(image);
    context.coordinators.follow(*image);
    find_shared_addresses(*image, context.node_id, context.problems);
    if (!config::has_role(values, "broker"))
      find_stranded_replicas(*image, context.node_id, context.problems);
  });
}

void Broker::Impl::run_control() {
  control_thread = std::thread([this] {
    const auto guard = boost::asio::make_work_guard(context.control);
    context.control.run();
  });
}

void Broker::Impl::every(int64_t interval_ms, std::function<void()> work) {
  auto timer = std::make_shared<boost::asio::steady_timer>(context.control);
  timers.push_back(timer);
  auto again = std::make_shared<std::function<void()>>();
  *again = [timer, interval_ms, work = std::move(work), weak = std::weak_ptr(again)] {
    timer->expires_after(std::chrono::milliseconds(interval_ms));
    timer->async_wait([work, self = weak.lock()](const boost::system::error_code& error) {
      if (error) return;
      work();
      (*self)();
    });
  };
  (*again)();
}

void Broker::Impl::schedule_upkeep() {
  PartitionManager& partitions = *context.partitions;
  // A high watermark is worth more where another may lead next.
  const auto checkpoints = std::min(
      values.get_long("log.flush.offset.checkpoint.interval.ms"),
      context.is_single_node ? INT64_MAX : values.get_long("replica.high.watermark.checkpoint.interval.ms"));
  every(checkpoints, [&] { partitions.checkpoint([](const Status&) {}); });
  every(values.get_long("log.retention.check.interval.ms"), [&] { partitions.apply_retention(); });
  every(values.get_long("log.retention.check.interval.ms"), [this] { find_future_timestamps(context); });
  const auto strays = std::make_shared<StrayLogs>(context);
  strays->find();
  every(kStrayCheckMs, [strays] { strays->find(); });
  every(values.get_long("producer.id.expiration.check.interval.ms"), [&] { partitions.expire_producers(); });
  every(values.get_long("log.flush.offset.checkpoint.interval.ms"),
        [this] { context.coordinators.flush_soon(); });
  every(StableOffsets::kIntervalMs, [this] { stable_offsets.check(); });
  if (group_lag.interval_ms() > 0) every(group_lag.interval_ms(), [this] { group_lag.measure(); });
  context.sampler->start();
  every(kOpenViewAgainMs, [this] { context.coordinators.reopen_failed_views(); });
  every(values.get_long("offsets.retention.check.interval.ms"), [this] {
    for (auto& shard : context.shards) {
      shard->post(
          [&shard = *shard] { shard.groups().for_each([](GroupHost& host) { host.expire_offsets(); }); });
    }
  });
}

Broker::Broker(const BrokerOptions& options) : options_(options), impl_(std::make_unique<Impl>(options)) {}
Broker::~Broker() { stop(); }

Status Broker::start() {
  Impl& impl = *impl_;
  TRIBUTARY_TRY(impl.context.shard_threads->open());
  TRIBUTARY_ASSIGN(impl.context.limits.max_connections_of, net::connection_overrides_of(impl.values));
  TRIBUTARY_TRY(impl.listeners.resolve());
  TRIBUTARY_TRY(impl.open_directories());
  TRIBUTARY_TRY(impl.context.coordinators.check_directories());
  TRIBUTARY_TRY(impl.listeners.bind());
  TRIBUTARY_TRY(impl.open_membership());
  impl.context.rack = impl.values.get_string("broker.rack");
  impl.context.knows_cluster = true;
  impl.context.producer_ids = std::make_unique<ProducerIds>(*impl.context.metadata, impl.context.cluster_id,
                                                            impl.directories.metadata_id);
  impl.context.partitions =
      std::make_unique<PartitionManager>(impl.context, impl.fs, std::move(impl.directories.logs));
  impl.context.when_applied = [&impl](auto then) { impl.context.partitions->when_current(std::move(then)); };
  const auto on_cleaned = [&impl](const storage::TopicPartition& log) {
    impl.context.coordinators.on_cleaned(log.topic);
  };
  impl.context.cleaner =
      std::make_unique<LogCleaner>(impl.context, impl.context.partitions->directories(), on_cleaned);
  TRIBUTARY_TRY(impl.context.cleaner->checkpoints().read());
  if (!impl.context.cleaner->checkpoints().knows_all()) TRIBUTARY_TRY(impl.context.coordinators.give_up());
  impl.context.scrubber = std::make_unique<LogScrubber>(
      impl.context, [](Shard& shard, replica::Partition& partition, Offset offset, const Error& error) {
        shard.replicas().damage().note_corrupt(partition, offset, error);
      });
  impl.context.replica_moves = std::make_unique<ReplicaMoves>(impl.context);
  impl.context.links = std::make_unique<Links>(impl.context);
  TRIBUTARY_TRY(impl.archive_services.open(options_, state_directory(impl.values) + "/archive"));
  impl.checks = std::make_unique<NodeChecks>(
      impl.context, impl.listeners.configured(),
      NextStartReader::Files{options_.load_files,
                             options_.load_files ? options_.make_file_system() : nullptr});
  impl.context.shard_threads->start();
  impl.run_control();
  impl.checks->start();
  TRIBUTARY_TRY(impl.listeners.start(true));
  TRIBUTARY_ASSIGN(const control::ImagePtr image, impl.membership.join());
  // Only now: a cluster that is refused keeps its marker, and its logs need no recovery where it goes back
  // to.
  for (auto& directory : impl.context.partitions->directories()) TRIBUTARY_TRY(directory->begin_run());
  state_ = BrokerState::kRecovering;
  // Before its logs are open this broker may already be given new ones.
  net::post(impl.context.control, [&impl, image] { impl.context.directory_cordons->reconfigure(*image); });
  TRIBUTARY_TRY(impl.context.partitions->load(image));
  if (!impl.was_clean()) impl.log_recovery();
  if (!impl.was_clean() || impl.context.partitions->incomplete_logs().any()) impl.checkpoint_now();
  TRIBUTARY_TRY(impl.context.cleaner->start());
  impl.context.scrubber->start(impl.context.values->get_long(kScrubRate));
  impl.archive_services.start(*image);
  impl.declarations.start(options_.declarations, image);
  impl.admin_access.follow(image);
  if (!config::has_role(impl.values, "broker"))
    find_stranded_replicas(*image, impl.context.node_id, impl.context.problems);
  impl.follow_metadata();
  impl.context.log_dir_failures->start();
  impl.context.full_disks->start();
  net::post(impl.context.control, [&impl] { impl.schedule_upkeep(); });
  TRIBUTARY_TRY(impl.begin_serving());
  if (!impl.context.is_single_node && config::has_role(impl.values, "broker"))
    net::post(impl.context.control, [&impl] { impl.context.producer_ids->stock_up(); });
  impl.listeners.log();
  impl.catch_up.begin(config::has_role(impl.values, "controller"));
  state_ = BrokerState::kServing;
  return {};
}

void Broker::cancel_start() {
  if (state_ == BrokerState::kServing) return;  // it may serve on for a while, and open new logs
  impl_->context.start_cancelled = true;
  impl_->founding.cancel();
  impl_->membership.cancel();
}

// ---- stop

Status Broker::stop() {
  Impl& impl = *impl_;
  if (std::exchange(impl.stopped, true)) return {};
  impl.context.start_cancelled = true;
  const bool served = state_.exchange(BrokerState::kStopping) == BrokerState::kServing;
  if (served) impl.membership.leave();
  if (impl.context.quorum_node != nullptr && served) impl.hand_over_quorum();
  impl.listeners.stop();
  if (impl.context.scrubber) impl.context.scrubber->stop();
  impl.archive_services.stop();
  impl.stop_control(served);
  impl.declarations.stop();
  impl.context.links.reset();
  impl.group_lag.stop();
  for (auto& shard : impl.context.shards) shard->stop();
  impl.context.shard_threads->join();
  for (auto& listener : impl.context.listeners) {
    if (listener.workers) listener.workers->drop_handlers();
  }
  if (impl.context.cleaner) impl.context.cleaner->stop();
  Status closed = impl.close_logs();
  impl.context.read_pool.join();
  impl.context.disk_pool.join();
  // A start that failed half-way leaves no marker: the next one checks the logs.
  if (closed && served) closed = impl.mark_clean();
  if (closed && served) impl.context.coordinators.finish();  // the views follow the logs to the disk
  if (!closed)
    spdlog::critical("unclean shutdown, the next start recovers the logs: {}", closed.error().message);
  state_ = BrokerState::kStopped;
  return closed;
}

// A log that is being truncated or moved must return to its shard first, or it could not be closed.
void Broker::Impl::stop_control(bool served) {
  if (served) {
    net::post(context.control,
              [this] { context.partitions->when_current([this] { context.control.stop(); }); });
  } else {
    context.control.stop();
  }
  if (control_thread.joinable()) control_thread.join();
}

// The other controllers elect a new leader before this one goes.
void Broker::Impl::hand_over_quorum() {
  auto done = std::make_shared<std::promise<void>>();
  net::post(context.control, [this, done] { context.quorum_node->hand_over([done] { done->set_value(); }); });
  done->get_future().wait();
}

Status Broker::Impl::close_logs() {
  Status partitions = context.partitions ? context.partitions->close() : Status{};
  TRIBUTARY_TRY(membership.close());
  return partitions;
}

Status Broker::Impl::mark_clean() {
  const auto& all = context.partitions->directories();
  for (size_t i = 0; i < all.size(); ++i) {
    if (!context.log_dir_failures->has_failed(i))
      TRIBUTARY_TRY(all[i]->write_clean_marker(membership.epoch()));
  }
  return {};
}

void Broker::raise_warning(std::string_view kind, std::string text) {
  impl_->context.problems.raise({std::string(kind), "", std::move(text), HealthProblem::Severity::kWarning});
}

void Broker::clear_warning(std::string_view kind) { impl_->context.problems.clear(kind); }

void Broker::watch_certificates(const std::shared_ptr<transport::ReloadableTls>& tls) {
  impl_->security.tls().watch(tls);
}

void Broker::note_refused_reload() {
  raise_warning(
      kNotReloaded,
      "the configuration is invalid, so the previous settings and users stay, and the next start would "
      "fail; correct what this node's log names, and send SIGHUP again. A new variable needs a restart");
}

void Broker::reload(const config::Values& loaded) {
  impl_->context.problems.clear(kNotReloaded);
  net::post(impl_->context.control, [&impl = *impl_, loaded] { impl.take_over(loaded); });
}

void Broker::reload(std::shared_ptr<const config::Declarations> declarations) {
  impl_->declarations.reload(std::move(declarations));
}

void Broker::Impl::take_over(const config::Values& loaded) {
  auto next = std::make_shared<const config::Values>(config::take_over(*context.values, loaded));
  const auto overrides = net::connection_overrides_of(*next);
  if (!overrides) return spdlog::error("cannot reload the configuration: {}", overrides.error().message);
  context.values = next;
  security.sasl().reload(checks->lockout_by(*next));
  if (context.quorum_node != nullptr) context.quorum_node->active_controller().set_values(next);
  for (auto& shard : context.shards) {
    shard->post([&shard = *shard, next] {
      shard.set_values(next);
      shard.archive().reconfigure(*shard.image());
    });
  }
  context.partitions->reconfigure();
  context.cleaner->reconfigure();
  context.scrubber->set_rate(next->get_long(kScrubRate));
  context.directory_cordons->reconfigure(*context.partitions->image());
  context.links->reconfigure(context.partitions->image());
  declarations.follow(context.member->image());
}

// ---- asked by the admin port

NodeId Broker::node_id() const { return impl_->context.node_id; }

bool Broker::ready() const {
  if (impl_->founding.waiting()) return true;
  return state_ == BrokerState::kServing && !impl_->context.coordinators.has_closed_view() &&
         impl_->catch_up.missing().empty();
}

std::string Broker::why_not_serving() const {
  if (!config::has_role(impl_->values, "broker")) return "this node is only a controller";
  if (state_ != BrokerState::kServing || impl_->context.coordinators.has_closed_view())
    return describe_state();
  return alive() ? why_fenced(impl_->context) : "a thread does not answer";
}

bool Broker::alive() const {
  const auto patience = std::chrono::seconds(1);
  std::vector<std::future<void>> answers;
  if (state_ == BrokerState::kStarting) return true;
  for (auto& shard : impl_->context.shards) {
    auto answered = std::make_shared<std::promise<void>>();
    answers.push_back(answered->get_future());
    shard->post([answered] { answered->set_value(); });
  }
  return std::all_of(answers.begin(), answers.end(),
                     [&](auto& answer) { return answer.wait_for(patience) == std::future_status::ready; });
}

std::string Broker::metrics() const {
  return render_broker_metrics(impl_->context, impl_->fs, state_.load(), [this](MetricSink& sink) {
    impl_->group_lag.show(sink);
    impl_->declarations.show(sink);
    impl_->stable_offsets.show(sink);
  });
}

std::string Broker::describe_state() const {
  switch (state_.load()) {
    case BrokerState::kStarting:
      return impl_->context.knows_cluster ? impl_->catch_up.describe_start("starting")
                                          : impl_->founding.describe().value_or("starting");
    case BrokerState::kRecovering: {
      const auto& progress = impl_->context.partitions->progress();
      return impl_->catch_up.describe_start(
          fmt::format("recovering: {} of {} logs open", progress.opened.load(), progress.total.load()));
    }
    case BrokerState::kServing: {
      const Coordinators& coordinators = impl_->context.coordinators;
      const std::string missing = impl_->catch_up.missing();
      if (!missing.empty() && !coordinators.has_closed_view()) return "serving, but " + missing;
      if (const std::string fault = coordinators.fault(); !fault.empty()) return "serving, but " + fault;
      if (const std::string refusal = first_problem(impl_->context.problems, kPeerConnection);
          !refusal.empty())
        return "serving, but " + refusal;
      const bool has_lease = impl_->context.may_lead(impl_->context.clock.monotonic_ns());
      return has_lease ? "serving" : "serving, but no controller answers: stop no other node";
    }
    case BrokerState::kStopping:
      return "stopping";
    case BrokerState::kStopped:
      return "stopped";
  }
  return "unknown";
}

std::string Broker::describe_partition(const std::string& topic, int32_t index) const {
  if (state_ != BrokerState::kServing) return "";
  auto answer = std::make_shared<std::promise<std::string>>();
  auto text = answer->get_future();
  // Any shard knows which one has the partition.
  impl_->context.shards.front()->post([this, answer, topic, index] {
    const PartitionLocation place = impl_->context.shards.front()->locate(topic, index);
    if (place.error != wire::ErrorCode::kNone) return answer->set_value("");
    impl_->context.shards[place.shard]->post([this, answer, place, index] {
      const auto* partition = impl_->context.shards[place.shard]->find_partition(place.topic_id, index);
      answer->set_value(partition != nullptr ? partition->describe() : "");
    });
  });
  return text.wait_for(std::chrono::seconds(1)) == std::future_status::ready ? text.get() : "";
}

std::string Broker::bootstrap() const { return impl_->listeners.own_address(); }

const client::Security& Broker::own_security() const { return impl_->context.to_brokers; }
const client::Security& Broker::own_controller_security() const { return impl_->context.to_controllers; }

bool Broker::has_access_rules() const { return impl_->context.has_authorizer; }

bool Broker::allows(const security::Principal& principal, std::string_view host,
                    security::AclOperation operation, std::string_view topic, bool only_by_name) const {
  return impl_->admin_access.allows(principal, host, operation, topic, only_by_name);
}

}  // namespace tributary::broker
