#include "tributary/security/host_patterns.h"

#include <gtest/gtest.h>

#include <random>

namespace tributary::security {
namespace {

bool allows_host(const std::string& pattern, const std::string& host, uint16_t port = 9092) {
  return HostPatterns::parse({pattern}).value().matches({"", host, port});
}

TEST(HostPatterns, Names_MatchWholeOrByDomain) {
  EXPECT_TRUE(allows_host("Kafka.example.com", "kafka.EXAMPLE.com."));
  EXPECT_TRUE(allows_host("*.example.com", "a.b.example.com"));
  for (const char* other : {"example.com", "badexample.com", "a.example.com.test", "", "10.0.0.1"})
    EXPECT_FALSE(allows_host("*.example.com", other)) << other;
  EXPECT_FALSE(allows_host("*.example.com", std::string("a.test\0.example.com", 19)));
}

TEST(HostPatterns, Port_CountsIfItIsGiven) {
  EXPECT_TRUE(allows_host("a:9092", "a"));
  EXPECT_FALSE(allows_host("a:9093", "a"));
  EXPECT_TRUE(allows_host("[::1]:9092", "0:0:0:0:0:0:0:1"));
  EXPECT_TRUE(allows_host("fd00::/8", "fd12::1"));
  EXPECT_FALSE(allows_host("10.0.0.0/8:1", "10.0.0.1"));
}

TEST(HostPatterns, Networks_MatchAsTheirNumbersDo) {
  std::mt19937 random(1);
  const auto text = [](uint32_t n) {
    return fmt::format("{}.{}.{}.{}", n >> 24, (n >> 16) & 255, (n >> 8) & 255, n & 255);
  };
  for (int i = 0; i < 10'000; ++i) {
    const auto network = static_cast<uint32_t>(random()), bits = static_cast<uint32_t>(random() % 33);
    const uint32_t address = network ^ (1u << (random() % 32));
    EXPECT_EQ(allows_host(fmt::format("{}/{}", text(network), bits), text(address)),
              uint64_t{network ^ address} >> (32 - bits) == 0);
  }
  EXPECT_FALSE(allows_host("0.0.0.0/0", "localhost"));
}

TEST(HostPatterns, Nonsense_IsRefused) {
  for (const char* text : {"", "*", "*.", ".a", "a b", "a:0", "a:x", "10.0.0.0/33", "a/8", "a*.b"})
    EXPECT_FALSE(HostPatterns::parse({text})) << text;
}

}  // namespace
}  // namespace tributary::security
