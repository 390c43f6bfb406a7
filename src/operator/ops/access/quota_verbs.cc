#include "tributary/ops/quota_verbs.h"

#include "tributary/base/parse_number.h"
#include "tributary/client/kafka_error.h"
#include "tributary/config/units.h"
#include "tributary/security/quota_table.h"
#include "tributary/wire/messages/alter_client_quotas.h"
#include "tributary/wire/messages/describe_client_quotas.h"

namespace tributary::ops {
namespace {

using security::QuotaEntity;
using security::QuotaKind;
using QuotaOperations = std::vector<wire::AlterClientQuotasRequest::OpData>;

struct StoredQuota {
  QuotaEntity entity;
  QuotaKind kind;
  double value;
  auto operator<=>(const StoredQuota&) const = default;
};

std::string_view quota_key(QuotaKind kind) { return security::kQuotaKeys[static_cast<size_t>(kind)]; }

Result<std::vector<StoredQuota>> read_stored_quotas(Session& session) {
  TRIBUTARY_ASSIGN(const auto answer, session.cluster().ask<wire::DescribeClientQuotasResponse>(
                                          kAnyBroker, wire::DescribeClientQuotasRequest{}));
  if (answer->error_code != wire::ErrorCode::kNone)
    return fail(Errc::kDenied, fmt::format("cannot list the quotas: {}",
                                           describe(answer->error_code, answer->error_message.value_or(""))));
  std::vector<StoredQuota> quotas;
  if (!answer->entries) return quotas;
  for (const auto& entry : *answer->entries) {
    QuotaEntity entity;
    for (const auto& part : entry.entity)
      (part.entity_type == "client-id" ? entity.client_id : entity.user) = part.entity_name.value_or("");
    for (const auto& one : entry.values) {
      if (const auto kind = security::parse_quota_key(one.key)) quotas.push_back({entity, *kind, one.value});
    }
  }
  std::ranges::sort(quotas, [](const auto& one, const auto& other) { return one < other; });
  return quotas;
}

std::vector<ListedQuota> list_quotas(Report& report, const std::vector<StoredQuota>& quotas) {
  std::vector<ListedQuota> listed;
  for (const auto& [entity, kind, value] : quotas) {
    const auto ip = kind == QuotaKind::kConnections ? entity.user : std::nullopt;
    listed.push_back(
        {ip ? std::nullopt : entity.user, entity.client_id, ip, std::string(quota_key(kind)), value});
  }
  if (quotas.empty()) report.footnote("there are no such quotas");
  return listed;
}

Result<QuotaKind> parse_quota_kind(std::string_view key) {
  if (const auto kind = security::parse_quota_key(key)) return *kind;
  return fail(Errc::kInvalidArgument,
              fmt::format("there is no quota '{}'; use {}", key, fmt::join(security::kQuotaKeys, ", ")));
}

Result<double> parse_quota_value(QuotaKind kind, std::string_view text) {
  const bool is_bytes = kind == QuotaKind::kProduce || kind == QuotaKind::kFetch;
  const auto bytes = is_bytes ? config::parse_with_unit(text, config::Unit::kBytesPerSecond) : std::nullopt;
  const double value = bytes ? static_cast<double>(*bytes) : parse_number<double>(text).value_or(0);
  if (value > 0 && std::isfinite(value)) return value;
  return fail(Errc::kInvalidArgument,
              fmt::format("{} must be {} above 0, not '{}'", quota_key(kind),
                          is_bytes ? "bytes per second, such as 10MB," : "a number", text));
}

// A rule's principal has a type, but a quota's user has none. With the type, the quota would limit nobody.
Status check_quota_user(std::string_view user) {
  if (user == "*" || user == "<default>")
    return fail(Errc::kInvalidArgument, "for all users, use --each-user");
  if (!user.starts_with("User:")) return {};
  return fail(Errc::kInvalidArgument,
              fmt::format("write the user without its type: --for-user {}", user.substr(5)));
}

std::string quota_text(QuotaKind kind, double value) {
  const bool is_bytes = (kind == QuotaKind::kProduce || kind == QuotaKind::kFetch) && value < 1e18;
  if (!is_bytes) return fmt::to_string(value);
  return fmt::format("{} ({})", value,
                     config::with_unit(static_cast<int64_t>(value), config::Unit::kBytesPerSecond));
}

void note_old_and_new_quotas(Session& session, const QuotaTarget& target, const QuotaOperations& operations) {
  const auto name = [](const std::optional<std::string>& given, bool is_default) {
    return is_default ? std::optional<std::string>("") : given;
  };
  const bool is_address = target.ip || target.default_ip;
  QuotaEntity entity;
  entity.user = is_address ? name(target.ip, target.default_ip) : name(target.user, target.default_user);
  entity.client_id = name(target.client_id, target.default_client_id);
  const auto stored = read_stored_quotas(session);
  for (const auto& operation : operations) {
    const QuotaKind kind = security::parse_quota_key(operation.key).value_or(QuotaKind::kProduce);
    std::string before = stored ? "not set" : "an unknown value";
    for (const StoredQuota& one : stored.value_or(std::vector<StoredQuota>())) {
      if (one.entity == entity && one.kind == kind) before = quota_text(kind, one.value);
    }
    const std::string after = operation.remove ? "not set" : quota_text(kind, operation.value);
    session.report.footnote(before == after
                                ? fmt::format("{} would stay {}", operation.key, before)
                                : fmt::format("{} would change from {} to {}", operation.key, before, after));
  }
}

Result<std::vector<QuotaOutcome>> change_quotas(Session& session, const QuotaChangeOptions& options,
                                                QuotaOperations operations) {
  const QuotaTarget& target = options.target;
  TRIBUTARY_TRY(check_quota_user(target.user.value_or("")));
  if (operations.empty()) return fail(Errc::kInvalidArgument, "nothing to change; specify a quota");
  for (const auto& operation : operations) {
    if (std::ranges::count(operations, operation.key, &QuotaOperations::value_type::key) > 1)
      return fail(Errc::kInvalidArgument,
                  fmt::format("{} is given more than once; give it once", operation.key));
  }
  if ((target.user && target.default_user) || (target.client_id && target.default_client_id) ||
      (target.ip && target.default_ip))
    return fail(Errc::kInvalidArgument,
                "a quota applies either to one name or to each name (the default), not to both");
  wire::AlterClientQuotasRequest request;
  request.validate_only = options.dry_run;
  auto& entry = request.entries.emplace_back();
  entry.ops = std::move(operations);
  const auto add = [&](std::string_view type, const std::optional<std::string>& name, bool is_default) {
    if (name || is_default)
      entry.entity.push_back({type, name ? std::optional<std::string_view>(*name) : std::nullopt, {}});
  };
  add("user", target.user, target.default_user);
  add("client-id", target.client_id, target.default_client_id);
  add("ip", target.ip, target.default_ip);
  const auto code_of = [](const auto& response) {
    return response.entries.empty() ? wire::ErrorCode::kUnknownServerError
                                    : response.entries.front().error_code;
  };
  TRIBUTARY_ASSIGN(const auto answer,
                   session.cluster().ask_controller<wire::AlterClientQuotasResponse>(request, code_of));
  const wire::ErrorCode code = code_of(*answer);
  const std::string_view message =
      answer->entries.empty() ? "" : answer->entries.front().error_message.value_or("");
  if (code != wire::ErrorCode::kNone) session.report.failure("quota", code, message);
  if (code == wire::ErrorCode::kNone && options.dry_run) note_old_and_new_quotas(session, target, entry.ops);
  std::vector<QuotaOutcome> outcomes;
  outcomes.reserve(entry.ops.size());
  for (const auto& operation : entry.ops)
    outcomes.push_back({std::string(operation.key), code, std::string(message)});
  return outcomes;
}

}  // namespace

Json to_json(const ListedQuota& quota) {
  return {{"user", or_null(quota.user)},
          {"client_id", or_null(quota.client_id)},
          {"ip", or_null(quota.ip)},
          {"quota", quota.quota},
          {"value", quota.value}};
}

Json to_json(const QuotaOutcome& outcome) {
  Json json = {{"quota", outcome.quota}};
  put_error(json, outcome.error, outcome.message);
  return json;
}

Result<std::vector<ListedQuota>> quota_list(Session& session, const QuotaListOptions&) {
  TRIBUTARY_ASSIGN(const auto quotas, read_stored_quotas(session));
  return list_quotas(session.report, quotas);
}

Result<std::vector<ListedQuota>> quota_show(Session& session, const QuotaShowOptions& options) {
  TRIBUTARY_TRY(check_quota_user(options.user));
  TRIBUTARY_ASSIGN(const auto quotas, read_stored_quotas(session));
  security::QuotaTable table;
  for (const auto& [entity, kind, value] : quotas) table.set(kind, entity, value);
  std::vector<StoredQuota> counting;
  for (const QuotaKind kind :
       {QuotaKind::kProduce, QuotaKind::kFetch, QuotaKind::kRequestTime, QuotaKind::kMutations}) {
    if (const auto match = table.find(kind, options.user, options.client_id))
      counting.push_back({match->set_for, kind, match->value});
  }
  const auto is_default = [](const StoredQuota& quota) {
    return quota.entity.user.value_or("").empty() && quota.entity.client_id.value_or("").empty();
  };
  if (std::ranges::any_of(counting, is_default))
    session.report.footnote("default quotas do not apply to the inter-broker user");
  return list_quotas(session.report, counting);
}

Result<std::vector<QuotaOutcome>> quota_set(Session& session, const QuotaChangeOptions& options) {
  QuotaOperations operations;
  for (const std::string_view item : options.items) {
    const size_t equals = std::min(item.find('='), item.size());
    TRIBUTARY_ASSIGN(const QuotaKind kind, parse_quota_kind(item.substr(0, equals)));
    TRIBUTARY_ASSIGN(const double value,
                     parse_quota_value(kind, item.substr(std::min(equals + 1, item.size()))));
    operations.push_back({quota_key(kind), value, false, {}});
  }
  return change_quotas(session, options, std::move(operations));
}

Result<std::vector<QuotaOutcome>> quota_unset(Session& session, const QuotaChangeOptions& options) {
  QuotaOperations operations;
  for (const std::string& key : options.items) {
    TRIBUTARY_ASSIGN(const QuotaKind kind, parse_quota_kind(key));
    operations.push_back({quota_key(kind), 0, true, {}});
  }
  return change_quotas(session, options, std::move(operations));
}

}  // namespace tributary::ops
