// Implements drain, undrain and replace.
#include <fmt/format.h>

#include <algorithm>

#include "brokers.h"
#include "moves.h"
#include "reassign.h"
#include "tributary/base/parse_number.h"
#include "tributary/ops/broker_verbs.h"

namespace tributary::ops {
namespace {

// New topics are likely to ask for as many replicas as the default, or as existing topics have.
Status warn_of_too_few_brokers(Session& session, const Metadata& metadata, int32_t broker) {
  Cluster& cluster = session.cluster();
  TRIBUTARY_ASSIGN(const auto brokers, registered_brokers(cluster, metadata));
  TRIBUTARY_ASSIGN(std::vector<int32_t> drained, drained_brokers(cluster, metadata));
  if (std::ranges::count(drained, broker) == 0) drained.push_back(broker);  // it may not know yet
  const size_t left = brokers.size() - std::min(brokers.size(), drained.size());
  TRIBUTARY_ASSIGN(const std::string setting,
                   read_config(cluster, {ConfigResource::Type::kBroker, std::to_string(broker)},
                               std::string(kDefaultReplicationFactor)));
  size_t factor = parse_number<size_t>(setting).value_or(1);
  for (const TopicInfo& topic : metadata.topics) factor = std::max(factor, topic.replication_factor());
  if (left >= factor) return {};
  session.report.note(fmt::format(
      "warning: a drained broker gets no new replicas, so topics and partitions with more than {} replica(s) "
      "cannot be created until you run: tributary broker undrain {}",
      left, broker));
  return {};
}

// Changes who leads the partitions of a broker. No record is copied.
Status move_leaders(Session& session, int32_t broker, ConfigOperation cordon) {
  Cluster& cluster = session.cluster();
  const bool drains = cordon == ConfigOperation::kSet;
  TRIBUTARY_ASSIGN(const Metadata metadata, read_targets(cluster));
  TRIBUTARY_ASSIGN(const RegisteredBroker found, find_broker(cluster, metadata, broker));
  if (!found.alive) return fail(Errc::kUnsupported, fmt::format("broker {} is not running", broker));
  TRIBUTARY_TRY(set_cordon(cluster, found, cordon));
  std::vector<ReplicaMove> moves;  // whose first replica can lead
  size_t alone = 0;
  const auto plan = [&](const Metadata& targets) {
    ReplicaPlanner planner = make_planner(cluster, targets, broker);
    if (drains) planner.avoid(broker);
    auto planned = moves_of(targets, broker, [&](const PartitionInfo& partition) {
      return Result<std::vector<int32_t>>(planner.plan_leader(partition));
    });
    moves = planned.value_or(std::vector<ReplicaMove>());
    alone = std::erase_if(moves, [&](const ReplicaMove& move) {
      const PartitionInfo& partition = *targets.find(move.topic)->find(move.partition);
      return origin_of(partition).size() == 1 || std::ranges::count(partition.adding, move.to.front()) > 0;
    });
    return planned;
  };
  TRIBUTARY_TRY(reassign(session, metadata, plan, {}));
  TRIBUTARY_TRY(elect_preferred_leaders(session, moves));
  if (!drains) return {};
  if (alone > 0) {
    session.report.note(fmt::format(
        "partitions that broker {} still leads, because they have no other replica: {}", broker, alone));
  }
  return warn_of_too_few_brokers(session, metadata, broker);
}

}  // namespace

Status broker_drain(Session& session, const BrokerDrainOptions& options) {
  return move_leaders(session, options.broker, ConfigOperation::kSet);
}

Status broker_undrain(Session& session, const BrokerDrainOptions& options) {
  return move_leaders(session, options.broker, ConfigOperation::kDelete);
}

Status broker_replace(Session& session, const BrokerReplaceOptions& options) {
  Cluster& cluster = session.cluster();
  TRIBUTARY_ASSIGN(const Metadata metadata, read_targets(cluster));
  TRIBUTARY_ASSIGN(const RegisteredBroker broker, find_broker(cluster, metadata, options.broker));
  TRIBUTARY_ASSIGN(const RegisteredBroker successor, find_broker(cluster, metadata, options.successor));
  if (!successor.alive)
    return fail(Errc::kUnsupported, fmt::format("broker {} is not running", successor.id));
  if (broker.id == successor.id) return fail(Errc::kInvalidArgument, "a broker cannot replace itself");
  if (is_drained(cluster, successor.id)) {
    return fail(Errc::kUnsupported,
                fmt::format("broker {0} is drained, and gets no new replicas; to change that, run: tributary "
                            "broker undrain {0}",
                            successor.id));
  }
  const auto plan = [&](const Metadata& targets) {
    ReplicaPlanner planner = make_planner(cluster, targets);
    planner.clear(broker.id);
    return moves_of(targets, broker.id, [&](const PartitionInfo& partition) {
      return planner.plan_successor(partition, broker.id, successor.id);
    });
  };
  return reassign(session, metadata, plan,
                  {.dry_run = options.dry_run, .wait = options.wait, .goal = {.leaving = broker.id}});
}

}  // namespace tributary::ops
