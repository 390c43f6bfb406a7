#include "block_compressor.h"

#include <isa-l.h>
#include <snappy-c.h>

#include "tributary/base/assert.h"

namespace tributary::formats {

struct Deflater {
  isal_zstream stream;
  std::array<uint8_t, ISAL_DEF_LVL3_DEFAULT> work;
};

BlockCompressor::BlockCompressor(AvroCodec codec, DeflateForm form, int zstd_level)
    : codec_(codec), form_(form), zstd_level_(zstd_level) {}
BlockCompressor::~BlockCompressor() = default;

ByteView BlockCompressor::compress(ByteView block) {
  switch (codec_) {
    case AvroCodec::kNull:
      return block;
    case AvroCodec::kDeflate:
      return deflate(block);
    case AvroCodec::kSnappy:
      return compress_snappy(block);
    case AvroCodec::kZstandard:
      out_.clear();
      TRIBUTARY_ASSERT(wire::compress(wire::Codec::kZstd, block, out_, zstd_level_));
  }
  return out_;
}

// ISA-L is faster than zlib. What its levels 1 and 2 return depends on where its state is in memory, so the
// same records would not always give the same bytes.
ByteView BlockCompressor::deflate(ByteView block) {
  constexpr size_t kStoredBlock = 65'535;  // what cannot be compressed is stored in blocks with 5 bytes more
  constexpr size_t kGzipFrame = 18;
  grow(block.size() + 5 * (block.size() / kStoredBlock + 1) + ISAL_DEF_MAX_HDR_SIZE + kGzipFrame);

  if (!deflater_) deflater_ = std::make_unique<Deflater>();
  isal_zstream& stream = deflater_->stream;
  isal_deflate_stateless_init(&stream);
  stream.gzip_flag = form_ == DeflateForm::kGzip ? IGZIP_GZIP : IGZIP_DEFLATE;
  stream.level = 3;
  stream.level_buf = deflater_->work.data();
  stream.level_buf_size = static_cast<uint32_t>(deflater_->work.size());
  stream.end_of_stream = 1;
  stream.next_in = mutable_bytes(block).data();  // the library only reads them
  stream.avail_in = static_cast<uint32_t>(block.size());
  stream.next_out = out_.data();
  stream.avail_out = static_cast<uint32_t>(out_.size());
  TRIBUTARY_ASSERT(isal_deflate_stateless(&stream) == COMP_OK);
  return ByteView(out_).first(stream.total_out);
}

ByteView BlockCompressor::compress_snappy(ByteView block) {
  size_t size = snappy_max_compressed_length(block.size());
  grow(size);
  TRIBUTARY_ASSERT(snappy_compress(as_text(block).data(), block.size(), reinterpret_cast<char*>(out_.data()),
                                   &size) == SNAPPY_OK);
  return ByteView(out_).first(size);
}

void BlockCompressor::grow(size_t size) {
  if (out_.size() < size) out_.resize(size);
}

}  // namespace tributary::formats
