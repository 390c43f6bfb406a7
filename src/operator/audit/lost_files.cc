#include "tributary/audit/lost_files.h"

#include "hourly_listing.h"
#include "log_reader.h"
#include "stages.h"
#include "tributary/base/text.h"
#include "tributary/ops/archives.h"
#include "tributary/ops/typed_span.h"

namespace tributary::audit {
namespace {

constexpr size_t kKeysInQuestion = 20;

class Rewriter {
 public:
  Rewriter(const Place& place, bool dry_run) : side_(place), dry_run_(dry_run) {}

  // Writes the lost files of all groups that have offsets of the finding.
  Status repair(const Finding& finding);
  RewrittenFiles written;
  std::set<std::string> untyped_topics;  // whose new files have values without typed fields

 private:
  Status list_files(const std::string& topic);
  Result<std::vector<HourlyFile>> remake(const Subject& subject, Offset offset,
                                         std::vector<std::string> keys);
  Status check_names(const Subject& subject, const std::vector<HourlyFile>& made) const;

  Side side_;
  const bool dry_run_;
  std::string topic_, folder_;
  std::map<std::string, HourlyFile> present_;  // of topic_, by key
};

Status Rewriter::list_files(const std::string& topic) {
  if (topic == topic_) return {};
  TRIBUTARY_TRY(side_.refresh());
  TRIBUTARY_ASSIGN(const auto hourly, ops::ask_archive(side_.session(), reports::kHourlyTopics));
  folder_ = hourly.folder.value_or("");
  TRIBUTARY_ASSIGN(const auto files, list_hourly_files(side_, folder_, topic, std::nullopt));
  present_.clear();
  for (const HourlyFile& file : files) present_.emplace(file.key, file);
  topic_ = topic;
  return {};
}

Result<std::vector<HourlyFile>> Rewriter::remake(const Subject& subject, Offset offset,
                                                 std::vector<std::string> keys) {
  const reports::FilesToRemake asked{
      {subject.cluster_id, subject.topic, subject.topic_id, subject.partition}, offset, std::move(keys)};
  TRIBUTARY_ASSIGN(const auto answer, side_.ask_store([&] {
    return ops::ask_archive(side_.session(), reports::kRemakeFiles, asked);
  }));
  if (answer.has_untyped_values) untyped_topics.insert(subject.topic);
  std::vector<HourlyFile> made;
  for (const auto& [key] : answer.items) {
    auto file = parse_hourly_file(
        std::string_view(key).substr(std::min(key.size(), folder_.size() + topic_.size() + 1)), topic_);
    if (!file) return fail(Errc::kUnsupported, fmt::format("{} is not a valid name for an hourly file", key));
    file->key = key;
    made.push_back(std::move(*file));
  }
  return made;
}

// With another format, layout or time zone, the new files would double the rows of those that are left.
Status Rewriter::check_names(const Subject& subject, const std::vector<HourlyFile>& made) const {
  for (const auto& [key, file] : present_) {
    const auto overlaps = [&](const HourlyFile& one) {
      return file.partition == subject.partition && file.tag == one.tag &&
             !file.offsets.within(one.offsets).empty();
    };
    if (file.partition < 0 ||
        (std::ranges::any_of(made, overlaps) && std::ranges::count(made, key, &HourlyFile::key) == 0))
      return fail(Errc::kExists,
                  fmt::format("{} may contain some of the rows, but does not follow the current naming "
                              "scheme; move it away, and run this command again",
                              key));
  }
  return {};
}

Status Rewriter::repair(const Finding& finding) {
  const Subject& subject = finding.subject;
  TRIBUTARY_TRY(list_files(subject.topic));
  RecordReader records(side_, {subject.topic, subject.partition}, finding.offsets.until);
  for (Offset next = finding.offsets.from; next < finding.offsets.until;) {
    TRIBUTARY_ASSIGN(const auto made, remake(subject, next, {}));
    if (made.empty()) {  // markers and the positions of links need no file
      TRIBUTARY_ASSIGN(const Record* record, records.first_in({next, finding.offsets.until}));
      if (record != nullptr && record->offset == next)
        return fail(Errc::kNotFound,
                    fmt::format("cannot generate an hourly file for offset {} from the archive", next));
      next = record != nullptr ? record->offset : finding.offsets.until;
      continue;
    }
    TRIBUTARY_TRY(check_names(subject, made));
    std::vector<std::string> lost;
    Offset until = next + 1;
    for (const HourlyFile& file : made) {
      until = std::max(until, file.offsets.until);
      if (present_.emplace(file.key, file).second) lost.push_back(file.key);
    }
    for (std::span rest = lost; !rest.empty();) {
      const auto part = rest.first(std::min(rest.size(), kKeysInQuestion));
      if (!dry_run_) TRIBUTARY_TRY(remake(subject, next, {part.begin(), part.end()}));
      for (const std::string& key : part) written.files.push_back({subject.topic, subject.partition, key});
      rest = rest.subspan(part.size());
    }
    next = until;
  }
  return {};
}

void report_left(ops::Report& report, const Finding& finding, std::string_view why) {
  const Subject& subject = finding.subject;
  std::string what = subject.topic.empty() ? "hourly files" : subject.topic;
  if (subject.partition >= 0) what += fmt::format("-{}", subject.partition);
  if (!finding.offsets.empty())
    what += fmt::format(", offsets {} to {}", finding.offsets.from, finding.offsets.until - 1);
  report.failure(what, printable(std::string(why)));
}

// Restored records are among these until the restored topic is archived, although they have had files.
void note_waiting_records(ops::Report& report, const std::vector<Tally>& hours) {
  std::map<std::string, int64_t> waiting;
  for (const Tally& hour : hours) waiting[hour.subject.topic] += hour.offsets.size() - hour.passed;
  for (const auto& [topic, offsets] : waiting) {
    if (offsets == 0) continue;
    report.warn_last(
        fmt::format("the export has not reached {} offset{} of {}, so their files are not checked. After a "
                    "restore, run this command again when the topic is archived",
                    offsets, offsets == 1 ? "" : "s", topic));
  }
}

// Their records may have been deleted on purpose, so the command must not bring them back.
void note_removed_files(ops::Report& report, const std::map<std::string, int64_t>& removed) {
  for (const auto& [topic, files] : removed)
    report.warn_last(fmt::format(
        "{} is missing {} hourly file{}. Files are not written again if the topic no longer has their "
        "records, or if other files have their rows. To export archived records again, restore them with "
        "--into to another topic that has hourly files. Use --topic-id for an earlier topic of this name",
        topic, files, files == 1 ? "" : "s"));
}

}  // namespace

ops::Json to_json(const RewrittenFiles& rewritten) {
  ops::Json json = ops::Json::array();
  for (const RewrittenFile& file : rewritten.files)
    json.push_back({{"topic", file.topic}, {"partition", file.partition}, {"key", file.key}});
  return json;
}

// The second audit shows whether the files have all rows now.
Result<RewrittenFiles> rewrite_hourly_files(ops::Session& session, const RewriteOptions& options) {
  TRIBUTARY_ASSIGN(const ops::TypedSpan span, ops::parse_typed_span(options.from, options.to, session.now()));
  TRIBUTARY_ASSIGN(const client::Metadata metadata, session.cluster().metadata(std::vector<std::string>{}));
  TRIBUTARY_ASSIGN(const auto hourly, ops::ask_archive(session, reports::kHourlyTopics));
  for (const std::string& topic : options.topics) {
    if (std::ranges::count(hourly.items, topic) == 0)
      return fail(
          Errc::kNotFound,
          fmt::format("{} is not a topic with hourly files. If it was deleted, restore it first", topic));
  }
  if (hourly.items.empty()) return fail(Errc::kNotFound, "no topic of this cluster has hourly files");
  const Place place{"this cluster", metadata.cluster_id, session.cluster().options(), {}};
  const Scope scope{
      span.from, span.until, options.deep, {options.topics.begin(), options.topics.end()}, true};
  Rewriter rewriter(place, options.dry_run);
  std::vector<Finding> left;
  Audit first = audit_hourly_files(place, scope);
  note_removed_files(session.report, first.removed_files);
  note_waiting_records(session.report, first.files);
  for (Finding& finding : first.findings) {
    const bool may_be_lost = finding.kind != Kind::kDoubled && !finding.offsets.empty();
    const size_t before = rewriter.written.files.size();
    const Status repaired = may_be_lost ? rewriter.repair(finding) : Status{};
    if (!repaired)
      report_left(session.report, finding, "cannot rewrite the hourly files: " + repaired.error().message);
    if (repaired && finding.kind != Kind::kMissing && rewriter.written.files.size() == before)
      left.push_back(std::move(finding));
  }
  for (const std::string& topic : rewriter.untyped_topics)
    session.report.warn(fmt::format(
        "the new files of {} have values without typed fields, which are stored as bytes. If their schema "
        "was deleted or changed, the lost files had these fields: restore it, delete the new files, and run "
        "this command again",
        topic));
  if (!options.dry_run && !session.report.failed()) left = audit_hourly_files(place, scope).findings;
  for (const Finding& finding : left)
    report_left(session.report, finding, fmt::format("{}: {}", name_of(finding.kind), finding.reason));
  return std::move(rewriter.written);
}

}  // namespace tributary::audit
