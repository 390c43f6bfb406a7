#include "tributary/base/percent_decoding.h"

#include <curl/curl.h>

#include <memory>

#include "tributary/base/assert.h"

namespace tributary {

std::string decode_percents(std::string_view text) {
  if (text.empty()) return "";  // to libcurl, a length of 0 means that the text ends with NUL
  int size = 0;
  const std::unique_ptr<char, decltype(&curl_free)> decoded(
      curl_easy_unescape(nullptr, text.data(), static_cast<int>(text.size()), &size), curl_free);
  TRIBUTARY_ASSERT(decoded != nullptr);
  return {decoded.get(), static_cast<size_t>(size)};
}

}  // namespace tributary
