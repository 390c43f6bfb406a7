// Which partition of a gathered topic reads a source partition. Only that partition's log has the position in
// the source, so the choice must never change, whatever partitions either side gets later. It is in the
// cluster's dynamic configuration as tributary.gather.TOPIC, and is written before anything is copied.
#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tributary/base/uuid.h"

namespace tributary::link {

inline constexpr std::string_view kGatherConfigPrefix = "tributary.gather.";

struct GatherLayout {
  // Source partitions below `until` that no earlier step covers go to their number modulo `partitions`.
  struct Step {
    size_t until = 0, partitions = 0;
    bool operator==(const Step&) const = default;
  };
  Uuid topic_id = {};  // of the gathered topic
  std::vector<Step> steps = {};
  // For a table. Each of its first partitions() partitions reads all source partitions, and keeps the keys
  // that place_by_key() gives it. So a key reaches one partition, however its sources are partitioned.
  bool by_key = false;

  std::optional<size_t> reader_of(size_t source_partition) const;  // null: not decided yet
  // Decides for all of `sources` partitions. The topic has `partitions` now.
  void extend(size_t sources, size_t partitions);
  size_t partitions() const { return steps.empty() ? 0 : steps.back().partitions; }

  bool operator==(const GatherLayout&) const = default;
};

// Returns a layout without steps if the text is not valid.
GatherLayout parse_layout(std::string_view json);
std::string to_json(const GatherLayout& layout);

}  // namespace tributary::link
