// A store may hold any bytes: it gives entries or an error, never a crash. PKCS12 is left to OpenSSL, whose
// key derivation takes as long as the input says.
#include "io/transport/certificate.h"
#include "io/transport/store_formats.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  using namespace tributary::transport;
  const std::string_view bytes = as_text({data, size});
  const StoreAccess access{{}, Password{"key-secret", "ssl.key.password"}};
  for (const auto& entries : {decode_jks(bytes, access), decode_pem(bytes, access)}) {
    for (const std::string& der : entries.value_or(StoreEntries{}).certificates) {
      if (const Certificate certificate{from_der(d2i_X509, der)}) shown_hosts(certificate.get());
    }
  }
  if (const Owned<X509_NAME, X509_NAME_free> name{from_der(d2i_X509_NAME, bytes)})
    shown(name_text(name.get()));
  ERR_clear_error();
  return 0;
}
