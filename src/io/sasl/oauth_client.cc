#include "clients.h"
#include "jwt.h"
#include "provider.h"
#include "renewed.h"
#include "tributary/base/json.h"
#include "tributary/base/parse_number.h"
#include "tributary/base/text.h"
#include "tributary/http/uri.h"

namespace tributary::sasl {
namespace {

using BearerTokens = Renewed<std::string>;

constexpr std::string_view kEndpointKey = "sasl.oauthbearer.token.endpoint.url";

// Returns the options whose names have the prefix, without it.
std::map<std::string, std::string> options_behind(const JaasModule& module, std::string_view prefix) {
  std::map<std::string, std::string> found;
  for (const auto& [key, value] : module.options)
    if (key.starts_with(prefix)) found.emplace(key.substr(prefix.size()), value);
  return found;
}

// A token need not be a JWT: only the server has to understand it.
Result<BearerTokens::Fetched> with_lifetime(std::string token, int64_t lifetime_ms, const Clock& clock) {
  if (token.empty() || !std::ranges::all_of(token, [](char c) { return c > ' ' && c < 0x7F; }))
    return fail(Errc::kInvalidArgument, fmt::format("the value from {} is not a token", kEndpointKey));
  const auto claims = parse_jwt(token).and_then(&Jwt::claims);
  if (const auto expiry = claims ? time_claim(*claims, "exp") : std::nullopt)
    lifetime_ms = std::min(lifetime_ms, *expiry - clock.wall_ms());
  return BearerTokens::Fetched{std::make_shared<const std::string>(std::move(token)), lifetime_ms};
}

BearerTokens::Fetch tokens_of_file(ProviderAddress file, const Clock& clock) {
  return [file = std::move(file), &clock](const std::atomic<bool>&) -> Result<BearerTokens::Fetched> {
    TRIBUTARY_ASSIGN(const std::string text, file.read_file());
    return with_lifetime(std::string(trim(text)), 5000, clock);  // somebody else renews the file
  };
}

// The grant "client credentials" (RFC 6749, section 4.4).
Result<BearerTokens::Fetch> tokens_of_endpoint(ProviderAddress endpoint, const JaasModule& module,
                                               const config::SecuritySettings& settings, const Clock& clock) {
  const auto either = [&](std::string_view key, std::string_view option) {
    return settings.get(key).empty() ? module.option(option) : settings.get(key);
  };
  std::string id = either("sasl.oauthbearer.client.credentials.client.id", "clientId");
  std::string secret = either("sasl.oauthbearer.client.credentials.client.secret", "clientSecret");
  if (id.empty() || secret.empty())
    return fail(
        Errc::kInvalidArgument,
        fmt::format("{} needs sasl.oauthbearer.client.credentials.client.id and .client.secret, or the JAAS "
                    "options clientId and clientSecret",
                    settings.name_of(kEndpointKey)));
  if (settings.get("sasl.oauthbearer.header.urlencode") == "true") {
    id = http::encode_component(id);
    secret = http::encode_component(secret);
  }
  const http::Headers headers{{"authorization", "Basic " + to_base64(id + ':' + secret)},
                              {"content-type", "application/x-www-form-urlencoded"}};
  const std::string scope = either("sasl.oauthbearer.scope", "scope");
  const std::string form =
      "grant_type=client_credentials" + (scope.empty() ? "" : "&scope=" + http::encode_component(scope));
  return [endpoint = std::move(endpoint), headers, form,
          &clock](const std::atomic<bool>& cancelled) -> Result<BearerTokens::Fetched> {
    TRIBUTARY_ASSIGN(const std::string text, endpoint.post(headers, form, cancelled));
    const nlohmann::json answer = read_json(text);
    // Some providers write the number as a text.
    const int64_t seconds = parse_number<int32_t>(text_member(answer, "expires_in")).value_or(3600);
    return with_lifetime(text_member(answer, "access_token"),
                         time_claim(answer, "expires_in").value_or(1000 * seconds), clock);
  };
}

BearerTokens::Fetch unsigned_tokens(const JaasModule& module, const Clock& clock) {
  nlohmann::json claims = nlohmann::json::object();
  for (const auto& [name, value] : options_behind(module, "unsecuredLoginStringClaim_")) claims[name] = value;
  for (const auto& [name, value] : options_behind(module, "unsecuredLoginNumberClaim_"))
    claims[name] = parse_number<double>(value).value_or(0);
  for (const auto& [name, value] : options_behind(module, "unsecuredLoginListClaim_")) {
    // The first character separates the elements.
    for (size_t at = 0; at < value.size(); at = value.find(value[0], at + 1))
      claims[name].push_back(value.substr(at + 1, value.find(value[0], at + 1) - at - 1));
  }
  const int64_t seconds =
      parse_number<int32_t>(module.option("unsecuredLoginLifetimeSeconds")).value_or(3600);
  return [claims, seconds, &clock](const std::atomic<bool>&) {
    nlohmann::json timed = claims;
    const int64_t now = clock.wall_ms() / 1000;
    timed["iat"] = now;
    timed["exp"] = now + seconds;
    return with_lifetime(
        fmt::format("{}.{}.", to_base64url(R"({"alg":"none"})"), to_base64url(json_text(timed))),
        seconds * 1000, clock);
  };
}

class OAuthClient final : public Client {
 public:
  // If the tokens are not remote, waiting for one takes no time to speak of.
  OAuthClient(const Clock& clock, BearerTokens::Fetch fetch, const JaasModule& module, bool is_remote = false)
      : tokens_(std::make_shared<BearerTokens>(clock, std::move(fetch))), is_remote_(is_remote) {
    for (const std::string_view prefix : {"extension_", "unsecuredLoginExtension_"})
      for (const auto& [name, value] : options_behind(module, prefix))
        extensions_ += fmt::format("{}={}\1", name, value);
  }

  std::string_view mechanism() const override { return "OAUTHBEARER"; }
  Result<std::unique_ptr<ClientExchange>> begin(const std::string&, bool may_block) const override {
    TRIBUTARY_ASSIGN(const auto token, tokens_->get(may_block || !is_remote_));
    return std::make_unique<Exchange>(fmt::format("n,,\1auth=Bearer {}\1{}\1", *token, extensions_), tokens_);
  }

 private:
  struct Exchange final : ClientExchange {
    Exchange(std::string first, std::shared_ptr<BearerTokens> source)
        : message(std::move(first)), tokens(std::move(source)) {}

    ClientToken step(ByteView challenge) override {
      if (!message.empty()) return client_token(std::exchange(message, ""));
      if (is_refused) return fail(Errc::kDenied, "the server rejected the token");
      if (challenge.empty()) return std::nullopt;
      is_refused = true;
      tokens->distrust();
      return client_token("\1");  // the server answers it with the error
    }

    std::string message;
    const std::shared_ptr<BearerTokens> tokens;
    bool is_refused = false;
  };

  const std::shared_ptr<BearerTokens> tokens_;
  const bool is_remote_;
  std::string extensions_;
};

}  // namespace

Result<ClientPtr> make_oauth_client(const LoginContext& context, const config::SecuritySettings& settings,
                                    const Clock& clock) {
  const JaasModule module =
      context.find(kOAuthModule) != nullptr ? *context.find(kOAuthModule) : JaasModule{};
  for (const std::string_view key :
       {"sasl.oauthbearer.assertion.file", "sasl.oauthbearer.assertion.private.key.file"}) {
    if (!settings.get(key).empty())
      return fail(Errc::kUnsupported,
                  fmt::format("{} is not supported; use a client secret, or a token in a file",
                              settings.name_of(key)));
  }
  if (settings.get(kEndpointKey).empty()) {
    if (!options_behind(module, "unsecuredLoginStringClaim_").empty())
      return std::make_shared<OAuthClient>(clock, unsigned_tokens(module, clock), module);
    return fail(
        Errc::kInvalidArgument,
        fmt::format(
            "OAUTHBEARER authentication needs {}: the provider's token endpoint, or file:///PATH of a token",
            settings.name_of(kEndpointKey)));
  }
  TRIBUTARY_ASSIGN(ProviderAddress address, ProviderAddress::of(settings, kEndpointKey, &module));
  if (address.is_file())
    return std::make_shared<OAuthClient>(clock, tokens_of_file(std::move(address), clock), module);
  TRIBUTARY_ASSIGN(auto fetch, tokens_of_endpoint(std::move(address), module, settings, clock));
  return std::make_shared<OAuthClient>(clock, std::move(fetch), module, true);
}

}  // namespace tributary::sasl
