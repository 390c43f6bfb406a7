// Implements drain, undrain, decommission and replace.
#include <fmt/format.h>

#include <algorithm>

#include "broker_verbs.h"
#include "brokers.h"
#include "configs.h"
#include "kafka_error.h"
#include "reassign.h"
#include "tributary/wire/messages/unregister_broker.h"

namespace tributary::cli {
namespace {

bool contains(const std::vector<int32_t>& ids, int32_t id) { return std::ranges::find(ids, id) != ids.end(); }

Result<RegisteredBroker> find_broker(Session& session, const Metadata& metadata, int32_t id) {
  TRIBUTARY_ASSIGN(const auto brokers, registered_brokers(session.cluster(), metadata));
  const auto found = std::ranges::find(brokers, id, &RegisteredBroker::id);
  if (found == brokers.end())
    return fail(Errc::kNotFound, fmt::format("there is no broker {}; see: tributary broker list", id));
  return *found;
}

// At lower levels of metadata.version, the controllers do not know which directories are cordoned (KIP-1066).
Status check_level(Cluster& cluster) {
  constexpr int16_t kFirstLevel = 30;
  TRIBUTARY_ASSIGN(const auto features, cluster.features());
  const auto level = std::ranges::find(features, "metadata.version", &Feature::name);
  if (level == features.end() || level->finalized >= kFirstLevel) return {};
  return fail(
      Errc::kUnsupported,
      fmt::format(
          "draining a broker needs metadata.version {0} or later, but the cluster has {1}. Once all brokers "
          "and controllers support it, run kafka-features.sh --bootstrap-server {2} upgrade --feature "
          "metadata.version={0}. It may not be possible to lower it again",
          kFirstLevel, level->finalized, cluster.bootstrap().front().to_string()));
}

// New replicas stay away from a broker whose log directories are all cordoned.
Status set_cordon(Session& session, int32_t broker, ConfigOperation operation) {
  if (operation == ConfigOperation::kSet) TRIBUTARY_TRY(check_level(session.cluster()));
  const ConfigResource resource{ConfigResource::Type::kBroker, std::to_string(broker)};
  const ConfigChange change{operation, kCordonedDirs, operation == ConfigOperation::kSet ? "*" : ""};
  std::vector<ConfigOutcome> outcomes;
  TRIBUTARY_TRY(change_configs(session.cluster(), {resource}, {change}, Commitment::kReally, outcomes));
  for (const ConfigOutcome& outcome : outcomes) {
    if (outcome.error != wire::ErrorCode::kNone)
      return fail(Errc::kUnsupported, fmt::format("cannot change {} of broker {}: {}", kCordonedDirs, broker,
                                                  describe(outcome.error, outcome.message)));
  }
  return {};
}

template <typename Plan>
Result<std::vector<ReplicaMove>> moves_of(const Metadata& metadata, int32_t broker, Plan plan) {
  std::vector<ReplicaMove> moves;
  for (const TopicInfo& topic : metadata.topics) {
    for (const PartitionInfo& partition : topic.partitions) {
      if (!contains(partition.replicas, broker)) continue;
      TRIBUTARY_ASSIGN(auto target, plan(partition));
      moves.push_back({topic.name, partition.index, partition.replicas, std::move(target)});
    }
  }
  return moves;
}

// Changes who leads the partitions of a broker. No record is copied.
Status move_leaders(Session& session, int32_t broker, ConfigOperation cordon) {
  TRIBUTARY_ASSIGN(const Metadata metadata, session.cluster().metadata(std::nullopt));
  TRIBUTARY_ASSIGN(const RegisteredBroker found, find_broker(session, metadata, broker));
  if (!found.alive) return fail(Errc::kUnsupported, fmt::format("broker {} is not running", broker));
  TRIBUTARY_TRY(set_cordon(session, broker, cordon));
  ReplicaPlanner planner = make_planner(session.cluster(), metadata, broker);
  if (cordon == ConfigOperation::kSet) planner.avoid(broker);
  TRIBUTARY_ASSIGN(const auto moves, moves_of(metadata, broker, [&](const PartitionInfo& partition) {
                     return Result<std::vector<int32_t>>(planner.plan_leader(partition));
                   }));
  const auto alone =
      std::ranges::count_if(moves, [](const ReplicaMove& move) { return move.from.size() == 1; });
  TRIBUTARY_TRY(reassign(session, moves, {}));
  TRIBUTARY_TRY(elect_preferred_leaders(session, moves));
  if (cordon == ConfigOperation::kSet && alone > 0) {
    session.out.note(fmt::format(
        "partitions that broker {} still leads, because they have no other replica: {}", broker, alone));
  }
  return {};
}

Status unregister(Session& session, int32_t broker) {
  wire::UnregisterBrokerRequest request;
  request.broker_id = broker;
  const auto code_of = [](const auto& response) { return response.error_code; };
  TRIBUTARY_ASSIGN(const auto answer,
                   session.cluster().ask_controller<wire::UnregisterBrokerResponse>(request, code_of));
  if (answer->error_code != wire::ErrorCode::kNone) {
    session.out.failure(fmt::format("broker {}", broker), answer->error_code,
                        answer->error_message.value_or(""));
  } else {
    session.out.note(fmt::format("broker {} is no longer part of the cluster", broker));
  }
  return {};
}

}  // namespace

Status broker_drain(Session& session, const BrokerDrainOptions& options) {
  return move_leaders(session, options.broker, ConfigOperation::kSet);
}

Status broker_undrain(Session& session, const BrokerDrainOptions& options) {
  return move_leaders(session, options.broker, ConfigOperation::kDelete);
}

Status broker_decommission(Session& session, const BrokerMoveOptions& options) {
  TRIBUTARY_ASSIGN(const Metadata metadata, session.cluster().metadata(std::nullopt));
  TRIBUTARY_ASSIGN(const RegisteredBroker broker, find_broker(session, metadata, options.broker));
  ReplicaPlanner planner = make_planner(session.cluster(), metadata);
  planner.clear(broker.id);
  TRIBUTARY_ASSIGN(const auto moves, moves_of(metadata, broker.id, [&](const PartitionInfo& partition) {
                     return planner.plan(partition, partition.replicas.size());
                   }));
  if (broker.alive && !options.dry_run) TRIBUTARY_TRY(set_cordon(session, broker.id, ConfigOperation::kSet));
  if (!moves.empty()) {
    TRIBUTARY_TRY(reassign(session, moves, {options.dry_run, options.wait}));
    if (!options.wait || options.dry_run || session.out.failed()) return {};
  } else if (session.out.json()) {
    session.out.print_json(Json::array());
  }
  if (!broker.alive && !options.dry_run) return unregister(session, broker.id);
  if (broker.alive) {
    session.out.note(
        fmt::format("broker {} has no replicas; stop it, and run this again to remove it", broker.id));
  }
  return {};
}

Status broker_replace(Session& session, const BrokerReplaceOptions& options) {
  TRIBUTARY_ASSIGN(const Metadata metadata, session.cluster().metadata(std::nullopt));
  TRIBUTARY_ASSIGN(const RegisteredBroker broker, find_broker(session, metadata, options.broker));
  TRIBUTARY_ASSIGN(const RegisteredBroker successor, find_broker(session, metadata, options.successor));
  if (!successor.alive)
    return fail(Errc::kUnsupported, fmt::format("broker {} is not running", successor.id));
  if (broker.id == successor.id) return fail(Errc::kInvalidArgument, "a broker cannot replace itself");
  ReplicaPlanner planner = make_planner(session.cluster(), metadata);
  planner.clear(broker.id);
  TRIBUTARY_ASSIGN(const auto moves, moves_of(metadata, broker.id, [&](const PartitionInfo& partition) {
                     // The successor may have a replica already; then another broker takes this one.
                     if (contains(partition.replicas, successor.id))
                       return planner.plan(partition, partition.replicas.size());
                     std::vector<int32_t> target = partition.replicas;
                     std::ranges::replace(target, broker.id, successor.id);
                     return Result<std::vector<int32_t>>(std::move(target));
                   }));
  return reassign(session, moves, {options.dry_run, options.wait});
}

}  // namespace tributary::cli
