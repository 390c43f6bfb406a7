#include "cut_offsets.h"

#include <fmt/format.h>

namespace tributary::group {
namespace {

std::string why_unwritten(const Group& group, ErrorCode error) {
  if (error == ErrorCode::kNone) return {};
  return fmt::format("the offsets of group {:?} cannot be lowered yet: {}", group.id,
                     wire::error_name(error));
}

ErrorCode first_error(ErrorCode error, const StateSteps& steps) {
  for (const StateStep& step : steps)
    if (error == ErrorCode::kNone) error = step.outcome.error;
  return error;
}

}  // namespace

// Without a leader epoch, nothing in a commit tells old records from new ones. Members of a group have been
// fenced. Any other consumer is suspected for as long as it keeps the connection that it had at the cut.
void lower_late_commit(const PartitionCut& cut, const RequestInfo& info,
                       const wire::OffsetCommitRequest& request, CommittedOffset& commit) {
  const bool may_be_unaware =
      !commit.is_copied && request.generation_id_or_member_epoch < 0 && info.connected_ms < cut.settled_ms;
  const bool is_old =
      commit.leader_epoch == kNoLeaderEpoch ? may_be_unaware : commit.leader_epoch <= cut.epoch;
  const bool is_cut_off = is_old && commit.offset > cut.common && commit.offset <= cut.end;
  if (cut.is_open ? commit.offset <= cut.resume_at : !is_cut_off) return;
  commit.offset = cut.resume_at;
  commit.leader_epoch = kNoLeaderEpoch;
}

std::optional<Offset> CutOffsets::cut_below(const std::vector<std::string>& topics, const TopicPartition& key,
                                            Offset offset) const {
  if (!std::ranges::binary_search(topics, key.topic)) return std::nullopt;
  const auto cut = groups_.environment().cut_of(key.topic, key.partition);
  return cut && cut->is_open && cut->resume_at < offset ? std::optional(cut->resume_at) : std::nullopt;
}

// A transaction's offsets cannot be changed. But those that arrive from now on are lowered, so the wait ends.
void CutOffsets::lower(Group& group, const std::vector<std::string>& topics, bool fences,
                       const Coordinator::Lowered& done) {
  if (group.type() == GroupType::kShare) return lower_share_group(group, topics, done);
  if (fences) fencing_.fence_readers(group, topics, "a failback");
  for (const auto& [producer, pending] : group.transactional_offsets) {
    for (const auto& [key, commit] : pending) {
      if (cut_below(topics, key, commit.offset))
        return done(
            fmt::format("waiting for the open transaction with an offset of group {:?} in {}-{}; "
                        "'tributary txn list' shows it",
                        group.id, key.topic, key.partition));
    }
  }
  std::vector<Record> records;
  for (auto& [key, commit] : group.offsets) {
    const auto common = cut_below(topics, key, commit.offset);
    if (!common) continue;
    groups_.environment().report(
        fmt::format("group {:?} is rewound from offset {} to {} of {}-{} by a failback", group.id,
                    commit.offset, *common, key.topic, key.partition));
    commit.offset = *common;
    commit.leader_epoch = kNoLeaderEpoch;
    commit.order = groups_.next_order();
    records.push_back(offset_commit_record(group.id, key, commit));
  }
  // If the group is not ready afterwards, an earlier batch has failed.
  const auto finish = [&group, done](ErrorCode error) {
    const bool is_in_doubt = error == ErrorCode::kNone && !group.ready();
    done(why_unwritten(group, is_in_doubt ? ErrorCode::kCoordinatorLoadInProgress : error));
  };
  records.empty() ? groups_.when_visible(group, finish)
                  : groups_.append_in_pieces(group, std::move(records), finish);
}

// A share group may have acknowledged records that are cut although its start offset is lower. So it always
// gets a new state.
void CutOffsets::lower_share_group(Group& group, const std::vector<std::string>& topics,
                                   const Coordinator::Lowered& done) {
  StateSteps questions;
  for (const Slot& slot : ModernMembership::as<ShareGroup>(group)->initialized()) {
    const std::string topic(groups_.environment().topic_name(slot.source));
    if (cut_below(topics, {topic, slot.partition}, INT64_MAX))
      questions.push_back({{share::Verb::kSummarize, {group.id, slot.source, slot.partition}}});
  }
  if (questions.empty()) return done({});
  if (group.state_work) return done(why_unwritten(group, ErrorCode::kCoordinatorLoadInProgress));
  shares_.run(group, std::move(questions), [this, &group, done](ErrorCode error, const StateSteps& steps) {
    error = first_error(error, steps);
    error == ErrorCode::kNone ? reset_share_group(group, steps, done) : done(why_unwritten(group, error));
  });
}

void CutOffsets::reset_share_group(Group& group, const StateSteps& summaries,
                                   const Coordinator::Lowered& done) {
  const Environment& environment = groups_.environment();
  std::map<Slot, Offset> starts;
  for (const StateStep& step : summaries) {
    const auto cut = environment.cut_of(environment.topic_name(step.slot().source), step.slot().partition);
    if (cut && cut->is_open) starts[step.slot()] = std::min(step.outcome.state.start, cut->resume_at);
  }
  shares_.run(group, ModernMembership::as<ShareGroup>(group)->begin_reset(starts),
              [&group, done](ErrorCode error, const StateSteps& steps) {
                done(why_unwritten(group, first_error(error, steps)));
              });
}

}  // namespace tributary::group
