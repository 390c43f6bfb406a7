// The offsets of a mirrored partition whose source was restored with fewer records than the mirror has. The
// mirror may have the last copy of the others, so it keeps them, and puts the source's new records behind.
//
// Example: the mirror ends at 120, and the restored source at 100. With the shift {100, 20}, the source's
// record 100 is record 120 of the mirror. If the source later fails back to this mirror, it keeps its offsets
// by the shift {120, -20}, and leaves out the records 100 to 119.
#pragma once
#include <algorithm>
#include <vector>

#include "tributary/base/ids.h"

namespace tributary::link {

struct OffsetShifts {
  struct Shift {
    Offset from = 0;  // at the source
    Offset by = 0;    // in all, up to the next shift
    bool operator==(const Shift&) const = default;
  };
  std::vector<Shift> all = {};  // `from` ascends, and so does `from + by`

  // Returns the offset here of the source's record.
  Offset here(Offset source) const;
  // Returns the offset here behind the source's records below `source`. Kept records may follow there.
  Offset behind(Offset source) const { return std::min(here(source - 1) + 1, here(source)); }
  // Returns the source's offset at which a log continues that ends at `end`.
  Offset there(Offset end) const;
  // The source has other records from `fork` on, and the mirror ends at `end`.
  void rejoin(Offset fork, Offset end);

  OffsetShifts inverse() const;  // with which the source mirrors this log

  bool operator==(const OffsetShifts&) const = default;
};

}  // namespace tributary::link
