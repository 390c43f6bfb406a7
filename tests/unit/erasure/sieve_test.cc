#include "tributary/erasure/sieve.h"

#include <gtest/gtest.h>

#include "tributary/wire/batch_rewrite.h"
#include "tributary/wire/inflated.h"

namespace tributary::erasure {
namespace {

struct Written {
  Offset offset = 0;
  TimestampMs time = 0;
  std::string key, value, headers;
  bool operator==(const Written&) const = default;
};

std::vector<Written> records_in(const wire::BatchView& batch) {
  std::vector<Written> all;
  const auto plain = wire::Inflated::of(batch, {.limit = 1 << 20}).value();
  for (wire::RecordIterator records(plain.bytes(), batch.record_count()); const auto one = records.next();)
    all.push_back({batch.base_offset() + one->offset_delta, wire::timestamp_of(batch, *one),
                   std::string(as_text(one->key.value())), std::string(as_text(one->value.value())),
                   std::string(as_text(one->headers))});
  return all;
}

std::vector<uint8_t> random_batch(std::mt19937_64& random) {
  wire::BatchBuilder builder({.base_offset = 100,
                              .leader_epoch = LeaderEpoch{3},
                              .codec = static_cast<wire::Codec>(random() % 5),
                              .producer_id = ProducerId{7},
                              .producer_epoch = 1,
                              .base_sequence = 50,
                              .transactional = random() % 2 == 0});
  for (uint64_t left = 1 + random() % 12, customers = 1 + random() % 4; left > 0; --left) {
    const std::vector<wire::Header> headers(random() % 3, {"name", as_bytes("value")});
    builder.append(static_cast<TimestampMs>(random() % 1000), as_bytes(std::to_string(random() % customers)),
                   as_bytes(std::to_string(random())), headers);
  }
  return builder.build();
}

// What producers, transactions and replicas go by.
auto identity_of(const wire::BatchView& batch) {
  return std::tuple(batch.base_offset(), batch.last_offset(), batch.leader_epoch(), batch.producer_id(),
                    batch.producer_epoch(), batch.base_sequence(), batch.is_transactional());
}

TEST(Sieve, AnyBatch_LosesExactlyTheMatchesBelowTheEnd) {
  const reports::ErasureSelector selector{.topic = "t", .filter = R"(key == "0")"};
  const auto sieve = Sieve::make(selector, {}).value();
  for (uint64_t seed = 0; seed < 2'000; ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937_64 random(seed);
    const std::vector<uint8_t> bytes = random_batch(random);
    const wire::BatchView batch = wire::BatchView::parse(bytes).value();
    const auto end = static_cast<Offset>(99 + random() % 20);
    std::vector<Written> others = records_in(batch);
    const size_t matches =
        std::erase_if(others, [end](const Written& one) { return one.key == "0" && one.offset < end; });

    std::vector<uint8_t> rest;
    ASSERT_EQ(sieve->sift(0, end, batch, &rest).value(), matches > 0);
    ASSERT_EQ(sieve->take_tally().found, static_cast<int64_t>(matches));
    if (matches == 0) continue;
    const wire::BatchView sifted = wire::BatchView::parse(rest).value();
    ASSERT_TRUE(sifted.crc_matches() && sifted.size() == rest.size());
    ASSERT_TRUE(identity_of(sifted) == identity_of(batch));
    ASSERT_TRUE(records_in(sifted) == others);
    ASSERT_FALSE(sieve->sift(0, end, sifted, nullptr).value());
    ASSERT_TRUE(wire::is_whole(sifted));
    std::vector<uint8_t> compacted;
    wire::write_empty_batch(sifted, compacted);
    ASSERT_FALSE(wire::is_whole(wire::BatchView::parse(compacted).value()));
  }
}

TEST(Sieve, ValueThatTheFilterCannotRead_MakesThePlaceImpossible) {
  const reports::ErasureSelector selector{.topic = "t", .filter = R"(json("/customer") == "4711")"};
  const auto sieve = Sieve::make(selector, {}).value();
  wire::BatchBuilder builder({});
  builder.append(0, std::nullopt, as_bytes("customer=4711"));
  const std::vector<uint8_t> bytes = builder.build();
  EXPECT_FALSE(sieve->sift(0, 1, wire::BatchView::parse(bytes).value(), nullptr).value());
  reports::ErasurePlace place;
  add_tally(place, sieve->take_tally());
  EXPECT_EQ(place.state, reports::ErasurePlace::kImpossible);
}

}  // namespace
}  // namespace tributary::erasure
