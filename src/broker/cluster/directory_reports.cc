#include "cluster/directory_reports.h"

#include "tributary/base/assert.h"

namespace tributary::broker {

using wire::ErrorCode;

namespace {
constexpr int64_t kAssignmentTimeoutMs = 30'000;
constexpr auto kAssignmentRetryAfter = std::chrono::milliseconds(500);
constexpr size_t kMostAtOnce = 2250;  // what Kafka's controller takes in one request
}  // namespace

DirectoryReports::DirectoryReports(ClusterService& cluster, ClusterMember& member)
    : ControllerReports(cluster, member, "directory-assignment", kAssignmentRetryAfter) {}

void DirectoryReports::report(const Uuid& topic, int32_t partition, const Uuid& directory) {
  waiting_.insert_or_assign({topic, partition}, directory);
  pump();
}

void DirectoryReports::send(net::PeerChannel& channel, const Endpoint& controller) {
  TRIBUTARY_ASSERT(sent_.empty());
  request_ = take_request();
  channel.call<wire::AssignReplicasToDirsResponse>(
      controller, request_, kAssignmentTimeoutMs,
      [this](const wire::AssignReplicasToDirsResponse* response) { take(response); });
}

wire::AssignReplicasToDirsRequest DirectoryReports::take_request() {
  std::map<Uuid, std::map<Uuid, std::vector<int32_t>>> by_directory;
  while (!waiting_.empty() && sent_.size() < kMostAtOnce) {
    auto one = waiting_.extract(waiting_.begin());
    by_directory[one.mapped()][one.key().first].push_back(one.key().second);
    sent_.insert(std::move(one));
  }
  wire::AssignReplicasToDirsRequest request;
  request.broker_id = raw(node_.node_id);
  request.broker_epoch = member_.life().epoch();
  for (const auto& [id, topics] : by_directory) {
    auto& directory = request.directories.emplace_back();
    directory.id = id;
    for (const auto& [topic_id, partitions] : topics) {
      auto& topic = directory.topics.emplace_back();
      topic.topic_id = topic_id;
      for (const int32_t partition : partitions) topic.partitions.emplace_back().partition_index = partition;
    }
  }
  return request;
}

void DirectoryReports::take(const wire::AssignReplicasToDirsResponse* response) {
  if (closed()) return;
  const bool heard = response != nullptr && response->error_code == ErrorCode::kNone;
  // If the controller refuses a single partition, it is no longer here. merge() keeps newer reports.
  if (!heard) waiting_.merge(sent_);
  sent_.clear();
  finished(heard ? Next::kAtOnce : Next::kLater);
}

}  // namespace tributary::broker
