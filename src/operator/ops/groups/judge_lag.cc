#include "groups/judge_lag.h"

#include <cmath>
#include "common/wording.h"
#include "tributary/base/time_text.h"
#include "tributary/config/units.h"

namespace tributary::ops {
namespace {

using LagKind = LagReason::Kind;

// Consumers commit every 5 seconds, and Kafka Streams every 30. Healthy transactions are shorter, too.
constexpr int64_t kUsualLagMs = 60'000, kUsualTransactionMs = 10'000, kOldestMeasurementMs = 300'000;

// In whole seconds, or in whole minutes if it is long.
std::string rough_span(double ms) {
  const int64_t unit = ms < 120'000 ? 1000 : 60'000;
  const auto count = static_cast<int64_t>(std::clamp(std::round(ms / static_cast<double>(unit)), 1.0, 1e9));
  return config::with_unit(count * unit, config::Unit::kMilliseconds);
}

const reports::GroupProgress* fresh_progress(const LagFacts& facts) {
  return facts.progress && facts.progress->age_ms <= kOldestMeasurementMs ? &*facts.progress : nullptr;
}

// Times come from a broker, so they may be anything from -1 on.
int64_t span_since(const reports::GroupProgress& progress, TimestampMs time) {
  return std::max<int64_t>(progress.last.time, 0) - std::max<int64_t>(time, 0);
}

bool stands_for(const LagFacts& facts, int64_t ms) {
  const auto* progress = fresh_progress(facts);
  return progress != nullptr && progress->standstill &&
         span_since(*progress, progress->standstill->since) >= ms;
}

LagReason reason_of_standstill(const LagFacts& facts) {
  const reports::Standstill& at = *facts.progress->standstill;
  const std::string partition = fmt::format("{}-{}", at.topic, at.partition);
  const std::string since = to_rfc3339(at.since).replace(10, 1, " ").substr(0, 19) + " UTC";
  const auto say = [&](LagKind kind, std::string text) {
    return LagReason{kind, std::move(text), LagReason::Place{{at.topic, at.partition}, at.next, at.since}};
  };
  if (facts.transaction) {
    const auto& [producer, id] = *facts.transaction;
    LagReason reason =
        say(LagKind::kHeld,
            fmt::format(
                "The group is blocked at offset {} of {} by the open transaction {}, since {} or earlier.",
                at.next, partition, id ? fmt::format("'{}'", *id) : fmt::format("of producer {}", producer),
                since));
    reason.transactional_id = id;
    return reason;
  }
  if (!facts.state.empty() && facts.state != "Stable")
    return say(LagKind::kRebalancing,
               fmt::format("The group is rebalancing, and has not advanced in {} since {} or earlier.",
                           partition, since));
  if (at.is_unread)
    return say(LagKind::kUnread,
               fmt::format("No member of the group is reading {}, although the group has an offset there.",
                           partition));
  if (at.committed < 0)
    return say(
        LagKind::kNoCommits,
        fmt::format("The group has been assigned {} since {} or earlier, but has committed no offset there.",
                    partition, since));
  return say(LagKind::kStuck, fmt::format("The group is stuck at offset {} of {}, since {} or earlier.",
                                          at.next, partition, since));
}

LagReason reason_of_trend(const reports::GroupProgress& progress) {
  constexpr double kLeastChange = 0.05;
  const auto& [last, earlier] = std::tie(progress.last, progress.earlier);
  if (earlier.time < 0 || earlier.records < 0)
    return {LagKind::kUnknown,
            "The cause of the lag is not known yet: that requires a minute of measurements."};
  const auto span = static_cast<double>(span_since(progress, earlier.time));
  const auto now = static_cast<double>(last.records), growth = now - static_cast<double>(earlier.records);
  const std::string change = fmt::format("from {} to {} in {}", earlier.records,
                                         number_of(last.records, "record"), rough_span(span));
  if (growth > now * kLeastChange)
    return {LagKind::kSlow,
            fmt::format("The group consumes more slowly than records arrive: its lag has grown {}.", change)};
  if (growth < 0 && -growth > now * kLeastChange)
    return {LagKind::kCatchingUp,
            fmt::format("The group is catching up, and needs about {} more at this rate.",
                        rough_span(now / -growth * span))};
  if (span_since(progress, progress.moved) > span_since(progress, earlier.time))
    return {LagKind::kUnknown, "The cause of the lag is not known yet: the group has not advanced recently."};
  return {LagKind::kSteady,
          fmt::format("The group is consuming, but is not catching up: its lag has gone {}.", change)};
}

}  // namespace

bool may_be_held(const LagFacts& facts) { return stands_for(facts, kUsualTransactionMs); }

LagReason judge_lag(const LagFacts& facts) {
  const auto* progress = fresh_progress(facts);
  GroupLagTotal total = facts.total.value_or(GroupLagTotal{});
  if (!facts.total && progress != nullptr && progress->last.records >= 0)
    total = {progress->last.records, progress->deleted_unread};
  if (total.deleted_unread > 0)
    return {LagKind::kLost, fmt::format("The group has lost up to {}: they were deleted before it read them.",
                                        number_of(*total.deleted_unread, "record"))};
  if (!facts.dead_letter_fault.empty())
    return {LagKind::kDeadLettersBlocked,
            fmt::format(
                "The group cannot write dead-letter records, so failed records will eventually block it: {}.",
                facts.dead_letter_fault)};
  if (!total.lag) return {LagKind::kUnknown, "The group's lag is not known."};
  if (total.lag == 0) return {LagKind::kCaughtUp, "The group has read everything."};
  // Some clients, such as Flink's, commit without joining their group.
  const bool moves =
      progress != nullptr && progress->moved >= 0 && span_since(*progress, progress->moved) < kUsualLagMs;
  const bool is_young = progress != nullptr && progress->last.records > 0 && progress->last.ms >= 0 &&
                        progress->last.ms < kUsualLagMs;
  if (facts.state == "Empty" && moves)
    return {is_young ? LagKind::kKeepsUp : LagKind::kNoMembers,
            "The group has no members, but its offsets have changed in the last minute."};
  if (facts.state == "Empty") return {LagKind::kNoMembers, "The group has no members."};
  if (progress == nullptr || progress->last.records < 0)
    return {LagKind::kUnknown,
            "The cause of the lag is not known: the group coordinator has reported no recent measurement."};
  if ((facts.transaction && may_be_held(facts)) || stands_for(facts, kUsualLagMs))
    return reason_of_standstill(facts);
  if (progress->last.records == 0)
    return {LagKind::kKeepsUp, fmt::format("The group had read everything {} ago.",
                                           rough_span(static_cast<double>(progress->age_ms)))};
  if (is_young)
    return {LagKind::kKeepsUp, fmt::format("The group's oldest unread record is only {} old.",
                                           rough_span(static_cast<double>(progress->last.ms)))};
  return reason_of_trend(*progress);
}

Json to_json(const LagReason& reason) {
  constexpr std::string_view kNames[] = {
      "unknown",     "caught_up", "keeps_up",   "catching_up", "steady", "slow", "no_members",
      "rebalancing", "unread",    "no_commits", "stuck",       "held",   "lost", "dead_letters_blocked"};
  static_assert(std::size(kNames) == static_cast<size_t>(LagKind::kDeadLettersBlocked) + 1);
  Json place = nullptr;
  if (const auto& at = reason.place)
    place = {{"topic", at->partition.first},
             {"partition", at->partition.second},
             {"offset", at->offset},
             {"since", at->since}};
  return {{"kind", kNames[static_cast<size_t>(reason.kind)]},
          {"text", reason.text},
          {"place", std::move(place)},
          {"transactional_id", or_null(reason.transactional_id)}};
}

}  // namespace tributary::ops
