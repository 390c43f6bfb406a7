#include "service_account.h"

#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>

#include "tributary/base/json.h"
#include "tributary/base/text.h"
#include "tributary/crypto/owned.h"

namespace tributary::gcs {
namespace {

constexpr int64_t kClaimSeconds = 3600;  // the longest time that Google accepts

using crypto::Owned;

std::optional<std::string> rsa_sha256(const std::string& pem, std::string_view text) {
  const Owned<BIO, BIO_free> input(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
  const auto no_passphrase = [](char*, int, int, void*) { return -1; };  // OpenSSL would ask the terminal.
  const Owned<EVP_PKEY, EVP_PKEY_free> key(
      PEM_read_bio_PrivateKey(input.get(), nullptr, no_passphrase, nullptr));
  if (!key || EVP_PKEY_is_a(key.get(), "RSA") != 1) return std::nullopt;
  const Owned<EVP_MD_CTX, EVP_MD_CTX_free> context(EVP_MD_CTX_new());
  std::vector<uint8_t> signature(static_cast<size_t>(EVP_PKEY_get_size(key.get())));
  size_t size = signature.size();
  if (EVP_DigestSignInit(context.get(), nullptr, EVP_sha256(), nullptr, key.get()) != 1 ||
      EVP_DigestSign(context.get(), signature.data(), &size, as_bytes(text).data(), text.size()) != 1)
    return std::nullopt;
  return std::string(as_text({signature.data(), size}));
}

}  // namespace

Result<ServiceAccount> parse_service_account(std::string_view text) {
  const nlohmann::json document = read_json(text);
  if (!document.is_object())
    return fail(Errc::kInvalidArgument, "this is not the JSON key file of a service account");
  if (text_or_number(document, "type") != "service_account")
    return fail(
        Errc::kInvalidArgument,
        "its \"type\" is not \"service_account\", and other types are not supported; for an HMAC key, set "
        "tributary.archive.gcs.credentials to hmac");
  ServiceAccount account{text_or_number(document, "client_email"), text_or_number(document, "private_key"),
                         text_or_number(document, "private_key_id"), text_or_number(document, "token_uri")};
  if (account.email.empty() || account.private_key.empty())
    return fail(Errc::kInvalidArgument, "it needs both client_email and private_key");
  if (account.token_url.empty()) account.token_url = "https://oauth2.googleapis.com/token";
  return account;
}

Result<std::string> signed_claim(const ServiceAccount& account, cloud::Time now) {
  const int64_t seconds = std::chrono::system_clock::to_time_t(now);
  nlohmann::json header{{"alg", "RS256"}, {"typ", "JWT"}};
  if (!account.key_id.empty()) header["kid"] = account.key_id;
  const nlohmann::json claim{{"iss", account.email},
                             {"scope", "https://www.googleapis.com/auth/devstorage.read_write"},
                             {"aud", account.token_url},
                             {"iat", seconds},
                             {"exp", seconds + kClaimSeconds}};
  const std::string text = to_base64url(json_text(header)) + "." + to_base64url(json_text(claim));
  const auto signature = rsa_sha256(account.private_key, text);
  ERR_clear_error();  // libcurl would take what is left for its own errors.
  if (!signature) return fail(Errc::kInvalidArgument, "its private_key is not an RSA key in PEM format");
  return text + "." + to_base64url(*signature);
}

}  // namespace tributary::gcs
