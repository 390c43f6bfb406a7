// Where the keys and tokens for Azure Blob Storage come from.
#pragma once
#include <functional>
#include <optional>
#include <string>

#include "tributary/cloud/api.h"
#include "tributary/cloud/surroundings.h"
#include "tributary/http/uri.h"

namespace tributary::azure {

// Exactly one of `key`, `signature` and `token` is set. Errors never show any of them.
struct Credentials {
  std::string account{};         // empty if the source does not name it
  std::string endpoint{};        // likewise
  std::string key{};             // the bytes of a shared key
  http::Parameters signature{};  // a shared access signature (SAS)
  std::string token{};           // of Microsoft Entra ID
  std::optional<cloud::Time> expires_at{};
};

// A client calls it again when the credentials are about to expire and when the store has refused them.
using CredentialSource = std::function<Result<Credentials>()>;

// Reads a connection string, a shared key, a shared access signature, or a URL that has one.
Result<Credentials> parse_secret(std::string_view text);

// The secret in `file`, which is read each time. If `file` is empty, the secret in the first of
// AZURE_STORAGE_CONNECTION_STRING, AZURE_STORAGE_KEY and AZURE_STORAGE_SAS_TOKEN that is set.
CredentialSource secret_credentials(std::string file, cloud::Surroundings surroundings);

// The workload identity of a Kubernetes service account if AZURE_FEDERATED_TOKEN_FILE is set, or else the
// service principal with AZURE_CLIENT_SECRET, or else the managed identity of the app if IDENTITY_ENDPOINT is
// set, or else that of the machine. The machine is asked at AZURE_POD_IDENTITY_AUTHORITY_HOST, or else at
// `metadata_service`.
CredentialSource identity_credentials(std::string metadata_service, cloud::Surroundings surroundings);

}  // namespace tributary::azure
