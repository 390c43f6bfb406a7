#include <gtest/gtest.h>

#include "tributary/base/random.h"
#include "tributary/base/text.h"
#include "tributary/cloud/identity.h"
#include "tributary/cloud/prefix.h"
#include "tributary/cloud/surroundings.h"

namespace tributary::cloud {
namespace {

std::string text_from(Random& random, std::string_view letters) {
  std::string text(random.below(12), '\0');
  for (char& c : text)
    c = letters.empty() ? static_cast<char>(random.below(256)) : letters[random.below(letters.size())];
  return text;
}

TEST(CleanedPrefix, AnyText_BecomesCleanAndStaysSo) {
  EXPECT_EQ(cleaned_prefix("/a//b/./c/../d"), "a/b/d");
  Random random(1);
  for (int i = 0; i < 5000; ++i) {
    const std::string cleaned = cleaned_prefix(text_from(random, "/./a"));
    ASSERT_EQ(cleaned_prefix(cleaned), cleaned);
    for (const char* odd : {"//", "/./", "/../"})
      ASSERT_EQ(("/" + cleaned).find(odd), std::string::npos) << cleaned;
  }
}

TEST(Encodings, AnyBytes_ComeBack) {
  Random random(2);
  for (int i = 0; i < 2000; ++i) {
    const std::string bytes = text_from(random, "");
    ASSERT_EQ(from_exact_base64(to_base64(bytes)), bytes);
    const http::Parameters query{{"name", bytes}};
    ASSERT_EQ(http::parse_query(http::encode_query(query)), query);
  }
  for (const char* wrong : {"a", "ab=c", "====", "YQ= ", "YQ"})
    EXPECT_FALSE(from_exact_base64(wrong)) << wrong;
}

Result<Token> token_in(long status, std::string_view body) {
  return parse_token({status, {}, {body.begin(), body.end()}}, Time(std::chrono::seconds(100)), "advice");
}

TEST(Token, Lifetime_IsReadInEveryForm) {
  for (const char* field : {R"("expires_in": 60)", R"("expires_in": "60")", R"("expires_on": "160")"})
    EXPECT_EQ(token_in(200, fmt::format(R"({{"access_token": "t", {}}})", field))->expires_at,
              Time(std::chrono::seconds(160)));
}

TEST(Token, OtherAnswers_AreErrors) {
  EXPECT_EQ(
      token_in(400, R"({"error": "invalid_grant", "error_description": "no\r\nTrace"})").error().message,
      "it responded with 400 invalid_grant (no): advice");
  EXPECT_EQ(token_in(400, R"({"error": "temporarily_unavailable"})").error().code, Errc::kIo);
  EXPECT_EQ(token_in(400, R"({"error_description": "internal_failure"})").error().code, Errc::kIo);
  EXPECT_EQ(token_in(503, "").error().code, Errc::kIo);
  for (const char* body : {"", "[]", "{}", R"({"access_token": "a\r\nb: c"})"})
    EXPECT_FALSE(token_in(200, body)) << body;
}

TEST(Surroundings, DirectoryInsteadOfAFile_IsAnError) {
  EXPECT_EQ(real_surroundings().text_of("/").error().message, "cannot read /: Is a directory");
}

}  // namespace
}  // namespace tributary::cloud
