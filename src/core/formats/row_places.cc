#include "tributary/formats/row_places.h"

#include "avro_file.h"
#include "parquet_file.h"

namespace tributary::formats {
namespace {

constexpr std::array<std::string_view, 6> kFirstFields = {"topic",     "partition", "offset",
                                                          "timestamp", "key",       "value"};
constexpr std::string_view kBesideTypedValues = "unparsed";  // only files with typed values have this field
using Rewritten = std::optional<std::vector<uint8_t>>;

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

using VisitAvroRow = std::function<Status(const RowContent&, ByteView row)>;

std::optional<ByteView> take_nullable(CheckedInput& in) {
  return in.take_long() == 0 ? std::nullopt : std::optional(in.take_bytes());
}

Status read_avro_rows(ByteView block, int64_t count, const ValueSchema& schema, const VisitAvroRow& visit) {
  const auto& fields = schema.types[schema.root].fields;
  const bool has_bytes = !std::ranges::contains(fields, kBesideTypedValues, &ValueSchema::Field::name);
  CheckedInput in(block);
  AvroSkipper skipper(schema, in);
  for (; count > 0; --count) {
    const ByteView rest = block.last(in.size());
    in.take_bytes();
    RowContent row{{static_cast<int32_t>(in.take_long()), in.take_long(), in.take_long()},
                   take_nullable(in),
                   {},
                   has_bytes};
    if (has_bytes) row.value = take_nullable(in);
    for (const auto& field : fields | std::views::drop(kFirstFields.size() - (has_bytes ? 0 : 1)))
      skipper.skip(field.use, 0);
    if (!in.ok()) return malformed_part("a row");
    TRIBUTARY_TRY(visit(row, rest.first(rest.size() - in.size())));
  }
  return count == 0 && in.empty() ? Status{} : malformed_part("a block");
}

Status read_avro(ByteView file, size_t memory_limit, ReadHead read_head, AvroHead& head,
                 const VisitAvroRow& visit) {
  ValueSchema schema;
  const auto take_head = [&](AvroHead& stored) -> Status {
    head = stored;
    auto read = read_head(head["avro.schema"]);
    if (!read || !std::ranges::equal(read->types[read->root].fields | std::views::take(kFirstFields.size()),
                                     kFirstFields, {}, &ValueSchema::Field::name))
      return malformed_part("the head");
    schema = std::move(*read);
    return {};
  };
  return read_avro_file(file, memory_limit, take_head, [&](ByteView rows, int64_t count) {
    return read_avro_rows(rows, count, schema, visit);
  });
}

Result<Rewritten> avro_without_rows(ByteView file, std::string_view name, size_t memory_limit,
                                    ReadHead read_head, const ErasesRow& erases) {
  AvroHead head;
  std::vector<bool> erased;
  TRIBUTARY_TRY(read_avro(file, memory_limit, read_head, head, [&](const RowContent& row, ByteView) {
    return erases(row).map([&](bool goes) { erased.push_back(goes); });
  }));
  if (!std::ranges::contains(erased, true)) return std::nullopt;
  const std::string_view codec = head["avro.codec"];
  BlockCompressor compressor(codec == "null"      ? AvroCodec::kNull
                             : codec == "deflate" ? AvroCodec::kDeflate
                             : codec == "snappy"  ? AvroCodec::kSnappy
                                                  : AvroCodec::kZstandard,
                             DeflateForm::kRaw);
  AvroFile out(head["avro.schema"], compressor, marker_of(name));
  size_t next = 0;
  TRIBUTARY_TRY(read_avro(file, memory_limit, read_head, head, [&](const RowContent&, ByteView row) {
    if (!erased[next++]) out.add_row(row);
    return Status{};
  }));
  return std::move(out).finish();
}

std::optional<ByteView> take_nullable(ParquetCursor& cursor) {
  if (cursor.levels().definition > 0) return cursor.take();
  cursor.skip_null();
  return std::nullopt;
}

// Returns for each row whether it is erased.
Result<std::vector<bool>> judge_group(const StoredGroup& group, const ParquetSchema& schema,
                                      size_t memory_limit, const ErasesRow& erases) {
  const auto index_of = [&](std::string_view name) {
    const auto is_named = [&](const auto& one) { return one.path.size() == 1 && one.path[0] == name; };
    return static_cast<size_t>(std::ranges::find_if(schema.columns, is_named) - schema.columns.begin());
  };
  const bool has_bytes = index_of(kBesideTypedValues) == schema.columns.size();
  std::vector<ParquetCursor> cursors;
  cursors.reserve(kFirstFields.size());
  for (const std::string_view name : std::span(kFirstFields).subspan(1, has_bytes ? 5 : 4)) {
    const size_t index = index_of(name);
    if (index == schema.columns.size()) return malformed_part("a row group");
    cursors.emplace_back(group.chunks[index], schema.columns[index], memory_limit);
  }
  std::vector<bool> erased;
  while (std::ranges::all_of(cursors, &ParquetCursor::has_entry)) {
    const RowContent row{
        {static_cast<int32_t>(cursors[0].take_number()), cursors[1].take_number(), cursors[2].take_number()},
        take_nullable(cursors[3]),
        has_bytes ? take_nullable(cursors[4]) : std::nullopt,
        has_bytes};
    TRIBUTARY_ASSIGN(const bool goes, erases(row));
    erased.push_back(goes);
  }
  for (ParquetCursor& cursor : cursors) TRIBUTARY_TRY(cursor.finish());
  if (std::ssize(erased) != group.rows) return malformed_part("a row group");
  return erased;
}

Result<Rewritten> parquet_without_rows(ByteView file, size_t memory_limit, const ErasesRow& erases) {
  TRIBUTARY_ASSIGN(const StoredParquet stored, read_parquet_footer(file));
  TRIBUTARY_ASSIGN(const ParquetSchema schema, columns_of(stored));
  std::vector<std::vector<bool>> erased;
  for (const StoredGroup& group : stored.groups) {
    TRIBUTARY_ASSIGN(erased.emplace_back(), judge_group(group, schema, memory_limit, erases));
  }
  if (!std::ranges::contains(erased | std::views::join, true)) return std::nullopt;
  AvroCodec codec = AvroCodec::kNull;
  for (const AvroCodec one : {AvroCodec::kDeflate, AvroCodec::kSnappy, AvroCodec::kZstandard})
    if (std::cmp_equal(parquet_codec_of(one), stored.groups[0].chunks[0].codec)) codec = one;
  BlockCompressor compressor(codec, DeflateForm::kGzip);
  ParquetFile out(schema, compressor);
  for (size_t i = 0; i < erased.size(); ++i)
    TRIBUTARY_TRY(out.add_group(stored.groups[i], erased[i], memory_limit));
  return std::move(out).finish();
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
  if (AvroHead head; as_text(file).starts_with("Obj\x01"))
    return read_avro(file, memory_limit, read_head, head, [&](const RowContent& row, ByteView) {
      visit(row);
      return Status{};
    });
  if (!as_text(file).starts_with("PAR1")) return fail(Errc::kCorruption, "it is neither Avro nor Parquet");
  TRIBUTARY_ASSIGN(const StoredParquet stored, read_parquet_footer(file));
  for (const StoredGroup& group : stored.groups) TRIBUTARY_TRY(read_group_places(group, memory_limit, visit));
  return {};
}

Result<Rewritten> without_rows(ByteView file, std::string_view name, size_t memory_limit, ReadHead read_head,
                               const ErasesRow& erases) {
  return as_text(file).starts_with("PAR1") ? parquet_without_rows(file, memory_limit, erases)
                                           : avro_without_rows(file, name, memory_limit, read_head, erases);
}

}  // namespace tributary::formats
