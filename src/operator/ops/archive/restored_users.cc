#include "archive/restored_users.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>

#include "tributary/ops/acls.h"
#include "tributary/ops/archives.h"
#include "tributary/wire/messages/alter_client_quotas.h"
#include "tributary/wire/messages/alter_user_scram_credentials.h"
#include "tributary/wire/messages/describe_client_quotas.h"
#include "tributary/wire/messages/describe_user_scram_credentials.h"
#include "tributary/wire/own_tags.h"

namespace tributary::ops {
namespace {

using wire::ErrorCode;
using Items = std::vector<Json>;

constexpr size_t kMostPerRequest = 1000;
constexpr std::pair<std::string_view, int8_t> kMechanisms[] = {{"SCRAM-SHA-256", 1}, {"SCRAM-SHA-512", 2}};

// Sends the items of `request`, a part at a time, and reports those that fail. Returns how many have
// succeeded.
template <typename Response, typename Request, typename Item, typename Outcome>
Result<size_t> send_all(Session& session, Request request, std::vector<Item> Request::* asked,
                        std::vector<Outcome> Response::* answered, const auto& name_of) {
  const std::vector<Item> all = std::exchange(request.*asked, {});
  size_t done = 0;
  for (size_t first = 0; first < all.size(); first += kMostPerRequest) {
    const auto part = std::span(all).subspan(first, std::min(kMostPerRequest, all.size() - first));
    (request.*asked).assign(part.begin(), part.end());
    TRIBUTARY_ASSIGN(const auto answer, session.cluster().ask<Response>(kAnyBroker, request));
    for (const Outcome& result : (*answer).*answered) {
      if (result.error_code != ErrorCode::kNone)
        session.report.failure(name_of(result), result.error_code, result.error_message.value_or(""));
      done += result.error_code == ErrorCode::kNone;
    }
  }
  return done;
}

// ---- users

Result<std::set<std::string, std::less<>>> own_users(Session& session) {
  TRIBUTARY_ASSIGN(const auto answer, session.cluster().ask<wire::DescribeUserScramCredentialsResponse>(
                                          kAnyBroker, wire::DescribeUserScramCredentialsRequest{}));
  if (answer->error_code != ErrorCode::kNone)
    return fail(Errc::kUnsupported,
                fmt::format("cannot list this cluster's users: {}", wire::error_name(answer->error_code)));
  std::set<std::string, std::less<>> names;
  for (const auto& user : answer->results) names.emplace(user.user);
  return names;
}

// A request may change only one credential of a user. The broker reads the keys from the archive.
Result<size_t> add_users(Session& session, const std::string& cluster, const Items& users) {
  using Request = wire::AlterUserScramCredentialsRequest;
  using Response = wire::AlterUserScramCredentialsResponse;
  size_t added = 0;
  for (const auto& [mechanism, number] : kMechanisms) {
    Request request;
    request.unknown_tags.add(wire::kArchivedUsersTag, as_bytes(cluster));
    for (const Json& user : users) {
      if (text_in(user, "mechanism") == mechanism)
        request.upsertions.push_back({text_in(user, "name"), number, 0, {}, {}, {}});
    }
    TRIBUTARY_ASSIGN(const size_t done,
                     send_all(session, std::move(request), &Request::upsertions, &Response::results,
                              [](const auto& result) { return fmt::format("user {}", result.user); }));
    added += done;
  }
  return added;
}

// ---- quotas

using QuotaEntry = wire::AlterClientQuotasRequest::EntryData;

// The same for the same entity, whatever the order of its parts.
template <typename Part>
std::string name_of(const std::vector<Part>& entity) {
  std::set<std::string> parts;
  for (const Part& part : entity)
    parts.insert(fmt::format("{}={}", part.entity_type,
                             part.entity_name ? json_text(Json(*part.entity_name)) : "default"));
  return fmt::format("quota of {}", fmt::join(parts, ","));
}

// By entity, because a request may name each only once. The result has views into `quotas`.
std::map<std::string, QuotaEntry> entries_of(Session& session, const Items& quotas) {
  std::map<std::string, QuotaEntry> entries;
  for (const Json& quota : quotas) {
    const auto entity = quota.find("entity"), value = quota.find("value");
    if (entity == quota.end() || !entity->is_object() || value == quota.end() || !value->is_number()) {
      session.report.failure(json_text(quota),
                             "this archived quota is corrupt; set it again with kafka-configs.sh");
      continue;
    }
    QuotaEntry entry;
    for (auto part = entity->begin(); part != entity->end(); ++part) {
      entry.entity.push_back({part.key(), std::nullopt, {}});
      if (part->is_string()) entry.entity.back().entity_name = part->get_ref<const std::string&>();
    }
    entries.try_emplace(name_of(entry.entity), entry)
        .first->second.ops.push_back({text_in(quota, "name"), value->get<double>(), false, {}});
  }
  return entries;
}

Result<size_t> add_quotas(Session& session, const Items& quotas, const RestoreOptions& options) {
  using Request = wire::AlterClientQuotasRequest;
  TRIBUTARY_ASSIGN(const auto own, session.cluster().ask<wire::DescribeClientQuotasResponse>(
                                       kAnyBroker, wire::DescribeClientQuotasRequest{}));
  if (own->error_code != ErrorCode::kNone || !own->entries)
    return fail(Errc::kUnsupported,
                fmt::format("cannot list this cluster's quotas: {}", wire::error_name(own->error_code)));
  auto entries = entries_of(session, quotas);
  for (const auto& entry : *own->entries)
    if (!options.is_recovery) entries.erase(name_of(entry.entity));
  Request request;
  request.validate_only = options.dry_run;
  for (auto& [name, entry] : entries) request.entries.push_back(std::move(entry));
  return send_all(session, std::move(request), &Request::entries, &wire::AlterClientQuotasResponse::entries,
                  [](const auto& result) { return name_of(result.entity); });
}

Status restore_users_and_quotas(Session& session, const RestoreOptions& options, const std::string& cluster,
                                const Json& items) {
  Items users = items_of_type(items, "user");
  const Items quotas = items_of_type(items, "quota");
  if (users.empty() && quotas.empty()) return {};
  const bool dry_run = options.dry_run;
  TRIBUTARY_ASSIGN(const bool keeps_them, session.cluster().serves(wire::ApiKey::kAlterUserScramCredentials));
  if (!keeps_them) {
    session.report.note(
        fmt::format("users and quotas are not restored, because a single broker does not store them before "
                    "version 0.2.0; 'tributary archive settings --cluster {}' shows them",
                    cluster));
    return {};
  }
  TRIBUTARY_ASSIGN(const auto own, own_users(session));
  const declared::Marks marks = options.is_recovery ? archived_marks(items) : declared::Marks{};
  std::erase_if(users, [&](const Json& user) {
    const std::string_view name = text_in(user, "name");
    return own.contains(name) && !marks.contains(declared::mark_of_own_password(name));
  });
  TRIBUTARY_ASSIGN(const size_t credentials,
                   dry_run ? Result<size_t>(users.size()) : add_users(session, cluster, users));
  TRIBUTARY_ASSIGN(const size_t entities, add_quotas(session, quotas, options));
  if (options.is_recovery && credentials + entities == 0) return {};
  session.report.note(fmt::format("{} {} user credentials and {} quotas",
                                  dry_run ? "would restore" : "restored", credentials, entities));
  return {};
}

// ---- access rules

void save_access_rules(Session& session, const RestoreOptions& options, const std::string& cluster,
                       const Items& rules) {
  const std::string what = fmt::format(
      "these brokers do not enforce ACLs, so the topics are open to everybody; the {} ACLs of the lost "
      "cluster",
      rules.size());
  if (options.acl_file.empty())
    return session.report.note(
        fmt::format("{} are listed by 'tributary archive settings --cluster {}'", what, cluster));
  if (options.dry_run)
    return session.report.note(fmt::format("{} would be saved in {}", what, options.acl_file));
  const Status saved = options.save_file(options.acl_file, json_text(Json(rules), 2) + "\n");
  if (saved) return session.report.note(fmt::format("{} are saved in {}", what, options.acl_file));
  session.report.failure(
      options.acl_file,
      fmt::format("cannot save the ACLs: {}; 'tributary archive settings --cluster {}' shows them",
                  saved.error().message, cluster));
}

// An error ends the restore before any topic exists.
Status restore_access_rules(Session& session, const RestoreOptions& options, const std::string& cluster,
                            const Items& items) {
  TRIBUTARY_ASSIGN(const bool enforces, enforces_rules(session));
  if (!enforces && options.acl_file.empty() && !options.is_recovery)
    return fail(
        Errc::kInvalidArgument,
        fmt::format("no topic is restored, because {} ACLs protected the topics, and these brokers do not "
                    "enforce ACLs. Set authorizer.class.name, or add --acl-file acls.json to open the topics "
                    "to everybody",
                    items.size()));
  if (!enforces) return save_access_rules(session, options, cluster, items), Status{};
  AccessRules rules;
  std::ranges::transform(items, std::back_inserter(rules), rule_from_json);
  const auto created = options.dry_run ? Result<AccessRules>(rules) : create_rules(session, rules);
  if (!created && created.error().code == Errc::kCancelled) return tl::unexpected(created.error());
  if (!created || created->size() < rules.size())
    return fail(Errc::kBusy,
                fmt::format("no topic is restored, because the ACLs cannot be restored: {}",
                            created ? "see above; to restore without ACLs, specify the topics by name"
                                    : created.error().message));
  session.report.note(
      fmt::format("{} {} ACLs", options.dry_run ? "would restore" : "restored", rules.size()));
  return {};
}

}  // namespace

Items items_of_type(const Json& items, std::string_view type) {
  Items found;
  std::ranges::copy_if(items, std::back_inserter(found),
                       [&](const Json& item) { return text_in(item, "type") == type; });
  return found;
}

declared::Marks archived_marks(const Json& items) {
  control::ConfigMap state;
  for (const Json& item : items_of_type(items, "state"))
    state.set(text_in(item, "name"), text_in(item, "value"));
  return declared::read_marks(state);
}

Result<bool> enforces_rules(Session& session) {
  const security::RuleFilter few{.resource_type = security::AclResourceType::kCluster};
  const auto listed = list_rules(session.cluster(), {&few, 1});
  if (!listed && listed.error().code != Errc::kUnsupported) return tl::unexpected(listed.error());
  return listed.has_value();
}

Status restore_users(Session& session, const RestoreOptions& options, const std::string& cluster,
                     const Json& items) {
  const Items rules = items_of_type(items, "acl");
  if (!rules.empty()) TRIBUTARY_TRY(restore_access_rules(session, options, cluster, rules));
  Status restored = restore_users_and_quotas(session, options, cluster, items);
  if (restored || ends_the_run(restored.error())) return restored;
  session.report.failure("users and quotas", restored.error().message);
  return {};
}

}  // namespace tributary::ops
