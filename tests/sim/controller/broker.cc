#include "sim/controller/broker.h"

#include <algorithm>

#include "sim/controller/run.h"
#include "tributary/control/supported_features.h"
#include "tributary/wire/own_tags.h"

namespace tributary::sim {

using wire::ErrorCode;

namespace {
constexpr int64_t kBeatMs = 40;
}

ControllerBroker::ControllerBroker(ControllerRun& run, NodeId id)
    : run_(run),
      id_(id),
      rack_(fmt::format("rack-{}", run.random().below(run.setup().racks))),
      is_apache_(run.random().one_in(4)),
      begins_at_(static_cast<int64_t>(run.random().below(run.random().one_in(4) ? 5000 : 100))) {
  for (uint64_t i = 0; i <= run.random().below(2); ++i) directories_.push_back(Uuid::generate(run.random()));
}

void ControllerBroker::live() {
  if (!up_) {
    if (run_.now() >= begins_at_) start();
    return;
  }
  if (is_paused()) return;
  if (run_.is_healing() && !offline_.empty()) return end(false);  // to repair the disk
  follow_metadata();
  if (run_.now() >= next_beat_) {
    next_beat_ = run_.now() + kBeatMs;
    epoch_ < 0 ? send_registration() : send_heartbeat();
  }
  if (!serves()) return;
  if (run_.random().one_in(run_.setup().isr_change)) propose_isr();
  if (run_.random().one_in(50)) assign_directories();
  if (run_.random().one_in(500)) allocate_producer_ids();
}

void ControllerBroker::play_faults() {
  const ControllerProfile& setup = run_.setup();
  if (run_.happens(setup.kill)) kill();
  if (run_.happens(setup.pause)) pause();
  if (run_.happens(setup.shut_down)) shut_down();
  if (run_.happens(setup.lose_disk)) lose_disks();
  if (run_.happens(setup.lose_directory)) lose_directory();
}

bool ControllerBroker::is_paused() const { return run_.now() < paused_until_ && !run_.is_healing(); }

bool ControllerBroker::serves() const {
  const auto self = image_ ? image_->find_broker(id_) : nullptr;
  return up_ && epoch_ >= 0 && self && self->epoch == epoch_ && self->active();
}

// ---- the process

void ControllerBroker::start() {
  up_ = true;
  stopping_ = false;
  ++process_;
  epoch_ = -1;
  incarnation_ = Uuid::generate(run_.random());
  previous_epoch_ = std::exchange(clean_epoch_, -1);
  offline_.clear();
  recovers_until_ = run_.now() + static_cast<int64_t>(run_.random().below(100));
  next_beat_ = run_.now();
  run_.history().note_process(incarnation_, has_all_records_);
  has_all_records_ = false;
}

void ControllerBroker::end(bool cleanly) {
  up_ = false;
  image_ = nullptr;
  has_all_records_ = cleanly;
  clean_epoch_ = cleanly ? epoch_ : -1;
  begins_at_ = run_.now() + static_cast<int64_t>(run_.random().below(run_.random().one_in(4) ? 3000 : 300));
  run_.trace(fmt::format("broker {} {}", raw(id_), cleanly ? "stops" : "dies"));
}

void ControllerBroker::kill() {
  if (!up_) return;
  run_.seen(ControllerSeen::kBrokersKilled);
  end(false);
}

void ControllerBroker::pause() {
  run_.seen(ControllerSeen::kBrokersPaused);
  paused_until_ = run_.now() + static_cast<int64_t>(run_.random().below(3000));
}

void ControllerBroker::shut_down() { stopping_ = up_ && epoch_ >= 0; }

void ControllerBroker::lose_disks() {
  run_.seen(ControllerSeen::kDisksLost);
  if (up_) end(false);
  has_all_records_ = false;
  clean_epoch_ = -1;
  for (Uuid& directory : directories_) directory = Uuid::generate(run_.random());
  begins_at_ = run_.now() + static_cast<int64_t>(run_.random().below(6000));
}

void ControllerBroker::lose_directory() {
  if (!up_ || directories_.size() < 2 || !offline_.empty()) return;
  run_.seen(ControllerSeen::kDirectoriesLost);
  offline_ = {directories_.back()};
}

// ---- the metadata

void ControllerBroker::follow_metadata() {
  if (!run_.random().one_in(run_.setup().metadata_lag)) return;
  const control::ImagePtr seen = run_.image_of_any_node();
  if (seen && (!image_ || seen->offset() > image_->offset())) image_ = seen;
}

template <typename Response>
std::function<void(const Response&)> ControllerBroker::mine(void (ControllerBroker::*take)(const Response&)) {
  return [this, take, process = process_](const Response& response) {
    if (up_ && process == process_) (this->*take)(response);
  };
}

void ControllerBroker::send_registration() {
  const std::string host = fmt::format("broker-{}", raw(id_));
  wire::BrokerRegistrationRequest request;
  request.broker_id = raw(id_);
  request.cluster_id = "cluster";
  request.incarnation_id = incarnation_;
  request.listeners = {{"PLAINTEXT", host, 9092, 0, {}}};
  request.rack = rack_;
  request.log_dirs = directories_;
  request.previous_broker_epoch = previous_epoch_;
  for (const control::SupportedFeature& feature : control::supported_features()) {
    if (!is_apache_ || feature.name != control::kTributaryFeature)
      request.features.push_back({feature.name, feature.min_level, feature.max_level, {}});
  }
  run_.ask(request, mine(&ControllerBroker::take_registration));
}

void ControllerBroker::take_registration(const wire::BrokerRegistrationResponse& response) {
  if (response.error_code == ErrorCode::kDuplicateBrokerRegistration)
    run_.seen(ControllerSeen::kDuplicateRegistrations);
  if (response.error_code != ErrorCode::kNone || epoch_ >= 0) return;
  run_.seen(ControllerSeen::kRegistrations);
  if (previous_epoch_ >= 0) run_.seen(ControllerSeen::kCleanRegistrations);
  epoch_ = response.broker_epoch;
  next_beat_ = run_.now();
}

// This model has no records, so all logs are empty.
wire::recovery::LogEnds ControllerBroker::leaderless_logs() {
  wire::recovery::LogEnds report{++reports_, {}, {}};
  image_->for_each_topic([&](const control::TopicPtr& topic) {
    for (size_t i = 0; i < topic->partitions.size(); ++i) {
      const control::PartitionImage& partition = topic->partitions[i];
      if (partition.leader != kNoNode || std::ranges::count(partition.replicas, id_) == 0) continue;
      control::LogEnd& log = report.logs.emplace_back();
      log.topic_id = topic->id;
      log.partition = static_cast<int32_t>(i);
      log.leader_epoch = raw(partition.leader_epoch);
    }
  });
  return report;
}

void ControllerBroker::send_heartbeat() {
  wire::BrokerHeartbeatRequest request;
  request.broker_id = raw(id_);
  request.broker_epoch = epoch_;
  request.current_metadata_offset = image_ ? image_->offset() : -1;
  request.want_fence = run_.now() < recovers_until_;
  request.want_shut_down = stopping_;
  request.offline_log_dirs = offline_;
  const Bytes logs = image_ && !is_apache_ ? control::encode_tag(leaderless_logs()) : Bytes{};
  if (!logs.empty()) request.unknown_tags.add(wire::kLogEndsTag, logs);
  run_.ask(request, mine(&ControllerBroker::take_heartbeat));
}

void ControllerBroker::take_heartbeat(const wire::BrokerHeartbeatResponse& response) {
  if (response.error_code == ErrorCode::kStaleBrokerEpoch) {
    run_.seen(ControllerSeen::kStaleBrokerEpochs);
    epoch_ = -1;
  } else if (response.error_code == ErrorCode::kNone && response.should_shut_down && stopping_) {
    run_.seen(ControllerSeen::kControlledShutdowns);
    end(true);
  }
}

void ControllerBroker::allocate_producer_ids() {
  wire::AllocateProducerIdsRequest request;
  request.broker_id = raw(id_);
  request.broker_epoch = epoch_;
  run_.ask(request, [this](const wire::AllocateProducerIdsResponse& response) {
    if (response.error_code == ErrorCode::kNone) run_.seen(ControllerSeen::kProducerIds);
  });
}

// Logs whose directory is not among those of the broker begin again in its first one. Null if there are none.
static std::optional<wire::AssignReplicasToDirsRequest> directory_assignment(
    const control::Image& image, const ControllerBroker& broker, const std::vector<Uuid>& directories) {
  wire::AssignReplicasToDirsRequest request;
  request.broker_id = raw(broker.id());
  request.broker_epoch = broker.epoch();
  auto& directory = request.directories.emplace_back();
  directory.id = directories.front();
  image.for_each_topic([&](const control::TopicPtr& topic) {
    for (size_t i = 0; i < topic->partitions.size(); ++i) {
      const control::PartitionImage& partition = topic->partitions[i];
      const auto replica = std::ranges::find(partition.replicas, broker.id()) - partition.replicas.begin();
      if (replica == std::ssize(partition.replicas)) continue;
      if (std::ranges::find(directories, partition.directories[static_cast<size_t>(replica)]) ==
          directories.end())
        directory.topics.push_back({topic->id, {{static_cast<int32_t>(i), {}}}, {}});
    }
  });
  if (directory.topics.empty()) return std::nullopt;
  return request;
}

void ControllerBroker::assign_directories() {
  const auto request = directory_assignment(*image_, *this, directories_);
  if (!request) return;
  run_.ask(*request, [this](const wire::AssignReplicasToDirsResponse& response) {
    if (response.error_code == ErrorCode::kNone) run_.seen(ControllerSeen::kDirectoriesAssigned);
  });
}

// ---- as a leader

namespace {

struct Led {
  const control::TopicImage* topic;
  size_t index;
  const control::PartitionImage& partition() const { return topic->partitions[index]; }
};

}  // namespace

// All that live join the ISR again; until the faults end, one is sometimes left out.
void ControllerBroker::propose_isr() {
  std::vector<Led> led;
  image_->for_each_topic([&](const control::TopicPtr& topic) {
    for (size_t i = 0; i < topic->partitions.size(); ++i) {
      if (topic->partitions[i].leader == id_) led.push_back({topic.get(), i});
    }
  });
  if (led.empty()) return;
  const Led& one = led[run_.random().below(led.size())];
  const control::PartitionImage& partition = one.partition();
  wire::AlterPartitionRequest request;
  request.broker_id = raw(id_);
  request.broker_epoch = epoch_;
  auto& topic = request.topics.emplace_back();
  topic.topic_id = one.topic->id;
  auto& asked = topic.partitions.emplace_back();
  asked.partition_index = static_cast<int32_t>(one.index);
  asked.leader_epoch = raw(partition.leader_epoch);
  asked.partition_epoch = partition.partition_epoch;
  for (const NodeId replica : partition.replicas) {
    const auto broker = image_->find_broker(replica);
    const bool is_slow = replica != id_ && !run_.is_healing() && run_.random().one_in(3);
    if (broker && broker->active() && !is_slow)
      asked.new_isr_with_epochs.push_back({raw(replica), broker->epoch, {}});
  }
  run_.history().note_proposal(request);
  run_.ask(request, [this](const wire::AlterPartitionResponse& response) {
    if (response.error_code != ErrorCode::kNone) return;
    const ErrorCode error = response.topics[0].partitions[0].error_code;
    run_.seen(error == ErrorCode::kNone ? ControllerSeen::kIsrChanges : ControllerSeen::kIsrChangesRefused);
  });
}

}  // namespace tributary::sim
