#include "tributary/control/controller.h"

#include "alter_configs.h"
#include "create_partitions.h"
#include "create_topics.h"
#include "delete_topics.h"
#include "elect_leaders.h"
#include "error_responses.h"
#include "metadata_log.h"
#include "producer_id_blocks.h"
#include "reassign_partitions.h"
#include "record_versions.h"
#include "registration.h"
#include "tributary/config/resolve.h"
#include "tributary/control/describe_quorum.h"
#include "tributary/control/inodes.h"
#include "tributary/wire/records/metadata.h"
#include "unregister_broker.h"
#include "update_features.h"

namespace tributary::control {

using wire::ErrorCode;

struct Controller::Impl {
  explicit Impl(ControllerOptions given) : options(std::move(given)) {}

  OperationContext context(wire::Arena& arena) const {
    return {.image = *log->image(),
            .values = *options.values,
            .node = options.node_id,
            .log_directories = options.log_directories,
            .random = *options.random,
            .arena = arena,
            .disks = disks,
            .one_node = true};
  }

  OperationContext creation_context(wire::Arena& arena) {
    const int64_t partitions = log->image()->load(options.node_id).replicas;
    disks[options.node_id].inodes =
        count_inodes(*options.fs, config::log_dirs(*options.values), static_cast<uint64_t>(partitions));
    return context(arena);
  }

  // Returns the planned response if its records are committed. Otherwise each item of it gets the error.
  template <typename Response>
  Response commit(Planned<Response> planned, wire::Arena& arena) {
    if (planned.records.empty()) return std::move(planned.response);
    if (auto committed = log->commit(planned.records, options.clock->wall_ms()); !committed) {
      const bool too_large = committed.error().code == Errc::kTooLarge;
      refuse_all(planned.response, too_large ? ErrorCode::kPolicyViolation : ErrorCode::kKafkaStorageError,
                 arena.keep(std::move(committed.error().message)));
    }
    return std::move(planned.response);
  }

  ControllerOptions options;
  std::unique_ptr<MetadataLog> log;
  std::map<NodeId, DiskUse> disks;  // only this node's, and only while partitions are created
};

Controller::Controller(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Controller::~Controller() = default;

Result<std::unique_ptr<Controller>> Controller::open(ControllerOptions options) {
  auto impl = std::make_unique<Impl>(std::move(options));
  TRIBUTARY_ASSIGN(impl->log, MetadataLog::open(impl->options));
  return std::unique_ptr<Controller>(new Controller(std::move(impl)));
}

void Controller::set_values(std::shared_ptr<const config::Values> values) {
  impl_->options.values = std::move(values);
}

ImagePtr Controller::image() const { return impl_->log->image(); }

void Controller::on_image(std::function<void(ImagePtr)> listener) {
  impl_->log->on_image(std::move(listener));
}

wire::CreateTopicsResponse Controller::create_topics(const wire::CreateTopicsRequest& request,
                                                     int16_t /*version*/, wire::Arena& arena) {
  return impl_->commit(plan_create_topics(impl_->creation_context(arena), request), arena);
}

wire::DeleteTopicsResponse Controller::delete_topics(const wire::DeleteTopicsRequest& request,
                                                     int16_t version, wire::Arena& arena) {
  return impl_->commit(plan_delete_topics(impl_->context(arena), request, version), arena);
}

wire::CreatePartitionsResponse Controller::create_partitions(const wire::CreatePartitionsRequest& request,
                                                             wire::Arena& arena) {
  return impl_->commit(plan_create_partitions(impl_->creation_context(arena), request), arena);
}

wire::AlterConfigsResponse Controller::alter_configs(const wire::AlterConfigsRequest& request,
                                                     wire::Arena& arena) {
  return impl_->commit(plan_alter_configs(impl_->context(arena), request), arena);
}

wire::IncrementalAlterConfigsResponse Controller::incremental_alter_configs(
    const wire::IncrementalAlterConfigsRequest& request, wire::Arena& arena) {
  return impl_->commit(plan_incremental_alter_configs(impl_->context(arena), request), arena);
}

wire::ElectLeadersResponse Controller::elect_leaders(const wire::ElectLeadersRequest& request,
                                                     int16_t /*version*/, wire::Arena& arena) {
  const OperationContext context = impl_->context(arena);
  const ReplicaLogs logs;
  MissingLeaders missing(context, logs);
  return impl_->commit(plan_elect_leaders(context, request, missing), arena);
}

wire::UpdateFeaturesResponse Controller::update_features(const wire::UpdateFeaturesRequest& request,
                                                         int16_t version, wire::Arena& arena) {
  return impl_->commit(plan_update_features(impl_->context(arena), request, version), arena);
}

wire::AlterPartitionReassignmentsResponse Controller::alter_partition_reassignments(
    const wire::AlterPartitionReassignmentsRequest& request, wire::Arena& arena) {
  return impl_->commit(plan_reassignments(impl_->context(arena), request), arena);
}

wire::UnregisterBrokerResponse Controller::unregister_broker(const wire::UnregisterBrokerRequest& request,
                                                             wire::Arena& arena) {
  return impl_->commit(plan_unregister_broker(impl_->context(arena), request), arena);
}

wire::DescribeQuorumResponse Controller::describe_quorum(const wire::DescribeQuorumRequest& request,
                                                         int16_t /*version*/, wire::Arena& arena) {
  return describe_quorum_facts(impl_->log->quorum().describe(impl_->options.clock->wall_ms()), request,
                               arena);
}

Result<ProducerIdBlock> Controller::allocate_producer_ids() {
  const ImagePtr image = impl_->log->image();
  const int64_t first = next_producer_ids(*image, *impl_->options.random);
  if (first > INT64_MAX - kProducerIdBlock) return fail(Errc::kOutOfRange, "there are no producer ids left");
  wire::metadata::ProducerIdsRecord record;
  record.broker_id = raw(impl_->options.node_id);
  record.broker_epoch = image->find_broker(impl_->options.node_id)->epoch;
  record.next_producer_id = first + kProducerIdBlock;
  RecordList records;
  records.add(record);
  TRIBUTARY_TRY(impl_->log->commit(records, impl_->options.clock->wall_ms()));
  return ProducerIdBlock{first, kProducerIdBlock};
}

Status Controller::assign_replica(const Uuid& topic, int32_t partition, const Uuid& directory) {
  const ImagePtr image = impl_->log->image();
  const TopicPtr known = image->find_topic(topic);
  const auto index = static_cast<size_t>(partition);
  if (!known || index >= known->partitions.size())
    return fail(Errc::kNotFound, "the partition does not exist");
  const RecordVersions versions = record_versions(metadata_version(*image));
  if (!versions.directories) return {};
  const PartitionImage& state = known->partitions[index];
  wire::metadata::PartitionChangeRecord record;
  record.topic_id = topic;
  record.partition_id = partition;
  record.directories.emplace(state.directories);
  for (size_t i = 0; i < state.replicas.size(); ++i) {
    if (state.replicas[i] == impl_->options.node_id) (*record.directories)[i] = directory;
  }
  RecordList records;
  records.add(record, versions.partition);
  TRIBUTARY_TRY(impl_->log->commit(records, impl_->options.clock->wall_ms()));
  return {};
}

Status Controller::set_cordoned_directories(std::vector<Uuid> directories) {
  constexpr int16_t kCordoningChange = 3;
  const ImagePtr image = impl_->log->image();
  const auto self = image->find_broker(impl_->options.node_id);
  const RecordVersions versions = record_versions(metadata_version(*image));
  if (!versions.cordoned || self->cordoned_directories.value_or(std::vector<Uuid>()) == directories)
    return {};
  wire::metadata::BrokerRegistrationChangeRecord record;
  record.broker_id = raw(self->id);
  record.broker_epoch = self->epoch;
  record.cordoned_log_dirs = std::move(directories);
  RecordList records;
  records.add(record, kCordoningChange);
  TRIBUTARY_TRY(impl_->log->commit(records, impl_->options.clock->wall_ms()));
  return {};
}

void Controller::tick() { impl_->log->tick(impl_->options.clock->wall_ms()); }

std::string Controller::take_fault() { return impl_->log->take_fault(); }

Status Controller::close() {
  impl_->log->on_image(nullptr);
  Status fenced = impl_->log->fence_broker();
  TRIBUTARY_TRY(impl_->log->quorum().close());
  return fenced;
}

}  // namespace tributary::control
