#include "kerberos_rules.h"

#include <re2/re2.h>

#include "mechanism.h"
#include "tributary/base/parse_number.h"
#include "tributary/base/text.h"

namespace tributary::sasl {
namespace {

// Replaces $0, $1 and so on. Returns null if there is no such part.
std::optional<std::string> with_parts(std::string_view format, const std::vector<std::string>& parts) {
  std::string text;
  for (size_t dollar; (dollar = format.find('$')) != std::string_view::npos;) {
    const size_t end = std::min(format.find_first_not_of("0123456789", dollar + 1), format.size());
    const auto index = parse_number<size_t>(format.substr(dollar + 1, end - dollar - 1));
    if (!index || *index >= parts.size()) return std::nullopt;
    text.append(format.substr(0, dollar)).append(parts[*index]);
    format.remove_prefix(end);
  }
  return text.append(format);
}

// Java writes $1 for a group, and \x for the character x.
std::string re2_replacement(std::string_view java) {
  std::string text;
  for (size_t i = 0; i < java.size(); ++i) {
    const bool is_escaped = java[i] == '\\' && i + 1 < java.size();
    const char c = java[is_escaped ? ++i : i];
    text += c == '\\' ? "\\\\" : c == '$' && !is_escaped ? "\\" : std::string(1, c);
  }
  return text;
}

Result<std::shared_ptr<const RE2>> compile_expression(const std::string& text) {
  auto expression = std::make_shared<const RE2>(text, RE2::Quiet);
  if (expression->ok()) return expression;
  return fail(Errc::kInvalidArgument,
              fmt::format("{} (look-around and back references are not supported)", expression->error()));
}

}  // namespace

Result<KerberosRules::Rule> KerberosRules::parse_rule(const std::string& text) {
  Rule rule;
  rule.is_default = text == "DEFAULT";
  if (rule.is_default) return rule;
  static const RE2 syntax(R"(RULE:\[(\d):([^\]]*)\](\([^)]*\))?(s/([^/]*)/([^/]*)/(g)?)?/?([LU])?)");
  std::string match, substitution, pattern, replacement, repeats, fault;
  if (!RE2::FullMatch(text, syntax, &rule.components, &rule.format, &match, &substitution, &pattern,
                      &replacement, &repeats, &rule.letter_case))
    return fail(Errc::kInvalidArgument, "expected DEFAULT or RULE:[n:format](regex)s/pattern/replacement/");
  if (!with_parts(rule.format, std::vector<std::string>(rule.components + 1)))
    return fail(Errc::kInvalidArgument, fmt::format("its format may have $0 to ${}", rule.components));
  if (!match.empty()) {
    TRIBUTARY_ASSIGN(rule.match, compile_expression(match.substr(1, match.size() - 2)));
  }
  if (substitution.empty()) return rule;
  TRIBUTARY_ASSIGN(rule.pattern, compile_expression(pattern));
  rule.replacement = re2_replacement(replacement);
  rule.repeats = !repeats.empty();
  if (rule.pattern->CheckRewriteString(rule.replacement, &fault)) return rule;
  return fail(Errc::kInvalidArgument, "its replacement names a group that the pattern does not have");
}

Result<KerberosRules> KerberosRules::parse(const std::vector<std::string>& rules, std::string default_realm) {
  KerberosRules parsed;
  parsed.default_realm_ = std::move(default_realm);
  for (const std::string& text : rules) {
    auto rule = parse_rule(text);
    if (!rule)
      return fail(Errc::kInvalidArgument, fmt::format("the rule {:?}: {}", text, rule.error().message));
    parsed.rules_.push_back(std::move(*rule));
  }
  return parsed;
}

std::optional<std::string> KerberosRules::apply(const Rule& rule,
                                                const std::vector<std::string>& parts) const {
  if (rule.is_default) return parts[0] == default_realm_ ? std::optional(parts[1]) : std::nullopt;
  if (rule.components + 1 != parts.size()) return std::nullopt;
  std::string name = *with_parts(rule.format, parts);
  if (rule.match && !RE2::FullMatch(name, *rule.match)) return std::nullopt;
  if (rule.pattern && rule.repeats) RE2::GlobalReplace(&name, *rule.pattern, rule.replacement);
  if (rule.pattern && !rule.repeats) RE2::Replace(&name, *rule.pattern, rule.replacement);
  if (rule.letter_case == "L") return to_lower(name);
  for (char& c : name)
    if (rule.letter_case == "U" && c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
  return name;
}

Result<std::string> KerberosRules::user_of(std::string_view principal) const {
  // A backslash escapes a separator within a component. Rules could take such a name for another one.
  static const RE2 syntax(R"(([^/@\\]+)(?:/([^/@\\]+))?@([^/@\\]+))");
  std::vector<std::string> parts(3);
  if (!RE2::FullMatch(std::string(principal), syntax, &parts[1], &parts[2], parts.data()))
    return fail(Errc::kDenied,
                fmt::format("the principal {} is not NAME@REALM or NAME/HOST@REALM", shown(principal)));
  if (parts[2].empty()) parts.pop_back();
  for (const Rule& rule : rules_) {
    auto name = apply(rule, parts);
    if (!name) continue;
    if (name->find_first_of("/@") == std::string::npos) return std::move(*name);
    return fail(
        Errc::kDenied,
        fmt::format("a rule of sasl.kerberos.principal.to.local.rules leaves a / or @ in {}", shown(*name)));
  }
  return fail(Errc::kDenied,
              fmt::format("no rule of sasl.kerberos.principal.to.local.rules applies to {}; DEFAULT "
                          "is for the realm {:?}",
                          shown(principal), default_realm_));
}

}  // namespace tributary::sasl
