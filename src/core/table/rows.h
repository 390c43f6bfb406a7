// The columns that every table has, and its rows in Avro's binary encoding.
#pragma once
#include "tributary/table/manifests.h"
#include "tributary/wire/record_batch.h"

namespace tributary::table {

// The field IDs of the first columns, and of the field by which a table is partitioned.
inline constexpr int32_t kPartitionId = 1, kOffsetId = 2, kTimestampId = 3, kKeyBytesId = 5;
inline constexpr int32_t kPartitionFieldId = 1000;
inline std::string_view partition_field_name(Kind kind) {
  return kind == Kind::kRecords ? "timestamp_day" : "partition";
}

// The first four columns. They tell a record from another one that has had its offset.
struct Identity {
  int32_t partition = 0;
  Offset offset = 0;
  TimestampMs timestamp = 0;
  int32_t checksum = 0;
  auto operator<=>(const Identity&) const = default;

  static Identity of(int32_t partition, const wire::BatchView& batch, const wire::RecordView& record);
  static Identity of(ByteView row);
  // The value of the partition field.
  int32_t part(Kind kind) const;
};

struct RowHead {
  Identity identity;
  std::string_view key;  // empty for null
  bool is_tombstone = false;

  static RowHead of(ByteView row);
};

// Returns the types of a table's rows. `values` is null if it has no typed values.
formats::ValueSchema row_types(const formats::ValueSchema* values);
// The same, with the typed values of `names`.
Result<formats::TableFormat> format_of(const formats::ColumnNames& names,
                                       std::span<const formats::TableField> before);
// Reads only the columns of Identity.
formats::TableFormat identity_format();

}  // namespace tributary::table
