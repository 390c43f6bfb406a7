// Reads and writes the files in the operator's folders.
#pragma once
#include <string>

#include "tributary/base/whole_file.h"

namespace tributary::platform {

// A missing file is empty.
Result<std::string> content_of(const std::filesystem::path& path);
// Creates the directories that are missing.
Status put_file(const std::filesystem::path& path, std::string_view text, mode_t mode);

}  // namespace tributary::platform
