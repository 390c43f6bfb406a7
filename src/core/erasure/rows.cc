// Hourly files keep their names, even if no row is left, so their counts and _SUCCESS files stay true.
#include <fmt/format.h>
#include <re2/re2.h>

#include "store_visit.h"
#include "tributary/archive/hourly_group.h"
#include "tributary/schema/columns.h"
#include "tributary/table/erasure.h"

namespace tributary::erasure {
namespace {

using reports::ErasurePlace;

constexpr size_t kLargestRowBlock = size_t{1} << 30;

// Judges the rows of the files in one place.
class RowSearch {
 public:
  RowSearch(StoreVisit& visit, ErasurePlace& place) : visit_(visit), place_(place) {}

  // `topic_id` is that of the topic which has written the file.
  formats::ErasesRow judge_of(const Uuid& topic_id) {
    return [this, topic_id](const formats::RowContent& row) { return judge(topic_id, row); };
  }

  // Returns how many rows `read` has found. It does not call `read` for a file that is known to have none.
  Result<int64_t> search(const std::string& key, const std::function<Status()>& read) {
    TRIBUTARY_TRY(visit_.sieve.check_awaited());
    const auto known = visit_.clean.find(std::hash<std::string>()(key));
    of_file_ = known != visit_.clean.end() ? known->second : Sieve::Tally();
    if (const Status seen = known == visit_.clean.end() ? read() : Status(); !seen) {
      TRIBUTARY_TRY(give_up_if_lasting(
          fail(seen.error().code, fmt::format("{}: {}", key, seen.error().message)), place_));
      return 0;
    }
    if (of_file_.found == 0) visit_.clean.emplace(std::hash<std::string>()(key), of_file_);
    add(tally_, of_file_);
    return of_file_.found;
  }

  // Rows that cannot be erased need no further round.
  Status note_erased(int64_t rows, const Status& erased) {
    (erased ? place_.erased : stuck_) += rows;
    return give_up_if_lasting(erased, place_);
  }

  void finish() {
    place_.searched = tally_.searched;
    place_.found = tally_.found - (visit_.terms.erases ? stuck_ : 0);
    if (tally_.undecided > 0)
      place_.give_up(fmt::format(
          "the filter cannot read {} rows whose records the archive no longer has, such as offset {} "
          "of partition {}. They stay; erase them by their key",
          tally_.undecided, tally_.first_undecided.offset, tally_.first_undecided.partition));
  }

 private:
  Result<bool> judge(const Uuid& topic_id, const formats::RowContent& row) {
    const std::optional<bool> archived = visit_.records.is_erased(row);
    if (archived != true && row.offset >= visit_.sieve.end_of(topic_id, row.partition)) return false;
    ++of_file_.searched;
    TRIBUTARY_ASSIGN(const std::optional<bool> by_columns, visit_.sieve.takes(row));
    const std::optional<bool> goes = by_columns ? by_columns : archived;
    if (!goes && of_file_.undecided++ == 0) of_file_.first_undecided = {row.partition, row.offset};
    of_file_.found += goes == true;
    return goes == true;
  }

  StoreVisit& visit_;
  ErasurePlace& place_;
  Sieve::Tally of_file_, tally_;
  int64_t stuck_ = 0;
};

// Tells the files of the present topic, and of those that are no copies, by the tag in their names
// (archive::file_tag()).
class FileOwners {
 public:
  explicit FileOwners(StoreVisit& visit) : visit_(visit), known_{visit.sieve.selector().topic_id} {
    for (const archive::HourlyTopic& topic : visit.namesakes | std::views::keys)
      if (!visit.sieve.takes_topic(topic.id)) known_.push_back(topic.id);
  }

  // Returns a zero ID for the file of any other topic, and null for what is no hourly file of this name.
  Result<std::optional<Uuid>> owner_of(const std::string& key) {
    static const re2::RE2 kName(R"(\.(\d{1,9})\.\d+\.\d+(?:\.([0-9a-f]{8}))?\.(?:avro|parquet))");
    const std::string name = key.substr(key.rfind('/') + 1);
    std::string tag;
    int32_t partition = 0;
    if (!name.starts_with(visit_.topic) ||
        !re2::RE2::FullMatch(name.substr(visit_.topic.size()), kName, &partition, &tag))
      return std::nullopt;
    if (tag.empty()) return known_.front();
    for (const Uuid& id : known_) {
      TRIBUTARY_ASSIGN(const Offset most, repeated_in(id, partition));
      if (static_cast<uint32_t>(std::stoul(tag, nullptr, 16)) - load_be<uint32_t>(id.bytes.data()) <= most)
        return id;
    }
    return Uuid();
  }

 private:
  Result<Offset> repeated_in(const Uuid& id, int32_t partition) {
    if (const auto known = repeated_.find({id, partition}); known != repeated_.end()) return known->second;
    TRIBUTARY_ASSIGN(const auto last, archive::last_decision(visit_.store, {visit_.terms.cluster_id,
                                                                            visit_.topic, id, partition}));
    return repeated_[{id, partition}] = last ? last->repeated : 0;
  }

  StoreVisit& visit_;
  std::vector<Uuid> known_;
  std::map<std::pair<Uuid, int32_t>, Offset> repeated_;
};

}  // namespace

Status visit_hourly_files(StoreVisit& visit, ErasurePlace& place, bool& exists) {
  const archive::HourlyTarget& target = visit.terms.target;
  for (const auto& [topic, folder] : visit.namesakes) {
    if (folder.is_hourly() && !target.is_in_bucket())
      place.give_up("they are in HDFS, where brokers cannot read them");
    if (archive::has_files_elsewhere(target, folder))
      place.give_up("some were written with another tributary.archive.hourly.prefix, or to HDFS");
  }
  std::vector<archive::Listing::Object> files;
  if (target.is_in_bucket())
    TRIBUTARY_TRY(archive::list_all(visit.store, {fmt::format("{}{}/", target.folder, visit.topic), "", ""},
                                    [&](const archive::Listing& part) { files.append_range(part.objects); }));
  exists = !files.empty() || place.state != ErasurePlace::kDone;
  RowSearch rows(visit, place);
  FileOwners owners(visit);
  for (const auto& [key, size] : files) {
    TRIBUTARY_ASSIGN(const std::optional<Uuid> owner, owners.owner_of(key));
    if (!owner && size > 0) place.give_up(fmt::format("{} was written by another program", key));
    if (!owner) continue;
    std::optional<std::vector<uint8_t>> rest;
    const auto file = [&]() -> Status {
      auto content = visit.store.get(key, 0, UINT64_MAX);
      if (!content)
        return fail(content.error().code == Errc::kCancelled ? Errc::kCancelled : Errc::kIo,
                    content.error().message);
      TRIBUTARY_ASSIGN(rest, formats::without_rows(*content, key, kLargestRowBlock, schema::read_file_head,
                                                   rows.judge_of(*owner)));
      return {};
    };
    // A writer that repeats its work replaces the file.
    TRIBUTARY_ASSIGN(const int64_t found, rows.search(fmt::format("{} ({} bytes)", key, size), file));
    if (found > 0 && visit.terms.erases)
      TRIBUTARY_TRY(rows.note_erased(found, visit.store.replace(key, *rest)));
  }
  rows.finish();
  return {};
}

Status visit_tables(StoreVisit& visit, ErasurePlace& place, bool& exists) {
  constexpr TimestampMs kAnyRetention = INT64_MAX / 2;  // the writer expires the snapshots
  table::RowEraser table({visit.store, visit.terms.cluster_id, visit.topic},
                         {visit.terms.random, visit.terms.now, kAnyRetention});
  const auto current = table.open();
  // Without tables, a bucket's policy need not allow their folder.
  const bool is_denied = !current && current.error().code == Errc::kInvalidArgument;
  if (!current)
    return is_denied ? give_up_if_lasting(tl::unexpected(current.error()), place)
                     : tl::unexpected(current.error());
  TRIBUTARY_ASSIGN(const auto others, table.other_files());
  exists = table.exists() || !others.empty();
  RowSearch rows(visit, place);
  for (const std::string& key : *current) {
    const formats::ErasesRow judge = rows.judge_of(table.topic_id());
    TRIBUTARY_ASSIGN(const int64_t found, rows.search(key, [&] { return table.read(key, judge); }));
    if (found > 0 && visit.terms.erases) TRIBUTARY_TRY(rows.note_erased(found, table.erase(key, judge)));
  }
  for (const std::string& key : others) {
    TRIBUTARY_ASSIGN(const int64_t found,
                     rows.search(key, [&] { return table.read(key, rows.judge_of({})); }));
    if (found > 0 && !table.exists()) return fail(Errc::kBusy, "the table is being dropped");
    if (found > 0)
      TRIBUTARY_TRY(rows.note_erased(
          found, fail(Errc::kUnsupported, fmt::format("{} belongs to a former table, which brokers do "
                                                      "not change; delete its folder",
                                                      key))));
  }
  rows.finish();
  if (!visit.terms.erases || !table.exists() || !visit.sieve.takes_topic(table.topic_id()) || place.found > 0)
    return {};
  return give_up_if_lasting(table.forget_history(), place);
}

}  // namespace tributary::erasure
