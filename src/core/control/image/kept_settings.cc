#include "tributary/control/kept_settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

#include "image/kept_records.h"
#include "tributary/wire/records/metadata.h"

namespace tributary::control {

namespace md = wire::metadata;
using wire::ErrorCode;

namespace {

// ---- quotas

using Name = std::optional<std::string_view>;     // null: whoever has none of his own
using Entity = std::map<std::string_view, Name>;  // by type
using Component = wire::DescribeClientQuotasRequest::ComponentData;

constexpr std::string_view kIp = "ip";
constexpr std::array<std::string_view, 3> kTypes{"user", "client-id", kIp};

enum MatchType : int8_t { kExact = 0, kDefault = 1, kAny = 2 };

struct Objection {
  ErrorCode error;
  std::string why;
};

std::optional<Objection> objection_to(const std::vector<Component>& components) {
  std::set<std::string_view> types;
  for (const Component& one : components) {
    if (std::ranges::find(kTypes, one.entity_type) == kTypes.end())
      return Objection{one.entity_type.empty() ? ErrorCode::kInvalidRequest : ErrorCode::kUnsupportedVersion,
                       fmt::format("Unknown entity type '{}'", one.entity_type)};
    if (!types.insert(one.entity_type).second)
      return Objection{ErrorCode::kInvalidRequest,
                       fmt::format("Entity type {} appears more than once in the filter", one.entity_type)};
    if (one.match_type < kExact || one.match_type > kAny)
      return Objection{ErrorCode::kInvalidRequest, fmt::format("Unknown match type {}", one.match_type)};
    if (one.match.has_value() != (one.match_type == kExact))
      return Objection{ErrorCode::kInvalidRequest,
                       "An exact match needs a name; other match types must not have one"};
  }
  if (types.contains(kIp) && types.size() > 1)
    return Objection{ErrorCode::kInvalidRequest,
                     "Quotas cannot combine an IP address with a user or client id"};
  return std::nullopt;
}

bool matches(const wire::DescribeClientQuotasRequest& asked, const Entity& entity) {
  if (asked.strict && entity.size() != asked.components.size()) return false;
  return std::ranges::all_of(asked.components, [&](const Component& one) {
    const auto found = entity.find(one.entity_type);
    return found != entity.end() && (one.match_type == kAny || found->second == one.match);
  });
}

// ---- SCRAM

using Described = wire::DescribeUserScramCredentialsResponse::DescribeUserScramCredentialsResult;
using Credentials =
    std::map<std::string_view, std::vector<wire::DescribeUserScramCredentialsResponse::CredentialInfo>>;

Described describe(std::string_view user, const Credentials& all, wire::Arena& arena) {
  Described described;
  described.user = user;
  if (const auto found = all.find(user); found != all.end()) {
    described.credential_infos = found->second;
  } else {
    described.error_code = ErrorCode::kResourceNotFound;
    described.error_message = arena.keep(fmt::format("User {} has no SCRAM credentials", user));
  }
  return described;
}

}  // namespace

wire::DescribeClientQuotasResponse describe_client_quotas(const Image& image,
                                                          const wire::DescribeClientQuotasRequest& asked,
                                                          wire::Arena& arena) {
  wire::DescribeClientQuotasResponse response;
  if (auto objection = objection_to(asked.components)) {
    response.error_code = objection->error;
    response.error_message = arena.keep(std::move(objection->why));
    response.entries.reset();
    return response;
  }
  std::map<Entity, std::vector<wire::DescribeClientQuotasResponse::ValueData>> found;
  for_each_kept<md::ClientQuotaRecord>(image, [&](const md::ClientQuotaRecord& record) {
    Entity entity;
    for (const auto& part : record.entity) entity.emplace(part.entity_type, part.entity_name);
    if (matches(asked, entity)) found[entity].push_back({record.key, record.value, {}});
  });
  auto& entries = response.entries.emplace();
  for (auto& [entity, values] : found) {
    auto& entry = entries.emplace_back();
    for (const auto& [type, name] : entity) entry.entity.push_back({type, name, {}});
    entry.values = std::move(values);
  }
  return response;
}

wire::DescribeUserScramCredentialsResponse describe_user_scram_credentials(
    const Image& image, const wire::DescribeUserScramCredentialsRequest& asked, wire::Arena& arena) {
  Credentials all;
  for_each_kept<md::UserScramCredentialRecord>(image, [&](const md::UserScramCredentialRecord& record) {
    all[record.name].push_back({record.mechanism, record.iterations, {}});
  });
  wire::DescribeUserScramCredentialsResponse response;
  if (!asked.users || asked.users->empty()) {
    for (const auto& [user, credentials] : all) response.results.push_back(describe(user, all, arena));
    return response;
  }
  std::map<std::string_view, int> users;
  for (const auto& user : *asked.users) ++users[user.name];
  for (const auto& [user, times] : users) {
    Described& described = response.results.emplace_back(describe(user, all, arena));
    if (times == 1) continue;
    described.credential_infos.clear();
    described.error_code = ErrorCode::kDuplicateResource;
    described.error_message = arena.keep(fmt::format("User {} appears more than once in the request", user));
  }
  return response;
}

}  // namespace tributary::control
