#include "tributary/admin/url.h"

#include <fmt/format.h>

#include <random>

namespace tributary::admin {
namespace {

TEST(Url, Star_StandsForOneName) {
  EXPECT_EQ(match_path("/v1/links/*/pause", "/v1/links/a%2Fb/pause/"), "a%2Fb");
  EXPECT_EQ(match_path("/v1/links", "/v1/links"), "");
  for (const char* path : {"/v1/links/pause", "/v1/links//pause", "/v1/links/a/b/pause", "/v1/links/a", ""})
    EXPECT_EQ(match_path("/v1/links/*/pause", path), std::nullopt) << path;
}

TEST(Url, BrokenEscape_IsRefused) {
  for (const char* query : {"a=%", "a=%4", "a=%zz", "%=a", "a=%%41", "a=%+1"})
    EXPECT_FALSE(parse_query(query)) << query;
}

TEST(Url, RandomQueries_ComeBack) {
  std::mt19937 random(5);
  std::string text;
  const auto add_word = [&](size_t least) {
    std::string word(least + random() % 8, '\0');
    for (char& c : word) {
      const auto byte = static_cast<uint8_t>(random());
      c = static_cast<char>(byte);
      text += c == ' ' ? "+" : std::isalnum(byte) != 0 ? std::string(1, c) : fmt::format("%{:02X}", byte);
    }
    return word;
  };
  for (int round = 0; round < 2000; ++round) {
    Query query(random() % 5);
    text.clear();
    for (auto& [name, value] : query) {
      if (!text.empty()) text += '&';
      name = add_word(1);
      text += '=';
      value = add_word(0);
    }
    ASSERT_EQ(parse_query(text), query) << text;
  }
}

}  // namespace
}  // namespace tributary::admin
