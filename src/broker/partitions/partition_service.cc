#include "partitions/partition_service.h"

#include <future>
#include "partitions/directory_cordons.h"
#include "partitions/full_disks.h"
#include "partitions/log_cleaner.h"
#include "partitions/log_dir_failures.h"
#include "partitions/log_problems.h"
#include "partitions/log_scrubber.h"
#include "partitions/partition_manager.h"
#include "partitions/replica_moves.h"
#include "partitions/stable_offsets.h"
#include "tributary/storage/watched_file_system.h"

namespace tributary::broker {

namespace {

constexpr int64_t kStrayCheckMs = 10'000;
constexpr std::string_view kScrubRate = "log.scrub.max.bytes.per.second";

}  // namespace

Disks::Disks(std::unique_ptr<storage::FileSystem> real, const config::Values& values, size_t open_files,
             std::function<void(const std::string&, const Error&)> on_error)
    : reserves(std::move(real), values),
      watched(storage::watch(reserves.make_file_system(), std::move(on_error))),
      fs(*watched, open_files) {}

PartitionService::PartitionService(ClusterService& membership, Disks& disks)
    : cluster(membership), stable_offsets(std::make_unique<StableOffsets>(node)), disks_(disks) {
  disks.fs.set_background(
      [&pool = node.disk_pool](std::function<void()> work) { net::post(pool, std::move(work)); });
}

PartitionService::~PartitionService() = default;

void PartitionService::take_directories(const NodeDirectories& directories,
                                        std::function<void(const Error&)> on_fault) {
  log_dir_failures =
      std::make_unique<LogDirFailures>(*this, *disks_.watched, directories, std::move(on_fault));
  full_disks = std::make_unique<FullDisks>(*this, disks_.reserves, directories);
  directory_cordons = std::make_unique<DirectoryCordons>(*this, directories);
}

Status PartitionService::open(std::vector<std::unique_ptr<storage::LogDirectory>> logs, OnCleaned on_cleaned,
                              OnDamage on_damage) {
  manager = std::make_unique<PartitionManager>(*this, disks_.fs, std::move(logs));
  cluster.when_applied = [this](auto then) { manager->when_current(std::move(then)); };
  cleaner = std::make_unique<LogCleaner>(*this, manager->directories(), std::move(on_cleaned));
  scrubber = std::make_unique<LogScrubber>(*this, std::move(on_damage));
  replica_moves = std::make_unique<ReplicaMoves>(*this);
  return cleaner->checkpoints().read();
}

Status PartitionService::start(const control::ImagePtr& image) {
  // Only now: a cluster that is refused keeps its marker, and its logs need no recovery where it goes back
  // to.
  for (auto& directory : manager->directories()) TRIBUTARY_TRY(directory->begin_run());
  // Before its logs are open this broker may already be given new ones.
  net::post(node.control, [this, image] { directory_cordons->reconfigure(*image); });
  TRIBUTARY_TRY(manager->load(image));
  finish_recovery();
  TRIBUTARY_TRY(cleaner->start());
  scrubber->set_rate(node.values->get_long(kScrubRate));
  return {};
}

// A recovery may have left less than the checkpoints speak of: another crash would find them still saying so
// of what was appended since.
void PartitionService::finish_recovery() {
  const bool was_clean = std::ranges::all_of(manager->directories(),
                                             [](const auto& directory) { return directory->was_clean(); });
  uint64_t truncated = 0;
  for (const auto& shard : node.shards) truncated += shard->probe().log.truncated_bytes.value();
  if (const size_t logs = manager->progress().opened; logs > 0 && !was_clean)
    spdlog::info("recovered {} logs after an unclean shutdown, truncated {} bytes", logs, truncated);
  if (was_clean && !manager->incomplete_logs().any()) return;
  std::promise<void> written;
  manager->checkpoint([&](const Status&) { written.set_value(); });
  written.get_future().wait();
}

void PartitionService::begin_upkeep() {
  log_dir_failures->start();
  full_disks->start();
  const config::Values& values = *node.values;
  // A high watermark is worth more where another may lead next.
  const auto checkpoints = std::min(
      values.get_long("log.flush.offset.checkpoint.interval.ms"),
      node.is_single_node ? INT64_MAX : values.get_long("replica.high.watermark.checkpoint.interval.ms"));
  node.every(checkpoints, [this] { manager->checkpoint([](const Status&) {}); });
  node.every(values.get_long("log.retention.check.interval.ms"), [this] {
    manager->apply_retention();
    find_future_timestamps(*this);
  });
  const auto find_strays = [strays = std::make_shared<StrayLogs>(*this)] { strays->find(); };
  net::post(node.control, find_strays);
  node.every(kStrayCheckMs, find_strays);
  node.every(values.get_long("producer.id.expiration.check.interval.ms"),
             [this] { manager->expire_producers(); });
  node.every(StableOffsets::kIntervalMs, [this] { stable_offsets->check(); });
}

void PartitionService::on_io_error(const std::string& path, const Error& error) {
  if (log_dir_failures) log_dir_failures->on_io_error(path, error);
}

void PartitionService::follow(const control::ImagePtr& image) {
  manager->apply(image);
  cleaner->reconfigure();
  directory_cordons->reconfigure(*image);
}

void PartitionService::reconfigure() {
  manager->reconfigure();
  cleaner->reconfigure();
  scrubber->set_rate(node.values->get_long(kScrubRate));
  directory_cordons->reconfigure(*manager->image());
}

void PartitionService::stop() {
  if (scrubber) scrubber->stop();
}

Status PartitionService::close() {
  if (cleaner) cleaner->stop();
  return manager ? manager->close() : Status{};
}

Status PartitionService::mark_clean() {
  const auto& all = manager->directories();
  for (size_t i = 0; i < all.size(); ++i) {
    if (!log_dir_failures->has_failed(i))
      TRIBUTARY_TRY(all[i]->write_clean_marker(cluster.member->life().epoch()));
  }
  return {};
}

void PartitionService::release() {
  replica_moves.reset();
  cleaner.reset();
  manager.reset();
}

}  // namespace tributary::broker
