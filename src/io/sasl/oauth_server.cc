#include <sstream>

#include "key_source.h"
#include "scram_messages.h"
#include "settings.h"
#include "tributary/base/text.h"

namespace tributary::sasl {
namespace {

constexpr std::string_view kJwksKey = "sasl.oauthbearer.jwks.endpoint.url";
constexpr std::string_view kInvalidToken = R"({"status":"invalid_token"})";

struct BearerMessage {
  std::string acting_as;
  std::string_view token;
};

// n,[a=NAME],^Aauth=Bearer TOKEN^A[KEY=VALUE^A...]^A (RFC 7628, section 3.1)
std::optional<BearerMessage> parse_bearer_message(std::string_view text) {
  const size_t header_end = text.find(",\1", 2);
  if (!text.starts_with("n,") || header_end == std::string_view::npos || !text.ends_with("\1\1"))
    return std::nullopt;
  BearerMessage message;
  if (const std::string_view acting = text.substr(2, header_end - 2); !acting.empty()) {
    auto name = acting.starts_with("a=") ? unescape_name(acting.substr(2)) : std::nullopt;
    if (!name) return std::nullopt;
    message.acting_as = std::move(*name);
  }
  for (text.remove_prefix(header_end + 2); text.size() > 1;) {
    const std::string_view pair = text.substr(0, text.find('\1'));
    text.remove_prefix(pair.size() + 1);
    const size_t equals = pair.find('=');
    if (equals == 0 || equals == std::string_view::npos || equals + 1 == pair.size()) return std::nullopt;
    if (!pair.starts_with("auth=")) continue;
    constexpr std::string_view kScheme = "auth=bearer ";
    if (!message.token.empty() || to_lower(pair.substr(0, kScheme.size())) != kScheme) return std::nullopt;
    message.token = pair.substr(std::min(pair.find_first_not_of(' ', kScheme.size()), pair.size()));
  }
  return message.token.empty() ? std::nullopt : std::optional(std::move(message));
}

std::vector<std::string> scopes_in(const std::vector<std::string>& texts) {
  std::vector<std::string> scopes;
  for (const std::string& text : texts) {
    std::istringstream words(text);
    for (std::string word; words >> word;) scopes.push_back(word);
  }
  return scopes;
}

class OAuthServer final : public Mechanism {
 public:
  // Without keys, it accepts unsigned tokens, and only those.
  OAuthServer(ClaimRules rules, std::unique_ptr<KeySource> keys, std::string scope_claim = {},
              std::vector<std::string> required_scopes = {})
      : rules_(std::move(rules)),
        keys_(std::move(keys)),
        scope_claim_(std::move(scope_claim)),
        required_scopes_(std::move(required_scopes)) {}

  std::unique_ptr<ServerExchange> begin() const override { return std::make_unique<Exchange>(*this); }

  void report(MetricSink& sink, std::string_view listener) const override {
    if (!keys_) return;
    sink.counter("tributary_sasl_jwks_faults_total", "Failed attempts to read the identity provider's keys.",
                 {{"listener", listener}}, static_cast<double>(keys_->faults.value()));
    sink.gauge("tributary_sasl_jwks_keys", "Keys of the identity provider that are in use.",
               {{"listener", listener}}, static_cast<double>(keys_->key_count.value()));
  }

  std::optional<Trouble> trouble() const override { return keys_ ? keys_->trouble() : std::nullopt; }

 private:
  struct Exchange final : ServerExchange {
    explicit Exchange(const OAuthServer& oauth) : server(oauth) {}

    // A refused token gets a challenge that says so. The error follows the client's acknowledgement.
    Outcome step(std::string_view token, TimestampMs now) override {
      if (refusal) return tl::unexpected(*refusal);
      const auto message = parse_bearer_message(token);
      if (!message) return refuse("the message is malformed");
      if (!since) since = std::chrono::steady_clock::now();
      const auto claims = server.trusted_claims(message->token, *since);
      if (!claims && claims.error().code == Errc::kWouldBlock)
        return Turn{.challenge = std::nullopt, .awaited = claims.error().message};
      auto login = server.check(claims, now);
      if (!login) {
        refusal = login.error();
        return Turn{refusal->answer, std::nullopt, refusal->cause};
      }
      if (message->acting_as.empty() || message->acting_as == login->user) return Turn{"", std::move(*login)};
      return refuse(
          refuse_acting_as(login->user, message->acting_as).value().cause,
          fmt::format("Authentication failed: Client requested an authorization id ({}) that is different "
                      "from the token's principal name ({})",
                      message->acting_as.substr(0, security::kLongestUserName),
                      login->user.substr(0, security::kLongestUserName)));
    }

    const OAuthServer& server;
    std::optional<Refusal> refusal;
    std::optional<KeySource::Time> since;  // when the token came
  };

  // Clients give up if they hear that their token is invalid. So a key counts as unknown only if the provider
  // has answered since the token came. Until then this fails with kWouldBlock.
  Status verify(const Jwt& token, KeySource::Time since) const {
    const KeySource::Keys keys = keys_->keys(since);
    Status verified = verify_signature(token, *keys.set);
    if (verified || (keys.is_fresh && !keys.set->empty())) return verified;
    // A token that names no key may be signed by a new one, too.
    const bool is_miss = verified.error().code == Errc::kNotFound ||
                         (token.key_id.empty() && is_signature_algorithm(token.algorithm));
    keys_->note_miss(since);  // some providers replace a key, and keep its id
    if (!is_miss) return verified;
    return fail(Errc::kWouldBlock,
                keys.set->empty()
                    ? "the keys of the identity provider"
                    : fmt::format("the identity provider's response about the key {}", shown(token.key_id)));
  }

  Result<nlohmann::json> trusted_claims(std::string_view text, KeySource::Time since) const {
    TRIBUTARY_ASSIGN(const Jwt token, parse_jwt(text));
    if (keys_) {
      TRIBUTARY_TRY(verify(token, since));
    } else if (token.algorithm != "none" || !token.signature.empty()) {
      return fail(Errc::kDenied, fmt::format("the token is signed, but this listener has no {}", kJwksKey));
    }
    return token.claims();
  }

  tl::expected<Login, Refusal> check(const Result<nlohmann::json>& claims, TimestampMs now) const {
    if (!claims) return refuse(claims.error().message, std::string(kInvalidToken));
    auto login = check_claims(*claims, rules_, now);
    if (!login) return refuse(login.error().message, std::string(kInvalidToken));
    const auto scopes = scopes_in(list_claim(*claims, scope_claim_));
    for (const std::string& required : required_scopes_) {
      if (std::ranges::find(scopes, required) != scopes.end()) continue;
      return refuse(fmt::format("the token lacks the scope {:?}", required),
                    fmt::format(R"({{"status":"insufficient_scope", "scope":"[{}]"}})",
                                fmt::join(required_scopes_, ", ")));
    }
    return std::move(*login);
  }

  const ClaimRules rules_;
  const std::unique_ptr<KeySource> keys_;
  const std::string scope_claim_;
  const std::vector<std::string> required_scopes_;
};

// Files often keep an unused unsecuredLogin option beside a JWKS. That must not open the listener.
bool asks_for_unsigned_tokens(const JaasModule* module, const config::SecuritySettings& settings) {
  const std::string_view prefix = settings.get(kJwksKey).empty() ? "unsecured" : "unsecuredValidator";
  return module != nullptr &&
         !settings.get("sasl.server.callback.handler.class")
              .ends_with(".OAuthBearerValidatorCallbackHandler") &&
         std::ranges::any_of(module->options,
                             [&](const auto& option) { return option.first.starts_with(prefix); });
}

MechanismPtr make_unsecured_server(const JaasModule& module) {
  const auto option = [&](const std::string& name, std::string otherwise) {
    std::string value(trim(module.option("unsecuredValidator" + name)));
    return value.empty() ? std::move(otherwise) : std::move(value);
  };
  ClaimRules rules{option("PrincipalClaimName", "sub"),
                   parse_number<int32_t>(option("AllowableClockSkewMs", "")).value_or(0), false};
  return std::make_shared<OAuthServer>(std::move(rules), nullptr, option("ScopeClaimName", "scope"),
                                       scopes_in({option("RequiredScope", "")}));
}

}  // namespace

Result<MechanismPtr> make_oauth_server(const LoginContext& context, const config::SecuritySettings& settings,
                                       const ServerOptions& options) {
  const JaasModule* module = context.find(kOAuthModule);
  if (asks_for_unsigned_tokens(module, settings)) {
    options.on_warning(
        fmt::format("OAUTHBEARER accepts unsigned tokens because of the unsecured options in {}: anybody can "
                    "authenticate as any user. Remove them, and set {}",
                    context.origin, kJwksKey));
    return make_unsecured_server(*module);
  }
  constexpr std::string_view kIssuer = "sasl.oauthbearer.expected.issuer";
  constexpr std::string_view kAudience = "sasl.oauthbearer.expected.audience";
  std::vector<std::string_view> missing;
  for (const std::string_view key : {kJwksKey, kIssuer, kAudience})
    if (settings.get(key).empty()) missing.push_back(key);
  if (!missing.empty())
    return fail(Errc::kInvalidArgument,
                fmt::format("OAUTHBEARER cannot tell which tokens are meant for this cluster: set {}",
                            fmt::join(missing, " and ")));
  TRIBUTARY_ASSIGN(ProviderAddress address, ProviderAddress::of(settings, kJwksKey, module));
  TRIBUTARY_ASSIGN(auto keys, open_key_source(std::move(address), settings, options));
  return std::make_shared<OAuthServer>(
      ClaimRules{settings.get("sasl.oauthbearer.sub.claim.name"),
                 1000 * number_of(settings, "sasl.oauthbearer.clock.skew.seconds"), true,
                 settings.get(kIssuer), settings.get_list(kAudience)},
      std::move(keys));
}

}  // namespace tributary::sasl
