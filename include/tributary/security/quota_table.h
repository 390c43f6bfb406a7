// The quotas that are set, and which of them counts for a client (KIP-55). Immutable once it is shared.
#pragma once
#include <array>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace tributary::security {

enum class QuotaKind : uint8_t { kProduce, kFetch, kRequestTime, kMutations, kConnections };
// Kafka's keys, in the order of QuotaKind.
inline constexpr std::array<std::string_view, 5> kQuotaKeys = {
    "producer_byte_rate", "consumer_byte_rate", "request_percentage", "controller_mutation_rate",
    "connection_creation_rate"};
std::optional<QuotaKind> parse_quota_key(std::string_view key);

// Whom a quota is set for. A part that is null is not named. An empty one is the default, which stands for
// every name that has no quota of its own. The quota of an address has the address as its `user`.
struct QuotaEntity {
  std::optional<std::string> user;
  std::optional<std::string> client_id;
  auto operator<=>(const QuotaEntity&) const = default;
};

// Who shares a quota. A part that is null may be anything.
struct QuotaGroup {
  QuotaKind kind;
  std::optional<std::string> user;
  std::optional<std::string> client_id;
  auto operator<=>(const QuotaGroup&) const = default;
};

class QuotaTable {
 public:
  struct Match {
    double value;
    QuotaEntity set_for;
    QuotaGroup group;
  };

  void set(QuotaKind kind, QuotaEntity entity, double value);
  bool empty() const;
  // `user` is a principal's name without its type.
  std::optional<Match> find(QuotaKind kind, std::string_view user, std::string_view client_id) const;
  bool operator==(const QuotaTable&) const = default;

 private:
  std::array<std::map<QuotaEntity, double>, kQuotaKeys.size()> by_kind_;
};

}  // namespace tributary::security
