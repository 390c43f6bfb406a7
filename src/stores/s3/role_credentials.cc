#include <fmt/format.h>

#include "profile.h"
#include "token_service.h"
#include "tributary/base/json.h"
#include "tributary/base/text.h"
#include "tributary/base/time_text.h"
#include "tributary/cloud/identity.h"
#include "tributary/s3/credentials.h"

namespace tributary::s3 {
namespace {

// A container waits in vain for the machine's token, so this timeout is short.
constexpr cloud::Service kRoleService{std::chrono::seconds(1), std::chrono::seconds(2), false};

Result<std::string> text_of_answer(const http::Request& request, const Result<http::Answer>& answer) {
  const std::string url = request.origin + request.path;
  if (!answer) return fail(answer.error().code, fmt::format("{}: {}", url, answer.error().message));
  if (answer->is_success()) return std::string(as_text(answer->body));
  return fail(
      cloud::code_of_refusal(*answer),
      fmt::format("{} responded with {}: does this machine or container have a role?", url, answer->status));
}

Result<std::string> ask_service(const http::Request& request) {
  return text_of_answer(request, cloud::ask_service(kRoleService, request));
}

// By default, the answer with the token may take only one network hop, so it does not reach a container.
// Proxies such as kube2iam refuse the request. Machines that do not require a token also answer without one.
Result<std::string> ask_machine(const std::string& service, bool needs_token) {
  const std::string roles = "/latest/meta-data/iam/security-credentials/";
  const http::Request for_token{.method = "PUT",
                                .origin = service,
                                .path = "/latest/api/token",
                                .headers = {{"x-aws-ec2-metadata-token-ttl-seconds", "60"}}};
  const auto answer = cloud::ask_service(kRoleService, for_token);
  auto token = text_of_answer(for_token, answer);
  const bool has_no_tokens = answer && answer->status >= 403 && answer->status <= 405;
  if (!token && (needs_token || (!has_no_tokens && token.error().code != Errc::kIo))) return token;
  http::Headers headers;
  if (token) headers["x-aws-ec2-metadata-token"] = *token;
  auto role = ask_service({.origin = service, .path = roles, .headers = headers});
  if (!role && answer && !token && !has_no_tokens) return token;  // the token service is busy
  if (!role && !answer && role.error().code == Errc::kInvalidArgument)
    return fail(Errc::kInvalidArgument,
                fmt::format("{} If the instance requires a token, set its HttpPutResponseHopLimit to 2, so "
                            "that the token reaches containers",
                            role.error().message));
  if (!role) return role;
  return ask_service({.origin = service, .path = roles + std::string(trim(*role)), .headers = headers});
}

Result<std::string> ask_container(const std::string& url, const cloud::Surroundings& surroundings) {
  std::string token = surroundings.variable("AWS_CONTAINER_AUTHORIZATION_TOKEN");
  const std::string file = surroundings.variable("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE");
  if (!file.empty()) {
    TRIBUTARY_ASSIGN(token, surroundings.text_of(file));
  }
  http::Request request{.origin = url};
  if (!token.empty()) request.headers["authorization"] = token;
  return ask_service(request);
}

std::string machine_service(const RoleServices& services, const cloud::Surroundings& surroundings) {
  std::string own =
      aws_setting(surroundings, "AWS_EC2_METADATA_SERVICE_ENDPOINT", "ec2_metadata_service_endpoint");
  if (!own.empty()) return own;
  const std::string mode = aws_setting(surroundings, "AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE",
                                       "ec2_metadata_service_endpoint_mode");
  return to_lower(mode) == "ipv6" ? "http://[fd00:ec2::254]" : services.machine;
}

Result<std::string> ask_for_keys(const RoleServices& services, const cloud::Surroundings& surroundings) {
  const std::string url = surroundings.variable("AWS_CONTAINER_CREDENTIALS_FULL_URI");
  const std::string path = surroundings.variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI");
  if (!path.empty()) return ask_container(services.container + path, surroundings);
  if (!url.empty()) return ask_container(url, surroundings);
  if (to_lower(surroundings.variable("AWS_EC2_METADATA_DISABLED")) == "true")
    return fail(Errc::kInvalidArgument,
                "found no role: AWS_EC2_METADATA_DISABLED forbids querying the instance metadata service, "
                "and the environment specifies no role for a container or service account");
  TRIBUTARY_ASSIGN(const http::Origin machine, http::parse_origin(machine_service(services, surroundings)));
  const std::string needs_token =
      aws_setting(surroundings, "AWS_EC2_METADATA_V1_DISABLED", "ec2_metadata_v1_disabled");
  return ask_machine(machine.origin(), to_lower(needs_token) == "true");
}

Result<Credentials> parse_role_keys(const std::string& text) {
  const nlohmann::json document = read_json(text);
  const auto field = [&](const char* name) { return text_or_number(document, name); };
  Credentials keys{field("AccessKeyId"), field("SecretAccessKey"), field("Token"), std::nullopt};
  if (keys.access_key_id.empty() || keys.secret_access_key.empty())
    return fail(Errc::kIo, "the role credentials service responded without credentials");
  if (const std::string expiration = field("Expiration"); !expiration.empty()) {
    TRIBUTARY_ASSIGN(const TimestampMs time, parse_timestamp(expiration, 0));
    keys.expires_at = cloud::Time(std::chrono::milliseconds(time));
  }
  return keys;
}

}  // namespace

CredentialSource role_credentials(RoleServices services, cloud::Surroundings surroundings) {
  return [services = std::move(services), surroundings = std::move(surroundings)] {
    const Role role{surroundings.variable("AWS_ROLE_ARN"), surroundings.variable("AWS_ROLE_SESSION_NAME"),
                    ""};
    const std::string token_file = surroundings.variable("AWS_WEB_IDENTITY_TOKEN_FILE");
    if (!role.arn.empty() && !token_file.empty())
      return assume_role_with_token(surroundings, role, token_file);
    return ask_for_keys(services, surroundings).and_then(parse_role_keys);
  };
}

}  // namespace tributary::s3
