// The columns of a Parquet file whose rows have an Avro schema. Arrays and maps become LIST and MAP groups of
// three levels, and logical types have Parquet's counterparts where readers know them.
#pragma once
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "tributary/formats/value_schema.h"

namespace tributary::formats {

struct ParquetSchema {
  enum class Type : uint8_t {
    kBoolean = 0,
    kInt32 = 1,
    kInt64 = 2,
    kFloat = 4,
    kDouble = 5,
    kByteArray = 6,
    kFixedBytes = 7
  };
  struct Column {
    Type type;
    std::vector<std::string> path;
    uint16_t repetition;  // the highest levels
    uint16_t definition;
    uint8_t size = 0;  // of kFixedBytes
    int32_t id = 0;
    uint16_t factor = 1;  // the column has a row's number multiplied by this
  };
  static constexpr int32_t kMostPrecision = 38;

  // Returns kUnsupported with the field's name if Parquet has no columns for it.
  // The files of an Iceberg table have `field_ids`, one for each field, element, key and value, parents
  // first. Their timestamps are in microseconds.
  static Result<ParquetSchema> make(ValueSchema rows, std::span<const int32_t> field_ids = {});

  ValueSchema rows;
  std::vector<uint32_t> widths;  // how many columns each type in `rows` has
  std::vector<Column> columns;
  std::vector<uint8_t> elements;  // Thrift's SchemaElements, one after the other
  uint32_t element_count = 0;
};

}  // namespace tributary::formats
