#include "signer.h"

#include <gtest/gtest.h>

#include "tributary/crypto/hash.h"
#include "tributary/http/uri.h"

namespace tributary::s3 {
namespace {

std::string signature_of(const http::Request& request, std::string_view content, const Credentials& keys,
                         const SigningScope& scope) {
  const std::string header = authorization(request, crypto::sha256_hex(content), keys, scope);
  return header.substr(header.rfind('=') + 1);
}

// The cases of AWS's test suite for Signature Version 4.
struct SuiteCase {
  std::string path = "/";
  http::Parameters query = {};
  std::string token = "";
  std::string signature;
};

TEST(Signer, TestSuite_HasTheSameSignatures) {
  const SuiteCase cases[] = {
      {.signature = "5fa00fa31553b73ebf1942676e86291e8372ff2a2260956d9b8aae1d763fbf31"},
      {.query = {{"Param2", "value2"}, {"Param1", "value1"}},
       .signature = "b97d918cfa904a5beff61c982a1b6f458b799221646efd99d3219ec94cdf2500"},
      {.path = "/\u1234", .signature = "8318018e0b0f223aa2bbf98705b62bb787dc9c0e678f255a891fd03141be5d85"},
      {.query = {{"\u1234", "bar"}},
       .signature = "2cdec8eed098649ff3a119c94853b13c643bcf08f8b0a1d91e12c9027818dd04"},
      {.token = "6e86291e8372ff2a2260956d9b8aae1d763fbf315fa00fa31553b73ebf194267",
       .signature = "07ec1639c89043aa0e3e2de82b96708f198cceab042d4a97044c66dd9f74e7f8"}};
  const Credentials keys{"AKIDEXAMPLE", "wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY", "", std::nullopt};
  for (const auto& [path, query, token, signature] : cases) {
    http::Request request{.path = http::encode_path(path), .query = http::encode_query(query)};
    request.headers = {{"host", "example.amazonaws.com"}, {"x-amz-date", "20150830T123600Z"}};
    if (!token.empty()) request.headers["x-amz-security-token"] = token;
    EXPECT_EQ(signature_of(request, "", keys, {"us-east-1", "service"}), signature);
  }
}

// The examples of AWS's documentation for S3.
class SignerExample : public ::testing::Test {
 protected:
  static std::string sign(http::Request request, std::string_view content = "") {
    request.headers["host"] = "examplebucket.s3.amazonaws.com";
    request.headers["x-amz-date"] = "20130524T000000Z";
    request.headers["x-amz-content-sha256"] = crypto::sha256_hex(content);
    return signature_of(
        request, content,
        {"AKIAIOSFODNN7EXAMPLE", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY", "", std::nullopt},
        {"us-east-1"});
  }
};

TEST_F(SignerExample, GetWithARange) {
  EXPECT_EQ(sign({.path = "/test.txt", .headers = {{"range", "bytes=0-9"}}}),
            "f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41");
}

TEST_F(SignerExample, Put) {
  const http::Headers headers{{"date", "Fri, 24 May 2013 00:00:00 GMT"},
                              {"x-amz-storage-class", "REDUCED_REDUNDANCY"}};
  EXPECT_EQ(sign({.method = "PUT", .path = http::encode_path("/test$file.text"), .headers = headers},
                 "Welcome to Amazon S3."),
            "98ad721746da40c64f1a55b78f14c238d841ea1380cd77a1b5971af0ece108bd");
}

TEST_F(SignerExample, QueryWithoutAValue) {
  EXPECT_EQ(sign({.path = "/", .query = http::encode_query({{"lifecycle", ""}})}),
            "fea454ca298b7da1c68078a5d1bdbfbbe0d65c699e0f91ac7a200a0136783543");
}

TEST_F(SignerExample, List) {
  EXPECT_EQ(sign({.path = "/", .query = http::encode_query({{"prefix", "J"}, {"max-keys", "2"}})}),
            "34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7");
}

}  // namespace
}  // namespace tributary::s3
