// Which strings a metadata record may have. Apache Kafka's nodes replace bytes that are not UTF-8. Then two
// names can become one, and a string can grow too long for their snapshots.
#pragma once
#include <boost/nowide/utf/utf.hpp>
#include <string_view>

namespace tributary::control {

inline constexpr size_t kMaxRecordString = 32'767;

inline bool fits_record(std::string_view text) {
  namespace utf = boost::nowide::utf;
  if (text.size() > kMaxRecordString) return false;
  for (const auto* at = text.begin(); at != text.end();) {
    const utf::code_point code = utf::utf_traits<char>::decode(at, text.end());
    if (code == utf::illegal || code == utf::incomplete) return false;
  }
  return true;
}

}  // namespace tributary::control
