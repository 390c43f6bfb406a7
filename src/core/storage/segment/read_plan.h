// The state of a ReadPlan.
#pragma once
#include "segment/log_view.h"
#include "tributary/storage/log.h"

namespace tributary::storage {

struct ReadPlan::State {
  LogView view;
  ReadRequest request;
  Offset bound = 0;    // the read ends before this offset
  size_t segment = 0;  // where to search, then where the batch was found
  uint64_t search_from = 0;
  // Records below this offset are committed, so the log does not cut them off.
  Offset committed = 0;
  // Where a read of the active segment ends if it is sent from the file.
  BatchBoundary active_cut;
  bool nothing = false;             // there is nothing to read
  std::optional<BatchPlace> place;  // of the first batch, once found
  LogProbe* probe = nullptr;

  static const State& of(const ReadPlan& plan) { return *plan.state_; }

  Status locate(ReadMode mode);
  size_t wanted() const;
  // The leading bytes that are valid batches of this range, and the offset after them.
  struct Checked {
    size_t size = 0;
    Offset next_offset = 0;
    bool ended = false;  // the next batch is beyond the bound or invalid
  };
  // Returns kCorruption if not even the first batch is valid.
  Result<Checked> read_checked(const File& file, MutableBytes buffer, ReadMode mode) const;

  // Where the part that can be sent from the file ends.
  Result<BatchBoundary> cut(ReadMode mode) const;
  // Reads the batches before `end` and returns up to where they are valid.
  Result<BatchBoundary> check_in_file(const File& file, const BatchBoundary& end) const;
  Result<std::vector<AbortedTransaction>> aborted_below(Offset upto, ReadMode mode) const;
  tl::unexpected<Error> corrupt() const;

 private:
  Status locate_in(size_t index, ReadMode mode);
  // Checks more of `bytes`, from where `checked` ends.
  Status check(ByteView bytes, Checked& checked, ReadMode mode) const;
};

}  // namespace tributary::storage
