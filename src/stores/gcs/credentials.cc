#include "tributary/gcs/credentials.h"

#include <fmt/format.h>

#include "service_account.h"
#include "tributary/base/json.h"

namespace tributary::gcs {
namespace {

Result<cloud::Token> token_of_service_account(std::string file, const cloud::Surroundings& surroundings) {
  if (file.empty()) file = surroundings.variable("GOOGLE_APPLICATION_CREDENTIALS");
  if (file.empty())
    return fail(
        Errc::kInvalidArgument,
        "found no credentials: set GOOGLE_APPLICATION_CREDENTIALS or tributary.archive.gcs.credentials.file, "
        "or set tributary.archive.gcs.credentials to identity or hmac");
  TRIBUTARY_ASSIGN(const std::string text, surroundings.text_of(file));
  const auto account = parse_service_account(text);
  const auto claim = account.and_then(
      [](const ServiceAccount& parsed) { return signed_claim(parsed, std::chrono::system_clock::now()); });
  if (!claim) return fail(Errc::kInvalidArgument, fmt::format("{}: {}", file, claim.error().message));
  const std::string form = http::encode_query(
      {{"grant_type", "urn:ietf:params:oauth:grant-type:jwt-bearer"}, {"assertion", *claim}});
  return cloud::ask_for_token(
      cloud::kRemoteService, cloud::form_request(account->token_url, form),
      fmt::format("check that {} still has the key in {}, and this machine's clock", account->email, file));
}

Result<s3::Credentials> find_hmac_key(const std::string& file, const cloud::Surroundings& surroundings) {
  s3::Credentials keys{surroundings.variable("GS_ACCESS_KEY_ID"),
                       surroundings.variable("GS_SECRET_ACCESS_KEY"), "", std::nullopt};
  if (!file.empty()) {
    TRIBUTARY_ASSIGN(const std::string text, surroundings.text_of(file));
    const nlohmann::json document = read_json(text);
    const auto metadata = document.find("metadata");
    keys.access_key_id = text_or_number(metadata == document.end() ? document : *metadata, "accessId");
    keys.secret_access_key = text_or_number(document, "secret");
  }
  if (!keys.access_key_id.empty() && !keys.secret_access_key.empty()) return keys;
  return fail(Errc::kInvalidArgument,
              file.empty() ? "found no HMAC key: set GS_ACCESS_KEY_ID and GS_SECRET_ACCESS_KEY, or "
                             "tributary.archive.gcs.credentials.file"
                           : file + R"( has no HMAC key of the form {"accessId": "…", "secret": "…"})");
}

}  // namespace

cloud::TokenSource service_account_tokens(std::string file, cloud::Surroundings surroundings) {
  return [file = std::move(file), surroundings = std::move(surroundings)] {
    return token_of_service_account(file, surroundings);
  };
}

cloud::TokenSource metadata_tokens(std::string metadata_service, cloud::Surroundings surroundings) {
  return [service = std::move(metadata_service), surroundings = std::move(surroundings)] {
    std::string host = surroundings.variable("GCE_METADATA_HOST");
    if (host.empty()) host = service;
    return cloud::ask_for_token(cloud::kLocalService,
                                {.origin = host.find("://") == std::string::npos ? "http://" + host : host,
                                 .path = "/computeMetadata/v1/instance/service-accounts/default/token",
                                 .headers = {{"metadata-flavor", "Google"}}},
                                "give this machine or workload a service account");
  };
}

s3::CredentialSource hmac_credentials(std::string file, cloud::Surroundings surroundings) {
  return [file = std::move(file), surroundings = std::move(surroundings)] {
    return find_hmac_key(file, surroundings);
  };
}

}  // namespace tributary::gcs
