// Splits a filter expression into tokens, each with the column in which it begins (from 1).
#pragma once
#include <string>
#include <string_view>

#include "tributary/base/result.h"

namespace tributary::link {

enum class TokenKind { kEnd, kWord, kText, kNumber, kSymbol };

struct Token {
  TokenKind kind = TokenKind::kEnd;
  std::string text;  // of kText: without quotes and escapes
  size_t column = 1;
  bool is(std::string_view word) const {
    return (kind == TokenKind::kWord || kind == TokenKind::kSymbol) && text == word;
  }
};

class FilterLexer {
 public:
  explicit FilterLexer(std::string_view source) : source_(source) {}
  Result<Token> next();

 private:
  Result<Token> text(size_t begin);
  Token number(size_t begin);
  Token word(size_t begin);
  Result<Token> symbol(size_t begin);

  std::string_view source_;
  size_t at_ = 0;
};

tl::unexpected<Error> filter_fault(size_t column, std::string_view what);

}  // namespace tributary::link
