// A link as the operator defines it: which topics of another cluster are copied into this one, and how. The
// text form is JSON. It is in the region's YAML under `links`. If it is changed while the cluster runs, it is
// in the cluster's dynamic configuration as tributary.link.NAME (of the default broker, because Apache
// Kafka's controllers keep it there and its brokers ignore it).
#pragma once
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tributary/base/ids.h"
#include "tributary/base/result.h"
#include "tributary/base/uuid.h"
#include "tributary/link/time_span.h"

namespace tributary::link {

inline constexpr std::string_view kLinkConfigPrefix = "tributary.link.";
// Apache Kafka cannot read longer configuration values back.
inline constexpr size_t kLongestConfigValue = 32'000;

enum class FlowMode {
  kMirror,  // copies whole batches at the source's offsets, into topics that nobody else writes to
  kGather,  // filters records and merges them into topics of any name, exactly once
};
// By default, a replay drops such records and reports them. Other flows write them to dead_letter_topic().
enum class Unparsable { kDrop, kKeep, kDeadLetter, kDefault };
// What to do if the source has deleted records before they were copied.
enum class Lost {
  kStop,  // the partition fails and reports it
  kGap,   // continues at the source's log start, and counts the missing offsets
};

// The timestamps of gathered records.
enum class Timestamps {
  kKeep,  // as at the source
  kNow,   // the time at which they are written here; the old one is in the header kTimestampHeader
};
inline constexpr std::string_view kTimestampHeader = "tributary.timestamp";  // milliseconds as text

// Where a partition begins if nothing of its source has been copied yet.
struct StartAt {
  enum class Kind { kEarliest, kLatest, kTime, kOffset } kind = Kind::kEarliest;
  int64_t time_ms = 0;
  Offset offset = 0;       // never configured, only computed (start_points.h)
  Offset first_seen = -1;  // where the source's log began when the link first saw it; -1: not known
  bool operator==(const StartAt&) const = default;
};

// Parses earliest, latest or a point in time.
Result<StartAt> parse_start(std::string_view text);
std::string to_text(const StartAt& start);

enum class PartitionBy {
  kSource,   // the number of the partition that the record comes from
  kMurmur2,  // the hash of the key, as in Kafka's Java clients
  kCrc32,    // the same, as in librdkafka
};
std::string_view name_of(PartitionBy rule);

// How a replay chooses the partition of each record (placement.h).
struct Placement {
  int32_t partitions = 1;   // of the target when the replay began; later ones get no records
  bool by_headers = false;  // a dead letter of the target goes to the partition that it names
  PartitionBy otherwise = PartitionBy::kSource;

  // If so, each partition of the target reads all of the source, and keeps its own records. So it still has
  // them in one log with its positions.
  bool spreads() const { return partitions > 1 && (by_headers || otherwise != PartitionBy::kSource); }
  bool operator==(const Placement&) const = default;
};

// What a replay copies. All of it is fixed when the replay begins, so that every leader copies the same.
struct ReplayDefinition {
  struct Range {
    Offset start = 0, end = 0;
    bool operator==(const Range&) const = default;
  };
  Uuid topic_id;                     // of the source; zero if it has none
  std::map<int32_t, Range> offsets;  // by partition of the source; others are not read
  TimeSpan times;
  Placement placement;

  // How many pairs of a source partition and a target partition it has.
  size_t copies() const {
    return offsets.size() * static_cast<size_t>(placement.spreads() ? placement.partitions : 1);
  }
  bool operator==(const ReplayDefinition&) const = default;
};
// Each copy takes memory and a row of the link's report, so a replay that spreads has a limit.
inline constexpr size_t kMostReplayCopies = 20'000;

struct FlowDefinition {
  std::string name;                  // within the link; metrics have it as a label
  std::vector<std::string> topics;   // regular expressions; each must match the whole name
  std::vector<std::string> exclude;  // the same; takes precedence
  FlowMode mode = FlowMode::kMirror;
  std::string into = "{topic}";  // name here; {topic} and {link} are replaced
  std::string filter;            // gather only; empty: keeps all records
  Unparsable unparsable = Unparsable::kDefault;
  std::string dead_letter;  // topic for records that cannot be used
  StartAt start;
  std::optional<TimestampMs> end;   // gather only; the first record from then on ends the copy
  std::vector<int64_t> partitions;  // gather only; of the source; empty: all
  Timestamps timestamps = Timestamps::kKeep;
  Lost lost = Lost::kStop;
  bool archive = false;                    // also reads records that only the source's archive still has
  std::optional<ReplayDefinition> replay;  // gather only; in place of end and partitions
  std::optional<int64_t> retention_ms;     // mirror only; in place of the source's; -1: for ever
  bool keep_partitions = false;            // gather only; see GatherLayout::by_key
  bool operator==(const FlowDefinition&) const = default;
};

inline constexpr std::string_view kUnparsableSuffix = ".unparsable";
// Returns the topic for the records that the flow cannot use for the topic `into`.
std::string dead_letter_topic(const FlowDefinition& flow, std::string_view into);

bool takes_partition(const FlowDefinition& flow, size_t partition);  // of the source
// If two flows of a link gather one topic into one target, only the first reads it. Returns whether the
// second would select records that the first does not.
bool selects_more(const FlowDefinition& second, const FlowDefinition& first);

struct LinkDefinition {
  std::string name;
  std::vector<std::string> bootstrap;  // host:port
  std::string cluster_id;              // empty: the first cluster that answers
  std::string credentials;             // their name in the brokers' files; empty: plaintext
  std::string client_rack;
  bool paused = false;
  bool schemas = true;               // copies the source's _schemas, if this cluster has a registry
  int connections = 4;               // to each source broker, per copying thread
  int64_t max_bytes_per_second = 0;  // per broker of this cluster; 0: no limit
  int32_t fetch_max_bytes = 16 << 20;
  int32_t fetch_max_wait_ms = 500;
  int64_t metadata_refresh_ms = 5'000;
  int64_t group_sync_ms = 5'000;
  std::vector<std::string> groups;  // regular expressions; see copied_groups()
  std::vector<std::string> exclude_groups;
  std::vector<FlowDefinition> flows;
  // Regular expressions for the source's mirrors of this cluster's topics; see add_failback_flow().
  std::vector<std::string> failback = {};
  bool operator==(const LinkDefinition&) const = default;
};

// Returns the patterns of the groups whose offsets the link copies. If it names none, its mirrors get all.
std::vector<std::string> copied_groups(const LinkDefinition& link);

// Fails with kInvalidArgument and says which field is wrong and why. Unknown fields are refused, because a
// misspelt one would have no effect.
Result<LinkDefinition> parse_link(std::string_view name, std::string_view json);
std::string to_json(const LinkDefinition& link);
// If a link is deleted while a configuration file defines it, {"deleted": true, "definitions": [...]} is
// stored in its place. This hides the definitions that the files had then, or all definitions if there is no
// list.
bool is_deleted(std::string_view json);
bool hides(std::string_view deleted, std::string_view definition);

// Brokers add this flow to a link with `failback`. It creates no topic, and copies only into those that have
// failed back.
inline constexpr std::string_view kFailbackFlow = "@failback";
void add_failback_flow(LinkDefinition& link);

// Brokers with a schema registry add this flow to each link that goes on for ever. It gathers and does not
// mirror, so its topic keeps what the source has deleted or lost, and no promotion ends it.
inline constexpr std::string_view kSchemasFlow = "@schemas";
void add_schemas_flow(LinkDefinition& link);
inline bool has_schemas_flow(const LinkDefinition& link) {
  return !link.flows.empty() && link.flows.back().name == kSchemasFlow;
}

// In a flow's "into", this stands for the name of the source's topic.
inline constexpr std::string_view kTopicMark = "{topic}";

// Returns the name of a source's topic in this cluster.
std::string destination_of(const LinkDefinition& link, const FlowDefinition& flow, std::string_view topic);

}  // namespace tributary::link
