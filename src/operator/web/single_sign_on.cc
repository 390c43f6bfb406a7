#include "tributary/web/single_sign_on.h"

#include <fmt/format.h>

#include <set>

#include "tributary/admin/seal.h"
#include "tributary/admin/url.h"
#include "tributary/base/mutex.h"
#include "tributary/base/text.h"
#include "tributary/crypto/scram.h"
#include "tributary/http/uri.h"
#include "tributary/sasl/open_id.h"

namespace tributary::web {
namespace {

using Person = sasl::OpenIdProvider::Person;

constexpr int64_t kSignOnTimeMs = 15 * 60'000;  // for the person to log in at the provider
constexpr size_t kShortestCookieSecret = 16, kLongestPersonName = 256, kMostEndedSessions = 10'000;
constexpr std::string_view kLoggedOut = "logged-out";  // the session's cookie until the next login

// The sessions that were ended at this node. If there are too many, it forgets those that expire first.
class EndedSessions {
 public:
  using Key = std::pair<TimestampMs, std::string>;  // the expiry, and the cookie's code

  void add(Key key) {
    const Lock lock(mutex_);
    keys_.insert(std::move(key));
    if (keys_.size() > kMostEndedSessions) keys_.erase(keys_.begin());
  }
  bool contains(const Key& key) const {
    const Lock lock(mutex_);
    return keys_.contains(key);
  }

 private:
  mutable Mutex mutex_;
  std::set<Key> keys_ GUARDED_BY(mutex_);
};

struct SignOnSettings {
  sasl::OpenIdOptions provider;
  std::string url;  // of the console; it ends with a slash
  std::string secret;
  std::vector<std::string> viewers, operators;
  int64_t session_ms = 0;

  // A session was granted by these settings, so it ends when one of them changes.
  std::string key() const {
    return admin::Seal(secret).code_of(
        "key", fmt::format("{}\n{}\n{}\n{}\n{}\n{}\n{}\n{}", url, provider.issuer, provider.client_id,
                           provider.name_claim, provider.roles_claim, fmt::join(viewers, ","),
                           fmt::join(operators, ","), session_ms));
  }
};

// The commas in the name of an LDAP group, such as CN=sre,OU=groups, separate no roles.
std::vector<std::string> roles_in(const std::vector<std::string>& items) {
  const auto begins_name = [](const std::string& text) { return to_upper(text).starts_with("CN="); };
  std::vector<std::string> roles;
  for (const std::string& item : items) {
    const bool continues =
        !roles.empty() && roles.back().find('=') != std::string::npos && item.find('=') != std::string::npos;
    // Active Directory has containers like CN=Users, right behind the name of the group.
    const bool is_whole = continues && begins_name(item) && roles.back().find(',') != std::string::npos;
    if (continues && !is_whole) {
      roles.back() += "," + item;
    } else {
      roles.push_back(item);
    }
  }
  return roles;
}

Result<SignOnSettings> read_sign_on_settings(const config::Values& values) {
  const auto text = [&](std::string_view name) {
    return values.get_string(fmt::format("admin.oidc.{}", name));
  };
  const auto refuse = [](std::string_view why) { return fail(Errc::kInvalidArgument, std::string(why)); };
  SignOnSettings settings;
  settings.url = text("console.url");
  if (!settings.url.ends_with('/')) settings.url += '/';
  settings.provider = {text("issuer"),
                       text("client.id"),
                       text("client.secret"),
                       text("ca.file"),
                       settings.url + "auth/callback",
                       values.get_list("admin.oidc.scopes"),
                       text("name.claim"),
                       text("roles.claim")};
  settings.secret = text("cookie.secret").empty() ? text("client.secret") : text("cookie.secret");
  settings.viewers = roles_in(values.get_list("admin.oidc.roles.view"));
  settings.operators = roles_in(values.get_list("admin.oidc.roles.operate"));
  settings.provider.needs_roles =
      std::ranges::count(settings.operators.empty() ? settings.viewers : settings.operators, "*") == 0;
  settings.session_ms = values.get_long("admin.oidc.session.ms");
  if (!sasl::is_protected_url(settings.provider.issuer))
    return refuse("admin.oidc.issuer must begin with https://, or with http:// on loopback");
  if (!sasl::is_protected_url(settings.url) || settings.url.find_first_of("?;") != std::string::npos)
    return refuse(
        "set admin.oidc.console.url to the URL that users open: https://HOST/, or http:// on loopback");
  if (settings.provider.client_id.empty()) return refuse("single sign-on needs admin.oidc.client.id");
  if (settings.secret.size() < kShortestCookieSecret)
    return refuse(
        "set admin.oidc.cookie.secret to the same random string of at least 16 characters on all nodes");
  if (settings.viewers.empty() && settings.operators.empty())
    return refuse("single sign-on would admit nobody: set admin.oidc.roles.view or admin.oidc.roles.operate");
  return settings;
}

admin::HttpResponse redirect_to(std::string url) {
  return {.status = 303, .body = "", .headers = {{"Location", std::move(url)}}};
}

std::string parameter_of(const admin::HttpRequest& request, std::string_view name) {
  for (auto& [key, value] : admin::parse_query(request.query).value_or(admin::Query()))
    if (key == name) return std::move(value);
  return "";
}

class CookieSignOn final : public SingleSignOn {
 public:
  CookieSignOn(SignOnSettings settings, std::unique_ptr<sasl::OpenIdProvider> provider, const Clock& clock,
               const CookieSignOn* before)
      : settings_(std::move(settings)),
        provider_(std::move(provider)),
        clock_(clock),
        ended_(before != nullptr ? before->ended_ : std::make_shared<EndedSessions>()) {}

  std::optional<admin::SignedOn> session_of(const admin::HttpRequest& request) const override {
    const auto content = open_session(request);
    if (!content || ended_->contains(key_of(*content))) return std::nullopt;
    return admin::SignedOn{content->text.substr(1),
                           content->text.starts_with('o') ? admin::Role::kOperate : admin::Role::kView};
  }

  Outcome answer(const admin::HttpRequest& request, const std::atomic<bool>& cancelled) const override {
    const std::string route = request.method + " " + request.path;
    if (route == "POST /auth/logout") return log_out(request);
    if (route != "GET /auth/login" && route != "GET /auth/callback")
      return {{.status = 404, .body = "not found\n"}};
    auto outcome = request.path == "/auth/login" ? begin(request, cancelled) : finish(request, cancelled);
    if (outcome) return std::move(*outcome);
    const std::string why = printable(outcome.error().message);
    return {
        .response = {.status = outcome.error().code == Errc::kDenied ? 403U : 503U,
                     .body = fmt::format("Login failed: {}.\n\nTo try again, open {}\n", why, settings_.url)},
        .failure = why};
  }

 private:
  // Browsers keep no cookies apart by port, so the name depends on the console. With the prefix, other hosts
  // of the domain cannot set them.
  std::string cookie_name(std::string_view what) const {
    return fmt::format("{}tributary_{}_{}", is_secure() && path() == "/" ? "__Host-" : "", what,
                       admin::Seal("name").code_of("", settings_.url).substr(0, 8));
  }
  bool is_secure() const { return settings_.url.starts_with("https:"); }
  std::string path() const { return http::parse_url(settings_.url).value().path; }

  // With SameSite=Strict, a browser would hold them back on its way from the provider.
  void set_cookie(admin::HttpResponse& response, const std::string& name, std::string_view value,
                  int64_t life_ms) const {
    response.headers["Set-Cookie"] =
        fmt::format("{}={}; Path={}; Max-Age={}; HttpOnly; SameSite=Lax{}", name, value, path(),
                    life_ms / 1000, is_secure() ? "; Secure" : "");
  }

  std::optional<admin::Seal::Content> open_session(const admin::HttpRequest& request) const {
    return seal_.open("session", admin::cookie_of(request, session_cookie_), clock_.wall_ms());
  }
  EndedSessions::Key key_of(const admin::Seal::Content& session) const {
    return {session.expiry_ms, seal_.code_of("ended", session.text)};
  }
  sasl::OpenIdProvider::Attempt attempt_of(const std::string& state) const {
    return {state, seal_.code_of("nonce", state), seal_.code_of("verifier", state)};
  }

  // The state is sealed for a secret of this browser, so nobody can finish a login in another one. Tabs
  // share the secret. It must be set for the host to which the provider sends the browser back.
  Result<Outcome> begin(const admin::HttpRequest& request, const std::atomic<bool>& cancelled) const {
    if (request.query != "here") return Outcome{redirect_to(settings_.url + "auth/login?here")};
    const TimestampMs now = clock_.wall_ms(), end = now + kSignOnTimeMs;
    const auto known = seal_.open("browser", admin::cookie_of(request, browser_cookie_), now);
    const std::string browser = known ? known->text : crypto::random_text();
    const std::string state = seal_.close("state of " + browser, {crypto::random_text(), end});
    const bool has_logged_out = admin::cookie_of(request, session_cookie_) == kLoggedOut;
    TRIBUTARY_ASSIGN(std::string url, provider_->login_url(attempt_of(state), has_logged_out, cancelled));
    Outcome outcome{redirect_to(std::move(url))};
    set_cookie(outcome.response, browser_cookie_, seal_.close("browser", {browser, end}), kSignOnTimeMs);
    return outcome;
  }

  Result<Outcome> finish(const admin::HttpRequest& request, const std::atomic<bool>& cancelled) const {
    const std::string state = parameter_of(request, "state");
    const auto browser = seal_.open("browser", admin::cookie_of(request, browser_cookie_), clock_.wall_ms());
    if (!browser || !seal_.open("state of " + browser->text, state, clock_.wall_ms()))
      return fail(Errc::kDenied,
                  "it took too long, was started in another browser, or the nodes have different "
                  "admin.oidc.* settings");
    if (const std::string error = parameter_of(request, "error"); !error.empty())
      return fail(Errc::kDenied, fmt::format("the identity provider reports {:.100} ({:.600})", error,
                                             parameter_of(request, "error_description")));
    TRIBUTARY_ASSIGN(const Person person,
                     provider_->redeem(parameter_of(request, "code"), attempt_of(state), cancelled));
    TRIBUTARY_ASSIGN(const std::string role, role_of(person));
    Outcome outcome{redirect_to(settings_.url),
                    fmt::format("{} from {} has logged in by single sign-on, with the role {}", person.name,
                                request.peer, role)};
    const std::string session =
        seal_.close("session", {role.front() + person.name, clock_.wall_ms() + settings_.session_ms});
    set_cookie(outcome.response, session_cookie_, session, settings_.session_ms);
    return outcome;
  }

  // The name goes into the audit log and the access rules, where two names stand for others.
  Result<std::string> role_of(const Person& person) const {
    const std::string& name = person.name;
    if (name.empty() || name.size() > kLongestPersonName || name != printable(name) || name == "*" ||
        name == "ANONYMOUS")
      return fail(Errc::kDenied, fmt::format("{:?} is not a valid user name; see admin.oidc.name.claim",
                                             name.substr(0, kLongestPersonName)));
    const auto is_among = [&](const std::vector<std::string>& admitted) {
      return std::ranges::count(admitted, "*") > 0 ||
             std::ranges::find_first_of(admitted, person.roles) != admitted.end();
    };
    if (is_among(settings_.operators)) return "operate";
    if (is_among(settings_.viewers)) return "view";
    return fail(
        Errc::kDenied,
        fmt::format("{} has no role: the claim {} contains [{:.600}], and none of these values is in "
                    "admin.oidc.roles.view or admin.oidc.roles.operate",
                    name, settings_.provider.roles_claim, fmt::format("{}", fmt::join(person.roles, ", "))));
  }

  Outcome log_out(const admin::HttpRequest& request) const {
    constexpr int64_t kMonthMs = 30LL * 24 * 3'600'000;
    Outcome outcome{{200, "application/json", "{}\n"}};
    if (const auto session = open_session(request)) {
      ended_->add(key_of(*session));
      outcome.event = fmt::format("{} from {} has logged out", session->text.substr(1), request.peer);
    }
    set_cookie(outcome.response, session_cookie_, kLoggedOut, kMonthMs);
    return outcome;
  }

  const SignOnSettings settings_;
  const admin::Seal seal_{settings_.key()};
  const std::string session_cookie_ = cookie_name("session"), browser_cookie_ = cookie_name("login");
  const std::unique_ptr<sasl::OpenIdProvider> provider_;
  const Clock& clock_;
  const std::shared_ptr<EndedSessions> ended_;
};

}  // namespace

Result<std::shared_ptr<const SingleSignOn>> SingleSignOn::from(const config::Values& values,
                                                               const Clock& clock,
                                                               const SingleSignOn* before) {
  if (values.get_string("admin.oidc.issuer").empty()) return nullptr;
  TRIBUTARY_ASSIGN(SignOnSettings settings, read_sign_on_settings(values));
  TRIBUTARY_ASSIGN(auto provider, sasl::OpenIdProvider::open(settings.provider, clock));
  return std::make_shared<const CookieSignOn>(std::move(settings), std::move(provider), clock,
                                              dynamic_cast<const CookieSignOn*>(before));
}

}  // namespace tributary::web
