// The data files of an Iceberg table: Parquet with field IDs, and with all timestamps in microseconds. Rows
// are written and read in Avro's binary encoding. One thread.
#pragma once
#include <functional>
#include <memory>
#include <span>

#include "tributary/formats/row_file.h"
#include "tributary/formats/value_schema.h"

namespace tributary::formats {

// A field of an Iceberg schema.
struct TableField {
  int32_t id = 0;
  std::string name;
  std::string type;  // struct, list, map, or a primitive type such as long
  bool is_required = false;
  std::vector<TableField> fields = {};  // a list has its element here, and a map its key and value
  bool operator==(const TableField&) const = default;
};
int32_t highest_field_id(std::span<const TableField> fields);

class TableFile : public RowFile {
 public:
  // Appends all rows of a data file of this table. Returns their number.
  virtual Result<int64_t> add_file(ByteView file) = 0;
};

class TableFormat {
 public:
  // Fields keep the IDs that `before` has in the same positions, so a struct may only grow at its end. All
  // unions of `rows` must begin with null. Fails with kUnsupported if Parquet cannot have the columns.
  static Result<TableFormat> make(ValueSchema rows, std::span<const TableField> before);
  TableFormat(TableFormat&&) noexcept;
  TableFormat& operator=(TableFormat&&) noexcept;
  ~TableFormat();

  const std::vector<TableField>& fields() const;
  // The format must outlive the file.
  std::unique_ptr<TableFile> open();
  // Visits the rows in their order. Columns are matched by ID, and those that the file lacks are null. Fails
  // with kCorruption if the file is malformed; some rows may have been visited then.
  Status read(ByteView file, const std::function<Status(ByteView row)>& visit) const;

 private:
  struct Parts;
  explicit TableFormat(std::unique_ptr<Parts> parts);

  std::unique_ptr<Parts> parts_;
};

}  // namespace tributary::formats
