// Declares a pair of functions for each codec. Decompression goes into a buffer of a fixed size, in one call
// of the library. It returns the size of the result, or kTooLarge if that does not fit.
#pragma once
#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/base/result.h"

namespace tributary::wire {

inline tl::unexpected<Error> malformed(const char* codec) {
  return fail(Errc::kCorruption, std::string("malformed ") + codec + " data");
}
inline tl::unexpected<Error> does_not_fit() {
  return fail(Errc::kTooLarge, "decompressed data exceeds the limit");
}

Status gzip_compress(ByteView in, std::vector<uint8_t>& out, int level);
Result<size_t> gzip_decompress(ByteView in, MutableBytes out);
Status snappy_compress_blocks(ByteView in, std::vector<uint8_t>& out);
Result<size_t> snappy_decompress_any(ByteView in, MutableBytes out);
Status lz4_compress(ByteView in, std::vector<uint8_t>& out, int level);
Result<size_t> lz4_decompress(ByteView in, MutableBytes out);
Status zstd_compress(ByteView in, std::vector<uint8_t>& out, int level);
Result<size_t> zstd_decompress(ByteView in, MutableBytes out);

}  // namespace tributary::wire
