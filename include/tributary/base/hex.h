// Bytes as hexadecimal text.
#pragma once
#include <optional>
#include <string>
#include <string_view>

namespace tributary {

// In lower case.
std::string to_hex(std::string_view bytes);
// Returns null unless the text has two digits for each byte.
std::optional<std::string> from_hex(std::string_view text);
// Takes 16 bytes, and groups their digits as 8-4-4-4-12.
std::string to_uuid_text(std::string_view bytes);

}  // namespace tributary
