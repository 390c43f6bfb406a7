#include "tributary/sasl/open_id.h"

#include "jwt.h"
#include "provider.h"
#include "tributary/base/endpoint.h"
#include "tributary/base/json.h"
#include "tributary/base/mutex.h"
#include "tributary/base/text.h"
#include "tributary/http/uri.h"

namespace tributary::sasl {
namespace {

// Strangers can begin logins, so even a failure is remembered for a moment.
constexpr int64_t kDiscoveryLifeMs = 300'000, kFailedDiscoveryLifeMs = 2000;
constexpr int64_t kIdTokenSkewMs = 60'000;

struct Discovery {
  std::string authorization;
  ProviderAddress token, keys;
  std::optional<ProviderAddress> user_info;
  bool wants_secret_in_form = false;
};

void add_texts(const nlohmann::json& value, std::vector<std::string>& texts) {
  if (value.is_object()) {
    for (const auto& member : value.items()) texts.push_back(member.key());
    return;
  }
  for (const nlohmann::json& item : value)  // visits a single value once
    if (item.is_string()) texts.push_back(item.get<std::string>());
}

// Each level takes a part of the path, so the depth of the claims does not matter.
void collect_claim(const nlohmann::json& object, std::string_view path, std::vector<std::string>& texts) {
  if (const auto whole = object.find(std::string(path)); whole != object.end())
    return add_texts(*whole, texts);
  for (size_t dot = path.find('.'); dot != std::string_view::npos; dot = path.find('.', dot + 1)) {
    const auto inner = object.find(std::string(path.substr(0, dot)));
    if (inner == object.end()) continue;
    if (inner->is_object()) collect_claim(*inner, path.substr(dot + 1), texts);
    if (!inner->is_array()) continue;
    for (const nlohmann::json& item : *inner) collect_claim(item, path.substr(dot + 1), texts);
  }
}

class DiscoveredProvider final : public OpenIdProvider {
 public:
  DiscoveredProvider(OpenIdOptions options, ProviderAddress document, const Clock& clock)
      : options_(std::move(options)), document_(std::move(document)), clock_(clock) {}

  Result<std::string> login_url(const Attempt& attempt, bool asks_again,
                                const std::atomic<bool>& cancelled) override {
    TRIBUTARY_ASSIGN(const Discovery found, discovery(cancelled));
    std::string scope = "openid";
    for (const std::string& more : options_.scopes) scope += more == "openid" ? "" : " " + more;
    http::Parameters query{{"response_type", "code"},
                           {"client_id", options_.client_id},
                           {"redirect_uri", options_.redirect_url},
                           {"scope", scope},
                           {"state", attempt.state},
                           {"nonce", attempt.nonce},
                           {"code_challenge", to_base64url(digest(crypto::Hash::kSha256, attempt.verifier))},
                           {"code_challenge_method", "S256"}};
    if (asks_again) query.emplace_back("prompt", "login");
    const bool has_query = found.authorization.find('?') != std::string::npos;
    return found.authorization + (has_query ? "&" : "?") + http::encode_query(query);
  }

  Result<Person> redeem(const std::string& code, const Attempt& attempt,
                        const std::atomic<bool>& cancelled) override {
    TRIBUTARY_ASSIGN(const Discovery found, discovery(cancelled));
    TRIBUTARY_ASSIGN(const nlohmann::json tokens, tokens_for(found, code, attempt, cancelled));
    TRIBUTARY_ASSIGN(nlohmann::json claims,
                     trusted_claims(found, text_member(tokens, "id_token"), cancelled));
    if (text_member(claims, "nonce") != attempt.nonce)
      return fail(Errc::kDenied, "the ID token belongs to another login: its nonce differs");
    // Some providers keep their ID tokens short.
    if (claim_texts(claims, options_.name_claim).empty() ||
        (options_.needs_roles && claim_texts(claims, options_.roles_claim).empty()))
      TRIBUTARY_TRY(add_user_info(found, text_member(tokens, "access_token"), claims, cancelled));
    return person_of(claims);
  }

 private:
  Result<Discovery> discovery(const std::atomic<bool>& cancelled) {
    const auto now_ms = [&] { return clock_.monotonic_ns() / 1'000'000; };
    const Lock lock(mutex_);
    if (now_ms() < discovery_end_ms_) return discovery_;
    discovery_ = discover(cancelled);
    discovery_end_ms_ = now_ms() + (discovery_ ? kDiscoveryLifeMs : kFailedDiscoveryLifeMs);
    return discovery_;
  }

  Result<Discovery> discover(const std::atomic<bool>& cancelled) const {
    TRIBUTARY_ASSIGN(const std::string text, document_.get(cancelled));
    const nlohmann::json document = read_json(text);
    if (const std::string issuer = text_member(document, "issuer"); issuer != options_.issuer)
      return fail(Errc::kInvalidArgument,
                  fmt::format("{} reports the issuer {}, but admin.oidc.issuer is {:?}", document_.name(),
                              shown(issuer), options_.issuer));
    const auto address = [&](const std::string& name) -> Result<ProviderAddress> {
      const std::string url = text_member(document, name);
      if (is_protected_url(url) && (url.starts_with("https:") || !options_.issuer.starts_with("https:")))
        return ProviderAddress::of_url(url, options_.ca_file);
      return fail(Errc::kInvalidArgument, fmt::format("{} has no {} with HTTPS", document_.name(), name));
    };
    Discovery found;
    TRIBUTARY_TRY(address("authorization_endpoint"));
    found.authorization = text_member(document, "authorization_endpoint");
    TRIBUTARY_ASSIGN(found.token, address("token_endpoint"));
    TRIBUTARY_ASSIGN(found.keys, address("jwks_uri"));
    if (auto user_info = address("userinfo_endpoint")) found.user_info = std::move(*user_info);
    const auto methods = list_claim(document, "token_endpoint_auth_methods_supported");
    found.wants_secret_in_form = std::ranges::count(methods, "client_secret_post") > 0 &&
                                 std::ranges::count(methods, "client_secret_basic") == 0;
    return found;
  }

  Result<nlohmann::json> tokens_for(const Discovery& found, const std::string& code, const Attempt& attempt,
                                    const std::atomic<bool>& cancelled) const {
    http::Parameters form{{"grant_type", "authorization_code"},
                          {"code", code},
                          {"redirect_uri", options_.redirect_url},
                          {"code_verifier", attempt.verifier}};
    http::Headers headers{{"content-type", "application/x-www-form-urlencoded"}};
    if (options_.client_secret.empty() || found.wants_secret_in_form) {
      form.emplace_back("client_id", options_.client_id);
      if (!options_.client_secret.empty()) form.emplace_back("client_secret", options_.client_secret);
    } else {
      headers["authorization"] = "Basic " + to_base64(http::encode_component(options_.client_id) + ':' +
                                                      http::encode_component(options_.client_secret));
    }
    TRIBUTARY_ASSIGN(const std::string text, found.token.post(headers, http::encode_query(form), cancelled));
    return read_json(text);
  }

  // People seldom log in, and only the provider can get a login this far. So the keys are not kept.
  static Result<nlohmann::json> signed_claims(const Discovery& found, std::string_view text,
                                              const std::atomic<bool>& cancelled) {
    TRIBUTARY_ASSIGN(const Jwt token, parse_jwt(text));
    TRIBUTARY_ASSIGN(const KeySet keys, found.keys.get(cancelled).and_then(parse_key_set));
    if (const Status verified = verify_signature(token, keys); !verified)
      return fail(Errc::kDenied, verified.error().message);
    return token.claims();
  }

  Result<nlohmann::json> trusted_claims(const Discovery& found, const std::string& id_token,
                                        const std::atomic<bool>& cancelled) const {
    if (id_token.empty()) return fail(Errc::kDenied, found.token.name() + " responded without an ID token");
    TRIBUTARY_ASSIGN(nlohmann::json claims, signed_claims(found, id_token, cancelled));
    TRIBUTARY_TRY(check_claims(claims, {"sub", kIdTokenSkewMs, true, options_.issuer, {options_.client_id}},
                               clock_.wall_ms()));
    if (claims.contains("azp") && text_member(claims, "azp") != options_.client_id)
      return fail(Errc::kDenied,
                  "the ID token was issued to the client " + shown(text_member(claims, "azp")));
    return claims;
  }

  // A provider may sign its answer (OpenID Connect Core, 5.3.2).
  Result<nlohmann::json> read_user_info(const Discovery& found, const std::string& text,
                                        const std::atomic<bool>& cancelled) const {
    if (nlohmann::json plain = read_json(text); plain.is_object()) return plain;
    auto claims = signed_claims(found, trim(text), cancelled);
    if (!claims)
      return fail(claims.error().code,
                  fmt::format("{} responded with neither JSON nor a valid signed token: {}",
                              found.user_info->name(), claims.error().message));
    const bool is_for_us =
        !claims->contains("aud") || std::ranges::count(list_claim(*claims, "aud"), options_.client_id) > 0;
    if (is_for_us && (!claims->contains("iss") || text_member(*claims, "iss") == options_.issuer))
      return claims;
    return fail(Errc::kDenied, found.user_info->name() +
                                   " responded with a token from another issuer, or for another client");
  }

  Status add_user_info(const Discovery& found, const std::string& access_token, nlohmann::json& claims,
                       const std::atomic<bool>& cancelled) const {
    const bool fits_header = std::ranges::all_of(access_token, [](char c) { return c > ' ' && c <= '~'; });
    if (!found.user_info || access_token.empty() || !fits_header) return {};
    TRIBUTARY_ASSIGN(const std::string text,
                     found.user_info->get(cancelled, {{"authorization", "Bearer " + access_token}}));
    TRIBUTARY_ASSIGN(nlohmann::json more, read_user_info(found, text, cancelled));
    if (text_member(more, "sub") != text_member(claims, "sub"))
      return fail(Errc::kDenied, found.user_info->name() + " does not describe the user of the ID token");
    for (const auto& member : more.items()) claims.emplace(member.key(), std::move(member.value()));
    return {};
  }

  Result<Person> person_of(const nlohmann::json& claims) const {
    const auto names = claim_texts(claims, options_.name_claim);
    if (names.size() != 1)
      return fail(Errc::kDenied, fmt::format("the provider gives no name in the claim {}; check "
                                             "admin.oidc.name.claim and admin.oidc.scopes",
                                             options_.name_claim));
    const auto verified = claims.find("email_verified");
    if (options_.name_claim == "email" && verified != claims.end() && *verified != true &&
        *verified != "true")
      return fail(Errc::kDenied,
                  fmt::format("the provider has not verified the address {}", shown(names[0])));
    return Person{names[0], claim_texts(claims, options_.roles_claim)};
  }

  const OpenIdOptions options_;
  const ProviderAddress document_;
  const Clock& clock_;
  Mutex mutex_;
  Result<Discovery> discovery_ GUARDED_BY(mutex_);
  int64_t discovery_end_ms_ GUARDED_BY(mutex_) = INT64_MIN;
};

}  // namespace

Result<std::unique_ptr<OpenIdProvider>> OpenIdProvider::open(OpenIdOptions options, const Clock& clock) {
  const std::string url = options.issuer + (options.issuer.ends_with('/') ? "" : "/");
  TRIBUTARY_ASSIGN(ProviderAddress document,
                   ProviderAddress::of_url(url + ".well-known/openid-configuration", options.ca_file));
  return std::make_unique<DiscoveredProvider>(std::move(options), std::move(document), clock);
}

std::vector<std::string> claim_texts(const nlohmann::json& claims, std::string_view path) {
  std::vector<std::string> texts;
  collect_claim(claims, path, texts);
  return texts;
}

bool is_protected_url(std::string_view url) {
  if (!std::ranges::all_of(url, [](char c) { return c > ' ' && c <= '~' && c != '#'; })) return false;
  const auto origin = http::parse_url(std::string(url));
  return origin && (origin->scheme == "https" || is_loopback(split_address(origin->host).host));
}

}  // namespace tributary::sasl
