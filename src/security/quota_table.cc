#include "tributary/security/quota_table.h"

namespace tributary::security {

std::optional<QuotaKind> parse_quota_key(std::string_view key) {
  const auto* found = std::ranges::find(kQuotaKeys, key);
  if (found == kQuotaKeys.end()) return std::nullopt;
  return static_cast<QuotaKind>(found - kQuotaKeys.begin());
}

void QuotaTable::set(QuotaKind kind, QuotaEntity entity, double value) {
  by_kind_[static_cast<size_t>(kind)][std::move(entity)] = value;
}

bool QuotaTable::empty() const {
  return std::ranges::all_of(by_kind_, [](const auto& quotas) { return quotas.empty(); });
}

// For each part, the name goes before the default, and that before an entity without this part.
std::optional<QuotaTable::Match> QuotaTable::find(QuotaKind kind, std::string_view user,
                                                  std::string_view client_id) const {
  const auto& quotas = by_kind_[static_cast<size_t>(kind)];
  if (quotas.empty()) return std::nullopt;
  using Part = std::optional<std::string>;
  const std::array<Part, 3> users{std::string(user), "", std::nullopt};
  const std::array<Part, 3> clients{std::string(client_id), "", std::nullopt};
  for (const Part& of_user : users) {
    for (const Part& of_client : clients) {
      const auto found = quotas.find({of_user, of_client});
      if (found == quotas.end()) continue;
      return Match{
          found->second, found->first, {kind, of_user ? users[0] : Part(), of_client ? clients[0] : Part()}};
    }
  }
  return std::nullopt;
}

}  // namespace tributary::security
