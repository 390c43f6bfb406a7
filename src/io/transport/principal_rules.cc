#include "principal_rules.h"

#include <re2/re2.h>

#include <clocale>
#include <cwctype>

#include "tributary/security/principal.h"

namespace tributary::transport {

struct PrincipalRules::Rule {
  struct Part {
    std::string text;
    int group = -1;  // follows the text
  };
  std::unique_ptr<RE2> pattern;
  std::vector<Part> replacement;
  char letter_case = 0;  // L or U
};

namespace {

using Rule = PrincipalRules::Rule;
constexpr std::string_view kRuleBlanks = " \t\r\n";

tl::unexpected<Error> bad_rule(std::string why) { return fail(Errc::kInvalidArgument, std::move(why)); }

// Takes the text up to the next slash without a backslash, and that slash.
std::optional<std::string_view> take_to_slash(std::string_view& text) {
  for (size_t i = 0; i < text.size(); i += text[i] == '\\' ? 2 : 1) {
    if (text[i] == '/') return std::exchange(text, text.substr(i + 1)).substr(0, i);
  }
  return std::nullopt;
}

// Refuses what RE2 lacks or would understand in another way.
Result<std::string> from_java_pattern(std::string_view java) {
  std::string pattern;
  bool in_class = false;
  for (size_t i = 0; i < java.size(); ++i) {
    const std::string_view rest = java.substr(i);
    pattern += java[i];
    if (java[i] == '\\' && rest.size() > 1) {
      pattern += java[++i];
    } else if (in_class) {
      if (java[i] == '[' || rest.starts_with("&&"))
        return bad_rule("has a union or intersection of character classes, which is not supported");
      in_class = java[i] != ']';
    } else if (rest.starts_with("(?=") || rest.starts_with("(?!") || rest.starts_with("(?<=") ||
               rest.starts_with("(?<!")) {
      return bad_rule(
          "has a look-around (look-ahead or look-behind), which is not supported; put a rule for "
          "the exception in front of a plain one");
    } else if (rest.starts_with("(?<")) {
      pattern += "?P";
      ++i;
    } else {
      in_class = java[i] == '[';
    }
  }
  return pattern;
}

bool begins_with_digit(std::string_view text) { return !text.empty() && text[0] >= '0' && text[0] <= '9'; }

// `text` begins behind a dollar sign. Returns -1, and takes nothing, for the number of a group that does not
// exist: Kafka leaves it in the name.
Result<int> take_group(std::string_view& text, const RE2& pattern) {
  if (const size_t end = text.find('}'); text.starts_with('{') && end != std::string_view::npos) {
    const auto found = pattern.NamedCapturingGroups().find(std::string(text.substr(1, end - 1)));
    if (found == pattern.NamedCapturingGroups().end()) return bad_rule("names a group that it does not have");
    text.remove_prefix(end + 1);
    return found->second;
  }
  if (!begins_with_digit(text)) return bad_rule("has a $ without the number of a group; write \\$");
  int group = -1;
  for (; begins_with_digit(text); text.remove_prefix(1)) {
    const int longer = std::max(group, 0) * 10 + (text[0] - '0');
    if (longer > pattern.NumberOfCapturingGroups()) break;
    group = longer;
  }
  return group;
}

Status parse_replacement(std::string_view text, Rule& rule) {
  rule.replacement.emplace_back();
  while (!text.empty()) {
    char next = std::exchange(text, text.substr(1)).front();
    if (next == '$') {
      TRIBUTARY_ASSIGN(rule.replacement.back().group, take_group(text, *rule.pattern));
      if (rule.replacement.back().group >= 0) {
        rule.replacement.emplace_back();
        continue;
      }
    }
    if (next == '\\' && !text.empty()) next = std::exchange(text, text.substr(1)).front();
    rule.replacement.back().text += next;
  }
  return {};
}

// Takes one rule, up to the comma behind it.
Result<std::shared_ptr<const Rule>> take_rule(std::string_view& text) {
  const auto take_rest = [&] {
    const size_t end = std::min(text.size(), text.find(','));
    const std::string_view rest = std::exchange(text, text.substr(end)).substr(0, end);
    return rest.substr(0, rest.find_last_not_of(kRuleBlanks) + 1);
  };
  constexpr std::string_view kForm = "is neither DEFAULT nor RULE:regex/replacement/ with an optional L or U";
  if (!text.starts_with("RULE:")) {
    if (take_rest() == "DEFAULT") return nullptr;
    return bad_rule(std::string(kForm));
  }
  text.remove_prefix(5);
  const auto java = take_to_slash(text), replacement = take_to_slash(text);
  if (!java || !replacement) return bad_rule(std::string(kForm));
  auto rule = std::make_shared<Rule>();
  TRIBUTARY_ASSIGN(const std::string pattern, from_java_pattern(*java));
  rule->pattern = std::make_unique<RE2>(pattern, RE2::Quiet);
  if (!rule->pattern->ok()) return bad_rule("has an invalid regular expression: " + rule->pattern->error());
  TRIBUTARY_TRY(parse_replacement(*replacement, *rule));
  // Kafka ignores whatever else stands here.
  if (const std::string_view flags = take_rest(); flags.starts_with('L') || flags.starts_with('U'))
    rule->letter_case = flags[0];
  return rule;
}

// Like Java's replaceAll, which also finds an empty match behind another match. Stops when the name is too
// long for a user.
std::string replace_all(const Rule& rule, std::string_view subject) {
  std::vector<re2::StringPiece> groups(static_cast<size_t>(rule.pattern->NumberOfCapturingGroups()) + 1);
  const re2::StringPiece whole(subject.data(), subject.size());
  std::string name;
  size_t copied = 0;
  for (size_t from = 0; from <= subject.size() && name.size() <= security::kLongestUserName;) {
    if (!rule.pattern->Match(whole, from, whole.size(), RE2::UNANCHORED, groups.data(),
                             static_cast<int>(groups.size())))
      break;
    const auto begin = static_cast<size_t>(groups[0].data() - subject.data());
    name += subject.substr(copied, begin - copied);
    for (const Rule::Part& part : rule.replacement) {
      name += part.text;
      if (part.group >= 0) name += std::string_view(groups[part.group].data(), groups[part.group].size());
    }
    from = copied = begin + groups[0].size();
    if (!groups[0].empty()) continue;
    do ++from;
    while (from < subject.size() && (subject[from] & 0xC0) == 0x80);
  }
  return name += subject.substr(copied);
}

std::string in_case(std::string_view text, char letter_case) {
  static const locale_t kUnicode = newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
  const locale_t before = uselocale(kUnicode);
  std::string changed;
  while (!text.empty()) {
    std::mbstate_t state{};
    wchar_t letter = 0;
    char bytes[MB_LEN_MAX];
    size_t size = std::mbrtowc(&letter, text.data(), text.size(), &state);
    if (size == 0 || size > text.size()) {
      changed += text[0];
      size = 1;
    } else {
      const wint_t other = letter_case == 'L' ? std::towlower(letter) : std::towupper(letter);
      changed.append(bytes, std::wcrtomb(bytes, static_cast<wchar_t>(other), &state));
    }
    text.remove_prefix(size);
  }
  uselocale(before);
  return changed;
}

}  // namespace

Result<PrincipalRules> PrincipalRules::parse(std::string_view text) {
  PrincipalRules parsed;
  for (size_t at = 0; (at = text.find_first_not_of(", \t\r\n")) != std::string_view::npos;) {
    text.remove_prefix(at);
    auto rule = take_rule(text);
    if (!rule) return bad_rule(fmt::format("rule {} {}", parsed.rules_.size() + 1, rule.error().message));
    parsed.rules_.push_back(*std::move(rule));
  }
  return parsed;
}

std::optional<std::string> PrincipalRules::apply(std::string_view subject) const {
  if (subject.data() == nullptr) subject = "";
  for (const auto& rule : rules_) {
    if (!rule) return std::string(subject);
    if (!RE2::FullMatch(re2::StringPiece(subject.data(), subject.size()), *rule->pattern)) continue;
    const std::string name = replace_all(*rule, subject);
    return rule->letter_case != 0 ? in_case(name, rule->letter_case) : name;
  }
  return std::nullopt;
}

}  // namespace tributary::transport
