#include "certificate.h"

#include <arpa/inet.h>

#include "tributary/base/endpoint.h"
#include "tributary/base/hex.h"
#include "tributary/base/time_text.h"

namespace tributary::transport {
namespace {

constexpr size_t kLongestShown = 256;
constexpr unsigned kHostFlags = X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS;

constexpr std::pair<int, std::string_view> kKeywords[] = {{NID_commonName, "CN"},
                                                          {NID_localityName, "L"},
                                                          {NID_stateOrProvinceName, "ST"},
                                                          {NID_organizationName, "O"},
                                                          {NID_organizationalUnitName, "OU"},
                                                          {NID_countryName, "C"},
                                                          {NID_streetAddress, "STREET"},
                                                          {NID_domainComponent, "DC"},
                                                          {NID_userId, "UID"}};
constexpr int kTextTypes[] = {V_ASN1_PRINTABLESTRING, V_ASN1_UTF8STRING, V_ASN1_T61STRING,
                              V_ASN1_IA5STRING,       V_ASN1_BMPSTRING,  V_ASN1_GENERALSTRING};

std::string escaped_value(std::string_view value) {
  const size_t first = value.find_first_not_of(" \r"), last = value.find_last_not_of(" \r");
  std::string text;
  for (size_t i = 0; i < value.size(); ++i) {
    if (value[i] == '\0') {
      text += "\\00";
      continue;
    }
    if (i < first || i > last || std::string_view(",=+<>#;\"\\").find(value[i]) != std::string_view::npos)
      text += '\\';
    text += value[i];
  }
  return text;
}

std::optional<std::string> utf8_of(const ASN1_STRING* value) {
  if (std::ranges::count(kTextTypes, ASN1_STRING_type(value)) == 0) return std::nullopt;
  uint8_t* bytes = nullptr;
  const int size = ASN1_STRING_to_UTF8(&bytes, value);
  if (size < 0) return std::nullopt;
  std::string text(as_text({bytes, static_cast<size_t>(size)}));
  OPENSSL_free(bytes);
  return text;
}

std::string attribute_text(const X509_NAME_ENTRY* entry) {
  const ASN1_OBJECT* type = X509_NAME_ENTRY_get_object(entry);
  const ASN1_STRING* value = X509_NAME_ENTRY_get_data(entry);
  const auto* keyword =
      std::ranges::find(kKeywords, OBJ_obj2nid(type), [](const auto& k) { return k.first; });
  std::string name;
  if (keyword != std::end(kKeywords)) {
    name = keyword->second;
    if (const auto text = utf8_of(value)) return name + "=" + escaped_value(*text);
  } else {
    name.resize(static_cast<size_t>(std::max(0, OBJ_obj2txt(nullptr, 0, type, 1))));
    OBJ_obj2txt(name.data(), static_cast<int>(name.size() + 1), type, 1);
  }
  return name + "=#" + to_hex(to_der(i2d_ASN1_PRINTABLE, value));
}

std::string address_text(std::string_view bytes) {
  char text[INET6_ADDRSTRLEN] = {};
  if (bytes.size() != 4 && bytes.size() != 16) return to_hex(bytes);
  inet_ntop(bytes.size() == 4 ? AF_INET : AF_INET6, bytes.data(), text, sizeof text);
  return text;
}

TimestampMs time_of(const ASN1_TIME* time) {
  std::tm parts{};
  return ASN1_TIME_to_tm(time, &parts) == 1 ? TimestampMs{timegm(&parts)} * 1000 : 0;
}

std::string_view without_root_dot(std::string_view host) {
  return host.ends_with('.') ? host.substr(0, host.size() - 1) : host;
}

template <typename Write>
std::string written_text(Write write) {
  const Bio out(BIO_new(BIO_s_mem()));
  write(out.get());
  char* text = nullptr;
  const long size = BIO_ctrl(out.get(), BIO_CTRL_INFO, 0, static_cast<void*>(&text));
  return {text, static_cast<size_t>(size)};
}

}  // namespace

std::string name_text(const X509_NAME* name) {
  std::vector<std::string> parts;
  for (int i = 0, part = -1; i < X509_NAME_entry_count(name); ++i) {
    const X509_NAME_ENTRY* entry = X509_NAME_get_entry(name, i);
    if (std::exchange(part, X509_NAME_ENTRY_set(entry)) == X509_NAME_ENTRY_set(entry)) {
      parts.back() += "+" + attribute_text(entry);
    } else {
      parts.push_back(attribute_text(entry));
    }
  }
  return fmt::format("{}", fmt::join(parts.rbegin(), parts.rend(), ","));
}

std::string subject_of(const X509* certificate) { return name_text(X509_get_subject_name(certificate)); }
std::string issuer_of(const X509* certificate) { return name_text(X509_get_issuer_name(certificate)); }
std::string serial_of(const X509* certificate) {
  return to_hex(text_of(X509_get0_serialNumber(certificate)));
}

std::vector<std::string> alternative_names(const X509* certificate) {
  const Owned<GENERAL_NAMES, GENERAL_NAMES_free> all(
      static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr)));
  std::vector<std::string> names;
  for (int i = 0; i < sk_GENERAL_NAME_num(all.get()); ++i) {
    const GENERAL_NAME* name = sk_GENERAL_NAME_value(all.get(), i);
    if (name->type == GEN_IPADD) names.push_back(address_text(text_of(name->d.iPAddress)));
    if (name->type == GEN_DNS || name->type == GEN_URI || name->type == GEN_EMAIL)
      names.emplace_back(text_of(name->d.ia5));
  }
  return names;
}

std::string shown_hosts(const X509* certificate) {
  const std::vector<std::string> names = alternative_names(certificate);
  if (names.empty()) return "only its subject " + shown(subject_of(certificate));
  const std::string quoted = shown(fmt::format("{}", fmt::join(names, ", ")));
  return quoted.substr(1, quoted.size() - 2);
}

bool demand_host(X509_VERIFY_PARAM* parameters, std::string_view host) {
  const std::string name(without_root_dot(host));
  // OpenSSL would take these for "any host" and "any host in this domain".
  if (name.empty() || name.starts_with('.')) return false;
  if (is_address(name)) return X509_VERIFY_PARAM_set1_ip_asc(parameters, name.c_str()) == 1;
  X509_VERIFY_PARAM_set_hostflags(parameters, kHostFlags);
  return X509_VERIFY_PARAM_set1_host(parameters, name.data(), name.size()) == 1;
}

bool names_host(X509* certificate, const std::string& host) {
  if (is_address(host)) return X509_check_ip_asc(certificate, host.c_str(), 0) == 1;
  const std::string name(without_root_dot(host));
  return X509_check_host(certificate, name.c_str(), name.size(), kHostFlags, nullptr) == 1;
}

TimestampMs valid_from(const X509* certificate) { return time_of(X509_get0_notBefore(certificate)); }
TimestampMs valid_until(const X509* certificate) { return time_of(X509_get0_notAfter(certificate)); }

std::optional<std::string> time_fault(const X509* certificate, TimestampMs now) {
  if (now >= valid_until(certificate)) return "expired on " + to_rfc3339(valid_until(certificate));
  if (now < valid_from(certificate)) return "is not valid before " + to_rfc3339(valid_from(certificate));
  return std::nullopt;
}

std::string shown(std::string_view text) {
  if (text.size() <= kLongestShown) return fmt::format("{:?}", text);
  return fmt::format("{:?}", std::string(text.substr(0, kLongestShown)) + "...");
}

std::string to_pem(const X509* certificate) {
  return written_text([&](BIO* out) { PEM_write_bio_X509(out, certificate); });
}

std::string to_pem(const EVP_PKEY* key) {
  return written_text(
      [&](BIO* out) { PEM_write_bio_PrivateKey(out, key, nullptr, nullptr, 0, nullptr, nullptr); });
}

}  // namespace tributary::transport
