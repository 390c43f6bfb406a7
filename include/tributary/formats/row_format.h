// Opens files that have the same format, codec and columns. One thread.
#pragma once
#include <memory>
#include <string_view>

#include "tributary/base/result.h"
#include "tributary/formats/avro_codec.h"
#include "tributary/formats/file_format.h"
#include "tributary/formats/row_file.h"
#include "tributary/formats/value_schema.h"

namespace tributary::formats {

class RowFormat {
 public:
  // Without `values`, the values are bytes. Returns kUnsupported if the format cannot have the columns.
  static Result<std::unique_ptr<RowFormat>> make(FileFormat format, AvroCodec codec,
                                                 const ValueSchema* values, bool has_key_json = false);

  virtual ~RowFormat() = default;
  // What the names of files end in.
  virtual std::string_view extension() const = 0;
  // `name` is the file's own among those of all pieces. The format must outlive the file.
  virtual std::unique_ptr<RowFile> open(std::string_view name) = 0;
};

}  // namespace tributary::formats
