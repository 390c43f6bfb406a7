// Writes a file that the command line names.
#pragma once
#include <string>

#include "tributary/base/result.h"

namespace tributary::cli {

// Never replaces a file. One with the same text is no error, because an earlier run may have written it.
Status write_new_file(const std::string& path, const std::string& text);

}  // namespace tributary::cli
