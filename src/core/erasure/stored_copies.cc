#include <fmt/format.h>

#include "store_visit.h"
#include "tributary/table/place.h"

namespace tributary::erasure {
namespace {

using reports::ErasurePlace;

// An old version may be the last copy of an object that somebody has deleted by mistake. So only those are
// deleted whose object exists, or that the brokers have given up themselves.
Result<bool> is_superseded(StoreVisit& visit, const std::string& key) {
  if (visit.outdated.contains(key) || key.starts_with(table::kTablesFolder)) return true;
  const auto current = visit.store.get(key, 0, 1);
  if (!current && current.error().code != Errc::kNotFound) return tl::unexpected(current.error());
  return current.has_value();
}

Result<std::vector<std::string>> list_old_records(StoreVisit& visit) {
  const StoreTerms& terms = visit.terms;
  TRIBUTARY_ASSIGN(auto keys,
                   visit.store.list_old_versions(fmt::format("{}/{}/", terms.cluster_id, visit.topic)));
  std::erase_if(keys, [](const std::string& key) { return !key.ends_with(".log"); });
  for (const std::string& folder : {fmt::format("{}{}/", terms.target.folder, visit.topic),
                                    table::Place{visit.store, terms.cluster_id, visit.topic}.folder()}) {
    TRIBUTARY_ASSIGN(const auto more, visit.store.list_old_versions(folder));
    std::ranges::copy_if(more, std::back_inserter(keys), [](const std::string& key) {
      return key.ends_with(".parquet") || key.ends_with(".avro") || key.contains("/runs/");
    });
  }
  return keys;
}

Status visit_old_versions(StoreVisit& visit, ErasurePlace& place, bool& exists) {
  TRIBUTARY_ASSIGN(auto keys, list_old_records(visit));
  exists = !keys.empty();
  if (!exists) return {};
  for (const std::string& key : keys) {
    TRIBUTARY_TRY(visit.sieve.check_awaited());
    TRIBUTARY_ASSIGN(const bool may_go, is_superseded(visit, key));
    if (!may_go)
      place.give_up(
          fmt::format("the bucket keeps versions of deleted objects, such as {}; delete them", key));
    if (!may_go || !visit.terms.erases) continue;
    TRIBUTARY_TRY(give_up_if_lasting(visit.store.remove_old_versions(key), place));
  }
  if (!visit.terms.erases || place.state != ErasurePlace::kDone) return {};
  TRIBUTARY_ASSIGN(keys, list_old_records(visit));
  if (!keys.empty())
    place.hold(
        fmt::format("the bucket still keeps versions of {} objects, such as {}", keys.size(), keys[0]));
  return {};
}

}  // namespace

Status give_up_if_lasting(const Status& status, ErasurePlace& place) {
  if (status || (status.error().code != Errc::kInvalidArgument && status.error().code != Errc::kCorruption &&
                 status.error().code != Errc::kUnsupported))
    return status;
  place.give_up(status.error().message);
  return {};
}

void add(Sieve::Tally& sum, const Sieve::Tally& part) {
  if (sum.undecided == 0) sum.first_undecided = part.first_undecided;
  sum.searched += part.searched;
  sum.found += part.found;
  sum.undecided += part.undecided;
}

void ArchivedRecords::add_object(int32_t partition, const archive::SegmentObject& object) {
  spans_[partition].push_back({object.first, object.next, object.earliest, object.latest});
}

void ArchivedRecords::seal() {
  for (auto& [partition, spans] : spans_) {
    std::ranges::sort(spans, {}, &Span::first);
    for (Offset reach = 0; Span& span : spans) span.reach = reach = std::max(reach, span.next);
  }
}

std::optional<bool> ArchivedRecords::is_erased(const formats::RowPlace& place) const {
  if (erased_.contains({place.partition, place.offset, place.timestamp})) return true;
  const auto found = spans_.find(place.partition);
  if (found == spans_.end()) return std::nullopt;
  const std::vector<Span>& spans = found->second;
  for (auto at = std::ranges::upper_bound(spans, place.offset, {}, &Span::first);
       at != spans.begin() && (--at)->reach > place.offset;) {
    const bool has_time =
        place.timestamp < 0 || (at->earliest <= place.timestamp && place.timestamp <= at->latest);
    if (place.offset < at->next && has_time) return false;
  }
  return std::nullopt;
}

Result<std::vector<ErasurePlace>> visit_stored_copies(Sieve& sieve, const StoreTerms& terms,
                                                      CleanObjects& clean) {
  StoreVisit visit{sieve, terms, clean};
  std::vector<ErasurePlace> places;
  bool has_segments = false;
  const auto add_place = [&](const char* name, const auto& look) -> Status {
    ErasurePlace place{name};
    bool exists = true;
    Status seen = look(visit, place, exists);
    if (!seen && (seen.error().code == Errc::kCancelled || seen.error().code == Errc::kTooLarge)) return seen;
    if (!seen) place.hold(seen.error().message);
    if (exists || !seen) places.push_back(std::move(place));
    return {};
  };
  TRIBUTARY_TRY(add_place("archive", [&](StoreVisit& own, ErasurePlace& place, bool& exists) {
    return visit_segments(own, place).map([&] { has_segments = true, exists = !own.namesakes.empty(); });
  }));
  if (!has_segments) return places;
  visit.records.seal();
  TRIBUTARY_TRY(add_place("hourly files", visit_hourly_files));
  TRIBUTARY_TRY(add_place("table", visit_tables));
  TRIBUTARY_TRY(add_place("old object versions", visit_old_versions));
  return places;
}

}  // namespace tributary::erasure
