// Parses lines of topic, partition and offset, separated by commas or blanks, as rpk and
// kafka-consumer-groups.sh write them. Empty lines and lines that begin with # are skipped. The functions are
// pure.
#pragma once
#include <istream>
#include <map>
#include <string>
#include <utility>

#include "tributary/base/ids.h"
#include "tributary/base/result.h"

namespace tributary::ops {

Result<std::map<std::pair<std::string, int32_t>, Offset>> parse_offset_file(std::istream& in);

}  // namespace tributary::ops
