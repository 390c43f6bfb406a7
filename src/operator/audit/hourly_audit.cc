// Compares the logs of a cluster with its hourly files. A row counts for a record if it has its partition,
// offset and timestamp: earlier topics of the same name can have other rows at the same offsets. So can
// a log that was cut. Its rows are no doubles, but they count for records that came again and got no new row.
#include "hourly_listing.h"
#include "ledger.h"
#include "log_reader.h"
#include "stages.h"
#include "tributary/base/time_text.h"
#include "tributary/formats/row_writer.h"
#include "tributary/ops/archives.h"

namespace tributary::audit {
namespace {

constexpr TimestampMs kOverdueMs = 3 * archive::kMsPerHour;  // as in the alert HourlyFilesBehind
constexpr int kHoursOfZones = 26;                            // the time zone may have been changed
constexpr size_t kMostStrangers = 100;  // files with other names that the quick form reads

struct Filed {
  Offset until = 0;
  LeaderEpoch epoch{};                     // records of later leaders have replaced those in the files
  std::vector<std::string> earlier_notes;  // the folders of the topics that this one was restored from
};

bool overlaps_any(const archive::FilesNote& note, std::span<const Range> ranges) {
  return std::ranges::any_of(ranges,
                             [&](Range range) { return !range.within({note.from, note.until}).empty(); });
}

bool is_of_group(const HourlyFile& file, const archive::FilesNote& note) {
  return file.tag == note.tag && overlaps_any(note, {&file.offsets, 1});
}

struct HourlyPlace {
  Side side;
  const Scope& scope;
  Audit& audit;
  archive::TimeZone zone = {};
  std::string folder = {};
  ops::ArchiveStatus status = {};

  void report(Kind kind, const Subject& subject, Range offsets, std::string reason) {
    audit.findings.push_back({kind, Stage::kHourly, subject, offsets, std::move(reason)});
  }
};

class FilesOfPartition {
 public:
  FilesOfPartition(HourlyPlace& place, Subject subject, const Log& log, Filed filed,
                   std::vector<HourlyFile> files)
      : place_(place),
        subject_(std::move(subject)),
        log_(log),
        filed_(std::move(filed)),
        files_(std::move(files)) {
    find_cuts(files_, subject_.topic_id);
    std::ranges::sort(files_, {},
                      [](const HourlyFile& file) { return std::pair(file.hour, file.offsets.from); });
  }

  void check();

 private:
  Range judged() const { return log_.span.within({0, filed_.until}); }
  std::span<const HourlyFile> files_of(const Log::Hour& hour) const;
  Result<bool> compare(Range range, bool counts);
  Status examine(Range range, bool is_overlap);
  Status check_names();
  Result<std::vector<archive::FilesNote>> list_notes(Range range);
  std::vector<Range> found_since(size_t first_finding) const;
  bool has_file(const archive::FilesNote& note, archive::Hour hour) const;
  int64_t count_files(const archive::FilesNote& note) const;
  bool has_all_files(const archive::FilesNote& note) const;
  Status check_group(Range range);
  Status check_notes(size_t first_finding);
  bool has_rows_in_scope(const archive::FilesNote& note) const;
  Status check_late_groups();
  int64_t count_missing_files(const archive::FilesNote& note) const;
  Status count_removed_files(size_t first_finding);
  void check_rest();

  HourlyPlace& place_;
  const Subject subject_;
  const Log& log_;
  const Filed filed_;
  std::vector<HourlyFile> files_;
  std::vector<Tally> tallies_;
};

std::span<const HourlyFile> FilesOfPartition::files_of(const Log::Hour& hour) const {
  return std::ranges::equal_range(files_, archive::hour_of(hour.time, place_.zone), {}, &HourlyFile::hour);
}

// Returns whether all is well.
Result<bool> FilesOfPartition::compare(Range range, bool counts) {
  const size_t known = place_.audit.findings.size();
  Ledger ledger(range);
  std::vector<TimestampMs> times(static_cast<size_t>(range.size()));
  RecordReader reader(place_.side, {subject_.topic, subject_.partition}, log_.stable);
  TRIBUTARY_TRY(reader.for_each(range, [&](const Record& record) -> Status {
    if (record.time < place_.scope.from.value_or(INT64_MIN) || record.epoch > filed_.epoch) return {};
    if (record.offset >= log_.span.until && record.time >= place_.scope.until.value_or(INT64_MAX)) return {};
    ledger.owe(record.offset, Debt::kNoRow);
    times[static_cast<size_t>(record.offset - range.from)] = record.time;
    return {};
  }));
  std::vector<Offset> cut_rows;
  for (const HourlyFile& file : files_) {
    const Range part = file.offsets.within(range);
    if (part.empty()) continue;
    const auto take_row = [&](Offset offset, TimestampMs time) {
      if (!ledger.is_record(offset)) return;
      if (formats::row_time(times[static_cast<size_t>(offset - range.from)]) != formats::row_time(time))
        return;
      offset < file.cut_at ? ledger.see(offset) : cut_rows.push_back(offset);
    };
    TRIBUTARY_ASSIGN(const FileContent content, read_hourly_file(place_.side, file, part, take_row));
    if (content.damage.empty()) continue;
    ledger.forgive(part);
    place_.report(Kind::kUnchecked, subject_, part,
                  fmt::format("{} cannot be read: {}", file.key, content.damage));
  }
  for (const Offset offset : cut_rows) {
    if (!ledger.is_seen(offset)) ledger.see(offset);
  }
  std::ranges::move(ledger.findings(subject_, Stage::kHourly,
                                    "the hourly files have more than one row for each of these records"),
                    std::back_inserter(place_.audit.findings));
  for (Tally& tally : tallies_) {
    if (counts) ledger.add_to(tally);
  }
  return place_.audit.findings.size() == known;
}

// Reads the beginning of a suspicious range. If that is well, files of other hours have the rest, or it has
// the rows of another topic.
Status FilesOfPartition::examine(Range range, bool is_overlap) {
  constexpr Offset kGlance = 1'000;
  std::vector<Range> named(files_.size());
  std::ranges::transform(files_, named.begin(), &HourlyFile::offsets);
  if (range.size() > kGlance && without(range, named).empty()) {
    std::vector<Finding>& findings = place_.audit.findings;
    const auto known = std::ssize(findings);
    TRIBUTARY_ASSIGN(const bool begins_well, compare({range.from, range.from + kGlance}, false));
    if (begins_well) return {};
    findings.erase(findings.begin() + known, findings.end());
  }
  const Range first = range.within({0, range.from + kQuickOffsets}), rest{first.until, range.until};
  TRIBUTARY_ASSIGN(const bool is_well, compare(first, false));
  const std::vector<Range> bare = without(rest, std::move(named));
  if (rest.empty() || (is_well && bare.empty())) return {};
  if (!is_well && !is_overlap && bare == std::vector{rest}) {
    place_.audit.findings.push_back(finding_of(Debt::kNoRow, subject_, rest));
  } else {
    place_.report(Kind::kUnchecked, subject_, rest,
                  "the file names do not match these offsets; --deep lists the records");
  }
  return {};
}

// The name of a file has the offsets of its group. The files of an hour must cover its offsets, each once.
Status FilesOfPartition::check_names() {
  std::vector<Range> overlaps;
  Offset end = 0;
  for (size_t i = 0; i < files_.size(); ++i) {
    if (i > 0 && files_[i].hour != files_[i - 1].hour) end = 0;
    overlaps.push_back(files_[i].offsets.within({0, end}));
    end = std::max(end, files_[i].offsets.until);
  }
  const std::vector<Range> single = without(judged(), std::move(overlaps));
  const std::vector<Range> twice = without(judged(), single);
  for (const Range& range : twice) TRIBUTARY_TRY(examine(range, true));
  for (const Log::Hour& hour : log_.hours) {
    std::vector<Range> known = twice;
    for (const HourlyFile& file : files_of(hour)) known.push_back(file.offsets);
    for (const Range& range : without(hour.offsets.within(judged()), std::move(known)))
      TRIBUTARY_TRY(examine(range, false));
  }
  return {};
}

// Restored records keep the files of the topic that has exported them, so their notes are that topic's.
Result<std::vector<archive::FilesNote>> FilesOfPartition::list_notes(Range range) {
  const std::string own_folder =
      archive::decisions_folder({subject_.cluster_id, subject_.topic, subject_.topic_id, subject_.partition});
  TRIBUTARY_ASSIGN(auto notes, list_file_notes(place_.side, own_folder, range.from));
  // The files of a group that was written during the audit are not in the listing.
  std::erase_if(notes, [this](const archive::FilesNote& note) { return note.from >= filed_.until; });
  std::vector<Range> own;
  own.reserve(notes.size());
  for (const archive::FilesNote& note : notes) own.push_back({note.from, note.until});
  const std::vector<Range> rest = without(range, std::move(own));
  for (const std::string& folder : filed_.earlier_notes) {
    if (rest.empty()) break;
    TRIBUTARY_ASSIGN(const auto earlier, list_file_notes(place_.side, folder, rest.front().from));
    std::ranges::copy_if(earlier, std::back_inserter(notes),
                         [&](const auto& note) { return overlaps_any(note, rest); });
  }
  std::ranges::sort(notes, {}, &archive::FilesNote::from);
  return notes;
}

std::vector<Range> FilesOfPartition::found_since(size_t first_finding) const {
  std::vector<Range> ranges;
  for (const Finding& finding : std::span(place_.audit.findings).subspan(first_finding))
    ranges.push_back(finding.offsets);
  return ranges;
}

bool FilesOfPartition::has_file(const archive::FilesNote& note, archive::Hour hour) const {
  return std::ranges::any_of(std::ranges::equal_range(files_, hour, {}, &HourlyFile::hour),
                             [&](const HourlyFile& file) { return is_of_group(file, note); });
}

int64_t FilesOfPartition::count_files(const archive::FilesNote& note) const {
  return std::ranges::count_if(files_, [&](const HourlyFile& file) { return is_of_group(file, note); });
}

// With --from, the folders of much earlier hours are not listed, and their rows are not asked for.
bool FilesOfPartition::has_all_files(const archive::FilesNote& note) const {
  const auto first = archive::hour_of(place_.scope.from.value_or(0), place_.zone);
  if (!place_.scope.from || (!note.hours.empty() && *note.hours.begin() >= first))
    return std::cmp_greater_equal(count_files(note), note.count);
  return std::all_of(note.hours.lower_bound(first), note.hours.end(),
                     [&](archive::Hour hour) { return has_file(note, hour); });
}

Status FilesOfPartition::check_group(Range range) {
  while (!range.empty()) {
    const Range part = range.within({0, range.from + kQuickOffsets});
    TRIBUTARY_TRY(compare(part, false));
    range.from = part.until;
    if (!place_.scope.is_deep) break;
  }
  if (!range.empty())
    place_.report(Kind::kUnchecked, subject_, range,
                  "a file with rows for these offsets is missing; --deep lists the records");
  return {};
}

// Late records have files in the folders of earlier hours, which only the note of their group names.
Status FilesOfPartition::check_notes(size_t first_finding) {
  if (judged().empty()) return {};
  TRIBUTARY_ASSIGN(const auto notes, list_notes(judged()));
  const std::vector<Range> named = found_since(first_finding);
  Range rest = judged();  // the groups of several topics or logs can overlap
  for (const archive::FilesNote& note : notes) {
    if (has_all_files(note)) continue;
    for (const Range& range : without(rest.within({note.from, note.until}), named))
      TRIBUTARY_TRY(check_group(range));
    rest = rest.within({note.until, INT64_MAX});
  }
  return {};
}

bool FilesOfPartition::has_rows_in_scope(const archive::FilesNote& note) const {
  const auto next = note.hours.lower_bound(archive::hour_of(place_.scope.from.value_or(0), place_.zone));
  if (next == note.hours.end()) return note.count > note.hours.size();  // it lists only the earliest hours
  return *next <= archive::hour_of(*place_.scope.until - 1, place_.zone);
}

// The span ends at the first record or marker with a timestamp from --to on. Older records can follow it.
Status FilesOfPartition::check_late_groups() {
  const Range later{log_.span.until, std::min(filed_.until, log_.stable)};
  if (!place_.scope.until || later.empty()) return {};
  TRIBUTARY_ASSIGN(const auto notes, list_notes(later));
  std::vector<Range> groups;
  for (const archive::FilesNote& note : notes) {
    if (has_rows_in_scope(note) && (place_.scope.is_deep || !has_all_files(note)))
      groups.push_back({note.from, note.until});
  }
  for (const Range& range : without(later, without(later, std::move(groups))))
    TRIBUTARY_TRY(check_group(range));
  return {};
}

int64_t FilesOfPartition::count_missing_files(const archive::FilesNote& note) const {
  const Scope& scope = place_.scope;
  if (!scope.from && !scope.until)
    return std::max<int64_t>(static_cast<int64_t>(note.count) - count_files(note), 0);
  const auto first = archive::hour_of(scope.from.value_or(0), place_.zone);
  return std::count_if(note.hours.lower_bound(first), note.hours.end(), [&](archive::Hour hour) {
    return (!scope.until || hour <= archive::hour_of(*scope.until - 1, place_.zone)) && !has_file(note, hour);
  });
}

// A comparison with the log cannot show the loss of files whose records have expired or were not restored.
Status FilesOfPartition::count_removed_files(size_t first_finding) {
  TRIBUTARY_ASSIGN(const auto notes, list_notes({0, INT64_MAX}));
  std::vector<Range> reported = found_since(first_finding);
  reported.push_back({filed_.until, log_.stable});  // as not exported yet
  for (const archive::FilesNote& note : notes) {
    const int64_t missing = count_missing_files(note);
    if (missing == 0 || overlaps_any(note, reported)) continue;
    if (place_.scope.counts_removed_files) {
      place_.audit.removed_files[subject_.topic] += missing;
    } else if (note.from < log_.start) {
      place_.report(
          Kind::kUnchecked, subject_, {note.from, std::min(note.until, log_.start)},
          fmt::format("{} hourly file{} with rows for these offsets no longer exist{}, and the topic "
                      "no longer has the records; restore them from the archive to export them again",
                      missing, missing == 1 ? "" : "s", missing == 1 ? "s" : ""));
    }
  }
  return {};
}

// The offsets that have not had their turn.
void FilesOfPartition::check_rest() {
  const Range rest = log_.span.within({filed_.until, INT64_MAX});
  if (rest.empty()) return;
  const ops::ArchiveStatus& status = place_.status;
  const auto lag = std::ranges::find(status.topics, subject_.topic, &ops::ArchiveTopicLag::topic);
  const TimestampMs complete = lag == status.topics.end() ? 0 : lag->hourly_complete.value_or(0);
  const bool is_overdue = complete > 0 && place_.side.session().now() - complete > kOverdueMs;
  if (status.faults.empty() && !is_overdue) return;
  place_.report(
      Kind::kUnchecked, subject_, rest,
      status.faults.empty()
          ? std::string("the hourly files for these records are overdue; see 'tributary archive status'")
          : "these records have no hourly files yet, and the archive reports: " +
                status.faults.front().reason);
}

void FilesOfPartition::check() {
  constexpr Offset kWindow = 1 << 20;
  for (const Log::Hour& hour : log_.hours) {
    tallies_.push_back({subject_, archive::floor_to_hour(hour.time, place_.zone), hour.offsets,
                        hour.offsets.within(judged()).size()});
    tallies_.back().files = std::ssize(files_of(hour));
  }
  const size_t first_finding = place_.audit.findings.size();
  Status checked =
      place_.scope.is_deep ? Status{} : check_names().and_then([&] { return check_notes(first_finding); });
  Range rest = judged();
  while (place_.scope.is_deep && checked && !rest.empty()) {
    checked = compare(rest.within({0, rest.from + kWindow}), true).map([&](bool) { rest.from += kWindow; });
  }
  if (!checked) place_.report(Kind::kUnchecked, subject_, rest, checked.error().message);
  if (const Status late = check_late_groups(); !late)
    place_.report(Kind::kUnchecked, subject_, {log_.span.until, log_.stable}, late.error().message);
  // Without --from, nobody has asked about old files, which may have been deleted on purpose.
  const bool looks_back = place_.scope.counts_removed_files || (place_.scope.from && log_.start > 0);
  if (const Status counted = looks_back ? count_removed_files(first_finding) : Status{}; !counted)
    place_.report(Kind::kUnchecked, subject_, {}, counted.error().message);
  check_rest();
  std::ranges::move(tallies_, std::back_inserter(place_.audit.files));
}

// Returns the files by partition. If a name is not known or not believed, the rows tell where a file belongs.
Result<std::map<int32_t, std::vector<HourlyFile>>> sort_files(HourlyPlace& place, const Subject& subject) {
  const auto hour_of = [&](TimestampMs time) { return archive::hour_of(time, place.zone); };
  const Scope& scope = place.scope;
  const auto first =
      scope.from ? std::optional(std::max(hour_of(*scope.from) - kHoursOfZones, hour_of(0))) : std::nullopt;
  TRIBUTARY_ASSIGN(auto files, list_hourly_files(place.side, place.folder, subject.topic, first));
  std::map<int32_t, std::vector<HourlyFile>> sorted;
  size_t strangers = 0;
  for (HourlyFile& file : files) {
    const bool is_in_span =
        file.hour >= hour_of(scope.from.value_or(0)) && (!scope.until || file.hour <= hour_of(*scope.until));
    const bool is_stranger = file.partition < 0;
    if (is_stranger && !scope.is_deep && ++strangers > kMostStrangers)
      return fail(
          Errc::kTooLarge,
          fmt::format("{} and many other files do not follow the naming scheme of hourly files; use --deep",
                      file.key));
    FileContent content{"", {{file.partition, file.offsets}}};
    if (is_stranger || (scope.is_deep && is_in_span)) {
      TRIBUTARY_ASSIGN(content, read_hourly_file(place.side, file, {}, [](Offset, TimestampMs) {}));
    }
    if (!content.damage.empty() && is_stranger)
      place.report(Kind::kUnchecked, subject, {},
                   fmt::format("{} cannot be read: {}", file.key, content.damage));
    if (!content.damage.empty()) content.spans = {{file.partition, file.offsets}};
    for (const auto& [partition, offsets] : content.spans)
      sorted[partition].push_back({file.key, file.size, file.hour, partition, offsets, file.tag});
  }
  return sorted;
}

// The files are listed after the notes that say how far they are.
Status check_topic(HourlyPlace& place, Subject subject, const Logs& logs) {
  std::map<int32_t, Filed> filed;
  const client::TopicInfo* topic = place.side.topic(subject.topic);
  if (topic == nullptr) return fail(Errc::kNotFound, "the cluster does not list the topic");
  subject.topic_id = topic->id;
  for (const client::PartitionInfo& partition : topic->partitions) {
    const reports::Address address{subject.cluster_id, topic->name, topic->id, partition.index};
    const auto ask = [&] { return ops::ask_archive(place.side.session(), reports::kFiled, address); };
    TRIBUTARY_ASSIGN(const auto told, place.side.ask_store(ask));
    filed[partition.index] = {told.until, LeaderEpoch{told.epoch}, told.items};
  }
  TRIBUTARY_ASSIGN(auto files, sort_files(place, subject));
  for (const auto& [index, how_far] : filed) {
    subject.partition = index;
    const Result<Log>& log = logs.at({subject.topic, index});
    if (!log) place.report(Kind::kUnchecked, subject, {}, log.error().message);
    if (log) FilesOfPartition(place, subject, *log, how_far, std::move(files[index])).check();
  }
  return {};
}

Status check_cluster(HourlyPlace& place, Subject subject) {
  TRIBUTARY_TRY(place.side.refresh());
  std::optional<Error> unreached;
  TRIBUTARY_ASSIGN(place.status, ops::read_archive_status(place.side.session(), &unreached));
  if (place.status.cluster_id.empty()) return {};
  // The audit of its link reports a source that stands still. It delays only _SUCCESS, and no file.
  std::erase_if(place.status.faults,
                [](const ops::ArchiveFault& fault) { return fault.kind == "hourly_source"; });
  const auto answer = ops::ask_archive(place.side.session(), reports::kHourlyTopics);
  const auto is_hourly = [](const ops::ArchiveTopicLag& topic) { return topic.hourly_complete.has_value(); };
  const bool is_too_old = !answer && answer.error().code == Errc::kUnsupported && place.status.faults.empty();
  if (is_too_old && std::ranges::none_of(place.status.topics, is_hourly)) return {};
  if (!answer) return tl::unexpected(answer.error());
  const std::set topics = place.scope.filed_topics.empty()
                              ? std::set(answer->items.begin(), answer->items.end())
                              : place.scope.filed_topics;
  if (topics.empty()) return {};
  place.folder = answer->folder.value_or("");
  TRIBUTARY_ASSIGN(place.zone, archive::load_zone(answer->zone));
  Logs logs = place.side.logs(topics);
  place.side.cut_into_hours(logs, place.scope, place.zone);
  for (const std::string& topic : topics) {
    subject.topic = subject.into = topic;
    const Status checked =
        answer->is_in_bucket
            ? check_topic(place, subject, logs)
            : fail(Errc::kUnsupported, "the topic's hourly files are in HDFS, which brokers do not read");
    if (!checked) place.report(Kind::kUnchecked, subject, {}, checked.error().message);
  }
  return {};
}

}  // namespace

Audit audit_hourly_files(const Place& place, const Scope& scope) {
  Audit audit;
  HourlyPlace files{Side(place), scope, audit};
  const Subject subject{place.name, "", "", place.name, place.id};
  if (const Status checked = check_cluster(files, subject); !checked)
    files.report(Kind::kUnchecked, subject, {}, checked.error().message);
  return audit;
}

}  // namespace tributary::audit
