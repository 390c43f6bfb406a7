// Decodes the %XX escapes of URIs.
#pragma once
#include <string>
#include <string_view>

namespace tributary {

// Leaves '+', and each '%' that is not followed by two hex digits.
std::string decode_percents(std::string_view text);

}  // namespace tributary
