#include "fixtures.h"
#include "kerberos_rules.h"
#include "tributary/base/random.h"
#include "tributary/sasl/java_classes.h"

namespace tributary::sasl {
namespace {

using testing::HasSubstr;

TEST(Jaas, Module_WithQuotesEscapesAndComments) {
  const auto module =
      parse_jaas_module("a.B /* x; */ Required // y\n k=bare 'user_a@b' = \"q\\\"\\\\\\n\\101;//\" e='';");
  EXPECT_EQ(module.value(), (JaasModule{"a.B", {{"k", "bare"}, {"user_a@b", "q\"\\\nA;//"}, {"e", ""}}}));
}

TEST(Jaas, Error_HasAPositionAndNothingOfTheText) {
  EXPECT_THAT(parse_jaas_module("m required\n  a s3cr3t;").error().message,
              testing::StartsWith("line 2, column 5: expected '='"));
  for (const std::string_view text :
       {"", "s3cr3t", "m s3cr3t;", "m required a=s3cr3t", "m required a=\"s3cr3t;", "m required s3cr3t=;",
        "m required; s3cr3t required;", "m required a=\"s3cr3t\\"})
    EXPECT_THAT(parse_jaas_module(text).error().message, testing::Not(HasSubstr("s3cr3t"))) << text;
}

TEST(Jaas, AnyOptions_ComeBackFromTheirText) {
  for (uint64_t seed = 0; seed < 2000; ++seed) {
    Random random(seed);
    const auto text = [&] {
      std::string made(random.below(6), ' ');
      for (char& c : made)
        c = random.one_in(2) ? "\"\\/*=;'07\n"[random.below(10)] : static_cast<char>(random.next());
      return made;
    };
    const JaasModule module{text(), {{text(), text()}, {text(), text()}}};
    ASSERT_EQ(parse_jaas_module(to_text(module)).value(), module) << seed;
  }
}

TEST(Jaas, OptionsAlone_HaveNoComments) {
  EXPECT_EQ(parse_jaas_options("a=x//y\n b=\"z= \"").value(), (JaasOptions{{"a", "x//y"}, {"b", "z= "}}));
  EXPECT_FALSE(parse_jaas_options("a=x,b=y"));
  EXPECT_FALSE(parse_jaas_options("a=\"${PASSWORD}\""));
}

TEST(LoginContexts, SettingThenListenersSectionThenKafkaServer) {
  const TestFile file(
      fmt::format("KafkaServer {{ {0} required username=all password=p; {1} required; }};\n"
                  "own.KafkaServer {{ {0} required username=own password=p; }};\n"
                  "KafkaClient {{ {1} required username=client password=p; }};",
                  kPlainModule, kScramModule));
  const auto values = values_of({{"java.security.auth.login.config", file.path},
                                 {"listener.name.own.plain.sasl.jaas.config",
                                  fmt::format("{} required username=set password=p;", kPlainModule)}});
  const auto user = [&](std::string_view listener, std::string_view mechanism) {
    return password_login(mechanism, server_context(values, listener, mechanism).value()).value().user;
  };
  EXPECT_EQ(user("OWN", "PLAIN"), "set");
  EXPECT_EQ(user("OWN", "SCRAM-SHA-256"), "own");
  EXPECT_EQ(user("OTHER", "SCRAM-SHA-256"), "all");
  setenv("KAFKA_OPTS", ("-Xmx1g -Djava.security.auth.login.config=" + file.path).c_str(), 1);
  EXPECT_EQ(password_login("PLAIN", client_context({}).value()).value().user, "client");
  unsetenv("KAFKA_OPTS");
  EXPECT_THAT(make_client("PLAIN", {}).error().message, HasSubstr("sasl.jaas.config"));
}

TEST(LoginContexts, OtherJavaClasses_AreRefused) {
  EXPECT_FALSE(server_context(
      values_of({{"listener.name.l.plain.sasl.jaas.config", "com.example.Ldap required;"}}), "L", "PLAIN"));
  EXPECT_FALSE(
      check_java_class("listener.name.l.plain.sasl.server.callback.handler.class", "com.example.Ldap"));
  EXPECT_TRUE(
      check_java_class("sasl.login.callback.handler.class",
                       "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler"));
}

std::string mapped(const std::vector<std::string>& rules, std::string_view principal) {
  return KerberosRules::parse(rules, "HOME").value().user_of(principal).value_or("refused");
}

TEST(KerberosRulesTest, FirstRuleThatApplies_Decides) {
  const std::vector<std::string> rules{"RULE:[1:$1@$0](.*@FAR)s/@.*//L",
                                       "RULE:[2:$1-$2](app\\..*)s/app\\.(.*)-(.*)/$2_$1/U",
                                       "RULE:[2:$1](x.*)s/x/y/g", "RULE:[1:$1@$0](.*@RAW)", "DEFAULT"};
  EXPECT_EQ(mapped(rules, "Ann@FAR"), "ann");
  EXPECT_EQ(mapped(rules, "app.one/host@ANY"), "HOST_ONE");
  EXPECT_EQ(mapped(rules, "xax/host@ANY"), "yay");
  EXPECT_EQ(mapped(rules, "kafka/host@HOME"), "kafka");
  for (const std::string_view principal :
       {"ann@RAW", "ann@ELSE", "a/b/c@HOME", "ann", "a\\@FAR@HOME", "@HOME"})
    EXPECT_EQ(mapped(rules, principal), "refused") << principal;
}

TEST(KerberosRulesTest, BadRule_IsRefusedAtTheStart) {
  for (const std::string rule : {"", "default", "RULE:[1:$2]", "RULE:[1:$]", "RULE:[1:$1]s/(?=a)/b/",
                                 "RULE:[1:$1]s/a/$1/", "RULE:[1:$1]x"})
    EXPECT_FALSE(KerberosRules::parse({rule}, "HOME")) << rule;
}

TEST(KerberosRulesTest, AnyRule_NeverGivesANameWithARealm) {
  const std::vector<std::string_view> parts{"(.*)", "(a.*)", "s/a/@/", "s/@.*//", "s/(.)/$1\\$/g",
                                            "/L",   "U",     "s//x/g", "(",       "$"};
  for (uint64_t seed = 0; seed < 500; ++seed) {
    Random random(seed);
    std::string rule = random.one_in(2) ? "RULE:[1:$1@$0]" : "RULE:[1:$1]";
    for (uint64_t i = random.below(3); i > 0; --i) rule += parts[random.below(parts.size())];
    if (KerberosRules::parse({rule}, "HOME"))
      ASSERT_EQ(mapped({rule}, "ann@HOME").find('@'), std::string::npos) << rule;
  }
}

}  // namespace
}  // namespace tributary::sasl
