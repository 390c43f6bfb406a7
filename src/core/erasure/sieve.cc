#include "tributary/erasure/sieve.h"

#include <fmt/format.h>

#include "tributary/base/text.h"
#include "tributary/formats/row_writer.h"
#include "tributary/wire/batch_rewrite.h"
#include "tributary/wire/inflated.h"
#include "tributary/wire/letter_headers.h"

namespace tributary::erasure {
namespace {

constexpr std::array<std::string_view, 3> kLetterTopicHeaders = {
    "__dlq.errors.topic", "__connect.errors.topic", wire::kEarlierTopicHeader};

tl::unexpected<Error> too_many(int64_t most, std::string_view what) {
  return fail(Errc::kTooLarge,
              fmt::format("the filter matches more than {} {}; erase them in several parts", most, what));
}

}  // namespace

Result<link::Filter> compile_filter(std::string_view text) {
  TRIBUTARY_ASSIGN(link::Filter filter, link::Filter::compile(text, reports::kLongestErasureFilter));
  if (!filter.reads().place) return filter;
  return fail(
      Errc::kInvalidArgument,
      "the filter of an erasure cannot use offset, partition, timestamp or sample(), because these differ "
      "between the copies of a record");
}

Result<std::unique_ptr<Sieve>> Sieve::make(const reports::ErasureSelector& selector, SieveTerms terms) {
  TRIBUTARY_ASSIGN(link::Filter filter, compile_filter(selector.filter));
  return std::unique_ptr<Sieve>(new Sieve(selector, std::move(filter), std::move(terms)));
}

Sieve::Sieve(const reports::ErasureSelector& selector, link::Filter filter, SieveTerms terms)
    : selector_(selector), filter_(std::move(filter)), reads_(filter_.reads()), terms_(std::move(terms)) {
  for (const reports::ErasedKey& one : selector.keys)
    if (auto key = from_base64(one.base64)) erased_keys_[one.partition].emplace(std::move(*key), one.last);
}

bool Sieve::takes_topic(const Uuid& topic_id) const {
  if (selector_.scope.takes(topic_id)) return true;
  return topic_id != selector_.topic_id &&
         (topic_id.is_zero() || selector_.scope.takes({}) || ancestors_.contains(topic_id));
}

Offset Sieve::end_of(const Uuid& topic_id, int32_t partition) const {
  if (!takes_topic(topic_id)) return 0;
  if (topic_id != selector_.topic_id) return INT64_MAX;
  return std::cmp_less(partition, selector_.ends.size()) ? selector_.ends[static_cast<size_t>(partition)] : 0;
}

Status Sieve::check_awaited() const {
  return terms_.goes_on() ? Status() : fail(Errc::kCancelled, "the search was stopped");
}

bool Sieve::is_meant_letter(const wire::RecordView& record) const {
  const auto names_origin = [this](const wire::Header& header) {
    if (!header.value || !std::ranges::contains(kLetterTopicHeaders, header.key)) return false;
    const auto& names = selector_.scope.letters_of;
    const std::string name(as_text(*header.value));
    return std::ranges::contains(names, name) ||
           (header.key != kLetterTopicHeaders.front() && std::ranges::contains(names, kFailedEarlier + name));
  };
  return std::ranges::any_of(wire::decode_headers(record).value_or(std::vector<wire::Header>()),
                             names_origin);
}

bool Sieve::has_erased_key(int32_t partition, Offset offset, const std::optional<ByteView>& key) const {
  const auto keys = erased_keys_.find(partition);
  if (!key || keys == erased_keys_.end()) return false;
  const auto found = keys->second.find(as_text(*key));
  return found != keys->second.end() && offset <= found->second;
}

// If the filter reads only the key, it matches the earlier records too.
Status Sieve::note_key(const link::FilteredRecord& record) {
  if (!notes_keys || !record.record->key || !(reads_.value || reads_.headers)) return {};
  const auto [at, is_new] =
      noted_keys_[record.partition].try_emplace(std::string(as_text(*record.record->key)));
  at->second = std::max(at->second, record.offset);
  noted_count_ += is_new;
  return noted_count_ <= kMostErasedKeys ? Status() : too_many(kMostErasedKeys, "keys of a compacted topic");
}

std::vector<reports::ErasedKey> Sieve::noted_keys() const {
  std::vector<reports::ErasedKey> all;
  for (const auto& [partition, keys] : noted_keys_)
    for (const auto& [key, last] : keys) all.push_back({partition, to_base64(key), last});
  return all;
}

Result<Sieve::Verdict> Sieve::judge(const link::FilteredRecord& record) {
  const link::Verdict verdict = filter_.evaluate(record, scratch_);
  if (verdict == link::Verdict::kUndecided)
    return fail(Errc::kBusy, "a schema cannot be read now: " + scratch_.why_undecided().message);
  if (verdict == link::Verdict::kKeep) return note_key(record).map([] { return Verdict::kGoes; });
  if (has_erased_key(record.partition, record.offset, record.record->key)) return Verdict::kGoes;
  return verdict == link::Verdict::kUnparsable ? Verdict::kUndecided : Verdict::kStays;
}

Result<bool> Sieve::sift(int32_t partition, Offset end, const wire::BatchView& batch,
                         std::vector<uint8_t>* rest) {
  if (batch.is_control() || batch.base_offset() >= end || batch.record_count() == 0) return false;
  TRIBUTARY_ASSIGN(const auto plain, wire::Inflated::of(batch, {.limit = terms_.batch_limit,
                                                                .copies = wire::kCopiesToRewrite}));
  kept_.clear();
  wire::RecordIterator records(plain.bytes(), batch.record_count());
  while (const auto record = records.next()) {
    const link::FilteredRecord one{&*record,      wire::timestamp_of(batch, *record),
                                   partition,     batch.base_offset() + record->offset_delta,
                                   plain.bytes(), {terms_.catalog, selector_.topic}};
    const bool counts = one.offset < end && (selector_.scope.letters_of.empty() || is_meant_letter(*record));
    TRIBUTARY_ASSIGN(const Verdict verdict, counts ? judge(one) : Verdict::kStays);
    if (one.offset < end && ++tally_.searched % 4096 == 0) TRIBUTARY_TRY(check_awaited());
    if (verdict == Verdict::kUndecided && tally_.undecided++ == 0)
      tally_.first_undecided = {partition, one.offset};
    if (verdict != Verdict::kGoes) {
      kept_.push_back(*record);
      continue;
    }
    if (++tally_.found > kMostErasedRecords) return too_many(kMostErasedRecords, "records");
    on_found({partition, one.offset, formats::row_time(one.timestamp)});
  }
  if (!records.at_end())
    return fail(Errc::kCorruption, fmt::format("the batch at offset {} is malformed", batch.base_offset()));
  if (std::ssize(kept_) == batch.record_count()) return false;
  if (rest != nullptr) TRIBUTARY_TRY(wire::erase_from_batch(batch, kept_, *rest));
  return true;
}

Result<std::optional<bool>> Sieve::takes(const formats::RowContent& row) {
  if (reads_.headers || (reads_.value && !row.has_bytes_of_value))
    return has_erased_key(row.partition, row.offset, row.key) ? std::optional(true) : std::nullopt;
  const wire::RecordView record{.key = row.key, .value = row.value, .headers = {}};
  TRIBUTARY_ASSIGN(
      const Verdict verdict,
      judge({&record, row.timestamp, row.partition, row.offset, {}, {terms_.catalog, selector_.topic}}));
  if (verdict == Verdict::kStays) return false;
  // Only its headers tell whose dead letter it is.
  return verdict == Verdict::kGoes && selector_.scope.letters_of.empty() ? std::optional(true) : std::nullopt;
}

void add_tally(reports::ErasurePlace& place, const Sieve::Tally& tally) {
  place.searched += tally.searched;
  place.found += tally.found;
  if (tally.undecided > 0)
    place.give_up(
        fmt::format("the filter cannot read the values of {} records, such as offset {} of partition {}. "
                    "They stay; erase them by their key, or with contains()",
                    tally.undecided, tally.first_undecided.offset, tally.first_undecided.partition));
}

Status add_keys(std::vector<reports::ErasedKey>& keys, const std::vector<reports::ErasedKey>& more) {
  const auto key_of = [](const reports::ErasedKey& one) { return std::tie(one.partition, one.base64); };
  keys.append_range(more);
  std::ranges::sort(keys, [&](const auto& a, const auto& b) {
    return key_of(a) == key_of(b) ? a.last > b.last : key_of(a) < key_of(b);
  });
  keys.erase(std::ranges::unique(keys, {}, key_of).begin(), keys.end());
  return keys.size() <= kMostErasedKeys ? Status() : too_many(kMostErasedKeys, "keys of a compacted topic");
}

}  // namespace tributary::erasure
