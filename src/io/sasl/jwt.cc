#include "jwt.h"

#include "tributary/base/json.h"
#include "tributary/base/text.h"

namespace tributary::sasl {
namespace {

// Parsed JSON takes many times the room of its text, and a stranger chooses the header.
constexpr size_t kLongestJwtHeader = 16 << 10;

tl::unexpected<Error> bad_token(std::string why) { return fail(Errc::kDenied, std::move(why)); }

nlohmann::json decode_json(std::string_view part) { return read_json(from_base64url(part).value_or("")); }

Status check_times(const nlohmann::json& claims, const ClaimRules& rules, TimestampMs now) {
  const auto expiry = time_claim(claims, "exp"), issued = time_claim(claims, "iat"),
             begin = time_claim(claims, "nbf");
  if (!expiry) return bad_token("the token has no number in the claim exp");
  if (!issued && (rules.is_signed || claims.contains("iat")))
    return bad_token("the token has no number in the claim iat");
  if (!begin && claims.contains("nbf")) return bad_token("the token has no number in the claim nbf");
  if (*expiry <= now - rules.skew_ms)
    return bad_token(fmt::format("the token expired {} s ago", (now - *expiry) / 1000));
  const TimestampMs from = std::max(begin.value_or(0), rules.is_signed ? 0 : issued.value_or(0));
  if (from > now + rules.skew_ms)
    return bad_token(fmt::format("the token becomes valid in {} s; compare the clocks", (from - now) / 1000));
  if (*expiry < from) return bad_token("the token expires before it becomes valid");
  return {};
}

Status check_parties(const nlohmann::json& claims, const ClaimRules& rules) {
  if (const std::string issuer = text_member(claims, "iss"); issuer != rules.issuer)
    return bad_token(fmt::format("the token has issuer {}, expected {:?}", shown(issuer), rules.issuer));
  const auto audiences = list_claim(claims, "aud");
  if (std::ranges::find_first_of(audiences, rules.audiences) != audiences.end()) return {};
  return bad_token(fmt::format("the token has audience {}, expected {:?}",
                               shown(fmt::format("{}", fmt::join(audiences, ","))),
                               fmt::format("{}", fmt::join(rules.audiences, ","))));
}

}  // namespace

Result<Jwt> parse_jwt(std::string_view token) {
  if (std::ranges::count(token, '.') != 2)
    return bad_token("the token is not a JWT: it does not have three parts");
  const size_t first = token.find('.'), second = token.rfind('.');
  if (first > kLongestJwtHeader) return bad_token(fmt::format("the token's header has {} bytes", first));
  const nlohmann::json header = decode_json(token.substr(0, first));
  auto signature = from_base64url(token.substr(second + 1));
  if (!header.is_object() || !signature) return bad_token("the token is not a JWT: it is malformed");
  if (header.contains("crit")) return bad_token("the token has critical extensions");
  return Jwt{text_member(header, "alg"), text_member(header, "kid"), token.substr(0, second),
             token.substr(first + 1, second - first - 1), std::move(*signature)};
}

Result<nlohmann::json> Jwt::claims() const {
  nlohmann::json claims = decode_json(encoded_claims);
  if (!claims.is_object()) return bad_token("the token's claims are malformed");
  return claims;
}

std::optional<TimestampMs> time_claim(const nlohmann::json& claims, const std::string& name) {
  const auto found = claims.find(name);
  if (found == claims.end() || !found->is_number()) return std::nullopt;
  return static_cast<TimestampMs>(std::clamp(found->get<double>(), 0.0, 1e12) * 1000);
}

std::vector<std::string> list_claim(const nlohmann::json& claims, const std::string& name) {
  std::vector<std::string> texts;
  const auto found = claims.find(name);
  if (found == claims.end() || found->is_object()) return texts;
  for (const nlohmann::json& item : *found)  // visits a single value once
    if (item.is_string()) texts.push_back(item.get<std::string>());
  return texts;
}

Result<Login> check_claims(const nlohmann::json& claims, const ClaimRules& rules, TimestampMs now) {
  if (rules.is_signed) TRIBUTARY_TRY(check_parties(claims, rules));
  TRIBUTARY_TRY(check_times(claims, rules, now));
  std::string subject(trim(text_member(claims, rules.subject_claim), " \t\r\n"));
  if (subject.empty())
    return bad_token(fmt::format("the token has no text in the claim {}", rules.subject_claim));
  return Login{std::move(subject), false, time_claim(claims, "exp")};
}

}  // namespace tributary::sasl
