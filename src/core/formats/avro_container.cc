#include "tributary/formats/avro_container.h"

#include <isa-l.h>

#include <memory>

#include "avro_file.h"
#include "tributary/formats/checked_input.h"
#include "tributary/wire/compression.h"

namespace tributary::formats {
namespace {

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

}  // namespace

std::vector<uint8_t> write_avro_file(std::string_view name, std::string_view schema, const AvroHead& head,
                                     std::span<const std::vector<uint8_t>> rows) {
  BlockCompressor compressor(AvroCodec::kDeflate, DeflateForm::kRaw);
  AvroFile file(schema, compressor, marker_of(name), head);
  for (const std::vector<uint8_t>& row : rows) file.add_row(row);
  return std::move(file).finish();
}

Status read_avro_file(ByteView file, size_t memory_limit, const std::function<Status(AvroHead&)>& take_head,
                      const std::function<Status(ByteView rows, int64_t count)>& take_block) {
  CheckedInput in(file);
  if (as_text(in.take(4)) != "Obj\x01") in.refuse();
  AvroHead head;
  while (int64_t count = in.take_long()) {
    for (; count > 0 && in.ok(); --count) {
      const std::string_view name = as_text(in.take_bytes());
      head[name] = as_text(in.take_bytes());
    }
  }
  const ByteView marker = in.take(sizeof(AvroMarker));
  if (!in.ok()) return malformed_part("the head");
  TRIBUTARY_TRY(take_head(head));
  for (std::vector<uint8_t> scratch; !in.empty();) {
    const int64_t count = in.take_long();
    const ByteView block = in.take_bytes();
    if (!std::ranges::equal(in.take(marker.size()), marker)) return malformed_part("a block");
    TRIBUTARY_ASSIGN(const ByteView rows, plain_block(head["avro.codec"], block, scratch, memory_limit));
    TRIBUTARY_TRY(take_block(rows, count));
  }
  return {};
}

}  // namespace tributary::formats
