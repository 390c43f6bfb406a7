// Java's own format: a magic number, a version, the entries, and a digest of the password and all of that.
#include <openssl/pkcs12.h>

#include "openssl.h"
#include "store_formats.h"
#include "tributary/crypto/hash.h"

namespace tributary::transport {
namespace {

constexpr size_t kJksDigestSize = 20;
constexpr uint32_t kJksKeyEntry = 1, kJksTrustedEntry = 2;
constexpr std::string_view kJksKeyProtection = "\x2B\x06\x01\x04\x01\x2A\x02\x11\x01\x01";  // its OID

// After the end of the input, all fields are empty and ok() is false.
class JksReader {
 public:
  explicit JksReader(std::string_view bytes) : rest_(bytes) {}

  bool ok() const { return ok_; }
  size_t left() const { return rest_.size(); }
  std::string_view take(size_t size) {
    ok_ = ok_ && size <= rest_.size();
    if (!ok_) return {};
    return std::exchange(rest_, rest_.substr(size)).substr(0, size);
  }
  template <typename T>
  T number() {
    const std::string_view bytes = take(sizeof(T));
    return ok_ ? load_be<T>(as_bytes(bytes).data()) : 0;
  }
  template <typename Length>
  std::string_view field() {
    return take(number<Length>());
  }

 private:
  std::string_view rest_;
  bool ok_ = true;
};

// In UTF-16, big-endian.
std::string java_password(const Password& password) {
  const std::string text = password.text.value_or("");
  int size = 0;
  uint8_t* wide = OPENSSL_utf82uni(text.c_str(), static_cast<int>(text.size()), nullptr, &size);
  if (wide == nullptr) return {};
  std::string bytes(as_text({wide, static_cast<size_t>(size) - 2}));  // without the final zero
  OPENSSL_free(wide);
  return bytes;
}

// The protected key is a salt, the key XOR a chain of digests, and a digest of the key.
Result<std::string> recover_jks_key(std::string_view der, const Password& password) {
  const Owned<X509_SIG, X509_SIG_free> wrapped(from_der(d2i_X509_SIG, der));
  if (!wrapped) return fail(Errc::kCorruption, "has a corrupt key");
  const X509_ALGOR* algorithm = nullptr;
  const ASN1_OCTET_STRING* octets = nullptr;
  X509_SIG_get0(wrapped.get(), &algorithm, &octets);
  const std::string_view data = text_of(octets);
  if (as_text({OBJ_get0_data(algorithm->algorithm), OBJ_length(algorithm->algorithm)}) != kJksKeyProtection ||
      data.size() <= 2 * kJksDigestSize) {
    return fail(Errc::kCorruption, "has a key that is not protected as in JKS");
  }
  const std::string secret = java_password(password);
  std::string mask(data.substr(0, kJksDigestSize));
  std::string key(data.substr(kJksDigestSize, data.size() - 2 * kJksDigestSize));
  for (size_t i = 0; i < key.size(); ++i) {
    if (i % kJksDigestSize == 0) mask = crypto::sha1(mask.insert(0, secret));
    key[i] = static_cast<char>(key[i] ^ mask[i % kJksDigestSize]);
  }
  if (!data.ends_with(crypto::sha1(secret + key))) return password.refused_by("its key");
  return key;
}

}  // namespace

Result<StoreEntries> decode_jks(std::string_view bytes, const StoreAccess& access) {
  JksReader in(bytes);
  in.take(4);
  const auto version = in.number<uint32_t>();
  const auto certificate = [&] {
    if (version == 2) in.field<uint16_t>();  // "X.509"
    return in.field<uint32_t>();
  };
  std::vector<std::string_view> keys, trusted;
  StoreEntries entries;
  bool known = version == 1 || version == 2;
  for (auto count = in.number<uint32_t>(); count > 0 && known && in.ok(); --count) {
    const auto kind = in.number<uint32_t>();
    in.field<uint16_t>();   // the alias
    in.number<uint64_t>();  // the date
    known = kind == kJksKeyEntry || kind == kJksTrustedEntry;
    if (kind == kJksTrustedEntry) trusted.push_back(certificate());
    if (kind != kJksKeyEntry) continue;
    keys.push_back(in.field<uint32_t>());
    for (auto chain = in.number<uint32_t>(); chain > 0 && in.ok(); --chain)
      entries.certificates.emplace_back(certificate());
  }
  const std::string_view covered = bytes.substr(0, bytes.size() - in.left());
  const std::string_view digest = in.take(kJksDigestSize);
  if (!in.ok() || !known) return fail(Errc::kCorruption, "is a JKS store that is truncated or corrupt");
  // Like Java, this checks the store only if a password is set.
  if (access.store.text &&
      digest != crypto::sha1(java_password(access.store) + "Mighty Aphrodite" + std::string(covered)))
    return access.store.refused_by("the store");
  entries.certificates.insert(entries.certificates.end(), trusted.begin(), trusted.end());
  if (!access.key) return entries;
  for (const std::string_view wrapped : keys) {
    TRIBUTARY_ASSIGN(std::string key, recover_jks_key(wrapped, *access.key));
    entries.keys.push_back(std::move(key));
  }
  return entries;
}

}  // namespace tributary::transport
