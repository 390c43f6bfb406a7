// Tracks the transactions that the cleaner is in the middle of while it reads a log in offset order. All of
// them have ended: the aborted ones are known beforehand, and all others were committed. Single-threaded.
#pragma once
#include <optional>
#include <queue>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "segment/producer_state.h"
#include "segment/transaction_index.h"

namespace tributary::storage {

class CleanedTransactions {
 public:
  // Adds the aborted transactions that overlap the next part of the log. Known ones may be added again.
  void add_aborted(const std::vector<AbortedEntry>& entries);

  // Returns true if the batch belongs to an aborted transaction.
  bool on_data(const BatchHeader& batch);

  struct MarkerVerdict {
    bool can_go = false;                  // no batch of its transaction is left
    std::optional<AbortedEntry> aborted;  // entry for the index of the segment that keeps the marker
  };
  // `marker` is null for other control batches, which are kept, and for empty ones.
  MarkerVerdict on_control(const BatchHeader& batch, const std::optional<EndMarker>& marker);

 private:
  struct Ongoing {
    AbortedEntry entry;
    bool seen = false;  // a batch of it was read
  };
  struct Later {
    bool operator()(const AbortedEntry& a, const AbortedEntry& b) const {
      return a.first_offset > b.first_offset;
    }
  };
  void begin_aborted_up_to(Offset offset);

  std::priority_queue<AbortedEntry, std::vector<AbortedEntry>, Later> to_come_;
  std::unordered_map<int64_t, Ongoing> aborted_;  // by producer
  std::unordered_set<int64_t> committed_;
};

}  // namespace tributary::storage
