#include "tributary/base/unicode_escape.h"

#include <array>
#include <boost/nowide/utf/utf.hpp>
#include <charconv>
#include <cstdint>
#include <iterator>

namespace tributary {

bool take_unicode_escape(std::string_view& text, std::string& out) {
  namespace utf = boost::nowide::utf;
  constexpr size_t kLength = 6;
  std::array<uint16_t, 2> units{};
  size_t count = 0;
  for (std::string_view rest = text; count < units.size() && rest.size() >= kLength; ++count) {
    const char* const end = rest.data() + kLength;
    if (!rest.starts_with("\\u") || std::from_chars(rest.data() + 2, end, units[count], 16).ptr != end) break;
    rest.remove_prefix(kLength);
  }
  const uint16_t* next = units.data();
  const utf::code_point code = utf::utf_traits<uint16_t>::decode(next, next + count);
  if (!utf::is_valid_codepoint(code)) return false;
  utf::utf_traits<char>::encode(code, std::back_inserter(out));
  text.remove_prefix(kLength * static_cast<size_t>(next - units.data()));
  return true;
}

}  // namespace tributary
