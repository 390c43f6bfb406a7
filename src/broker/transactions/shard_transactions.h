// Transactions on one shard: its coordinators, and the checks of the partitions that it leads. Runs on the
// shard's thread. Any thread may read the probe.
#pragma once
#include "coordinators/batch_sender.h"
#include "coordinators/shard_coordinators.h"
#include "transactions/transaction_host.h"
#include "transactions/transaction_service.h"
#include "tributary/txn/verifier.h"

namespace tributary::broker {

// Returns null if there is no such partition.
const control::PartitionImage* find_in(const control::Image& image, const txn::TopicPartition& partition);

class ShardTransactions final : public ShardHosts<TransactionHost>, private txn::Verifier::Environment {
 public:
  ShardTransactions(Shard& shard, TransactionService& service);
  TransactionService& service() const { return service_; }

  // See txn::Verifier. The partition must be one of this shard.
  void admit(txn::Append append, txn::Done proceed);
  wire::ErrorCode admit(const txn::TopicPartition& partition, const txn::Marker& marker) {
    return verifier_.admit(partition, marker);
  }
  void send_marker(NodeId leader, const txn::TopicPartition& partition, const txn::Marker& marker,
                   txn::Done done);

  void start() override { expire_later(); }
  void on_image(const control::ImagePtr& before, const control::ImagePtr& now) override;
  void stop() override;
  void release() override;

  const txn::CoordinatorConfig& config() const { return config_; }
  txn::CoordinatorProbe& probe() { return probe_; }

 private:
  TransactionService& service_;
  std::shared_ptr<CoordinatorHost> make_host(replica::Partition& partition) override;
  txn::ProducerInLog look_up(const txn::TopicPartition& partition, ProducerId producer) override;
  void ask_coordinator(const txn::Append& append, txn::Done done) override;
  void expire_later();

  const txn::CoordinatorConfig config_;
  txn::CoordinatorProbe probe_;
  txn::Verifier verifier_{*this};
  bool verifies_ = true;
  bool stopped_ = false;
  // A coordinator may answer only when its markers are written, so the two share no connections.
  BatchSender to_coordinators_, to_leaders_;
  net::TimerQueue::Handle expiry_;
};

// Any thread.
void show_transactions(MetricSink& sink, const TransactionService& service);

}  // namespace tributary::broker
