#include "tributary/formats/row_places.h"

#include <isa-l.h>

#include <memory>

#include "row_places_input.h"
#include "tributary/formats/value_schema.h"
#include "tributary/wire/compression.h"

namespace tributary::formats {
namespace {

constexpr std::array<std::string_view, 4> kPlaceFields = {"topic", "partition", "offset", "timestamp"};
constexpr size_t kSyncMarkerSize = 16;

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

Status inflate_raw(ByteView block, std::vector<uint8_t>& out, size_t limit) {
  constexpr size_t kStep = 128 << 10;
  const auto state = std::make_unique<inflate_state>();
  isal_inflate_init(state.get());
  state->next_in = mutable_bytes(block).data();  // the library only reads them
  state->avail_in = static_cast<uint32_t>(block.size());
  for (out.clear(); state->block_state != ISAL_BLOCK_FINISH; out.resize(out.size() - state->avail_out)) {
    if (out.size() > limit) return fail(Errc::kTooLarge, "a block is too large");
    out.resize(out.size() + kStep);
    state->next_out = &out[out.size() - kStep];
    state->avail_out = kStep;
    const bool is_good = isal_inflate(state.get()) == ISAL_DECOMP_OK;
    if (!is_good || (state->avail_out > 0 && state->block_state != ISAL_BLOCK_FINISH))
      return malformed_part("a block");
  }
  return {};
}

Result<ByteView> plain_block(std::string_view codec, ByteView block, std::vector<uint8_t>& scratch,
                             size_t limit) {
  if (codec == "null") return block;
  if (codec == "deflate") {
    TRIBUTARY_TRY(inflate_raw(block, scratch, limit));
  } else if (codec == "zstandard") {
    TRIBUTARY_TRY(wire::decompress(wire::Codec::kZstd, block, scratch, limit));
  } else if (codec == "snappy" && block.size() >= sizeof(uint32_t)) {
    const ByteView packed = block.first(block.size() - sizeof(uint32_t));
    TRIBUTARY_TRY(wire::decompress(wire::Codec::kSnappy, packed, scratch, limit));
    if (crc32_gzip_refl(0, scratch.data(), scratch.size()) != load_be<uint32_t>(&block[packed.size()]))
      return malformed_part("a block");
  } else {
    return malformed_part("the codec");
  }
  return ByteView(scratch);
}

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

Status read_avro_places(CheckedInput in, size_t memory_limit, ReadHead read_head, const VisitRow& visit) {
  std::map<std::string_view, std::string_view> head;
  while (int64_t count = in.take_long()) {
    for (; count > 0 && in.ok(); --count) {
      const std::string_view name = as_text(in.take_bytes());
      head[name] = as_text(in.take_bytes());
    }
  }
  const ByteView marker = in.take(kSyncMarkerSize);
  const auto schema = read_head(head["avro.schema"]);
  if (!in.ok() || !schema ||
      !std::ranges::equal(schema->types[schema->root].fields | std::views::take(kPlaceFields.size()),
                          kPlaceFields, {}, &ValueSchema::Field::name))
    return malformed_part("the head");
  for (std::vector<uint8_t> scratch; !in.empty();) {
    const int64_t count = in.take_long();
    const ByteView block = in.take_bytes();
    if (!std::ranges::equal(in.take(kSyncMarkerSize), marker)) return malformed_part("a block");
    TRIBUTARY_ASSIGN(const ByteView rows, plain_block(head["avro.codec"], block, scratch, memory_limit));
    TRIBUTARY_TRY(read_avro_rows(rows, count, *schema, visit));
  }
  return {};
}

}  // namespace

Status read_row_places(ByteView file, size_t memory_limit, ReadHead read_head, const VisitRow& visit) {
  CheckedInput in(file);
  const std::string_view magic = as_text(in.take(4));
  if (magic == "Obj\x01") return read_avro_places(in, memory_limit, read_head, visit);
  if (magic == "PAR1") return read_parquet_places(file, memory_limit, visit);
  return fail(Errc::kCorruption, "it is neither Avro nor Parquet");
}

}  // namespace tributary::formats
