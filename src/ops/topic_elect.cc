#include <fmt/format.h>
#include <fmt/ranges.h>

#include "elections.h"
#include "tributary/ops/move_verbs.h"
#include "tributary/ops/spans.h"
#include "tributary/storage/log_loss.h"

namespace tributary::ops {
namespace {

using ReplicaPreview = wire::recovery::ElectionPreview::ReplicaPreview;

constexpr int8_t kPreferredElection = 0;
constexpr int8_t kUncleanElection = 1;
constexpr std::chrono::seconds kUsualStart{3};

std::string name_of(const PartitionId& partition) {
  return fmt::format("{} partition {}", partition.first, partition.second);
}

std::string_view state_of(const ReplicaPreview& replica) {
  if (!replica.has_answered) return "NO-ANSWER";
  if (replica.end_offset < 0) return "DISK-FAILED";
  switch (static_cast<storage::LogLoss::Kind>(replica.loss)) {
    case storage::LogLoss::Kind::kCopy:
      return "COPY";
    case storage::LogLoss::Kind::kEnd:
      return "LOST-END";
    case storage::LogLoss::Kind::kGap:
      return "LOST-SEGMENTS";
    case storage::LogLoss::Kind::kDisk:
      return "NEW-DISK";
  }
  return "OK";
}

void show_previews(Output& out, Report& remarks, const ElectionPreviews& previews) {
  Table table({"TOPIC", "PARTITION", "BROKER", "LOG", "WAS-IN-SYNC", "LAST-EPOCH", "START-OFFSET",
               "END-OFFSET", "WINS"});
  Json json = Json::array();
  for (const auto& [partition, preview] : previews) {
    Json replicas = Json::array();
    for (const ReplicaPreview& replica : preview.replicas) {
      const bool has_log = replica.has_answered && replica.end_offset >= 0;
      const auto text = [&](int64_t number) { return has_log && number >= 0 ? std::to_string(number) : "-"; };
      const auto value = [&](int64_t number) {
        return has_log && number >= 0 ? Json(number) : Json(nullptr);
      };
      table.add({partition.first, std::to_string(partition.second), std::to_string(replica.broker_id),
                 std::string(state_of(replica)), replica.was_in_sync ? "yes" : "no", text(replica.last_epoch),
                 text(replica.start_offset), text(replica.end_offset),
                 replica.broker_id == preview.winner ? "yes" : "-"});
      replicas.push_back({{"broker", replica.broker_id},
                          {"log", state_of(replica)},
                          {"was_in_sync", replica.was_in_sync},
                          {"last_epoch", value(replica.last_epoch)},
                          {"start_offset", value(replica.start_offset)},
                          {"end_offset", value(replica.end_offset)}});
    }
    json.push_back({{"topic", partition.first},
                    {"partition", partition.second},
                    {"winner", preview.winner < 0 ? Json(nullptr) : Json(preview.winner)},
                    {"may_lose_records", !preview.is_complete},
                    {"waits_for", preview.waits_for},
                    {"replicas", std::move(replicas)}});
    if (preview.winner < 0)
      remarks.failure(name_of(partition), "no replica can lead now; start a broker that has one");
  }
  out.show(table, json);
}

// Returns the partitions whose leader is not the first of their replicas.
std::vector<PartitionId> misplaced_leaders(const Metadata& topics) {
  std::vector<PartitionId> found;
  for (const TopicInfo& topic : topics.topics) {
    for (const PartitionInfo& partition : topic.partitions) {
      if (!partition.replicas.empty() && partition.leader != partition.replicas.front())
        found.emplace_back(topic.name, partition.index);
    }
  }
  return found;
}

class ElectionResults {
 public:
  ElectionResults(Session& session, const Metadata& before)
      : out_(session.out), report_(session.report), before_(before) {}

  // `leader` is -1 if it is not known.
  void add(const PartitionId& partition, int32_t leader, wire::ErrorCode code) {
    const int32_t old = before_.find(partition.first)->find(partition.second)->leader;
    const auto text = [](int32_t id) { return id < 0 ? "-" : std::to_string(id); };
    const auto value = [](int32_t id) { return id < 0 ? Json(nullptr) : Json(id); };
    if (code == wire::ErrorCode::kNone) {
      table_.add({partition.first, std::to_string(partition.second), text(old), text(leader)});
    } else {
      report_.failure(name_of(partition), code, advice_on(code));
    }
    json_.push_back({{"topic", partition.first},
                     {"partition", partition.second},
                     {"old_leader", value(old)},
                     {"new_leader", value(code == wire::ErrorCode::kNone ? leader : -1)},
                     {"error", error_json(code)}});
  }
  void show() { out_.show(table_, json_); }

 private:
  static std::string_view advice_on(wire::ErrorCode code) {
    if (code == wire::ErrorCode::kPreferredLeaderNotAvailable)
      return "its first replica is not in sync; tributary cluster health says why";
    if (code == wire::ErrorCode::kEligibleLeadersNotAvailable)
      return "no replica runs, or one is still starting; --dry-run shows which";
    return {};
  }

  Output& out_;
  Report& report_;
  const Metadata& before_;
  Table table_{{"TOPIC", "PARTITION", "OLD-LEADER", "NEW-LEADER"}};
  Json json_ = Json::array();
};

void preview_preferred(Session& session, const Metadata& topics, const std::vector<PartitionId>& partitions) {
  ElectionResults results(session, topics);
  for (const PartitionId& id : partitions) {
    const PartitionInfo& partition = *topics.find(id.first)->find(id.second);
    const int32_t first = partition.replicas.front();
    const bool is_in_sync =
        partition.leader >= 0 && std::ranges::find(partition.isr, first) != partition.isr.end();
    results.add(id, first,
                is_in_sync ? wire::ErrorCode::kNone : wire::ErrorCode::kPreferredLeaderNotAvailable);
  }
  results.show();
}

// Returns the metadata when it shows the new leaders, or the last one before the time was up.
Result<Metadata> await_leaders(Cluster& cluster, const Metadata& before,
                               const std::vector<PartitionId>& elected) {
  for (const Deadline end = cluster.deadline();;) {
    TRIBUTARY_ASSIGN(Metadata now, cluster.metadata(std::nullopt));
    const bool shows_all = std::ranges::all_of(elected, [&](const PartitionId& id) {
      const TopicInfo* topic = now.find(id.first);
      const PartitionInfo* partition = topic != nullptr ? topic->find(id.second) : nullptr;
      return partition == nullptr || partition->leader != before.find(id.first)->find(id.second)->leader;
    });
    if (shows_all || !Cluster::pause(end)) return now;
  }
}

// A broker that has just started needs a moment to report its logs and its directories.
void await_candidates(Cluster& cluster, const Metadata& topics, const std::vector<PartitionId>& partitions) {
  const auto runs = [&](const ReplicaPreview& replica) {
    return std::ranges::count(topics.brokers, replica.broker_id, &BrokerInfo::id) != 0;
  };
  const auto may_get_one = [&](const ElectionPreviews::value_type& entry) {
    return entry.second.winner < 0 && std::ranges::any_of(entry.second.replicas, runs);
  };
  for (const Deadline end = cluster.with_timeout(kUsualStart).deadline();;) {
    const auto previews = preview_elections(cluster, partitions);
    if (!previews || std::ranges::none_of(*previews, may_get_one) || !Cluster::pause(end)) return;
  }
}

Status hold_elections(Session& session, const Metadata& topics, int8_t type,
                      const std::vector<PartitionId>& partitions) {
  TRIBUTARY_ASSIGN(const auto answer, elect_leaders(session.cluster(), type, partitions));
  if (answer->error_code != wire::ErrorCode::kNone) {
    session.report.failure("election", answer->error_code);
    return {};
  }
  ElectionResults results(session, topics);
  std::vector<PartitionId> elected;
  for (const auto& topic : answer->replica_election_results) {
    for (const auto& result : topic.partition_result) {
      const PartitionId id(topic.topic, result.partition_id);
      if (!std::ranges::binary_search(partitions, id)) continue;
      const bool has_leader = result.error_code == wire::ErrorCode::kNone ||
                              result.error_code == wire::ErrorCode::kElectionNotNeeded;
      has_leader ? elected.push_back(id) : results.add(id, -1, result.error_code);
    }
  }
  TRIBUTARY_ASSIGN(const Metadata now, await_leaders(session.cluster(), topics, elected));
  for (const PartitionId& id : elected) {
    const TopicInfo* topic = now.find(id.first);
    const PartitionInfo* partition = topic != nullptr ? topic->find(id.second) : nullptr;
    results.add(id, partition != nullptr ? partition->leader : -1, wire::ErrorCode::kNone);
  }
  results.show();
  return {};
}

}  // namespace

Status topic_elect(Session& session, const TopicElectOptions& options) {
  if (options.all != options.topics.names.empty())
    return fail(Errc::kInvalidArgument, "give either topics or --all");
  TRIBUTARY_ASSIGN(const auto chosen, parse_partitions(options.partitions));
  TRIBUTARY_ASSIGN(Metadata topics, options.all
                                        ? session.cluster().whole_metadata()
                                        : find_topics(session, options.topics.names, options.topics.regex));
  keep_partitions(session, topics, chosen);
  const auto partitions = options.unclean ? leaderless_partitions(topics) : misplaced_leaders(topics);
  if (partitions.empty()) {
    if (!session.report.failed())
      session.report.note(options.unclean ? "all these partitions have a leader"
                                          : "all these partitions are led by their first replica");
    ElectionResults(session, topics).show();
    return {};
  }
  if (options.unclean) await_candidates(session.cluster(), topics, partitions);
  if (!options.dry_run)
    return hold_elections(session, topics, options.unclean ? kUncleanElection : kPreferredElection,
                          partitions);
  if (!options.unclean) {
    preview_preferred(session, topics, partitions);
    return {};
  }
  TRIBUTARY_ASSIGN(const auto previews, preview_elections(session.cluster(), partitions));
  show_previews(session.out, session.report, previews);
  return {};
}

}  // namespace tributary::ops
