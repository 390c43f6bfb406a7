// Compares two files: messages by their names, and fields by their numbers.
#pragma once
#include "protobuf/library.h"

namespace tributary::schema::protobuf {

// See Schema::why_cannot_read(). It takes time in proportion to the files.
std::vector<std::string> compare_files(const File& reader, const File& writer);

}  // namespace tributary::schema::protobuf
