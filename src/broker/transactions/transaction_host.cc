#include "transactions/transaction_host.h"

#include "transactions/producer_ids.h"
#include "transactions/shard_transactions.h"
#include "tributary/control/supported_features.h"
#include "tributary/security/rule_text.h"

namespace tributary::broker {

void TransactionEnvironment::load(const std::string& id, std::function<void(Result<txn::Metadata>)> done) {
  log_.read<txn::View>([id](txn::View& view, int32_t partition) { return view.load(partition, id); },
                       std::move(done));
}

void TransactionEnvironment::new_producer_id(std::function<void(Result<ProducerId>)> done) {
  net::post(shard_.node().control, [&shard = shard_, done = std::move(done)] {
    shard.transactions().service().producer_ids->next([&shard, done](const Result<int64_t>& id) {
      shard.post([done, id] { done(id.map([](int64_t number) { return ProducerId{number}; })); });
    });
  });
}

void TransactionEnvironment::send_marker(const txn::TopicPartition& partition, const txn::Marker& marker,
                                         txn::Done done) {
  const control::Image& image = *shard_.image();
  if (const auto* found = find_in(image, partition))
    return shard_.transactions().send_marker(found->leader, partition, marker, std::move(done));
  // A shard gets its roles before the image. An older image may lack a topic that the last coordinator knew.
  const auto* own = find_in(image, {log_.partition().name().topic, log_.partition().name().partition});
  const bool is_deleted = own != nullptr && own->leader_epoch >= log_.partition().leader_epoch();
  shard_.schedule([is_deleted, done = std::move(done)] {
    done(is_deleted ? wire::ErrorCode::kNone : wire::ErrorCode::kUnknownTopicOrPartition);
  });
}

int16_t TransactionEnvironment::transaction_version() const {
  return control::level_of(*shard_.image(), control::kTransactionVersionFeature);
}

void TransactionEnvironment::note_timeout(std::string_view id, const txn::Metadata& metadata) {
  if (!timeouts_log_.allow(shard_.now_ns())) return;
  spdlog::info(
      "aborted the transaction of {} (producer id {}): it was open for longer than its "
      "transaction.timeout.ms of {}",
      security::shown(id), raw(metadata.producer.id), metadata.timeout_ms);
}

TransactionHost::TransactionHost(Shard& shard, ShardTransactions& transactions, replica::Partition& partition)
    : HostOf(shard, partition, transactions.view(), transactions.loads()), transactions_(transactions) {}

void TransactionHost::start_coordinator(const std::vector<std::string>& active_ids) {
  coordinator_ =
      std::make_unique<txn::Coordinator>(transactions_.config(), environment_, transactions_.probe());
  coordinator_->start(active_ids);
}

void TransactionHost::list(std::function<bool(const txn::Summary&)> is_wanted,
                           std::function<void(const txn::Summary&)> each,
                           std::function<void(const Status&)> done) {
  const auto find = [index = partition(), is_wanted = std::move(is_wanted)](
                        txn::View& view, const auto& after, const auto& visit) {
    return view.for_each(index, after,
                         [&](const txn::Summary& one) { return !is_wanted(one) || visit(one); });
  };
  scan({find, std::move(each), std::move(done)});
}

void TransactionHost::expire_ids() {
  if (!coordinator_ || std::exchange(expiring_, true)) return;
  const TimestampMs oldest_kept = environment_.wall_ms() - transactions_.config().id_expiration_ms;
  list([oldest_kept](const txn::Summary& one) { return one.metadata.updated <= oldest_kept; },
       [this](const txn::Summary& one) {
         coordinator_->handle(one.id, txn::Expire{}, [](const txn::Outcome&) {});
       },
       [this](const Status& status) {
         expiring_ = false;
         if (!status)
           spdlog::warn("cannot look for expired ids in __transaction_state-{}: {}", partition(),
                        status.error().message);
       });
}

}  // namespace tributary::broker
