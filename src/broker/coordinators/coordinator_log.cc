#include "coordinators/coordinator_log.h"

#include "tributary/base/assert.h"

namespace tributary::broker {

using wire::ErrorCode;

void CoordinatorLog::append(std::vector<coordinator::Record> records, const wire::BatchOptions& options,
                            AppendDone done) {
  const TimestampMs now = shard_.node().clock.wall_ms();
  wire::BatchBuilder builder(options);
  for (const coordinator::Record& record : records) builder.append(now, record.key, record.value);
  if (options.transactional) records.clear();
  stage({std::move(records), builder.build(), std::move(done), std::nullopt, {}}, now);
}

void CoordinatorLog::append_marker(const wire::EndTxnMarker& marker, AppendDone done) {
  const TimestampMs now = shard_.node().clock.wall_ms();
  stage({{}, wire::end_txn_batch(marker, now), std::move(done), std::nullopt, {}}, now);
}

void CoordinatorLog::stage(Append append, TimestampMs now) {
  TRIBUTARY_ASSERT(partition_ != nullptr, "a coordinator writes after its end");
  const auto slot = first_slot_ + static_cast<uint32_t>(appends_.size());
  Append& entry = appends_.emplace_back(std::move(append));
  const auto staged = partition_->append(entry.batch, replica::Acks::kAll, now, shared_from_this(), slot,
                                         storage::AppendOrigin::kCoordinator);
  if (staged) return shard_.schedule_write(*partition_);
  entry.records = {};  // frees the memory: the entry may wait for earlier ones
  entry.batch = {};
  shard_.schedule(
      [self = shared_from_this(), slot, error = staged.error().code] { self->end(slot, error, {}); });
}

void CoordinatorLog::on_append_done(uint32_t slot, ErrorCode error, const storage::AppendInfo& info) {
  end(slot, error, info);
}

// Written appends wait for the high watermark, and refused ones do not. All are reported in their order.
void CoordinatorLog::end(uint32_t slot, ErrorCode error, const storage::AppendInfo& info) {
  TRIBUTARY_ASSERT(slot - first_slot_ < appends_.size());
  Append& entry = appends_[slot - first_slot_];
  TRIBUTARY_ASSERT(!entry.outcome, "an append has ended twice");
  entry.outcome = error;
  entry.info = info;
  tell_in_order();
}

void CoordinatorLog::tell_in_order() {
  while (!appends_.empty() && appends_.front().outcome) {
    Append entry = std::move(appends_.front());
    appends_.pop_front();
    ++first_slot_;
    if (partition_ != nullptr) {
      // The log may have a batch that has failed.
      if (entry.records.empty() || *entry.outcome != ErrorCode::kNone) {
        feed_.add_unread();
      } else {
        feed_.add(std::move(entry.records), entry.info.first_offset, entry.info.last_offset);
      }
    }
    if (coordinated_) entry.done(*entry.outcome);
  }
}

void CoordinatorLog::leave_coordinator() {
  coordinated_ = false;
  for (Append& entry : appends_) entry.done = nullptr;
}

}  // namespace tributary::broker
