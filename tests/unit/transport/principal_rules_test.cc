#include "principal_rules.h"

#include "fixture.h"

namespace tributary::transport {
namespace {

std::string mapped(std::string_view rules, std::string_view subject) {
  const auto parsed = PrincipalRules::parse(rules);
  return parsed ? parsed->apply(subject).value_or("<none>") : parsed.error().message;
}

TEST(PrincipalRules, TheFirstRuleThatMatchesTheWholeSubjectCounts) {
  const std::string rules =
      "RULE:^CN=(.*?),OU=services.*$/$1/, RULE:^CN=(.*?),OU=([a-z]{1,9})$/$1@$2/L ,\n "
      "RULE:CN=(.*),C=DE/$1/U,DEFAULT";
  EXPECT_EQ(mapped(rules, "CN=Pay,OU=services"), "Pay");
  EXPECT_EQ(mapped(rules, "CN=ÄNNE,OU=people"), "änne@people");
  EXPECT_EQ(mapped(rules, "CN=jörg,C=DE"), "JÖRG");
  EXPECT_EQ(mapped(rules, "CN=x,C=DEU"), "CN=x,C=DEU");
  EXPECT_EQ(mapped("RULE:CN=a/b/", "CN=a\n"), "<none>");
  EXPECT_EQ(mapped("", "CN=a"), "<none>");
}

TEST(PrincipalRules, ReplacesAsJavaDoes) {
  EXPECT_EQ(mapped(R"(RULE:CN=(.*)\/(.*)/$2\/$1\$/)", "CN=a/b"), "b/a$");
  EXPECT_EQ(mapped("RULE:CN=(?<who>.*)/${who}/", "CN=a"), "a");
  EXPECT_EQ(mapped("RULE:CN=(.*)/$12,$2,$0/", "CN=a"), "a2,$2,CN=a");
  EXPECT_EQ(mapped("RULE:CN=(x)?(.*)/$1$2/", "CN=a"), "a");
  EXPECT_EQ(mapped("RULE:.*/all/", "CN=a"), "allall");
  EXPECT_EQ(mapped("RULE:^.*$/all/", "CN=a"), "all");
  EXPECT_EQ(mapped("RULE:CN=(.*?)/$1/", "CN=abc"), "abc");
}

TEST(PrincipalRules, RefusesWhatItWouldMisread) {
  for (const char* rule : {"RULE:(?!a).*/x/", "RULE:(?=a).*/x/", "RULE:.*(?<=a)/x/", "RULE:.*(?<!a)/x/"})
    EXPECT_THAT(mapped(rule, "a"), HasSubstr("rule 1 has a look-around"));
  EXPECT_EQ(mapped(R"(RULE:\(?=[(?!]/x/)", "=!"), "x");
  EXPECT_THAT(mapped("DEFAULT,RULE:[a-z&&[^b]]/x/", "a"), HasSubstr("rule 2 has a union or intersection"));
  for (const char* rule :
       {"default", "DEFAULT x", "RULE:", "RULE:a/b", "RULE:(/b/", "RULE:a/$/", "RULE:a/${b}/"})
    EXPECT_FALSE(PrincipalRules::parse(rule)) << rule;
}

TEST(PrincipalRules, EscapedTextMatchesOnlyItself) {
  std::mt19937 random(1);
  const auto word = [&] {
    constexpr std::string_view kLetters = "ab1/\\,$ ()[]?=!<&.*";
    std::pair<std::string, std::string> plain_and_escaped;
    for (size_t size = 1 + random() % 8; size > 0; --size) {
      const char c = kLetters[random() % kLetters.size()];
      plain_and_escaped.first += c;
      plain_and_escaped.second += std::isalnum(c) ? std::string{c} : std::string{'\\', c};
    }
    return plain_and_escaped;
  };
  for (int round = 0; round < 2000; ++round) {
    const auto [subject, pattern] = word();
    const auto [name, replacement] = word();
    const std::string rules = fmt::format("RULE:{}/{}/,DEFAULT", pattern, replacement);
    ASSERT_EQ(mapped(rules, subject), name) << rules;
    ASSERT_EQ(mapped(rules, subject + "x"), subject + "x") << rules;
  }
}

}  // namespace
}  // namespace tributary::transport
