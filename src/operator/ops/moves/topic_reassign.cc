#include <fmt/format.h>

#include <algorithm>

#include "moves/moves.h"
#include "moves/reassign.h"
#include "tributary/base/parse_number.h"
#include "tributary/base/text.h"
#include "tributary/ops/move_verbs.h"

namespace tributary::ops {
namespace {

Result<std::vector<ReplicaMove>> moves_to(const Metadata& topics, const std::string& list) {
  std::vector<int32_t> brokers;
  for (const std::string& word : split(list, ','))
    brokers.push_back(parse_number<int32_t>(word).value_or(-1));
  if (brokers.empty() || std::ranges::min(brokers) < 0)
    return fail(Errc::kInvalidArgument, "to: expected broker IDs, such as 1,2,3");
  std::vector<ReplicaMove> moves;
  for (const TopicInfo& topic : topics.topics) {
    for (const PartitionInfo& partition : topic.partitions)
      moves.push_back(move_of(topic, partition, brokers));
  }
  return moves;
}

void note_limits_of(Session& session, const ClusterView& view, const BalancePlan& plan) {
  if (!view.why_no_sizes.empty())
    session.report.note("the plan considers only the number of replicas, because " + view.why_no_sizes);
  for (const placement::Broker& broker : view.brokers) {
    if (std::ranges::count(plan.short_of_room, broker.id) > 0)
      session.report.warn(
          fmt::format("warning: broker {} gets less than its share, because its disks would be too full; "
                      "they are {}% full now",
                      broker.id, broker.space.percent_used()));
    if (!broker.is_running)
      session.report.warn(
          fmt::format("broker {0} is not running, and keeps its replicas. If it is lost, run: tributary "
                      "broker decommission {0}",
                      broker.id));
  }
}

}  // namespace

Result<MoveChanges> topic_reassign(Session& session, const TopicReassignOptions& options) {
  if (options.all != options.topics.names.empty())
    return fail(Errc::kInvalidArgument, "specify either topics or --all");
  if (options.replicas < 0) return fail(Errc::kInvalidArgument, "replicas: expected at least 1");
  const bool by_hand = !options.to.empty();
  if (by_hand && (options.all || options.replicas > 0))
    return fail(Errc::kInvalidArgument, "--to cannot be combined with --all or --replicas");
  TRIBUTARY_ASSIGN(const Metadata all, read_targets(session.cluster()));
  TRIBUTARY_ASSIGN(const Metadata chosen, choose_topics(session, all, options.topics, options.partitions));
  const auto factor = static_cast<size_t>(options.replicas);
  using Goal = placement::Planner::Goal;
  bool is_first = true;
  const auto plan = [&](const Metadata& targets) -> Result<std::vector<ReplicaMove>> {
    if (by_hand) return moves_to(chosen, options.to);
    TRIBUTARY_ASSIGN(const ClusterView view, read_view(session.cluster(), targets));
    // One topic must not make up for the bytes of all others.
    TRIBUTARY_ASSIGN(BalancePlan balance,
                     plan_balance(view, chosen, factor, options.all ? Goal::kBytesAndCounts : Goal::kCounts));
    if (std::exchange(is_first, false)) note_limits_of(session, view, balance);
    return std::move(balance.moves);
  };
  return reassign(session, all, plan,
                  {.dry_run = options.dry_run,
                   .changes_factor = by_hand || factor > 0,
                   .is_by_hand = by_hand,
                   .goal = {.needs_topics = !options.all}});
}

}  // namespace tributary::ops
