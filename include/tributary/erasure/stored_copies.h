// Searches, and erases from, all that the object store has of a topic name: the archived segments of every
// topic that has had it, the hourly files, the tables, and old versions of these. Calls wait for the store.
#pragma once
#include <set>
#include <unordered_map>

#include "tributary/archive/hourly_target.h"
#include "tributary/base/random.h"
#include "tributary/erasure/sieve.h"

namespace tributary::erasure {

// The objects in which a selector has found nothing, so that the next round need not read them again. It has
// the hash of each key, and what the filter could not read there.
using CleanObjects = std::unordered_map<size_t, Sieve::Tally>;

struct StoreTerms {
  const archive::HourlyTarget& target;
  std::string cluster_id;
  bool erases = false;
  std::vector<std::string> topics;  // all that the erasure has in this cluster
  Random& random;
  TimestampMs now = 0;
  std::vector<std::string> former_clusters = {};  // see copies.h
  // These clusters erase the named topics and their copies themselves, and have their own part in the proof.
  std::set<std::string> erasing_clusters = {};
  std::vector<std::string> names = {};
};

// Returns the places that exist. One with `found` records needs another round, even if they are erased now.
// Fails only if the sieve was stopped or has found too much.
Result<std::vector<reports::ErasurePlace>> visit_stored_copies(Sieve& sieve, const StoreTerms& terms,
                                                               CleanObjects& clean);

}  // namespace tributary::erasure
