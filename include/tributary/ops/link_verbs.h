// `tributary link ...`: mirror links, which bring topics of other clusters into this one. `tributary replay`.
#pragma once
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tributary/link/definition.h"
#include "tributary/link/tail.h"
#include "tributary/ops/links.h"
#include "tributary/ops/session.h"
#include "tributary/ops/topics.h"
#include "tributary/wire/archive_notes.h"

namespace tributary::ops {

struct LinkListOptions {};
struct LinkList {
  std::vector<LinkStatus> links;
};
Json to_json(const LinkList& list);  // an array of summaries
// If a broker cannot be reached, link_list and link_describe end early with what the others tell.
Result<LinkList> link_list(Session& session, const LinkListOptions& options);

struct LinkDescribeOptions {
  std::string name;
};
Result<LinkStatus> link_describe(Session& session, const LinkDescribeOptions& options);

struct LinkOutcome {
  std::string name;
  wire::ErrorCode error{};
  std::string message;
};
struct MirrorChange {
  std::string topic, state;
};
// A verb changes either a link or some of its mirrors.
struct LinkChanges {
  std::vector<LinkOutcome> links = {};
  std::vector<MirrorChange> mirrors = {};
};
Json to_json(const LinkOutcome& outcome);
Json to_json(const MirrorChange& change);
Json to_json(const LinkChanges& changes);

struct LinkDefineOptions {
  std::string name;
  Json definition;  // if null, the fields below define one flow
  std::vector<std::string> source, topics, exclude, groups;
  std::string mode = "mirror", into, filter, start, credentials;
  bool dry_run = false;
};
// link_create adds a link, link_alter replaces its definition, and link_put does whichever applies.
Result<LinkChanges> link_create(Session& session, const LinkDefineOptions& options);
Result<LinkChanges> link_alter(Session& session, const LinkDefineOptions& options);
Result<LinkChanges> link_put(Session& session, const LinkDefineOptions& options);

struct LinkNameOptions {
  std::string name;
  bool dry_run = false;
};
Result<LinkChanges> link_delete(Session& session, const LinkNameOptions& options);

// Accepts what the link lacks: the records of a source that is down, and of topics that it has deleted or
// hidden.
Result<LinkChanges> link_waive(Session& session, const LinkNameOptions& options);

// Pauses or resumes the whole link.
Result<LinkChanges> set_link_paused(Session& session, const LinkNameOptions& options, bool paused);

struct LinkTopicsOptions {
  std::string name;
  std::vector<std::string> topics;  // mirrors in this cluster; if empty, all of the link
  bool dry_run = false;
  bool handover = false;  // for link_promote: only after the source has stopped writing; see link_hand_over
  bool replaces = false;  // for link_failover: the source's topics refuse writes when they learn of it
};
// If no topics are given, these apply to the link itself.
Result<std::optional<LinkChanges>> link_pause(Session& session, const LinkTopicsOptions& options);
Result<std::optional<LinkChanges>> link_resume(Session& session, const LinkTopicsOptions& options);
// Mirrors become normal topics: link_promote first copies all that the source has now, link_failover does
// not. Both only start this; link_describe shows the progress.
Result<std::optional<LinkChanges>> link_promote(Session& session, const LinkTopicsOptions& options);
Result<std::optional<LinkChanges>> link_failover(Session& session, const LinkTopicsOptions& options);

struct LinkFailbackOptions {
  std::string name;
  std::vector<std::string> topics;  // if empty, all topics that can return
  bool dry_run = false;
  bool force = false;          // abort open transactions
  bool lossless = false;       // only if nothing has to be saved
  bool handover = false;       // selects link_hand_over
  bool waits = false;          // for any time, and not only until the timeout
  bool settles_doubts = true;  // a named topic fails back although it was promoted in this cluster
  bool takes_back = false;     // as in link::FailbackOrder
};
// What a partition loses, and where that is saved.
struct FailbackCut {
  std::string topic;
  int32_t leader = -1;
  link::Tail tail;
  bool knows_trims = false;  // and so Tail::kept_until
  bool has_open_transaction = false;
  std::string saved_topic = {}, kept_topic = {};
};
Json to_json(const FailbackCut& cut);
// Has the brokers turn topics back into mirrors of the copies that the link's source has promoted. They first
// save the records that the source never had. Returns when they have begun to cut these off.
Result<std::optional<std::vector<FailbackCut>>> link_failback(Session& session,
                                                              const LinkFailbackOptions& options);
// The giver's half of a hand-over: the topics become mirrors when their own mirrors have all records. It
// returns at once.
Result<std::optional<LinkChanges>> link_hand_over(Session& session, const LinkFailbackOptions& options);
// Says in one line what the link's failbacks or its mirrors wait for.
std::string describe_failbacks(Session& session, const std::string& name);

struct LinkRewindOptions {
  std::string name;
  std::string flow;          // may be empty if only one flow gathers
  std::string time, offset;  // exactly one of them is set
  bool dry_run = false;
};
struct RewoundFlow {
  std::string flow, place;
};
Json to_json(const RewoundFlow& rewound);  // an array with one element
// A flow that gathers reads its sources again from this position.
Result<std::optional<RewoundFlow>> link_rewind(Session& session, const LinkRewindOptions& options);

struct ReplayOptions {
  std::string topic, into;
  std::string from, until;          // span of time; empty: no limit
  std::string filter;               // empty: all records
  std::vector<int32_t> partitions;  // empty: all
  std::string name;                 // of the link; empty: made up
  std::string partition_by;         // headers, source or key; empty: as the topics suggest
  std::string partitioner;          // murmur2 or crc32; empty: as the keys of the target suggest
  bool keep_timestamps = false;
  bool includes_deleted = false;  // archived records that were trimmed, or whose keys may have been deleted
  bool creates = false;           // the target, although its name is close to that of another topic
  bool wait = false;
  bool dry_run = false;
  bool counts_matches = true;  // a dry run with a filter reads all records, which can take long
};
struct ReplayPart {
  int32_t partition = 0;
  Offset start = 0, end = 0;
  bool is_cut = false;  // the span may have earlier records, which the topic no longer keeps
  std::set<wire::ArchiveNotes::Gap> gaps = {};  // in the archive, that may have had records of the span
  std::optional<uint64_t> matching = {};        // records; only a dry run with a filter counts them
};
struct ReplayPlan {
  std::string topic, into;
  std::optional<std::string> link = {};  // a dry run has none
  std::vector<ReplayPart> parts = {};
  Metadata source = {};  // has only the partitions that are read
  Reach reach = Reach::kTopic;
  tributary::link::ReplayDefinition definition = {};
  bool is_complete = true;          // false: the archive could not be searched for records of the span
  bool leaves_letters_out = false;  // dead letters without key and value
};
Json to_json(const ReplayPart& part);
Json to_json(const ReplayPlan& plan);
// Copies records into another topic of the same cluster, by a link that the brokers carry out.
Result<std::optional<ReplayPlan>> replay(Session& session, const ReplayOptions& options);
// With the option `wait`, this follows. It returns when all records are copied, which can take any time, and
// deletes the link.
Status await_replay(Session& session, ReplayPlan plan);

}  // namespace tributary::ops
