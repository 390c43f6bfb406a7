// OpenSSL's own reader needs line ends, which a value in a properties file has lost.
#include <openssl/pkcs12.h>

#include "openssl.h"
#include "store_formats.h"
#include "tributary/base/text.h"

namespace tributary::transport {
namespace {

constexpr std::string_view kPemBegin = "-----BEGIN ", kPemDashes = "-----", kPemBlanks = " \t\r\n\f";

struct PemBlock {
  std::string_view label;
  std::string_view cipher;  // of a key that is encrypted in OpenSSL's old way: AES-128-CBC,IV
  std::string der;
};

std::string_view next_word(std::string_view& text) {
  text.remove_prefix(std::min(text.size(), text.find_first_not_of(kPemBlanks)));
  const std::string_view word = text.substr(0, text.find_first_of(kPemBlanks));
  text.remove_prefix(word.size());
  return word;
}

// `text` begins behind kPemBegin.
Result<PemBlock> take_block(std::string_view& text) {
  PemBlock block;
  block.label = text.substr(0, text.find(kPemDashes));
  const std::string end = fmt::format("-----END {}-----", block.label);
  text.remove_prefix(std::min(text.size(), block.label.size() + kPemDashes.size()));
  const size_t size = text.find(kPemDashes);
  if (size == std::string_view::npos || !text.substr(size).starts_with(end))
    return fail(Errc::kCorruption, "is truncated: a BEGIN line has no END line");
  std::string_view body = text.substr(0, size);
  text.remove_prefix(size + end.size());
  std::string base64;
  for (std::string_view word; !(word = next_word(body)).empty();) {
    if (word == "DEK-Info:") {
      block.cipher = next_word(body);
    } else if (word == "Proc-Type:") {
      next_word(body);
    } else {
      base64 += word;
    }
  }
  auto der = from_base64(base64);
  if (!der || der->empty())
    return fail(Errc::kCorruption, "is corrupt: the text between BEGIN and END is not Base64");
  block.der = *std::move(der);
  return block;
}

int give_password(char* out, int room, int, void* password) {
  return static_cast<int>(static_cast<const std::string*>(password)->copy(out, static_cast<size_t>(room)));
}

Result<std::string> decrypt_old_key(PemBlock block, const Password& password) {
  std::string header = fmt::format("Proc-Type: 4,ENCRYPTED\nDEK-Info: {}\n", block.cipher);
  std::string secret = password.text.value_or("");
  EVP_CIPHER_INFO cipher{};
  auto size = static_cast<long>(block.der.size());
  if (PEM_get_EVP_CIPHER_INFO(header.data(), &cipher) != 1)
    return fail(Errc::kUnsupported, "has a key with an unknown cipher; convert it with openssl pkey");
  if (PEM_do_header(&cipher, mutable_bytes(as_bytes(block.der)).data(), &size, give_password, &secret) != 1)
    return password.refused_by("its key");
  block.der.resize(static_cast<size_t>(size));
  if (!Key(from_der(d2i_AutoPrivateKey, block.der))) return password.refused_by("its key");
  return std::move(block.der);
}

Result<std::string> key_of_block(PemBlock block, const Password& password) {
  if (!block.cipher.empty()) return decrypt_old_key(std::move(block), password);
  if (block.label != "ENCRYPTED PRIVATE KEY") return std::move(block.der);
  const Owned<X509_SIG, X509_SIG_free> encrypted(from_der(d2i_X509_SIG, block.der));
  if (!encrypted) return fail(Errc::kCorruption, "has a corrupt key");
  const std::string secret = password.text.value_or("");
  const Owned<PKCS8_PRIV_KEY_INFO, PKCS8_PRIV_KEY_INFO_free> key(
      PKCS8_decrypt(encrypted.get(), secret.c_str(), static_cast<int>(secret.size())));
  if (!key) return password.refused_by("its key");
  return to_der(i2d_PKCS8_PRIV_KEY_INFO, key.get());
}

// Returns true if the last line is the first part of a BEGIN line.
bool ends_in_begin_line(std::string_view rest) {
  const std::string_view line = rest.substr(rest.find_last_of('\n') + 1);
  return !line.empty() && kPemBegin.starts_with(line);
}

}  // namespace

Result<StoreEntries> decode_pem(std::string_view text, const StoreAccess& access) {
  StoreEntries entries;
  for (size_t at = 0; (at = text.find(kPemBegin)) != std::string_view::npos;) {
    text.remove_prefix(at + kPemBegin.size());
    TRIBUTARY_ASSIGN(PemBlock block, take_block(text));
    const bool is_bundle =
        block.label == "PKCS7" || block.label == "CMS" || block.label == "PKCS #7 SIGNED DATA";
    if (is_bundle || block.label == "CERTIFICATE" || block.label == "X509 CERTIFICATE" ||
        block.label == "TRUSTED CERTIFICATE") {
      // Windows calls a bundle CERTIFICATE, too.
      const auto bundle = decode_pkcs7(block.der);
      if (is_bundle && !bundle) return fail(Errc::kCorruption, "has a corrupt PKCS7 block");
      std::ranges::move(bundle.value_or(std::vector{block.der}), std::back_inserter(entries.certificates));
    } else if (block.label.ends_with("PRIVATE KEY") && access.key) {
      TRIBUTARY_ASSIGN(std::string key, key_of_block(std::move(block), *access.key));
      entries.keys.push_back(std::move(key));
    }
  }
  if (ends_in_begin_line(text)) return fail(Errc::kCorruption, "is truncated in a BEGIN line");
  return entries;
}

}  // namespace tributary::transport
