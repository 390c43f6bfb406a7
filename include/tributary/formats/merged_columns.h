// Columns that have room for the values of several schemas, such as the versions of a subject.
//
// Fields are matched by name. Stable columns (formats/column_names.h) can all be null, and have the widest
// type of their kind: long, double, string for an enum, bytes for a fixed, and 38 digits for a decimal.
//
// Topics with files of earlier versions have positional columns, which depend on the schemas in each file. A
// field that some schema lacks can be null. An enum has the symbols of all. An int and a long give a long,
// other numbers a double, and a string and bytes give bytes. Other types that differ give a union.
#pragma once
#include <functional>
#include <memory>

#include "tributary/base/bytes.h"
#include "tributary/formats/column_names.h"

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
  // The same with stable columns. It adds those that `names` lacks, also if it then fails. If it has
  // renamed one, only all_of() has the new name.
  Result<MergedColumns> with(std::shared_ptr<const ValueSchema> source, ColumnNames& names) const;
  // Has no source.
  static MergedColumns all_of(const ColumnNames& names);

  size_t sources() const;
  Result<ValueSchema> schema() const;

  // Appends `value` in the encoding of schema(). Returns false and leaves `out` as it was if it is no valid
  // encoding by that source, if a column would round it, if readers could refuse a file for it, such as for
  // text that is not UTF-8, or if it would grow to more than a thousand times its size. A time beyond the
  // year 9999 becomes null if it can, and sets `has_left_out`.
  bool convert(size_t source, ByteView value, std::vector<uint8_t>& out, bool* has_left_out = nullptr) const;

 private:
  using Merge = std::function<Status(MergedGraph&)>;
  Result<MergedColumns> widened(const Merge& merge) const;

  std::unique_ptr<MergedGraph> graph_;
};

}  // namespace tributary::formats
