#include "stores.h"

#include <fcntl.h>
#include <sys/stat.h>

#include "certificate.h"
#include "store_formats.h"
#include "tributary/base/clock.h"
#include "tributary/base/descriptor.h"
#include "tributary/base/mutex.h"
#include "tributary/base/text_input.h"
#include "tributary/transport/tls_context.h"

namespace tributary::transport {
namespace {

using config::SecuritySettings;

constexpr off_t kLargestStore = 16 << 20;
constexpr std::string_view kKeyFile = "ssl.keystore.location", kKeyText = "ssl.keystore.key",
                           kChainText = "ssl.keystore.certificate.chain",
                           kTrustFile = "ssl.truststore.location", kTrustText = "ssl.truststore.certificates";
constexpr std::string_view kKeyStorePassword = "ssl.keystore.password", kKeyPassword = "ssl.key.password",
                           kTrustPassword = "ssl.truststore.password";
constexpr std::string_view kSecrets[] = {kKeyText,          kChainText,   kTrustText,
                                         kKeyStorePassword, kKeyPassword, kTrustPassword};

Result<std::string> read_store_file(const std::string& path) {
  const auto failure = [] {
    return fail(Errc::kIo, fmt::format("cannot be read: {}", std::strerror(errno)));
  };
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  struct stat status{};
  if (!file || ::fstat(file.get(), &status) != 0) return failure();
  if (!S_ISREG(status.st_mode)) return fail(Errc::kInvalidArgument, "is not a regular file");
  if (status.st_size > kLargestStore)
    return fail(Errc::kTooLarge, "is larger than 16 MiB, so it is not a key store or trust store");
  std::string bytes(static_cast<size_t>(status.st_size), '\0');
  const ssize_t size = ::read(file.get(), bytes.data(), bytes.size());
  if (size < 0) return failure();
  bytes.resize(static_cast<size_t>(size));
  return bytes;
}

std::string file_key_of(std::string_view key) { return fmt::format("{}_file", key); }

// Returns the file from which a setting was read, or an empty text. A pipe cannot be read again.
std::string secret_file(const SecuritySettings& settings, std::string_view key) {
  std::string path = settings.get(file_key_of(key));
  struct stat status{};
  return !path.empty() && ::stat(path.c_str(), &status) == 0 && !S_ISREG(status.st_mode) ? "" : path;
}

// Returns what the file has now, in the form that the configuration would give it.
Result<std::string> read_secret_file(const std::string& path) {
  constexpr std::string_view kBlanks = " \t\r\n\f\v";
  TRIBUTARY_ASSIGN(const std::string bytes, read_store_file(path));
  TRIBUTARY_ASSIGN(std::string text, decode_file(path, bytes));
  text.erase(text.find_last_not_of(kBlanks) + 1);
  return text.erase(0, text.find_first_not_of(kBlanks));
}

// A file counts also while it is empty. Otherwise the system's authorities would stand in for it.
bool is_given(const SecuritySettings& settings, std::string_view key) {
  return !settings.get(key).empty() || settings.is_set(file_key_of(key));
}

// The decoded content of one setting.
struct Store {
  std::string source;
  std::string title;  // names file and setting
  std::vector<Key> keys;
  std::vector<Certificate> certificates;

  tl::unexpected<Error> fault(std::string_view what) const {
    ERR_clear_error();
    return fail(Errc::kInvalidArgument, fmt::format("{} {}", title, what));
  }
};

// OpenSSL needs milliseconds to decode a key, and a start opens the same stores for each listener and each
// check.
template <typename Owned, auto kDecode, auto kShare>
class Decoded {
 public:
  static Owned of(const std::string& der) {
    static Decoded& all = *new Decoded;  // OpenSSL may end before it would be destroyed
    return all.find(der);
  }

 private:
  Owned find(const std::string& der) {
    constexpr size_t kMostKept = 8;
    const Lock lock(mutex_);
    if (kept_.size() == kMostKept && !kept_.contains(der)) kept_.clear();
    Owned& decoded = kept_[der];
    if (!decoded) decoded = Owned(from_der(kDecode, der));
    return Owned(decoded && kShare(decoded.get()) == 1 ? decoded.get() : nullptr);
  }

  Mutex mutex_;
  std::map<std::string, Owned> kept_ GUARDED_BY(mutex_);
};

Result<Store> fill_store(Store store, const Result<std::string>& bytes, const StoreAccess& access) {
  if (!bytes) return store.fault(bytes.error().message);
  const Result<StoreEntries> entries = decode_store(*bytes, access);
  if (!entries) return store.fault(entries.error().message);
  for (const std::string& der : entries->keys) {
    if (!store.keys.emplace_back(Decoded<Key, d2i_AutoPrivateKey, EVP_PKEY_up_ref>::of(der)))
      return store.fault("has a key that is corrupt or of an unknown kind");
  }
  for (const std::string& der : entries->certificates) {
    if (!store.certificates.emplace_back(Decoded<Certificate, d2i_X509_AUX, X509_up_ref>::of(der)))
      return store.fault("has a corrupt certificate");
  }
  return store;
}

Result<Store> open_store(const SecuritySettings& settings, std::string_view key, const StoreAccess& access) {
  if (const std::string path = secret_file(settings, key); !path.empty()) {
    return fill_store({path, fmt::format("{} ({})", path, settings.name_of(file_key_of(key))), {}, {}},
                      read_secret_file(path), access);
  }
  const std::string value = settings.get(key), name = settings.name_of(key);
  if (!key.ends_with(".location")) return fill_store({name, name, {}, {}}, value, access);
  if (value.find("-----BEGIN") != std::string::npos)
    return fail(Errc::kInvalidArgument, fmt::format("{} has PEM text, but must be the path of a file", name));
  return fill_store({value, fmt::format("{} ({})", value, name), {}, {}}, read_store_file(value), access);
}

Result<Store> open_plain_file(const std::string& path) {
  const Password none{std::nullopt, "none, but remove it with openssl pkey"};
  return fill_store({path, path, {}, {}}, read_store_file(path), {none, none});
}

Result<Password> password_of(const SecuritySettings& settings, std::string_view key) {
  const std::string path = secret_file(settings, key);
  const std::string name = path.empty() ? settings.name_of(key) : settings.name_of(file_key_of(key));
  auto text = path.empty() ? Result<std::string>(settings.get(key)) : read_secret_file(path);
  if (!text) return fail(Errc::kInvalidArgument, fmt::format("{} ({}) {}", path, name, text.error().message));
  return Password{text->empty() ? std::nullopt : std::optional(*std::move(text)), name};
}

// A valid certificate goes before one that is not, and a renewed one before its predecessor.
bool is_better(const X509* one, const X509* other, TimestampMs now) {
  if (time_fault(one, now)) return false;
  return time_fault(other, now) ||
         (X509_subject_name_cmp(one, other) == 0 && X509_issuer_name_cmp(one, other) == 0 &&
          valid_until(one) > valid_until(other));
}

// Returns the first certificate that fits, unless a later one is better. Null if none fits.
template <typename Fits>
Certificate* find_certificate(std::vector<Certificate>& among, TimestampMs now, Fits fits) {
  Certificate* best = nullptr;
  for (Certificate& one : among) {
    if (one && fits(one.get()) && (best == nullptr || is_better(one.get(), best->get(), now))) best = &one;
  }
  ERR_clear_error();
  return best;
}

Status choose_key(Store& keys, Store& chain, Stores& stores) {
  if (keys.keys.empty())
    return keys.fault("has no private key; a key store needs the key and its certificate in one file");
  if (chain.certificates.empty())
    return chain.fault("has no certificate; a key store needs the key and its certificate in one file");
  stores.chain_source = chain.source;
  const TimestampMs now = SystemClock().wall_ms();
  Certificate* next = nullptr;
  Key* chosen = nullptr;
  for (Key& key : keys.keys) {
    Certificate* own = find_certificate(
        chain.certificates, now, [&](X509* one) { return X509_check_private_key(one, key.get()) == 1; });
    if (own == nullptr || (next != nullptr && !is_better(own->get(), next->get(), now))) continue;
    next = own;
    chosen = &key;
  }
  if (chosen == nullptr) {
    return fail(Errc::kInvalidArgument,
                fmt::format("the key in {} does not match its certificate {}; put the key and the "
                            "certificate that was issued for it into {}",
                            keys.source, shown(subject_of(chain.certificates.front().get())), chain.title));
  }
  stores.key = std::move(*chosen);
  while (next != nullptr) {
    X509* last = stores.chain.emplace_back(std::move(*next)).get();
    next = find_certificate(chain.certificates, now, [&](X509* one) {
      return X509_self_signed(last, 0) != 1 && X509_check_issued(one, last) == X509_V_OK;
    });
  }
  return {};
}

// Returns true if the text counts and not the file. If both are set, the one with the longer prefix counts.
Result<bool> uses_text(const SecuritySettings& settings, std::string_view text, std::string_view file) {
  if (!is_given(settings, text) || !is_given(settings, file)) return is_given(settings, text);
  const auto prefix_size = [&](std::string_view key) { return settings.name_of(key).size() - key.size(); };
  if (prefix_size(text) != prefix_size(file)) return prefix_size(text) > prefix_size(file);
  return fail(Errc::kInvalidArgument, fmt::format("{} and {} are both set; remove one of them",
                                                  settings.name_of(text), settings.name_of(file)));
}

Status load_key_store(const SecuritySettings& settings, Stores& stores) {
  StoreAccess access;
  TRIBUTARY_ASSIGN(access.store, password_of(settings, kKeyStorePassword));
  TRIBUTARY_ASSIGN(access.key, password_of(settings, kKeyPassword));
  if (!access.key->text && access.store.text) {
    access.key = {access.store.text,
                  fmt::format("{} ({} is not set)", access.store.setting, access.key->setting)};
  }
  TRIBUTARY_ASSIGN(const bool is_text, uses_text(settings, kKeyText, kKeyFile));
  if (!is_text && !settings.get(kKeyFile).empty()) {
    TRIBUTARY_ASSIGN(Store file, open_store(settings, kKeyFile, access));
    return choose_key(file, file, stores);
  }
  if (is_text != is_given(settings, kChainText)) {
    return fail(Errc::kInvalidArgument,
                fmt::format("{} and {} must be set together", settings.name_of(kKeyText),
                            settings.name_of(kChainText)));
  }
  if (!is_text) return {};
  TRIBUTARY_ASSIGN(Store key, open_store(settings, kKeyText, access));
  TRIBUTARY_ASSIGN(Store chain, open_store(settings, kChainText, {access.store, std::nullopt}));
  return choose_key(key, chain, stores);
}

Status load_trust_store(const SecuritySettings& settings, Stores& stores) {
  TRIBUTARY_ASSIGN(const bool is_text, uses_text(settings, kTrustText, kTrustFile));
  if (!is_text && settings.get(kTrustFile).empty()) return {};
  StoreAccess access;
  TRIBUTARY_ASSIGN(access.store, password_of(settings, kTrustPassword));
  TRIBUTARY_ASSIGN(Store store, open_store(settings, is_text ? kTrustText : kTrustFile, access));
  if (store.certificates.empty()) return store.fault("has no certificate");
  stores.trusted = std::move(store.certificates);
  stores.trust_source = store.source;
  return {};
}

}  // namespace

Result<Stores> load_stores(const SecuritySettings& settings) {
  Stores stores;
  TRIBUTARY_TRY(load_key_store(settings, stores));
  TRIBUTARY_TRY(load_trust_store(settings, stores));
  return stores;
}

Result<Key> read_key(const std::string& path) {
  TRIBUTARY_ASSIGN(Store store, open_plain_file(path));
  if (store.keys.empty()) return store.fault("has no private key");
  return std::move(store.keys.front());
}

Result<Certificate> read_certificate(const std::string& path) {
  TRIBUTARY_ASSIGN(Store store, open_plain_file(path));
  if (store.certificates.empty()) return store.fault("has no certificate");
  return std::move(store.certificates.front());
}

std::vector<std::string> files_of(const SecuritySettings& settings) {
  std::vector<std::string> paths;
  for (const std::string_view key : {kKeyFile, kTrustFile}) paths.push_back(settings.get(key));
  for (const std::string_view key : kSecrets) paths.push_back(secret_file(settings, key));
  std::erase(paths, "");
  return paths;
}

std::string stamp_of_files(const std::vector<std::string>& paths) {
  std::string stamp;
  for (const std::string& path : paths) {
    struct stat file{};
    ::stat(path.c_str(), &file);
    stamp += fmt::format("{} {} {} {}.{};", file.st_dev, file.st_ino, file.st_size, file.st_ctim.tv_sec,
                         file.st_ctim.tv_nsec);
  }
  return stamp;
}

Result<PemStores> read_as_pem(const SecuritySettings& settings) {
  TRIBUTARY_ASSIGN(const Stores stores, load_stores(settings));
  PemStores pem;
  if (stores.key) pem.key = to_pem(stores.key.get());
  for (const Certificate& certificate : stores.chain) pem.chain += to_pem(certificate.get());
  // Plain PEM cannot say for what a certificate is trusted.
  for (const Certificate& certificate : stores.trusted) {
    if (X509_check_trust(certificate.get(), X509_TRUST_SSL_SERVER, 0) != X509_TRUST_REJECTED)
      pem.trusted += to_pem(certificate.get());
  }
  if (pem.trusted.empty() && !stores.trusted.empty())
    return fail(Errc::kInvalidArgument,
                fmt::format("{} trusts no certificate for servers; add the servers' CA certificate",
                            stores.trust_source));
  return pem;
}

}  // namespace tributary::transport
