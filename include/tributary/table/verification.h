// Compares the rows of a table with the archived records below its positions. A row matches a record with the
// same partition, offset, timestamp and checksum. Blocks; its memory does not grow with the table.
#pragma once
#include "tributary/table/place.h"

namespace tributary::table {

struct Verification {
  int64_t version = 0;
  int64_t rows = 0;     // of the table
  int64_t matched = 0;  // records that have a row
  int64_t missing = 0, duplicated = 0;
  // The other rows. They are `unchecked` if the archive no longer has all that the table was made of.
  int64_t unexpected = 0, unchecked = 0;
  std::vector<std::string> examples = {};  // of the first faults
};

// Fails with kCancelled if `goes_on` returns false. It holds `most_records` in memory at a time.
Result<Verification> verify_table(const Place& place, size_t batch_limit,
                                  const std::function<bool()>& goes_on, size_t most_records = 1 << 20);

}  // namespace tributary::table
