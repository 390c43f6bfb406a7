#include "same_records.h"

#include <algorithm>
#include <map>

#include "tributary/wire/batch_rewrite.h"
#include "tributary/wire/inflated.h"

namespace tributary::link {
namespace {

// The parts of a record that stay the same in a copy.
struct Content {
  TimestampMs timestamp;
  std::optional<ByteView> key, value;
  ByteView headers;
};

bool same(const std::optional<ByteView>& a, const std::optional<ByteView>& b) {
  if (!a || !b) return a.has_value() == b.has_value();
  return std::ranges::equal(*a, *b);
}
bool same(const Content& a, const Content& b) {
  return a.timestamp == b.timestamp && same(a.key, b.key) && same(a.value, b.value) &&
         std::ranges::equal(a.headers, b.headers);
}

// Returns the records by offset. The views point into `plain`.
Result<std::map<Offset, Content>> contents(const wire::BatchView& batch, ByteView plain) {
  std::map<Offset, Content> found;
  wire::RecordIterator records(plain, batch.record_count());
  while (const auto record = records.next()) {
    found[batch.base_offset() + record->offset_delta] = {batch.base_timestamp() + record->timestamp_delta,
                                                         record->key, record->value, record->headers};
  }
  if (!records.ok()) return fail(Errc::kCorruption, "a batch's records cannot be read");
  return found;
}

}  // namespace

Result<bool> may_be_the_same(const wire::BatchView& ours, const wire::BatchView& theirs,
                             size_t inflated_limit) {
  if (ours.base_offset() == theirs.base_offset() && ours.stored_crc() == theirs.stored_crc() &&
      ours.size() == theirs.size())
    return true;
  if (ours.is_control() != theirs.is_control() || ours.producer_id() != theirs.producer_id() ||
      ours.producer_epoch() != theirs.producer_epoch())
    return ours.last_offset() < theirs.base_offset() || theirs.last_offset() < ours.base_offset();
  const wire::InflateTerms terms{inflated_limit, wire::IfLarge::kOverdraw};
  TRIBUTARY_ASSIGN(const auto ours_plain, wire::Inflated::of(ours, terms));
  TRIBUTARY_ASSIGN(const auto theirs_plain, wire::Inflated::of(theirs, terms));
  TRIBUTARY_ASSIGN(const auto here, contents(ours, ours_plain.bytes()));
  TRIBUTARY_ASSIGN(const auto there, contents(theirs, theirs_plain.bytes()));
  return std::ranges::all_of(here, [&](const auto& one) {
    const auto other = there.find(one.first);
    return other == there.end() || same(one.second, other->second);
  });
}

bool is_comparable(const wire::BatchView& ours, const wire::BatchView& theirs) {
  return theirs.record_count() > 0 ||
         (wire::is_whole(theirs) && theirs.base_offset() == ours.base_offset() &&
          theirs.last_offset() == ours.last_offset() && theirs.max_timestamp() == ours.max_timestamp());
}

std::optional<Offset> first_record_offset(const wire::BatchView& batch, size_t inflated_limit) {
  const auto plain = wire::Inflated::of(batch, {inflated_limit, wire::IfLarge::kOverdraw});
  if (!plain) return std::nullopt;
  const auto record = wire::RecordIterator(plain->bytes(), batch.record_count()).next();
  return record ? std::optional(batch.base_offset() + record->offset_delta) : std::nullopt;
}

}  // namespace tributary::link
