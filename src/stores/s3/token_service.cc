#include "token_service.h"

#include <fmt/format.h>

#include <pugixml.hpp>

#include "signer.h"
#include "store_error.h"
#include "tributary/base/time_text.h"
#include "tributary/cloud/identity.h"
#include "tributary/crypto/hash.h"

namespace tributary::s3 {
namespace {

std::string service_of(const cloud::Surroundings& surroundings, const std::string& region) {
  if (std::string own = surroundings.variable("AWS_ENDPOINT_URL_STS"); !own.empty()) return own;
  if (region.empty()) return "https://sts.amazonaws.com";
  return fmt::format("https://sts.{}.amazonaws.com{}", region, region.starts_with("cn-") ? ".cn" : "");
}

Result<Credentials> parse_keys(const http::Answer& answer, const std::string& action, const Role& role) {
  pugi::xml_document document;
  document.load_buffer(answer.body.data(), answer.body.size());
  if (!answer.is_success()) {
    const pugi::xml_node error = document.child("ErrorResponse").child("Error");
    // It answers so if it cannot get the keys of the token's issuer.
    const std::string_view code = error.child_value("Code");
    const bool passes =
        code == "IDPCommunicationError" || code == "InvalidIdentityToken" || is_passing_code(code);
    return fail(passes ? Errc::kIo : cloud::code_of_refusal(answer),
                fmt::format("it responded with {} {} ({}): is this identity allowed to assume the role {}?",
                            answer.status, code, error.child_value("Message"), role.arn));
  }
  const pugi::xml_node keys =
      document.child((action + "Response").c_str()).child((action + "Result").c_str()).child("Credentials");
  Credentials found{keys.child_value("AccessKeyId"), keys.child_value("SecretAccessKey"),
                    keys.child_value("SessionToken"), std::nullopt};
  if (found.access_key_id.empty() || found.secret_access_key.empty())
    return fail(Errc::kIo, "it responded without credentials");
  TRIBUTARY_ASSIGN(const TimestampMs expiration, parse_timestamp(keys.child_value("Expiration"), 0));
  found.expires_at = cloud::Time(std::chrono::milliseconds(expiration));
  return found;
}

// Signs the request if there are `keys`.
Result<Credentials> assume(const cloud::Surroundings& surroundings, const std::string& action,
                           const Role& role, http::Parameters parameters, const Credentials* keys) {
  const std::string region = environment_region(surroundings);
  TRIBUTARY_ASSIGN(const http::Origin service, http::parse_origin(service_of(surroundings, region)));
  parameters.insert(parameters.end(),
                    {{"Action", action},
                     {"Version", "2011-06-15"},
                     {"RoleArn", role.arn},
                     {"RoleSessionName", role.session_name.empty() ? "tributary" : role.session_name}});
  const std::string form = http::encode_query(parameters);
  http::Request request = cloud::form_request(fmt::format("{}://{}", service.scheme, service.host), form);
  request.path = "/";
  if (keys != nullptr) {
    request.headers["host"] = service.host;
    sign(request, crypto::sha256_hex(as_text(request.content)), *keys,
         {region.empty() ? "us-east-1" : region, "sts"}, std::chrono::system_clock::now());
  }
  auto found = cloud::ask_service(cloud::kRemoteService, request).and_then([&](const http::Answer& answer) {
    return parse_keys(answer, action, role);
  });
  if (found) return found;
  return fail(found.error().code,
              fmt::format("no credentials from {}: {}", request.origin, found.error().message));
}

}  // namespace

Result<Credentials> assume_role_with_token(const cloud::Surroundings& surroundings, const Role& role,
                                           const std::string& token_file) {
  TRIBUTARY_ASSIGN(const std::string token, surroundings.text_of(token_file));
  return assume(surroundings, "AssumeRoleWithWebIdentity", role, {{"WebIdentityToken", token}}, nullptr);
}

Result<Credentials> assume_role_with_keys(const cloud::Surroundings& surroundings, const Role& role,
                                          const Credentials& keys) {
  http::Parameters parameters;
  if (!role.external_id.empty()) parameters.emplace_back("ExternalId", role.external_id);
  return assume(surroundings, "AssumeRole", role, std::move(parameters), &keys);
}

}  // namespace tributary::s3
