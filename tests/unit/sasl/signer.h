// Signs tokens as an identity provider does.
#pragma once
#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/evp.h>
#include <openssl/rsa.h>

#include "io/sasl/jwt.h"
#include "tributary/base/json.h"

namespace tributary::sasl {

inline std::string number_bytes(const BIGNUM* number, int size) {
  std::vector<uint8_t> bytes(static_cast<size_t>(size));
  BN_bn2binpad(number, bytes.data(), size);
  return std::string(as_text(bytes));
}

// A private key, whose id is its kind.
class Signer {
 public:
  explicit Signer(const std::string& kind)
      : kind_(kind),
        key_(kind == "RSA"       ? EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", size_t{2048})
             : kind == "Ed25519" ? EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519")
                                 : EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", kind.c_str()),
             EVP_PKEY_free) {}

  nlohmann::json public_key() const {
    if (kind_ == "RSA")
      return {{"kid", kind_}, {"kty", "RSA"}, {"n", part(OSSL_PKEY_PARAM_RSA_N)}, {"e", "AQAB"}};
    if (kind_ != "Ed25519")
      return {{"kid", kind_},
              {"kty", "EC"},
              {"crv", kind_},
              {"x", part(OSSL_PKEY_PARAM_EC_PUB_X)},
              {"y", part(OSSL_PKEY_PARAM_EC_PUB_Y)}};
    std::array<uint8_t, 32> point;
    size_t size = point.size();
    EVP_PKEY_get_raw_public_key(key_.get(), point.data(), &size);
    return {{"kid", kind_}, {"kty", "OKP"}, {"crv", kind_}, {"x", to_base64url(as_text(point))}};
  }

  std::string token(const std::string& algorithm, const nlohmann::json& claims) const {
    const std::string text = to_base64url(json_text(nlohmann::json{{"alg", algorithm}, {"kid", kind_}})) +
                             "." + to_base64url(json_text(claims));
    const std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)> context(EVP_MD_CTX_new(), EVP_MD_CTX_free);
    EVP_PKEY_CTX* of_key = nullptr;
    const std::string hash = "SHA" + algorithm.substr(2);
    EVP_DigestSignInit_ex(context.get(), &of_key, algorithm == "EdDSA" ? nullptr : hash.c_str(), nullptr,
                          nullptr, key_.get(), nullptr);
    if (algorithm.starts_with("PS")) {
      EVP_PKEY_CTX_set_rsa_padding(of_key, RSA_PKCS1_PSS_PADDING);
      EVP_PKEY_CTX_set_rsa_pss_saltlen(of_key, RSA_PSS_SALTLEN_DIGEST);
    }
    std::array<uint8_t, 256> signature;
    size_t size = signature.size();
    EVP_DigestSign(context.get(), signature.data(), &size, as_bytes(text).data(), text.size());
    if (!algorithm.starts_with("ES")) return text + "." + to_base64url(as_text({signature.data(), size}));
    const uint8_t* encoded = signature.data();
    const std::unique_ptr<ECDSA_SIG, void (*)(ECDSA_SIG*)> pair(
        d2i_ECDSA_SIG(nullptr, &encoded, static_cast<long>(size)), ECDSA_SIG_free);
    return text + "." +
           to_base64url(number_bytes(ECDSA_SIG_get0_r(pair.get()), bytes()) +
                        number_bytes(ECDSA_SIG_get0_s(pair.get()), bytes()));
  }

 private:
  int bytes() const { return (EVP_PKEY_get_bits(key_.get()) + 7) / 8; }
  std::string part(const char* name) const {
    BIGNUM* number = nullptr;
    EVP_PKEY_get_bn_param(key_.get(), name, &number);
    const std::string text = to_base64url(number_bytes(number, bytes()));
    BN_free(number);
    return text;
  }

  std::string kind_;
  std::shared_ptr<EVP_PKEY> key_;
};

inline std::string key_set_of(const Signer& signer) {
  return json_text(nlohmann::json{{"keys", nlohmann::json::array({signer.public_key()})}});
}

}  // namespace tributary::sasl
