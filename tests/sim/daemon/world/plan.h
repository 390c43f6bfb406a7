// What a seed chooses: features, the layout of the region's cluster, and the steps of the day.
#pragma once
#include <array>
#include <bitset>
#include <cstdint>
#include <string_view>
#include <vector>

namespace tributary::sim::daemon {

enum class Feature : uint8_t {
  kTls,
  kIdempotence,
  kTransactions,
  kClassicGroups,
  kConsumerGroups,
  kStreamsGroups,
  kCompaction,
  kRetention,
  kTiering,
  kMirrors,
  kGatherings,
  kHourlyFiles,
  kTwoDisks,
  kNoNodeIds,
  kMovingShards,
  kFlush,
  kOddClients,
  kSchemas,
  kShareGroup,
  kTables,
  kErasures,
  kDefaultTimes,  // retention and uploads every five minutes; otherwise every few seconds
  // These are chores, which the operator does while a fault happens.
  kReplays,
  kRestores,
  kMoves,
  kMorePartitions,
  kTopicChanges,
  kSettings,
  kConsole,
};

inline constexpr auto kFeatureNames = std::to_array<std::string_view>(
    {"tls",         "idempotence",     "transactions",  "classic-groups", "consumer-groups", "streams-groups",
     "compaction",  "retention",       "tiering",       "mirrors",        "gatherings",      "hourly-files",
     "two-disks",   "no-node-ids",     "moving-shards", "flush",          "odd-clients",     "schemas",
     "share-group", "tables",          "erasures",      "default-times",  "replays",         "restores",
     "moves",       "more-partitions", "topic-changes", "settings",       "console"});

struct Features : std::bitset<kFeatureNames.size()> {
  bool has(Feature feature) const { return test(static_cast<size_t>(feature)); }
  void add(Feature feature) { set(static_cast<size_t>(feature)); }
  bool has_links() const { return has(Feature::kMirrors) || has(Feature::kGatherings); }
  bool has_archive() const {
    return has(Feature::kTiering) || has(Feature::kRestores) || has(Feature::kHourlyFiles) ||
           has(Feature::kTables);
  }
};

inline bool is_chore(size_t feature) { return feature >= static_cast<size_t>(Feature::kReplays); }

enum class Layout : uint8_t {
  kThree,
  kGrown,  // the same, from a single node
  kFive,   // two of them are only brokers
  kApart,  // three controllers and four brokers
};
inline constexpr auto kLayoutNames = std::to_array<std::string_view>({"three", "grown", "five", "apart"});

// Its choices depend on its own seed only, so it does the same if earlier steps are left out.
struct Step {
  size_t number = 0;
  size_t fault = 0;  // see faults/faults.h
  uint64_t seed = 0;
  Features features;  // those that are at work, chores included
};

struct Plan {
  uint64_t seed = 0;
  Features features;
  Layout layout = Layout::kThree;
  std::vector<Step> steps;
};

}  // namespace tributary::sim::daemon
