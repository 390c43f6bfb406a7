#include "filter_parser.h"
#include "tributary/base/text.h"
#include "tributary/schema/numbers.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace tributary::link {
namespace {

constexpr int kDeepest = 64;
constexpr size_t kMostParts = 1000;
constexpr size_t kMostComparedConstants = 4;
constexpr int64_t kRegexMemory = 1 << 20;

std::unique_ptr<const ConstantIndex> index_of(const std::vector<Operand>& constants) {
  auto index = std::make_unique<ConstantIndex>();
  for (const Operand& one : constants) {
    const auto* whole = std::get_if<int64_t>(&one.constant);
    if (one.is_text_constant()) index->texts.insert(one.name);
    if (whole != nullptr) index->wholes.insert(*whole);
    index->has_other_numbers |= whole == nullptr && !one.is_text_constant();
  }
  return index;
}

// `pointer` is empty or begins with a slash. In it, ~0 stands for ~ and ~1 for a slash.
std::optional<std::vector<std::string>> steps_of(const std::string& pointer) {
  std::vector<std::string> steps;
  for (size_t i = 0; i < pointer.size(); ++i) {
    if (pointer[i] == '/') {
      steps.emplace_back();
    } else if (pointer[i] != '~') {
      steps.back() += pointer[i];
    } else {
      const char escaped = pointer[++i];
      if (escaped != '0' && escaped != '1') return std::nullopt;
      steps.back() += escaped == '0' ? '~' : '/';
    }
  }
  return steps;
}

struct Comparator {
  std::string_view symbol;
  Test test;
};
constexpr std::array kComparators{
    Comparator{"==", Test::kEqual},  Comparator{"!=", Test::kNotEqual},
    Comparator{"<", Test::kLess},    Comparator{"<=", Test::kLessEqual},
    Comparator{">", Test::kGreater}, Comparator{">=", Test::kGreaterEqual},
};

bool is_number(Source source) {
  return source == Source::kTimestamp || source == Source::kPartition || source == Source::kOffset;
}
bool is_text(Source source) {
  return source == Source::kKey || source == Source::kValue || source == Source::kHeader;
}

// Returns the operand's type: 't' text, 'n' number, 'b' boolean, or 0 if it depends on the record.
char kind_of(const Operand& operand) {
  if (is_number(operand.source) || operand.is_read_as_number) return 'n';
  if (is_text(operand.source)) return 't';
  if (operand.source == Source::kJson) return 0;
  if (operand.is_text_constant()) return 't';
  return std::holds_alternative<bool>(operand.constant) ? 'b' : 'n';
}

std::string shown(const Token& token) {
  if (token.kind == TokenKind::kEnd) return "the end of the filter";
  return fmt::format("'{}'", token.text);
}

Result<std::unique_ptr<const re2::RE2>> compile_regex(const std::string& pattern, size_t column) {
  re2::RE2::Options options(re2::RE2::Quiet);
  options.set_max_mem(kRegexMemory);
  auto regex = std::make_unique<const re2::RE2>(pattern, options);
  if (regex->ok()) return regex;
  return filter_fault(column, fmt::format("invalid regular expression: {}", regex->error()));
}

Result<Condition> search_for(Test test, Operand text, size_t column) {
  if (!is_utf8(text.name)) return filter_fault(column, "contains needs text in UTF-8");
  Condition condition;
  condition.test = test;
  TRIBUTARY_ASSIGN(condition.regex, compile_regex("(?i)" + re2::RE2::QuoteMeta(text.name), column));
  condition.may_be_escaped = !std::ranges::all_of(text.name, [](uint8_t c) { return std::isalnum(c) != 0; });
  condition.may_be_number = is_there(schema::number_of_text(text.name));
  condition.right = std::move(text);
  return condition;
}

}  // namespace

Result<FilterProgram> FilterParser::parse() {
  TRIBUTARY_TRY(advance());
  TRIBUTARY_ASSIGN(Condition root, any());
  if (token_.kind != TokenKind::kEnd)
    return filter_fault(token_.column,
                        fmt::format("expected 'and', 'or' or the end of the filter, not {}", shown(token_)));
  return FilterProgram{std::move(root)};
}

Status FilterParser::advance() {
  TRIBUTARY_ASSIGN(token_, lexer_.next());
  return {};
}

Status FilterParser::expect(std::string_view symbol) {
  if (!at(symbol))
    return filter_fault(token_.column, fmt::format("expected '{}', not {}", symbol, shown(token_)));
  return advance();
}

template <typename Next>
Result<Condition> FilterParser::chain(std::string_view word, Test test, Next next) {
  TRIBUTARY_ASSIGN(Condition first, next());
  if (!at(word)) return first;
  Condition all;
  all.test = test;
  all.parts.push_back(std::move(first));
  while (at(word)) {
    if (all.parts.size() == kMostParts) return filter_fault(token_.column, "too many conditions");
    TRIBUTARY_TRY(advance());
    TRIBUTARY_ASSIGN(Condition part, next());
    all.parts.push_back(std::move(part));
  }
  return all;
}

Result<Condition> FilterParser::any() {
  return chain("or", Test::kAny, [this] { return all(); });
}

Result<Condition> FilterParser::all() {
  return chain("and", Test::kAll, [this] { return negation(); });
}

Result<Condition> FilterParser::negation() {
  if (!at("not")) return primary();
  if (++depth_ > kDeepest) return filter_fault(token_.column, "it is nested too deeply");
  TRIBUTARY_TRY(advance());
  TRIBUTARY_ASSIGN(Condition inner, negation());
  --depth_;
  Condition negated;
  negated.test = Test::kNot;
  negated.parts.push_back(std::move(inner));
  return negated;
}

Result<Condition> FilterParser::primary() {
  if (at("sample")) return sample();
  if (at("contains")) return contains();
  if (at("(")) {
    if (++depth_ > kDeepest) return filter_fault(token_.column, "it is nested too deeply");
    TRIBUTARY_TRY(advance());
    TRIBUTARY_ASSIGN(Condition inner, any());
    TRIBUTARY_TRY(expect(")"));
    --depth_;
    return inner;
  }
  TRIBUTARY_ASSIGN(Operand left, operand());
  return comparison(std::move(left));
}

Result<Condition> FilterParser::sample() {
  TRIBUTARY_TRY(advance());
  TRIBUTARY_TRY(expect("("));
  const size_t column = token_.column;
  TRIBUTARY_ASSIGN(const Operand count, operand());
  TRIBUTARY_TRY(expect(")"));
  const int64_t* one_in = std::get_if<int64_t>(&count.constant);
  if (one_in == nullptr || *one_in < 1)
    return filter_fault(column, "sample() needs a whole number of at least 1");
  Condition condition;
  condition.test = Test::kSample;
  condition.one_in = static_cast<uint64_t>(*one_in);
  return condition;
}

Result<Condition> FilterParser::contains() {
  const size_t column = token_.column;
  TRIBUTARY_ASSIGN(Operand text, named(Source::kConstant));
  return search_for(Test::kContains, std::move(text), column);
}

Result<Condition> FilterParser::comparison(Operand left) {
  for (const Comparator& one : kComparators) {
    if (at(one.symbol)) return ordered(one.test, std::move(left));
  }
  if (at("in")) return one_of(std::move(left));
  if (at("=~")) return matches(std::move(left));
  if (at("starts_with")) return starts_with(std::move(left));
  if (at("contains")) return field_contains(std::move(left));
  const char kind = kind_of(left);
  Condition condition;
  if (at("exists")) {
    condition.test = Test::kExists;
    TRIBUTARY_TRY(advance());
  } else if (kind == 't' || kind == 'n') {
    return filter_fault(token_.column, fmt::format("expected a comparison, not {}", shown(token_)));
  }
  condition.left = std::move(left);
  return condition;
}

Result<Condition> FilterParser::ordered(Test test, Operand left) {
  TRIBUTARY_TRY(advance());
  const size_t column = token_.column;
  TRIBUTARY_ASSIGN(Operand right, operand());
  const char a = kind_of(left), b = kind_of(right);
  if (a != 0 && b != 0 && a != b) return filter_fault(column, "cannot compare values of different types");
  const bool by_size = test != Test::kEqual && test != Test::kNotEqual;
  if (by_size && (a == 'b' || b == 'b'))
    return filter_fault(column, "true and false can only be compared with == and !=");
  Condition condition;
  condition.test = test;
  condition.left = std::move(left);
  condition.right = std::move(right);
  return condition;
}

Result<Condition> FilterParser::one_of(Operand left) {
  TRIBUTARY_TRY(advance());
  TRIBUTARY_TRY(expect("("));
  Condition condition;
  condition.test = Test::kOneOf;
  for (;;) {
    const size_t column = token_.column;
    TRIBUTARY_ASSIGN(Operand other, operand());
    if (other.source != Source::kConstant) return filter_fault(column, "'in' needs constants");
    condition.others.push_back(std::move(other));
    if (!at(",")) break;
    TRIBUTARY_TRY(advance());
  }
  TRIBUTARY_TRY(expect(")"));
  condition.left = std::move(left);
  if (condition.others.size() > kMostComparedConstants) condition.index = index_of(condition.others);
  return condition;
}

Result<Condition> FilterParser::matches(Operand left) {
  TRIBUTARY_TRY(check_text(left, "=~"));
  TRIBUTARY_TRY(advance());
  const size_t column = token_.column;
  TRIBUTARY_ASSIGN(const Operand pattern, operand());
  if (!pattern.is_text_constant()) return filter_fault(column, "=~ needs a regular expression in quotes");
  Condition condition;
  condition.test = Test::kMatches;
  condition.left = std::move(left);
  TRIBUTARY_ASSIGN(condition.regex, compile_regex(pattern.name, column));
  return condition;
}

Result<Condition> FilterParser::starts_with(Operand left) {
  TRIBUTARY_TRY(check_text(left, "starts_with"));
  TRIBUTARY_TRY(advance());
  const size_t column = token_.column;
  Condition condition;
  condition.test = Test::kStartsWith;
  TRIBUTARY_ASSIGN(condition.right, operand());
  if (!condition.right.is_text_constant())
    return filter_fault(column, "starts_with needs a string in quotes");
  condition.left = std::move(left);
  return condition;
}

Result<Condition> FilterParser::field_contains(Operand left) {
  TRIBUTARY_TRY(check_text(left, "contains"));
  TRIBUTARY_TRY(advance());
  const size_t column = token_.column;
  TRIBUTARY_ASSIGN(Operand text, operand());
  if (!text.is_text_constant()) return filter_fault(column, "contains needs a string in quotes");
  TRIBUTARY_ASSIGN(Condition condition, search_for(Test::kFieldContains, std::move(text), column));
  condition.left = std::move(left);
  return condition;
}

Status FilterParser::check_text(const Operand& operand, std::string_view what) const {
  const char kind = kind_of(operand);
  if (kind == 0 || kind == 't') return {};
  return filter_fault(token_.column, fmt::format("{} works on strings only", what));
}

Result<Operand> FilterParser::operand() {
  if (token_.kind == TokenKind::kNumber) return number();
  Operand found;
  if (token_.kind == TokenKind::kText) {
    found.name = token_.text;
    found.constant = std::string_view();
  } else if (at("true") || at("false")) {
    found.constant = at("true");
  } else if (at("key")) {
    found.source = Source::kKey;
  } else if (at("value")) {
    found.source = Source::kValue;
  } else if (at("timestamp")) {
    found.source = Source::kTimestamp;
  } else if (at("partition")) {
    found.source = Source::kPartition;
  } else if (at("offset")) {
    found.source = Source::kOffset;
  } else if (at("number")) {
    return read_as_number();
  } else if (at("header")) {
    return named(Source::kHeader);
  } else if (at("json")) {
    return named(Source::kJson);
  } else {
    return filter_fault(token_.column, fmt::format("expected a field or a constant, not {}", shown(token_)));
  }
  TRIBUTARY_TRY(advance());
  return found;
}

Result<Operand> FilterParser::named(Source source) {
  TRIBUTARY_TRY(advance());
  TRIBUTARY_TRY(expect("("));
  if (token_.kind != TokenKind::kText)
    return filter_fault(token_.column, fmt::format("expected a name in quotes, not {}", shown(token_)));
  Operand found;
  found.source = source;
  found.name = token_.text;
  if (found.is_field() && !found.name.empty() && !found.name.starts_with('/'))
    return filter_fault(token_.column, "a JSON path must begin with /");
  if (found.is_field()) found.path = steps_of(found.name);
  TRIBUTARY_TRY(advance());
  TRIBUTARY_TRY(expect(")"));
  return found;
}

Result<Operand> FilterParser::read_as_number() {
  TRIBUTARY_TRY(advance());
  TRIBUTARY_TRY(expect("("));
  if (!at("json") && !at("key") && !at("value") && !at("header"))
    return filter_fault(token_.column,
                        fmt::format("expected json(…), key, value or header(…), not {}", shown(token_)));
  TRIBUTARY_ASSIGN(Operand found, operand());
  TRIBUTARY_TRY(expect(")"));
  found.is_read_as_number = true;
  return found;
}

Result<Operand> FilterParser::number() {
  Operand found;
  found.name = token_.text;
  found.constant = schema::number_of_text(found.name);
  if (!is_there(found.constant))
    return filter_fault(token_.column, fmt::format("{} is not a number", shown(token_)));
  if (std::holds_alternative<schema::LongNumber>(found.constant)) found.constant = schema::LongNumber();
  TRIBUTARY_TRY(advance());
  return found;
}

}  // namespace tributary::link
