#include "tributary/link/backlog.h"

#include <algorithm>

namespace tributary::link {

void Backlog::note(int64_t bytes, Offset next, Offset end) {
  if (next_ >= 0 && next > next_) bytes_per_offset_ = std::max(kLeastPerOffset, bytes / (next - next_));
  next_ = next;
  const Offset offsets = std::clamp<Offset>(end - next, 0, INT32_MAX);
  const int64_t left = offsets * bytes_per_offset_;
  long_ = long_ ? left + bytes > share_ / 2 : left > share_;
}

}  // namespace tributary::link
