#include "filter_text.h"

#include <charconv>

namespace tributary::link {
namespace {

constexpr uint32_t kHighSurrogate = 0xd800, kLowSurrogate = 0xdc00, kSurrogateMask = 0xfc00;

// Takes an escape such as \u00fc from the front of `text`.
std::optional<uint32_t> take_code_unit(std::string_view& text) {
  constexpr size_t kLength = 6;
  uint32_t unit = 0;
  if (text.size() < kLength || !text.starts_with("\\u") ||
      std::from_chars(text.data() + 2, text.data() + kLength, unit, 16).ptr != text.data() + kLength)
    return std::nullopt;
  text.remove_prefix(kLength);
  return unit;
}

std::optional<uint32_t> take_code_point(std::string_view& text) {
  const std::optional<uint32_t> first = take_code_unit(text);
  if (!first || (*first & kSurrogateMask) != kHighSurrogate) return first;
  std::string_view rest = text;
  const std::optional<uint32_t> second = take_code_unit(rest);
  if (!second || (*second & kSurrogateMask) != kLowSurrogate) return first;
  text = rest;
  return 0x10000 + ((*first - kHighSurrogate) << 10) + (*second - kLowSurrogate);
}

void append_code_point(uint32_t code, std::string& out) {
  const int more = code < 0x80 ? 0 : code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
  out += static_cast<char>((more == 0 ? 0 : 0xff80u >> more) | code >> (6 * more));
  for (int i = more - 1; i >= 0; --i) out += static_cast<char>(0x80 | (code >> (6 * i) & 0x3f));
}

}  // namespace

std::string without_escapes(std::string_view text) {
  constexpr std::string_view kLetters = "\"\\/bfnrt", kCharacters = "\"\\/\b\f\n\r\t";
  std::string plain;
  plain.reserve(text.size());
  for (size_t at = text.find('\\'); at != std::string_view::npos && at + 1 < text.size();
       at = text.find('\\')) {
    plain += text.substr(0, at);
    text.remove_prefix(at);
    if (const std::optional<uint32_t> code = take_code_point(text)) {
      append_code_point(*code, plain);
      continue;
    }
    const size_t known = kLetters.find(text[1]);
    plain += known != std::string_view::npos ? kCharacters.substr(known, 1) : text.substr(0, 2);
    text.remove_prefix(2);
  }
  return plain += text;
}

bool is_in_text(const Condition& wanted, std::string_view text) {
  if (re2::RE2::PartialMatch({text.data(), text.size()}, *wanted.regex)) return true;
  return wanted.may_be_escaped && text.find('\\') != std::string_view::npos &&
         re2::RE2::PartialMatch(without_escapes(text), *wanted.regex);
}

}  // namespace tributary::link
