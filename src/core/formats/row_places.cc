#include "tributary/formats/row_places.h"

#include "parquet_input.h"
#include "tributary/formats/avro_container.h"

namespace tributary::formats {
namespace {

constexpr std::array<std::string_view, 4> kPlaceFields = {"topic", "partition", "offset", "timestamp"};

// Avro tells where a row ends only by its schema.
class AvroSkipper {
 public:
  // Values of no bytes can be nested and repeated without end, so the work is limited by the input.
  AvroSkipper(const ValueSchema& schema, CheckedInput& in)
      : schema_(schema), in_(in), steps_left_((in.size() + 64) * 256) {}

  void skip(ValueSchema::Use use, int depth) {
    using Kind = ValueSchema::Kind;
    constexpr int kDeepest = 2'100;  // JSON has up to 1,024 levels, and each can be in a union
    if (steps_left_ == 0 || depth > kDeepest) return in_.refuse();
    --steps_left_;
    if (!in_.ok() || (use.null_at >= 0 && in_.take_long() == use.null_at)) return;
    const ValueSchema::Type& type = schema_.types[use.type];
    switch (type.kind) {
      case Kind::kRecord:
        for (const ValueSchema::Field& field : type.fields) skip(field.use, depth + 1);
        return;
      case Kind::kUnion: {
        const auto branch = static_cast<uint64_t>(in_.take_long());
        return branch < type.fields.size() ? skip(type.fields[branch].use, depth + 1) : in_.refuse();
      }
      case Kind::kArray:
      case Kind::kMap:
        return skip_items(type, depth + 1);
      default:
        in_.take(size_of_simple(type));
    }
  }

 private:
  void skip_items(const ValueSchema::Type& type, int depth) {
    while (int64_t count = in_.take_long()) {
      if (count < 0) return in_.refuse();
      for (; count > 0 && in_.ok(); --count) {
        if (type.kind == ValueSchema::Kind::kMap) in_.take_bytes();
        skip(type.items, depth);
      }
    }
  }

  // Returns what remains of the value after its number, if it begins with one.
  uint64_t size_of_simple(const ValueSchema::Type& type) {
    using Kind = ValueSchema::Kind;
    switch (type.kind) {
      case Kind::kNull:
        return 0;
      case Kind::kBoolean:
        return 1;
      case Kind::kFloat:
        return sizeof(float);
      case Kind::kDouble:
        return sizeof(double);
      case Kind::kFixed:
        return static_cast<uint64_t>(type.size);
      case Kind::kBytes:
      case Kind::kString:
        return static_cast<uint64_t>(in_.take_long());
      default:
        in_.take_long();
        return 0;
    }
  }

  const ValueSchema& schema_;
  CheckedInput& in_;
  size_t steps_left_;
};

Status read_avro_rows(ByteView block, int64_t count, const ValueSchema& schema, const VisitRow& visit) {
  CheckedInput in(block);
  AvroSkipper skipper(schema, in);
  for (; count > 0; --count) {
    in.take_bytes();
    const RowPlace row{static_cast<int32_t>(in.take_long()), in.take_long(), in.take_long()};
    for (const auto& field : schema.types[schema.root].fields | std::views::drop(kPlaceFields.size()))
      skipper.skip(field.use, 0);
    if (!in.ok()) return malformed_part("a row");
    visit(row);
  }
  return count == 0 && in.empty() ? Status{} : malformed_part("a block");
}

Status read_avro_places(ByteView file, size_t memory_limit, ReadHead read_head, const VisitRow& visit) {
  ValueSchema schema;
  const auto take_head = [&](AvroHead& head) -> Status {
    auto read = read_head(head["avro.schema"]);
    if (!read || !std::ranges::equal(read->types[read->root].fields | std::views::take(kPlaceFields.size()),
                                     kPlaceFields, {}, &ValueSchema::Field::name))
      return malformed_part("the head");
    schema = std::move(*read);
    return {};
  };
  return read_avro_file(file, memory_limit, take_head, [&](ByteView rows, int64_t count) {
    return read_avro_rows(rows, count, schema, visit);
  });
}

Status read_group_places(const StoredGroup& group, size_t memory_limit, const VisitRow& visit) {
  static const ParquetSchema::Column kColumns[] = {{ParquetSchema::Type::kInt32, {"partition"}, 0, 0},
                                                   {ParquetSchema::Type::kInt64, {"offset"}, 0, 0},
                                                   {ParquetSchema::Type::kInt64, {"timestamp"}, 0, 0}};
  std::vector<ParquetCursor> cursors;
  cursors.reserve(std::size(kColumns));
  for (const ParquetSchema::Column& column : kColumns) {
    const auto chunk = std::ranges::find(group.chunks, "/" + column.path[0], &StoredChunk::path);
    if (chunk == group.chunks.end() || chunk->chunk.values != group.rows)
      return malformed_part("a row group");
    cursors.emplace_back(*chunk, column, memory_limit);
  }
  while (std::ranges::all_of(cursors, &ParquetCursor::has_entry))
    visit(
        {static_cast<int32_t>(cursors[0].take_number()), cursors[1].take_number(), cursors[2].take_number()});
  for (ParquetCursor& cursor : cursors) TRIBUTARY_TRY(cursor.finish());
  return {};
}

}  // namespace

Status read_row_places(ByteView file, size_t memory_limit, ReadHead read_head, const VisitRow& visit) {
  if (as_text(file).starts_with("Obj\x01")) return read_avro_places(file, memory_limit, read_head, visit);
  if (!as_text(file).starts_with("PAR1")) return fail(Errc::kCorruption, "it is neither Avro nor Parquet");
  TRIBUTARY_ASSIGN(const StoredParquet stored, read_parquet_footer(file));
  for (const StoredGroup& group : stored.groups) TRIBUTARY_TRY(read_group_places(group, memory_limit, visit));
  return {};
}

}  // namespace tributary::formats
