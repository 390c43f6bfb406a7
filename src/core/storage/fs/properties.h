// Reads and writes Kafka's meta.properties. Unknown keys are kept.
#pragma once
#include <map>
#include <string>
#include <string_view>

#include "tributary/base/result.h"

namespace tributary::storage {

using Properties = std::map<std::string, std::string, std::less<>>;

// Decodes the text first, because users edit these files. Fails only if it is malformed UTF-16.
Result<Properties> parse_properties(std::string_view bytes);
std::string format_properties(const Properties& properties);

}  // namespace tributary::storage
