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

TEST(Uri, BrokenEscape_CanBeKept) { EXPECT_EQ(decode_percents("100%%20%4", '+').text, "100% %4"); }

}  // namespace
}  // namespace tributary::http
