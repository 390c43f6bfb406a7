#include "parquet_shredder.h"

namespace tributary::formats {
namespace {

class RowWalk {
 public:
  RowWalk(ByteView row, const ParquetSchema& schema, std::vector<ParquetColumn>& columns)
      : in_(row), schema_(schema), next_(columns.data()) {}

  // `depth` is the number of lists around the value.
  [[gnu::always_inline]] void put(ValueSchema::Use use, ParquetLevels levels, uint16_t depth) {
    int64_t branch = 0;
    if (use.null_at >= 0) {
      branch = in_.take_long();
      if (branch == use.null_at) return put_nulls(schema_.widths[use.type], levels);
      ++levels.definition;
    }
    const ValueSchema::Type& type = schema_.rows.types[use.type];
    switch (type.kind) {
      case Kind::kRecord:
        return put_fields(type, levels, depth);
      case Kind::kArray:
      case Kind::kMap:
        return put_items(use.type, levels, depth);
      case Kind::kUnion:
        return put_members(type, use.null_at >= 0 ? branch - 1 : in_.take_long(), levels, depth);
      default:
        return put_value(type, levels);
    }
  }

 private:
  using Kind = ValueSchema::Kind;

  void put_nulls(uint32_t columns, ParquetLevels levels) {
    for (; columns > 0; --columns) (next_++)->put_null(levels);
  }

  [[gnu::noinline]] void put_fields(const ValueSchema::Type& type, ParquetLevels levels, uint16_t depth) {
    for (const ValueSchema::Field& field : type.fields) put(field.use, levels, depth);
  }

  // All members but one are null.
  [[gnu::noinline]] void put_members(const ValueSchema::Type& type, int64_t branch, ParquetLevels levels,
                                     uint16_t depth) {
    const auto& chosen = type.fields[static_cast<size_t>(branch)];
    for (const ValueSchema::Field& member : type.fields) {
      if (&member == &chosen && schema_.rows.types[member.use.type].kind != Kind::kNull) {
        put(member.use, {levels.repetition, static_cast<uint16_t>(levels.definition + 1)}, depth);
      } else {
        put_nulls(schema_.widths[member.use.type], levels);
      }
    }
  }

  [[gnu::noinline]] void put_items(uint32_t index, ParquetLevels levels, uint16_t depth) {
    const ValueSchema::Type& type = schema_.rows.types[index];
    int64_t count = in_.take_long();
    if (count == 0) return put_nulls(schema_.widths[index], levels);
    ParquetColumn* const first = next_;
    ++levels.definition;
    ++depth;
    for (; count > 0; count = in_.take_long()) {
      for (; count > 0; --count, levels.repetition = depth) {
        next_ = first;
        if (type.kind == Kind::kMap) (next_++)->put_bytes(levels, in_.take_bytes());
        put(type.items, levels, depth);
      }
    }
  }

  [[gnu::always_inline]] void put_value(const ValueSchema::Type& type, ParquetLevels levels) {
    ParquetColumn& column = *next_++;
    if (type.logical == ValueSchema::Logical::kDecimal)
      return column.put_decimal(
          levels, type.kind == Kind::kFixed ? in_.take(static_cast<size_t>(type.size)) : in_.take_bytes());
    switch (type.kind) {
      case Kind::kBoolean:
        return column.put_boolean(levels, in_.take(1)[0] != 0);
      case Kind::kFloat:
        return column.put_plain(levels, in_.take(sizeof(float)));
      case Kind::kDouble:
        return column.put_plain(levels, in_.take(sizeof(double)));
      case Kind::kBytes:
      case Kind::kString:
        return column.put_bytes(levels, in_.take_bytes());
      case Kind::kFixed:
        return column.put_bytes(levels, in_.take(static_cast<size_t>(type.size)));
      case Kind::kEnum:
        return column.put_bytes(levels, as_bytes(type.symbols[static_cast<size_t>(in_.take_long())]));
      case Kind::kNull:
        return column.put_null(levels);
      default:
        return column.put_number(levels, in_.take_long());
    }
  }

  AvroInput in_;
  const ParquetSchema& schema_;
  ParquetColumn* next_;  // where the next value belongs
};

}  // namespace

void shred_row(ByteView row, const ParquetSchema& schema, std::vector<ParquetColumn>& columns) {
  RowWalk(row, schema, columns).put({schema.rows.root}, {}, 0);
}

}  // namespace tributary::formats
