#include "partition.h"

#include "tributary/base/assert.h"

namespace tributary::sim {

Partition::Partition(TxnWorld& world, History& history, Coordinators& coordinators, size_t place)
    : world_(world), history_(history), place_(place), coordinators_(coordinators) {
  open_log();
}

void Partition::open_log() {
  storage::LogOptions options;
  options.fs = &files_;
  options.directory = fmt::format("/{}", world_.tick());
  options.name = {name_.topic, name_.partition};
  options.now = world_.now;
  options.config.segment_bytes = 8'000;
  log_ = storage::Log::open(std::move(options)).value();
  TRIBUTARY_ASSERT(log_->begin_epoch(LeaderEpoch{epoch_}));
  high_watermark_ = 0;
}

txn::ProducerInLog Partition::Broker::look_up(const txn::TopicPartition&, ProducerId producer) {
  if (!partition.exists() || this != &partition.leader()) return {};
  const auto known = partition.log_->find_producer(producer);
  if (!known) return {LeaderEpoch{partition.epoch_}};
  return {LeaderEpoch{partition.epoch_}, static_cast<int16_t>(known->producer_epoch),
          known->current_transaction_start >= 0};
}

void Partition::Broker::ask_coordinator(const txn::Append& append, txn::Done done) {
  const auto serve = [this, append, epoch = partition.coordinators_.find()](bool, const Respond& respond) {
    txn::Command command = txn::VerifyPartitions{append.producer};
    if (append.adds)
      command = txn::AddPartitions{append.producer, {append.partition}, txn::kEpochBumpVersion};
    partition.coordinators_.handle(epoch, std::stoul(append.transactional_id), std::move(command), respond,
                                   append.partition);
  };
  partition.world_.call(serve, [this, done = std::move(done)](const Answer& answer) {
    partition.hears_deposed_ = answer.is_from_deposed;
    done(answer.error);
    partition.hears_deposed_ = false;
  });
}

void Partition::write(const Transaction& transaction, int32_t index, int32_t sequence,
                      const txn::Done& done) {
  const auto proceed = [=, this, &transaction, arrived = world_.tick()](ErrorCode error) {
    if (history_.is_deleted_since(place_, arrived)) error = ErrorCode::kUnknownTopicOrPartition;
    error == ErrorCode::kNone ? admitted(transaction, index, sequence, done) : done(error);
  };
  leader().verifier.admit(
      {id_name(transaction.id), transaction.producer, name_, !transaction.is_old(), sequence}, proceed);
}

void Partition::admitted(const Transaction& transaction, int32_t index, int32_t sequence,
                         const txn::Done& done) {
  const ProducerId producer = transaction.producer.id;
  const bool is_new_topic = history_.is_deleted_since(place_, transaction.began);
  const bool is_late =
      transaction.is_old() && transaction.ending < (is_new_topic ? world_.tick() : last_markers_[producer]);
  if (hears_deposed_ && (is_late || is_new_topic || history_.is_exposed(transaction))) {
    may_hang_.insert(producer);
    history_.expose(transaction, "a deposed coordinator has confirmed a write that no epoch fences");
  }
  if (!append_write(transaction, index, sequence, done)) return;
  world_.note("{} takes record {} of {}", name_.topic, index, transaction.number);
  if (is_late) history_.expose(transaction, "a write arrives after its marker");
  if (auto& first = first_writes_[producer]; first.first != &transaction)
    first = {&transaction, world_.tick()};
}

void Partition::note_late_marker(const txn::Marker& marker, int64_t sent) {
  const auto [transaction, began] = first_writes_[marker.producer.id];
  if (began > sent && transaction->is_old() && transaction->producer == marker.producer &&
      marker.version < txn::kEpochBumpVersion)
    history_.expose(*transaction, "a marker of an earlier transaction arrives");
}

void Partition::mark(const txn::Marker& marker, const txn::Done& done) {
  if (!exists()) return done(ErrorCode::kUnknownTopicOrPartition);
  last_markers_[marker.producer.id] = world_.tick();
  const ErrorCode error = leader().verifier.admit(name_, marker);
  world_.note("{} gets marker {}/{}, commit {}, of coordinator {}: {}", name_.topic, raw(marker.producer.id),
              marker.producer.epoch, marker.commit, marker.coordinator_epoch, wire::error_name(error));
  world_.counts.hit(TxnSeen::kLateMarkers, error != ErrorCode::kNone);
  error == ErrorCode::kNone ? append_end(marker.to_record(), done) : done(error);
}

void Partition::abort_hanging() {
  for (const ProducerId producer : may_hang_) {
    const auto known = log_->find_producer(producer);
    if (!known || known->current_transaction_start < 0 || coordinators_.owes_marker(producer, name_))
      continue;
    mark({{producer, static_cast<int16_t>(known->producer_epoch)}, false, known->coordinator_epoch},
         [](ErrorCode) {});
  }
}

bool Partition::append_batch(std::vector<uint8_t> batch, storage::AppendOrigin origin, txn::Done done,
                             std::function<void(Offset)> on_visible) {
  Pending& pending = pending_.emplace_back(Pending{ErrorCode::kNotEnoughReplicas, 0, std::move(done), {}});
  world_.after(world_.delay(), [this, epoch = epoch_] {
    if (epoch == epoch_)
      end_first_append(world_.unlucky(40) ? ErrorCode::kNotEnoughReplicasAfterAppend : ErrorCode::kNone);
  });
  if (world_.now < refuses_until_) return false;
  const auto appended = log_->append(batch, LeaderEpoch{epoch_}, origin, world_.now);
  pending.error = appended ? ErrorCode::kNone : appended.error().code;
  world_.counts.hit(TxnSeen::kFencedMarkers, pending.error == ErrorCode::kTransactionCoordinatorFenced);
  world_.counts.hit(TxnSeen::kRepeatedBatches, appended && appended->duplicate);
  if (!appended || appended->duplicate) return false;
  TRIBUTARY_ASSERT(log_->write_staged());
  pending.end = log_->end_offset();
  pending.on_visible = std::move(on_visible);
  const wire::BatchView view = wire::BatchView::parse(batch).value();
  const ProducerId producer = view.producer_id();
  if (!view.is_control() && !may_hang_.contains(producer) && !coordinators_.owes_marker(producer, name_))
    world_.fail(
        fmt::format("{} takes a record of producer {} that will get no marker", name_.topic, raw(producer)));
  return true;
}

void Partition::end_first_append(ErrorCode error) {
  const Pending first = std::move(pending_.front());
  pending_.pop_front();
  if (first.end <= log_->end_offset()) {
    high_watermark_ = std::max(high_watermark_, first.end);
    if (first.on_visible) first.on_visible(first.end);
  }
  first.done(first.error == ErrorCode::kNone ? error : first.error);
}

void Partition::change_leader() {
  if (!exists()) return;
  world_.note("{} gets another leader", name_.topic);
  TRIBUTARY_ASSERT(log_->truncate_to(world_.between(high_watermark_, log_->end_offset())));
  TRIBUTARY_ASSERT(log_->begin_epoch(LeaderEpoch{++epoch_}));
  while (!pending_.empty()) end_first_append(ErrorCode::kNotLeaderOrFollower);
}

}  // namespace tributary::sim
