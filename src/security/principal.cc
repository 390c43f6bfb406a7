#include "tributary/security/principal.h"

namespace tributary::security {

Principal Principal::of_user(std::string_view name, bool by_token) {
  return {fmt::format("User:{}", name), by_token};
}

std::string_view Principal::name() const { return std::string_view(text).substr(text.find(':') + 1); }

std::string host_text(ByteView address) {
  if (address.size() == 4) return fmt::format("{}.{}.{}.{}", address[0], address[1], address[2], address[3]);
  if (address.size() != 16) return "";
  std::array<uint16_t, 8> groups{};
  for (size_t i = 0; i < groups.size(); ++i) groups[i] = load_be<uint16_t>(address.data() + 2 * i);
  return fmt::format("{:x}", fmt::join(groups, ":"));
}

}  // namespace tributary::security
