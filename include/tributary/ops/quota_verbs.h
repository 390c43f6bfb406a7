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

struct QuotaListOptions {};
Status quota_list(Session& session, const QuotaListOptions& options);

struct QuotaShowOptions {
  std::string user = "ANONYMOUS", client_id;
};
// Shows the quotas that count for a client, and where each is set.
Status quota_show(Session& session, const QuotaShowOptions& options);

struct QuotaChangeOptions {
  QuotaTarget target;
  std::vector<std::string> items;  // key=value for set, keys for unset
  bool dry_run = false;
};
Status quota_set(Session& session, const QuotaChangeOptions& options);
Status quota_unset(Session& session, const QuotaChangeOptions& options);

}  // namespace tributary::ops
