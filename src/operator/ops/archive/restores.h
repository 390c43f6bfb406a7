// Creates topics that brokers fill from the archive. A restore that was interrupted can be repeated.
#pragma once
#include <optional>
#include <string>

#include "archive/archived_topics.h"
#include "tributary/ops/archive_verbs.h"

namespace tributary::ops {

// `from_option` is the name under which the user gave `options.from`. Notes the span that was understood.
Result<ArchiveSource> find_source(Session& session, const RestoreOptions& options,
                                  std::string_view from_option = "--from");

struct RestoreOrder {
  enum class Stage {
    kNew,
    kCreated,  // an earlier command has created the topic, but has not told the brokers to begin
    kRunning,
    kDone,
  };

  ArchivedTopic archived;
  std::string into;  // the name of the topic here
  Uuid id = {};      // of that topic, once it exists
  std::map<std::string, std::string> configs = {};
  Stage stage = Stage::kNew;
  std::optional<Metadata> replaces = {};  // an unused topic of this name that the brokers' files declare
  bool sets_aside = false;                // as in RestoreOptions; then `replaces` may have records
  int16_t replicas = -1;                  // the cluster's default
  bool becomes_mirror = false;            // it was one, and this cluster has its link
};

// Changes nothing. Returns null if another topic has the name, which is reported then.
Result<std::optional<RestoreOrder>> plan_restore(Session& session, const RestoreOptions& options,
                                                 const ArchiveSource& source, const std::string& topic);
// Returns false if a broker has refused, which is reported then. The brokers go on after this has returned.
Result<bool> begin_restore(Session& session, const RestoreOptions& options, const ArchiveSource& source,
                           RestoreOrder& order);
// A client may have created `here` with the name of a deleted topic. Returns the id of that one in the
// archive of this cluster, which is `id` if that is not empty. Returns an empty text if there is none.
Result<std::string> displaced_by(Session& session, const std::string& cluster, const TopicInfo& here,
                                 const std::string& id = {});
// Reports the gaps and damaged objects that the plan has found.
void report_findings(Report& report, const ArchivedTopic& topic);

// Returns the record that makes a topic here a mirror of the archive, or null if there is none. A restore
// that has ended in a mirror of a link counts as promoted.
Result<Json> read_restore_record(Cluster& cluster, const std::string& topic);

}  // namespace tributary::ops
