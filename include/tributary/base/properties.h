// Java's properties format: `key = value`, `key: value` or `key value`. Comments begin with # or !, a
// backslash at the end continues the line, and \t \n \r \f \uXXXX and \<any> are escapes. Every text is a
// valid file.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "tributary/base/result.h"

namespace tributary {

struct Property {
  std::string key;
  std::string value;
  int line = 1;  // of its first line, from 1
};

std::vector<Property> parse_properties(std::string_view text);
// Fails if a key or a value is not UTF-8. Comments may be in any encoding.
Result<std::vector<Property>> parse_utf8_properties(std::string_view text);

}  // namespace tributary
