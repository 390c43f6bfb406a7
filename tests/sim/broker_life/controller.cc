#include "sim/broker_life/controller.h"

#include <algorithm>

#include "tributary/control/supported_features.h"

namespace tributary::sim {

using wire::ErrorCode;

namespace {

constexpr std::string_view kMetadataVersion = "metadata.version";

int16_t newest_metadata_version() {
  for (const control::SupportedFeature& feature : control::supported_features()) {
    if (feature.name == kMetadataVersion) return feature.max_level;
  }
  return 0;
}

}  // namespace

SentRegistration::SentRegistration(const wire::BrokerRegistrationRequest& request)
    : node(NodeId{request.broker_id}),
      cluster(request.cluster_id),
      incarnation(request.incarnation_id),
      previous_epoch(request.previous_broker_epoch),
      directories(request.log_dirs) {
  for (const auto& feature : request.features) {
    features[std::string(feature.name)] = {feature.min_supported_version, feature.max_supported_version};
  }
}

LifeController::LifeController(ControllerOptions options, LifeCounts& counts, Planted planted)
    : counts_(counts), planted_(planted), partitions_(options, partition_counts_) {
  for (int i = 1; i <= options.nodes; ++i) {
    RegisteredBroker& broker = brokers_[NodeId{i}];
    broker.incarnation.bytes.fill(static_cast<uint8_t>(i));
    broker.epoch = next_offset_++;
    broker.fenced = false;
    broker.partitions_epoch = partitions_.register_broker(NodeId{i}, true);
    partitions_.unfence(NodeId{i}, broker.partitions_epoch);
  }
  commit(1);
}

void LifeController::commit(size_t records) {
  next_offset_ += static_cast<Offset>(records);
  log_.push_back({next_offset_ - 1, brokers_, partitions_.log().size() - 1});
}

// How many partitions became others by it: a record each.
size_t LifeController::count_changes(const std::function<void()>& change) {
  const auto before = partitions_.now().partitions;
  change();
  size_t changed = 0;
  for (size_t i = 0; i < before.size(); ++i) {
    const auto& after = partitions_.now().partitions[i].state;
    if (after.partition_epoch != before[i].state.partition_epoch) ++changed;
  }
  return changed;
}

// ---- registration

ErrorCode LifeController::check(const SentRegistration& request, int64_t now_ms) const {
  if (request.cluster != kCluster) return ErrorCode::kInconsistentClusterId;
  const auto known = brokers_.find(request.node);
  if (known != brokers_.end() && known->second.incarnation != request.incarnation &&
      has_session(request.node, known->second.epoch, now_ms))
    return ErrorCode::kDuplicateBrokerRegistration;
  if (!directories_valid(request)) return ErrorCode::kInvalidRegistration;
  return features_valid(request) ? ErrorCode::kNone : ErrorCode::kUnsupportedVersion;
}

bool LifeController::directories_valid(const SentRegistration& request) const {
  const std::set<Uuid> distinct(request.directories.begin(), request.directories.end());
  if (distinct.empty() || distinct.size() != request.directories.size()) return false;
  return std::ranges::none_of(brokers_, [&](const auto& other) {
    return other.first != request.node && std::ranges::any_of(other.second.directories, [&](const Uuid& id) {
             return distinct.contains(id);
           });
  });
}

bool LifeController::features_valid(const SentRegistration& request) const {
  const auto levels = request.features.find(std::string(kMetadataVersion));
  if (levels == request.features.end()) return false;
  const int finalized = newest_metadata_version() + (too_high_ ? 1 : 0);
  return levels->second.first <= finalized && finalized <= levels->second.second;
}

wire::BrokerRegistrationResponse LifeController::register_broker(const SentRegistration& request,
                                                                 int64_t now_ms) {
  wire::BrokerRegistrationResponse answer;
  answer.error_code = check(request, now_ms);
  if (answer.error_code != ErrorCode::kNone) return answer;
  const bool known = brokers_.contains(request.node);
  RegisteredBroker& broker = brokers_[request.node];
  size_t clean_ups = 0;
  if (known && broker.incarnation == request.incarnation) {
    note_amendment(broker);
  } else {
    clean_ups = count_changes([&] { establish(broker, request, known); });
  }
  broker.directories = request.directories;
  broker.cordoned.clear();
  broker.record = next_offset_ + static_cast<Offset>(clean_ups);
  if (clean_ups > 0) counts_.hit(Life::kRecordAfterEpoch);
  // What was known of its heartbeats goes, even where only a registration of the same process is amended.
  soft_.erase(request.node);
  replay(request.node, broker.fenced);
  answer.broker_epoch = broker.epoch;
  commit(clean_ups + 1);
  return answer;
}

void LifeController::note_amendment(const RegisteredBroker& broker) {
  counts_.hit(Life::kAmended);
  if (broker.in_controlled_shutdown) counts_.hit(Life::kAmendedInShutdown);
}

void LifeController::establish(RegisteredBroker& broker, const SentRegistration& request, bool known) {
  const bool clean = known && request.previous_epoch == broker.epoch;
  counts_.hit(clean ? Life::kCleanRegistrations : Life::kUncleanRegistrations);
  broker = {};
  broker.incarnation = request.incarnation;
  broker.epoch = next_offset_;
  broker.partitions_epoch = partitions_.register_broker(request.node, clean);
}

// ---- sessions

bool LifeController::has_session(NodeId id, int64_t epoch, int64_t now_ms) const {
  const auto contact = contacts_.find({id, epoch});
  return contact != contacts_.end() && now_ms <= contact->second + kSessionTimeoutMs;
}

void LifeController::note_contact(const wire::BrokerHeartbeatRequest& request, int64_t now_ms) {
  contacts_[{NodeId{request.broker_id}, request.broker_epoch}] = now_ms;
}

void LifeController::fence_expired(int64_t now_ms) {
  for (auto at = contacts_.begin(); at != contacts_.end();) {
    const auto [id, epoch] = at->first;
    if (has_session(id, epoch, now_ms)) {
      ++at;
      continue;
    }
    at = contacts_.erase(at);
    RegisteredBroker* broker = find(id, epoch);
    if (broker == nullptr) continue;
    counts_.hit(broker->fenced ? Life::kFencedTwice : Life::kSessionsExpired);
    Batch batch;
    fence(id, *broker, batch);
    soft_[id].fenced = true;
    replay(id, true);
    commit(batch.records);
  }
}

void LifeController::activate(int64_t now_ms) {
  if (in_controlled_shutdown()) counts_.hit(Life::kFailoverInShutdown);
  soft_.clear();
  contacts_.clear();
  for (const auto& [id, broker] : brokers_) {
    replay(id, broker.fenced);
    if (!broker.fenced) contacts_[{id, broker.epoch}] = now_ms;
  }
}

bool LifeController::in_controlled_shutdown() const {
  return std::ranges::any_of(soft_, [](const auto& each) { return each.second.shutdown_at >= 0; });
}

void LifeController::forget(NodeId id) {
  if (!brokers_.contains(id)) return;
  const size_t changes = count_changes([&] { partitions_.fence(id); });
  brokers_.erase(id);
  soft_.erase(id);
  commit(changes + 1);
}

RegisteredBroker* LifeController::find(NodeId id, int64_t epoch) {
  const auto at = brokers_.find(id);
  return at == brokers_.end() || at->second.epoch != epoch ? nullptr : &at->second;
}

// ---- what is known of heartbeats

void LifeController::touch(NodeId id, bool fenced, Offset applied) {
  Soft& soft = soft_[id];
  soft.fenced = fenced;
  soft.applied = applied;
  if (fenced) soft.shutdown_at = -1;
}

// Of a record about its registration. How far the broker is, is forgotten by it until the next heartbeat,
// unless the record is the first to say that it is fenced or not.
void LifeController::replay(NodeId id, bool fenced) {
  const auto known = soft_.find(id);
  const Offset applied = known != soft_.end() && known->second.fenced != fenced ? known->second.applied : -1;
  touch(id, fenced, applied);
}

}  // namespace tributary::sim
