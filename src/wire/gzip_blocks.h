// ISA-L decompresses three times as fast as zlib. But it accepts reserved flags and incomplete Huffman codes,
// which consumers refuse, so a batch with them would block its partition. Here zlib reads all headers, and
// ISA-L one block at a time.
#pragma once
#include <zlib.h>

#include <optional>

#include "codecs.h"

namespace tributary::wire {

inline constexpr int kGzipFormat = MAX_WBITS + 16;

// Returns the stream of this thread, at the start of `in` and without room for output.
z_stream& inflater(int format, ByteView in);

// Returns null if zlib must decide: for malformed data, several members, or many small blocks.
std::optional<Result<size_t>> inflate_ordinary_gzip(ByteView in, MutableBytes out);

}  // namespace tributary::wire
