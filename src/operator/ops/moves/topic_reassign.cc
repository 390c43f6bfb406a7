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
    return fail(Errc::kInvalidArgument, "to: expected the ids of brokers, such as 1,2,3");
  std::vector<ReplicaMove> moves;
  for (const TopicInfo& topic : topics.topics) {
    for (const PartitionInfo& partition : topic.partitions)
      moves.push_back(move_of(topic, partition, brokers));
  }
  return moves;
}

// Returns the partitions of `targets` that are in `chosen`, too.
Metadata same_partitions(Metadata targets, const Metadata& chosen) {
  for (TopicInfo& topic : targets.topics) {
    const TopicInfo* before = chosen.find(topic.name);
    std::erase_if(topic.partitions, [&](const PartitionInfo& partition) {
      return before == nullptr || before->find(partition.index) == nullptr;
    });
  }
  return targets;
}

}  // namespace

Result<MoveChanges> topic_reassign(Session& session, const TopicReassignOptions& options) {
  if (options.all != options.topics.names.empty())
    return fail(Errc::kInvalidArgument, "give either topics or --all");
  if (options.replicas < 0) return fail(Errc::kInvalidArgument, "replicas: expected at least 1");
  const bool by_hand = !options.to.empty();
  if (by_hand && (options.all || options.replicas > 0))
    return fail(Errc::kInvalidArgument, "--to works with neither --all nor --replicas");
  TRIBUTARY_ASSIGN(const Metadata all, read_targets(session.cluster()));
  TRIBUTARY_ASSIGN(const Metadata chosen, choose_topics(session, all, options.topics, options.partitions));
  const auto factor = static_cast<size_t>(options.replicas);
  const auto plan = [&](const Metadata& targets) {
    return by_hand
               ? moves_to(chosen, options.to)
               : make_planner(session.cluster(), targets).plan_all(same_partitions(targets, chosen), factor);
  };
  return reassign(session, all, plan,
                  {.dry_run = options.dry_run,
                   .changes_factor = by_hand || factor > 0,
                   .is_by_hand = by_hand,
                   .goal = {.needs_topics = !options.all}});
}

}  // namespace tributary::ops
