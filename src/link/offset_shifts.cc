#include "tributary/link/offset_shifts.h"

namespace tributary::link {

Offset OffsetShifts::here(Offset source) const {
  Offset by = 0;
  for (const Shift& shift : all) {
    if (shift.from <= source) by = shift.by;
  }
  return source + by;
}

Offset OffsetShifts::there(Offset end) const {
  Offset source = end;
  for (const Shift& shift : all) {
    if (source < shift.from) break;
    source = std::max(end - shift.by, shift.from);
  }
  return source;
}

void OffsetShifts::rejoin(Offset fork, Offset end) {
  const bool has_more = there(end) > fork;
  std::erase_if(all, [&](const Shift& shift) { return has_more ? shift.from >= fork : shift.from > fork; });
  if (has_more) all.push_back({fork, end - fork});
}

}  // namespace tributary::link
