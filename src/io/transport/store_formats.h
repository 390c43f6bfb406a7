// Decodes key stores and trust stores: PEM, PKCS7, PKCS12 and JKS. The content tells the format.
#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tributary/base/result.h"

namespace tributary::transport {

struct Password {
  std::optional<std::string> text;
  std::string setting;  // its name, for messages

  // Returns the error if this password does not open `what`.
  tl::unexpected<Error> refused_by(std::string_view what) const;
};

struct StoreAccess {
  Password store;
  std::optional<Password> key;  // null: keys are skipped
};

// In DER, and not encrypted. Those certificates that belong to a key come first, if the format tells.
struct StoreEntries {
  std::vector<std::string> keys;
  std::vector<std::string> certificates;
};

// An error continues a sentence that names the store: "is cut short".
Result<StoreEntries> decode_store(std::string_view bytes, const StoreAccess& access);

// Returns the certificates of a PKCS7 bundle, or null if the bytes are none.
std::optional<std::vector<std::string>> decode_pkcs7(std::string_view der);
Result<StoreEntries> decode_pem(std::string_view text, const StoreAccess& access);
Result<StoreEntries> decode_pkcs12(std::string_view bytes, const StoreAccess& access);
Result<StoreEntries> decode_jks(std::string_view bytes, const StoreAccess& access);

}  // namespace tributary::transport
