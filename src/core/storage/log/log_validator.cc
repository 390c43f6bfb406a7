// Checks and adapts a batch that a leader appends, as Kafka's produce path does for magic 2: validation,
// timestamps, recompression.
#include <fmt/format.h>

#include "log/refuse_append.h"
#include "segment/batch_rebuild.h"
#include "tributary/base/varint.h"
#include "tributary/storage/record_rule.h"

namespace tributary::storage {

namespace {

using wire::BatchView;
using wire::ErrorCode;
using Verdict = tl::expected<void, AppendError>;

struct ValidationRules {
  const LogConfig& config;
  AppendOrigin origin;
  TimestampMs now;
  ClientTerms terms = {.if_large = wire::IfLarge::kOverdraw};
};

Verdict check_client_header(const BatchView& batch) {
  const int64_t from_offsets = int64_t{batch.last_offset_delta()} + 1;
  if (from_offsets <= 0) return refuse(ErrorCode::kInvalidRecord, "batch has an invalid offset range");
  if (batch.record_count() <= 0) {
    return refuse(ErrorCode::kInvalidRecord,
                  fmt::format("batch says it has {} records", batch.record_count()));
  }
  if (from_offsets != batch.record_count()) {
    return refuse(ErrorCode::kInvalidRecord, fmt::format("batch says it has {} records but spans {} offsets",
                                                         batch.record_count(), from_offsets));
  }
  if (batch.is_control()) {
    return refuse(ErrorCode::kInvalidRecord, "clients are not allowed to write control records");
  }
  if (batch.has_producer() && batch.base_sequence() < 0) {
    return refuse(ErrorCode::kInvalidRecord, fmt::format("invalid sequence number {} with producer id {}",
                                                         batch.base_sequence(), raw(batch.producer_id())));
  }
  return {};
}

// The most records that an error response names. A small batch may decompress to millions of records.
constexpr size_t kNamedErrors = 1000;

// Reads the records once and notes what is wrong with them.
class RecordCheck {
 public:
  RecordCheck(const BatchView& batch, const ValidationRules& rules)
      : rule_(rules.terms.rule),
        base_timestamp_(batch.base_timestamp()),
        batch_timestamp_(batch.max_timestamp()),
        needs_key_(rules.config.compact_policy),
        log_append_time_(rules.config.timestamp_type == wire::TimestampType::kLogAppendTime),
        claims_append_time_(batch.timestamp_type() == wire::TimestampType::kLogAppendTime &&
                            rules.origin == AppendOrigin::kClient) {
    // Avoid an overflow: the limits may be 2^63-1, and the clock may be set before 1970.
    const LogConfig& config = rules.config;
    if (__builtin_sub_overflow(rules.now, config.timestamp_before_max_ms, &oldest_)) oldest_ = INT64_MIN;
    if (__builtin_add_overflow(rules.now, config.timestamp_after_max_ms, &newest_)) newest_ = INT64_MAX;
  }

  void see(const wire::RecordView& record) {
    const auto timestamp = timestamp_of(record);
    const bool bounded = !log_append_time_ && timestamp != kNoTimestamp;
    const bool bad_time = bounded ? timestamp < oldest_ || timestamp > newest_ : claims_append_time_;
    const bool bad_key = needs_key_ && !record.key;
    if (bad_key || bad_time) [[unlikely]] {
      note(bad_key, timestamp);
    } else if (rule_ != nullptr && !rule_->allows(record)) [[unlikely]] {
      note_broken_rule();
    }
    if (timestamp > max_timestamp_) max_timestamp_ = timestamp;
    if (record.offset_delta != index_) contiguous_ = false;
    ++index_;
  }

  Verdict verdict() {
    if (errors_.empty()) return {};
    if (bad_timestamp_) {
      return tl::unexpected<AppendError>(
          AppendError{ErrorCode::kInvalidTimestamp,
                      "One or more records have been rejected due to invalid timestamp", std::move(errors_)});
    }
    std::string text = fmt::format(
        "One or more records have been rejected due to {} record errors in total, the "
        "first of them: {}",
        bad_records_, errors_.front().message);
    return tl::unexpected<AppendError>(
        AppendError{ErrorCode::kInvalidRecord, std::move(text), std::move(errors_)});
  }

  TimestampMs max_timestamp() const { return max_timestamp_; }
  bool contiguous() const { return contiguous_; }

 private:
  // A batch that is marked LogAppendTime has one timestamp for all its records. If the topic uses CreateTime,
  // Kafka accepts the batch if that timestamp is in range, and clears the mark.
  TimestampMs timestamp_of(const wire::RecordView& record) const {
    if (claims_append_time_) [[unlikely]]
      return batch_timestamp_;
    return static_cast<TimestampMs>(static_cast<uint64_t>(base_timestamp_) +
                                    static_cast<uint64_t>(record.timestamp_delta));
  }

  void note(bool bad_key, TimestampMs timestamp) {
    ++bad_records_;
    bad_timestamp_ |= !bad_key;
    if (errors_.size() == kNamedErrors) return;
    if (bad_key) {
      errors_.push_back({index_, "Compacted topic cannot accept message without key."});
      return;
    }
    errors_.push_back(
        {index_, log_append_time_ || timestamp == kNoTimestamp
                     ? "Producer should not set timestamp type to LogAppendTime."
                     : fmt::format("Timestamp {} of the record is out of range. The timestamp should "
                                   "be within [{}, {}]",
                                   timestamp, oldest_, newest_)});
  }

  void note_broken_rule() {
    ++bad_records_;
    if (errors_.size() < kNamedErrors) errors_.push_back({index_, rule_->why_not()});
  }

  RecordRule* rule_;
  TimestampMs base_timestamp_;
  TimestampMs batch_timestamp_;
  bool needs_key_;
  bool log_append_time_;
  bool claims_append_time_;
  TimestampMs oldest_;
  TimestampMs newest_;
  TimestampMs max_timestamp_ = kNoTimestamp;
  int32_t index_ = 0;
  bool contiguous_ = true;
  bool bad_timestamp_ = false;
  size_t bad_records_ = 0;
  std::vector<AppendError::Record> errors_;
};

// Returns the size of the largest record that the batch may have, with its length in front.
int64_t largest_record(const BatchView& batch, const ValidationRules& rules) {
  if (batch.codec_id() == 0 || rules.origin != AppendOrigin::kClient) return INT64_MAX;
  const int64_t body = rules.config.max_decompressed_message_bytes;
  return body + static_cast<int64_t>(varint_size(2 * static_cast<uint64_t>(body)));
}

Verdict walk_records(ByteView payload, int32_t count, int64_t largest, RecordCheck& check) {
  wire::RecordIterator records(payload, count);
  while (const auto record = records.next()) {
    if (record->size > largest) [[unlikely]] {
      return refuse(ErrorCode::kInvalidRecord,
                    fmt::format("a record has {} bytes, more than the topic's max.decompressed.message.bytes",
                                record->size));
    }
    check.see(*record);
  }
  if (!records.ok()) return refuse(ErrorCode::kInvalidRecord, "a record of the batch is malformed");
  if (!records.at_end()) {
    return refuse(ErrorCode::kInvalidRecord, "the batch has bytes left over after its last record");
  }
  return check.verdict();
}

// The code is kNone for a batch that the terms refuse as large.
tl::expected<wire::Inflated, AppendError> inflate(const BatchView& batch, const ValidationRules& rules) {
  const LogConfig& config = rules.config;
  const size_t limit =
      rules.origin == AppendOrigin::kClient ? config.produced_inflated_limit : config.inflated_limit;
  auto plain = wire::Inflated::of(
      batch, {limit, rules.terms.if_large, config.codec ? wire::kCopiesToRewrite : 1, rules.terms.allowance});
  if (plain) return std::move(*plain);
  switch (plain.error().code) {
    case Errc::kWouldBlock:
      return refuse(ErrorCode::kNone, {});
    case Errc::kTooLarge:
      return refuse(ErrorCode::kMessageTooLarge, plain.error().message + " (max.decompressed.batch.bytes)");
    case Errc::kUnsupported:
      return refuse(ErrorCode::kUnsupportedCompressionType, plain.error().message);
    default:
      return refuse(ErrorCode::kCorruptMessage, plain.error().message);
  }
}

// Like Kafka, ignores an incomplete batch after the first one. Anything else there is an error.
tl::expected<void, AppendError> check_rest(ByteView rest) {
  if (rest.empty()) return {};
  const auto next = BatchView::parse(rest);
  if (next || next.error().code == Errc::kUnsupported)
    return refuse(ErrorCode::kInvalidRecord, "exactly one record batch is allowed for a partition");
  if (next.error().code == Errc::kTooLarge) return {};
  return refuse(ErrorCode::kCorruptMessage, "the data after the record batch is not a valid batch");
}

// Returns the batch in `bytes`. It must be exactly one whole batch with an allowed size and a matching CRC.
tl::expected<BatchView, AppendError> parse_appended(ByteView bytes, const ValidationRules& rules) {
  const auto batch = BatchView::parse(bytes);
  if (!batch) {
    const bool corrupt = batch.error().code == Errc::kCorruption;
    return refuse(corrupt ? ErrorCode::kCorruptMessage : ErrorCode::kInvalidRecord, batch.error().message);
  }
  if (auto alone = check_rest(bytes.subspan(batch->size())); !alone)
    return tl::unexpected<AppendError>(std::move(alone).error());
  if (rules.origin == AppendOrigin::kClient && batch->base_offset() != 0) {
    return refuse(
        ErrorCode::kInvalidRecord,
        fmt::format("the base offset of an appended batch must be 0, but is {}", batch->base_offset()));
  }
  if (static_cast<int64_t>(batch->size()) > rules.config.max_message_bytes) {
    return refuse(ErrorCode::kMessageTooLarge,
                  fmt::format("the record batch has {} bytes; the topic allows {}", batch->size(),
                              rules.config.max_message_bytes));
  }
  if (!batch->crc_matches()) {
    return refuse(ErrorCode::kCorruptMessage,
                  fmt::format("the record batch is corrupt (stored CRC {})", batch->stored_crc()));
  }
  return *batch;
}

Verdict check_and_adapt(const BatchView& batch, const ValidationRules& rules, ValidBatch& valid) {
  std::vector<uint8_t>& rebuilt = valid.rebuilt;
  if (rules.origin == AppendOrigin::kClient) {
    if (auto verdict = check_client_header(batch); !verdict) return verdict;
  }
  RecordCheck check(batch, rules);
  const auto plain = inflate(batch, rules);
  if (!plain) return tl::unexpected<AppendError>(plain.error());
  if (auto verdict = walk_records(plain->bytes(), batch.record_count(), largest_record(batch, rules), check);
      !verdict)
    return verdict;

  const int target =
      rules.config.codec && !batch.is_control() ? static_cast<int>(*rules.config.codec) : batch.codec_id();
  MutableBytes final_bytes = valid.original;
  if (target != batch.codec_id() || !check.contiguous()) {
    const RebuildPlan plan{static_cast<wire::Codec>(target), rules.config.compression_level,
                           check.contiguous()};
    if (auto made = rebuild_batch(batch, plain->bytes(), plan, rebuilt); !made) {
      return refuse(ErrorCode::kInvalidRecord, made.error().message);
    }
    rebuilt.shrink_to_fit();
    final_bytes = rebuilt;
    if (static_cast<int64_t>(rebuilt.size()) > rules.config.max_message_bytes) {
      return refuse(ErrorCode::kMessageTooLarge,
                    fmt::format("the record batch has {} bytes once recompressed; the "
                                "topic allows {}",
                                rebuilt.size(), rules.config.max_message_bytes));
    }
  }
  stamp_timestamps(final_bytes, rules.config.timestamp_type, check.max_timestamp(), rules.now);
  return {};
}

Validation validate_by(MutableBytes batch, const ValidationRules& rules) {
  const auto parsed = parse_appended(batch, rules);
  if (!parsed) return tl::unexpected<AppendError>(parsed.error());
  const bool has_append_time = rules.config.timestamp_type == wire::TimestampType::kLogAppendTime;
  ValidBatch valid{batch.first(parsed->size()), {}, has_append_time ? rules.now : kNoTimestamp};
  if (auto verdict = check_and_adapt(*parsed, rules, valid); !verdict)
    return tl::unexpected<AppendError>(std::move(verdict).error());
  return valid;
}

}  // namespace

Validation validate(MutableBytes batch, const LogConfig& config, AppendOrigin origin, TimestampMs now) {
  return validate_by(batch, {config, origin, now});
}

std::optional<Validation> validate(MutableBytes batch, const LogConfig& config, TimestampMs now,
                                   const ClientTerms& terms) {
  Validation result = validate_by(batch, {config, AppendOrigin::kClient, now, terms});
  if (!result && result.error().code == ErrorCode::kNone) return std::nullopt;
  return result;
}

}  // namespace tributary::storage
