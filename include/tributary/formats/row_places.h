// Reads which records a file has, and takes rows out of it. It understands Avro and
// Parquet as RowFormat writes them, with any codec and any schema of values. Any thread.
#pragma once
#include <functional>
#include <optional>
#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/base/ids.h"
#include "tributary/formats/value_schema.h"

namespace tributary::formats {

struct RowPlace {
  int32_t partition = 0;
  Offset offset = 0;
  TimestampMs timestamp = 0;
  bool operator==(const RowPlace&) const = default;
};
using VisitRow = std::function<void(const RowPlace&)>;
using ReadHead = Result<ValueSchema> (*)(std::string_view avro_schema);  // see schema/columns.h

// Visits the rows in their order. Fails with kUnsupported for the Parquet of other programs, with kCorruption
// for any other file, and with kTooLarge if a block or a column needs more than `memory_limit` bytes. Some
// rows may have been visited then.
Status read_row_places(ByteView file, size_t memory_limit, ReadHead read_head, const VisitRow& visit);

struct RowContent : RowPlace {
  std::optional<ByteView> key = {}, value = {};
  bool has_bytes_of_value = false;  // if not, the row has it only in typed columns
};
using ErasesRow = std::function<Result<bool>(const RowContent&)>;
// Returns the file without these rows, with its own schema and codec. Null: it has none of them.
Result<std::optional<std::vector<uint8_t>>> without_rows(ByteView file, std::string_view name,
                                                         size_t memory_limit, ReadHead read_head,
                                                         const ErasesRow& erases);

}  // namespace tributary::formats
