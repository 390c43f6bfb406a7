#include "tributary/ops/rights.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

#include "tributary/client/cluster.h"

namespace tributary::ops {
namespace {

struct NeededRights {
  std::string_view command;  // or its first word
  std::string_view topic, group, cluster, transactional_id = {};
};

constexpr std::string_view kToReport = "DESCRIBE and DESCRIBE_CONFIGS";
constexpr std::string_view kToOperate = "ALTER, ALTER_CONFIGS and DESCRIBE_CONFIGS";

// The first row that fits counts.
constexpr NeededRights kNeededRights[] = {
    {"topic create", "CREATE", "", "CREATE"},
    {"topic list", "DESCRIBE", "", ""},
    {"topic describe", kToReport, "", ""},
    {"topic delete", "DELETE", "", ""},
    {"topic trim-prefix", "DELETE", "", ""},
    {"topic alter-config", "ALTER_CONFIGS", "", ""},
    {"topic add-partitions", "ALTER", "", ""},
    {"topic moves", kToReport, "", kToReport},
    {"topic resend", "READ, WRITE and DESCRIBE_CONFIGS", "", kToOperate},
    {"topic", kToReport, "", "ALTER and DESCRIBE_CONFIGS"},
    {"group list", "", "DESCRIBE", "DESCRIBE"},
    {"group describe", "DESCRIBE", "DESCRIBE", ""},
    {"group seek", "READ", "READ", ""},
    {"group delete", "", "DELETE", ""},
    {"group offset-delete", "READ", "DELETE", ""},
    {"group restore", "READ, CREATE and DELETE", "READ", kToOperate},
    {"txn abort", "READ", "", "ALTER and DESCRIBE_CONFIGS", "WRITE (with --topic DESCRIBE)"},
    {"txn", "READ (for __transaction_state only DESCRIBE)", "", kToReport, "DESCRIBE"},
    {"feature", "", "", "ALTER"},
    {"config list", "DESCRIBE_CONFIGS", "DESCRIBE_CONFIGS", "DESCRIBE_CONFIGS"},
    {"config get", "DESCRIBE_CONFIGS", "DESCRIBE_CONFIGS", "DESCRIBE_CONFIGS"},
    {"config", "ALTER_CONFIGS", "ALTER_CONFIGS", "ALTER_CONFIGS (for tributary.* also ALTER)"},
    {"produce", "WRITE", "", "WRITE on a topic, or IDEMPOTENT_WRITE"},
    {"consume", "READ", "READ", ""},
    {"cluster set-feature", "", "", "ALTER"},
    {"cluster", kToReport, "", kToReport},
    {"broker list", "DESCRIBE", "", kToReport},
    {"broker can-stop", kToReport, "", kToReport},
    {"broker logs", "DESCRIBE", "", "DESCRIBE"},
    {"broker", kToReport, "", kToOperate},
    {"quorum describe", "", "", kToReport},
    {"quorum", "", "", "ALTER"},
    {"link list", "", "", "DESCRIBE_CONFIGS"},
    {"link describe", "", "", "DESCRIBE_CONFIGS"},
    {"link failback", "READ", "", kToOperate, "WRITE"},
    {"link", "READ and DESCRIBE_CONFIGS", "", kToOperate},
    {"replay", "READ and DESCRIBE_CONFIGS", "", kToOperate},
    {"archive", kToReport, "", "DESCRIBE_CONFIGS"},
    {"restore", "CREATE, READ and DESCRIBE_CONFIGS", "READ", kToOperate},
    {"user list", "", "", "DESCRIBE"},
    {"user", "", "", "ALTER"},
    {"acl add", "", "", "ALTER"},
    {"acl remove", "", "", "ALTER"},
    {"acl", "", "", kToReport},
    {"quota list", "", "", "DESCRIBE_CONFIGS"},
    {"quota show", "", "", "DESCRIBE_CONFIGS"},
    {"quota", "", "", "ALTER_CONFIGS and DESCRIBE_CONFIGS"},
};

}  // namespace

bool lacks_a_right(client::Cluster& cluster, int32_t broker, const Error& error) {
  return error.code == Errc::kDenied && cluster.features(broker).has_value();
}

void MissingRights::notice(std::string_view message) {
  using enum wire::ErrorCode;
  const auto names = [&](wire::ErrorCode code) {
    return message.find(error_name(code)) != std::string_view::npos;
  };
  topic_ = topic_ || names(kTopicAuthorizationFailed);
  group_ = group_ || names(kGroupAuthorizationFailed);
  transactional_id_ = transactional_id_ || names(kTransactionalIdAuthorizationFailed);
  cluster_ = cluster_ || names(kClusterAuthorizationFailed);
}

std::string MissingRights::explain(std::string_view command) const {
  const auto* needed = std::ranges::find_if(kNeededRights, [&](const NeededRights& row) {
    return row.command == command || row.command == command.substr(0, command.find(' '));
  });
  if (needed == std::end(kNeededRights)) return {};
  std::vector<std::string> rights;
  if (topic_ && !needed->topic.empty()) rights.push_back(fmt::format("{} on the topic", needed->topic));
  if (group_ && !needed->group.empty()) rights.push_back(fmt::format("{} on the group", needed->group));
  if (cluster_ && !needed->cluster.empty())
    rights.push_back(fmt::format("{} on the cluster", needed->cluster));
  if (transactional_id_ && !needed->transactional_id.empty())
    rights.push_back(fmt::format("{} on the transactional ID", needed->transactional_id));
  if (rights.empty()) return {};
  return fmt::format("'{}' needs {}. An administrator grants permissions with: tributary acl add", command,
                     fmt::join(rights, ", and "));
}

}  // namespace tributary::ops
