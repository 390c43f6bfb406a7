#include "store_formats.h"

#include <openssl/provider.h>

#include "openssl.h"
#include "tributary/base/text_input.h"

namespace tributary::transport {
namespace {

// Old tools encrypt stores with RC2 or DES. While this object lives, this thread can decrypt them.
// Connections never get these ciphers.
class OldCiphers {
 public:
  OldCiphers() : before_(OSSL_LIB_CTX_set0_default(library())) {}
  OldCiphers(const OldCiphers&) = delete;
  ~OldCiphers() {
    ERR_clear_error();
    OSSL_LIB_CTX_set0_default(before_);
  }

 private:
  static OSSL_LIB_CTX* library() {
    static const struct Library {
      OSSL_LIB_CTX* context = OSSL_LIB_CTX_new();
      OSSL_PROVIDER* usual = OSSL_PROVIDER_load(context, "default");
      OSSL_PROVIDER* old = OSSL_PROVIDER_load(context, "legacy");  // null if it is not installed
    } kLibrary;
    return kLibrary.context;
  }

  OSSL_LIB_CTX* const before_;
};

}  // namespace

tl::unexpected<Error> Password::refused_by(std::string_view what) const {
  if (!text)
    return fail(Errc::kInvalidArgument, fmt::format("needs a password for {}; set {}", what, setting));
  return fail(
      Errc::kInvalidArgument,
      fmt::format("has a different password for {} than the one in {}, or is corrupt", what, setting));
}

std::optional<std::vector<std::string>> decode_pkcs7(std::string_view der) {
  const Owned<PKCS7, PKCS7_free> bundle(from_der(d2i_PKCS7, der));
  if (!bundle || OBJ_obj2nid(bundle->type) != NID_pkcs7_signed || bundle->d.sign == nullptr)
    return std::nullopt;
  std::vector<std::string> certificates;
  const STACK_OF(X509)* all = bundle->d.sign->cert;
  certificates.reserve(static_cast<size_t>(std::max(sk_X509_num(all), 0)));
  for (int i = 0; i < sk_X509_num(all); ++i) certificates.push_back(to_der(i2d_X509, sk_X509_value(all, i)));
  return certificates;
}

Result<StoreEntries> decode_store(std::string_view bytes, const StoreAccess& access) {
  if (bytes.empty()) return fail(Errc::kCorruption, "is empty");
  if (bytes.starts_with("\xFE\xED\xFE\xED")) return decode_jks(bytes, access);
  if (bytes.starts_with("\xCE\xCE\xCE\xCE")) {
    return fail(Errc::kUnsupported,
                "has the format JCEKS; convert it with keytool -importkeystore -deststoretype PKCS12");
  }
  const OldCiphers old_ciphers;
  const bool is_sequence = bytes.size() > 1 && bytes[0] == 0x30 && (bytes[1] & 0x80) != 0;
  if (is_sequence) {
    if (const Certificate one(from_der(d2i_X509, bytes)); one)
      return StoreEntries{{}, {to_der(i2d_X509, one.get())}};
    if (auto bundle = decode_pkcs7(bytes)) return StoreEntries{{}, *std::move(bundle)};
    return decode_pkcs12(bytes, access);
  }
  const Result<std::string> text = decode_commented_text(as_bytes(bytes));
  if (text && text->find("-----BEGIN ") != std::string::npos) return decode_pem(*text, access);
  return fail(Errc::kCorruption, "is neither PEM nor PKCS12 nor JKS");
}

}  // namespace tributary::transport
