#include "tributary/link/offset_shifts.h"

namespace tributary::link {

// An offset that the other side lacks becomes that of the next record which both have.
Offset OffsetShifts::here(Offset source) const {
  Offset here = source;
  for (const Shift& shift : all) {
    if (source < shift.from) return std::min(here, shift.from + shift.by);
    here = source + shift.by;
  }
  return here;
}

Offset OffsetShifts::there(Offset end) const {
  Offset source = end;
  for (const Shift& shift : all) {
    if (end < shift.from + shift.by) return std::min(source, shift.from);
    source = end - shift.by;
  }
  return source;
}

OffsetShifts OffsetShifts::inverse() const {
  OffsetShifts back;
  for (const Shift& shift : all) back.all.push_back({shift.from + shift.by, -shift.by});
  return back;
}

void OffsetShifts::rejoin(Offset fork, Offset end) {
  const bool has_more = there(end) > fork;
  std::erase_if(all, [&](const Shift& shift) { return has_more ? shift.from >= fork : shift.from > fork; });
  if (!has_more) return;
  std::erase_if(all, [&](const Shift& shift) { return shift.from + shift.by >= end; });
  all.push_back({fork, end - fork});
}

}  // namespace tributary::link
