#include <zstd.h>
#include <zstd_errors.h>

#include <memory>

#include "codecs.h"
#include "tributary/base/assert.h"
#include "tributary/wire/compression.h"

namespace tributary::wire {
namespace {

struct FreeZstdContext {
  void operator()(ZSTD_CCtx* context) const { ZSTD_freeCCtx(context); }
  void operator()(ZSTD_DCtx* context) const { ZSTD_freeDCtx(context); }
};

ZSTD_CCtx* compress_context() {
  static thread_local const std::unique_ptr<ZSTD_CCtx, FreeZstdContext> context(ZSTD_createCCtx());
  TRIBUTARY_ASSERT(context != nullptr);
  return context.get();
}

ZSTD_DCtx* decompress_context() {
  static thread_local const std::unique_ptr<ZSTD_DCtx, FreeZstdContext> context(ZSTD_createDCtx());
  TRIBUTARY_ASSERT(context != nullptr);
  return context.get();
}

}  // namespace

Status zstd_compress(ByteView in, std::vector<uint8_t>& out, int level) {
  const size_t before = out.size();
  out.resize(before + ZSTD_compressBound(in.size()));
  const size_t size =
      ZSTD_compressCCtx(compress_context(), out.data() + before, out.size() - before, in.data(), in.size(),
                        level == kDefaultLevel ? ZSTD_CLEVEL_DEFAULT : level);
  TRIBUTARY_ASSERT(!ZSTD_isError(size));
  out.resize(before + size);
  return {};
}

Result<size_t> zstd_decompress(ByteView in, MutableBytes out) {
  const size_t size = ZSTD_decompressDCtx(decompress_context(), out.data(), out.size(), in.data(), in.size());
  if (ZSTD_getErrorCode(size) == ZSTD_error_dstSize_tooSmall) return does_not_fit();
  if (ZSTD_isError(size) || in.empty()) return malformed("zstd");
  return size;
}

}  // namespace tributary::wire
