#include "topic.h"

namespace tributary::sim {

bool Topic::append_write(const Transaction& transaction, int32_t index, int32_t sequence,
                         const txn::Done& done) {
  wire::BatchBuilder builder({.producer_id = transaction.producer.id,
                              .producer_epoch = transaction.producer.epoch,
                              .base_sequence = sequence,
                              .transactional = true});
  builder.append(world_.now, as_bytes(std::to_string(transaction.number)), as_bytes(std::to_string(index)));
  return append_batch(builder.build(), storage::AppendOrigin::kClient, done);
}

void Topic::append_end(const wire::EndTxnMarker& marker, const txn::Done& done) {
  append_batch(wire::end_txn_batch(marker, world_.now), storage::AppendOrigin::kCoordinator, done);
}

void Topic::delete_for(int64_t ms) {
  if (!exists()) return;
  change_leader();
  world_.note("topic{} is deleted", place_);
  log_.reset();
  position_ = 0;
  history_.delete_topic(place_);
  world_.after(ms, [this] {
    history_.delete_topic(place_);  // what began in between did not mean the new topic either
    open_log();
  });
}

void Topic::read() {
  while (exists()) {
    const auto most = static_cast<size_t>(world_.between(1, 2'000));
    auto plan =
        log_->plan_read({position_, most, storage::Isolation::kCommitted, true}, high_watermark_).value();
    std::vector<uint8_t> buffer(plan.size(storage::ReadMode::kBlocking).value());
    if (buffer.empty()) return;
    const auto outcome = plan.execute(buffer, storage::ReadMode::kBlocking).value();
    if (outcome.bytes == 0) return;
    consume(ByteView(buffer).first(outcome.bytes), outcome.aborted);
  }
}

// A client learns only where aborted transactions begin.
void Topic::consume(ByteView batches, std::span<const storage::AbortedTransaction> aborted) {
  const auto number_in = [](ByteView text) { return std::stoi(std::string(as_text(text))); };
  std::set<ProducerId> skipped;
  while (!batches.empty()) {
    const wire::BatchView batch = wire::BatchView::parse(batches).value();
    batches = batches.subspan(batch.size());
    position_ = batch.next_offset();
    for (; !aborted.empty() && aborted.front().first_offset < position_; aborted = aborted.subspan(1))
      skipped.insert(aborted.front().producer_id);
    const wire::RecordView record = wire::RecordIterator(batch.payload(), 1).next().value();
    if (batch.is_control()) {
      if (wire::parse_control_key(*record.key) == wire::ControlType::kAbort)
        skipped.erase(batch.producer_id());
    } else if (!skipped.contains(batch.producer_id())) {
      history_.read(place_, number_in(*record.key), number_in(*record.value));
    }
  }
}

}  // namespace tributary::sim
