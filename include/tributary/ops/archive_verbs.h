// `tributary archive ...` and `tributary restore`: records in an object store.
#pragma once
#include <string>
#include <vector>

#include "tributary/ops/group_verbs.h"
#include "tributary/ops/session.h"

namespace tributary::ops {

struct ArchiveStatusOptions {};
Status archive_status(Session& session, const ArchiveStatusOptions& options);

struct ArchiveCheckOptions {};
// Has each broker try whether the store can do what the archive needs.
Status archive_check(Session& session, const ArchiveCheckOptions& options);

struct ArchiveVerifyOptions {
  std::vector<std::string> topics;  // empty: all
  std::string cluster;              // empty: this one
  bool deep = false;                // also reads every object
  bool accept_gaps = false;
};
// Compares the archive with the logs, and has the leaders upload again what it lacks.
Status archive_verify(Session& session, const ArchiveVerifyOptions& options);

struct ArchiveListOptions {
  std::string cluster;  // empty: this one
  bool clusters = false;
};
// Lists the topics that a cluster has archived, or the clusters that share the bucket.
Status archive_list(Session& session, const ArchiveListOptions& options);

struct ArchiveSettingsOptions {
  std::string cluster;  // empty: this one
};
// Shows the settings, users, quotas and access rules that a cluster has archived.
Status archive_settings(Session& session, const ArchiveSettingsOptions& options);

struct RestoreOptions {
  std::vector<std::string> topics;
  bool all = false;         // all topics of `cluster`
  std::string cluster;      // that archived them; empty: this one
  std::string topic_id;     // if there were several topics of this name; empty: the last with records
  std::string into;         // name here; empty: the same
  std::string from, until;  // span of time; empty: everything
  std::vector<std::string> configs;  // instead of those that the topic had
  std::string acl_file;              // for the access rules; empty: they are not saved
  int16_t replicas = -1;             // -1: the cluster's default
  bool dry_run = false;
  bool wait = false;
};
// Creates topics with the records, offsets and settings that the archive has. They are read-only until all
// records are here.
Status restore(Session& session, const RestoreOptions& options);

struct GroupRestoreOptions {
  GroupNames groups;          // regular expressions; if empty, all
  std::string cluster;        // that archived them; empty: this one
  std::string since = "-7d";  // older offsets have expired
};
// Commits the offsets that the archive has, where groups have none.
Status group_restore(Session& session, const GroupRestoreOptions& options);

}  // namespace tributary::ops
