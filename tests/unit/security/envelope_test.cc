#include "tributary/security/envelope.h"

#include <gtest/gtest.h>

#include "tributary/base/random.h"

namespace tributary::security {
namespace {

using namespace std::string_view_literals;

TEST(Envelope, Principal_HasKafkasForm) {
  constexpr std::string_view kOfKafka = "\0\0\5User\6admin\0\0"sv;
  EXPECT_EQ(as_text(encode_principal(Principal::of_user("admin"))), kOfKafka);
  EXPECT_EQ(decode_principal(as_bytes(kOfKafka)), Principal::of_user("admin"));
  for (size_t size = 0; size < kOfKafka.size(); ++size)
    EXPECT_FALSE(decode_principal(as_bytes(kOfKafka.substr(0, size)))) << size;
  EXPECT_FALSE(decode_principal(as_bytes("\0\1\5User\6admin\0\0"sv)));
  EXPECT_FALSE(decode_principal(as_bytes("\0\0\5Us:r\6admin\0\0"sv)));
  EXPECT_FALSE(
      decode_principal(encode_principal(Principal::of_user(std::string(kLongestUserName + 1, 'x')))));
}

TEST(Envelope, AnyName_ComesBackUnchanged) {
  Random random(1);
  for (int i = 0; i < 2000; ++i) {
    std::string name(random.below(300), '\0');
    for (char& c : name) c = static_cast<char>(random.below(256));
    const Principal principal = Principal::of_user(name, i % 2 == 0);
    ASSERT_EQ(decode_principal(encode_principal(principal)), principal);
  }
}

TEST(Envelope, Hosts_AreWrittenAsInJava) {
  std::vector<uint8_t> address{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};
  EXPECT_EQ(envelope_host(address), "0:0:0:0:0:0:0:1");
  address[10] = address[11] = 0xFF;
  EXPECT_EQ(envelope_host(address), "0.0.0.1");
  EXPECT_EQ(envelope_host(ByteView(address).first(5)), "");
}

}  // namespace
}  // namespace tributary::security
