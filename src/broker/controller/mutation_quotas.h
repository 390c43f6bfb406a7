// controller_mutation_rate (KIP-599): limits how many partitions a client creates and deletes. Control
// thread.
#pragma once
#include <map>
#include <memory>

#include "shard/quota_meters.h"
#include "tributary/config/values.h"
#include "tributary/control/image.h"
#include "tributary/security/principal.h"
#include "tributary/security/quota_meter.h"
#include "tributary/security/quota_table.h"
#include "tributary/wire/messages/create_partitions.h"
#include "tributary/wire/messages/create_topics.h"
#include "tributary/wire/messages/delete_topics.h"

namespace tributary::broker {

// What one request costs its client.
class MutationCharge {
 public:
  MutationCharge() = default;  // for a client without this quota
  MutationCharge(std::shared_ptr<security::TokenBucket> bucket, double per_second, int64_t now_ms)
      : bucket_(std::move(bucket)), per_second_(per_second), now_ms_(now_ms) {}

  // These charge each topic of the request. They remove those that come while the bucket is overdrawn, and
  // return the response for them. Old versions have no error for that: their clients are only paused.
  wire::CreateTopicsResponse take_throttled(wire::CreateTopicsRequest& request, int16_t version,
                                            const control::Image& image, int64_t default_partitions);
  wire::CreatePartitionsResponse take_throttled(wire::CreatePartitionsRequest& request, int16_t version,
                                                const control::Image& image, int64_t);
  wire::DeleteTopicsResponse take_throttled(wire::DeleteTopicsRequest& request, int16_t version,
                                            const control::Image& image, int64_t);
  void refund(std::string_view topic);  // the controller has refused it
  int32_t pause_ms() const;

 private:
  bool admit(std::string_view topic, int64_t partitions);

  std::shared_ptr<security::TokenBucket> bucket_;
  double per_second_ = 0;
  int64_t now_ms_ = 0;
  bool may_refuse_ = false;
  bool has_refused_ = false;
  std::map<std::string, int64_t, std::less<>> charged_;
};

class MutationQuotas {
 public:
  explicit MutationQuotas(const config::Values& values);

  MutationCharge charge_of(const control::ImagePtr& image, const security::Principal& principal,
                           std::string_view client_id, int64_t now_ms);

 private:
  const security::QuotaWindow window_;
  const OwnUsers own_users_;
  control::ImagePtr image_;  // that the table was read from
  security::QuotaTable table_;
  std::map<security::QuotaGroup, std::shared_ptr<security::TokenBucket>> buckets_;
  size_t sweep_at_ = 0;  // buckets
};

}  // namespace tributary::broker
