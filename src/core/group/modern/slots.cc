#include "modern/slots.h"

#include <iterator>

namespace tributary::group {

Slots normalized(Slots slots) {
  std::sort(slots.begin(), slots.end());
  slots.erase(std::unique(slots.begin(), slots.end()), slots.end());
  return slots;
}

Slots both(const Slots& a, const Slots& b) {
  Slots result;
  std::ranges::set_intersection(a, b, std::back_inserter(result));
  return result;
}

Slots either(const Slots& a, const Slots& b) {
  Slots result;
  std::ranges::set_union(a, b, std::back_inserter(result));
  return result;
}

Slots without(const Slots& a, const Slots& b) {
  Slots result;
  std::ranges::set_difference(a, b, std::back_inserter(result));
  return result;
}

}  // namespace tributary::group
