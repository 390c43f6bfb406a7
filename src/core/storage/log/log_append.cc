#include <fmt/format.h>

#include <algorithm>

#include "log/log_impl.h"
#include "log/refuse_append.h"
#include "segment/producer_snapshot.h"
#include "tributary/wire/inflated.h"

namespace tributary::storage {

namespace {

using wire::ErrorCode;

std::optional<EndMarker> marker_of(const wire::BatchView& batch) {
  return batch.is_control() ? read_end_marker(batch) : std::nullopt;
}

Result<bool> have_same_records(ByteView one, ByteView other, size_t inflated_limit) {
  TRIBUTARY_ASSIGN(const auto first, wire::BatchView::parse(one));
  TRIBUTARY_ASSIGN(const auto second, wire::BatchView::parse(other));
  if (first.base_timestamp() != second.base_timestamp()) return false;
  const wire::InflateTerms terms{inflated_limit, wire::IfLarge::kOverdraw};
  TRIBUTARY_ASSIGN(const auto first_plain, wire::Inflated::of(first, terms));
  TRIBUTARY_ASSIGN(const auto second_plain, wire::Inflated::of(second, terms));
  return std::ranges::equal(first_plain.bytes(), second_plain.bytes());
}

}  // namespace

// Sequence numbers alone do not prove a repeat if the known batch was copied from another topic, or if its
// transaction has ended: after an abort, librdkafka uses the numbers of unanswered batches again.
bool Log::Impl::may_be_reused(const BatchHeader& header, const ProducerBatch& known) const {
  if (known.first_offset() >= end_offset) return false;
  const Offset open_since = producers.find(header.producer_id)->txn_first_offset;
  return known.first_offset() < copied_end ||
         (header.is_transactional() && (open_since < 0 || known.first_offset() < open_since));
}

// Returns null unless the batch repeats one of its producer's last five. To compare their records may wait
// for the disk, which is rare.
Result<const ProducerBatch*> Log::Impl::find_repeated(const BatchHeader& header, ByteView bytes) {
  const ProducerBatch* known = producers.find_duplicate(header);
  if (known == nullptr || !may_be_reused(header, *known)) return known;
  if (known->first_offset() < start_offset) return nullptr;
  TRIBUTARY_ASSIGN(auto plan, plan_read({known->first_offset(), 1, Isolation::kLogEnd, true}, end_offset));
  TRIBUTARY_ASSIGN(const size_t size, plan.size(ReadMode::kBlocking));
  std::vector<uint8_t> stored(size);
  TRIBUTARY_ASSIGN(const auto read, plan.execute(stored, ReadMode::kBlocking));
  if (read.next_offset != known->last_offset + 1) return nullptr;  // compaction has removed it
  TRIBUTARY_ASSIGN(const bool is_same, have_same_records(stored, bytes, config.inflated_limit));
  return is_same ? known : nullptr;
}

tl::expected<AppendInfo, AppendError> Log::Impl::append(Validation batch, LeaderEpoch epoch,
                                                        AppendOrigin origin, TimestampMs now) {
  if (const Status open = check_open(); !open)
    return refuse(ErrorCode::kKafkaStorageError, open.error().message);
  if (!batch) return tl::unexpected<AppendError>(std::move(batch).error());
  const MutableBytes bytes = batch->rebuilt.empty() ? batch->original : MutableBytes(batch->rebuilt);
  if (static_cast<int64_t>(bytes.size()) > config.segment_bytes) {
    return refuse(ErrorCode::kRecordListTooLarge,
                  fmt::format("the record batch has {} bytes, more than the segment size of {}", bytes.size(),
                              config.segment_bytes));
  }
  BatchHeader header = *BatchHeader::decode(bytes);
  std::optional<EndMarker> marker;
  if (header.has_producer()) {
    marker = marker_of(*wire::BatchView::parse(bytes));
    if (origin == AppendOrigin::kClient) {
      const auto repeated = find_repeated(header, bytes);
      if (!repeated) return refuse(ErrorCode::kKafkaStorageError, repeated.error().message);
      if (const ProducerBatch* known = *repeated)
        return AppendInfo{known->first_offset(), known->last_offset, known->timestamp, start_offset, true};
    }
    if (auto error = producers.check(header, marker, origin)) return tl::unexpected<AppendError>(*error);
    if (producers.size() >= config.max_producers && producers.find(header.producer_id) == nullptr) {
      uint64_t evicted = 0;
      const bool room = producers.make_room(config.max_producers, evicted);
      if (probe != nullptr) probe->evicted_producers.add_unshared(evicted);
      if (!room) return refuse(ErrorCode::kPolicyViolation, "too many producers have transactions open");
    }
  }
  const Offset base = next_offset();
  header.last_offset += base - header.base_offset;
  header.base_offset = base;
  header.leader_epoch = epoch;
  wire::stamp_base_offset(bytes, base);
  wire::stamp_leader_epoch(bytes, epoch);
  if (!batch->rebuilt.empty()) staged_copies.push_back(std::move(batch->rebuilt));
  stage(bytes, header, marker, now);
  return AppendInfo{base, header.last_offset, batch->log_append_time, start_offset, false};
}

void Log::Impl::stage(ByteView bytes, const BatchHeader& header, const std::optional<EndMarker>& marker,
                      TimestampMs now) {
  staged.push_back({bytes, header, now, header.has_producer()});
  if (header.has_producer()) undo.push_back(producers.apply(header, marker));
}

Status Log::Impl::append_as_follower(ByteView batches, LeaderEpoch newest) {
  TRIBUTARY_TRY(check_open());
  std::vector<wire::BatchView> views;
  Offset next = next_offset();
  while (!batches.empty()) {
    const auto batch = wire::BatchView::parse(batches);
    // The last batch of a fetch answer may be cut off. A damaged one is reported when it comes first.
    const bool good = batch && batch->crc_matches();
    if (!good && !views.empty()) break;
    if (!batch) return tl::unexpected<Error>(batch.error());
    if (!good) return fail(Errc::kCorruption, "a fetched batch has a bad CRC");
    if (batch->leader_epoch() > newest) break;
    TRIBUTARY_ASSIGN(const BatchHeader header, BatchHeader::decode(batch->bytes()));
    if (views.empty() && staged.empty() && start_offset == end_offset && header.base_offset < next &&
        header.last_offset >= next) {
      // The leader's log may begin within a batch (DeleteRecords): of an empty log that one is the first.
      const auto known = encode_snapshot(producers, {});
      TRIBUTARY_TRY(truncate_fully_and_start_at(header.base_offset));
      TRIBUTARY_TRY(take_producers(known));
      next = header.base_offset;
    }
    if (header.base_offset < next) {
      return fail(Errc::kOutOfRange,
                  fmt::format("fetched offset {} is below the next offset {}", header.base_offset, next));
    }
    next = header.last_offset + 1;
    views.push_back(*batch);
    batches = batches.subspan(batch->size());
  }
  for (const wire::BatchView& view : views) {
    const BatchHeader header = *BatchHeader::decode(view.bytes());
    uint64_t evicted = 0;
    if (header.has_producer() && producers.find(header.producer_id) == nullptr) {
      producers.make_room(config.max_producers, evicted);
    }
    if (probe != nullptr && evicted > 0) probe->evicted_producers.add_unshared(evicted);
    stage(view.bytes(), header, header.has_producer() ? marker_of(view) : std::nullopt, last_now);
  }
  return {};
}

}  // namespace tributary::storage
