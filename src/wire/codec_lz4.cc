#include <lz4frame.h>

#include <memory>

#include "codecs.h"
#include "tributary/base/assert.h"
#include "tributary/wire/compression.h"

namespace tributary::wire {
namespace {

constexpr size_t kSmallestFrame = 7;  // magic, two flag bytes, header checksum
constexpr uint8_t kBlocksIndependent = 0x20;
// This is Kafka's default for compression.lz4.level. It stands for lz4's fast mode, like a missing level;
// other levels choose the slow mode.
constexpr int kFastLevel = 9;

struct FreeLz4Context {
  void operator()(LZ4F_dctx* context) const { LZ4F_freeDecompressionContext(context); }
};

LZ4F_dctx* thread_context() {
  static thread_local std::unique_ptr<LZ4F_dctx, FreeLz4Context> context = [] {
    LZ4F_dctx* made = nullptr;
    TRIBUTARY_ASSERT(!LZ4F_isError(LZ4F_createDecompressionContext(&made, LZ4F_VERSION)));
    return std::unique_ptr<LZ4F_dctx, FreeLz4Context>(made);
  }();
  LZ4F_resetDecompressionContext(context.get());
  return context.get();
}

}  // namespace

Status lz4_compress(ByteView in, std::vector<uint8_t>& out, int level) {
  LZ4F_preferences_t preferences{};
  preferences.frameInfo.blockMode = LZ4F_blockIndependent;  // Java clients read no other
  preferences.frameInfo.blockSizeID = LZ4F_max64KB;
  preferences.compressionLevel = level == kDefaultLevel || level == kFastLevel ? 0 : level;
  const size_t before = out.size();
  const size_t bound = LZ4F_compressFrameBound(in.size(), &preferences);
  out.resize(before + bound);
  const size_t size = LZ4F_compressFrame(out.data() + before, bound, in.data(), in.size(), &preferences);
  TRIBUTARY_ASSERT(!LZ4F_isError(size));
  out.resize(before + size);
  return {};
}

Result<size_t> lz4_decompress(ByteView in, MutableBytes out) {
  // Linked blocks are refused, as Kafka does, because its clients could not read them.
  if (in.size() < kSmallestFrame || (in[4] & kBlocksIndependent) == 0) return malformed("lz4");
  size_t filled = out.size(), consumed = in.size();
  const size_t missing =
      LZ4F_decompress(thread_context(), out.data(), &filled, in.data(), &consumed, nullptr);
  if (!LZ4F_isError(missing) && missing > 0 && filled == out.size()) return does_not_fit();
  if (missing != 0 || consumed < in.size()) return malformed("lz4");
  return filled;
}

}  // namespace tributary::wire
