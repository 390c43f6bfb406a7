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
    return shard.context().quota_meters->find(*shard.quotas(), kind, principal.name(), client_id,
                                              shard.now_ns() / 1'000'000);
  };
  auto found = std::make_shared<ClientQuotas>();
  found->table = shard.quotas();
  found->client_id = client_id;
  found->principal = principal;
  found->produce = find(QuotaKind::kProduce);
  found->fetch = find(QuotaKind::kFetch);
  found->time = find(QuotaKind::kRequestTime);
  connection.quotas = found;
  return found;
}

int64_t charge(const Quota& quota, double amount, int64_t now_ms) {
  if (!quota.meter) return 0;
  return quota.meter->use([&](security::RateMeter& meter) {
    meter.add(amount, now_ms);
    return meter.pause_ms(quota.per_second, now_ms);
  });
}

int64_t try_charge(const Quota& quota, double amount, int64_t now_ms) {
  if (!quota.meter) return 0;
  return quota.meter->use(
      [&](security::RateMeter& meter) { return meter.try_add(amount, quota.per_second, now_ms); });
}

}  // namespace

RequestQuota::RequestQuota(Shard& shard, net::Connection& connection, std::string_view client_id)
    : connection_(connection) {
  if (!shard.quotas() || connection.listener().for_controllers) return;
  quotas_ = quotas_of(shard, connection, client_id);
  if (!quotas_->produce.meter && !quotas_->fetch.meter && !quotas_->time.meter) exempt();
}

int64_t RequestQuota::now_ms() const { return connection_.thread().now_ns() / 1'000'000; }

void RequestQuota::pause(int64_t ms) {
  if (ms <= pause_ms_) return;
  pause_ms_ = ms;
  connection_.mute_for(std::chrono::milliseconds(ms));
}

// The pause begins now and not with the response, so that it holds back the requests that are pipelined.
void RequestQuota::charge_produce(size_t bytes) {
  if (applies()) pause(charge(quotas_->produce, static_cast<double>(bytes), now_ms()));
}

bool RequestQuota::try_charge_fetch(size_t bytes) {
  const int64_t ms = applies() ? try_charge(quotas_->fetch, static_cast<double>(bytes), now_ms()) : 0;
  pause(ms);
  return ms == 0;
}

void RequestQuota::charge_scan(size_t bytes) {
  if (applies()) pause(charge(quotas_->fetch, static_cast<double>(bytes), now_ms()));
}

size_t RequestQuota::largest_fetch() const {
  if (!applies() || !quotas_->fetch.meter) return SIZE_MAX;
  const security::RateMeter empty(static_cast<Shard&>(connection_.thread()).context().quota_meters->window());
  return static_cast<size_t>(std::min(empty.capacity(quotas_->fetch.per_second), double{INT32_MAX}));
}

void RequestQuota::charge_time(int64_t ns) {
  if (!applies() || !quotas_->time.meter) return;
  quotas_->time.meter->use(
      [&](security::RateMeter& meter) { return meter.add(static_cast<double>(ns) / 1e6, now_ms()), 0; });
}

// As in Kafka, a pause for time is at most one sample long: a single slow request is not the client's fault.
int32_t RequestQuota::settle(int32_t controllers_pause_ms) {
  pause(controllers_pause_ms);
  if (applies() && quotas_->time.meter) {
    const int64_t longest =
        static_cast<Shard&>(connection_.thread()).context().quota_meters->window().sample_ms;
    pause(quotas_->time.meter->use([&](security::RateMeter& meter) {
      return std::min(meter.pause_ms(quotas_->time.per_second, now_ms()), longest);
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
  const Quota quota = shard.context().quota_meters->find(*shard.quotas(), security::QuotaKind::kConnections,
                                                         host, "", now_ms);
  return try_charge(quota, 1, now_ms);
}

}  // namespace tributary::broker
