// A replica with a real log, which also remembers the records that have left it. A record is a number that no
// other has, and that is its timestamp, too.
#pragma once
#include <algorithm>
#include <map>

#include "tributary/storage/log.h"
#include "tributary/storage/memory_file_system.h"
#include "tributary/wire/record_batch.h"

namespace tributary::archive::test {

using Numbers = std::map<Offset, int64_t>;

inline Numbers numbers_in(ByteView batches) {
  Numbers numbers;
  while (!batches.empty()) {
    const auto batch = wire::BatchView::parse(batches);
    numbers[batch->base_offset()] = batch->max_timestamp();
    batches = batches.subspan(batch->size());
  }
  return numbers;
}

class SimulatedReplica {
 public:
  SimulatedReplica() {
    storage::LogOptions options;
    options.fs = &fs_;
    options.directory = "/data/t-0";
    options.name = {"t", 0};
    options.config.segment_bytes = 250;
    options.config.retention_bytes = 0;
    log_ = std::move(*storage::Log::open(std::move(options)));
  }

  storage::Log& log() const { return *log_; }
  const Numbers& history() const { return history_; }  // from offset 0 on

  Status append(int64_t number) {
    wire::BatchBuilder builder({});
    builder.append(number, std::nullopt, {});
    auto batch = builder.build();
    history_[log_->end_offset()] = number;
    if (!log_->append(batch, log_->latest_epoch(), storage::AppendOrigin::kClient, 0))
      return fail(Errc::kIo, "the log refuses a record");
    return log_->write_staged();
  }

  std::vector<uint8_t> read(Offset from, size_t most_bytes) const {
    auto plan =
        log_->plan_read({from, most_bytes, storage::Isolation::kHighWatermark, true}, log_->end_offset());
    std::vector<uint8_t> bytes(plan.value().size(storage::ReadMode::kBlocking).value());
    bytes.resize(plan->execute(bytes, storage::ReadMode::kBlocking).value().bytes);
    return bytes;
  }

  // Drops what the leader does not have, and copies its records up to `until`.
  Status follow(const SimulatedReplica& leader, Offset until) {
    const Offset start = leader.log().start_offset();
    const Offset common =
        std::distance(history_.begin(), std::ranges::mismatch(history_, leader.history_).in1);
    const bool begins_anew = common < std::max(start, log_->start_offset());
    log_->announce_truncation(std::min(common, start));
    TRIBUTARY_TRY(begins_anew ? log_->truncate_fully_and_start_at(start) : log_->truncate_to(common));
    while (log_->end_offset() < until) {
      const auto batch = leader.read(log_->end_offset(), 1);
      TRIBUTARY_TRY(log_->append_as_follower(batch));
      TRIBUTARY_TRY(log_->write_staged());
    }
    history_ = {leader.history_.begin(), leader.history_.lower_bound(log_->end_offset())};
    TRIBUTARY_TRY(log_->advance_start_offset(start, log_->end_offset()));
    return {};
  }

 private:
  storage::MemoryFileSystem fs_;
  std::unique_ptr<storage::Log> log_;
  Numbers history_;
};

}  // namespace tributary::archive::test
