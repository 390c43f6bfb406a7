// The formats of files with rows.
#pragma once
#include <cstdint>

namespace tributary::formats {

enum class FileFormat : uint8_t { kAvro, kParquet };

}  // namespace tributary::formats
