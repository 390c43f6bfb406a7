// Decodes the %XX escapes of URIs.
#pragma once
#include <string>
#include <string_view>

namespace tributary {

struct PercentDecoded {
  std::string text;
  bool is_well_formed = true;  // if not, `text` keeps each '%' that is not followed by two hex digits
};

// A '+' becomes `for_plus`: a space in a query string, and itself elsewhere.
PercentDecoded decode_percents(std::string_view text, char for_plus);

}  // namespace tributary
