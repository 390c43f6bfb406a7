// Parses lines of topic, partition and offset, separated by commas or blanks, as rpk and
// kafka-consumer-groups.sh write them. Empty lines and lines that begin with # are skipped.
#pragma once
#include <istream>
#include <map>
#include <string>
#include <utility>

#include "tributary/base/ids.h"
#include "tributary/base/result.h"

namespace tributary::cli {

Result<std::map<std::pair<std::string, int32_t>, Offset>> parse_offset_file(std::istream& in);
// Refuses a file without offsets.
Result<std::map<std::pair<std::string, int32_t>, Offset>> read_offset_file(const std::string& path);

}  // namespace tributary::cli
