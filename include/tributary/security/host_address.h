// The host of an access rule.
#pragma once
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace tributary::security {

// Brokers compare hosts as text, so an address must be written as they write it. Returns null unless `host`
// is an IP address, a network or *.
std::optional<std::string> address_text(const std::string& host);

// An IP address or a network (KIP-1276) as a text with a character for each bit that counts. The text of a
// network is a prefix of the texts of all that it contains. Each has a slash, unlike any address.
class HostBits {
 public:
  explicit HostBits(std::string_view host);
  std::string_view text() const { return {text_.data(), size_}; }  // empty if the host is neither

 private:
  std::array<char, 2 + 128> text_{};
  size_t size_ = 0;
};

// Such as 10.1.0.0/16. The bits behind the prefix need not be zero.
bool is_network(std::string_view host);
// Returns whether a rule with the host `of_rule` is about `host`, which may be a network itself.
bool covers_host(std::string_view of_rule, std::string_view host);

}  // namespace tributary::security
