#include <algorithm>

#include "moves.h"
#include "reassign.h"
#include "text.h"
#include "topic_verbs.h"
#include "tributary/base/parse_number.h"

namespace tributary::cli {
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

}  // namespace

Status topic_reassign(Session& session, const TopicReassignOptions& options) {
  if (options.all != options.topics.names.empty())
    return fail(Errc::kInvalidArgument, "give either topics or --all");
  if (options.replicas < 0) return fail(Errc::kInvalidArgument, "replicas: expected at least 1");
  const bool by_hand = !options.to.empty();
  if (by_hand && (options.all || options.replicas > 0))
    return fail(Errc::kInvalidArgument, "--to works with neither --all nor --replicas");
  TRIBUTARY_ASSIGN(const Metadata all, read_targets(session.cluster()));
  TRIBUTARY_ASSIGN(const Metadata chosen, choose_topics(session, all, options.topics, options.partitions));
  const auto factor = static_cast<size_t>(options.replicas);
  TRIBUTARY_ASSIGN(const auto moves, by_hand ? moves_to(chosen, options.to)
                                             : make_planner(session.cluster(), all).plan_all(chosen, factor));
  return reassign(
      session, moves,
      {.dry_run = options.dry_run, .wait = options.wait, .changes_factor = by_hand || factor > 0});
}

}  // namespace tributary::cli
