// The transaction coordinator of one partition of __transaction_state, and its connection to the broker.
#pragma once
#include "coordinators/coordinator_host.h"
#include "tributary/txn/coordinator.h"
#include "tributary/txn/view.h"

namespace tributary::broker {

class ShardTransactions;

class TransactionEnvironment final : public LogEnvironment<txn::Environment> {
 public:
  explicit TransactionEnvironment(CoordinatorLog& log) : LogEnvironment(log, wire::Codec::kNone) {}

  void load(const std::string& id, std::function<void(Result<txn::Metadata>)> done) override;
  void new_producer_id(std::function<void(Result<ProducerId>)> done) override;
  void send_marker(const txn::TopicPartition& partition, const txn::Marker& marker, txn::Done done) override;
  int32_t coordinator_epoch() const override { return raw(log_.partition().leader_epoch()); }
  int16_t transaction_version() const override;
  void note_timeout(std::string_view id, const txn::Metadata& metadata) override;

 private:
  net::RateLimit timeouts_log_;
};

class TransactionHost final : public HostOf<txn::Coordinator, txn::View, txn::Summary> {
 public:
  TransactionHost(Shard& shard, ShardTransactions& transactions, replica::Partition& partition);

  // Scans the ids for which `is_wanted`, which runs on the pool, returns true.
  void list(std::function<bool(const txn::Summary&)> is_wanted, std::function<void(const txn::Summary&)> each,
            std::function<void(const Status&)> done);
  void expire_ids();

 private:
  void start_coordinator(const std::vector<std::string>& active_ids) override;

  ShardTransactions& transactions_;
  TransactionEnvironment environment_{log()};
  bool expiring_ = false;
};

}  // namespace tributary::broker
