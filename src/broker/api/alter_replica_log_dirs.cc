// AlterReplicaLogDirs (KIP-113). The client says which replicas should be in which log directory. The
// response only reports which moves have begun; DescribeLogDirs shows their progress.
#include "api/handlers.h"
#include "api/services.h"
#include "partitions/directory_cordons.h"
#include "partitions/log_dir_failures.h"
#include "partitions/partition_manager.h"
#include "partitions/replica_moves.h"

namespace tributary::broker {
namespace {

using wire::ErrorCode;

ErrorCode move_replica(Services& services, std::string_view name, int32_t index, size_t to) {
  const control::TopicPtr topic = services.partitions.manager->image()->find_topic(name);
  const auto here = topic ? services.partitions.manager->directory_of({topic->id, index}) : std::nullopt;
  if (services.partitions.log_dir_failures->has_failed(to)) return ErrorCode::kKafkaStorageError;
  if (services.partitions.directory_cordons->is_cordoned(to)) return ErrorCode::kInvalidReplicaAssignment;
  if (!here) {
    // Reassignment tools name the directory before they add the replica.
    services.partitions.manager->prefer_directory({std::string(name), index}, to);
    return ErrorCode::kReplicaNotAvailable;
  }
  if (*here == to) {
    // The replica is in this directory already. This cancels a move to another one.
    services.partitions.replica_moves->cancel({topic->id, index});
  } else {
    services.partitions.replica_moves->begin(topic, index, to);
  }
  return ErrorCode::kNone;
}

}  // namespace

wire::AlterReplicaLogDirsResponse alter_replica_log_dirs(Request& request,
                                                         const wire::AlterReplicaLogDirsRequest& message) {
  Services& services = request.services();
  const auto& directories = services.partitions.manager->directories();
  std::map<std::string_view, std::map<int32_t, ErrorCode>> results;
  for (const auto& asked : message.dirs) {
    const auto found = std::ranges::find(directories, asked.path,
                                         [](const auto& one) { return std::string_view(one->path()); });
    for (const auto& topic : asked.topics) {
      for (const int32_t index : topic.partitions) {
        results[topic.name][index] =
            topic.name == "__cluster_metadata" ? ErrorCode::kInvalidTopicException
            : found == directories.end()
                ? ErrorCode::kLogDirNotFound
                : move_replica(services, topic.name, index, static_cast<size_t>(found - directories.begin()));
      }
    }
  }
  wire::AlterReplicaLogDirsResponse response;
  for (const auto& [name, partitions] : results) {
    auto& topic = response.results.emplace_back();
    topic.topic_name = name;
    for (const auto& [index, error] : partitions) {
      auto& answer = topic.partitions.emplace_back();
      answer.partition_index = index;
      answer.error_code = error;
    }
  }
  return response;
}

}  // namespace tributary::broker
