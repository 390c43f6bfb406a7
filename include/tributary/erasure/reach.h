// Which topics belong to an erasure: those that it names, and those that have copies of their records.
#pragma once
#include "tributary/erasure/copies.h"
#include "tributary/link/account.h"
#include "tributary/reports/erasures.h"

namespace tributary::erasure {

// Returns selectors without a filter. `elsewhere` is what the erasure has in other clusters. An origin comes
// before the topics that get its records. Some can be gone, because their copies count all the same.
Result<std::vector<reports::ErasureSelector>> find_topics(const ClusterTopics& cluster,
                                                          const reports::Erasure& erasure,
                                                          const std::vector<reports::ErasedTopic>& elsewhere);

// A topic of another cluster whose records a link copies into a topic, or has copied.
struct Source {
  link::AccountName name;
  bool is_optional = false;  // it is deleted, or need not have any of the records
  bool is_left = false;      // by a mirror that was promoted
};
std::vector<Source> sources_of(const ClusterTopics& cluster, const reports::Erasure& erasure);

}  // namespace tributary::erasure
