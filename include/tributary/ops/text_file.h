// Reads files that the command line names.
#pragma once
#include <string>

#include "tributary/base/text_input.h"

namespace tributary::ops {

// Returns the text of a file as UTF-8. The path "-" means standard input.
Result<std::string> read_text_file(const std::string& path, DecodeText decode = decode_text);

}  // namespace tributary::ops
