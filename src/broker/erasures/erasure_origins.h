// A topic can get matching records after its erasure has begun: from another topic of the cluster, or over a
// link. So its erasure waits until theirs have ended and the links have caught up, and then searches again.
// Links can form a circle, in which none would end first. So each topic also takes one pass whenever all its
// origins have finished as many, and ends after more passes than a record can have steps.
#pragma once
#include "erasures/erasure_peers.h"

namespace tributary::broker {

inline bool has_pending(const std::vector<reports::ErasurePlace>& places) {
  return std::ranges::contains(places, reports::ErasurePlace::kPending, &reports::ErasurePlace::state);
}

struct Origins {
  std::vector<reports::ErasurePlace> places;
  bool have_passed = false;  // just now, so the selector needs new ends
  bool is_last_pass = true;
  std::vector<reports::ErasedTopic> elsewhere;  // all that the erasure has in the clusters of the sources
};
// `copies` are those of the last round. `goals` is what this function keeps from one round to the next.
// Blocks.
Result<Origins> check_origins(ErasureService& service, const reports::Erasure& erasure,
                              const reports::ErasureSelector& selector,
                              const std::vector<reports::ErasureCopy>& copies,
                              std::map<std::string, Offset>& goals, const GoesOn& goes_on);
// Returns the sources that an erasure is not going to reach, for a preview.
Result<std::vector<reports::ErasurePlace>> unreached_sources(
    ErasureService& service, const reports::Erasure& erasure,
    const std::vector<reports::ErasedTopic>& elsewhere);

}  // namespace tributary::broker
