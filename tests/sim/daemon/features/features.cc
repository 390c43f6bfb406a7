#include "features/features.h"

#include "world/kafka.h"
#include "world/replica.h"

namespace tributary::sim::daemon {
namespace {

// A replica need not have the batches that were trimmed, even if it still has a file for them.
Complaint compare(const Replica& one, const Replica& other, Offset trimmed) {
  if (one.end != other.end) return fmt::format("they end at {} and {}", one.end, other.end);
  for (const auto& [base, bytes] : one.batches) {
    const auto same = other.batches.find(base);
    const bool is_missing = same == other.batches.end();
    if (is_missing ? base >= std::max(other.start, trimmed) : same->second != bytes)
      return fmt::format("they differ at offset {}", base);
  }
  return {};
}

Complaint check_disks(Day& day, const Cluster& cluster, const Topic& topic,
                      const client::PartitionInfo& partition) {
  const std::string& name = topic.name;
  if (std::set(partition.replicas.begin(), partition.replicas.end()).size() != 3 ||
      partition.replicas.size() != 3)
    return fmt::format("{}-{} should have three replicas, and has {}", name, partition.index,
                       partition.replicas);
  const Offset trimmed = day.ledger.trimmed_until({name, partition.index});
  std::optional<Replica> before;
  for (const int32_t id : partition.replicas) {
    const Node* node = cluster.node_with_id(id);
    const std::string reader =
        fmt::format("the replica of {}-{} on broker {} of {}", name, partition.index, id, cluster.name);
    if (node == nullptr) return reader + " has no disk";
    Replica replica = read_replica(*node, {name, partition.index});
    if (replica.is_changing) return reader + " is being compacted";
    const Offset start = topic.name == "history" ? replica.start : 0;  // the archive has the rest
    // Its files can have holes among the trimmed records, which it no longer serves.
    std::vector<Seen> records = replica.committed_records();
    std::erase_if(records, [trimmed](const Seen& seen) { return seen.offset < trimmed; });
    Complaint complaint = day.ledger.check_log({reader, {topic.name, partition.index}, records, start});
    if (!complaint.empty()) return complaint;
    if (before && !topic.is_compacted &&
        !(complaint = compare(replica, *before, trimmed) + compare(*before, replica, trimmed)).empty())
      return fmt::format("{} is not as the one before: {}", reader, complaint);
    before = std::move(replica);
  }
  return {};
}

}  // namespace

os::Thread& keep_client_running(Day& day, const std::string& name, const bool& is_wanted,
                                std::function<void()> work) {
  return os::start_thread(os::current_process(), [&day, name, &is_wanted, work = std::move(work)] {
    while (is_wanted) {
      os::Process& client = os::start_process(day.applications, name, [&work] {
        work();
        return 0;
      });
      day.clients.push_back(&client);
      os::wait_for_end(client);
      std::erase(day.clients, &client);
      if (is_wanted) os::sleep(os::between(0, 3 * kSecond));
    }
  });
}

Words topic_names(Day& day) {
  Words names;
  for (const Topic& topic : day.ledger.topics()) names.push_back(topic.name);
  return names;
}

Complaint check_topics(Day& day, const Cluster& cluster) {
  const auto contents = read_topics(cluster, topic_names(day));
  if (!contents) return contents.error().message;
  const client::Metadata metadata = day.metadata(cluster);
  // The first round shows which transactions are committed, and which records have replaced others.
  for (const bool complains : {false, true}) {
    for (const Topic& topic : day.ledger.topics()) {
      const std::string& name = topic.name;
      const auto& partitions = contents->at(name);
      if (std::ssize(partitions) < topic.partitions || metadata.find(name) == nullptr)
        return name + " lacks partitions";
      for (const client::PartitionInfo& one : metadata.find(name)->partitions) {
        if (one.index >= topic.partitions) continue;
        const std::string reader = fmt::format("a consumer of {} in {}", name, cluster.name);
        Complaint complaint = day.ledger.check_log(
            {reader, {topic.name, one.index}, partitions[static_cast<size_t>(one.index)]});
        if (complains && complaint.empty()) complaint = check_disks(day, cluster, topic, one);
        if (complains && !complaint.empty()) return complaint;
      }
    }
  }
  return {};
}

void await_archive(Day& day, const Words& topics) {
  day.eventually(
      "stalled",
      [&] {
        const Outcome status = day.region.tool("archive status --output json");
        if (!status) return status.complaint();
        for (const Json all = status.json(); const Json& topic : all["topics"]) {
          if (topic["lag"] != 0 && std::ranges::count(topics, topic["topic"].get<std::string>()) > 0)
            return "the archive is behind: " + topic.dump();
        }
        return Complaint();
      },
      kRecovery + day.archive_interval);
}

}  // namespace tributary::sim::daemon
