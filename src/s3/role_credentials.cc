#include <fmt/format.h>

#include "tributary/base/json.h"
#include "tributary/base/time_text.h"
#include "tributary/http/connection.h"
#include "tributary/s3/credentials.h"
#include "variable.h"
#include "web_identity.h"

namespace tributary::s3 {
namespace {

using std::chrono::milliseconds;

// The services are on this machine. One that does not answer at once is not there.
constexpr milliseconds kConnectTimeout{1'000};
constexpr milliseconds kAnswerTimeout{2'000};

Result<std::string> ask_service(const http::Request& request) {
  http::Connection connection(
      {.connect_timeout = kConnectTimeout, .stall_timeout = kAnswerTimeout, .use_proxy = false});
  const auto answer =
      connection.exchange(request, std::chrono::steady_clock::now() + kConnectTimeout + kAnswerTimeout);
  const std::string url = request.origin + request.path;
  if (!answer) return fail(answer.error().code, fmt::format("{}: {}", url, answer.error().message));
  if (answer->is_success()) return std::string(as_text(answer->body));
  const bool passes = answer->status == 429 || answer->status >= 500;
  return fail(
      passes ? Errc::kIo : Errc::kInvalidArgument,
      fmt::format("{} answered {}: does this machine or container have a role?", url, answer->status));
}

// By default, the answer with the token may take only one network hop, so it does not reach a container.
// Machines that do not require a token also answer without one.
Result<std::string> ask_machine(const std::string& service) {
  const std::string roles = "/latest/meta-data/iam/security-credentials/";
  auto token = ask_service({.method = "PUT",
                            .origin = service,
                            .path = "/latest/api/token",
                            .headers = {{"x-aws-ec2-metadata-token-ttl-seconds", "60"}}});
  if (!token && token.error().code != Errc::kIo) return token;
  http::Headers headers;
  if (token) headers["x-aws-ec2-metadata-token"] = *token;
  auto role = ask_service({.origin = service, .path = roles, .headers = headers});
  if (!role && !token && role.error().code == Errc::kInvalidArgument)
    return fail(Errc::kInvalidArgument,
                fmt::format("{} If the instance requires a token, set its HttpPutResponseHopLimit to 2, so "
                            "that the token reaches containers",
                            role.error().message));
  if (!role) return role;
  return ask_service({.origin = service, .path = roles + http::trimmed(*role), .headers = headers});
}

Result<std::string> ask_container(const std::string& url, const Surroundings& surroundings) {
  std::string token = variable(surroundings, "AWS_CONTAINER_AUTHORIZATION_TOKEN");
  const std::string file = variable(surroundings, "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE");
  if (!file.empty()) {
    TRIBUTARY_ASSIGN(token, surroundings.read_file(file));
  }
  http::Request request{.origin = url};
  if (!token.empty()) request.headers["authorization"] = http::trimmed(token);
  return ask_service(request);
}

Result<std::string> ask_for_keys(const RoleServices& services, const Surroundings& surroundings) {
  const std::string url = variable(surroundings, "AWS_CONTAINER_CREDENTIALS_FULL_URI");
  const std::string path = variable(surroundings, "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI");
  if (!path.empty()) return ask_container(services.container + path, surroundings);
  if (!url.empty()) return ask_container(url, surroundings);
  return ask_machine(services.machine);
}

Result<Credentials> parse_role_keys(const std::string& text) {
  const nlohmann::json document = read_json(text);
  const auto field = [&](const char* name) {
    const auto found = document.find(name);
    return found != document.end() && found->is_string() ? found->get<std::string>() : "";
  };
  Credentials keys{field("AccessKeyId"), field("SecretAccessKey"), field("Token"), std::nullopt};
  if (keys.access_key_id.empty() || keys.secret_access_key.empty())
    return fail(Errc::kIo, "the service for roles answered without keys");
  if (const std::string expiration = field("Expiration"); !expiration.empty()) {
    TRIBUTARY_ASSIGN(const TimestampMs time, parse_timestamp(expiration, 0));
    keys.expires_at = std::chrono::system_clock::time_point(milliseconds(time));
  }
  return keys;
}

}  // namespace

CredentialSource role_credentials(RoleServices services, Surroundings surroundings) {
  return [services = std::move(services), surroundings = std::move(surroundings)] {
    if (has_web_identity(surroundings)) return web_identity_keys(surroundings);
    return ask_for_keys(services, surroundings).and_then(parse_role_keys);
  };
}

}  // namespace tributary::s3
