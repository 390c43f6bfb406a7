#include "rows.h"

#include <chrono>

#include "tributary/base/crc32c.h"
#include "tributary/formats/avro_encoding.h"
#include "tributary/formats/merged_columns.h"
#include "tributary/formats/row_writer.h"

namespace tributary::table {
namespace {

using formats::ValueSchema;

constexpr size_t kIdentityColumns = 4;

Identity take_identity(formats::AvroInput& in) {
  return {static_cast<int32_t>(in.take_long()), in.take_long(), in.take_long(),
          static_cast<int32_t>(in.take_long())};
}

}  // namespace

Identity Identity::of(int32_t partition, const wire::BatchView& batch, const wire::RecordView& record) {
  return {partition, batch.base_offset() + record.offset_delta,
          formats::row_time(wire::timestamp_of(batch, record)), static_cast<int32_t>(crc32c(record.body()))};
}

Identity Identity::of(ByteView row) {
  formats::AvroInput in(row);
  return take_identity(in);
}

int32_t Identity::part(Kind kind) const {
  using namespace std::chrono;
  return kind == Kind::kLatest ? partition
                               : static_cast<int32_t>(floor<days>(milliseconds(timestamp)).count());
}

RowHead RowHead::of(ByteView row) {
  formats::AvroInput in(row);
  RowHead head{take_identity(in), {}};
  if (in.take_long() != 0) head.key = as_text(in.take_bytes());
  head.is_tombstone = in.take(1)[0] != 0;
  return head;
}

// Stored tables depend on these positions. RowEncoder writes the fields in this order.
ValueSchema row_types(const ValueSchema* values) {
  using enum ValueSchema::Kind;
  using Use = ValueSchema::Use;
  ValueSchema rows{.types = values != nullptr ? values->types : std::vector<ValueSchema::Type>()};
  const Use number{rows.add({kInt})}, text{rows.add({kString}), 0}, bytes{rows.add({kBytes}), 0};
  const Use header{rows.add({kRecord, {{"key", {text.type}}, {"value", bytes}}})};
  ValueSchema::Type row{
      kRecord,
      {{"partition", number},
       {"offset", {rows.add({kLong})}},
       {"timestamp", {rows.add({.kind = kLong, .logical = ValueSchema::Logical::kTimestamp, .scale = 3})}},
       {"checksum", number},
       {"key_bytes", bytes},
       {"tombstone", {rows.add({kBoolean})}},
       {"leader_epoch", number},
       {"key", text},
       {"headers", {rows.add({.kind = kArray, .items = header})}},
       {"schema_id", {number.type, 0}},
       {"value_text", text},
       {"value_bytes", bytes},
       {"value_error", text}}};
  if (values != nullptr) row.fields.push_back({"value", {values->root, 0}});
  rows.root = rows.add(std::move(row));
  return rows;
}

Result<formats::TableFormat> format_of(const formats::ColumnNames& names,
                                       std::span<const formats::TableField> before) {
  if (names.nodes.empty()) return formats::TableFormat::make(row_types(nullptr), before);
  TRIBUTARY_ASSIGN(const ValueSchema values, formats::MergedColumns::all_of(names).schema());
  return formats::TableFormat::make(row_types(&values), before);
}

formats::TableFormat identity_format() {
  ValueSchema rows = row_types(nullptr);
  rows.types[rows.root].fields.resize(kIdentityColumns);
  return formats::TableFormat::make(std::move(rows), {}).value();
}

}  // namespace tributary::table
