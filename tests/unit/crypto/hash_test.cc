// Published vectors of the hashes, and the forms of base64.
#include "tributary/crypto/hash.h"

#include <gtest/gtest.h>

#include "tributary/base/hex.h"
#include "tributary/base/text.h"
#include "tributary/base/uuid.h"
#include "tributary/crypto/scram.h"

namespace tributary::crypto {
namespace {

TEST(Hashes, OfAbc_AreThePublishedOnes) {
  EXPECT_EQ(to_hex(md5("abc")), "900150983cd24fb0d6963f7d28e17f72");
  EXPECT_EQ(to_hex(sha1("abc")), "a9993e364706816aba3e25717850c26c9cd0d89d");
  EXPECT_EQ(sha256_hex("abc"), "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
  EXPECT_TRUE(to_hex(digest(Hash::kSha512, "abc")).starts_with("ddaf35a193617abacc417349ae204131"));
}

TEST(Hashes, Hmac_IsThatOfRfc4231_AndTakesAnEmptyKey) {
  constexpr std::string_view kText = "what do ya want for nothing?";
  EXPECT_EQ(to_hex(hmac(Hash::kSha256, "Jefe", kText)),
            "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843");
  EXPECT_TRUE(to_hex(hmac(Hash::kSha512, "Jefe", kText)).starts_with("164b7a7bfcf819e2e395fbe73b56e0a3"));
  EXPECT_EQ(hmac(Hash::kSha512, {}, {}).size(), 64u);
}

TEST(Hashes, ScramKeys_AreThoseOfRfc7677) {
  const std::string salt = *from_base64("W22ZaJ0SNY7soEsUEjb6gQ==");
  const auto keys =
      scram_credential(Hash::kSha256, salted_password(Hash::kSha256, "pencil", salt, 4096), salt, 4096);
  EXPECT_EQ(to_base64(keys.stored_key), "WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=");
  EXPECT_EQ(to_base64(keys.server_key), "wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU=");
}

TEST(Secrets, AreTheSame_OnlyInFull) {
  EXPECT_TRUE(same_secret("abc", "abc"));
  EXPECT_FALSE(same_secret("abc", "abd"));
  EXPECT_FALSE(same_secret("abc", "ab"));
  EXPECT_NE(random_bytes(16), random_bytes(16));
  EXPECT_TRUE(is_salt_text(random_text()));
}

TEST(Base64, SpareBits_AreRefusedOnlyByTheExactForms) {
  EXPECT_EQ(from_base64("YR=="), "a");
  EXPECT_FALSE(from_exact_base64("YR=="));
  EXPECT_FALSE(from_base64url("YR"));
  EXPECT_EQ(to_base64url("\xfb\xff"), "-_8");
  EXPECT_EQ(from_base64url("-_8"), "\xfb\xff");
  EXPECT_EQ(Uuid::parse("MkU3OEVBNTcwNTJENDM2Qk")->to_string(), "MkU3OEVBNTcwNTJENDM2Qg");
}

}  // namespace
}  // namespace tributary::crypto
