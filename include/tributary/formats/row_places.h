// Reads which records a file has: the columns partition, offset and timestamp. It understands Avro and
// Parquet as RowFormat writes them, with any codec and any schema of values. Any thread.
#pragma once
#include <functional>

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

}  // namespace tributary::formats
