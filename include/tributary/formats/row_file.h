// A file of rows while it is written, in one of the formats that the archive knows. One thread.
#pragma once
#include <vector>

#include "tributary/base/bytes.h"

namespace tributary::formats {

class RowFile {
 public:
  virtual ~RowFile() = default;
  // Appends a row that RowWriter has written.
  virtual void add_row(ByteView row) = 0;
  // How many bytes the file takes now.
  virtual size_t size() const = 0;
  // Returns the whole file. Nothing can be added any more.
  virtual std::vector<uint8_t> finish() && = 0;
};

}  // namespace tributary::formats
