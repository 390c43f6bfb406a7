#include "operator/cli/records/text_stream.h"

#include <istream>
#include <iterator>

#include "tributary/base/random.h"

namespace tributary::cli {
namespace {

// Gives its text in pieces of random size, as a pipe does.
class Pieces : public std::streambuf {
 public:
  Pieces(std::string text, uint64_t seed) : text_(std::move(text)), random_(seed) {}

 protected:
  int_type underflow() override {
    if (egptr() == text_.data() + text_.size()) return traits_type::eof();
    char* begin = egptr() == nullptr ? text_.data() : egptr();
    const auto left = static_cast<uint64_t>(text_.data() + text_.size() - begin);
    if (left == 0) return traits_type::eof();
    setg(begin, begin, begin + 1 + random_.below(std::min<uint64_t>(left, 5)));
    return traits_type::to_int_type(*begin);
  }

 private:
  std::string text_;
  Random random_;
};

std::string read(const std::string& bytes, TextStream::LineEnds ends, uint64_t seed = 1) {
  Pieces pieces(bytes, seed);
  TextStream text(pieces, ends);
  return {std::istreambuf_iterator<char>(&text), {}};
}

// The same rule over the whole text.
std::string with_line_feeds(std::string text) {
  const size_t end = text.find('\n');
  if (end == std::string::npos || end == 0 || text[end - 1] != '\r') return text;
  for (size_t at = text.find("\r\n"); at != std::string::npos; at = text.find("\r\n", at)) text.erase(at, 1);
  return text;
}

TEST(TextStream, AnyText_IsTheSameInAnyPieces) {
  constexpr std::string_view kLikely("\r\n\r\nab\0\xC3", 8);
  for (uint64_t seed = 0; seed < 3000; ++seed) {
    SCOPED_TRACE(seed);
    Random random(seed);
    std::string text;
    for (uint64_t left = random.below(20); left > 0; --left) text += kLikely[random.below(kLikely.size())];
    for (const std::string mark : {"", "\xEF\xBB\xBF"}) {
      EXPECT_EQ(read(mark + text, TextStream::LineEnds::kKeep, seed), text);
      EXPECT_EQ(read(mark + text, TextStream::LineEnds::kConvertCrlf, seed), with_line_feeds(text));
    }
  }
}

TEST(TextStream, BytesThatAreNoMark_Stay) {
  for (const std::string bytes : {"\xFF", "\xEF\xBB", "\xFE\xFE", "\xFF\xFDxy\r\n"})
    EXPECT_EQ(read(bytes, TextStream::LineEnds::kKeep), bytes);
}

}  // namespace
}  // namespace tributary::cli
