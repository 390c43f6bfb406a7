// Avro's container format, byte by byte and through each codec.
#include "avro_file.h"

#include <gtest/gtest.h>

#include "avro_reader.h"
#include "tributary/base/random.h"

namespace tributary::formats {
namespace {

using test::AvroContent;
using test::Bytes;

constexpr AvroMarker kMarker = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15};
constexpr AvroCodec kCodecs[] = {AvroCodec::kNull, AvroCodec::kDeflate, AvroCodec::kSnappy,
                                 AvroCodec::kZstandard};

// Each row is one number of type bytes.
Bytes file_of(const std::vector<Bytes>& rows, AvroCodec codec) {
  BlockCompressor compressor(codec, DeflateForm::kRaw);
  AvroFile file(R"("bytes")", compressor, kMarker);
  for (const Bytes& row : rows) file.add_row(row);
  return std::move(file).finish();
}

TEST(AvroFile, TwoRows_HaveTheBytesOfTheSpecification) {
  BlockCompressor compressor(AvroCodec::kNull, DeflateForm::kRaw);
  AvroFile file(R"("long")", compressor, kMarker);
  file.add_row(Bytes{0x02});        // 1
  file.add_row(Bytes{0xd8, 0x04});  // 300
  const std::string marker(kMarker.begin(), kMarker.end());
  const std::string expected = std::string("Obj\x01") +         //
                               "\x04" +                         // a map with two entries
                               "\x14" + "avro.codec" +          // 10 characters
                               "\x08" + "null" +                //
                               "\x16" + "avro.schema" +         //
                               "\x0c" + "\"long\"" +            //
                               std::string(1, '\0') + marker +  // the map ends
                               "\x04" + "\x06" +                // two rows in three bytes
                               "\x02\xd8\x04" + marker;
  EXPECT_EQ(as_text(std::move(file).finish()), expected);
}

TEST(AvroFile, WithoutRows_IsOnlyAHeader) {
  const AvroContent content(file_of({}, AvroCodec::kSnappy));
  EXPECT_EQ(content.blocks, 0);
  EXPECT_EQ(content.metadata.at("avro.schema"), R"("bytes")");
}

TEST(AvroFile, EachCodec_KeepsTheRows) {
  Random random(1);
  std::vector<Bytes> rows;
  Bytes all;
  for (int i = 0; i < 300; ++i) {
    Bytes row(random.below(i == 100 ? 1 << 20 : 2000));
    const bool is_noise = random.one_in(2);  // which cannot be compressed
    for (uint8_t& byte : row) byte = static_cast<uint8_t>(is_noise ? random.next() : 'a');
    all.insert(all.end(), row.begin(), row.end());
    rows.push_back(std::move(row));
  }
  const char* const names[] = {"null", "deflate", "snappy", "zstandard"};
  for (const AvroCodec codec : kCodecs) {
    const Bytes file = file_of(rows, codec);
    const AvroContent content(file);
    EXPECT_EQ(content.metadata.at("avro.codec"), names[static_cast<int>(codec)]);
    EXPECT_EQ(content.count, 300);
    EXPECT_GT(content.blocks, 3);
    EXPECT_EQ(content.rows, all);
    EXPECT_EQ(file_of(rows, codec), file) << "the same rows, after others were compressed";
  }
}

// Text that repeats itself now and then.
Bytes random_block(Random& random) {
  Bytes block(1 + random.below(5000));
  for (size_t i = 0; i < block.size();) {
    block[i] = static_cast<uint8_t>(random.next());
    if (++i < 20 || random.one_in(3)) continue;
    const size_t distance = 1 + random.below(std::min<size_t>(i, 100));
    for (uint64_t left = random.below(40); left > 0 && i < block.size(); --left, ++i)
      block[i] = block[i - distance];
  }
  return block;
}

TEST(BlockCompressor, Deflate_DoesNotDependOnItsPlaceInMemory) {
  Random random(1);
  std::deque<BlockCompressor> compressors;
  for (int i = 0; i < 16; ++i) compressors.emplace_back(AvroCodec::kDeflate, DeflateForm::kRaw);
  for (int i = 0; i < 20'000; ++i) {
    const Bytes block = random_block(random);
    const ByteView one = compressors[0].compress(block);
    const ByteView other = compressors[1 + random.below(15)].compress(block);
    ASSERT_TRUE(std::ranges::equal(one, other)) << i;
  }
}

}  // namespace
}  // namespace tributary::formats
