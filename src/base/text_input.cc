#include "tributary/base/text_input.h"

#include <fmt/format.h>
#include <iconv.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <ranges>
#include <utility>

#include "tributary/base/text.h"

namespace tributary {
namespace {

constexpr std::string_view kUtf8Mark = "\xEF\xBB\xBF", kLittleEndianMark = "\xFF\xFE",
                           kBigEndianMark = "\xFE\xFF";

}  // namespace

// Leaves the mark of UTF-16 to iconv, which takes the byte order from it.
Status TextDecoder::read_mark() {
  is_past_mark_ = std::ranges::none_of(
      std::array{kUtf8Mark, kLittleEndianMark, kBigEndianMark},
      [&](std::string_view mark) { return held_.size() < mark.size() && mark.starts_with(held_); });
  if (held_.starts_with(kUtf8Mark)) {
    held_.erase(0, kUtf8Mark.size());
  } else if (held_.starts_with(kLittleEndianMark) || held_.starts_with(kBigEndianMark)) {
    iconv_t descriptor = iconv_open("UTF-8", "UTF-16");
    if (reinterpret_cast<intptr_t>(descriptor) == -1)
      return fail(Errc::kUnsupported,
                  fmt::format("iconv cannot convert UTF-16 on this system ({}); save the text as UTF-8",
                              std::strerror(errno)));
    utf16_.reset(descriptor, iconv_close);
  }
  return {};
}

Status TextDecoder::decode(ByteView bytes, std::string& out) {
  held_.append(as_text(bytes));
  if (!is_past_mark_) TRIBUTARY_TRY(read_mark());
  if (utf16_) return convert_utf16(out);
  if (is_past_mark_) out += std::exchange(held_, {});
  return {};
}

Status TextDecoder::finish(std::string& out) {
  if (utf16_ && !held_.empty())
    return fail(Errc::kInvalidArgument,
                fmt::format("the text is UTF-16 and ends within a character, at byte {}", offset_));
  out += std::exchange(held_, {});
  return {};
}

Status TextDecoder::convert_utf16(std::string& out) {
  size_t unread = held_.size(), space = unread / 2 * 3;
  out.resize(out.size() + space);
  char *from = held_.data(), *to = out.data() + out.size() - space;
  const bool is_malformed = iconv(utf16_.get(), &from, &unread, &to, &space) == SIZE_MAX && errno == EILSEQ;
  out.resize(out.size() - space);
  offset_ += held_.size() - unread;
  held_.erase(0, held_.size() - unread);
  if (is_malformed) return fail(Errc::kInvalidArgument, fmt::format("malformed UTF-16 at byte {}", offset_));
  return {};
}

Result<std::string> decode_commented_text(ByteView bytes) {
  TextDecoder decoder;
  std::string text;
  TRIBUTARY_TRY(decoder.decode(bytes, text));
  TRIBUTARY_TRY(decoder.finish(text));
  const size_t nul = text.find('\0');
  if (nul == std::string::npos) return text;
  return fail(Errc::kInvalidArgument,
              fmt::format("line {} contains a NUL character, so this is binary, UTF-32, or UTF-16 without a "
                          "byte order mark; save it as UTF-8",
                          1 + std::ranges::count(std::string_view(text).substr(0, nul), '\n')));
}

Result<std::string> decode_text(ByteView bytes) {
  TRIBUTARY_ASSIGN(std::string text, decode_commented_text(bytes));
  int number = 1;
  for (const auto line : std::views::split(text, '\n')) {
    if (!is_utf8({line.begin(), line.end()})) return not_utf8(number);
    ++number;
  }
  return text;
}

Result<std::string> decode_file(std::string_view path, std::string_view bytes, DecodeText decode) {
  auto text = decode(as_bytes(bytes));
  if (!text) return fail(text.error().code, fmt::format("{}: {}", path, text.error().message));
  return text;
}

tl::unexpected<Error> not_utf8(int line) {
  return fail(Errc::kInvalidArgument,
              fmt::format("line {} is not valid UTF-8; save the file as UTF-8", line));
}

}  // namespace tributary
