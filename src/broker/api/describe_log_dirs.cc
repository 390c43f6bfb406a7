// DescribeLogDirs. Returns the sizes of the logs by directory, collected from all shards.
#include <algorithm>
#include <set>

#include "api/handlers.h"
#include "api/services.h"
#include "partitions/directory_cordons.h"
#include "partitions/log_dir_failures.h"
#include "partitions/partition_manager.h"
#include "partitions/replica_moves.h"
#include "shard/shard.h"
#include "tributary/base/countdown.h"

namespace tributary::broker {
namespace {

using wire::DescribeLogDirsRequest;
using wire::DescribeLogDirsResponse;
using wire::ErrorCode;

struct Found {
  storage::TopicPartition name;
  std::string directory;
  int64_t size;
  Offset end_offset;
};

class LogDirsOperation : public std::enable_shared_from_this<LogDirsOperation> {
 public:
  LogDirsOperation(RequestPtr request, const DescribeLogDirsRequest& message)
      : request_(std::move(request)), all_(!message.topics) {
    if (all_) return;
    for (const auto& topic : *message.topics) {
      for (const int32_t partition : topic.partitions) wanted_.emplace(topic.topic, partition);
    }
  }

  // Lists the moves before the logs, so that a move that ends in between does not look canceled.
  void start() {
    left_.add(request_->node().shards.size());
    net::post(request_->node().control, [self = shared_from_this()] {
      self->moves_ = self->request_->services().partitions.replica_moves->list();
      for (const auto& shard : self->request_->node().shards) self->ask(*shard);
    });
  }

 private:
  // Control thread. The shard answers after it has received the logs of the moves that have ended.
  void ask(Shard& shard) {
    shard.post([self = shared_from_this(), &shard] {
      self->request_->shard().post(
          [self, found = self->collect(shard)]() mutable { self->add(std::move(found)); });
    });
  }

  bool is_wanted(const storage::TopicPartition& name) const {
    return all_ || wanted_.contains(std::pair<std::string_view, int32_t>(name.topic, name.partition));
  }

  std::vector<Found> collect(Shard& shard) const {
    std::vector<Found> found;
    shard.for_each_partition([&](replica::Partition& partition) {
      const storage::Log& log = partition.log();
      if (is_wanted(log.name()))
        found.push_back(
            {log.name(), log.directory(), static_cast<int64_t>(log.size_bytes()), log.end_offset()});
    });
    for (const auto& log : request_->services().partitions.manager->absent_logs().of(shard.index())) {
      if (is_wanted(log.name) && shard.find_partition(log.topic_id, log.name.partition) == nullptr)
        found.push_back({log.name, log.directory, static_cast<int64_t>(log.size_bytes), log.end_offset});
    }
    return found;
  }

  void add(std::vector<Found> found) {
    std::move(found.begin(), found.end(), std::back_inserter(found_));
    if (!left_.finish_one()) return;
    std::sort(found_.begin(), found_.end(), [](const Found& a, const Found& b) { return a.name < b.name; });
    measure_on_pool();
  }

  // Asking a file system for its space may block.
  void measure_on_pool() {
    net::post(request_->node().disk_pool, [self = shared_from_this()] {
      self->measure();
      self->request_->shard().post([self] { self->answer(); });
    });
  }

  void measure() {
    for (const auto& directory : request_->services().partitions.manager->directories()) {
      spaces_.push_back(request_->services().partitions.manager->file_system().space(directory->path()));
    }
  }

  void answer() {
    DescribeLogDirsResponse response;
    const auto& directories = request_->services().partitions.manager->directories();
    const LogDirFailures& failures = *request_->services().partitions.log_dir_failures;
    for (size_t i = 0; i < directories.size(); ++i) {
      const auto& directory = directories[i];
      if (failures.has_failed(i)) {
        add_failed(response, directory->path());
        continue;
      }
      auto& result = response.results.emplace_back();
      result.log_dir = directory->path();
      result.is_cordoned = request_->services().partitions.directory_cordons->is_cordoned(i);
      if (const auto& space = spaces_[i]) {
        result.total_bytes = static_cast<int64_t>(space->total_bytes);
        result.usable_bytes = static_cast<int64_t>(space->usable_bytes);
      } else {
        result.error_code = ErrorCode::kKafkaStorageError;
      }
      for (const Found& one : found_) {
        if (one.directory == directory->partition_path(one.name)) {
          add_replica(result, one.name, one.size);
          continue;
        }
        // A replica that is being moved to this directory.
        const auto move = std::ranges::find_if(moves_, [&](const ReplicaMoves::Shown& shown) {
          return shown.name == one.name && shown.directory == directory->path();
        });
        if (move == moves_.end()) continue;
        auto& copy = add_replica(result, one.name, static_cast<int64_t>(move->size_bytes));
        copy.is_future_key = true;
        copy.offset_lag = std::max<int64_t>(one.end_offset - move->end_offset, 0);
      }
    }
    for (const std::string& path : failures.unreadable()) add_failed(response, path);
    request_->respond(response);
  }

  static void add_failed(DescribeLogDirsResponse& response, std::string_view path) {
    auto& result = response.results.emplace_back();
    result.log_dir = path;
    result.error_code = ErrorCode::kKafkaStorageError;
  }

  static DescribeLogDirsResponse::DescribeLogDirsPartition& add_replica(
      DescribeLogDirsResponse::DescribeLogDirsResult& result, const storage::TopicPartition& name,
      int64_t size) {
    if (result.topics.empty() || result.topics.back().name != name.topic)
      result.topics.emplace_back().name = name.topic;
    auto& partition = result.topics.back().partitions.emplace_back();
    partition.partition_index = name.partition;
    partition.partition_size = size;
    return partition;
  }

  RequestPtr request_;
  const bool all_;
  std::set<std::pair<std::string_view, int32_t>> wanted_;  // views into the request's frame
  std::vector<Found> found_;
  std::vector<Result<storage::SpaceInfo>> spaces_;  // by directory
  std::vector<ReplicaMoves::Shown> moves_;
  Countdown left_;
};

}  // namespace

void describe_log_dirs(RequestPtr request, const DescribeLogDirsRequest& message) {
  std::make_shared<LogDirsOperation>(std::move(request), message)->start();
}

}  // namespace tributary::broker
