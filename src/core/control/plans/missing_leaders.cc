#include "plans/missing_leaders.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>

#include "plans/lost_brokers.h"
#include "tributary/control/supported_features.h"

namespace tributary::control {
namespace {

constexpr size_t kMostNamedElections = 10;

std::string describe_log(const LogEnd* log) {
  if (log == nullptr) return "has not reported";
  if (log->end_offset < 0) return "cannot open its log";
  const std::string end = fmt::format("ends at offset {} in epoch {}", log->end_offset, log->last_epoch);
  if (log->loss == static_cast<int8_t>(storage::LogLoss::Kind::kCopy))
    return end + " and is a copy that may be missing records";
  return log->loss != 0 ? end + " and has lost records" : end;
}

void count_unnamed(std::vector<std::string>& lines, size_t all) {
  if (all > lines.size())
    lines.push_back(fmt::format("and likewise for {} more partitions", all - lines.size()));
}

}  // namespace

// The id of a lost disk never reports, so its successor's address speaks for it.
const LogEnd* MissingLeaders::log_of(NodeId id, const TopicImage& topic, size_t index) const {
  static const LogEnd kOnNewDisk{.last_epoch = raw(kNoLeaderEpoch),
                                 .start_offset = 0,
                                 .end_offset = 0,
                                 .high_watermark = 0,
                                 .loss = static_cast<int8_t>(storage::LogLoss::Kind::kDisk)};
  if (const LogEnd* reported = logs_.find(id, topic, index)) return reported;
  const auto broker = context_.image.find_broker(id);
  return broker && has_lost_its_disk(context_.image, *broker) ? &kOnNewDisk : nullptr;
}

// Without eligible leader replicas, the ISR of a partition without a leader has the candidates.
std::vector<ReplicaEvidence> MissingLeaders::evidence_of(const TopicImage& topic, size_t index) const {
  const PartitionImage& partition = topic.partitions[index];
  const bool may_restore_last =
      partition.eligible_leader_replicas.empty() && !partition.last_known_elr.empty();
  std::vector<ReplicaEvidence> replicas;
  replicas.reserve(partition.replicas.size());
  for (const NodeId id : partition.replicas) {
    const bool may_lead = changes_.may_lead(partition, id);
    replicas.push_back({.id = id,
                        .is_candidate = contains(partition.isr, id) ||
                                        contains(partition.eligible_leader_replicas, id) ||
                                        contains(partition.last_known_elr, id),
                        .was_last_leader = may_restore_last && partition.last_known_elr.front() == id,
                        .is_being_added = contains(partition.adding_replicas, id),
                        .reports = is_tributary(context_.image, id),
                        .is_running = may_lead || logs_.is_running(id),
                        .may_lead = may_lead,
                        .log = log_of(id, topic, index)});
  }
  // A sole replica is no candidate after an empty disk was registered for it. Its own disk has come back.
  ReplicaEvidence& first = replicas.front();
  if (replicas.size() == 1 && first.log != nullptr && first.log->loss == 0) first.is_candidate = true;
  return replicas;
}

Verdict MissingLeaders::elect(const TopicImage& topic, size_t index, bool is_asked) {
  const Unclean usual = rules_.allows_unclean_election(topic) ? Unclean::kAllowed : Unclean::kForbidden;
  Verdict verdict =
      elect_by_logs(evidence_of(topic, index), rules_.min_insync(topic, topic.partitions[index]),
                    is_asked ? Unclean::kAsked : usual);
  if (verdict.winner == kNoNode) return verdict;
  changes_.appoint(topic, index, verdict.winner, verdict.basis == Verdict::Basis::kProven);
  note(topic, index, verdict);
  return verdict;
}

void MissingLeaders::note(const TopicImage& topic, size_t index, const Verdict& verdict) {
  const bool is_unclean = verdict.basis == Verdict::Basis::kUnclean;
  if (++(is_unclean ? unclean_ : elected_) > kMostNamedElections) return;
  std::vector<std::string> logs;
  for (const NodeId id : topic.partitions[index].replicas)
    logs.push_back(fmt::format("broker {} {}", raw(id), describe_log(log_of(id, topic, index))));
  (is_unclean ? notes_.unclean : notes_.elected)
      .push_back(fmt::format(
          "{}-{}: elected broker {}{}: {}", topic.name, index, raw(verdict.winner),
          is_unclean ? ", which may be missing acknowledged records" : " after comparing the replicas' logs",
          fmt::join(logs, "; ")));
}

MissingLeaders::Notes MissingLeaders::take_notes() {
  count_unnamed(notes_.elected, std::exchange(elected_, 0));
  count_unnamed(notes_.unclean, std::exchange(unclean_, 0));
  return std::exchange(notes_, {});
}

wire::recovery::ElectionPreview MissingLeaders::preview(const TopicImage& topic, size_t index) {
  const size_t min_insync = rules_.min_insync(topic, topic.partitions[index]);
  const auto replicas = evidence_of(topic, index);
  const Verdict forced = elect_by_logs(replicas, min_insync, Unclean::kAsked);
  wire::recovery::ElectionPreview preview;
  preview.winner = raw(forced.winner);
  preview.is_complete = forced.basis == Verdict::Basis::kProven;
  preview.waits_for = raw_ids(elect_by_logs(replicas, min_insync, Unclean::kForbidden).waits_for);
  for (const ReplicaEvidence& replica : replicas) {
    auto& shown = preview.replicas.emplace_back();
    shown.broker_id = raw(replica.id);
    shown.was_in_sync = replica.is_candidate;
    shown.has_answered = replica.log != nullptr;
    if (replica.log == nullptr) continue;
    shown.last_epoch = replica.log->last_epoch;
    shown.start_offset = replica.log->start_offset;
    shown.end_offset = replica.log->end_offset;
    shown.loss = replica.log->loss;
  }
  return preview;
}

std::string describe_wait(const Verdict& verdict) {
  if (verdict.waits_for.empty()) return "needs its lost disk or an unclean election";
  return fmt::format("waits for broker {}", fmt::join(raw_ids(verdict.waits_for), " or "));
}

ElectionRound elect_missing_leaders(const OperationContext& context, const ReplicaLogs& logs, size_t most) {
  MissingLeaders missing(context, logs);
  std::map<std::string, std::string> examples;  // a partition for each reason
  size_t elected = 0;
  size_t waiting = 0;
  for_each_partition(context.image, [&](const TopicImage& topic, size_t i, const PartitionImage& partition) {
    if (partition.leader != kNoNode || elected == most) return;
    const Verdict verdict = missing.elect(topic, i, false);
    ++(verdict.winner == kNoNode ? waiting : elected);
    if (verdict.winner == kNoNode && examples.size() < kMostNamedElections)
      examples.try_emplace(describe_wait(verdict), fmt::format("{}-{}", topic.name, i));
  });
  ElectionRound round{missing.take_records(), missing.take_notes(), {}, elected == most};
  if (waiting == 0) return round;
  round.waiting = fmt::format("partitions without a leader: {}", waiting);
  for (const auto& [reason, partition] : examples) round.waiting += fmt::format("; {} {}", partition, reason);
  round.waiting += "; `tributary topic elect --all --unclean --dry-run` shows what each replica has";
  return round;
}

}  // namespace tributary::control
