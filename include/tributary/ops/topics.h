// Finds topics, partitions and offsets for several verbs.
#pragma once
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "tributary/base/ids.h"
#include "tributary/ops/client_names.h"
#include "tributary/ops/session.h"
#include "tributary/wire/archive_notes.h"

namespace tributary::ops {

using PartitionId = std::pair<std::string, int32_t>;  // topic and index
using Positions = std::map<PartitionId, Offset>;

// Returns the topics that a command line names, or those whose whole names match it as regular expressions
// (without internal topics). A topic that does not exist is reported with the most similar name, and left
// out.
Result<Metadata> find_topics(Session& session, const std::vector<std::string>& names, bool regex);

// Like find_topics(), for commands that act on all partitions. A broker whose metadata lags would leave out
// new ones, so each topic is described by the broker that knows the most.
Result<Metadata> find_whole_topics(Session& session, const std::vector<std::string>& names);

// Fails with kNotFound if the topic does not exist.
Result<TopicInfo> find_topic(Session& session, const std::string& name);

// Like Cluster::metadata(), for commands that act on the absence of a topic. A broker's metadata may be old,
// so the controller has to confirm it. That needs the right to create the topic; without it the broker is
// believed.
Result<Metadata> confirmed_metadata(Cluster& cluster, const std::vector<std::string>& names);

// In Cluster::metadata(), a topic that the principal may not describe looks like one without partitions.
// Commands that draw conclusions from the partitions use these, which fail with kDenied instead.
Result<Metadata> visible_topics(Cluster& cluster, const std::vector<std::string>& names);
// Also fails, with kBusy, unless the broker has described every topic.
Result<Metadata> existing_topics(Cluster& cluster, const std::vector<std::string>& names);

struct ListedOffset {
  wire::ErrorCode error{};
  Offset offset = -1;      // -1: there is no record that late
  bool has_notes = false;  // the archive has to do with this answer
  wire::ArchiveNotes notes = {};
  Offset deleted_until = 0;  // with kEarliest: how far DeleteRecords has removed records
};

// Sends ListOffsets to the leader of each partition of `topics`, and again if leadership moved.
inline constexpr TimestampMs kEarliest = -2;
inline constexpr TimestampMs kLatest = -1;
inline constexpr TimestampMs kEarliestLocal = -4;
enum class Isolation : int8_t { kReadUncommitted = 0, kReadCommitted = 1 };
enum class Reach { kTopic, kWholeArchive };  // the second includes records that the topic no longer keeps
using OffsetList = std::map<PartitionId, ListedOffset>;
Result<OffsetList> list_offsets(Cluster& cluster, const Metadata& topics, TimestampMs timestamp,
                                Isolation isolation = Isolation::kReadUncommitted,
                                Reach reach = Reach::kTopic);

// By topic. An empty list stands for all partitions.
using PartitionChoices = std::map<std::string, std::vector<int32_t>>;
// topic:0,1 chooses partitions, topic chooses all of them. The choices of one topic add up.
Result<PartitionChoices> parse_partition_choices(const std::vector<std::string>& texts);
Result<std::vector<int32_t>> parse_partitions(std::string_view list);

}  // namespace tributary::ops
