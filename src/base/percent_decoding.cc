#include "tributary/base/percent_decoding.h"

#include <charconv>
#include <cstdint>

namespace tributary {

PercentDecoded decode_percents(std::string_view text, char for_plus) {
  PercentDecoded decoded;
  decoded.text.reserve(text.size());
  for (size_t at = 0; at < text.size(); ++at) {
    const char* const digits = text.data() + at + 1;
    uint8_t byte = 0;
    if (text[at] != '%') {
      decoded.text += text[at] == '+' ? for_plus : text[at];
    } else if (text.size() - at >= 3 && std::from_chars(digits, digits + 2, byte, 16).ptr == digits + 2) {
      decoded.text += static_cast<char>(byte);
      at += 2;
    } else {
      decoded.text += '%';
      decoded.is_well_formed = false;
    }
  }
  return decoded;
}

}  // namespace tributary
