// The topics that links may gather into, judged by the links' definitions only: it does not matter whether a
// source has records for them or can be reached. Their positions are kept even while nothing arrives.
// Immutable once filled; any thread.
#pragma once
#include <string_view>
#include <vector>

#include "tributary/base/name_patterns.h"
#include "tributary/link/definition.h"

namespace tributary::link {

class GatheredTopics {
 public:
  void add(const LinkDefinition& link);  // also if it is paused
  void add(const GatheredTopics& other) { all_.insert(all_.end(), other.all_.begin(), other.all_.end()); }
  bool contains(std::string_view topic) const;
  // True if a flow selects the source's topic, and gathers it into `topic`.
  bool gathers(std::string_view source, std::string_view topic) const;

 private:
  struct Into {
    std::string name;  // may contain {topic}
    std::shared_ptr<const NamePatterns> sources;
  };
  std::vector<Into> all_;
};

}  // namespace tributary::link
