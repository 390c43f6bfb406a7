#include "tributary/security/host_address.h"

#include <gtest/gtest.h>

#include "tributary/base/random.h"
#include "tributary/security/principal.h"

namespace tributary::security {
namespace {

TEST(HostAddress, Networks_AreWhatKafkaAccepts) {
  for (const char* host :
       {"10.1.0.0/16", "10.1.2.3/16", "010.001.0.0/16", "0.0.0.0/0", "::/0", "2001:DB8::/128"})
    EXPECT_TRUE(is_network(host)) << host;
  for (const char* host :
       {"10.1.2.3", "*", "", "/", "/8", "10.1.0.0/", "10.1.0/16", "10.1.0.0.0/16", "10.1.0.256/16",
        "10.1.0.0/33", "10.1.0.0/-1", "::/129", "::ffff:10.1.0.0/112", "host/8", "10.1.0.0/8/8"})
    EXPECT_FALSE(is_network(host)) << host;
}

TEST(HostAddress, Network_CoversItsAddressesAndSmallerNetworks) {
  EXPECT_TRUE(covers_host("10.1.0.0/16", "10.1.255.255"));
  EXPECT_TRUE(covers_host("10.1.0.0/16", "10.1.4.0/24"));
  EXPECT_FALSE(covers_host("10.1.0.0/16", "10.0.0.0/8"));
  EXPECT_TRUE(covers_host("2001:db8::/32", "2001:db8:0:0:0:0:0:1"));
  EXPECT_FALSE(covers_host("::/0", "10.1.2.3"));
  EXPECT_FALSE(covers_host("0.0.0.0/0", "0:0:0:0:0:0:0:1"));
  EXPECT_FALSE(covers_host("0.0.0.0/0", "*"));
  EXPECT_FALSE(covers_host("::1", "0:0:0:0:0:0:0:1")) << "single addresses are compared as text";
}

TEST(HostAddress, ChangedBit_LeavesTheNetworkOnlyWithinThePrefix) {
  Random random(1);
  for (int round = 0; round < 2000; ++round) {
    std::vector<uint8_t> bytes(random.below(2) == 0 ? 4 : 16);
    for (uint8_t& byte : bytes) byte = static_cast<uint8_t>(random.below(256));
    const size_t prefix = random.below(bytes.size() * 8 + 1), bit = random.below(bytes.size() * 8);
    const std::string network = host_text(bytes) + "/" + std::to_string(prefix);
    bytes[bit / 8] ^= static_cast<uint8_t>(0x80 >> (bit % 8));
    EXPECT_EQ(covers_host(network, host_text(bytes)), bit >= prefix) << network << " " << bit;
  }
}

}  // namespace
}  // namespace tributary::security
