#include "tributary/ops/typed_filter.h"

#include <re2/re2.h>

#include "tributary/base/text.h"

namespace tributary::ops {
namespace {

using SearchWords = std::vector<std::string>;  // those in quotes still have them

// The quotes count only if they enclose the whole word, so "id":5 and O'Brien are found as they are.
const re2::RE2& plain_word() {
  static const re2::RE2 kWord(R"re(\s*(?:("(?:[^"\\]|\\.)*"|'[^']*')(?:\s|$)|(\S+)))re");
  return kWord;
}

const re2::RE2& part_of_condition() {
  static const re2::RE2 kPart(
      R"re(\s*(?:("(?:[^"\\]|\\.)*"|'[^']*')|([=!]==|[=!<>]=|=~|<>|&&|\|\||[=<>(),]|[^\s=!<>(),&|]+|\S)))re");
  return kPart;
}

SearchWords cut_search(std::string_view typed, const re2::RE2& word) {
  SearchWords words;
  re2::StringPiece rest(typed.data(), typed.size());
  for (std::string quoted, bare; re2::RE2::Consume(&rest, word, &quoted, &bare);)
    words.push_back(quoted + bare);
  return words;
}

bool is_among(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::find(words, word) != words.end();
}

bool has_quotes(std::string_view word) {
  static const re2::RE2 kQuoted(R"re("(?:[^"\\]|\\.)*"|'[^']*')re");
  return re2::RE2::FullMatch({word.data(), word.size()}, kQuoted);
}

bool is_numeral(const std::string& word) {
  static const re2::RE2 kNumber(R"(-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][-+]?\d+)?)");
  return re2::RE2::FullMatch(word, kNumber);
}

std::string without_quotes(const std::string& word) {
  static const re2::RE2 kEscape(R"re(\\(["\\]))re");
  if (!has_quotes(word)) return word;
  std::string text = word.substr(1, word.size() - 2);
  if (word.front() == '"') re2::RE2::GlobalReplace(&text, kEscape, R"(\1)");
  return text;
}

std::string filter_string(std::string_view text) {
  std::string quoted = "\"";
  for (const char c : text) quoted.append(c == '"' || c == '\\' ? 1 : 0, '\\').push_back(c);
  return quoted + '"';
}

std::string as_filter_string(const std::string& word) {
  return word.starts_with('"') && has_quotes(word) ? word : filter_string(without_quotes(word));
}

// order.items[0] becomes json("/order/items/0"). Null: it is no path of one field.
std::optional<std::string> as_record_field(const std::string& word) {
  static const re2::RE2 kHeader(R"(\.?headers?\.(.+))"), kRoot(R"(^(?:\.?value\.|\$\.|\.|/))"),
      kStep(R"(\]?[.\[])"), kPath(R"([^*\[\]]+(?:\[\d+\][^*\[\]]*)*)");
  std::string path = word;
  if (re2::RE2::FullMatch(word, kHeader, &path)) return fmt::format("header({})", filter_string(path));
  if (!re2::RE2::FullMatch(word, kPath)) return std::nullopt;
  re2::RE2::Replace(&path, kRoot, "");
  if (path.ends_with(']')) path.pop_back();
  re2::RE2::GlobalReplace(&path, kStep, "/");
  return fmt::format("json({})", filter_string("/" + path));
}

bool is_comparator(const std::string& word) {
  return is_among(word, {"=", "==", "===", "!=", "!==", "<>", "<", "<=", ">", ">=", "=~"});
}

// URLs, tags, arrows and base64 have the signs of comparisons.
bool has_pasted_text(const SearchWords& words) {
  static const re2::RE2 kPasted(
      R"(^[^="'(]*://|^[^"']*</?[A-Za-z]\w*>|^<[A-Za-z]|^[-=]>$|^[A-Za-z0-9+/]{6,}==?$)");
  for (size_t i = 0; i < words.size(); ++i) {
    const bool is_operand = i > 0 && (is_comparator(words[i - 1]) || words[i - 1] == "contains");
    const bool has_operand = words[i].ends_with('=') && i + 1 < words.size();
    if (!is_operand && !has_operand && re2::RE2::PartialMatch(words[i], kPasted)) return true;
  }
  return false;
}

bool is_function(const std::string& word) { return is_among(word, {"json", "header", "sample", "contains"}); }

// Joins terms by `and`, unless a connector stands between them.
class FilterWriter {
 public:
  void term(std::string_view text) {
    open(text);
    is_after_term_ = true;
  }
  // For `not` and a parenthesis.
  void open(std::string_view text) { connect(is_after_term_ ? fmt::format("and {}", text) : text); }
  void connect(std::string_view text) {
    if (!text_.empty() && !text_.ends_with('(')) text_ += ' ';
    text_ += text;
    is_after_term_ = false;
  }
  void close() { text_ += ')'; }
  void word(const std::string& word) { term(fmt::format("contains({})", as_filter_string(word))); }
  const std::string& text() const { return text_; }

 private:
  std::string text_;
  bool is_after_term_ = false;
};

// In lower case, the connectors are words like others: not found.
std::string filter_of_words(const SearchWords& words) {
  FilterWriter out;
  for (const std::string& word : words) {
    const bool is_last = &word == &words.back();
    if (is_among(word, {"AND", "OR"}) && !is_last && &word != &words.front()) {
      out.connect(to_lower(word));
    } else if (word == "NOT" && !is_last) {
      out.open("not");
    } else {
      out.word(word);
    }
  }
  return out.text();
}

// Rewrites the parts one by one. What makes no sense is passed on, and the compiler names it.
class ConditionWriter {
 public:
  explicit ConditionWriter(std::string_view typed)
      : typed_(typed), parts_(cut_search(typed, part_of_condition())) {}

  bool has_condition() const {
    for (size_t i = 0; i < parts_.size(); ++i) {
      if (is_comparator(parts_[i]) || is_call_at(i) || (i > 0 && is_operator_at(i))) return true;
    }
    return false;
  }

  std::string write() {
    while (at_ < parts_.size()) {
      const std::string word = to_lower(parts_[at_]);
      if (!is_among(word, {"and", "&&", "or", "||", "not", "!", "(", ")"})) {
        write_term();
        continue;
      }
      ++at_;
      if (word == ")") out_.close();
      if (word == "(") out_.open(word);
      if (word == "not" || word == "!") out_.open("not");
      if (word == "and" || word == "&&") out_.connect("and");
      if (word == "or" || word == "||") out_.connect("or");
    }
    return out_.text();
  }

 private:
  std::string part_at(size_t index) const { return index < parts_.size() ? parts_[index] : ""; }
  std::string take() { return part_at(at_++); }
  bool is_call_at(size_t index) const { return is_function(part_at(index)) && part_at(index + 1) == "("; }
  bool is_operator_at(size_t index) const {
    const std::string word = to_lower(part_at(index));
    if (word == "in") return part_at(index + 1) == "(";
    if (word == "contains") return !is_call_at(index) && index + 1 < parts_.size();
    return is_comparator(word) || is_among(word, {"starts_with", "exists"});
  }

  bool is_negated_at(size_t index) const {
    return to_lower(part_at(index)) == "not" && is_operator_at(index + 1);
  }

  void write_term() {
    if (is_comparator(parts_[at_]) || parts_[at_] == ",") return out_.connect(take());
    if (!is_call_at(at_) && !is_operator_at(at_ + 1) && !is_negated_at(at_ + 1)) return out_.word(take());
    const std::string joined = part_at(at_) + "=" + part_at(at_ + 2), left = take_field();
    if (is_negated_at(at_)) out_.open(to_lower(take()));
    if (!is_operator_at(at_)) return out_.term(left);
    // level=error may also be a part of a line of a log.
    const bool may_be_text = left.starts_with("json(") && part_at(at_) == "=" && at_ + 1 < parts_.size() &&
                             typed_.find(joined) != std::string_view::npos;
    const std::string test = take_test(left);
    out_.term(may_be_text ? fmt::format("(contains({}) or {})", filter_string(joined), test) : test);
  }

  std::string take_field() {
    if (is_call_at(at_)) {
      const std::string name = take();
      return name + take_list(name == "sample" ? "" : "key");
    }
    std::string word = take();
    if (is_among(word, {"key", "value", "timestamp", "partition", "offset"}) || is_numeral(word)) return word;
    return as_record_field(without_quotes(word)).value_or(word);
  }

  std::string take_test(const std::string& left) {
    std::string test = to_lower(take());
    if (test == "=" || test == "===") test = "==";
    if (test == "<>" || test == "!==") test = "!=";
    const auto with = [&](std::string_view right) { return fmt::format("{} {} {}", left, test, right); };
    if (test == "exists" || at_ >= parts_.size() || is_comparator(parts_[at_]))
      return fmt::format("{} {}", left, test);
    if (test == "in") return with(take_list(left));
    if (is_among(test, {"contains", "=~", "starts_with"})) return with(as_filter_string(take()));
    if (is_call_at(at_)) return with(take_field());
    const std::string word = take();
    // Records that come from CSV have their numbers in strings.
    if (test != "==" && test != "!=" && is_numeral(word) &&
        (left.starts_with("json(") || is_text_field(left)))
      return fmt::format("number({}) {} {}", left, test, word);
    if (test != "==" && test != "!=") return with(constant_for(left, word));
    if (to_lower(word) == "null") return fmt::format("{}{} exists", test == "==" ? "not " : "", left);
    // Ids are numbers in some records and strings in others.
    if (left.starts_with("json(") && is_numeral(word))
      return fmt::format("{0}{1} in ({2}, \"{2}\")", test == "!=" ? "not " : "", left, word);
    return with(constant_for(left, word));
  }

  std::string take_list(const std::string& left) {
    std::string list = take();
    while (at_ < parts_.size() && !list.ends_with(')')) {
      const std::string word = take();
      list += word == "," ? ", " : word == ")" ? word : constant_for(left, word);
    }
    return list;
  }

  static bool is_text_field(const std::string& field) {
    return field == "key" || field == "value" || field.starts_with("header(");
  }

  static std::string constant_for(const std::string& left, const std::string& word) {
    const bool is_bare = is_numeral(word) || is_among(word, {"true", "false", "True", "False"});
    return !is_text_field(left) && is_bare ? to_lower(word) : as_filter_string(word);
  }

  const std::string_view typed_;
  const SearchWords parts_;
  size_t at_ = 0;
  FilterWriter out_;
};

// Chats and word processors replace quotes and blanks.
std::string to_filter_language(std::string typed) {
  static const re2::RE2 kQuote(R"([\x{201c}-\x{201e}])"), kBlank(R"(\x{a0})");
  re2::RE2::GlobalReplace(&typed, kQuote, "\"");
  re2::RE2::GlobalReplace(&typed, kBlank, " ");
  const SearchWords words = cut_search(typed, plain_word());
  ConditionWriter conditions(typed);
  return conditions.has_condition() && !has_pasted_text(words) ? conditions.write() : filter_of_words(words);
}

std::string without_blanks(std::string text) {
  std::erase_if(text, [](char c) { return std::isspace(static_cast<uint8_t>(c)) != 0; });
  return text;
}

}  // namespace

Result<TypedFilter> parse_typed_filter(std::string_view typed) {
  constexpr size_t kLongestRewritten = 2000;
  auto exact = link::Filter::compile(typed);
  if (exact) return TypedFilter{std::string(typed), std::move(*exact)};
  std::string fault = exact.error().message;
  if (typed.size() <= kLongestRewritten && is_utf8(typed)) {
    std::string text = to_filter_language(std::string(typed));
    auto rewritten = link::Filter::compile(text);
    if (rewritten) return TypedFilter{std::move(text), std::move(*rewritten)};
    if (without_blanks(text) != without_blanks(std::string(typed)))
      fault = fmt::format("{}, in: {}", rewritten.error().message, text);
  }
  return fail(
      Errc::kInvalidArgument,
      fault + R"(. Type words, "a phrase in quotes", or a condition such as: price > 100 and key = eu-1)");
}

}  // namespace tributary::ops
