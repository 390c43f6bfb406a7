// Pauses that double while something keeps failing. A pause is a number or a duration.
#pragma once
#include <algorithm>
#include <type_traits>

namespace tributary {

// For callers that count failures.
template <typename Pause>
constexpr Pause doubled(Pause first, int times, int most_times) {
  return first * (1 << std::min(times, most_times));
}

// For callers that keep their last pause, which is zero after a success. `longest` wins over `first`.
template <typename Pause>
constexpr Pause next_pause(Pause last, std::type_identity_t<Pause> first,
                           std::type_identity_t<Pause> longest) {
  return std::min(std::max<Pause>(2 * last, first), longest);
}

}  // namespace tributary
