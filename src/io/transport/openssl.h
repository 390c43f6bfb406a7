// Owners of OpenSSL's objects, and its errors as text.
#pragma once
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <string>
#include <string_view>

#include "tributary/base/bytes.h"
#include "tributary/crypto/owned.h"

namespace tributary::transport {

using crypto::Owned;
using Certificate = Owned<X509, X509_free>;
using Key = Owned<EVP_PKEY, EVP_PKEY_free>;
using Bio = Owned<BIO, BIO_free>;

// Returns why the last call on this thread has failed, and forgets it.
inline std::string openssl_error() {
  const char* reason = ERR_reason_error_string(ERR_peek_last_error());
  ERR_clear_error();
  return reason != nullptr ? reason : "no reason given";
}

// Calls one of the d2i functions. Returns null if it fails.
template <typename Decode>
auto* from_der(Decode decode, std::string_view der) {
  const uint8_t* at = as_bytes(der).data();
  return decode(nullptr, &at, static_cast<long>(der.size()));
}

// Calls one of the i2d functions. Returns an empty text if it fails.
template <typename Encode, typename T>
std::string to_der(Encode encode, const T* object) {
  uint8_t* bytes = nullptr;
  const int size = encode(object, &bytes);
  if (size <= 0) return {};
  std::string der(as_text({bytes, static_cast<size_t>(size)}));
  OPENSSL_free(bytes);
  return der;
}

inline std::string_view text_of(const ASN1_STRING* text) {
  return as_text({ASN1_STRING_get0_data(text), static_cast<size_t>(ASN1_STRING_length(text))});
}

}  // namespace tributary::transport
