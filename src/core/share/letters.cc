#include "tributary/share/letters.h"

#include <fmt/format.h>

#include "tributary/base/assert.h"
#include "tributary/wire/inflated.h"
#include "tributary/wire/letter_headers.h"
#include "tributary/wire/record_batch.h"

namespace tributary::share {
namespace {

constexpr size_t kFullLetterBatch = 256 << 10;
constexpr std::string_view kLetterPrefix = "__dlq.errors.";
constexpr std::string_view kTooLargeForLetter = "The record is too large for this topic's max.message.bytes.";
constexpr std::string_view kGoneForLetter = "The record has been deleted, or cannot be decoded.";

// Finds records by ascending offsets. A batch that cannot be decoded has none: it may be why its records
// failed.
class OriginalFinder {
 public:
  explicit OriginalFinder(const Originals& originals)
      : rest_(originals.batches), limit_(originals.inflated_limit) {}

  const wire::RecordView* find(Offset offset) {
    while (offset > last_ && next_batch(offset)) {
    }
    while (record_ && base_ + record_->offset_delta < offset) record_ = records_.next();
    return record_ && base_ + record_->offset_delta == offset ? &*record_ : nullptr;
  }

  // After find() has returned null: compaction has removed the record, so a later one has replaced it.
  bool is_compacted(Offset offset) const { return offset <= last_ && (offset < base_ || is_decoded_); }

 private:
  bool next_batch(Offset wanted) {
    const auto batch = wire::BatchView::parse(rest_);
    if (!batch) return false;
    rest_ = rest_.subspan(batch->size());
    base_ = batch->base_offset();
    last_ = batch->last_offset();
    plain_ = {};
    if (last_ >= wanted && !batch->is_control())
      plain_ = wire::Inflated::of(*batch, {.limit = limit_, .copies = wire::kCopiesToRewrite})
                   .value_or(wire::Inflated());
    const ByteView plain = plain_.bytes();
    records_ = {plain, plain.empty() ? 0 : batch->record_count()};
    record_ = records_.next();
    is_decoded_ = record_.has_value();
    return true;
  }

  ByteView rest_;
  const size_t limit_;
  Offset base_ = 0, last_ = -1;
  bool is_decoded_ = false;
  wire::Inflated plain_;
  wire::RecordIterator records_{{}, 0};
  std::optional<wire::RecordView> record_;
};

void add_letter(wire::BatchBuilder& batch, const LetterOrigin& origin, const Failed& failed, Offset offset,
                const wire::RecordView* original, LetterForm form) {
  const bool is_rejected = failed.is_rejected || failed.deliveries < origin.delivery_limit;
  const std::string partition = std::to_string(origin.partition), place = std::to_string(offset),
                    deliveries = std::to_string(failed.deliveries);
  std::vector<wire::Header> headers;
  if (original != nullptr) headers = wire::decode_headers(*original).value_or(headers);
  wire::remove_last_failure(headers, kLetterPrefix, origin.topic);
  headers.insert(
      headers.end(),
      {{"__dlq.errors.topic", as_bytes(origin.topic)},
       {"__dlq.errors.partition", as_bytes(partition)},
       {"__dlq.errors.offset", as_bytes(place)},
       {"__dlq.errors.group", as_bytes(origin.group)},
       {"__dlq.errors.delivery.count", as_bytes(deliveries)},
       {"__dlq.errors.message",
        as_bytes(std::string_view(is_rejected ? "Offset rejected by client."
                                              : "Offset delivery count exceeded the threshold."))}});
  if (original == nullptr && origin.copies_records)
    headers.push_back({wire::kOmittedRecordHeader,
                       as_bytes(form == LetterForm::kOneBare ? kTooLargeForLetter : kGoneForLetter)});
  if (original != nullptr && !original->key && !original->value)
    headers.push_back({wire::kEmptyRecordHeader, as_bytes(std::string_view("true"))});
  const std::optional<ByteView> key = original != nullptr ? original->key : std::nullopt;
  batch.append(origin.now, key, original != nullptr ? original->value : std::nullopt, headers);
}

}  // namespace

Letters write_letters(const LetterOrigin& origin, std::span<const Failed> failed, const Originals& originals,
                      LetterForm form) {
  TRIBUTARY_ASSERT(!failed.empty() && failed.front().first < originals.until);
  wire::BatchBuilder batch(
      {.codec = form == LetterForm::kOneCompressed ? wire::Codec::kZstd : wire::Codec::kNone});
  OriginalFinder finder(form == LetterForm::kOneBare ? Originals() : originals);
  const auto has_room = [&] {
    return batch.empty() || (form == LetterForm::kMany && batch.size_so_far() < kFullLetterBatch);
  };
  Letters letters;
  for (Failed some : failed) {
    Offset offset = some.first;
    for (; offset <= some.last && offset < originals.until && has_room(); ++offset) {
      const wire::RecordView* original = finder.find(offset);
      if (original != nullptr || !finder.is_compacted(offset))
        add_letter(batch, origin, some, offset, original, form);
    }
    if (offset == some.first) break;
    some.last = offset - 1;
    letters.written.push_back(some);
  }
  if (!batch.empty()) letters.batch = batch.build();
  return letters;
}

}  // namespace tributary::share
