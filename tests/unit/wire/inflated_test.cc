#include "tributary/wire/inflated.h"

#include <gtest/gtest.h>
#include <isa-l.h>
#include <zlib.h>

#include <atomic>
#include <thread>

#include "tributary/base/random.h"
#include "wire/gzip_blocks.h"

namespace tributary::wire {
namespace {

constexpr size_t kMega = size_t{1} << 20, kNoLimit = 512 * kMega;

std::vector<uint8_t> packed_zeroes(Codec codec, size_t size) {
  std::vector<uint8_t> packed;
  EXPECT_TRUE(compress(codec, std::vector<uint8_t>(size), packed));
  return packed;
}

class InflatedTest : public testing::TestWithParam<Codec> {
 protected:
  ~InflatedTest() override { set_inflation_budget(256 * kMega); }
};
INSTANTIATE_TEST_SUITE_P(Codecs, InflatedTest,
                         testing::Values(Codec::kGzip, Codec::kSnappy, Codec::kLz4, Codec::kZstd));

TEST_P(InflatedTest, OnlyLargeData_TakesItsCopiesFromTheBudget) {
  for (const size_t size : {kOrdinaryBytes, kOrdinaryBytes + 1, 17 * kMega}) {
    const auto plain =
        Inflated::of(GetParam(), packed_zeroes(GetParam(), size), {.limit = kNoLimit, .copies = 3});
    ASSERT_TRUE(plain);
    EXPECT_EQ(plain->bytes().size(), size);
    EXPECT_EQ(inflated_bytes_in_use(), size > kOrdinaryBytes ? 3 * size : 0);
  }
  EXPECT_FALSE(Inflated::of(GetParam(), packed_zeroes(GetParam(), 9 * kMega), {8 * kMega}));
  EXPECT_EQ(inflated_bytes_in_use(), 0u);
}

TEST_P(InflatedTest, NetworkThread_RefusesLargeDataAndSpendsItsTurn) {
  int renewals = 0;
  InflationAllowance allowance([&] { ++renewals; });
  const InflateTerms terms{kNoLimit, IfLarge::kRefuse, 1, &allowance};
  EXPECT_TRUE(Inflated::of(GetParam(), packed_zeroes(GetParam(), 1000), terms));
  EXPECT_FALSE(allowance.is_spent());
  EXPECT_EQ(Inflated::of(GetParam(), packed_zeroes(GetParam(), 5 * kMega), terms).error().code,
            Errc::kWouldBlock);
  EXPECT_TRUE(allowance.is_spent());
  EXPECT_EQ(renewals, 1);
}

TEST_P(InflatedTest, DataAboveTheBudget_IsHeldByOneThreadAtATime) {
  set_inflation_budget(kMega);
  const auto packed = packed_zeroes(GetParam(), 5 * kMega);
  std::vector<std::thread> threads(4);
  for (std::thread& thread : threads) {
    thread = std::thread([&] {
      for (int round = 0; round < 5; ++round) {
        const auto plain = Inflated::of(GetParam(), packed, {kNoLimit});
        std::this_thread::yield();
        EXPECT_EQ(inflated_bytes_in_use(), 5 * kMega);
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
}

// A member with any of the optional fields of the header, as zlib writes it.
std::vector<uint8_t> gzip_member(std::vector<uint8_t> data, Random& random) {
  z_stream stream{};
  deflateInit2(&stream, static_cast<int>(random.below(10)), Z_DEFLATED, MAX_WBITS + 16, 8,
               static_cast<int>(random.below(5)));
  Bytef text[] = "text";
  gz_header header{};
  header.name = random.one_in(2) ? text : nullptr;
  header.comment = random.one_in(2) ? text : nullptr;
  header.extra = random.one_in(2) ? text : nullptr;
  header.extra_len = 4;
  header.hcrc = random.one_in(2) ? 1 : 0;
  deflateSetHeader(&stream, &header);
  std::vector<uint8_t> out(deflateBound(&stream, data.size()) + 100);
  stream.next_in = data.data();
  stream.avail_in = static_cast<uInt>(data.size());
  stream.next_out = out.data();
  stream.avail_out = static_cast<uInt>(out.size());
  EXPECT_EQ(deflate(&stream, Z_FINISH), Z_STREAM_END);
  out.resize(stream.total_out);
  deflateEnd(&stream);
  return out;
}

std::vector<uint8_t> words(size_t size, Random& random) {
  std::string text;
  while (text.size() < size) text += "word" + std::to_string(random.below(uint64_t{1} << random.below(20)));
  return {text.begin(), text.end()};
}

TEST(Gzip, MemberWithManyBlocks_NeedsZlibOnlyForHeaders) {
  for (uint64_t seed = 0; seed < 50; ++seed) {
    Random random(seed);
    const std::vector<uint8_t> data = words(random.below(kMega), random), packed = gzip_member(data, random);
    std::vector<uint8_t> plain(data.size());
    const auto size = inflate_ordinary_gzip(packed, plain);
    ASSERT_TRUE(size && *size == data.size() && plain == data) << "seed " << seed;
    plain.pop_back();
    EXPECT_EQ(gzip_decompress(packed, plain).error().code, Errc::kTooLarge) << "seed " << seed;
  }
}

// Gives the member the trailer that ISA-L alone would accept. Returns false if that refuses its blocks.
bool mend_trailer(std::vector<uint8_t>& member, MutableBytes room) {
  constexpr size_t kHeader = 10;
  const auto state = std::make_unique<inflate_state>();
  isal_inflate_init(state.get());
  state->next_in = member.data() + kHeader;
  state->avail_in = static_cast<uint32_t>(member.size() - kHeader);
  state->next_out = room.data();
  state->avail_out = static_cast<uint32_t>(room.size());
  if (isal_inflate_stateless(state.get()) != ISAL_DECOMP_OK) return false;
  member.resize(member.size() - state->avail_in);
  const auto size = static_cast<uint32_t>(state->next_out - room.data());
  for (const uint32_t field : {crc32_gzip_refl(0, room.data(), size), size})
    for (const int shift : {0, 8, 16, 24}) member.push_back(static_cast<uint8_t>(field >> shift));
  return true;
}

TEST(Gzip, WhatZlibRefuses_IsRefused) {
  std::vector<uint8_t> room(kMega);
  int refused = 0;
  for (uint64_t seed = 0; seed < 20'000; ++seed) {
    Random random(seed);
    std::vector<uint8_t> packed;
    ASSERT_TRUE(compress(Codec::kGzip, words(20 + random.below(600), random), packed));
    packed[10 + random.below(std::min<size_t>(packed.size() - 10, 50))] ^=
        static_cast<uint8_t>(1 << random.below(8));
    if (!mend_trailer(packed, room)) continue;
    z_stream& stream = inflater(kGzipFormat, packed);
    stream.next_out = room.data();
    stream.avail_out = static_cast<uInt>(room.size());
    const bool is_valid = inflate(&stream, Z_FINISH) == Z_STREAM_END;
    ASSERT_EQ(gzip_decompress(packed, room).has_value(), is_valid) << "seed " << seed;
    refused += is_valid ? 0 : 1;
  }
  EXPECT_GT(refused, 10);
}

TEST(Gzip, WhateverZlibWrites_IsReadAndChecked) {
  for (uint64_t seed = 0; seed < 2000; ++seed) {
    Random random(seed);
    std::vector<uint8_t> whole, packed;
    for (uint64_t members = 1 + random.below(3); members > 0; --members) {
      std::vector<uint8_t> data(random.below(uint64_t{1} << random.below(14)));
      for (uint8_t& byte : data) byte = static_cast<uint8_t>(random.below(1 + seed % 256));
      const auto member = gzip_member(data, random);
      whole.insert(whole.end(), data.begin(), data.end());
      packed.insert(packed.end(), member.begin(), member.end());
    }
    const auto plain = Inflated::of(Codec::kGzip, packed, {kNoLimit});
    ASSERT_TRUE(plain && std::ranges::equal(plain->bytes(), whole)) << "seed " << seed;
    packed[packed.size() - 1 - random.below(8)] ^= 1;  // the checksum or the size
    ASSERT_FALSE(Inflated::of(Codec::kGzip, packed, {kNoLimit})) << "seed " << seed;
  }
}

}  // namespace
}  // namespace tributary::wire
