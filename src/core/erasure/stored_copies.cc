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

Result<std::vector<ErasurePlace>> visit_places(StoreVisit& visit, bool has_own_files) {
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
  if (has_own_files) TRIBUTARY_TRY(add_place("hourly files", visit_hourly_files));
  TRIBUTARY_TRY(add_place("table", visit_tables));
  TRIBUTARY_TRY(add_place("old object versions", visit_old_versions));
  return places;
}

// These objects are only searched: their topic is not part of the erasure, and their cluster may still run.
// But consumers and restores here can get their records.
Result<std::vector<ErasurePlace>> search_origins(StoreVisit& own) {
  std::vector<std::pair<std::string, std::string>> origins(std::from_range, own.origins);
  for (const std::string& cluster : own.terms.former_clusters)
    if (!own.terms.erasing_clusters.contains(cluster)) origins.emplace_back(cluster, own.topic);
  std::set<std::pair<std::string, std::string>> seen{{own.terms.cluster_id, own.topic}};
  for (const std::string& topic : own.terms.topics) seen.emplace(own.terms.cluster_id, topic);
  own.sieve.notes_keys = false;
  std::vector<ErasurePlace> places;
  for (size_t next = 0; next < origins.size(); ++next) {
    const auto [cluster, topic] = origins[next];
    const bool is_erased_there =
        own.terms.erasing_clusters.contains(cluster) && std::ranges::contains(own.terms.names, topic);
    if (is_erased_there || !seen.emplace(cluster, topic).second) continue;
    archive::HourlyTarget target = own.terms.target;
    if (target.folder == archive::default_hourly_prefix(own.terms.cluster_id))
      target.folder = archive::default_hourly_prefix(cluster);
    const StoreTerms terms{target, cluster, false, {}, own.terms.random, own.terms.now};
    StoreVisit visit{own.sieve, terms, own.clean, topic, true};
    TRIBUTARY_ASSIGN(auto found,
                     visit_places(visit, target.folder != own.terms.target.folder || topic != own.topic));
    origins.append_range(visit.origins);
    for (ErasurePlace& place : found) {
      const std::string folder = place.name == "hourly files"
                                     ? target.folder
                                     : fmt::format("{}{}/", place.name == "table" ? "tables/" : "", cluster);
      place.name = fmt::format("{} of {}/{}", place.name, cluster, topic);
      if (place.found > 0)
        place.give_up(fmt::format(
            "this cluster has restored topics from that archive, and {} records match there. Erase the topic "
            "{} in that cluster. If the cluster is gone, delete the folder {}{}/ in {}, unless a tiered "
            "topic "
            "needs it. Then repeat the erasure with --force",
            place.found, topic, folder, topic, own.store.name()));
      if (own.terms.erases) place.found = 0;
      places.push_back(std::move(place));
    }
  }
  return places;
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
  TRIBUTARY_ASSIGN(auto places, visit_places(visit, true));
  TRIBUTARY_ASSIGN(const auto others, search_origins(visit));
  places.append_range(others);
  return places;
}

}  // namespace tributary::erasure
