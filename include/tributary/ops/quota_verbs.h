// Declares the verbs of `tributary quota`.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "tributary/ops/session.h"

namespace tributary::ops {

// Whom a quota is for.
struct QuotaTarget {
  std::optional<std::string> user, client_id, ip;
  bool default_user = false, default_client_id = false, default_ip = false;
};

struct ListedQuota {
  std::optional<std::string> user, client_id, ip;  // an empty name stands for each one without its own quota
  std::string quota;
  double value = 0;
};
Json to_json(const ListedQuota& quota);

struct QuotaListOptions {};
Result<std::vector<ListedQuota>> quota_list(Session& session, const QuotaListOptions& options);

struct QuotaShowOptions {
  std::string user = "ANONYMOUS", client_id;
};
// Shows the quotas that count for a client, and where each is set.
Result<std::vector<ListedQuota>> quota_show(Session& session, const QuotaShowOptions& options);

struct QuotaChangeOptions {
  QuotaTarget target;
  std::vector<std::string> items;  // key=value for set, keys for unset
  bool dry_run = false;
};
struct QuotaOutcome {
  std::string quota;
  wire::ErrorCode error{};
  std::string message;
};
Json to_json(const QuotaOutcome& outcome);
Result<std::vector<QuotaOutcome>> quota_set(Session& session, const QuotaChangeOptions& options);
Result<std::vector<QuotaOutcome>> quota_unset(Session& session, const QuotaChangeOptions& options);

}  // namespace tributary::ops
