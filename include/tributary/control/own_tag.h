// The tagged fields that this program adds to some of Kafka's messages and records. Apache Kafka ignores
// them.
#pragma once
#include <algorithm>
#include <optional>

#include "tributary/wire/unknown_tags.h"

namespace tributary::control {

inline constexpr uint32_t kOwnTag = 10'000;
inline constexpr uint32_t kInodesTag = 10'001;  // in heartbeats

inline std::optional<ByteView> find_own_tag(const wire::UnknownTags& tags, uint32_t tag = kOwnTag) {
  const auto all = tags.view();
  const auto own = std::ranges::find(all, tag, &wire::UnknownTag::tag);
  return own == all.end() ? std::nullopt : std::optional(own->value);
}

}  // namespace tributary::control
