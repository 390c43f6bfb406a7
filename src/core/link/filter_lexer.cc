#include "filter_lexer.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace tributary::link {
namespace {

bool is_space(char c) { return c == ' ' || c == '\t' || c == '\n' || c == '\r'; }
bool is_digit(char c) { return c >= '0' && c <= '9'; }
bool is_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_'; }

}  // namespace

tl::unexpected<Error> filter_fault(size_t column, std::string_view what) {
  return fail(Errc::kInvalidArgument, fmt::format("filter, column {}: {}", column, what));
}

Result<Token> FilterLexer::next() {
  while (at_ < source_.size() && is_space(source_[at_])) ++at_;
  const size_t begin = at_;
  if (at_ == source_.size()) return Token{TokenKind::kEnd, "", begin + 1};
  const char c = source_[at_];
  if (c == '"') return text(begin);
  if (is_digit(c) || (c == '-' && begin + 1 < source_.size() && is_digit(source_[begin + 1])))
    return number(begin);
  if (is_letter(c)) return word(begin);
  return symbol(begin);
}

Result<Token> FilterLexer::text(size_t begin) {
  Token token{TokenKind::kText, "", begin + 1};
  for (at_ = begin + 1; at_ < source_.size(); ++at_) {
    const char c = source_[at_];
    if (c == '"') {
      ++at_;
      return token;
    }
    // Only a quote or a backslash can be escaped. Others are literal, because regular expressions have many.
    const bool escapes =
        c == '\\' && at_ + 1 < source_.size() && (source_[at_ + 1] == '"' || source_[at_ + 1] == '\\');
    token.text += escapes ? source_[++at_] : c;
  }
  return filter_fault(begin + 1, "the closing \" is missing");
}

Token FilterLexer::number(size_t begin) {
  const auto belongs = [](char c) { return is_digit(c) || is_letter(c) || c == '.'; };
  ++at_;
  while (at_ < source_.size()) {
    const bool exponent_sign =
        (source_[at_] == '-' || source_[at_] == '+') && (source_[at_ - 1] == 'e' || source_[at_ - 1] == 'E');
    if (!belongs(source_[at_]) && !exponent_sign) break;
    ++at_;
  }
  return {TokenKind::kNumber, std::string(source_.substr(begin, at_ - begin)), begin + 1};
}

Token FilterLexer::word(size_t begin) {
  while (at_ < source_.size() && (is_letter(source_[at_]) || is_digit(source_[at_]))) ++at_;
  return {TokenKind::kWord, std::string(source_.substr(begin, at_ - begin)), begin + 1};
}

Result<Token> FilterLexer::symbol(size_t begin) {
  static constexpr std::array<std::string_view, 10> kSymbols{"==", "!=", "<=", ">=", "=~",
                                                             "<",  ">",  "(",  ")",  ","};
  const std::string_view rest = source_.substr(begin);
  const auto found = std::ranges::find_if(kSymbols, [&](auto one) { return rest.starts_with(one); });
  if (found == kSymbols.end())
    return filter_fault(begin + 1, fmt::format("unexpected character '{}'", rest.front()));
  at_ += found->size();
  return Token{TokenKind::kSymbol, std::string(*found), begin + 1};
}

}  // namespace tributary::link
