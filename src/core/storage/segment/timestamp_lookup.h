// The state of a TimestampLookup.
#pragma once
#include "segment/log_view.h"
#include "tributary/storage/log.h"

namespace tributary::storage {

struct TimestampLookup::State {
  LogView view;
  Offset from = 0;  // searches offsets in [from, upto)
  Offset upto = 0;
  TimestampMs timestamp = kNoTimestamp;
  size_t segment = 0;         // the search begins here
  bool only_segment = false;  // search no other segment
  TimestampMs active_max_timestamp = kNoTimestamp;
  uint64_t active_search_from = 0;
  size_t inflated_limit = 0;

  Result<std::optional<OffsetAndTimestamp>> search(size_t i, ReadMode mode) const;

 private:
  Result<std::optional<OffsetAndTimestamp>> search_from(size_t i, uint64_t start, ReadMode mode) const;
  Result<uint64_t> search_start(size_t i, ReadMode mode) const;
  Result<std::optional<OffsetAndTimestamp>> search_batch(ByteView bytes, ReadMode mode) const;
};

}  // namespace tributary::storage
