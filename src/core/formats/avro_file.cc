#include "avro_file.h"

#include <isa-l.h>

#include "tributary/formats/avro_encoding.h"

namespace tributary::formats {
namespace {

// Large enough to compress well, and small enough for a reader to skip to any place.
constexpr size_t kBlockBytes = size_t{64} << 10;

std::string_view codec_name(AvroCodec codec) {
  switch (codec) {
    case AvroCodec::kNull:
      return "null";
    case AvroCodec::kDeflate:
      return "deflate";
    case AvroCodec::kSnappy:
      return "snappy";
    case AvroCodec::kZstandard:
      return "zstandard";
  }
  return {};
}

// Avro has the CRC-32 of the rows after a block that snappy has compressed.
void put_checksum(ByteView rows, std::vector<uint8_t>& out) {
  out.resize(out.size() + sizeof(uint32_t));
  store_be(out.data() + out.size() - sizeof(uint32_t), crc32_gzip_refl(0, rows.data(), rows.size()));
}

}  // namespace

AvroMarker marker_of(std::string_view name) {
  AvroMarker marker;
  const auto* text = as_bytes(name).data();
  store_be(marker.data(), crc64_ecma_refl(0, text, name.size()));
  store_be(marker.data() + 8, crc64_jones_refl(0, text, name.size()));
  return marker;
}

AvroFile::AvroFile(std::string_view schema, BlockCompressor& compressor, const AvroMarker& marker,
                   const AvroHead& more)
    : compressor_(compressor), marker_(marker), content_{'O', 'b', 'j', 1} {
  put_long(content_, 2 + std::ssize(more));
  put_bytes(content_, as_bytes("avro.codec"));
  put_bytes(content_, as_bytes(codec_name(compressor.codec())));
  put_bytes(content_, as_bytes("avro.schema"));
  put_bytes(content_, as_bytes(schema));
  for (const auto& [name, value] : more) {
    put_bytes(content_, as_bytes(name));
    put_bytes(content_, as_bytes(value));
  }
  put_long(content_, 0);
  content_.insert(content_.end(), marker_.begin(), marker_.end());
}

void AvroFile::add_row(ByteView row) {
  rows_.insert(rows_.end(), row.begin(), row.end());
  ++row_count_;
  if (rows_.size() >= kBlockBytes) end_block();
}

void AvroFile::end_block() {
  put_long(content_, row_count_);
  const ByteView compressed = compressor_.compress(rows_);
  const bool has_checksum = compressor_.codec() == AvroCodec::kSnappy;
  put_long(content_, static_cast<int64_t>(compressed.size() + (has_checksum ? sizeof(uint32_t) : 0)));
  content_.insert(content_.end(), compressed.begin(), compressed.end());
  if (has_checksum) put_checksum(rows_, content_);
  content_.insert(content_.end(), marker_.begin(), marker_.end());
  rows_.clear();
  free_if_large(rows_);
  compressor_.shrink();
  row_count_ = 0;
}

std::vector<uint8_t> AvroFile::finish() && {
  if (row_count_ > 0) end_block();
  return std::move(content_);
}

}  // namespace tributary::formats
