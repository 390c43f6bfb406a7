// PKCS12_parse() knows one key and one password, so this file goes through the bags itself.
#include <openssl/pkcs12.h>

#include "openssl.h"
#include "store_formats.h"

namespace tributary::transport {
namespace {

using Bags = STACK_OF(PKCS12_SAFEBAG);
void free_bags(Bags* bags) { sk_PKCS12_SAFEBAG_pop_free(bags, PKCS12_SAFEBAG_free); }
void free_safes(STACK_OF(PKCS7) * safes) { sk_PKCS7_pop_free(safes, PKCS7_free); }

// Returns the first result of open(password, length) that is not null. The format has two forms of the empty
// password.
template <typename Open>
auto with_password(const Password& password, Open open) {
  const std::string text = password.text.value_or("");
  auto result = open(text.c_str(), static_cast<int>(text.size()));
  return result || !text.empty() ? result : open(nullptr, 0);
}

Status add_bag(const PKCS12_SAFEBAG* bag, const StoreAccess& access, StoreEntries& entries) {
  const int kind = PKCS12_SAFEBAG_get_nid(bag);
  if (kind == NID_certBag && PKCS12_SAFEBAG_get_bag_nid(bag) == NID_x509Certificate) {
    const Certificate certificate(PKCS12_SAFEBAG_get1_cert(bag));
    if (!certificate) return fail(Errc::kCorruption, "has a corrupt certificate");
    entries.certificates.push_back(to_der(i2d_X509, certificate.get()));
  } else if (kind == NID_keyBag && access.key) {
    entries.keys.push_back(to_der(i2d_PKCS8_PRIV_KEY_INFO, PKCS12_SAFEBAG_get0_p8inf(bag)));
  } else if (kind == NID_pkcs8ShroudedKeyBag && access.key) {
    const auto decrypt = [&](const char* text, int size) { return PKCS12_decrypt_skey(bag, text, size); };
    Owned<PKCS8_PRIV_KEY_INFO, PKCS8_PRIV_KEY_INFO_free> key(with_password(*access.key, decrypt));
    // keytool ignores -keypass for this format.
    if (!key) key.reset(with_password(access.store, decrypt));
    if (!key) return access.key->refused_by("its key");
    entries.keys.push_back(to_der(i2d_PKCS8_PRIV_KEY_INFO, key.get()));
  }
  return {};
}

Status add_safe(PKCS7* safe, const StoreAccess& access, StoreEntries& entries) {
  Owned<Bags, free_bags> bags;
  if (OBJ_obj2nid(safe->type) == NID_pkcs7_encrypted) {
    bags.reset(with_password(
        access.store, [&](const char* text, int size) { return PKCS12_unpack_p7encdata(safe, text, size); }));
    if (!bags) return access.store.refused_by("the store");
  } else {
    bags.reset(PKCS12_unpack_p7data(safe));
    if (!bags) return fail(Errc::kCorruption, "is a corrupt PKCS12 store");
  }
  for (int i = 0; i < sk_PKCS12_SAFEBAG_num(bags.get()); ++i)
    TRIBUTARY_TRY(add_bag(sk_PKCS12_SAFEBAG_value(bags.get(), i), access, entries));
  return {};
}

}  // namespace

Result<StoreEntries> decode_pkcs12(std::string_view bytes, const StoreAccess& access) {
  const Owned<PKCS12, PKCS12_free> store(from_der(d2i_PKCS12, bytes));
  if (!store) return fail(Errc::kCorruption, "is truncated, or is neither PEM nor PKCS12 nor JKS");
  const auto verify = [&](const char* text, int size) { return PKCS12_verify_mac(store.get(), text, size); };
  // Like Java, this reads what is not encrypted if no password is set.
  if (access.store.text && PKCS12_mac_present(store.get()) == 1 && with_password(access.store, verify) != 1)
    return access.store.refused_by("the store");
  const Owned<STACK_OF(PKCS7), free_safes> safes(PKCS12_unpack_authsafes(store.get()));
  if (!safes) return fail(Errc::kCorruption, "is a corrupt PKCS12 store");
  StoreEntries entries;
  for (int i = 0; i < sk_PKCS7_num(safes.get()); ++i)
    TRIBUTARY_TRY(add_safe(sk_PKCS7_value(safes.get(), i), access, entries));
  return entries;
}

}  // namespace tributary::transport
