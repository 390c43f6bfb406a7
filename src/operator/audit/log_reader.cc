#include "log_reader.h"

#include "tributary/client/kafka_error.h"

namespace tributary::audit {

// Fetches grow with what was read, so that a short look costs little. kIo: a later attempt may succeed.
Status BatchReader::fetch() {
  constexpr uint64_t kLeastBytes = 32 << 10, kMostBytes = 4 << 20;
  range_.leader = side_.leader(range_.partition);
  if (range_.leader < 0) return fail(Errc::kIo, "the partition has no leader");
  rest_ = {};
  const auto most = static_cast<int32_t>(std::clamp(bytes_, kLeastBytes, kMostBytes));
  const auto ask = [&] {
    return ops::fetch_once(side_.session().cluster(), range_, most, client::Views::kOwned);
  };
  TRIBUTARY_ASSIGN(answer_, side_.ask_once_more(range_.leader, ask));
  const auto& data = (*answer_)->responses.front().partitions.front();
  if (data.error_code == wire::ErrorCode::kOffsetOutOfRange) {
    TRIBUTARY_ASSIGN(const Offset start, side_.look_up(range_.partition, ops::kEarliest));
    if (start <= range_.from)
      return fail(Errc::kOutOfRange, "the log was truncated, or its archive has a gap");
    range_.from = log_start_ = start;
    return {};
  }
  if (data.error_code != wire::ErrorCode::kNone) {
    const bool is_denied = data.error_code == wire::ErrorCode::kTopicAuthorizationFailed;
    return fail(is_denied ? Errc::kDenied : Errc::kIo, client::describe(data.error_code, ""));
  }
  aborted_ = link::AbortedRecords(data);
  if (data.aborted_transactions) {
    for (const auto& one : *data.aborted_transactions)
      first_aborted_ = std::min(first_aborted_, one.first_offset);
  }
  rest_ = data.records.value_or(ByteView{});
  return needs_fetch() ? fail(Errc::kIo, "timed out waiting for records") : Status{};
}

Result<std::optional<wire::BatchView>> BatchReader::next() {
  const auto failure = [this](const Error& error) {
    return fail(error.code,
                fmt::format("{}-{} of {} cannot be read at offset {}: {}", range_.partition.first,
                            range_.partition.second, side_.place().name, range_.from, error.message));
  };
  std::optional<client::Deadline> end;
  while (range_.from < range_.until) {
    const auto batch = wire::BatchView::parse(rest_);
    if (!batch) {
      if (!end) end = side_.deadline_for(side_.leader(range_.partition));
      const Status fetched = fetch();
      if (fetched) end.reset();
      if (!fetched &&
          (fetched.error().code != Errc::kIo || !client::Cluster::pause(*end) || !side_.find_leaders()))
        return failure(fetched.error());
      continue;
    }
    if (!batch->crc_matches()) return failure({Errc::kCorruption, "the checksum of the batch is wrong"});
    rest_ = rest_.subspan(batch->size());
    bytes_ += batch->size();
    range_.from = batch->next_offset();
    if (!aborted_.drop(*batch) && batch->base_offset() < range_.until) return *batch;
  }
  return std::nullopt;
}

Status read_records(const wire::BatchView& batch, std::vector<uint8_t>& scratch,
                    std::vector<wire::RecordView>& records) {
  records.clear();
  if (batch.is_control() || batch.record_count() == 0) return {};
  TRIBUTARY_ASSIGN(const ByteView plain, wire::plain_records(batch, scratch, ops::kInflatedLimit));
  wire::RecordIterator all(plain, batch.record_count());
  while (const auto record = all.next()) records.push_back(*record);
  if (all.at_end()) return {};
  return fail(Errc::kCorruption, fmt::format("the batch at offset {} is malformed", batch.base_offset()));
}

bool is_copy(const wire::RecordView& copy, const wire::RecordView& original) {
  const auto same = [](const std::optional<ByteView>& one, const std::optional<ByteView>& other) {
    return one && other ? as_text(*one) == as_text(*other) : !one && !other;
  };
  return same(copy.key, original.key) && same(copy.value, original.value) &&
         as_text(copy.headers).starts_with(as_text(original.headers));
}

// The origins of a batch are in the control batch before it.
Status RecordReader::seek(Offset offset) {
  BatchReader probe(side_, id_, {offset, until_}, ops::Isolation::kReadUncommitted);
  TRIBUTARY_ASSIGN(const auto first, probe.next());
  const Offset from = first ? std::min(offset, std::max<Offset>(first->base_offset() - 1, 0)) : offset;
  batches_.emplace(side_, id_, Range{from, until_}, ops::Isolation::kReadCommitted);
  paths_ = link::OriginPaths();
  return next_batch();
}

Status RecordReader::next_batch() {
  records_.clear();
  next_ = 0;
  TRIBUTARY_ASSIGN(batch_, batches_->next());
  if (!batch_) return {};
  if (batch_->is_control()) paths_.note(*batch_);
  if (!batch_->is_control()) origins_ = paths_.of(*batch_);
  return read_records(*batch_, scratch_, records_);
}

Result<const Record*> RecordReader::first_in(Range range) {
  constexpr Offset kWorthReadingThrough = 10'000;
  if (range.empty()) return nullptr;
  if (!batches_ || range.from < asked_ ||
      (batch_ && range.from - batch_->next_offset() > kWorthReadingThrough))
    TRIBUTARY_TRY(seek(range.from));
  asked_ = range.from;
  while (batch_) {
    for (; next_ < records_.size(); ++next_) {
      const wire::RecordView& view = records_[next_];
      record_ = {batch_->base_offset() + view.offset_delta, wire::timestamp_of(*batch_, view), view,
                 batch_->base_offset(), batch_->leader_epoch()};
      if (record_.offset >= range.from) return record_.offset < range.until ? &record_ : nullptr;
    }
    if (batch_->next_offset() >= range.until) break;
    TRIBUTARY_TRY(next_batch());
  }
  return nullptr;
}

Status RecordReader::for_each(Range range, const std::function<Status(const Record&)>& visit) {
  for (;;) {
    TRIBUTARY_ASSIGN(const Record* record, first_in(range));
    if (record == nullptr) return {};
    range.from = record->offset + 1;
    TRIBUTARY_TRY(visit(*record));
  }
}

bool RecordReader::has_passed(const std::string& cluster_id) const {
  const auto range = std::ranges::upper_bound(origins_, record_.offset, {}, &link::OriginPaths::Range::end);
  return range != origins_.end() && std::ranges::count(range->clusters, cluster_id) > 0;
}

}  // namespace tributary::audit
