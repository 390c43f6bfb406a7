#include "tributary/archive/hourly_group.h"

#include <fmt/format.h>

#include <re2/re2.h>

#include <algorithm>

#include "tributary/archive/aborted_transactions.h"
#include "tributary/archive/object_checks.h"
#include "tributary/base/parse_number.h"
#include "tributary/wire/record_batch.h"

namespace tributary::archive {
namespace {

constexpr std::string_view kDone = ".done";

std::string key_of(const PartitionAddress& address, Offset from, Offset repeated) {
  return fmt::format("{}{:019}", decisions_folder(address), INT64_MAX - from - repeated);
}

Result<HourlyDecision> read_decision(ObjectStore& store, const std::string& key) {
  TRIBUTARY_ASSIGN(const auto content, store.get(key, 0, 100));
  // Older versions did not store the epoch.
  static const re2::RE2 kNumbers(R"((\d+) (\d+) (\d+)(?: (\d+))?( inherited)?)");
  HourlyDecision decision;
  std::string epoch, inherited;
  if (!re2::RE2::FullMatch(std::string(as_text(content)), kNumbers, &decision.from, &decision.until,
                           &decision.list_from, &epoch, &inherited) ||
      decision.until <= decision.from || decision.list_from > decision.from)
    return fail(Errc::kCorruption,
                fmt::format("{} does not contain a valid offset range for hourly files", key));
  if (const auto number = parse_number<int32_t>(epoch)) decision.epoch = LeaderEpoch{*number};
  decision.is_inherited = decision.is_done = !inherited.empty();
  const auto place = parse_number<Offset>(std::string_view(key).substr(key.rfind('/') + 1));
  decision.repeated = INT64_MAX - place.value_or(INT64_MAX) - decision.from;
  return decision;
}

// Visits the decisions from the last one back, until `goes_on` returns false.
Status walk_back(ObjectStore& store, const PartitionAddress& address,
                 const std::function<bool(const HourlyDecision&)>& goes_on, std::string after = {}) {
  ListRequest request{decisions_folder(address), std::move(after), ""};
  do {
    TRIBUTARY_ASSIGN(Listing part, store.list(request));
    for (const Listing::Object& object : part.objects) {
      if (object.key.ends_with(kDone)) continue;
      TRIBUTARY_ASSIGN(const HourlyDecision decision, read_decision(store, object.key));
      if (!goes_on(decision)) return {};
    }
    request.after = std::move(part.next);
  } while (!request.after.empty());
  return {};
}

// Returns up to where files have the records of the leader's log. That log may have had files before another
// one replaced it, so this looks through the decisions back to `fork`, the last epoch that both logs have.
Result<Offset> end_of_files(ObjectStore& store, const PartitionAddress& address, const Lineage& lineage,
                            LeaderEpoch fork) {
  Offset end = 0;
  TRIBUTARY_TRY(walk_back(store, address, [&](const HourlyDecision& decision) {
    if (decision.epoch == kNewestEpoch) return false;
    end = std::max(end, std::min(decision.until, lineage.shared_with(decision.epoch).until));
    return decision.epoch > fork;
  }));
  return end;
}

// Without a lineage, only the records tell that a later leader has written them.
Result<Offset> first_of_later_leader(ObjectStore& store, const PartitionAddress& address,
                                     const Timeline& timeline, const HourlyPosition& position) {
  for (const Piece& piece : timeline.pieces()) {
    if (piece.from >= position.next) break;
    if (piece.object.epoch <= position.epoch) continue;
    TRIBUTARY_ASSIGN(const SegmentContent content, read_segment(store, address, piece.object, piece.from,
                                                                std::min(piece.until, position.next)));
    // The object can begin with records that were stored before the election.
    for (ByteView rest = content.batches; !rest.empty();) {
      const auto batch = wire::BatchView::parse(rest);
      if (batch->leader_epoch() > position.epoch) return batch->base_offset();
      rest = rest.subspan(batch->size());
    }
  }
  return position.next;
}

void move_to(HourlyPosition& position, Offset next) {
  position.repeated += position.next - next;
  position.next = next;
}

}  // namespace

Result<HourlyListing> list_waiting(ObjectStore& store, const PartitionAddress& address, Offset first_new,
                                   HourlyPosition& position) {
  const Offset list_from = std::min(position.list_from, first_new);
  TRIBUTARY_ASSIGN(SegmentListing stored, list_segments(store, address, list_from));
  const Lineage lineage(stored.epochs);
  if (const auto shared = lineage.shared_with(position.epoch); shared.until <= position.next) {
    TRIBUTARY_ASSIGN(const Offset end, end_of_files(store, address, lineage, shared.epoch));
    const bool has_forked = shared.until < position.next || end > position.next;
    move_to(position, std::max(end, shared.until));
    position.epoch = lineage.leader();
    if (has_forked) position.list_from = 0;  // the objects of the new log can begin anywhere
    if (position.list_from < list_from) return list_waiting(store, address, first_new, position);
  }
  Timeline timeline = Timeline::of(stored);
  TRIBUTARY_ASSIGN(const Offset next, first_of_later_leader(store, address, timeline, position));
  move_to(position, next);
  return HourlyListing{list_from, std::move(stored), std::move(timeline)};
}

std::optional<HourlyGroup> next_group(const Timeline& timeline, const HourlyPosition& position,
                                      Offset limit) {
  const Offset from = position.next;
  const Piece* piece = timeline.find(from);
  const auto is_usable = [&] { return piece != nullptr && std::max(piece->from, from) < limit; };
  if (!is_usable()) return std::nullopt;
  HourlyGroup group{from, from, std::min(from, piece->object.first), timeline.leader(), position.repeated};
  for (uint64_t bytes = 0; is_usable() && !group.is_full; piece = timeline.find(piece->until)) {
    // Another leader may still fill a hole. Files that are written again must come out the same, so the hole
    // is a group of its own.
    if (piece->from > group.until) {
      if (group.until == from) group.until = piece->from;
      group.is_full = true;
      break;
    }
    group.until = piece->until;
    bytes += piece->object.size;
    group.is_full = bytes >= kHourlyGroupBytes;
  }
  return group;
}

Result<HourlyDecision> decide(ObjectStore& store, const PartitionAddress& address, const HourlyGroup& group) {
  const std::string key = key_of(address, group.from, group.repeated);
  const Status stored =
      store.put_new(key, as_bytes(fmt::format("{} {} {} {}{}", group.from, group.until, group.list_from,
                                              raw(group.epoch), group.is_inherited ? " inherited" : "")));
  if (stored)
    return HourlyDecision{group.from,     group.until,        group.list_from,   group.epoch,
                          group.repeated, group.is_inherited, group.is_inherited};
  if (stored.error().code != Errc::kExists) return tl::unexpected<Error>(stored.error());
  return read_decision(store, key);
}

Status decide_style(ObjectStore& store, const PartitionAddress& address, const HourlyDecision& decision,
                    HourlyOptions& options) {
  const std::string key = key_of(address, decision.from, decision.repeated) + std::string(kStyleSuffix);
  const std::string own =
      fmt::format("{} {} {}", options.format == formats::FileFormat::kAvro ? "avro" : "parquet",
                  options.layout == HourlyLayout::kCamus ? "camus" : "hive", options.zone.name());
  const Status stored = store.put_new(key, as_bytes(own));
  if (stored || stored.error().code != Errc::kExists) return stored;
  TRIBUTARY_ASSIGN(const auto content, store.get(key, 0, 300));
  static const re2::RE2 kStyle(R"((avro|parquet) (camus|hive) (.+))");
  std::string format, layout, zone;
  if (!re2::RE2::FullMatch(std::string(as_text(content)), kStyle, &format, &layout, &zone))
    return fail(Errc::kCorruption,
                fmt::format("{} does not name a format, layout and time zone; delete it", key));
  options.format = format == "avro" ? formats::FileFormat::kAvro : formats::FileFormat::kParquet;
  options.layout = layout == "camus" ? HourlyLayout::kCamus : HourlyLayout::kHive;
  TRIBUTARY_ASSIGN(options.zone, load_zone(zone));
  return {};
}

Result<SegmentContent> read_group(ObjectStore& store, const PartitionAddress& address,
                                  const Timeline& timeline, const HourlyDecision& decision) {
  SegmentContent all;
  for (const Piece* piece = timeline.find(decision.from); piece != nullptr && piece->from < decision.until;
       piece = timeline.find(piece->until)) {
    const Piece read{piece->object, std::max(piece->from, decision.from),
                     std::min(piece->until, decision.until)};
    const LastBatch last = read.until == decision.until ? LastBatch::kKept : LastBatch::kOmittedIfCut;
    TRIBUTARY_ASSIGN(auto part, read_segment(store, address, read.object, read.from, read.until, last));
    if (!piece->object.has_txn_index && piece->until <= decision.until)  // it may be lost
      TRIBUTARY_TRY(check_txn_index(store, address.prefix(), timeline, *piece, part.batches, {}));
    TRIBUTARY_ASSIGN(const auto aborted,
                     find_aborted(store, address, timeline, read, part.batches, part.aborted));
    if (all.batches.empty()) all.batches.swap(part.batches);
    all.batches.insert(all.batches.end(), part.batches.begin(), part.batches.end());
    all.aborted.insert(all.aborted.end(), aborted.begin(), aborted.end());
  }
  return all;
}

std::string decisions_folder(const PartitionAddress& address) {
  return fmt::format("{}/{}/{}/hourly-{}/", address.cluster_id, address.topic, address.topic_id.to_string(),
                     address.partition);
}

std::string FilesNote::text() const {
  std::string text = fmt::format("files-{}-{}-{:08x}-{}", from, until, tag, count);
  for (const Hour hour : hours)
    text += fmt::format("-{:04}{:02}{:02}{:02}", hour.year(), hour.month(), hour.day(), hour.hour());
  return text;
}

std::optional<FilesNote> FilesNote::parse(std::string_view key) {
  static const re2::RE2 kName(
      R"(.*\d\.files-(\d{1,18})-(\d{1,18})-([0-9a-f]{8})-(\d{1,9})((?:-\d{10})*)\.done)");
  static const re2::RE2 kHour(R"(-(\d{4})(\d\d)(\d\d)(\d\d))");
  FilesNote note;
  re2::StringPiece hours;
  if (!re2::RE2::FullMatch({key.data(), key.size()}, kName, &note.from, &note.until, re2::RE2::Hex(&note.tag),
                           &note.count, &hours))
    return std::nullopt;
  int year = 0, month = 0, day = 0, hour = 0;
  while (re2::RE2::Consume(&hours, kHour, &year, &month, &day, &hour))
    note.hours.emplace(year, month, day, hour);
  return note;
}

Status note_files(ObjectStore& store, const PartitionAddress& address, const HourlyDecision& decision,
                  size_t count, const std::set<Hour>& hours) {
  if (count == 0) return {};
  FilesNote note{decision.from, decision.until,
                 load_be<uint32_t>(address.topic_id.bytes.data()) + static_cast<uint32_t>(decision.repeated),
                 count};
  for (const Hour hour : hours) {
    if (note.hours.size() < FilesNote::kMostHours && hour.year() >= 0 && hour.year() <= 9999)
      note.hours.insert(hour);
  }
  return store.put(
      fmt::format("{}.{}{}", key_of(address, decision.from, decision.repeated), note.text(), kDone), {});
}

Status set_done(ObjectStore& store, const PartitionAddress& address, const HourlyDecision& decision) {
  return store.put(key_of(address, decision.from, decision.repeated) + std::string(kDone), {});
}

Result<std::optional<HourlyDecision>> last_decision(ObjectStore& store, const PartitionAddress& address) {
  TRIBUTARY_ASSIGN(const Listing newest, store.list({decisions_folder(address), "", ""}));
  if (newest.objects.empty()) return std::nullopt;
  const std::string& key = newest.objects[0].key;
  // Without its decision, a note that the files are done cannot say how far they reach.
  if (key.ends_with(kDone))
    return fail(Errc::kCorruption, fmt::format("the object that belongs to the marker {} is missing; restore "
                                               "the object, or delete the marker too",
                                               key));
  TRIBUTARY_ASSIGN(HourlyDecision decision, read_decision(store, key));
  if (newest.objects.size() > 1 && newest.objects[1].key == key + std::string(kDone)) decision.is_done = true;
  return decision;
}

Result<std::vector<HourlyDecision>> decisions_with(ObjectStore& store, const PartitionAddress& address,
                                                   Offset offset) {
  std::vector<HourlyDecision> found;
  TRIBUTARY_ASSIGN(const auto last, last_decision(store, address));
  if (!last) return found;
  const auto take = [&](const HourlyDecision& decision) {
    if (!decision.is_inherited && decision.from <= offset && offset < decision.until)
      found.push_back(decision);
    return decision.from > offset || decision.repeated > 0;
  };
  TRIBUTARY_TRY(walk_back(store, address, take, key_of(address, offset + 1, last->repeated)));
  return found;
}

Result<std::optional<HourlyDecision>> last_own_decision(ObjectStore& store, const PartitionAddress& address) {
  std::optional<HourlyDecision> last;
  TRIBUTARY_TRY(walk_back(store, address, [&last](const HourlyDecision& decision) {
    if (!decision.is_inherited) last = decision;
    return !last;
  }));
  return last;
}

}  // namespace tributary::archive
