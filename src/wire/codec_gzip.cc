#include <zlib.h>

#include "codecs.h"
#include "gzip_blocks.h"
#include "tributary/base/assert.h"
#include "tributary/wire/compression.h"

namespace tributary::wire {
namespace {

struct Deflater {
  explicit Deflater(int level) {
    constexpr int kMemoryLevel = 8;
    TRIBUTARY_ASSERT(
        deflateInit2(&stream, level, Z_DEFLATED, kGzipFormat, kMemoryLevel, Z_DEFAULT_STRATEGY) == Z_OK);
  }
  ~Deflater() { deflateEnd(&stream); }
  Deflater(const Deflater&) = delete;
  Deflater& operator=(const Deflater&) = delete;
  z_stream stream{};
};

// zlib takes a pointer to non-const for input that it only reads.
Bytef* input(ByteView in) { return const_cast<Bytef*>(in.data()); }

}  // namespace

Status gzip_compress(ByteView in, std::vector<uint8_t>& out, int level) {
  if (level != kDefaultLevel && (level < 1 || level > 9))
    return fail(Errc::kInvalidArgument, "gzip levels are 1 to 9");
  Deflater deflater(level == kDefaultLevel ? Z_DEFAULT_COMPRESSION : level);
  z_stream& stream = deflater.stream;
  const size_t before = out.size();
  out.resize(before + deflateBound(&stream, in.size()));
  stream.next_in = input(in);
  stream.avail_in = static_cast<uInt>(in.size());
  stream.next_out = out.data() + before;
  stream.avail_out = static_cast<uInt>(out.size() - before);
  TRIBUTARY_ASSERT(deflate(&stream, Z_FINISH) == Z_STREAM_END);
  out.resize(before + stream.total_out);
  return {};
}

Result<size_t> gzip_decompress(ByteView in, MutableBytes out) {
  out = out.first(std::min<size_t>(out.size(), UINT32_MAX));
  if (auto size = inflate_ordinary_gzip(in, out)) return *std::move(size);
  uint8_t nowhere = 0;
  z_stream& stream = inflater(kGzipFormat, in);
  stream.next_out = out.empty() ? &nowhere : out.data();
  stream.avail_out = static_cast<uInt>(out.size());
  do {  // for each member
    inflateReset(&stream);
    const int result = inflate(&stream, Z_FINISH);
    if (result == Z_BUF_ERROR && stream.avail_out == 0) return does_not_fit();
    if (result != Z_STREAM_END) return malformed("gzip");
  } while (stream.avail_in > 0);
  return out.size() - stream.avail_out;
}

}  // namespace tributary::wire
