#include "gzip_blocks.h"

#include <isa-l.h>

#include <memory>

#include "tributary/base/assert.h"

namespace tributary::wire {
namespace {

struct Inflater {
  Inflater() { TRIBUTARY_ASSERT(inflateInit(&stream) == Z_OK); }
  ~Inflater() { inflateEnd(&stream); }
  Inflater(const Inflater&) = delete;
  Inflater& operator=(const Inflater&) = delete;
  z_stream stream{};
  uint8_t nowhere = 0;
};

// A block can begin anywhere in a byte.
struct BlockStart {
  BlockStart(ByteView in, size_t bit)
      : count(static_cast<int>(8 - bit % 8)), bits(in[bit / 8] >> bit % 8), rest(in.subspan(bit / 8 + 1)) {}
  bool is_last() const { return (bits & 1) != 0; }

  int count, bits;  // of the first byte
  ByteView rest;
};

bool has_valid_header(const BlockStart& block) {
  constexpr int kIsAfterBlockHeader = 256;
  z_stream& stream = inflater(-MAX_WBITS, block.rest);
  inflatePrime(&stream, block.count, block.bits);
  inflate(&stream, Z_TREES);
  return (stream.data_type & kIsAfterBlockHeader) != 0;
}

// ISA-L stops after the block, because it is told that this is the last one. Returns null after an error.
const inflate_state* inflate_block(const BlockStart& block, MutableBytes out, size_t filled) {
  static thread_local const auto state = std::make_unique_for_overwrite<inflate_state>();
  isal_inflate_init(state.get());
  const MutableBytes window = out.first(filled).last(std::min<size_t>(filled, ISAL_DEF_HIST_SIZE));
  if (!window.empty())
    isal_inflate_set_dict(state.get(), window.data(), static_cast<uint32_t>(window.size()));
  state->read_in = static_cast<uint64_t>(block.bits | 1);
  state->read_in_length = block.count;
  state->next_in = const_cast<uint8_t*>(block.rest.data());
  state->avail_in = static_cast<uint32_t>(block.rest.size());
  state->next_out = out.data() + filled;
  state->avail_out = static_cast<uint32_t>(out.size() - filled);
  return isal_inflate(state.get()) == ISAL_DECOMP_OK ? state.get() : nullptr;
}

bool is_trailer_of(ByteView plain, ByteView trailer) {
  const uint64_t expected = uint64_t{plain.size()} << 32 | crc32_gzip_refl(0, plain.data(), plain.size());
  return trailer.size() == sizeof expected &&
         __builtin_bswap64(load_be<uint64_t>(trailer.data())) == expected;
}

}  // namespace

z_stream& inflater(int format, ByteView in) {
  static thread_local Inflater own;
  z_stream& stream = own.stream;
  TRIBUTARY_ASSERT(inflateReset2(&stream, format) == Z_OK);
  stream.next_in = const_cast<Bytef*>(in.data());
  stream.avail_in = static_cast<uInt>(in.size());
  stream.next_out = &own.nowhere;
  stream.avail_out = 0;
  stream.data_type = 0;
  return stream;
}

std::optional<Result<size_t>> inflate_ordinary_gzip(ByteView in, MutableBytes out) {
  constexpr int kIsBeforeBlock = 128;
  constexpr size_t kFreeBlocks = 3, kLeastBlockBytes = 4096;  // each one costs some microseconds
  z_stream& header = inflater(kGzipFormat, in);
  if (out.empty() || inflate(&header, Z_BLOCK) != Z_OK || header.data_type != kIsBeforeBlock)
    return std::nullopt;
  size_t bit = 8 * header.total_in, filled = 0;
  for (size_t blocks = 0; bit < 8 * in.size() && blocks < kFreeBlocks + filled / kLeastBlockBytes; ++blocks) {
    const BlockStart block(in, bit);
    const inflate_state* after = has_valid_header(block) ? inflate_block(block, out, filled) : nullptr;
    if (after == nullptr) break;
    if (after->block_state != ISAL_BLOCK_FINISH) {
      if (after->avail_out == 0) return does_not_fit();
      break;
    }
    filled = out.size() - after->avail_out;
    bit = 8 * (in.size() - after->avail_in) - static_cast<size_t>(after->read_in_length);
    if (!block.is_last()) continue;
    if (is_trailer_of(out.first(filled), in.subspan((bit + 7) / 8))) return filled;
    break;
  }
  return std::nullopt;
}

}  // namespace tributary::wire
