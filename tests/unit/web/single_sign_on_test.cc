#include "tributary/web/single_sign_on.h"

#include <gmock/gmock.h>

#include "tributary/admin/url.h"
#include "tributary/sasl/open_id.h"
#include "unit/http/fake_server.h"
#include "unit/sasl/signer.h"

namespace tributary::web {
namespace {

using testing::HasSubstr;
using Claims = nlohmann::json;

class SignOnTest : public testing::Test {
 protected:
  Result<std::shared_ptr<const SingleSignOn>> node(const SingleSignOn* before = nullptr) const {
    config::Values values;
    for (const auto& [name, value] : settings_) values.set("admin.oidc." + name, value, {});
    return SingleSignOn::from(values, clock_, before);
  }
  SingleSignOn::Outcome ask(const SingleSignOn& at, const std::string& path, const std::string& query) {
    return at.answer(request(path, query), cancelled_);
  }
  admin::HttpRequest request(const std::string& path = "/", const std::string& query = "") const {
    return {path, query, "", path == "/auth/logout" ? "POST" : "GET", {{"cookie", cookie_}}};
  }
  void keep_cookie(const admin::HttpResponse& response) {
    set_cookie_ = response.headers.at("Set-Cookie");
    cookie_ = set_cookie_.substr(0, set_cookie_.find(';'));
  }
  // Returns what the provider is asked.
  std::map<std::string, std::string> begin() {
    const admin::HttpResponse response = ask(**node(), "/auth/login", "here").response;
    keep_cookie(response);
    const std::string& url = response.headers.at("Location");
    const admin::Query query = admin::parse_query(url.substr(url.find('?') + 1)).value();
    return {query.begin(), query.end()};
  }
  // Each step reaches another node. Returns the user and the role, or the failure.
  std::string log_in(const Claims& changes = Claims::object(), const sasl::Signer* signer = nullptr) {
    auto asked = begin();
    const int64_t now = clock_.wall_ms() / 1000;
    Claims claims{{"iss", provider_.url()},
                  {"aud", "console"},
                  {"sub", "ann"},
                  {"iat", now},
                  {"exp", now + 60},
                  {"nonce", asked["nonce"]},
                  {"groups", Claims::array({"x", "staff"})}};
    claims.merge_patch(changes);
    {
      const std::lock_guard lock(mutex_);
      id_token_ = (signer != nullptr ? *signer : signer_).token("ES256", claims);
    }
    const auto outcome = ask(**node(), "/auth/callback", "code=c&state=" + asked["state"]);
    if (!outcome.failure.empty()) return outcome.failure;
    keep_cookie(outcome.response);
    const admin::SignedOn session = (*node())->session_of(request()).value();
    return session.user + (session.role == admin::Role::kOperate ? " operates" : " views");
  }
  std::string answer(const http::Recorded& asked) {
    const std::string url = "http://" + asked.header("host"), line = asked.line();
    const std::lock_guard lock(mutex_);
    if (line.starts_with("GET /keys")) return sasl::key_set_of(signer_);
    if (line.starts_with("GET /me")) return user_info_;
    if (line.starts_with("POST")) return json_text(Claims{{"id_token", id_token_}, {"access_token", "a"}});
    return json_text(Claims{{"issuer", url},
                            {"authorization_endpoint", url + "/login"},
                            {"token_endpoint", url + "/token"},
                            {"jwks_uri", url + "/keys"},
                            {"userinfo_endpoint", url + "/me"}});
  }

  ManualClock clock_;
  const std::atomic<bool> cancelled_ = false;
  const sasl::Signer signer_{"P-256"};
  std::mutex mutex_;  // for id_token_
  std::string id_token_, cookie_, set_cookie_;
  std::string user_info_ = R"({"sub": "ann", "groups": "sre"})";
  http::FakeServer provider_{
      [this](const http::Recorded& asked) { return http::answer_text("200 OK", answer(asked)); }};
  std::map<std::string, std::string> settings_{
      {"issuer", provider_.url()}, {"console.url", "https://console.example"},
      {"client.id", "console"},    {"client.secret", "0123456789abcdef"},
      {"roles.view", "staff"},     {"roles.operate", "sre"}};
};

TEST_F(SignOnTest, Claims_DecideTheRoleOrTheRefusal) {
  const std::vector<std::pair<Claims, std::string>> cases{
      {Claims::object(), "ann views"},
      {{{"groups", Claims::array({"staff", "sre"})}}, "ann operates"},
      {{{"groups", nullptr}}, "ann operates"},
      {{{"groups", nullptr}, {"sub", "bob"}}, "does not describe the user"},
      {{{"groups", "guests"}}, "ann has no role: the claim groups contains [guests]"},
      {{{"nonce", "old"}}, "nonce"},
      {{{"nonce", nullptr}}, "nonce"},
      {{{"aud", "other"}}, "audience"},
      {{{"azp", "other"}}, "issued to the client"},
      {{{"iss", "other"}}, "issuer"},
      {{{"exp", clock_.wall_ms() / 1000 - 61}}, "expired"},
      {{{"sub", "*"}}, "is not a valid user name"},
      {{{"sub", "ann\naudit: forged"}}, "is not a valid user name"}};
  for (const auto& [changes, expected] : cases) EXPECT_THAT(log_in(changes), HasSubstr(expected));
  const sasl::Signer stranger("P-256");
  EXPECT_THAT(log_in(Claims::object(), &stranger), HasSubstr("signature does not match"));
  settings_["name.claim"] = "email";
  EXPECT_EQ(log_in({{"email", "a@b.c"}, {"email_verified", true}}), "a@b.c views");
  EXPECT_THAT(log_in({{"email", "a@b.c"}, {"email_verified", false}}), HasSubstr("not verified"));
}

TEST_F(SignOnTest, UserInfo_MayBeSignedAndIsAskedOnlyIfItMatters) {
  const auto log_in_with = [&](std::string user_info) {
    {
      const std::lock_guard lock(mutex_);
      user_info_ = std::move(user_info);
    }
    return log_in({{"groups", nullptr}});
  };
  Claims claims{{"sub", "ann"}, {"groups", "sre"}, {"aud", "console"}};
  EXPECT_EQ(log_in_with(signer_.token("ES256", claims)), "ann operates");
  EXPECT_THAT(log_in_with(sasl::Signer("P-256").token("ES256", claims)),
              HasSubstr("signature does not match"));
  claims["aud"] = "other";
  EXPECT_THAT(log_in_with(signer_.token("ES256", claims)), HasSubstr("for another client"));
  settings_["roles.view"] = "*";
  settings_.erase("roles.operate");
  EXPECT_EQ(log_in_with("refused"), "ann views");
}

TEST_F(SignOnTest, GroupsOfLdap_AreNotSplitAtTheirCommas) {
  settings_["roles.operate"] = "CN=sre,CN=Users,DC=x,CN=dba,OU=groups,DC=x,plain";
  for (const char* group : {"CN=sre,CN=Users,DC=x", "CN=dba,OU=groups,DC=x", "plain"})
    EXPECT_EQ(log_in({{"groups", group}}), "ann operates");
  EXPECT_THAT(log_in({{"groups", "OU=groups"}}), HasSubstr("has no role"));
}

TEST_F(SignOnTest, State_CountsOnlyInItsBrowserAndForAWhile) {
  const std::string answer = "error=access_denied&error_description=not+assigned&state=" + begin()["state"];
  begin();  // in another tab
  EXPECT_THAT(ask(**node(), "/auth/callback", answer).failure, HasSubstr("access_denied (not assigned)"));
  const std::string own = std::exchange(cookie_, "");
  begin();
  EXPECT_THAT(ask(**node(), "/auth/callback", answer).failure, HasSubstr("another browser"));
  cookie_ = own;
  clock_.advance_ms(15 * 60'000);
  EXPECT_THAT(ask(**node(), "/auth/callback", answer).failure, HasSubstr("too long"));
}

TEST_F(SignOnTest, Session_EndsByTimeLogoutOrOtherSettings) {
  ASSERT_EQ(log_in(), "ann views");
  EXPECT_THAT(set_cookie_,
              testing::MatchesRegex("__Host-.*; Path=/; Max-Age=28800; HttpOnly; SameSite=Lax; Secure"));
  const auto first = *node();
  const admin::HttpRequest copy = request();
  settings_["roles.view"] = "others";
  EXPECT_FALSE((*node())->session_of(copy));
  settings_["roles.view"] = "staff";

  keep_cookie(ask(*first, "/auth/logout", "").response);
  EXPECT_FALSE((*node())->session_of(request()));
  EXPECT_FALSE((*node(first.get()))->session_of(copy));
  EXPECT_EQ(begin()["prompt"], "login");

  clock_.advance_ms(1);
  ASSERT_EQ(log_in(), "ann views");
  clock_.advance_ms(8 * 3'600'000 - 1);
  EXPECT_TRUE(first->session_of(request()));
  clock_.advance_ms(1);
  EXPECT_FALSE(first->session_of(request()));
}

TEST_F(SignOnTest, Mistakes_AreNamed) {
  for (const auto& [name, value, words] :
       {std::tuple("issuer", "http://login.example", "admin.oidc.issuer"),
        {"console.url", "", "admin.oidc.console.url"},
        {"console.url", "http://console.example", "admin.oidc.console.url"},
        {"client.secret", "short", "admin.oidc.cookie.secret"}}) {
    const std::string before = std::exchange(settings_[name], value);
    EXPECT_THAT(node().error().message, HasSubstr(words));
    settings_[name] = before;
  }
  settings_["issuer"] += "/";
  EXPECT_THAT(ask(**node(), "/auth/login", "here").failure, HasSubstr("but admin.oidc.issuer is"));
}

TEST(ClaimTexts, Path_LeadsThroughObjectsAndLists) {
  const Claims claims =
      read_json(R"({"https://a.example/roles": ["a", 1], "access": {"my.app": {"roles": "b"}},
                                      "teams": [{"id": "c"}, 5, {"id": ["d"]}], "granted": {"e": {}}})");
  const auto found = [&](std::string_view path) {
    return fmt::format("{}", fmt::join(sasl::claim_texts(claims, path), ""));
  };
  EXPECT_EQ(
      found("https://a.example/roles") + found("access.my.app.roles") + found("teams.id") + found("granted"),
      "abcde");
  EXPECT_EQ(found("access.my.app.roles.more") + found("") + found(".") + found("roles"), "");
}

}  // namespace
}  // namespace tributary::web
