// Reads Avro files as the specification says, without the code that writes them. It throws if a file is
// malformed.
#pragma once
#include <snappy-c.h>
#include <zlib.h>

#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/wire/compression.h"

namespace tributary::formats::test {

using Bytes = std::vector<uint8_t>;

class AvroCursor {
 public:
  explicit AvroCursor(ByteView in) : in_(in) {}

  bool at_end() const { return in_.empty(); }
  ByteView take(size_t size) {
    if (size > in_.size()) throw std::runtime_error("the file ends too soon");
    const ByteView taken = in_.first(size);
    in_ = in_.subspan(size);
    return taken;
  }
  int64_t number() {
    uint64_t value = 0;
    for (int shift = 0;; shift += 7) {
      const uint8_t byte = take(1)[0];
      value |= uint64_t{byte & 0x7fu} << shift;
      if (byte < 0x80) return static_cast<int64_t>(value >> 1) ^ -static_cast<int64_t>(value & 1);
    }
  }
  ByteView bytes() { return take(static_cast<size_t>(number())); }
  std::string text() { return std::string(as_text(bytes())); }
  std::optional<std::string> nullable() { return number() == 0 ? std::nullopt : std::optional(text()); }

 private:
  ByteView in_;
};

inline Bytes inflate_block(const std::string& codec, ByteView block) {
  if (codec == "null") return {block.begin(), block.end()};
  Bytes plain(size_t{4} << 20);
  size_t size = plain.size();
  if (codec == "deflate") {
    z_stream stream{};
    inflateInit2(&stream, -MAX_WBITS);
    stream.next_in = mutable_bytes(block).data();
    stream.avail_in = static_cast<uInt>(block.size());
    stream.next_out = plain.data();
    stream.avail_out = static_cast<uInt>(plain.size());
    if (inflate(&stream, Z_FINISH) != Z_STREAM_END) throw std::runtime_error("malformed deflate");
    size = stream.total_out;
    inflateEnd(&stream);
  } else if (codec == "snappy") {
    const size_t end = block.size() - sizeof(uint32_t);
    if (snappy_uncompress(as_text(block).data(), end, reinterpret_cast<char*>(plain.data()), &size) !=
        SNAPPY_OK)
      throw std::runtime_error("malformed snappy");
    if (load_be<uint32_t>(block.data() + end) != crc32(0, plain.data(), static_cast<uInt>(size)))
      throw std::runtime_error("a block has another checksum");
  } else {
    if (!wire::decompress(wire::Codec::kZstd, block, plain, plain.size()))
      throw std::runtime_error("malformed zstd");
    return plain;
  }
  plain.resize(size);
  return plain;
}

struct AvroContent {
  std::map<std::string, std::string> metadata;
  std::string marker;
  Bytes rows;
  int64_t count = 0;
  int blocks = 0;

  explicit AvroContent(ByteView file) {
    AvroCursor in(file);
    if (as_text(in.take(4)) != std::string_view("Obj\1")) throw std::runtime_error("no Avro file");
    while (const int64_t entries = in.number()) {
      for (int64_t i = 0; i < entries; ++i) {
        const std::string name = in.text();
        metadata[name] = in.text();
      }
    }
    marker = as_text(in.take(16));
    for (; !in.at_end(); ++blocks) {
      count += in.number();
      const Bytes plain = inflate_block(metadata["avro.codec"], in.bytes());
      rows.insert(rows.end(), plain.begin(), plain.end());
      if (as_text(in.take(16)) != marker) throw std::runtime_error("a block ends with another marker");
    }
  }
};

}  // namespace tributary::formats::test
