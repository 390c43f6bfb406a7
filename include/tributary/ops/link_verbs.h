// `tributary link ...`: mirror links, which bring topics of other clusters into this one. `tributary replay`.
#pragma once
#include <string>
#include <vector>

#include "tributary/ops/session.h"

namespace tributary::ops {

struct LinkListOptions {};
Status link_list(Session& session, const LinkListOptions& options);

struct LinkDescribeOptions {
  std::string name;
};
Status link_describe(Session& session, const LinkDescribeOptions& options);

struct LinkDefineOptions {
  std::string name;
  std::string file;  // has a definition in JSON, or is -; if empty, the fields below define one flow
  Json definition;   // the definition itself, if the caller has it
  std::vector<std::string> source, topics, exclude, groups;
  std::string mode = "mirror", into, filter, start, credentials;
  bool dry_run = false;
};
// link_create adds a link, link_alter replaces its definition, and link_put does whichever applies.
Status link_create(Session& session, const LinkDefineOptions& options);
Status link_alter(Session& session, const LinkDefineOptions& options);
Status link_put(Session& session, const LinkDefineOptions& options);

struct LinkNameOptions {
  std::string name;
  bool dry_run = false;
};
Status link_delete(Session& session, const LinkNameOptions& options);

// Pauses or resumes the whole link.
Status set_link_paused(Session& session, const std::string& name, bool paused);

struct LinkTopicsOptions {
  std::string name;
  std::vector<std::string> topics;  // mirrors in this cluster; if empty, all of the link
  bool dry_run = false;
};
// If no topics are given, these apply to the link itself.
Status link_pause(Session& session, const LinkTopicsOptions& options);
Status link_resume(Session& session, const LinkTopicsOptions& options);
// Mirrors become normal topics: link_promote first copies all that the source has now, link_failover does
// not. Both only start this; link_describe shows the progress.
Status link_promote(Session& session, const LinkTopicsOptions& options);
Status link_failover(Session& session, const LinkTopicsOptions& options);

struct LinkFailbackOptions {
  std::string name;
  std::vector<std::string> topics;  // if empty, all topics that can return
  bool dry_run = false;
};
// Turns topics back into mirrors of the copies that the link's source has promoted. This deletes records that
// the source never had; a dry run shows them.
Status link_failback(Session& session, const LinkFailbackOptions& options);

struct LinkRewindOptions {
  std::string name;
  std::string flow;          // may be empty if only one flow gathers
  std::string time, offset;  // exactly one of them is set
  bool dry_run = false;
};
// A flow that gathers reads its sources again from this position.
Status link_rewind(Session& session, const LinkRewindOptions& options);

struct ReplayOptions {
  std::string topic, into;
  std::string from, until;          // span of time; empty: from the beginning, up to now
  std::string filter;               // empty: all records
  std::vector<int32_t> partitions;  // empty: all
  std::string name;                 // of the link; empty: made up
  bool keep_timestamps = false;
  bool wait = false;
  bool dry_run = false;
  bool counts_matches = true;  // a dry run with a filter reads all records, which can take long
};
// Copies records into another topic of the same cluster, by a link that the brokers carry out.
Status replay(Session& session, const ReplayOptions& options);

}  // namespace tributary::ops
