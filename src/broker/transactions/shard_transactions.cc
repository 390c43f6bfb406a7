#include "transactions/shard_transactions.h"

#include "coordinators/runtime_metrics.h"
#include "transactions/add_partitions.h"
#include "transactions/markers.h"
#include "tributary/control/current_settings.h"

namespace tributary::broker {

const control::PartitionImage* find_in(const control::Image& image, const txn::TopicPartition& partition) {
  const auto topic = image.find_topic(partition.topic);
  const auto index = static_cast<size_t>(partition.partition);
  return topic && index < topic->partitions.size() ? &topic->partitions[index] : nullptr;
}

ShardTransactions::ShardTransactions(Shard& shard, TransactionService& service)
    : ShardHosts(shard, service.view),
      service_(service),
      config_{.max_timeout_ms = shard.node().values->get_int("transaction.max.timeout.ms"),
              .id_expiration_ms = shard.node().values->get_int("transactional.id.expiration.ms")},
      to_coordinators_(shard, AddPartitionsBatch::kProtocol),
      to_leaders_(shard, MarkerBatch::kProtocol) {}

std::shared_ptr<CoordinatorHost> ShardTransactions::make_host(replica::Partition& partition) {
  return std::make_shared<TransactionHost>(shard_, *this, partition);
}

void ShardTransactions::admit(txn::Append append, txn::Done proceed) {
  if (!verifies_ && !append.adds) return proceed(wire::ErrorCode::kNone);
  verifier_.admit(std::move(append), std::move(proceed));
}

txn::ProducerInLog ShardTransactions::look_up(const txn::TopicPartition& partition, ProducerId producer) {
  const replica::Partition* here = shard_.locate(partition.topic, partition.partition).partition;
  if (here == nullptr || !here->is_leader()) return {};
  const auto known = here->log().find_producer(producer);
  if (!known) return {here->leader_epoch()};
  return {here->leader_epoch(), static_cast<int16_t>(known->producer_epoch),
          known->current_transaction_start >= 0};
}

void ShardTransactions::ask_coordinator(const txn::Append& append, txn::Done done) {
  NodeId leader = kNoNode;
  if (const control::TopicPtr& state = topic()) {
    const int32_t index =
        partition_of_key(append.transactional_id, static_cast<int32_t>(state->partitions.size()));
    leader = state->partitions[static_cast<size_t>(index)].leader;
  }
  // The answer may come while a partition of this shard reports its appends.
  txn::Done later = [this, done = std::move(done)](wire::ErrorCode error) {
    if (!stopped_) shard_.schedule([done, error] { done(error); });
  };
  to_coordinators_.add<AddPartitionsBatch>(leader, append, later);
}

void ShardTransactions::send_marker(NodeId leader, const txn::TopicPartition& partition,
                                    const txn::Marker& marker, txn::Done done) {
  to_leaders_.add<MarkerBatch>(leader, partition, marker, done);
}

void ShardTransactions::expire_later() {
  const int32_t interval_ms =
      shard_.values().get_int("transaction.remove.expired.transaction.cleanup.interval.ms");
  expiry_ = shard_.timers().after(std::chrono::milliseconds(interval_ms), [this] {
    for_each([](TransactionHost& host) { host.expire_ids(); });
    expire_later();
  });
}

void ShardTransactions::on_image(const control::ImagePtr&, const control::ImagePtr& now) {
  const std::string enabled = control::broker_text(*now, shard_.values(), shard_.node().node_id,
                                                   "transaction.partition.verification.enable");
  verifies_ = ::strcasecmp(enabled.c_str(), "false") != 0;
  to_coordinators_.abandon_fenced(*now);
  to_leaders_.abandon_fenced(*now);
}

void ShardTransactions::stop() {
  stopped_ = true;
  expiry_.cancel();
  ShardHosts::stop();
  to_coordinators_.stop();
  to_leaders_.stop();
}

void ShardTransactions::release() {
  stop();
  ShardHosts::release();
  verifier_.drop_all();
}

void show_transactions(MetricSink& sink, const TransactionService& service) {
  using Probe = txn::CoordinatorProbe;
  const auto sum = [&](auto member) {
    double total = 0;
    for (const auto& shard : service.node.shards)
      total += static_cast<double>((shard->transactions().probe().*member).value());
    return total;
  };
  sink.counter("tributary_transaction_commits_total", "Committed transactions.", {}, sum(&Probe::commits));
  sink.counter("tributary_transaction_aborts_total", "Aborted transactions.", {}, sum(&Probe::aborts));
  sink.counter("tributary_transaction_timeouts_total", "Transactions that were aborted after their timeout.",
               {}, sum(&Probe::timeouts));
  sink.counter("tributary_transaction_expired_ids_total", "Transactional IDs that expired.", {},
               sum(&Probe::expired_ids));
  sink.counter("tributary_transaction_marker_retries_total",
               "Transaction markers that a partition did not accept; they are retried.", {},
               sum(&Probe::marker_retries));
  sink.counter("tributary_transaction_refused_ids_total",
               "Requests rejected because their coordinator has too many unfinished transactions.", {},
               sum(&Probe::refused_ids));
  sink.gauge("tributary_transaction_cached_ids", "Transactional IDs in memory.", {}, sum(&Probe::cached_ids));
  sink.gauge("tributary_transactions_unfinished", "Transactions that are open or wait for their markers.", {},
             sum(&Probe::unfinished));
  show_runtime(sink, service.node, service.view);
}

}  // namespace tributary::broker
