#include "tributary/archive/segment_object.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "tributary/archive/batch_times.h"
#include "tributary/archive/object_checks.h"
#include "tributary/base/parse_number.h"
#include "tributary/storage/stored_segment.h"
#include "tributary/wire/record_batch.h"

namespace tributary::archive {
namespace {

constexpr std::string_view kSuffix = ".log";
constexpr std::string_view kTxnIndexSuffix = ".txnindex";
constexpr std::string_view kSnapshotSuffix = ".snapshot";
constexpr std::string_view kDeleted = "deleted-";
constexpr std::string_view kEpochMark = "epoch-";
constexpr std::string_view kAbsentMark = "absent-";
constexpr std::string_view kAcceptedMark = "accepted-";
constexpr std::string_view kCompactedMark = "compacted-", kAcceptedSuffix = "-accepted";
constexpr std::string_view kDivergedMark = "diverged-";
constexpr std::string_view kEndMark = "end-";
constexpr std::string_view kGapMark = "gap-";
constexpr std::string_view kLostMark = "lost-";
constexpr std::string_view kOutdatedMark = "outdated-";
constexpr std::string_view kTieringMark = "tiering-";
constexpr std::string_view kTrimMark = "trimmed-";

// Takes the number in front of the next hyphen, or the rest.
template <typename Number>
std::optional<Number> take_number(std::string_view& text, int base = 10) {
  const std::string_view digits = text.substr(0, text.find('-'));
  text.remove_prefix(std::min(text.size(), digits.size() + 1));
  Number number{};
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), number, base);
  const bool whole = error == std::errc{} && end == digits.data() + digits.size();
  return whole && number >= 0 ? std::optional(number) : std::nullopt;
}

std::string with_suffix(std::string_view name, std::string_view suffix) {
  return std::string(name.substr(0, name.rfind('.'))).append(suffix);
}

void take_deletion(std::string_view numbers, std::set<Deletion>& deletions) {
  const auto until = take_number<Offset>(numbers);
  const auto epoch = take_number<int32_t>(numbers);
  if (until) deletions.insert({*until, epoch ? LeaderEpoch{*epoch} : kNewestEpoch});
}

void take_epoch(std::string_view numbers, SegmentListing& listing) {
  const auto epoch = take_number<int32_t>(numbers);
  const auto start = take_number<Offset>(numbers);
  const auto previous = take_number<int32_t>(numbers);
  if (epoch && start && previous && *previous < *epoch)
    listing.epochs.try_emplace(LeaderEpoch{*epoch}, EpochStart{*start, LeaderEpoch{*previous}});
}

void take_range(std::string_view numbers, std::set<OffsetRange>& ranges) {
  const auto from = take_number<Offset>(numbers);
  const auto until = take_number<Offset>(numbers);
  if (from && until && *from <= *until) ranges.insert({*from, *until});
}

void take_absence(std::string_view numbers, SegmentListing& listing) {
  const auto from = take_number<Offset>(numbers);
  const auto until = take_number<Offset>(numbers);
  const auto epoch = take_number<int32_t>(numbers);
  if (from && until && *from <= *until)
    listing.absent.insert({{*from, *until}, epoch ? LeaderEpoch{*epoch} : kNewestEpoch});
}

std::string epoch_suffix(LeaderEpoch epoch) {
  return epoch == kNewestEpoch ? "" : fmt::format("-{:010}", raw(epoch));
}

std::string absence_key(const PartitionAddress& address, const Absence& absence) {
  return fmt::format("{}{}{:020}-{:020}{}", address.prefix(), kAbsentMark, absence.offsets.from,
                     absence.offsets.until, epoch_suffix(absence.epoch));
}

std::string trim_key(const PartitionAddress& address, const Deletion& trim) {
  return fmt::format("{}{}{:020}{}", address.prefix(), kTrimMark, trim.until, epoch_suffix(trim.epoch));
}

void take_end(std::string_view numbers, SegmentListing& listing) {
  const auto offset = take_number<Offset>(numbers);
  const auto epoch = take_number<int32_t>(numbers);
  if (offset && epoch) listing.last_end = {*offset, LeaderEpoch{*epoch}};
}

void take_tiering(std::string_view numbers, SegmentListing& listing) {
  const auto epoch = take_number<int32_t>(numbers);
  const auto number = take_number<int32_t>(numbers);
  if (!epoch || !number || *number == INT32_MAX) return;
  const std::optional mark = TieringMark{LeaderEpoch{*epoch}, *number, take_number<Offset>(numbers)};
  listing.tiering = std::max(listing.tiering, mark);
}

void take_outdated(std::string_view stem, std::vector<SegmentObject>& objects) {
  const auto named = SegmentObject::parse(std::string(stem).append(kSuffix));
  if (!named) return;
  const auto same_first = std::ranges::equal_range(objects, named->first, {}, &SegmentObject::first);
  const auto found = std::ranges::find(same_first, named->unique, &SegmentObject::unique);
  if (found != same_first.end()) objects.erase(found);
}

std::string range_key(const PartitionAddress& address, std::string_view kind, const OffsetRange& range) {
  return fmt::format("{}{}{:020}-{:020}", address.prefix(), kind, range.from, range.until);
}

Status put_range(ObjectStore& store, const PartitionAddress& address, std::string_view kind,
                 const OffsetRange& range) {
  return store.put(range_key(address, kind, range), {});
}

}  // namespace

std::string to_string(const OffsetRange& range) {
  return fmt::format("offsets {} to {}", range.from, range.until - 1);
}

void SegmentListing::add(std::string_view name, uint64_t size) {
  if (auto object = SegmentObject::parse(name)) {
    object->size = size;
    objects.push_back(*object);
  } else if (!objects.empty() && name == objects.back().txn_index_name()) {
    objects.back().has_txn_index = true;
  } else if (name.starts_with(kDeleted)) {
    take_deletion(name.substr(kDeleted.size()), deletions);
  } else if (name.starts_with(kTrimMark)) {
    take_deletion(name.substr(kTrimMark.size()), trims);
  } else if (name.starts_with(kEpochMark)) {
    take_epoch(name.substr(kEpochMark.size()), *this);
  } else if (name.starts_with(kAbsentMark)) {
    take_absence(name.substr(kAbsentMark.size()), *this);
  } else if (name.starts_with(kAcceptedMark)) {
    take_range(name.substr(kAcceptedMark.size()), accepted);
  } else if (name.starts_with(kCompactedMark)) {
    const bool is_accepted = name.ends_with(kAcceptedSuffix);
    if (is_accepted) name.remove_suffix(kAcceptedSuffix.size());
    const auto offset = parse_number<Offset>(name.substr(std::min(kCompactedMark.size(), name.size())));
    if (offset) compacted[*offset] |= is_accepted;
  } else if (name.starts_with(kDivergedMark)) {
    if (!diverged) diverged = parse_number<Offset>(name.substr(kDivergedMark.size()));
  } else if (name.starts_with(kEndMark)) {
    take_end(name.substr(kEndMark.size()), *this);
  } else if (name.starts_with(kGapMark)) {
    had_gap = true;
  } else if (name.starts_with(kLostMark)) {
    take_range(name.substr(kLostMark.size()), lost);
    had_gap = true;
  } else if (name.starts_with(kOutdatedMark)) {
    take_outdated(name.substr(kOutdatedMark.size()), objects);
  } else if (name.starts_with(kTieringMark)) {
    take_tiering(name.substr(kTieringMark.size()), *this);
  }
}

std::string PartitionAddress::prefix() const {
  return fmt::format("{}/{}/{}/{}/", cluster_id, topic, topic_id.to_string(), partition);
}

std::string SegmentObject::name() const {
  return fmt::format("{:020}-{:020}-{:010}-{:013}-{:013}-{:016x}{}", first, next - 1, std::max(raw(epoch), 0),
                     earliest, latest, unique, kSuffix);
}

std::string SegmentObject::txn_index_name() const { return with_suffix(name(), kTxnIndexSuffix); }
std::string SegmentObject::snapshot_name() const { return with_suffix(name(), kSnapshotSuffix); }

std::optional<SegmentObject> SegmentObject::parse(std::string_view name) {
  std::string_view rest = name.substr(0, name.size() - std::min(name.size(), kSuffix.size()));
  const auto first = take_number<Offset>(rest), last = take_number<Offset>(rest);
  const auto epoch = take_number<int32_t>(rest);
  const auto earliest = take_number<TimestampMs>(rest), latest = take_number<TimestampMs>(rest);
  const auto unique = take_number<uint64_t>(rest, 16);
  if (!first || !last || !epoch || !earliest || !latest || !unique) return std::nullopt;
  if (*last < *first || *last == INT64_MAX) return std::nullopt;
  const SegmentObject object{*first, *last + 1, LeaderEpoch{*epoch}, *earliest, *latest, *unique, 0, false};
  return object.name() == name ? std::optional(object) : std::nullopt;
}

std::optional<SegmentObject> SegmentObject::of(std::string_view name) {
  const bool is_beside = name.ends_with(kTxnIndexSuffix) || name.ends_with(kSnapshotSuffix);
  return is_beside ? parse(with_suffix(name, kSuffix)) : parse(name);
}

Result<SegmentObject> describe(ByteView batches, Offset first, Offset next, uint64_t unique,
                               TimestampMs now) {
  SegmentObject object{first, next, kNoLeaderEpoch, INT64_MAX, 0, unique, 0, false};
  while (!batches.empty()) {
    TRIBUTARY_ASSIGN(const wire::BatchView batch, wire::BatchView::parse(batches));
    object.epoch = batch.leader_epoch();
    const bool has_times = batch.max_timestamp() >= 0;
    object.earliest =
        std::min(object.earliest, has_times ? std::max<TimestampMs>(min_timestamp(batch), 0) : now);
    object.latest = std::max(object.latest, has_times ? batch.max_timestamp() : now);
    batches = batches.subspan(batch.size());
  }
  object.earliest = std::min(object.earliest, object.latest);
  return object;
}

Result<SegmentListing> list_segments(ObjectStore& store, const PartitionAddress& address, Offset from) {
  const std::string prefix = address.prefix();
  SegmentListing listing;
  const auto take = [&](const Listing& part) {
    for (const Listing::Object& found : part.objects)
      listing.add(std::string_view(found.key).substr(prefix.size()), found.size);
  };
  TRIBUTARY_TRY(list_all(store, {prefix, fmt::format("{}{:020}", prefix, from), {}}, take));
  return listing;
}

// Letters sort behind digits.
Result<SegmentListing> list_marks(ObjectStore& store, const PartitionAddress& address) {
  return list_segments(store, address, INT64_MAX);
}

Status store_epochs(ObjectStore& store, const PartitionAddress& address, const Epochs& epochs) {
  for (const auto& [epoch, start] : epochs) {
    const std::string name =
        fmt::format("{}{:010}-{:020}-{:010}", kEpochMark, raw(epoch), start.offset, raw(start.previous));
    TRIBUTARY_TRY(store.put(address.prefix() + name, {}));
  }
  return {};
}

Result<std::optional<SegmentObject>> last_segment(ObjectStore& store, const PartitionAddress& address) {
  const std::string prefix = address.prefix();
  std::optional<SegmentObject> last;
  // Objects behind `last` begin at `low` or later, and below `high`.
  for (Offset low = 0, high = INT64_MAX, step = 0; low < high; step = std::min(step, (high - low) / 2)) {
    const Offset from = low + step;
    TRIBUTARY_ASSIGN(const Listing part, store.list({prefix, fmt::format("{}{:020}", prefix, from), ""}));
    std::optional<Offset> first;
    for (const Listing::Object& found : part.objects) {
      const auto object = SegmentObject::parse(std::string_view(found.key).substr(prefix.size()));
      if (!object) continue;
      last = object;
      first = first.value_or(object->first);
    }
    if (first && part.next.empty()) break;
    if (first) step = std::max(2 * step, last->first - *first);
    (first ? low : high) = first ? last->first + 1 : from;
  }
  return last;
}

Status delete_until(ObjectStore& store, const PartitionAddress& address, Offset until, LeaderEpoch epoch) {
  return store.put(fmt::format("{}{}{:020}{}", address.prefix(), kDeleted, until, epoch_suffix(epoch)), {});
}

Status mark_trimmed(ObjectStore& store, const PartitionAddress& address, const Deletion& trim) {
  return store.put(trim_key(address, trim), {});
}

Status remove_trim_mark(ObjectStore& store, const PartitionAddress& address, const Deletion& trim) {
  return store.remove(trim_key(address, trim));
}

Status mark_absent(ObjectStore& store, const PartitionAddress& address, const OffsetRange& offsets,
                   LeaderEpoch epoch) {
  return store.put(absence_key(address, {offsets, epoch}), {});
}

Status mark_compacted(ObjectStore& store, const PartitionAddress& address, Offset offset, bool is_accepted) {
  return store.put(fmt::format("{}{}{:020}{}", address.prefix(), kCompactedMark, offset,
                               is_accepted ? kAcceptedSuffix : ""),
                   {});
}

Status mark_diverged(ObjectStore& store, const PartitionAddress& address, Offset offset) {
  return store.put(fmt::format("{}{}{:020}", address.prefix(), kDivergedMark, offset), {});
}

Status mark_end(ObjectStore& store, const PartitionAddress& address, const LogEnd& end) {
  return store.put(
      fmt::format("{}{}{:020}{}", address.prefix(), kEndMark, end.offset, epoch_suffix(end.epoch)), {});
}

Status mark_gap(ObjectStore& store, const PartitionAddress& address, const OffsetRange& gap) {
  return put_range(store, address, kGapMark, gap);
}

Status mark_lost(ObjectStore& store, const PartitionAddress& address, const OffsetRange& offsets) {
  return put_range(store, address, kLostMark, offsets);
}

Status mark_outdated(ObjectStore& store, const PartitionAddress& address, const SegmentObject& object) {
  return store.put(fmt::format("{}{}{}", address.prefix(), kOutdatedMark, with_suffix(object.name(), "")),
                   {});
}

Status accept_gap(ObjectStore& store, const PartitionAddress& address, const OffsetRange& gap) {
  return put_range(store, address, kAcceptedMark, gap);
}

Status remove_marks_below(ObjectStore& store, const PartitionAddress& address, const Absence& expired) {
  TRIBUTARY_ASSIGN(const SegmentListing marks, list_marks(store, address));
  const Lineage lineage(marks.epochs, expired.epoch);
  const Offset start = expired.offsets.until;
  for (const Absence& absence : marks.absent) {
    const bool is_of_same_log = absence.offsets.until <= lineage.shared_with(absence.epoch).until;
    if (is_of_same_log && absence.offsets.until <= start && absence != expired)
      TRIBUTARY_TRY(store.remove(absence_key(address, absence)));
  }
  for (const OffsetRange& range : marks.lost)
    if (range.until <= start) TRIBUTARY_TRY(store.remove(range_key(address, kLostMark, range)));
  for (const OffsetRange& range : marks.accepted)
    if (range.until <= start) TRIBUTARY_TRY(store.remove(range_key(address, kAcceptedMark, range)));
  return {};
}

Status mark_tiering(ObjectStore& store, const PartitionAddress& address, const TieringMark& mark) {
  const std::string start = mark.start ? fmt::format("-{:020}", *mark.start) : "";
  return store.put(
      fmt::format("{}{}{:010}-{:010}{}", address.prefix(), kTieringMark, raw(mark.epoch), mark.number, start),
      {});
}

Result<std::vector<uint8_t>> read_batches(ObjectStore& store, const PartitionAddress& address,
                                          const SegmentObject& object, Offset from, Offset until,
                                          LastBatch last) {
  const bool keeps_last =
      last == LastBatch::kKept || object.folder;  // a restored log can begin within a batch
  const std::string key = object.key(address.prefix());
  TRIBUTARY_ASSIGN(std::vector<uint8_t> batches, store.get(key, 0, UINT64_MAX));
  size_t begin = 0, end = 0;
  Offset next = object.first;
  while (end < batches.size()) {
    const auto batch = wire::BatchView::parse(ByteView(batches).subspan(end));
    if (!batch || !batch->crc_matches())
      return fail(Errc::kCorruption, fmt::format("{} is corrupt at position {}", key, end));
    next = batch->next_offset();
    if (next > until && (!keeps_last || batch->base_offset() >= until)) break;
    end += batch->size();
    if (next <= from) begin = end;
  }
  if (next < until || until >= object.next) TRIBUTARY_TRY(check_length(key, object, batches));
  batches.resize(end);
  batches.erase(batches.begin(), batches.begin() + static_cast<ptrdiff_t>(begin));
  return batches;
}

Result<SegmentContent> read_segment(ObjectStore& store, const PartitionAddress& address,
                                    const SegmentObject& object, Offset from, Offset until, LastBatch last) {
  SegmentContent content;
  TRIBUTARY_ASSIGN(content.batches, read_batches(store, address, object, from, until, last));
  if (object.has_txn_index) {
    TRIBUTARY_ASSIGN(const auto txn_index, store.get(object.txn_index_key(address.prefix()), 0, UINT64_MAX));
    for (const auto& aborted : storage::decode_txn_index(txn_index)) {
      if (aborted.last_offset >= from && aborted.first_offset < until) content.aborted.push_back(aborted);
    }
  }
  TRIBUTARY_TRY(check_aborted(object.key(address.prefix()), content.batches, content.aborted));
  return content;
}

// Two logs with a record of the same offset and epoch have the same records up to there.
Offset first_unarchived(std::span<const SegmentObject> objects, const storage::Log& log) {
  Offset next = log.start_offset();
  for (const SegmentObject& object : objects) {
    if (object.next <= log.end_offset() && log.epoch_for_offset(object.next - 1) == object.epoch)
      next = std::max(next, object.next);
  }
  return next;
}

}  // namespace tributary::archive
