// Columns that have room for the values of several schemas, such as the versions of a subject.
//
// Fields are matched by name. A field that some schema lacks can be null. An enum has the symbols of all. An
// int and a long give a long, other numbers a double, and a string and bytes give bytes. Other types that
// differ give a union.
#pragma once
#include <memory>

#include "tributary/base/bytes.h"
#include "tributary/formats/value_schema.h"

namespace tributary::formats {

struct MergedGraph;

class MergedColumns {
 public:
  MergedColumns();
  MergedColumns(MergedColumns&&) noexcept;
  MergedColumns& operator=(MergedColumns&&) noexcept;
  ~MergedColumns();

  // Returns these columns with room for another source. Sources are numbered from 0. Fails with kUnsupported
  // if a type has two meanings, such as milliseconds and microseconds, or if there are too many types.
  Result<MergedColumns> with(std::shared_ptr<const ValueSchema> source) const;
  size_t sources() const;
  Result<ValueSchema> schema() const;

  // Appends `value` in the encoding of schema(). It must be a valid encoding by that source. Returns false
  // and leaves `out` as it was if readers could refuse a file for the value, such as for text that is not
  // UTF-8, or if it would grow to more than a thousand times its size.
  bool convert(size_t source, ByteView value, std::vector<uint8_t>& out) const;

 private:
  std::unique_ptr<MergedGraph> graph_;
};

}  // namespace tributary::formats
