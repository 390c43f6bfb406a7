// The table of the APIs that this broker serves. ApiVersions, dispatch, metrics and docs are derived from it.
// Its rows are in api/api_table.cc.
#pragma once
#include <array>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>

#include "tributary/security/rule.h"
#include "tributary/wire/api_key.h"

namespace tributary::broker {

class Request;

// What a caller needs for an API. It has no default, so a row without one does not compile.
class Requirement {
 public:
  static constexpr Requirement nothing() { return {{}, {}, "nothing"}; }
  // Checked before the handler runs. `alternative` does as well.
  static constexpr Requirement on_cluster(security::AclOperation operation,
                                          security::AclOperation alternative = {}) {
    return {operation, alternative, {}};
  }
  // It depends on what the request names. `rights` is for the manual.
  static constexpr Requirement by_handler(std::string_view rights) { return {{}, {}, rights}; }

  security::AclOperation operation;  // kUnknown: none for the request as a whole
  security::AclOperation alternative;
  std::string_view text;

 private:
  constexpr Requirement(security::AclOperation first, security::AclOperation second, std::string_view rights)
      : operation(first), alternative(second), text(rights) {}
};

struct Api {
  wire::ApiKey key;
  int16_t min_version;
  int16_t max_version;
  int16_t advertised_min;                            // lower than min_version only for Produce (KAFKA-18659)
  void (*handle)(std::shared_ptr<Request> request);  // null: the request is forwarded unread
  Requirement needs;
  size_t index;              // place in the table, for metrics
  bool in_clusters = false;  // a single node does not serve it
  bool forwarded = false;    // the cluster's controller answers it, whichever broker gets it
  bool audited = false;      // the broker makes changes itself, and they go to the audit log
  bool pipelined = false;  // a connection's requests of this API run concurrently; others wait for each other
};

class ApiTable {
 public:
  explicit constexpr ApiTable(std::span<const Api> rows) : rows_(rows) {
    by_key_.fill(-1);
    for (size_t i = 0; i < rows.size(); ++i)
      by_key_[static_cast<size_t>(rows[i].key)] = static_cast<int8_t>(i);
  }
  constexpr std::span<const Api> rows() const { return rows_; }
  // Returns null if the API is not served.
  constexpr const Api* find(int16_t key) const {
    if (key < 0 || static_cast<size_t>(key) >= by_key_.size()) return nullptr;
    const int8_t at = by_key_[static_cast<size_t>(key)];
    return at < 0 ? nullptr : &rows_[static_cast<size_t>(at)];
  }

 private:
  std::span<const Api> rows_;
  std::array<int8_t, 128> by_key_{};
};

}  // namespace tributary::broker
