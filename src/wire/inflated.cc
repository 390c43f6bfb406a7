#include "tributary/wire/inflated.h"

#include <fmt/format.h>

#include "codecs.h"
#include "tributary/base/mapped_bytes.h"
#include "tributary/base/shared_budget.h"

namespace tributary::wire {
namespace {

constexpr size_t kGrowth = 4;  // from one attempt to the next

SharedBudget& budget() {
  static SharedBudget of_process(256 << 20);
  return of_process;
}

Result<size_t> inflate_into(Codec codec, ByteView in, MutableBytes out) {
  switch (codec) {
    case Codec::kGzip:
      return gzip_decompress(in, out);
    case Codec::kSnappy:
      return snappy_decompress_any(in, out);
    case Codec::kLz4:
      return lz4_decompress(in, out);
    case Codec::kZstd:
      return zstd_decompress(in, out);
    default:
      return fail(Errc::kUnsupported, "unknown compression codec");
  }
}

}  // namespace

void set_inflation_budget(size_t bytes) { budget().set(bytes); }
size_t inflated_bytes_in_use() { return budget().used(); }

// Only the pages that are written take memory.
struct Inflated::Buffer {
  std::unique_ptr<uint8_t[]> ordinary = {};
  MappedBytes large = {};
  size_t share = 0;  // of the budget

  uint8_t* data() const { return ordinary ? ordinary.get() : large.get(); }

  // Each thread keeps one ordinary buffer.
  static std::unique_ptr<Buffer>& spare() {
    thread_local std::unique_ptr<Buffer> buffer;
    return buffer;
  }
  static std::unique_ptr<Buffer, Release> make(size_t size, const InflateTerms& terms) {
    if (size <= kOrdinaryBytes && spare()) return {spare().release(), {}};
    std::unique_ptr<Buffer, Release> buffer(new Buffer);
    if (size <= kOrdinaryBytes) {
      buffer->ordinary = std::make_unique_for_overwrite<uint8_t[]>(kOrdinaryBytes);
    } else {
      buffer->share = size * terms.copies;
      budget().take(buffer->share, terms.if_large == IfLarge::kWait);
      buffer->large = map_bytes(size);
    }
    return buffer;
  }
  void keep_share(size_t bytes) {
    if (share > bytes) budget().give_back(std::exchange(share, bytes) - bytes);
  }
};

void Inflated::Release::operator()(Buffer* buffer) const {
  std::unique_ptr<Buffer> own(buffer);
  own->large.reset();
  own->keep_share(0);
  if (own->ordinary && !Buffer::spare()) Buffer::spare() = std::move(own);
}

// Each attempt gives its share back before the next one waits, so that two threads cannot wait for each
// other.
Result<Inflated> Inflated::of(Codec codec, ByteView in, const InflateTerms& terms) {
  if (codec == Codec::kNone) {
    Inflated same;
    same.bytes_ = in;
    return same;
  }
  for (size_t room = std::min(kOrdinaryBytes, terms.limit);; room = std::min(room * kGrowth, terms.limit)) {
    Inflated plain;
    plain.buffer_ = Buffer::make(room, terms);
    const auto size = inflate_into(codec, in, {plain.buffer_->data(), room});
    if (terms.allowance != nullptr) terms.allowance->spend(size.value_or(kOrdinaryBytes));
    if (size) {
      plain.bytes_ = {plain.buffer_->data(), *size};
      plain.buffer_->keep_share(*size * terms.copies);
      return plain;
    }
    if (size.error().code != Errc::kTooLarge) return tl::unexpected(size.error());
    if (room == terms.limit)
      return fail(Errc::kTooLarge, fmt::format("decompressed data exceeds the limit of {} bytes", room));
    if (terms.if_large == IfLarge::kRefuse) return fail(Errc::kWouldBlock, "the decompression takes long");
  }
}

}  // namespace tributary::wire
