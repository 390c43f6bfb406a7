#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/param_build.h>
#include <openssl/rsa.h>

#include "jwt.h"
#include "tributary/base/json.h"
#include "tributary/crypto/owned.h"

namespace tributary::sasl {
namespace {

using crypto::Owned;
using BigNumber = Owned<BIGNUM, BN_free>;
using KeyParameters = Owned<OSSL_PARAM_BLD, OSSL_PARAM_BLD_free>;

struct JwsAlgorithm {
  std::string_view name;
  std::string_view kind;  // of the key
  const char* hash;
  size_t coordinate_bytes = 0;  // of ECDSA
};
constexpr JwsAlgorithm kJwsAlgorithms[] = {{"RS256", "RSA", "SHA256"},       {"RS384", "RSA", "SHA384"},
                                           {"RS512", "RSA", "SHA512"},       {"PS256", "RSA", "SHA256"},
                                           {"PS384", "RSA", "SHA384"},       {"PS512", "RSA", "SHA512"},
                                           {"ES256", "P-256", "SHA256", 32}, {"ES384", "P-384", "SHA384", 48},
                                           {"ES512", "P-521", "SHA512", 66}, {"EdDSA", "Ed25519", nullptr}};

BigNumber big_number(std::string_view bytes) {
  return BigNumber(BN_bin2bn(as_bytes(bytes).data(), static_cast<int>(bytes.size()), nullptr));
}

std::string bytes_member(const nlohmann::json& key, const std::string& name) {
  return from_base64url(text_member(key, name)).value_or("");
}

std::shared_ptr<EVP_PKEY> public_key(const char* type, const KeyParameters& builder) {
  const Owned<OSSL_PARAM, OSSL_PARAM_free> parameters(OSSL_PARAM_BLD_to_param(builder.get()));
  const Owned<EVP_PKEY_CTX, EVP_PKEY_CTX_free> context(EVP_PKEY_CTX_new_from_name(nullptr, type, nullptr));
  EVP_PKEY* key = nullptr;
  if (!parameters || !context || EVP_PKEY_fromdata_init(context.get()) != 1 ||
      EVP_PKEY_fromdata(context.get(), &key, EVP_PKEY_PUBLIC_KEY, parameters.get()) != 1)
    return nullptr;
  return {key, EVP_PKEY_free};
}

std::shared_ptr<EVP_PKEY> rsa_key(const nlohmann::json& key) {
  const BigNumber modulus = big_number(bytes_member(key, "n")), exponent = big_number(bytes_member(key, "e"));
  if (BN_num_bits(modulus.get()) < 2048 || BN_num_bits(exponent.get()) < 2) return nullptr;
  const KeyParameters builder(OSSL_PARAM_BLD_new());
  OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_N, modulus.get());
  OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_E, exponent.get());
  return public_key("RSA", builder);
}

std::shared_ptr<EVP_PKEY> curve_key(const nlohmann::json& key, const std::string& curve) {
  const auto* algorithm = std::ranges::find(kJwsAlgorithms, curve, &JwsAlgorithm::kind);
  if (algorithm == std::end(kJwsAlgorithms)) return nullptr;
  const bool is_ecdsa = algorithm->coordinate_bytes > 0;
  // Some providers leave out zeros in front, or add one.
  const auto coordinate = [&](const std::string& name) {
    const std::string padded = std::string(algorithm->coordinate_bytes, '\0') + bytes_member(key, name);
    return padded.substr(padded.size() - algorithm->coordinate_bytes);
  };
  const std::string point = is_ecdsa ? '\4' + coordinate("x") + coordinate("y") : bytes_member(key, "x");
  const KeyParameters builder(OSSL_PARAM_BLD_new());
  if (is_ecdsa) OSSL_PARAM_BLD_push_utf8_string(builder.get(), OSSL_PKEY_PARAM_GROUP_NAME, curve.c_str(), 0);
  OSSL_PARAM_BLD_push_octet_string(builder.get(), OSSL_PKEY_PARAM_PUB_KEY, point.data(), point.size());
  return public_key(is_ecdsa ? "EC" : "ED25519", builder);
}

// A token has the two numbers side by side, and OpenSSL wants them in DER.
std::string ecdsa_signature(std::string_view numbers) {
  const Owned<ECDSA_SIG, ECDSA_SIG_free> signature(ECDSA_SIG_new());
  ECDSA_SIG_set0(signature.get(), big_number(numbers.substr(0, numbers.size() / 2)).release(),
                 big_number(numbers.substr(numbers.size() / 2)).release());
  std::string encoded(static_cast<size_t>(i2d_ECDSA_SIG(signature.get(), nullptr)), '\0');
  auto* out = reinterpret_cast<uint8_t*>(encoded.data());
  i2d_ECDSA_SIG(signature.get(), &out);
  return encoded;
}

bool is_signed_by(const Jwt& token, const JwsAlgorithm& algorithm, EVP_PKEY* key) {
  const bool is_ecdsa = algorithm.coordinate_bytes > 0;
  if (is_ecdsa && token.signature.size() != 2 * algorithm.coordinate_bytes) return false;
  const std::string signature = is_ecdsa ? ecdsa_signature(token.signature) : token.signature;
  const Owned<EVP_MD_CTX, EVP_MD_CTX_free> context(EVP_MD_CTX_new());
  EVP_PKEY_CTX* of_key = nullptr;
  const bool is_signed =
      EVP_DigestVerifyInit_ex(context.get(), &of_key, algorithm.hash, nullptr, nullptr, key, nullptr) == 1 &&
      (!algorithm.name.starts_with("PS") ||
       (EVP_PKEY_CTX_set_rsa_padding(of_key, RSA_PKCS1_PSS_PADDING) == 1 &&
        EVP_PKEY_CTX_set_rsa_pss_saltlen(of_key, RSA_PSS_SALTLEN_DIGEST) == 1)) &&
      EVP_DigestVerify(context.get(), as_bytes(signature).data(), signature.size(),
                       as_bytes(token.signed_part).data(), token.signed_part.size()) == 1;
  ERR_clear_error();  // the thread also makes TLS handshakes
  return is_signed;
}

}  // namespace

Result<KeySet> parse_key_set(std::string_view text) {
  const nlohmann::json set = read_json(text);
  const auto keys = set.find("keys");
  if (keys == set.end() || !keys->is_array())
    return fail(Errc::kInvalidArgument, "it is not a JWKS, which is JSON with a list \"keys\"");
  KeySet usable;
  for (const nlohmann::json& key : *keys) {
    if (const std::string use = text_member(key, "use"); !use.empty() && use != "sig") continue;
    const bool is_rsa = text_member(key, "kty") == "RSA";
    const std::string kind = is_rsa ? "RSA" : text_member(key, "crv");
    if (auto parsed = kind == "RSA" ? rsa_key(key) : curve_key(key, kind))
      usable.push_back({text_member(key, "kid"), text_member(key, "alg"), kind, std::move(parsed)});
  }
  ERR_clear_error();
  return usable;
}

bool is_signature_algorithm(std::string_view name) {
  return std::ranges::count(kJwsAlgorithms, name, &JwsAlgorithm::name) > 0;
}

Status verify_signature(const Jwt& token, const KeySet& keys) {
  const auto* algorithm = std::ranges::find(kJwsAlgorithms, token.algorithm, &JwsAlgorithm::name);
  if (algorithm == std::end(kJwsAlgorithms))
    return fail(
        Errc::kDenied,
        fmt::format("the token has the algorithm {}; only RS, PS, ES and EdDSA signatures are accepted",
                    shown(token.algorithm)));
  bool has_key = false;
  for (const SigningKey& key : keys) {
    if (key.kind != algorithm->kind || (!token.key_id.empty() && key.id != token.key_id) ||
        (!key.algorithm.empty() && key.algorithm != token.algorithm))
      continue;
    if (is_signed_by(token, *algorithm, key.key.get())) return {};
    has_key = true;
  }
  if (has_key)
    return fail(Errc::kDenied,
                fmt::format("the token's signature does not match the key {}", shown(token.key_id)));
  return fail(Errc::kNotFound,
              fmt::format("the JWKS has no key {} for {}", shown(token.key_id), token.algorithm));
}

}  // namespace tributary::sasl
