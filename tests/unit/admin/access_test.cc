#include "tributary/admin/access.h"

#include <gmock/gmock.h>
#include <openssl/evp.h>

#include <random>

#include "tributary/base/bytes.h"

namespace tributary::admin {
namespace {

using Texts = std::map<std::string, std::string, std::less<>>;

std::string basic(std::string_view pair) {
  std::string text(pair.size() * 2 + 4, '\0');
  const int size = EVP_EncodeBlock(reinterpret_cast<uint8_t*>(text.data()), as_bytes(pair).data(),
                                   static_cast<int>(pair.size()));
  return "Basic " + text.substr(0, static_cast<size_t>(size));
}

Result<Access> access_with(const Texts& settings) {
  config::Values values;
  for (const auto& [name, value] : settings) values.set(name, value, {});
  return Access::from(values, {"Broker-1.example"});
}

unsigned status_of(const Access& access, const std::string& method, const std::string& path,
                   Texts headers = {}) {
  const Verdict verdict = access.judge({path, "", "", method, std::move(headers)});
  return verdict.refusal ? verdict.refusal->to_response().status : 200;
}

const Texts kUsers = {{"admin.users.view", "prom:look\nprom:next"}, {"admin.users.operate", " ops:a:b "}};

TEST(AdminAccess, UserInAComment_IsNone) {
  const Access access = access_with({{"admin.users.view", "# old:a gone:b\nnew:#c"}}).value();
  EXPECT_EQ(status_of(access, "GET", "/metrics", {{"authorization", basic("gone:b")}}), 401u);
  EXPECT_EQ(status_of(access, "GET", "/metrics", {{"authorization", basic("new:#c")}}), 200u);
}

// Returns the user and whether it may change schemas, or the status.
std::string registry_verdict(const Texts& settings, Texts headers = {}, const char* method = "POST") {
  const Verdict verdict =
      access_with(settings)->judge_program({"/subjects/a", "", "", method, std::move(headers), "10.0.0.9:1"});
  if (verdict.refusal) return std::to_string(verdict.refusal->to_response().status);
  return verdict.caller.user + (verdict.caller.may_operate ? " writes" : " reads");
}

TEST(AdminAccess, Registry_TakesTheLoginsOfTheAdminPortAndItsOwn) {
  Texts settings = kUsers;
  settings["schema.registry.users"] = "app:secret";
  EXPECT_EQ(registry_verdict(settings), "401");
  EXPECT_EQ(registry_verdict(settings, {{"authorization", basic("app:wrong")}}), "401");
  EXPECT_EQ(registry_verdict(settings, {{"authorization", basic("app:secret")}}), "app writes");
  EXPECT_EQ(registry_verdict(settings, {{"authorization", basic("prom:look")}}), "prom reads");
  EXPECT_EQ(status_of(*access_with(settings), "GET", "/metrics", {{"authorization", basic("app:secret")}}),
            401u);
  settings["schema.registry.anonymous.role"] = "view";
  EXPECT_EQ(registry_verdict(settings), " reads");
  EXPECT_EQ(registry_verdict({{"schema.registry.users", ""}}), "401");
}

TEST(AdminAccess, OpenRegistry_ServesProgramsByAnyNameAndNoPages) {
  EXPECT_EQ(registry_verdict({}, {{"host", "balancer.example"}}), " writes");
  EXPECT_EQ(registry_verdict({}, {{"host", "localhost"}, {"origin", "http://page.example"}}), "403");
  EXPECT_EQ(registry_verdict({}, {{"host", "page.example"}, {"user-agent", "Mozilla/5.0"}}, "GET"), "403");
}

TEST(AdminAccess, Roles_DecideByMethodAndPath) {
  const Access access = access_with(kUsers).value();
  struct Row {
    const char *method, *path;
    unsigned nobody, viewer;
  };
  for (const auto& [method, path, nobody, viewer] :
       {Row{"GET", "/healthz", 200, 200}, Row{"GET", "/readyz", 200, 200}, Row{"GET", "/servingz", 200, 200},
        Row{"GET", "/metrics", 401, 200}, Row{"GET", "/v1/links", 401, 200},
        Row{"GET", "/healthz/", 401, 200}, Row{"PUT", "/loglevel", 401, 403},
        Row{"POST", "/healthz", 401, 403}, Row{"DELETE", "/v1/links/a", 401, 403},
        Row{"get", "/v1/links", 401, 403}}) {
    EXPECT_EQ(status_of(access, method, path), nobody) << method << path;
    EXPECT_EQ(status_of(access, method, path, {{"authorization", basic("prom:look")}}), viewer)
        << method << path;
    EXPECT_EQ(status_of(access, method, path, {{"authorization", basic("ops:a:b")}}), 200u) << method << path;
  }
}

TEST(AdminAccess, MissingRole_HasACodeForTheConsole) {
  const Access access = access_with(kUsers).value();
  const HttpRequest request{"/v1/links/a", "", "", "DELETE", {{"authorization", basic("prom:look")}}};
  EXPECT_EQ(access.response_to(request, access.judge(request).refusal.value()).body,
            "{\"code\":\"lacks_role\",\"error\":\"prom lacks the role operate\"}\n");
}

TEST(AdminAccess, SingleSignOn_ClosesThePortAndItsCookieChangesNothingAlone) {
  const Access access = *access_with({{"admin.oidc.issuer", "https://login.example"},
                                      {"admin.oidc.console.url", "https://console.example/"}});
  for (const char* path : {"/", "/console.js", "/auth/login"})
    EXPECT_EQ(status_of(access, "GET", path), 200u);
  for (const char* path : {"/metrics", "/v1/session", "/auth/other"})
    EXPECT_EQ(status_of(access, "GET", path), 401u);
  const auto may_change = [&](Role role, Texts headers) {
    headers["host"] = "console.example";
    return !access.judge({"/v1/topics", "", "", "POST", std::move(headers)}, SignedOn{"ann", role}).refusal;
  };
  EXPECT_TRUE(
      may_change(Role::kOperate, {{"x-tributary-request", "1"}, {"origin", "https://console.example"}}));
  EXPECT_FALSE(
      may_change(Role::kOperate, {{"x-tributary-request", "1"}, {"origin", "https://other.example"}}));
  EXPECT_FALSE(may_change(Role::kOperate, {}));
  EXPECT_FALSE(may_change(Role::kView, {{"x-tributary-request", "1"}}));
}

TEST(AdminAccess, Login_MustBeExact) {
  const Access access = access_with(kUsers).value();
  EXPECT_EQ(access.judge({"/metrics", "", "", "GET", {{"authorization", basic("prom:next")}}}).caller.user,
            "prom");
  for (const std::string& header :
       {basic("prom:loo"), basic("prom:look "), basic("ops:look"), basic("Prom:look"), basic(":"),
        std::string("Bearer look"), std::string("Basic "), std::string()})
    EXPECT_EQ(status_of(access, "GET", "/metrics", {{"authorization", header}}), 401u) << header;
}

TEST(AdminAccess, WithoutALogin_OnlyAFileThatKnowsNoneIsOpen) {
  EXPECT_EQ(status_of(*access_with({}), "PUT", "/loglevel"), 200u);
  EXPECT_EQ(status_of(*access_with({}), "PUT", "/loglevel", {{"authorization", basic("of:proxy")}}), 200u);
  EXPECT_EQ(status_of(*access_with({{"admin.users.view", ""}}), "GET", "/metrics"), 401u);
  const Access viewing = access_with({{"admin.anonymous.role", "view"}}).value();
  EXPECT_EQ(status_of(viewing, "GET", "/metrics"), 200u);
  EXPECT_EQ(status_of(viewing, "PUT", "/loglevel"), 401u);
}

TEST(AdminAccess, MalformedUsers_AreRefusedWithoutQuotingThem) {
  for (const char* users : {"secret", ":secret", "secret:", "a:b secret", "secret!:x"}) {
    const auto access = access_with({{"admin.users.view", users}});
    ASSERT_FALSE(access) << users;
    EXPECT_THAT(access.error().message, testing::Not(testing::HasSubstr("secret")));
  }
  EXPECT_FALSE(access_with({{"admin.users.view", "a:x"}, {"admin.users.operate", "a:y"}}));
}

TEST(AdminAccess, ForeignHostName_GetsOnlyProbesAndMetrics) {
  const Access access = access_with({{"admin.hosts", "alias.example"}}).value();
  for (const char* host :
       {"10.0.0.7:9644", "[::1]:9644", "LOCALHOST", "broker-1.example.:1", "alias.example"})
    EXPECT_EQ(status_of(access, "GET", "/v1/links", {{"host", host}}), 200u) << host;
  for (const char* host : {"other.example", "127.0.0.1.other.example", "localhost.other.example", "",
                           "localhost,other.example", "localhost:1@other.example"}) {
    EXPECT_EQ(status_of(access, "GET", "/v1/links", {{"host", host}}), 403u) << host;
    EXPECT_EQ(status_of(access, "PUT", "/loglevel", {{"host", host}}), 403u) << host;
    EXPECT_EQ(status_of(access, "GET", "/metrics", {{"host", host}}), 200u) << host;
  }
  EXPECT_EQ(status_of(*access_with({{"admin.hosts", "*"}}), "GET", "/v1/links", {{"host", "any"}}), 200u);
}

TEST(AdminAccess, ChangeByAWebPage_NeedsOurOriginAndOurHeader) {
  const Access access = access_with({}).value();
  const auto change = [&](Texts headers) {
    headers.emplace("host", "localhost:9644");
    return status_of(access, "POST", "/v1/topics/elect", std::move(headers));
  };
  const std::string mark(kBrowserHeader);
  EXPECT_EQ(change({{"origin", "http://localhost:9644"}, {mark, "1"}}), 200u);
  EXPECT_EQ(change({{"origin", "http://localhost:9644"}}), 403u);
  EXPECT_EQ(change({{"sec-fetch-site", "cross-site"}, {mark, "1"}}), 403u);
  for (const char* origin : {"http://localhost:9645", "http://other.example", "null", ""})
    EXPECT_EQ(change({{"origin", origin}, {mark, "1"}}), 403u) << origin;
}

Verdict judge_from(const Access& access, std::string peer, std::string method, std::string path,
                   Texts headers = {}) {
  return access.judge({std::move(path), "", "", std::move(method), std::move(headers), std::move(peer)});
}

TEST(AdminAccess, WithoutALogin_OtherMachinesGetOnlyTheOlderRoutes) {
  const Access access = access_with({}).value();
  for (const auto& [method, path] : {std::pair("GET", "/"),
                                     {"GET", "/console.js"},
                                     {"GET", "/v1/topics"},
                                     {"GET", "/v1/topics/t/records"},
                                     {"GET", "/v1/topics/moves/records"},
                                     {"POST", "/v1/topics/t/search"},
                                     {"DELETE", "/v1/topics/moves"},
                                     {"GET", "/v1/archive/topics"},
                                     {"POST", "/v1/users"}}) {
    for (const char* peer : {"127.0.0.1:5", "[::1]:5", "[::ffff:127.0.0.1]:5"})
      EXPECT_FALSE(judge_from(access, peer, method, path).refusal) << peer << path;
    for (const char* peer : {"10.0.0.7:5", "[::ffff:10.0.0.7]:5", ""})
      EXPECT_EQ(judge_from(access, peer, method, path).refusal.value().kind, Refusal::Kind::kRemote)
          << peer << path;
    EXPECT_TRUE(judge_from(access, "127.0.0.1:5", method, path, {{"x-forwarded-for", "10.0.0.7"}}).refusal)
        << path;
    EXPECT_FALSE(
        judge_from(*access_with({{"admin.anonymous.remote", "true"}}), "10.0.0.7:5", method, path).refusal);
  }
  for (const char* path : {"/metrics", "/v1/health", "/v1/links/eu", "/v1/topics/moves"})
    EXPECT_FALSE(judge_from(access, "10.0.0.7:5", "GET", path).refusal) << path;
}

TEST(AdminAccess, Viewer_ReadsRecordsOnlyWhereRulesOrASettingDecide) {
  const auto viewer_with = [](Texts settings) {
    settings.insert(kUsers.begin(), kUsers.end());
    const Verdict verdict = judge_from(access_with(settings).value(), "10.0.0.7:5", "POST",
                                       "/v1/topics/t/search", {{"authorization", basic("prom:look")}});
    EXPECT_FALSE(verdict.refusal) << "a search changes nothing";
    return std::pair(verdict.caller.may_read_records, verdict.caller.may_export);
  };
  const Texts::value_type rules{"authorizer.class.name",
                                "org.apache.kafka.metadata.authorizer.StandardAuthorizer"};
  EXPECT_EQ(viewer_with({}), std::pair(false, false));
  EXPECT_EQ(viewer_with({rules}), std::pair(true, true));
  EXPECT_EQ(viewer_with({{"admin.records.role", "view"}}), std::pair(true, true));
  EXPECT_EQ(viewer_with({rules, {"admin.records.role", "nobody"}}), std::pair(false, false));
  EXPECT_EQ(viewer_with({rules, {"admin.export.enable", "false"}}), std::pair(true, false));
}

TEST(AdminAccess, ChangeThroughAProxy_NeedsAKnownName) {
  const auto is_refused = [](const Texts& settings, const char* site) {
    return judge_from(access_with(settings).value(), "127.0.0.1:5", "POST", "/v1/topics/elect",
                      {{"host", "127.0.0.1:9644"},
                       {"origin", "https://ops.example"},
                       {"sec-fetch-site", site},
                       {std::string(kBrowserHeader), "1"}})
        .refusal.has_value();
  };
  EXPECT_TRUE(is_refused({}, "same-origin"));
  EXPECT_TRUE(is_refused({{"admin.hosts", "ops.example"}}, "same-site"));
  EXPECT_FALSE(is_refused({{"admin.hosts", "ops.example"}}, "same-origin"));
}

TEST(AdminHeaders, RandomCredentials_ComeBack) {
  std::mt19937 random(7);
  for (int round = 0; round < 2000; ++round) {
    std::string pair(random() % 40, '\0');
    for (char& c : pair) c = static_cast<char>(random());
    pair.insert(random() % (pair.size() + 1), ":");
    const std::string header = basic(pair);
    ASSERT_EQ(basic_credentials(header), pair);
    ASSERT_EQ(basic_credentials(header.substr(0, header.size() - 1)), std::nullopt);
  }
}

}  // namespace
}  // namespace tributary::admin
