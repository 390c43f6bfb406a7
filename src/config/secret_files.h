// A secret setting with the suffix _file is read from that file. The place of its origin then names the file.
#pragma once
#include <fmt/format.h>

#include "tributary/config/values.h"

namespace tributary::config {

inline constexpr std::string_view kFileSuffix = "_file";
inline constexpr std::string_view kReadFrom = ", read from ";

inline Origin read_from(Origin origin, std::string_view file) {
  origin.where += fmt::format("{}{}", kReadFrom, file);
  return origin;
}

// Returns the file of a setting of a key store or trust store, or an empty text. TLS follows its changes.
inline std::string store_file_of(std::string_view name, const Origin& origin) {
  const size_t at = origin.where.find(kReadFrom);
  const bool is_of_store = name.starts_with("ssl.") || name.find(".ssl.") != std::string_view::npos;
  return is_of_store && at != std::string::npos ? origin.where.substr(at + kReadFrom.size()) : "";
}

}  // namespace tributary::config
