#include "shard/request_quota.h"

#include "shard/quota_meters.h"
#include "shard/shard.h"

namespace tributary::broker {
namespace {

std::shared_ptr<const ClientQuotas> quotas_of(Shard& shard, net::Connection& connection,
                                              std::string_view client_id) {
  using security::QuotaKind;
  const security::Principal& principal = connection.caller().principal;
  auto known = std::static_pointer_cast<const ClientQuotas>(connection.quotas);
  if (known && known->table == shard.quotas() && known->client_id == client_id &&
      known->principal == principal)
    return known;
  const auto find = [&](QuotaKind kind) {
    return shard.node().quota_meters->find(*shard.quotas(), kind, principal.name(), client_id,
                                           shard.now_ns() / 1'000'000);
  };
  auto found = std::make_shared<ClientQuotas>();
  found->table = shard.quotas();
  found->client_id = client_id;
  found->principal = principal;
  found->produce.quota = find(QuotaKind::kProduce);
  found->fetch.quota = find(QuotaKind::kFetch);
  found->time = find(QuotaKind::kRequestTime);
  connection.quotas = found;
  return found;
}

}  // namespace

RequestQuota::RequestQuota(Shard& shard, net::Connection& connection, std::string_view client_id)
    : connection_(connection) {
  if (!shard.quotas() || connection.listener().for_controllers) return;
  quotas_ = quotas_of(shard, connection, client_id);
  if (!quotas_->produce.quota.meter && !quotas_->fetch.quota.meter && !quotas_->time.meter) exempt();
}

int64_t RequestQuota::now_ms() const { return connection_.thread().now_ns() / 1'000'000; }

void RequestQuota::pause(int64_t ms) {
  if (ms <= pause_ms_) return;
  pause_ms_ = ms;
  connection_.mute_for(std::chrono::milliseconds(ms));
}

// The pause begins now and not with the response, so that it holds back the requests that are pipelined.
void RequestQuota::charge_produce(size_t bytes) {
  if (applies()) pause(quotas_->produce.take(bytes, now_ms()));
}

bool RequestQuota::try_charge_fetch(size_t bytes) {
  const int64_t ms = applies() ? quotas_->fetch.try_take(bytes, now_ms()) : 0;
  pause(ms);
  return ms == 0;
}

void RequestQuota::charge_scan(size_t bytes) {
  if (applies()) pause(quotas_->fetch.take(bytes, now_ms()));
}

void RequestQuota::charge_next_fetch(size_t bytes) {
  if (applies()) quotas_->fetch.take(bytes, now_ms());
}

bool RequestQuota::pause_for_debt(int64_t longest_ms) {
  const int64_t ms = applies() ? quotas_->fetch.try_take(0, now_ms()) : 0;
  pause(std::min(ms, longest_ms));
  return ms > 0;
}

// One sample's worth keeps the pauses short. After a pause, more than the reserved bytes would need another.
size_t RequestQuota::largest_fetch() const {
  if (!applies() || !quotas_->fetch.quota.meter) return SIZE_MAX;
  const ByteQuota& fetch = quotas_->fetch;
  const int64_t sample_ms = static_cast<Shard&>(connection_.thread()).node().quota_meters->window().sample_ms;
  const double of_sample = fetch.quota.per_second * static_cast<double>(sample_ms) / 1000;
  return static_cast<size_t>(
      std::clamp(fetch.reserved() > 0 ? fetch.reserved() : of_sample, 1.0, double{INT32_MAX}));
}

void RequestQuota::charge_time(int64_t ns) {
  if (!applies() || !quotas_->time.meter) return;
  quotas_->time.meter->use(
      [&](auto& meters) { return meters.rate.add(static_cast<double>(ns) / 1e6, now_ms()), 0; });
}

// As in Kafka, a pause for time is at most one sample long: a single slow request is not the client's fault.
int32_t RequestQuota::settle(int32_t controllers_pause_ms) {
  pause(controllers_pause_ms);
  if (applies() && quotas_->time.meter) {
    const int64_t longest = static_cast<Shard&>(connection_.thread()).node().quota_meters->window().sample_ms;
    pause(quotas_->time.meter->use([&](auto& meters) {
      return std::min(meters.rate.pause_ms(quotas_->time.per_second, now_ms()), longest);
    }));
  }
  return static_cast<int32_t>(pause_ms_);
}

bool begins_with_throttle_time(wire::ApiKey key, int16_t version) {
  using enum wire::ApiKey;
  switch (key) {
    case kMetadata:
    case kOffsetCommit:
    case kOffsetFetch:
      return version >= 3;
    case kJoinGroup:
    case kCreateTopics:
      return version >= 2;
    case kFindCoordinator:
    case kHeartbeat:
    case kLeaveGroup:
    case kSyncGroup:
    case kDescribeGroups:
    case kListGroups:
    case kDeleteTopics:
      return version >= 1;
    case kDeleteGroups:
    case kCreateAcls:
    case kDeleteAcls:
    case kAlterConfigs:
    case kIncrementalAlterConfigs:
    case kCreatePartitions:
    case kElectLeaders:
    case kAlterPartitionReassignments:
    case kListPartitionReassignments:
    case kAlterClientQuotas:
    case kAlterUserScramCredentials:
    case kUpdateFeatures:
    case kUnregisterBroker:
    case kUnregisterController:
    case kAddRaftVoter:
    case kRemoveRaftVoter:
    case kDescribeCluster:
      return true;
    default:
      return false;
  }
}

int64_t charge_connection(Shard& shard, std::string_view host) {
  if (!shard.quotas()) return 0;
  const int64_t now_ms = shard.now_ns() / 1'000'000;
  const Quota quota =
      shard.node().quota_meters->find(*shard.quotas(), security::QuotaKind::kConnections, host, "", now_ms);
  if (!quota.meter) return 0;
  return quota.meter->use([&](auto& meters) { return meters.rate.try_add(1, quota.per_second, now_ms); });
}

}  // namespace tributary::broker
