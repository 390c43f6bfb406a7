#include <fmt/format.h>

#include "tributary/azure/credentials.h"
#include "tributary/base/text.h"

namespace tributary::azure {
namespace {

// Microsoft publishes this account for its emulator.
constexpr std::string_view kEmulator =
    "AccountName=devstoreaccount1;BlobEndpoint=http://127.0.0.1:10000/devstoreaccount1;"
    "AccountKey=Eby8vdM02xNOcqFlqUwJPLlmEtlCDXJ1OUzFT50uSRZ6IFsuFq2UVErCz4I6tq/K1SZFPTOtr/KBHBeksoGMGw==";

Result<Credentials> parse_key(std::string_view text) {
  auto key = from_exact_base64(text);
  if (!key || key->empty())
    return fail(Errc::kInvalidArgument, "the account key is not valid base64; copy all of it");
  return Credentials{.key = std::move(*key)};
}

Result<Credentials> parse_signature(std::string_view text) {
  // A '+' stays, because the signature may be base64 that was not percent-encoded.
  auto parameters = http::parse_query(text.substr(text.find('?') + 1), '+');
  const auto is_signature = [](const auto& one) { return one.first == "sig" && !one.second.empty(); };
  if (!parameters || std::ranges::none_of(*parameters, is_signature))
    return fail(Errc::kInvalidArgument,
                "the shared access signature is not of the form sv=…&sig=…; copy all of it");
  return Credentials{.signature = std::move(*parameters)};
}

// The names are in lower case. The settings may stand on several lines.
std::map<std::string, std::string> settings_in(std::string_view text) {
  std::map<std::string, std::string> settings;
  while (!text.empty()) {
    const std::string_view part = text.substr(0, text.find_first_of(";\n"));
    text.remove_prefix(std::min(part.size() + 1, text.size()));
    if (const size_t equals = part.find('='); equals != std::string_view::npos)
      settings[to_lower(trim(part.substr(0, equals)))] = std::string(trim(part.substr(equals + 1)));
  }
  return settings;
}

Result<Credentials> parse_connection_string(std::map<std::string, std::string> settings) {
  if (to_lower(settings["usedevelopmentstorage"]) == "true") settings = settings_in(kEmulator);
  const std::string &key = settings["accountkey"], &signature = settings["sharedaccesssignature"];
  if (key.empty() && signature.empty())
    return fail(Errc::kInvalidArgument,
                "the connection string has neither AccountKey nor SharedAccessSignature");
  TRIBUTARY_ASSIGN(Credentials found, key.empty() ? parse_signature(signature) : parse_key(key));
  found.account = settings["accountname"];
  found.endpoint = settings["blobendpoint"];
  if (found.endpoint.empty() && !found.account.empty()) {
    settings.merge(settings_in("DefaultEndpointsProtocol=https;EndpointSuffix=core.windows.net"));
    found.endpoint = fmt::format("{}://{}.blob.{}", to_lower(settings["defaultendpointsprotocol"]),
                                 found.account, settings["endpointsuffix"]);
  }
  return found;
}

Result<Credentials> parse_secret_of(const std::string& source, std::string_view text) {
  auto found = parse_secret(text);
  if (!found) return fail(Errc::kInvalidArgument, fmt::format("{}: {}", source, found.error().message));
  return found;
}

Result<Credentials> find_secret(const std::string& file, const cloud::Surroundings& surroundings) {
  if (!file.empty()) {
    TRIBUTARY_ASSIGN(const std::string text, surroundings.text_of(file));
    return parse_secret_of(file, text);
  }
  for (const char* name : {"AZURE_STORAGE_CONNECTION_STRING", "AZURE_STORAGE_KEY", "AZURE_STORAGE_SAS_TOKEN"})
    if (const std::string text = surroundings.variable(name); !text.empty())
      return parse_secret_of(name, text);
  return fail(
      Errc::kInvalidArgument,
      "found no credentials: set AZURE_STORAGE_CONNECTION_STRING, AZURE_STORAGE_KEY, AZURE_STORAGE_SAS_TOKEN "
      "or tributary.archive.azure.credentials.file, or set tributary.archive.azure.credentials to identity");
}

}  // namespace

Result<Credentials> parse_secret(std::string_view text) {
  // The command line of Azure prints secrets in quotes.
  if (text.size() > 1 && (text.front() == '"' || text.front() == '\'') && text.back() == text.front())
    text = text.substr(1, text.size() - 2);
  auto settings = settings_in(text);
  for (const char* name :
       {"accountname", "accountkey", "blobendpoint", "sharedaccesssignature", "usedevelopmentstorage"})
    if (settings.contains(name)) return parse_connection_string(std::move(settings));
  if (text.empty()) return fail(Errc::kInvalidArgument, "there is no secret in it");
  return text.find_first_of("?&") == std::string_view::npos ? parse_key(text) : parse_signature(text);
}

CredentialSource secret_credentials(std::string file, cloud::Surroundings surroundings) {
  return [file = std::move(file), surroundings = std::move(surroundings)] {
    return find_secret(file, surroundings);
  };
}

}  // namespace tributary::azure
