#include "tributary/control/quotas.h"

#include <arpa/inet.h>

#include "image/kept_records.h"
#include "tributary/security/principal.h"

namespace tributary::control {
namespace {

// An IPv6 address has many spellings.
std::string as_host_text(const std::string& address) {
  std::array<uint8_t, 16> bytes{};
  return ::inet_pton(AF_INET6, address.c_str(), bytes.data()) == 1 ? security::host_text(bytes) : address;
}

}  // namespace

security::QuotaTable read_quotas(const Image& image) {
  security::QuotaTable table;
  for_each_kept<wire::metadata::ClientQuotaRecord>(image, [&](const auto& record) {
    const auto kind = security::parse_quota_key(record.key);
    if (!kind || !(record.value > 0)) return;
    security::QuotaEntity entity;
    for (const auto& part : record.entity) {
      const std::string name(part.entity_name.value_or(""));
      (part.entity_type == "client-id" ? entity.client_id : entity.user) =
          part.entity_type == "ip" ? as_host_text(name) : name;
    }
    table.set(*kind, std::move(entity), record.value);
  });
  return table;
}

bool have_same_quotas(const Image& before, const Image& after) {
  bool same = true;
  KeptRecords::for_each_difference(
      before.kept_records(), after.kept_records(), [&](const auto* was, const auto* is) {
        same = same && (was != nullptr ? was : is)->first.type != wire::metadata::ClientQuotaRecord::kType;
      });
  return same;
}

}  // namespace tributary::control
