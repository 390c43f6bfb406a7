#include "tributary/base/text_input.h"

#include "tributary/base/random.h"

namespace tributary {
namespace {

using namespace std::string_literals;

struct CodePoint {
  std::string utf8;
  std::u16string utf16;
};

const CodePoint kCharacters[] = {{"a", u"a"},  {"\n", u"\n"}, {"\r\n", u"\r\n"},
                                 {"é", u"é"},  {"日", u"日"}, {"\xEF\xBB\xBF", u"\uFEFF"},
                                 {"😀", u"😀"}};

std::string to_bytes(std::u16string_view text, bool big) {
  std::string bytes;
  for (const char16_t unit : text) {
    const char high = static_cast<char>(unit >> 8), low = static_cast<char>(unit & 0xFF);
    bytes += big ? high : low;
    bytes += big ? low : high;
  }
  return bytes;
}

// The text of `bytes` as it comes in pieces of 1 to `longest` bytes.
Result<std::string> decode_in_pieces(std::string_view bytes, size_t longest, Random& random) {
  TextDecoder decoder;
  std::string text;
  while (!bytes.empty()) {
    const size_t size = std::min<size_t>(bytes.size(), 1 + random.below(longest));
    TRIBUTARY_TRY(decoder.decode(as_bytes(bytes.substr(0, size)), text));
    bytes.remove_prefix(size);
  }
  TRIBUTARY_TRY(decoder.finish(text));
  return text;
}

std::string decoded(std::string_view bytes) {
  const auto text = decode_text(as_bytes(bytes));
  return text ? *text : "error: " + text.error().message;
}

TEST(TextInput, Utf8Mark_IsDropped) {
  EXPECT_EQ(decoded("\xEF\xBB\xBFnode.id=1\r\n"), "node.id=1\r\n");
  EXPECT_EQ(decoded("\xEF\xBB\xBF"), "");
}

TEST(TextInput, OtherEncodings_AreRefusedWithTheLine) {
  for (const std::string& bytes :
       {to_bytes(u"a: b\n", false), to_bytes(u"a: b\n", true), "\xFF\xFE\0\0a\0\0\0"s})
    EXPECT_EQ(decoded(bytes),
              "error: line 1 contains a NUL character, so this is binary, UTF-32, or UTF-16 without a byte "
              "order mark; save it as UTF-8");
  EXPECT_EQ(decoded("a\r\n\r\ncaf\xE9"), "error: line 3 is not valid UTF-8; save the file as UTF-8");
  EXPECT_EQ(decode_file("f", "\xEF\xBB").error().message,
            "f: line 1 is not valid UTF-8; save the file as UTF-8");
  EXPECT_EQ(decode_commented_text(as_bytes("# caf\xE9\n"s)), "# caf\xE9\n");
}

TEST(TextInput, StreamWithoutAMark_PassesUnchanged) {
  Random random(1);
  for (const std::string& bytes : {""s, "\0"s, "a\0b\0c\0d\0"s, "\xFF"s, "\xFE"s, "\xEF\xBB"s, "caf\xE9"s})
    EXPECT_EQ(decode_in_pieces(bytes, 2, random), bytes);
}

TEST(TextInput, MalformedUtf16_NamesTheByte) {
  EXPECT_EQ(decoded("\xFF\xFE\x41\x00\x00\xDC\x41\x00"s), "error: malformed UTF-16 at byte 4");
  EXPECT_EQ(decoded("\xFE\xFF\xD8\x3D\x00\x41"s), "error: malformed UTF-16 at byte 2");
  EXPECT_EQ(decoded("\xFE\xFF\x00\x41\xD8\x3D"s),
            "error: the text is UTF-16 and ends within a character, at byte 4");
  EXPECT_EQ(decoded("\xFF\xFE\x41"s), "error: the text is UTF-16 and ends within a character, at byte 2");
}

// Who types a line waits for its effect.
TEST(TextInput, TypedLine_IsNotHeldBack) {
  for (const std::string line : {"\n", "a\n", "\xE2\x82\xAC\n"}) {
    TextDecoder decoder;
    std::string text;
    ASSERT_TRUE(decoder.decode(as_bytes(line), text));
    EXPECT_EQ(text, line);
  }
}

TEST(TextInput, AnyTextInAnyPieces_IsTheSameInEveryEncoding) {
  for (uint64_t seed = 0; seed < 2000; ++seed) {
    SCOPED_TRACE(seed);
    Random random(seed);
    std::string utf8;
    std::u16string utf16;
    for (uint64_t left = random.below(40); left > 0; --left) {
      const CodePoint& character = kCharacters[random.below(std::size(kCharacters))];
      utf8 += character.utf8;
      utf16 += character.utf16;
    }
    const size_t longest = 1 + random.below(20);
    EXPECT_EQ(decode_in_pieces("\xEF\xBB\xBF" + utf8, longest, random), utf8);
    EXPECT_EQ(decode_in_pieces("\xFF\xFE" + to_bytes(utf16, false), longest, random), utf8);
    EXPECT_EQ(decode_in_pieces("\xFE\xFF" + to_bytes(utf16, true), longest, random), utf8);
  }
}

TEST(TextInput, AnyBytes_GiveTheSameInAnyPieces) {
  constexpr std::string_view kLikely(
      "\0\0\xFF\xFE\xEF\xBB\xBF\xD8\xDC"
      "ab\n",
      12);
  for (uint64_t seed = 0; seed < 5000; ++seed) {
    SCOPED_TRACE(seed);
    Random random(seed);
    std::string bytes;
    for (uint64_t left = random.below(24); left > 0; --left) bytes += kLikely[random.below(kLikely.size())];
    const auto whole = decode_in_pieces(bytes, SIZE_MAX / 2, random);
    const auto pieces = decode_in_pieces(bytes, 1 + random.below(5), random);
    ASSERT_EQ(whole.has_value(), pieces.has_value());
    EXPECT_TRUE(whole ? *whole == *pieces : whole.error().message == pieces.error().message);
  }
}

}  // namespace
}  // namespace tributary
