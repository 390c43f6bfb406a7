// A record of a coordinator's topic.
#pragma once
#include <optional>
#include <vector>

#include "tributary/wire/writer.h"

namespace tributary::coordinator {

struct Record {
  std::vector<uint8_t> key;
  std::optional<std::vector<uint8_t>> value;  // null: a tombstone
  bool operator==(const Record&) const = default;
};

// Encodes a key behind its type, or a value behind its version.
template <typename Message>
std::vector<uint8_t> prefixed(int16_t prefix, const Message& message, int16_t version) {
  wire::Writer out;
  out.write_int16(prefix);
  message.encode(out, version);
  return std::move(out.buffer());
}

}  // namespace tributary::coordinator
