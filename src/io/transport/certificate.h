// What a certificate says, and its PEM form.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "openssl.h"
#include "tributary/base/ids.h"

namespace tributary::transport {

// Returns a name as Java writes it by RFC 2253, and so as it stands in rules: CN=Carol,OU=people,O=Example.
std::string name_text(const X509_NAME* name);
std::string subject_of(const X509* certificate);
std::string issuer_of(const X509* certificate);
std::string serial_of(const X509* certificate);  // in hex
// The DNS names, IP addresses, URIs and e-mail addresses.
std::vector<std::string> alternative_names(const X509* certificate);
// Returns the hosts for a message: "a, b", or the subject if there are no alternative names.
std::string shown_hosts(const X509* certificate);
// Makes `parameters` demand a certificate for this DNS name or IP address.
bool demand_host(X509_VERIFY_PARAM* parameters, std::string_view host);
bool names_host(X509* certificate, const std::string& host);

TimestampMs valid_from(const X509* certificate);
TimestampMs valid_until(const X509* certificate);
// Returns "expired on D" or "is not valid before D", or null if the certificate is valid.
std::optional<std::string> time_fault(const X509* certificate, TimestampMs now);

// Quotes and shortens text that a peer may have chosen.
std::string shown(std::string_view text);

std::string to_pem(const X509* certificate);
std::string to_pem(const EVP_PKEY* key);  // PKCS#8, not encrypted

}  // namespace tributary::transport
