#include "health/probe_messages.h"

#include "health/shared_settings.h"
#include "tributary/base/random.h"

namespace tributary::broker {
namespace {

config::Values values_with(std::initializer_list<std::pair<const char*, const char*>> settings) {
  config::Values values;
  for (const auto& [name, value] : settings) values.set(name, value, {});
  return values;
}

std::vector<std::string> differing(const config::Values& own, const config::Values& other) {
  const SharedSettings theirs = shared_settings(other);
  std::vector<std::string> names;
  for (const HealthProblem& problem : compare_settings(shared_settings(own), {{NodeId{2}, &theirs}}))
    names.push_back(problem.subject);
  return names;
}

TEST(ProbeMessages, DamagedText_IsReadAgainAsItWasOrRefused) {
  const std::string whole = to_text(ProbeQuestion{NodeId{7}, "PLAIN", true, true, "chain\n", "host"});
  EXPECT_EQ(to_text(read_probe_question(whole).value()), whole);
  EXPECT_FALSE(read_probe_answer(whole));
  Random random(1);
  for (int i = 0; i < 2000; ++i) {
    std::string text = whole;
    text[random.below(text.size())] = static_cast<char>(random.below(128));
    if (const auto read = read_probe_question(text))
      EXPECT_EQ(to_text(read_probe_question(to_text(*read)).value()), to_text(*read));
  }
}

TEST(SharedSettings, EqualMeaning_IsNoDifference) {
  constexpr std::pair kClosed{"authorizer.class.name", "StandardAuthorizer"};
  EXPECT_TRUE(
      differing(values_with({kClosed, {"super.users", "User:a;User:b"}, {"log.retention.hours", "1"}}),
                values_with({kClosed, {"super.users", "User:b; User:a"}, {"log.retention.ms", "3600000"}}))
          .empty());
}

TEST(SharedSettings, OtherSecret_DiffersAndIsNotShown) {
  const config::Values own = values_with({{"delegation.token.secret.key", "hidden-one"}});
  EXPECT_EQ(differing(own, values_with({{"delegation.token.secret.key", "hidden-two"}})),
            std::vector<std::string>{"delegation.token.secret.key"});
  EXPECT_EQ(to_text(ProbeAnswer{"", false, shared_settings(own)}).find("hidden"), std::string::npos);
}

}  // namespace
}  // namespace tributary::broker
