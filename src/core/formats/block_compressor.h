// Compresses the blocks of Avro files and the pages of Parquet files. One thread.
#pragma once
#include <memory>
#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/base/large_buffer.h"
#include "tributary/formats/avro_codec.h"
#include "tributary/wire/compression.h"

namespace tributary::formats {

enum class DeflateForm : uint8_t { kRaw, kGzip };

struct Deflater;

class BlockCompressor {
 public:
  BlockCompressor(AvroCodec codec, DeflateForm form, int zstd_level = wire::kDefaultLevel);
  ~BlockCompressor();

  AvroCodec codec() const { return codec_; }
  // What this returns is valid as long as `block` is, and until the next call.
  ByteView compress(ByteView block);
  void shrink() { free_if_large(out_); }  // to be called when the result is no longer needed

 private:
  ByteView deflate(ByteView block);
  ByteView compress_snappy(ByteView block);
  void grow(size_t size);

  AvroCodec codec_;
  DeflateForm form_;
  int zstd_level_;
  std::vector<uint8_t> out_;
  std::unique_ptr<Deflater> deflater_;
};

}  // namespace tributary::formats
