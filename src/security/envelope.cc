#include "tributary/security/envelope.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "tributary/wire/reader.h"
#include "tributary/wire/writer.h"

namespace tributary::security {

std::vector<uint8_t> encode_principal(const Principal& principal) {
  const std::string_view text = principal.text;
  wire::Writer out;
  out.write_int16(0);
  out.write_string(text.substr(0, text.find(':')), true);
  out.write_string(principal.name(), true);
  out.write_bool(principal.by_token);
  out.write_uvarint(0);  // no tags
  return out.to_vector();
}

// Version 0 has no tagged fields, so they are not read.
std::optional<Principal> decode_principal(ByteView bytes) {
  wire::Reader in(bytes);
  const int16_t version = in.read_int16();
  const std::string_view type = in.read_string(true);
  const std::string_view name = in.read_string(true);
  const bool by_token = in.read_bool();
  const uint32_t tags = in.read_uvarint();
  if (!in.ok() || version != 0 || (tags == 0 && in.remaining() > 0)) return std::nullopt;
  if (type.find(':') != std::string_view::npos || std::max(type.size(), name.size()) > kLongestUserName)
    return std::nullopt;
  return Principal{fmt::format("{}:{}", type, name), by_token};
}

std::string envelope_host(ByteView address) {
  constexpr std::array<uint8_t, 12> kMapped{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF};
  const bool is_mapped = address.size() == 16 && std::ranges::equal(address.first(kMapped.size()), kMapped);
  return host_text(is_mapped ? address.last(4) : address);
}

}  // namespace tributary::security
