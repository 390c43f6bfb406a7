// For the fuzz targets of schemas: whatever a schema's columns take of a record is valid in the merged
// columns.
#pragma once
#include "tributary/base/assert.h"
#include "tributary/formats/merged_columns.h"
#include "tributary/schema/columns.h"
#include "tributary/schema/seeker.h"

namespace tributary::schema {

inline void check_columns(const Schema& schema, ByteView data) {
  for (const ColumnStyle style : {ColumnStyle::kStable, ColumnStyle::kPositional}) {
    const auto source = schema.columns(data, style);
    if (!source) continue;
    Columns::Scratch scratch;
    const std::optional<ByteView> value = (*source)->read(data, scratch);
    formats::ColumnNames names;
    const auto merged = style == ColumnStyle::kStable
                            ? formats::MergedColumns().with((*source)->shared_types(), names)
                            : formats::MergedColumns().with((*source)->shared_types());
    const auto columns = merged.and_then(&formats::MergedColumns::schema);
    if (columns)
      TRIBUTARY_ASSERT(formats::ColumnNames::parse(names.to_json()).value().to_json() == names.to_json());
    std::vector<uint8_t> converted;
    if (!columns || !value || !merged->convert(0, *value, converted)) continue;
    if (const auto reader = parse(Type::kAvro, columns->text, {}))
      TRIBUTARY_ASSERT((*reader)->seeker()->fits(converted));
  }
}

}  // namespace tributary::schema
