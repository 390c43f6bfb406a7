#include <fmt/format.h>

#include <algorithm>

#include "archives.h"
#include "restored_settings.h"
#include "restores.h"
#include "tributary/base/time_text.h"

namespace tributary::cli {
namespace {

Result<std::vector<std::string>> topics_of(Session& session, const RestoreOptions& options,
                                           const std::string& cluster) {
  if (!options.all) return options.topics;
  TRIBUTARY_ASSIGN(const Json names, read_archive_contents(session, cluster + "/"));
  return names.get<std::vector<std::string>>();
}

// The offsets must wait for the records, because no group gets one beyond the end of a partition.
void note_groups(Session& session, const std::vector<std::string>& archived, const std::string& cluster) {
  if (std::ranges::find(archived, "__consumer_offsets") == archived.end())
    return session.out.note("the archive has no offsets of consumer groups; 'group seek' sets them");
  session.out.note(
      fmt::format("this restores no offsets of consumer groups. When all records are restored, and before "
                  "consumers start, run 'tributary group restore --cluster {}'",
                  cluster));
}

std::string time_text(TimestampMs time) { return time > 0 ? to_rfc3339(time) : ""; }

}  // namespace

Status restore(Session& session, const RestoreOptions& options) {
  if (options.topics.empty() != options.all)
    return fail(Errc::kInvalidArgument, "name topics, or give --all");
  if (!options.into.empty() && options.topics.size() != 1)
    return fail(Errc::kInvalidArgument, "--into needs exactly one topic");
  TRIBUTARY_ASSIGN(const ArchiveSource source, find_source(session, options));
  TRIBUTARY_ASSIGN(const auto topics, topics_of(session, options, source.cluster));
  // Before the topics, whose retention may depend on them.
  if (options.all) TRIBUTARY_TRY(restore_settings(session, options, source.cluster));
  Table table({"TOPIC", "PARTITIONS", "FROM", "RECORDS-UNTIL", "DELETED", "STATUS"});
  Json json = Json::array();
  for (const std::string& topic : topics) {
    if (options.all && topic.starts_with("__")) continue;  // internal topics belong to each cluster
    TRIBUTARY_ASSIGN(const auto restored, begin_restore(session, options, source, topic));
    if (!restored) continue;
    const std::string status = options.dry_run ? "VALID" : "RESTORING";
    const std::string until = time_text(restored->until), deleted = time_text(restored->deleted);
    table.add({restored->topic, std::to_string(restored->partitions),
               fmt::format("{}/{}", source.cluster, topic), until.empty() ? "-" : until,
               deleted.empty() ? "-" : deleted, status});
    json.push_back({{"topic", restored->topic},
                    {"partitions", restored->partitions},
                    {"cluster_id", source.cluster},
                    {"source_topic", topic},
                    {"source_topic_id", restored->source_id},
                    {"records_until", until.empty() ? Json(nullptr) : Json(until)},
                    {"deleted", deleted.empty() ? Json(nullptr) : Json(deleted)},
                    {"status", status}});
  }
  session.out.show(table, json);
  if (options.all && !json.empty()) note_groups(session, topics, source.cluster);
  if (options.dry_run || json.empty()) return {};
  session.out.note(
      "clients can write when all records are restored; 'link describe @archive' shows the progress");
  const bool has_retention = std::ranges::any_of(
      options.configs, [](const std::string& config) { return config.starts_with("retention."); });
  if (!options.all && !has_retention)
    session.out.note("the records do not expire; set retention.ms when you know how long to keep them");
  return {};
}

}  // namespace tributary::cli
