#include "tributary/http/uri.h"

#include <gtest/gtest.h>

#include "tributary/base/percent_decoding.h"

namespace tributary::http {
namespace {

TEST(Uri, Query_IsSortedByEncodedNames) {
  EXPECT_EQ(encode_query({{"b", "/ +"}, {"a", "="}, {"a-", ""}}), "a-=&a=%3D&b=%2F%20%2B");
}

TEST(Uri, Decode_ReadsBothFormsOfASpace) {
  EXPECT_EQ(decode_uri("a+b%20c%2b%2B"), "a b c++");
  for (const char* wrong : {"%", "%4", "%4g", "%-1", "a%"}) EXPECT_FALSE(decode_uri(wrong)) << wrong;
}

TEST(Uri, Query_KeepsOrderAndNamesWithoutValues) {
  EXPECT_EQ(parse_query("b=1+2&&a&b=%3D"), (Parameters{{"b", "1 2"}, {"a", ""}, {"b", "="}}));
  EXPECT_EQ(parse_query("sig=a+b", '+'), (Parameters{{"sig", "a+b"}}));
}

TEST(Uri, BrokenEscape_CanBeKept) { EXPECT_EQ(decode_percents("100%%20%4"), "100% %4"); }

// Signatures depend on this.
TEST(Uri, Encode_LeavesOnlyUnreservedCharacters) {
  std::string all, kept;
  for (int byte = 0; byte < 256; ++byte) {
    const std::string one(1, static_cast<char>(byte));
    all += one;
    if (encode_component(one) == one) kept += one;
  }
  EXPECT_EQ(kept, "-.0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz~");
  EXPECT_EQ(decode_uri(encode_component(all)), all);
  EXPECT_EQ(encode_path("/a%2F/\xC3\xA4"), "/a%252F/%C3%A4");
  EXPECT_EQ(encode_component(std::string(9'000'000, '/')).size(), 27'000'000U);
  EXPECT_EQ(decode_uri(std::string_view(all).substr(65, 0)), "");
}

TEST(Uri, Url_KeepsHostAndPortAsWritten) {
  for (const std::string origin :
       {"https://Store.example:443", "http://a_b", "http://[::1]:9000", "http://[fe80::1%25eth0]:80"}) {
    EXPECT_EQ(parse_origin(origin + "/").value().origin(), origin);
    const Url url = parse_url(origin + "/a/../b%20c?x=1&y#z").value();
    EXPECT_EQ(url.origin() + url.path + "?" + url.query, origin + "/a/../b%20c?x=1&y");
  }
  for (const char* wrong : {"", "host", "ftp://h", "file:///a", "http://", "http://u:p@h", "http://@h",
                            "http://a b", "http://h:port", "http://h/path", "http://h?q"})
    EXPECT_FALSE(parse_origin(wrong)) << wrong;
}

}  // namespace
}  // namespace tributary::http
