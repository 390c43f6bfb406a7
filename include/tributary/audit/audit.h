// Audits the flows of a platform from end to end: what the sources have, what their links have read, what the
// targets have, and the hourly files. It only asks brokers, and runs under load. docs/guides/verify.md says
// what it proves.
//
// A record is named only with evidence that cannot come from a race. The ends of the sources are fixed first,
// and only offsets that a link has passed are judged. Whatever else stands in the way is "unchecked".
#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tributary/link/definition.h"
#include "tributary/ops/session.h"

namespace tributary::audit {

struct Range {
  Offset from = 0, until = 0;  // exclusive

  bool empty() const { return until <= from; }
  int64_t size() const { return empty() ? 0 : until - from; }
  bool contains(Offset offset) const { return offset >= from && offset < until; }
  Range within(const Range& other) const {
    return {std::max(from, other.from), std::min(until, other.until)};
  }
  bool operator==(const Range&) const = default;
};

// A cluster of the platform.
struct Place {
  std::string name, id;
  client::ClusterOptions access;
  // Its links, which are named like their sources, and the topics that each must copy.
  std::map<std::string, std::set<std::string>> links;
  std::map<std::string, link::LinkDefinition> described = {};  // by name; without those that have variables
};

struct Scope {
  std::optional<TimestampMs> from, until;
  bool is_deep = false;
  std::set<std::string> filed_topics = {};  // whose hourly files are checked; empty: all
  bool counts_removed_files = false;
};

// Whose offsets something is about: those of a flow's source, or of a topic with hourly files. Parts that do
// not apply or are not known are empty.
struct Subject {
  std::string target;  // the cluster that has the link or the files
  std::string link = {}, flow = {};
  std::string cluster = {}, cluster_id = {};
  std::string topic = {};
  Uuid topic_id = {};
  int32_t partition = -1;
  std::string into = {};
  bool operator==(const Subject&) const = default;
};

enum class Kind { kMissing, kDoubled, kUnchecked };
enum class Stage { kLink, kCentre, kHourly };
std::string_view name_of(Kind kind);
std::string_view name_of(Stage stage);

struct Finding {
  Kind kind;
  Stage stage;
  Subject subject;
  Range offsets;  // empty: not known. It can include offsets that the flow does not take.
  std::string reason;
  std::optional<int64_t> records = {};  // if they were counted
};

// The offsets of a partition from its first record of an hour up to that of a later hour.
struct Tally {
  Subject subject;
  TimestampMs hour = 0;
  Range offsets;
  int64_t passed = 0;  // offsets that the link has read, or that have had their turn at hourly files
  int64_t missed = 0;  // offsets, in or before the hour
  std::optional<int64_t> kept = {}, held = {};  // by the link, and of these by the target
  int64_t files = 0;
  std::optional<int64_t> records = {}, found = {};  // that were read, and of these in the target or the files
};

struct Audit {
  std::vector<Finding> findings;
  std::vector<Tally> flows, files;
  int64_t lag = 0;  // offsets that are on their way
  std::vector<std::string> notes;
  // By topic: hourly files that are gone without a finding, usually because their records are gone too.
  std::map<std::string, int64_t> removed_files;
};

// Also stores the summary of each link in its target (ops::audit_key). Fails only if it is interrupted.
Result<Audit> run_audit(const std::vector<Place>& places, const Scope& scope);

ops::Json to_json(const Audit& audit);

}  // namespace tributary::audit
