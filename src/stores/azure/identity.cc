#include "tributary/cloud/identity.h"

#include <fmt/format.h>

#include "tributary/azure/credentials.h"

namespace tributary::azure {
namespace {

constexpr const char* kResource = "https://storage.azure.com/";
// The machine's service answers so while Azure updates it, and while a new identity is on its way.
constexpr long kUpdateStatuses[] = {404, 410};

std::string address_in(const cloud::Surroundings& surroundings, const char* variable,
                       const std::string& usual) {
  std::string address = surroundings.variable(variable);
  if (address.empty()) return usual;
  if (address.ends_with('/')) address.pop_back();
  return address.find("://") == std::string::npos ? "https://" + address : address;
}

// `form` proves that the caller is the application AZURE_CLIENT_ID.
Result<cloud::Token> ask_entra(const cloud::Surroundings& surroundings, http::Parameters form) {
  const std::string client = surroundings.variable("AZURE_CLIENT_ID"),
                    tenant = surroundings.variable("AZURE_TENANT_ID");
  if (client.empty() || tenant.empty())
    return fail(Errc::kInvalidArgument, "this identity needs both AZURE_CLIENT_ID and AZURE_TENANT_ID");
  form.insert(form.end(), {{"client_id", client},
                           {"grant_type", "client_credentials"},
                           {"scope", fmt::format("{}.default", kResource)}});
  const std::string content = http::encode_query(form);
  const std::string url =
      fmt::format("{}/{}/oauth2/v2.0/token",
                  address_in(surroundings, "AZURE_AUTHORITY_HOST", "https://login.microsoftonline.com"),
                  http::encode_component(tenant));
  return cloud::ask_for_token(
      cloud::kRemoteService, cloud::form_request(url, content),
      "check AZURE_CLIENT_ID, AZURE_TENANT_ID, and the federated credential or secret");
}

Result<cloud::Token> ask_for_managed_identity(const std::string& metadata_service,
                                              const cloud::Surroundings& surroundings) {
  http::Parameters query{{"resource", kResource}};
  if (std::string client = surroundings.variable("AZURE_CLIENT_ID"); !client.empty())
    query.emplace_back("client_id", std::move(client));
  http::Request request{.origin = surroundings.variable("IDENTITY_ENDPOINT")};
  const std::string proof = surroundings.variable("IDENTITY_HEADER");
  cloud::Service service = cloud::kLocalService;
  if (!request.origin.empty() && !proof.empty()) {
    request.headers["x-identity-header"] = proof;
    query.emplace_back("api-version", "2019-08-01");
  } else {
    request.origin = address_in(surroundings, "AZURE_POD_IDENTITY_AUTHORITY_HOST", metadata_service);
    service.passing_statuses = kUpdateStatuses;
    request.path = "/metadata/identity/oauth2/token";
    request.headers["metadata"] = "true";
    query.emplace_back("api-version", "2018-02-01");
  }
  request.query = http::encode_query(query);
  return cloud::ask_for_token(service, request,
                              "give this machine a managed identity; if it has several, set AZURE_CLIENT_ID");
}

Result<cloud::Token> find_token(const std::string& metadata_service,
                                const cloud::Surroundings& surroundings) {
  if (const std::string file = surroundings.variable("AZURE_FEDERATED_TOKEN_FILE"); !file.empty()) {
    TRIBUTARY_ASSIGN(const std::string assertion, surroundings.text_of(file));
    return ask_entra(surroundings,
                     {{"client_assertion", assertion},
                      {"client_assertion_type", "urn:ietf:params:oauth:client-assertion-type:jwt-bearer"}});
  }
  if (const std::string secret = surroundings.variable("AZURE_CLIENT_SECRET"); !secret.empty())
    return ask_entra(surroundings, {{"client_secret", secret}});
  return ask_for_managed_identity(metadata_service, surroundings);
}

}  // namespace

CredentialSource identity_credentials(std::string metadata_service, cloud::Surroundings surroundings) {
  return [service = std::move(metadata_service),
          surroundings = std::move(surroundings)]() -> Result<Credentials> {
    TRIBUTARY_ASSIGN(cloud::Token token, find_token(service, surroundings));
    return Credentials{.token = std::move(token.text), .expires_at = token.expires_at};
  };
}

}  // namespace tributary::azure
