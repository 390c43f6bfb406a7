// The topology of a streams group, and what follows from it and the topics that exist: the number of tasks,
// and the sizes of the internal topics.
#pragma once
#include <map>
#include <set>

#include "modern/refusal.h"
#include "tributary/group/coordinator.h"
#include "tributary/wire/records/streams_group.h"

namespace tributary::group {

// The numbers are those in StreamsGroupHeartbeat.
enum class StreamsStatus : int8_t {
  kStaleTopology = 0,
  kMissingSourceTopics = 1,
  kIncorrectlyPartitionedTopics = 2,
  kMissingInternalTopics = StreamsHeartbeat::kMissingInternalTopics,
  kShutdownApplication = 4,
  kAssignmentDelayed = 5,
  kMissingClientTags = 6,  // from version 1 on
};

// Its views point into `bytes`.
struct Topology {
  using Value = wire::streams_group::StreamsGroupTopologyValue;

  // Takes a record's value without its version, or the topology of a request. Returns null if it is
  // malformed.
  static std::unique_ptr<const Topology> parse(ByteView encoded);
  const Value::Subtopology* find(std::string_view id) const;

  std::vector<uint8_t> bytes;
  Value value;                                           // with the subtopologies in order of their ids
  std::set<std::string_view> topics;                     // that have to exist
  std::map<std::string_view, std::string_view> readers;  // the subtopology that reads each topic
};

std::vector<std::string_view> inputs_of(const Topology::Value::Subtopology& subtopology);

// Its views point into the topology.
struct TaskLayout {
  std::optional<StreamsStatus> obstacle;  // why no tasks can be assigned
  std::string detail;
  std::map<std::string_view, int32_t> tasks;       // by subtopology
  std::map<std::string_view, int32_t> partitions;  // by internal topic
  wire::CreateTopicsRequest missing;
};
// Fails if no set of topics would suit the topology.
Checked<TaskLayout> lay_out(const Topology& topology, const Environment& environment);

}  // namespace tributary::group
