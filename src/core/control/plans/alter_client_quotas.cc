#include "plans/alter_client_quotas.h"

#include <arpa/inet.h>
#include <fmt/format.h>

#include <cmath>
#include <set>

#include "image/kept_records.h"
#include "image/record_strings.h"
#include "plans/error_responses.h"

namespace tributary::control {
namespace {

using wire::AlterClientQuotasRequest;
using wire::AlterClientQuotasResponse;
using wire::ErrorCode;
using wire::metadata::ClientQuotaRecord;
using QuotaEntry = AlterClientQuotasRequest::EntryData;
using QuotaOperation = AlterClientQuotasRequest::OpData;
// The names by type. A null name stands for everybody who has no quota of their own.
using QuotaEntity = std::map<std::string_view, std::optional<std::string_view>>;

constexpr std::string_view kIpEntity = "ip";

struct QuotaKind {
  std::string_view key;
  bool is_for_ip;
  double largest_whole;  // 0: the value may be a fraction
};
constexpr auto kQuotaKinds = std::to_array<QuotaKind>({
    {"producer_byte_rate", false, static_cast<double>(INT64_MAX)},
    {"consumer_byte_rate", false, static_cast<double>(INT64_MAX)},
    {"request_percentage", false, 0},
    {"controller_mutation_rate", false, 0},
    {"connection_creation_rate", true, INT32_MAX},
});

tl::unexpected<ApiFault> invalid_quota(std::string why) {
  return refuse(ErrorCode::kInvalidRequest, std::move(why));
}

QuotaEntity entity_of(const QuotaEntry& entry) {
  QuotaEntity entity;
  for (const auto& part : entry.entity) entity.emplace(part.entity_type, part.entity_name);
  return entity;
}

Checked<void> check_entity(const QuotaEntry& entry) {
  const QuotaEntity entity = entity_of(entry);
  if (entity.empty()) return invalid_quota("A quota needs a user, a client-id or an ip.");
  if (entity.size() < entry.entity.size())
    return invalid_quota("The entity specifies a type more than once.");
  for (const auto& [type, name] : entity) {
    if (type != "user" && type != "client-id" && type != kIpEntity)
      return invalid_quota(fmt::format("The entity type '{:.100}' is not user, client-id or ip.", type));
    if (name && (name->empty() || !fits_record(*name)))
      return invalid_quota(fmt::format("The {} must be 1 to {} bytes of UTF-8.", type, kMaxRecordString));
  }
  if (entity.contains(kIpEntity) && entity.size() > 1)
    return invalid_quota("A quota cannot combine an ip with a user or client-id.");
  return {};
}

// Kafka's controller also takes a host name. This one cannot wait for DNS, and a broker of Apache Kafka fails
// on a name that it cannot resolve.
Checked<void> check_ip(const QuotaEntity& entity) {
  const auto ip = entity.find(kIpEntity);
  if (ip == entity.end() || !ip->second) return {};
  const std::string text(*ip->second);
  in6_addr address;
  const bool parses =
      inet_pton(AF_INET, text.c_str(), &address) == 1 || inet_pton(AF_INET6, text.c_str(), &address) == 1;
  if (parses && text.find('\0') == std::string::npos) return {};
  return invalid_quota(fmt::format("{:.100} is not an IPv4 or IPv6 address.", text));
}

Checked<void> check_quota(const QuotaEntity& entity, const QuotaOperation& operation) {
  constexpr double kRoundingError = 1e-6;
  const auto* kind = std::ranges::find(kQuotaKinds, operation.key, &QuotaKind::key);
  if (kind == kQuotaKinds.end() || kind->is_for_ip != entity.contains(kIpEntity))
    return invalid_quota(fmt::format("This entity has no quota '{:.100}'.", operation.key));
  const double value = operation.value;
  if (!std::isfinite(value) || value <= 0)
    return invalid_quota(fmt::format("{} must be a number above 0.", kind->key));
  const bool is_whole = std::abs(value - std::round(value)) <= kRoundingError;
  if (kind->largest_whole > 0 && (!is_whole || value > kind->largest_whole))
    return invalid_quota(
        fmt::format("{} must be a whole number up to {:.0f}.", kind->key, kind->largest_whole));
  return check_ip(entity);
}

ClientQuotaRecord quota_record(const QuotaEntity& entity, const QuotaOperation& operation) {
  ClientQuotaRecord record;
  for (const auto& [type, name] : entity) record.entity.push_back({type, name, {}});
  record.key = operation.key;
  record.value = operation.remove ? 0 : operation.value;
  record.remove = operation.remove;
  return record;
}

bool changes_quota(const Image& image, const ClientQuotaRecord& record) {
  const auto stored = find_kept<ClientQuotaRecord>(image, quota_key(record));
  return record.remove ? stored.has_value() : !stored || stored->value != record.value;
}

// An entity gets all its changes, or none.
Checked<RecordList> alter_quotas(const Image& image, const QuotaEntry& entry) {
  TRIBUTARY_TRY_API(check_entity(entry));
  const QuotaEntity entity = entity_of(entry);
  std::set<std::string_view> keys;
  RecordList records;
  for (const QuotaOperation& operation : entry.ops) {
    if (!keys.insert(operation.key).second)
      return invalid_quota(
          fmt::format("The entity specifies the quota '{:.100}' more than once.", operation.key));
    if (!operation.remove) TRIBUTARY_TRY_API(check_quota(entity, operation));
    const ClientQuotaRecord record = quota_record(entity, operation);
    if (changes_quota(image, record)) records.add(record);
  }
  return records;
}

}  // namespace

Planned<AlterClientQuotasResponse> plan_alter_client_quotas(const OperationContext& context,
                                                            const AlterClientQuotasRequest& request) {
  Planned<AlterClientQuotasResponse> planned{
      wire::response_with<AlterClientQuotasResponse>(request, {ErrorCode::kNone}), {}};
  std::map<QuotaEntity, size_t> times_named;
  for (const QuotaEntry& entry : request.entries) ++times_named[entity_of(entry)];
  for (size_t i = 0; i < request.entries.size(); ++i) {
    const QuotaEntry& entry = request.entries[i];
    auto records = times_named[entity_of(entry)] > 1
                       ? invalid_quota("The request specifies this entity more than once.")
                       : alter_quotas(context.image, entry);
    if (records) {
      planned.records.append(*std::move(records));
    } else {
      set_fault(planned.response.entries[i], std::move(records).error(), context.arena);
    }
  }
  refuse_if_too_large(planned);
  if (request.validate_only) planned.records = {};
  return planned;
}

}  // namespace tributary::control
