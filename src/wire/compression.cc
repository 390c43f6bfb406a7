#include "tributary/wire/compression.h"

#include "codecs.h"
#include "tributary/wire/inflated.h"

namespace tributary::wire {

Status compress(Codec codec, ByteView in, std::vector<uint8_t>& out, int level) {
  switch (codec) {
    case Codec::kNone:
      out.insert(out.end(), in.begin(), in.end());
      return {};
    case Codec::kGzip:
      return gzip_compress(in, out, level);
    case Codec::kSnappy:
      return snappy_compress_blocks(in, out);
    case Codec::kLz4:
      return lz4_compress(in, out, level);
    case Codec::kZstd:
      return zstd_compress(in, out, level);
  }
  return fail(Errc::kUnsupported, "unknown compression codec");
}

Status decompress(Codec codec, ByteView in, std::vector<uint8_t>& out, size_t limit) {
  if (codec == Codec::kNone && in.size() > limit) return does_not_fit();
  TRIBUTARY_ASSIGN(const Inflated plain, Inflated::of(codec, in, {limit, IfLarge::kOverdraw}));
  out.assign(plain.bytes().begin(), plain.bytes().end());
  return {};
}

}  // namespace tributary::wire
