#include <fmt/format.h>

#include <algorithm>

#include "archive/archive_survey.h"
#include "tributary/ops/archives.h"

namespace tributary::ops {
namespace {

constexpr size_t kTopicsPerRepair = 500;

// The findings of one topic. Failures make the command fail; the others are notes.
class TopicVerdict {
 public:
  TopicVerdict(Session& session, const ArchiveSurvey& survey, const SurveyedTopic& topic)
      : session_(session), survey_(survey), topic_(topic) {}

  Status judge(const ArchiveVerifyOptions& options) {
    // Whoever names a topic asks whether the archive has it as it is now.
    if (is_left_out()) {
      const std::string text =
          "the topic exists, but is no longer archived: its later records are only in its log";
      options.topics.empty() || options.accept_gaps ? add_note(-1, "not_archived", text)
                                                    : add_failure(-1, "not_archived", text);
    }
    if (topic_.manifest.empty() && topic_.objects() > 0)
      add_failure(-1, "missing_settings", "the archive has records, but not the settings of the topic");
    for (const std::string& damage : topic_.damage) add_failure(-1, "damaged", damage);
    for (const auto& [index, partition] : topic_.partitions) {
      TRIBUTARY_TRY(judge_gaps(index, partition, options.accept_gaps));
      TRIBUTARY_TRY(judge_compaction(index, partition, options.accept_gaps));
      judge_log(index, partition);
      TRIBUTARY_TRY(judge_end(index, partition, options.accept_gaps));
      for (const archive::OffsetRange& overlap : partition.found.overlaps)
        add_note(index, "overlap",
                 fmt::format(
                     "objects overlap in {}, which is normal after a leader change; readers use one of them",
                     to_string(overlap)),
                 overlap);
      bytes_ += partition.found.bytes;
    }
    return {};
  }

  bool has_failed() const { return has_failed_; }
  int64_t waiting() const { return waiting_; }

  VerifiedTopic result() const {
    return {topic_.name,
            topic_.id,
            topic_.objects(),
            bytes_,
            topic_.is_archived_now ? std::optional(waiting_) : std::nullopt,
            status_text(),
            findings_};
  }

 private:
  bool is_left_out() const { return topic_.exists && !topic_.is_archived_now; }

  const char* status_text() const {
    if (has_failed_) return "FAILED";
    if (is_left_out()) return "NOT-ARCHIVED";
    return has_accepted_ ? "ACCEPTED-GAPS" : "OK";
  }

  Status judge_gaps(int32_t index, const SurveyedPartition& partition, bool accepts_gaps) {
    const Offset log_start = partition.log ? partition.log->start : INT64_MAX;
    for (const archive::OffsetRange& gap : archive::without(partition.found.gaps, {{0, log_start}}))
      add_failure(index, "gap",
                  fmt::format("the archive lacks {}; the leader is uploading them again", to_string(gap)),
                  gap);
    std::vector<archive::OffsetRange> accepted = partition.found.accepted_gaps;
    // A leader that has not answered may still have the records.
    const bool may_accept = accepts_gaps && (partition.log || !topic_.is_archived_now);
    for (const archive::OffsetRange& gap : archive::without(partition.found.gaps, {{log_start, INT64_MAX}})) {
      if (may_accept) {
        const reports::Address address{survey_.cluster, topic_.name, topic_.id, index};
        TRIBUTARY_TRY(ask_archive(session_, reports::kAcceptGap, {address, gap.from, gap.until}));
        accepted.push_back(gap);
      } else {
        add_failure(
            index, "gap",
            fmt::format("the archive lacks {}; put their objects back under {}{}", to_string(gap),
                        archive::PartitionAddress{survey_.cluster, topic_.name, topic_.id, index}.prefix(),
                        survey_.is_own ? ", or accept the loss with --accept-gaps" : ""),
            gap);
      }
    }
    for (const archive::OffsetRange& gap : accepted)
      add_note(index, "accepted_gap",
               fmt::format("the archive lacks {}; this gap is accepted", to_string(gap)), gap);
    has_accepted_ = has_accepted_ || !accepted.empty();
    return {};
  }

  // The topics of a lost cluster have no known end either. Its recovery reports what they have lost.
  Status judge_end(int32_t index, const SurveyedPartition& partition, bool accepts) {
    if (!survey_.is_own || topic_.exists || !partition.lacks_end_mark) return {};
    const std::string text =
        "the topic was deleted, and no replica has recorded where its log ended, so its last records may be "
        "missing";
    if (!topic_.is_replaced && !partition.is_end_accepted) {
      if (!accepts) {
        add_failure(index, "unknown_end",
                    text + "; start any broker that had it and is down, or use --accept-gaps");
        return {};
      }
      const reports::Address address{survey_.cluster, topic_.name, topic_.id, index};
      TRIBUTARY_TRY(ask_archive(session_, reports::kAcceptGap,
                                {address, partition.found.stored.until, archive::kAnyEnd}));
    }
    add_note(index, "unknown_end", text);
    has_accepted_ = has_accepted_ || !topic_.is_replaced;
    return {};
  }

  Status judge_compaction(int32_t index, const SurveyedPartition& partition, bool accepts) {
    for (const auto& [offset, is_accepted] : partition.found.compacted) {
      const std::string text = fmt::format(
          "compaction may have removed tombstones at or after offset {} that the archive lacks, so "
          "a restore can bring back deleted keys",
          offset);
      if (!is_accepted && !accepts) {
        add_failure(
            index, "missed_tombstones",
            text + (survey_.is_own ? "; write those tombstones again, and then use --accept-gaps" : ""));
        continue;
      }
      const reports::Address address{survey_.cluster, topic_.name, topic_.id, index};
      if (!is_accepted)
        TRIBUTARY_TRY(ask_archive(session_, reports::kAcceptCompaction, {address, offset, offset + 1}));
      add_note(index, "accepted_missed_tombstones", text + "; this is accepted");
      has_accepted_ = true;
    }
    return {};
  }

  void judge_log(int32_t index, const SurveyedPartition& partition) {
    if (!partition.log) {
      if (topic_.is_archived_now)
        add_failure(
            index, "not_compared",
            "no leader knows how far the partition is archived; 'tributary archive status' shows why");
      return;
    }
    waiting_ += partition.log->waiting;
    if (partition.log->is_late)
      add_failure(index, "late",
                  "records have waited too long to be uploaded; 'tributary archive status' shows why");
    if (const archive::OffsetRange ahead{partition.log->end, partition.found.stored.until};
        ahead.from < ahead.until)
      add_failure(
          index, "ahead",
          fmt::format(
              "the archive has {}, but the log ends before them. The log was truncated, and a restore "
              "would bring them back until the leader has archived a new record",
              to_string(ahead)),
          ahead);
  }

  void add_failure(int32_t index, const char* kind, const std::string& text,
                   std::optional<archive::OffsetRange> offsets = {}) {
    has_failed_ = true;
    session_.report.failure(subject(index), text);
    add(index, kind, text, offsets);
  }

  void add_note(int32_t index, const char* kind, const std::string& text,
                std::optional<archive::OffsetRange> offsets = {}) {
    session_.report.note(fmt::format("{}: {}", subject(index), text));
    add(index, kind, text, offsets);
  }

  void add(int32_t index, const char* kind, const std::string& text,
           std::optional<archive::OffsetRange> offsets) {
    findings_.push_back({kind, index < 0 ? std::nullopt : std::optional(index),
                         offsets ? std::optional(offsets->from) : std::nullopt,
                         offsets ? std::optional(offsets->until) : std::nullopt, text});
  }

  std::string subject(int32_t index) const {
    const std::string name = index < 0 ? topic_.name : fmt::format("{}-{}", topic_.name, index);
    return topic_.is_archived_now ? name : fmt::format("{} (ID {})", name, topic_.id.to_string());
  }

  Session& session_;
  const ArchiveSurvey& survey_;
  const SurveyedTopic& topic_;
  std::vector<ArchiveFinding> findings_;
  uint64_t bytes_ = 0;
  int64_t waiting_ = 0;
  bool has_failed_ = false, has_accepted_ = false;
};

// Also without topics, leaders look again at the gaps that they know, so their status agrees with this run.
Status ask_for_repairs(Session& session, std::vector<Uuid> topic_ids) {
  do {
    const auto first = topic_ids.end() - static_cast<ptrdiff_t>(std::min(topic_ids.size(), kTopicsPerRepair));
    const std::string question = reports::kRepair.key({std::vector(first, topic_ids.end())});
    topic_ids.erase(first, topic_ids.end());
    TRIBUTARY_ASSIGN(const auto answers, ask_every_archive(session, question));
    for (const ArchiveAnswer& answer : answers) {
      if (!answer.fault.empty())
        session.report.failure(fmt::format("broker {}", answer.broker), answer.fault);
    }
  } while (!topic_ids.empty());
  return {};
}

Status check_found(const ArchiveSurvey& survey, const ArchiveVerifyOptions& options) {
  constexpr std::string_view kHint =
      "'archive list' shows its topics, and 'archive list --clusters' the clusters";
  for (const std::string& name : options.topics) {
    const auto found = survey.topics.lower_bound({name, Uuid{}});
    if (found == survey.topics.end() || found->second.name != name)
      return fail(Errc::kNotFound,
                  fmt::format("cluster {} has archived no topic {}; {}", survey.cluster, name, kHint));
  }
  if (!survey.topics.empty()) return {};
  return fail(Errc::kNotFound, fmt::format("cluster {} has archived no topic; {}", survey.cluster, kHint));
}

}  // namespace

Json to_json(const ArchiveFinding& finding) {
  return {{"kind", finding.kind},
          {"partition", or_null(finding.partition)},
          {"start_offset", or_null(finding.start_offset)},
          {"end_offset", or_null(finding.end_offset)},
          {"message", finding.message}};
}

Json to_json(const VerifiedTopic& topic) {
  return {{"topic", topic.name},
          {"topic_id", topic.id.to_string()},
          {"objects", topic.objects},
          {"bytes", topic.bytes},
          {"waiting", or_null(topic.waiting)},
          {"status", topic.status},
          {"findings", to_json(topic.findings)}};
}

Json to_json(const VerifiedArchive& archive) {
  return {{"cluster_id", archive.cluster},
          {"deep", archive.deep},
          {"settings_fault", archive.settings_fault.empty() ? Json(nullptr) : Json(archive.settings_fault)},
          {"topics", to_json(archive.topics)}};
}

Result<VerifiedArchive> archive_verify(Session& session, const ArchiveVerifyOptions& options) {
  if (options.accept_gaps && (options.topics.empty() || !options.cluster.empty()))
    return fail(Errc::kInvalidArgument,
                "--accept-gaps needs the names of topics of this cluster, and no --cluster");
  TRIBUTARY_ASSIGN(const ArchiveSurvey survey, survey_archive(session, options));
  TRIBUTARY_TRY(check_found(survey, options));
  VerifiedArchive verified{survey.cluster, options.deep, survey.settings_fault, {}};
  std::vector<Uuid> to_repair;
  int64_t waiting = 0;
  if (!survey.settings_fault.empty())
    session.report.failure("settings of the cluster", survey.settings_fault);
  for (const auto& [key, topic] : survey.topics) {
    TopicVerdict verdict(session, survey, topic);
    TRIBUTARY_TRY(verdict.judge(options));
    verified.topics.push_back(verdict.result());
    waiting += verdict.waiting();
    // The settings of the cluster are stored again with those of any topic.
    const bool repairs_settings = !survey.settings_fault.empty() && to_repair.empty();
    if (topic.is_archived_now && (verdict.has_failed() || repairs_settings)) to_repair.push_back(topic.id);
  }
  session.report.begin_footnotes();
  if (waiting > 0) session.report.note(fmt::format("{} records are waiting to be uploaded", waiting));
  if (!to_repair.empty())
    session.report.note(
        "if the leaders still have the missing data, they upload it now; run this command again afterward");
  if (!survey.is_own) return verified;
  if (const Status asked = ask_for_repairs(session, std::move(to_repair)); !asked)
    session.report.end_early(asked.error());
  return verified;
}

}  // namespace tributary::ops
