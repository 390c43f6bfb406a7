#include "tributary/share/state.h"

#include <fmt/format.h>

#include "tributary/base/parse_number.h"

namespace tributary::share {

std::string Key::text() const { return fmt::format("{}:{}:{}", group, topic.to_string(), partition); }

// The group may have colons.
std::optional<Key> Key::parse(std::string_view text) {
  const size_t second = text.rfind(':');
  const size_t first = second == std::string_view::npos ? second : text.substr(0, second).rfind(':');
  if (first == std::string_view::npos || first == 0) return std::nullopt;
  const auto id = Uuid::parse(text.substr(first + 1, second - first - 1));
  const auto index = parse_number<int32_t>(text.substr(second + 1));
  if (!id || !index) return std::nullopt;
  return Key{std::string(text.substr(0, first)), *id, *index};
}

bool is_retriable(wire::ErrorCode error) {
  using enum wire::ErrorCode;
  return error == kCoordinatorLoadInProgress || error == kCoordinatorNotAvailable ||
         error == kNotCoordinator || error == kNetworkException || error == kRequestTimedOut ||
         error == kUnknownTopicOrPartition;  // its broker may not have heard of the topic yet
}

}  // namespace tributary::share
