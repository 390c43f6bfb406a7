// Compiles a filter expression by recursive descent, with one function for each level of precedence. Depth
// and size are limited, because anybody may have written the configuration.
#pragma once
#include "filter_lexer.h"
#include "filter_program.h"

namespace tributary::link {

class FilterParser {
 public:
  explicit FilterParser(std::string_view source) : lexer_(source) {}
  Result<FilterProgram> parse();

 private:
  Status advance();
  Status expect(std::string_view symbol);
  bool at(std::string_view word) const { return token_.is(word); }
  Result<Condition> any();
  Result<Condition> all();
  Result<Condition> negation();
  Result<Condition> primary();
  Result<Condition> sample();
  Result<Condition> contains();
  Result<Condition> comparison(Operand left);
  Result<Condition> ordered(Test test, Operand left);
  Result<Condition> one_of(Operand left);
  Result<Condition> matches(Operand left);
  Result<Condition> starts_with(Operand left);
  Result<Condition> field_contains(Operand left);
  Result<Operand> operand();
  Result<Operand> named(Source source);
  Result<Operand> number();
  Result<Operand> read_as_number();
  // Fails if the operand can never be a text. The comparison would never hold, so this is a mistake.
  Status check_text(const Operand& operand, std::string_view what) const;
  template <typename Next>
  Result<Condition> chain(std::string_view word, Test test, Next next);

  FilterLexer lexer_;
  Token token_;
  int depth_ = 0;
};

}  // namespace tributary::link
