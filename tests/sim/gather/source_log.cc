#include "sim/gather/source_log.h"

#include <fmt/format.h>

#include "tributary/base/assert.h"
#include "tributary/link/placement.h"
#include "tributary/wire/control_record.h"

namespace tributary::sim {
namespace {

constexpr TimestampMs kThen = 1'700'000'000'000;
constexpr size_t kInflated = 1 << 20;

}  // namespace

GatherSourceLog::GatherSourceLog(Random& random, uint64_t& records, const link::ReplayDefinition* replay)
    : random_(random),
      records_(records),
      replay_(replay),
      losses_(random.one_in(2) ? Losses::kNone : Losses(random.below(3))) {
  storage::LogOptions options;
  options.fs = &fs_;
  options.directory = "/source";
  options.name = {"source", 0};
  options.now = kThen;
  options.config.segment_bytes = 20'000;
  auto log = storage::Log::open(std::move(options));
  TRIBUTARY_ASSERT(log && (*log)->begin_epoch(epoch_));
  log_ = std::move(*log);
}

void GatherSourceLog::append(std::vector<uint8_t> bytes, storage::AppendOrigin origin) {
  const auto appended = log_->append(bytes, epoch_, origin, kThen);
  TRIBUTARY_ASSERT(appended && log_->write_staged(), "{}", appended ? "" : appended.error().message);
}

std::vector<uint8_t> GatherSourceLog::batch(wire::BatchOptions options) {
  options.codec = random_.one_in(3) ? wire::Codec::kLz4 : wire::Codec::kNone;
  wire::BatchBuilder builder(options);
  const uint64_t count = random_.one_in(10) ? 100 : 1 + random_.below(6);
  for (uint64_t i = 0; i < count; ++i) {
    bool kept = !random_.one_in(3);
    const std::string key = std::to_string(++records_);
    const std::string value =
        fmt::format(R"({{"keep":{},"more":"{}"}})", kept, std::string(random_.below(200), 'm'));
    const TimestampMs time = kThen - (replay_ ? static_cast<TimestampMs>(random_.below(100)) : 0);
    builder.append(time, as_bytes(key), as_bytes(value));
    if (replay_) {
      const link::Placement& placement = replay_->placement;
      kept = kept && time >= replay_->times.from && time < replay_->times.until &&
             link::partition_of_key(as_bytes(key), placement.otherwise, placement.partitions) == 0;
    }
    fates_[records_] = !kept ? Fate::kNever : options.transactional ? Fate::kOpen : Fate::kDue;
    offsets_[records_] = log_->end_offset() + static_cast<Offset>(i);
    if (options.transactional) transactions_[raw(options.producer_id)].records.push_back(records_);
  }
  return builder.build();
}

void GatherSourceLog::write() {
  if (loses() || !random_.one_in(3)) return append(batch({}), storage::AppendOrigin::kClient);
  const auto producer = static_cast<int64_t>(1 + random_.below(3));
  Transaction& transaction = transactions_[producer];
  if (transaction.open && random_.one_in(2)) return end(producer, random_.one_in(2));
  transaction.open = true;
  auto bytes = batch({.producer_id = ProducerId{producer},
                      .producer_epoch = 0,
                      .base_sequence = transaction.sequence,
                      .transactional = true});
  transaction.sequence += wire::BatchView::parse(bytes)->record_count();
  append(std::move(bytes), storage::AppendOrigin::kClient);
}

void GatherSourceLog::end(int64_t producer, bool abort) {
  append(wire::end_txn_batch({ProducerId{producer}, 0, !abort, 0}, kThen),
         storage::AppendOrigin::kCoordinator);
  Transaction& transaction = transactions_[producer];
  for (const uint64_t record : std::exchange(transaction.records, {})) {
    if (fates_[record] == Fate::kOpen) fates_[record] = abort ? Fate::kNever : Fate::kDue;
  }
  transaction.open = false;
}

void GatherSourceLog::end_transactions() {
  for (const auto& [producer, transaction] : transactions_) {
    if (transaction.open) end(producer, random_.one_in(2));
  }
}

void GatherSourceLog::lose_some() {
  const Offset begin = log_->start_offset(), end = log_->end_offset();
  const auto some = static_cast<Offset>(random_.below(static_cast<uint64_t>(end - begin) / 2 + 1));
  if (losses_ == Losses::kFirst) {
    TRIBUTARY_ASSERT(log_->advance_start_offset(begin + some, end));
    return lose(begin, begin + some);
  }
  TRIBUTARY_ASSERT(log_->truncate_to(end - some));
  epoch_ = LeaderEpoch{raw(epoch_) + 1};
  TRIBUTARY_ASSERT(log_->begin_epoch(epoch_));
  lose(log_->end_offset(), end);
}

void GatherSourceLog::lose(Offset from, Offset to) {
  for (auto& [record, fate] : fates_) {
    const Offset offset = offsets_.at(record);
    if (fate == Fate::kDue && offset >= from && offset < to) fate = Fate::kPossible;
  }
}

wire::FetchResponse::PartitionData GatherSourceLog::answer(const wire::FetchRequest::FetchPartition& asked,
                                                           size_t max_bytes, const link::Filter* filter,
                                                           std::vector<uint8_t>& buffer) {
  wire::FetchResponse::PartitionData part;
  part.partition_index = asked.partition;
  part.high_watermark = log_->end_offset();
  part.last_stable_offset = log_->last_stable_offset(log_->end_offset());
  part.log_start_offset = log_->start_offset();
  if (asked.last_fetched_epoch >= 0) {
    const auto end = log_->end_offset_for_epoch(LeaderEpoch{asked.last_fetched_epoch});
    if (raw(end.epoch) < asked.last_fetched_epoch || end.end_offset < asked.fetch_offset) {
      part.diverging_epoch = {raw(end.epoch), end.end_offset, {}};
      return part;
    }
  }
  auto plan = log_->plan_read({asked.fetch_offset, max_bytes, storage::Isolation::kCommitted, true},
                              log_->end_offset());
  if (!plan) {
    part.error_code = wire::ErrorCode::kOffsetOutOfRange;
    return part;
  }
  buffer.resize(*plan->size(storage::ReadMode::kBlocking));
  const auto outcome = plan->execute(buffer, storage::ReadMode::kBlocking);
  buffer.resize(outcome->bytes);
  // The last batch may be cut off, but for the first.
  if (const auto first = wire::BatchView::parse(buffer); first && random_.one_in(2))
    buffer.resize(first->size() + random_.below(buffer.size() - first->size() + 1));
  for (const auto& aborted : outcome->aborted)
    part.aborted_transactions->push_back({raw(aborted.producer_id), aborted.first_offset, {}});
  if (filter != nullptr) {
    std::vector<uint8_t> kept;
    link::filter_batches(buffer, *filter, 0, kInflated, selector_, kept);
    buffer = std::move(kept);
  }
  part.records = ByteView(buffer);
  return part;
}

}  // namespace tributary::sim
