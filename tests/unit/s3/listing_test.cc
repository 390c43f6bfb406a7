#include "listing.h"

#include <gtest/gtest.h>

namespace tributary::s3 {
namespace {

std::string error_of(std::string_view xml) {
  const auto listing = parse_listing(as_bytes(xml));
  return listing ? "" : listing.error().message;
}

TEST(Listing, EncodedKeys_AreDecoded) {
  const auto listing = parse_listing(as_bytes(R"(<?xml version="1.0" encoding="UTF-8"?>
<ListBucketResult xmlns="http://s3.amazonaws.com/doc/2006-03-01/">
  <Name>b</Name><Prefix></Prefix><EncodingType>url</EncodingType><IsTruncated>true</IsTruncated>
  <Contents><Key>a+b%2B%3D%C3%BC%0A</Key><Size>18446744073709551615</Size><ETag>&quot;e&quot;</ETag></Contents>
  <Contents><Key>c</Key><Size>0</Size></Contents>
  <CommonPrefixes><Prefix>d%20e/</Prefix></CommonPrefixes>
</ListBucketResult>)"));
  ASSERT_TRUE(listing) << listing.error().message;
  ASSERT_EQ(listing->objects.size(), 2u);
  EXPECT_EQ(listing->objects[0].key, "a b+=\u00fc\n");
  EXPECT_EQ(listing->objects[0].size, UINT64_MAX);
  EXPECT_EQ(listing->prefixes, std::vector<std::string>{"d e/"});
  EXPECT_FALSE(listing->is_complete);
}

TEST(Listing, OldVersions_ContinueAtBothMarkers) {
  const auto page = parse_old_versions(as_bytes(R"(<ListVersionsResult>
  <EncodingType>url</EncodingType><IsTruncated>true</IsTruncated>
  <NextKeyMarker>b+c</NextKeyMarker><NextVersionIdMarker>v2</NextVersionIdMarker>
  <Version><Key>a</Key><IsLatest>true</IsLatest></Version>
  <DeleteMarker><Key>b+c</Key><IsLatest>true</IsLatest></DeleteMarker>
  <Version><Key>b+c</Key><IsLatest>false</IsLatest></Version></ListVersionsResult>)"));
  ASSERT_TRUE(page && page->objects.size() == 1);
  EXPECT_EQ(page->objects[0].key, "b c");
  const http::Parameters next = versions_query("", page->token);
  EXPECT_TRUE(std::ranges::contains(next, http::Parameters::value_type{"key-marker", "b c"}));
  EXPECT_TRUE(std::ranges::contains(next, http::Parameters::value_type{"version-id-marker", "v2"}));
}

// Some stores ignore the wish for encoded keys.
TEST(Listing, PlainKeys_StayAsTheyAre) {
  const auto listing = parse_listing(as_bytes(
      "<ListBucketResult><Contents><Key>a+b%20&amp;</Key><Size>1</Size></Contents></ListBucketResult>"));
  ASSERT_TRUE(listing) << listing.error().message;
  EXPECT_EQ(listing->objects[0].key, "a+b%20&");
  EXPECT_TRUE(listing->is_complete);
}

TEST(Listing, OtherAnswers_AreErrors) {
  const std::string begin = "the response is not a list of objects: ";
  EXPECT_EQ(error_of("<ListBucketResult><Contents><Key>a</K"), begin + "Start-end tags mismatch at byte 36");
  EXPECT_EQ(error_of(""), begin + "No document element found at byte 0");
  EXPECT_EQ(error_of("<html></html>"), begin + "it begins with <html>");
  EXPECT_EQ(error_of("<ListBucketResult><Contents><Key>a</Key></Contents></ListBucketResult>"),
            begin + "'a' has no size");
  EXPECT_EQ(error_of("<ListBucketResult><Contents><Size>1</Size></Contents></ListBucketResult>"),
            begin + "'' is not a valid Key");
  EXPECT_EQ(error_of("<ListBucketResult><EncodingType>url</EncodingType><CommonPrefixes><Prefix>%4</Prefix>"
                     "</CommonPrefixes></ListBucketResult>"),
            begin + "'%4' is not a valid Prefix");
}

std::string start_of(const cloud::ListRequest& request) {
  for (const auto& [name, value] : listing_query(request, ""))
    if (name == "start-after") return value;
  return "";
}

// After the prefix "a/b/", a list goes on behind all keys that begin with it.
TEST(Listing, ContinuesBehindAPrefix) {
  EXPECT_EQ(start_of({"a/", "a/b/", "/"}), "a/b/\U0010FFFF");
  EXPECT_EQ(start_of({"a/", "a/b/", ""}), "a/b/");
  EXPECT_EQ(start_of({"a/", "a/b", "/"}), "a/b");
  EXPECT_EQ(start_of({"a/", "a/", "/"}), "a/");
}

}  // namespace
}  // namespace tributary::s3
