// Declares the verbs of `tributary topic`. A verb that returns an error has stopped there. Topics that fail
// on their own are reported and do not stop the others.
#pragma once
#include <string>
#include <vector>

#include "tributary/ops/configs.h"
#include "tributary/ops/topics.h"

namespace tributary::ops {

struct TopicNames {
  std::vector<std::string> names;
  bool regex = false;
};

struct TopicCreateOptions {
  TopicNames topics;
  int32_t partitions = -1;  // -1: the broker's default
  int16_t replicas = -1;
  std::vector<std::string> configs;
  bool if_not_exists = false;
  bool dry_run = false;
};
struct CreatedTopic {
  std::string name;
  Uuid id;                                 // zero if the broker does not say
  int32_t partitions = -1, replicas = -1;  // -1: the broker does not say
  wire::ErrorCode error{};
  std::string message;
};
Json to_json(const CreatedTopic& topic);
Result<std::vector<CreatedTopic>> topic_create(Session& session, const TopicCreateOptions& options);

struct TopicListOptions {
  TopicNames topics;
  bool internal = false;
};
struct ListedTopic {
  std::string name;
  Uuid id;
  bool internal = false;
  size_t partitions = 0, replicas = 0;
  std::optional<int64_t> size_bytes = {};  // of the leaders' logs, if they tell it
};
Json to_json(const ListedTopic& topic);
Result<std::vector<ListedTopic>> topic_list(Session& session, const TopicListOptions& options);

struct TopicDescribeOptions {
  TopicNames topics;
  bool summary = false, configs = false, partitions = false;  // if none is set: all three
  bool all_configs = false;
};
struct DescribedPartition {
  PartitionInfo info;
  Offset start = -1, end = -1;  // -1: unknown
  wire::ErrorCode error{};      // says why the end is unknown
};
struct DescribedTopic {
  std::string name;
  Uuid id;
  bool internal = false;
  std::vector<DescribedPartition> partitions;
  ConfigEntries configs;
};
Json to_json(const DescribedPartition& partition);
Json to_json(const DescribedTopic& topic);
Result<std::vector<DescribedTopic>> topic_describe(Session& session, const TopicDescribeOptions& options);

struct TopicOutcome {
  std::string name;
  wire::ErrorCode error{};
  std::string message;
  Uuid id = {};  // only for a deletion; zero if the broker does not say
};
Json to_json(const TopicOutcome& outcome);

struct TopicDeleteOptions {
  TopicNames topics;
  bool if_exists = false;
  bool dry_run = false;
  std::string topic_id = {};  // of the one topic; another one that has taken its name is not deleted
};
Result<std::vector<TopicOutcome>> topic_delete(Session& session, const TopicDeleteOptions& options);

struct TopicAlterOptions {
  TopicNames topics;
  std::vector<std::string> set, remove, append, subtract;
  bool dry_run = false;
};
Result<std::vector<ConfigOutcome>> topic_alter_config(Session& session, const TopicAlterOptions& options);

struct TopicAddPartitionsOptions {
  TopicNames topics;
  int32_t add = 0;    // adds so many partitions
  int32_t total = 0;  // the total number of partitions after the change
  bool dry_run = false;
};
Result<std::vector<TopicOutcome>> topic_add_partitions(Session& session,
                                                       const TopicAddPartitionsOptions& options);

struct TopicTrimOptions {
  TopicNames topics;
  std::string offset;
  std::string partitions;
};
struct PlannedTrim {
  PartitionId id;
  Offset start = 0;   // the first offset now
  Offset offset = 0;  // the first offset to keep
  int32_t leader = -1;
  // What DeleteRecords names. It is 0 for a time before all records here: mirrors may have later ones.
  Offset asked = 0;
};
// Changes nothing.
Result<std::vector<PlannedTrim>> plan_trims(Session& session, const TopicTrimOptions& options);
// Adds footnotes: how many records these would delete, and which groups have not read them.
void note_trimmed_records(Session& session, const std::vector<PlannedTrim>& trims);

struct TrimmedPartition {
  PartitionId id;
  Offset start = -1;  // the new one; -1: unknown
  wire::ErrorCode error{};
  std::optional<Offset> deleted_offsets = {};  // only in a dry run
};
Json to_json(const TrimmedPartition& partition);
TrimmedPartition preview_of(const PlannedTrim& trim);
// If a leader cannot be asked, the report ends early.
std::vector<TrimmedPartition> trim_partitions(Session& session, const std::vector<PlannedTrim>& trims);

}  // namespace tributary::ops
