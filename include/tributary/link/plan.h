// Works out what a link has to do, given the present state of its source and of this cluster. Each broker
// makes its own plan. The changes that only one broker should request from the controller are made by the
// link's coordinator. A plan has only the differences between what is and what should be. So the next plan,
// after the cluster has changed, has the next step, and two brokers that do the same for a moment do no harm.
#pragma once
#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "tributary/control/image.h"
#include "tributary/control/topic_defaults.h"
#include "tributary/link/account.h"
#include "tributary/link/catalog.h"
#include "tributary/link/definition.h"
#include "tributary/link/mirror_topic.h"
#include "tributary/link/start_points.h"

namespace tributary::link {

// A topic of the source that a flow selects.
struct ChosenTopic {
  size_t flow = 0;    // index in the definition
  std::string topic;  // at the source
  std::string into;   // its name here
  // Later flows that would copy other records into the same topic, and cannot; each with its source topic.
  std::vector<std::pair<size_t, std::string>> displaced = {};
};
// Checks the name of every topic, so call it only once for each catalog. If several flows select topics for
// the same mirror, the first one wins. A gathered topic can have any number of sources, each by one flow.
std::vector<ChosenTopic> choose_topics(const LinkDefinition& link, const SourceCatalog& source);

// A partition of the source whose records go into a partition here.
struct Feed {
  size_t flow = 0;
  std::string topic;  // at the source, like the next four fields
  Uuid topic_id;
  int32_t partition = 0;
  NodeId leader = kNoNode;
  LeaderEpoch epoch = kNoLeaderEpoch;
  Uuid into;  // the topic here
  int32_t into_partition = 0;
  bool promoting = false;  // started again for a promotion, so it copies up to the source's present end
  StartAt start = {};      // if nothing has been copied yet
  Rewind rewind = {};      // only for gathering
  std::vector<std::string> origins = {};  // clusters that all its records passed through before the source
  bool gathers = false;
  std::vector<AncestorEnd> ancestors = {};  // only for gathering
  OffsetShifts shifts = {};                 // only for a mirror, like the next one
  bool has_own_retention = false;
  bool keeps_producers = false;      // see aside_link()
  bool keeps_tombstones = false;     // only for gathering; see RecordSelector::Selection
  MirrorGaps gaps = {};              // only for a mirror
  bool is_table = false;             // only for gathering; see RecordSelector::Selection
  int32_t key_partitions = 0;        // the same
  int64_t delete_retention_ms = -1;  // of a source that is a table; -1: not known
  // The leader epoch for every request. Before 2.4, Apache Kafka's metadata could have old epochs while
  // replicas moved (KAFKA-9212), and requests with these are refused. A source without topic ids may be that
  // old, so it gets none.
  LeaderEpoch leader_epoch() const { return topic_id.is_zero() ? kNoLeaderEpoch : epoch; }
  bool operator==(const Feed&) const = default;
};

// A topic here for which the link has sources.
struct Target {
  Uuid id = {};
  std::vector<int32_t> led = {};  // the partitions for which this broker has made feeds, if they have any
  std::string waits_for = {};     // why one of its sources has no feed; empty if all have
  bool operator==(const Target&) const = default;
};

struct Plan {
  std::string fault;        // why the link does nothing at all; empty if it works
  bool is_held = false;     // the fault is that of a hold, here or at the source
  std::vector<Feed> feeds;  // for the partitions that this broker leads
  // Topics here that are not copied, or not all of their partitions, and why.
  std::map<std::string, std::string> refused;
  std::set<std::string> stuck;                 // those of them that stay so until an operator acts
  std::vector<std::string> warnings;           // what else degrades the link, such as a flow without a topic
  std::map<std::string, std::string> remarks;  // topics whose settings differ from the source's, and why
  std::map<std::string, std::string> deleted_sources;  // topics here, and what their source may have lost
  std::map<std::string, Target> targets;               // by name
  bool has_all_sources = false;  // the source lists all partitions that are owed, and they have leaders
  // Topics here that have an ancestor in common with the source's. A failback (failback.h) can make them
  // mirrors of these, with this record. If it has a reason, the operator must name the topic. An error says
  // why it is impossible.
  std::map<std::string, Result<MirrorTopic>> returns;
  // For these topics; see FailbackOrder. A topic is missing while that is not known.
  struct Trims {
    std::vector<Offset> trimmed = {}, lacking = {};
    std::string obstacle = {};  // why the mirror could not continue
  };
  std::map<std::string, Trims> trims;
  // The writable topics here that have a common ancestor with one of the source. True: that is their mirror.
  std::map<std::string, bool> counterparts;
  std::set<std::string> replaced;                  // topics here whose place the source has taken
  std::optional<std::chrono::milliseconds> hurry;  // an order waits, so the source is asked this often
  bool copies_groups_by_default = false;           // all coordinators here can tell copied offsets

  // The changes for the coordinator.
  struct NewTopic {
    std::string name;
    int32_t partitions = 0;
    std::map<std::string, std::string> configs;
    int16_t replicas = -1;  // the cluster's default
  };
  struct ConfigChange {
    std::string topic;
    std::string name;
    std::optional<std::string> value;  // null: the default
  };
  std::map<std::string, MirrorTopic> records;               // to write, by topic name here
  std::vector<SettingsStep> steps;                          // of failbacks
  std::vector<std::pair<std::string, std::string>> starts;  // settings to write, in this order
  std::map<std::string, std::string> notes;                 // more settings to write
  std::vector<std::string> spent;                           // settings to delete
  std::set<std::string> unaccounted;                        // topics here whose accounts are among `notes`
  std::set<std::string> without_ends;    // source topics whose end offsets are needed before they can begin
  std::set<std::string> without_starts;  // the same for their log starts
  std::set<std::string> absent;          // source topics to ask for by name
  std::vector<NewTopic> topics;
  std::vector<Uuid> deleted_topics;           // only a recovery deletes any
  std::map<std::string, int32_t> partitions;  // topics that need more partitions; the new total
  std::vector<ConfigChange> configs;
  bool wants_changes() const {
    return !(records.empty() && starts.empty() && notes.empty() && topics.empty() && partitions.empty() &&
             configs.empty() && spent.empty() && deleted_topics.empty() && steps.empty());
  }
};

struct Destination {
  const control::Image& image;
  const MirrorTopics& mirrors;
  std::string_view cluster_id;
  NodeId self = kNoNode;
  std::map<std::string, control::TopicDefault> defaults = {};  // of mirrored_configs()
  std::function<bool(const std::string& topic)> is_archived = [](const std::string&) { return false; };
  TimestampMs now_ms = 1;
  const Failbacks* failbacks = nullptr;
};

// In the cluster's dynamic configuration, with the name of a link: the cluster that it copies from.
inline constexpr std::string_view kLinkedConfigPrefix = "tributary.linked.";
Plan make_plan(const LinkDefinition& link, const SourceCatalog& source, std::span<const ChosenTopic> topics,
               const Destination& here);

// Returns the broker that coordinates the link, one of those that support links. kNoNode if there is none.
NodeId coordinator_of(std::string_view link, const control::Image& image);

// The topic settings that a mirror takes over. Those for placement, replication and throttles are not among
// them, because they depend on this cluster.
std::span<const std::string_view> mirrored_configs();

}  // namespace tributary::link
