// Where copies begin if nothing of their source has been copied yet. A flow with `start: latest` skips only
// what was there when its link first saw it. For this, the end offsets of all partitions are written to the
// cluster's dynamic configuration, as tributary.start.LINK.FLOW.TOPIC, before anything is copied. When all of
// them are there, tributary.start.LINK.FLOW says so. Topics and partitions that appear at the source later
// are copied from their beginning, whichever broker leads here.
#pragma once
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tributary/control/image.h"
#include "tributary/link/catalog.h"
#include "tributary/link/definition.h"

namespace tributary::link {

inline constexpr std::string_view kStartConfigPrefix = "tributary.start.";

struct ChosenTopic;

// An operator's request that a gather flow reads its sources again: tributary.rewind.LINK.FLOW. Each position
// in a gathered log has the number of the last rewind before it, so each rewind is carried out once.
inline constexpr std::string_view kRewindConfigPrefix = "tributary.rewind.";
struct Rewind {
  int64_t number = 0;  // higher for each rewind; 0: there was none
  StartAt to;
  bool operator==(const Rewind&) const = default;
};
// Returns an empty Rewind if there is none, or if it cannot be read.
Rewind read_rewind(std::string_view link, std::string_view flow, const control::ConfigMap* defaults);

struct TopicStart {
  std::vector<Offset> ends;  // of the partitions that were there first; -1: unknown, begins at the end
  StartAt others;
  std::vector<Offset> first_seen = {};  // by partition; see StartAt
  StartAt of(size_t partition) const;
};

// The start offsets for one plan.
class StartPoints {
 public:
  // Both must outlive this object. `defaults` is the configuration of the default broker, or null.
  StartPoints(const LinkDefinition& link, const control::ConfigMap* defaults);

  // Returns null if the start has to be written first, or if the source has to report its end offsets before
  // that.
  std::optional<TopicStart> find(const ChosenTopic& chosen, const SourceTopic& there);

  // For the coordinator, after find() has been called for all topics: the settings to write, in this order,
  // and the topics whose end offsets are needed.
  std::vector<std::pair<std::string, std::string>> changes() const;
  const std::set<std::string>& without_ends() const { return without_ends_; }

 private:
  std::string key_of(size_t flow) const;
  bool is_noted(size_t flow) const;

  const LinkDefinition& link_;
  const control::ConfigMap* const defaults_;
  std::vector<std::pair<std::string, std::string>> topics_;
  std::set<std::string> without_ends_;
};

// Returns the offset to begin at. `at_time` is that of the first record at or after the time in `start`; -1:
// no record is that new. The result is below `source_start` if records that were owed have been deleted.
Offset first_offset(const StartAt& start, Offset source_start, Offset source_end, Offset at_time);

}  // namespace tributary::link
