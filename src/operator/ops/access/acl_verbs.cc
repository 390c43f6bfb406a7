#include "tributary/ops/acl_verbs.h"

#include <fmt/format.h>

#include <cctype>
#include <map>
#include <set>

#include "access/lockouts.h"
#include "access/rules_to_remove.h"
#include "common/wording.h"
#include "tributary/base/text.h"
#include "tributary/ops/user_verbs.h"
#include "tributary/security/host_address.h"
#include "tributary/security/rule_text.h"
#include "tributary/security/typed_principal.h"

namespace tributary::ops {
namespace acl {
namespace {

using namespace security;
using enum AclOperation;

// ---- the command line

tl::unexpected<Error> wrong(std::string text) { return fail(Errc::kInvalidArgument, std::move(text)); }

// A plug-in of Apache Kafka can give clients types of its own, as in Role:admin.
bool may_have_own_type(Cluster& cluster, const std::string& typed) {
  if (std::ranges::count(typed, ':') != 1 || std::isupper(static_cast<unsigned char>(typed[0])) == 0)
    return false;
  const auto features = cluster.features();
  return features && std::ranges::count(*features, "tributary.version", &Feature::name) == 0;
}

AclOptions with_principals_meant(Cluster& cluster, AclOptions options) {
  const auto add_type = [&](std::string& typed) {
    if (!may_have_own_type(cluster, typed)) typed = principal_meant(typed);
  };
  std::ranges::for_each(options.principals, add_type);
  for (std::string& owner : options.token_owners) {
    if (owner != kWildcard) add_type(owner);
  }
  return options;
}

// Earlier versions have stored some names as they were typed, and such rules must be found, too.
AclOptions with_both_spellings(Cluster& cluster, const AclOptions& typed) {
  AclOptions options = with_principals_meant(cluster, typed);
  std::ranges::copy(typed.principals, std::back_inserter(options.principals));
  std::ranges::copy(typed.token_owners, std::back_inserter(options.token_owners));
  return options;
}

void note_principals(Report& report, const AclOptions& typed, const AclOptions& meant) {
  for (size_t i = 0; i < typed.principals.size(); ++i) {
    const std::string& principal = meant.principals[i];
    if (principal != typed.principals[i] && typed.principals[i].find(':') != std::string::npos)
      report.footnote(fmt::format("{} is interpreted as {}", shown(typed.principals[i]), shown(principal)));
    if (principal.starts_with("Group:"))
      report.warn_last(fmt::format(
          "Tributary has only User principals, so {} matches no client; a user with that name is written {}",
          shown(principal), shown("User:" + principal)));
  }
}

// Whoever removes a rule that an earlier version has stored without User: must not lose its successor.
void spare_successors(Report& report, const AclOptions& typed, AccessRules& rules) {
  for (const std::string& principal : typed.principals) {
    const std::string meant = principal_meant(principal);
    if (meant == principal || std::ranges::count(rules, principal, &Rule::principal) == 0) continue;
    if (std::erase_if(rules, [&](const Rule& rule) { return rule.principal == meant; }) > 0)
      report.warn_last(
          fmt::format("the ACLs of {} are kept; to remove them, write the principal with the User: prefix",
                      shown(meant)));
  }
}

// A denial that matches nobody would be a silent hole.
Status check_can_match(const security::Rule& rule) {
  const std::string_view principal = rule.principal, name = principal.substr(principal.find(':') + 1);
  if (name.empty()) return wrong("the user's name is empty");
  if (principal.starts_with("user:") || principal.starts_with("USER:"))
    return wrong(fmt::format("write User:{}", name));
  if (rule.resource_type == AclResourceType::kTopic &&
      rule.resource_name.find_first_of(", ") != std::string::npos)
    return wrong("an ACL applies to one user and one topic; repeat --topic for each topic");
  return {};
}

// A comma may be meant to separate users. Certificates have commas in their subjects.
Status check_is_one_user(Session& session, const std::string& principal) {
  const std::string name = principal.substr(principal.find(':') + 1);
  if (name.find(',') == std::string::npos || name.find('=') != std::string::npos ||
      std::ranges::count(user_names(session.cluster()).value_or(std::vector<std::string>()), name) > 0)
    return {};
  session.report.offer_force();
  return wrong(
      fmt::format("an ACL applies to one user and one topic, and there is no user {}; separate several users "
                  "with spaces, or use --force if this is a single name",
                  shown(name)));
}

std::vector<AclResource> resources_of(const AclOptions& options) {
  std::vector<AclResource> all;
  const auto add = [&](AclResourceType type, const std::vector<std::string>& names) {
    for (const std::string& name : names) all.push_back({type, name});
  };
  add(AclResourceType::kTopic, options.topics);
  add(AclResourceType::kGroup, options.groups);
  add(AclResourceType::kTransactionalId, options.transactional_ids);
  add(AclResourceType::kDelegationToken, options.tokens);
  add(AclResourceType::kUser, options.token_owners);
  if (options.cluster) all.push_back(AclResource::cluster());
  return all;
}

AclPattern pattern_of(const AclOptions& options, AclResource resource) {
  return options.prefix && resource.type != AclResourceType::kCluster ? AclPattern::kPrefixed
                                                                      : AclPattern::kLiteral;
}

// Returns those that the options name and that apply to this type. The shortcuts are those of kafka-acls.sh.
Result<std::set<AclOperation>> operations_for(const AclOptions& options, AclResourceType type) {
  std::set<AclOperation> chosen;
  for (const std::string& name : options.operations) {
    const AclOperation operation = operation_named(name);
    if (operation == kUnknown || operation == kAny)
      return wrong(fmt::format("'{}' is not an operation; --help lists them", name));
    // Kafka also honours DELETE on the cluster, for all topics.
    if (operation == kAll || type == AclResourceType::kAny ||
        std::ranges::count(operations_of(type), operation) > 0 ||
        (operation == kDelete && type == AclResourceType::kCluster && resources_of(options).size() == 1))
      chosen.insert(operation);
  }
  if (options.producer && type == AclResourceType::kTopic) chosen.insert({kWrite, kDescribe, kCreate});
  if (options.producer && type == AclResourceType::kTransactionalId) chosen.insert({kWrite, kDescribe});
  if (options.consumer && type == AclResourceType::kTopic) chosen.insert({kRead, kDescribe});
  if (options.consumer && type == AclResourceType::kGroup) chosen.insert(kRead);
  return chosen;
}

bool names_operations(const AclOptions& options) {
  return options.producer || options.consumer || !options.operations.empty();
}

// Returns each resource with each of its operations. Nothing on the command line may be without effect.
Result<std::vector<std::pair<AclResource, AclOperation>>> rights_named(const AclOptions& options) {
  const std::vector<AclResource> resources = resources_of(options);
  if (resources.empty())
    return wrong("specify a resource: --topic, --group, --transactional-id or --cluster");
  if (!names_operations(options)) return wrong("specify --operation, --producer or --consumer");
  if ((options.producer || options.consumer) && options.topics.empty())
    return wrong("--producer and --consumer need --topic");
  if (options.consumer && options.groups.empty())
    return wrong("--consumer needs --group; for a consumer without one, use --operation read");
  std::vector<std::pair<AclResource, AclOperation>> rights;
  for (const AclResource& resource : resources) {
    TRIBUTARY_ASSIGN(const auto operations, operations_for(options, resource.type));
    if (operations.empty())
      return wrong(fmt::format("none of these operations applies to {}", to_text(resource)));
    for (const AclOperation operation : operations) rights.emplace_back(resource, operation);
  }
  for (const std::string& name : options.operations) {
    if (std::ranges::count(rights, operation_named(name), [](const auto& right) { return right.second; }) ==
        0)
      return wrong(fmt::format("{} applies to none of these resources", name));
  }
  return rights;
}

// Returns the rules that have all parts which the options name. `covering`: also by a prefix or a wildcard.
Result<AccessRules> select_rules(Session& session, const AclOptions& typed, bool covering) {
  const AclOptions options = with_both_spellings(session.cluster(), typed);
  std::vector<AclResource> resources = resources_of(options);
  if (resources.empty() && (options.producer || options.consumer || options.prefix))
    return wrong("--producer, --consumer and --prefix need a resource, such as --topic");
  if (resources.empty()) resources.push_back({AclResourceType::kAny, {}});
  std::vector<RuleFilter> filters;
  for (const AclResource& resource : resources) {
    RuleFilter filter{.resource_type = resource.type};
    if (resource.type != AclResourceType::kAny) {
      filter.resource_name = resource.name;
      filter.pattern = covering && !options.prefix ? AclPattern::kMatch : pattern_of(options, resource);
    }
    if (options.allow != options.deny)
      filter.permission = options.deny ? AclPermission::kDeny : AclPermission::kAllow;
    TRIBUTARY_ASSIGN(auto operations, operations_for(options, resource.type));
    if (!names_operations(options)) operations = {kAny};
    for (const AclOperation operation : operations) filters.emplace_back(filter).operation = operation;
  }
  TRIBUTARY_ASSIGN(AccessRules rules, covering ? list_rules(session.cluster(), filters)
                                               : list_rules_to_remove(session.cluster(), filters));
  const std::vector<std::string>& principals = options.principals;
  const auto is_host = [&](const Rule& rule) {
    return std::ranges::any_of(options.hosts, [&](const auto& host) {
      return host == rule.host || security::address_text(host) == rule.host;
    });
  };
  std::erase_if(rules, [&](const Rule& rule) {
    return (!principals.empty() && std::ranges::count(principals, rule.principal) == 0) ||
           (!options.hosts.empty() && !is_host(rule));
  });
  return rules;
}

// The principals have their types already.
Result<AccessRules> rules_named(const AclOptions& options) {
  if (options.principals.empty()) return wrong("specify a principal, such as User:anna");
  TRIBUTARY_ASSIGN(const auto rights, rights_named(options));
  std::set<Rule> rules;
  for (const std::string& given :
       options.hosts.empty() ? std::vector{std::string(kWildcard)} : options.hosts) {
    const auto host = security::address_text(given);
    if (!host)
      return wrong(
          fmt::format("'{}' is not an IP address or network; ACLs do not support host names", given));
    for (const std::string& principal : options.principals) {
      for (const auto& [resource, operation] : rights)
        rules.insert({resource.type, std::string(resource.name), pattern_of(options, resource), principal,
                      *host, operation, options.deny ? AclPermission::kDeny : AclPermission::kAllow});
    }
  }
  for (const Rule& rule : rules) {
    if (auto fault = fault_of(rule)) return wrong(std::move(*fault));
    for (const std::string& name : {rule.principal, rule.resource_name}) {
      if (trim(name) != name && !options.force)
        return wrong(fmt::format(
            "{:?} begins or ends with a space; remove it, or add --force if that is intended", name));
    }
    TRIBUTARY_TRY(check_can_match(rule));
    const bool has_star = rule.resource_name.ends_with('*');
    if (has_star && (rule.resource_name != kWildcard || options.prefix) &&
        rule.resource_type == AclResourceType::kTopic)
      return wrong("a topic name cannot contain *; use --prefix without the *, or * alone for all topics");
  }
  return AccessRules(rules.begin(), rules.end());
}

std::vector<ListedRule> as_listed(const AccessRules& rules) {
  std::vector<ListedRule> listed;
  listed.reserve(rules.size());
  for (const Rule& rule : rules) listed.push_back({rule});
  return listed;
}

Result<AccessRules> all_rules(Cluster& cluster, int32_t broker = kAnyBroker) {
  const RuleFilter every;
  return list_rules(cluster, {&every, 1}, broker);
}

// ---- changes

// Adds what the principals of `rules` do with their resources only by allow.everyone.if.no.acl.found.
Status add_open_uses(const std::vector<BrokerAccess>& brokers, AccessRules& rules) {
  const Rules named = index_rules(rules);
  std::set<Rule> all(rules.begin(), rules.end());
  for (const BrokerAccess& broker : brokers) {
    if (broker.fault && broker.runs)
      return fail(Errc::kBusy, fmt::format("--as-used needs the access that broker {} has recorded: {}",
                                           broker.id, broker.fault->message));
    for (const Rule& use : broker.open_uses) {
      if (decide_pattern({"", false}, named, use, use.operation).allowed) continue;
      for (Rule rule : rules) {
        if (rule.principal != use.principal || !covers_resource(rule, use) ||
            !security::covers_host(rule.host, use.host))
          continue;
        rule.resource_name = use.resource_name;
        rule.pattern = use.pattern;
        rule.operation = use.operation;
        all.insert(std::move(rule));
      }
    }
  }
  rules.assign(all.begin(), all.end());
  return {};
}

Result<std::vector<ListedRule>> change_rules(Session& session, const std::vector<BrokerAccess>& brokers,
                                             const RuleChange& change) {
  TRIBUTARY_ASSIGN(const Lockouts foreseen, foresee_lockouts(session, brokers, change));
  const bool adds = !change.added.empty();
  const AccessRules& asked = adds ? change.added : change.removed;
  TRIBUTARY_TRY(require_rules(session, "the set of ACLs", asked));
  if (change.dry_run)
    session.report.close_with(fmt::format("dry run: these ACLs would be {}", adds ? "added" : "removed"));
  TRIBUTARY_ASSIGN(const AccessRules done, change.dry_run
                                               ? Result<AccessRules>(asked)
                                               : (adds ? create_rules : delete_rules)(session, asked));
  if (!done.empty()) add_footnotes(session.report, foreseen.sentences, !foreseen.is_harmless);
  return as_listed(done);
}

// Deleting a user removes its permissions, and a script may go on to remove them itself.
bool note_deleted_user(Session& session, const AclOptions& options, const AccessRules& all) {
  if (options.principals.size() != 1 || options.deny) return false;
  const std::string principal = principal_meant(options.principals.front());
  const auto users = user_names(session.cluster());
  const auto is_own = [&](const Rule& rule) {
    return rule.principal == principal && rule.permission == AclPermission::kAllow;
  };
  if (!users || users->empty() || std::ranges::any_of(all, is_own) ||
      std::ranges::any_of(*users, [&](const std::string& name) { return "User:" + name == principal; }))
    return false;
  session.report.warn(
      fmt::format("nothing is removed: {} is no SCRAM user, and has no permissions", shown(principal)));
  return true;
}

// ---- what the brokers would decide

struct Judge {
  std::vector<BrokerAccess> brokers;  // at least one; each has told its settings
  AccessRules all;
  Rules rules;
};

void note_differences(Report& report, const std::vector<BrokerAccess>& brokers) {
  std::map<std::string, std::vector<int32_t>> by_settings;
  for (const BrokerAccess& broker : brokers) {
    by_settings[broker.has_authorizer
                    ? fmt::format("super.users={} and allow.everyone.if.no.acl.found={}",
                                  fmt::join(broker.authorizer().super_users(), ";"), broker.allows_by_default)
                    : "no authorizer"]
        .push_back(broker.id);
  }
  if (by_settings.size() < 2) return;
  std::vector<std::string> parts;
  parts.reserve(by_settings.size());
  for (const auto& [settings, ids] : by_settings)
    parts.push_back(fmt::format("{} on {}", settings, name_brokers(ids)));
  report.footnote(fmt::format("the brokers disagree: {}. Give all of them the same settings",
                              fmt::join(parts, ", but ")));
}

// An authorizer alone closes nothing to super users, and with allow.everyone.if.no.acl.found nothing at all.
void note_no_rules(Report& report, const std::vector<BrokerAccess>& brokers) {
  const bool is_open = std::ranges::any_of(brokers, &BrokerAccess::allows_by_default);
  report.footnote(
      is_open
          ? "the cluster has no ACLs, and allow.everyone.if.no.acl.found allows every client to do everything"
          : "the cluster has no ACLs");
}

Result<Judge> read_judge(Session& session) {
  TRIBUTARY_ASSIGN(auto brokers, read_broker_access(session.cluster()));
  for (const BrokerAccess& broker : brokers) {
    if (!broker.fault || broker.fault->code == Errc::kDenied) continue;
    const std::string text = "its authorization decision is unknown: " + broker.fault->message;
    if (broker.runs) session.report.failure(name_brokers({broker.id}), text);
    if (!broker.runs) session.report.footnote(fmt::format("broker {}: {}", broker.id, text));
  }
  std::erase_if(brokers, [](const BrokerAccess& broker) { return broker.fault.has_value(); });
  if (brokers.empty()) brokers.emplace_back();
  const auto enforcing = std::ranges::find_if(brokers, &BrokerAccess::has_authorizer);
  TRIBUTARY_ASSIGN(AccessRules all,
                   all_rules(session.cluster(), enforcing == brokers.end() ? kAnyBroker : enforcing->id));
  if (std::ranges::none_of(brokers, &BrokerAccess::shows_settings))
    session.report.note(
        "the broker does not report super.users, so this result assumes that there are no super users and "
        "that allow.everyone.if.no.acl.found is false");
  note_differences(session.report, brokers);
  if (all.empty()) note_no_rules(session.report, brokers);
  Rules rules = index_rules(all);
  return Judge{std::move(brokers), std::move(all), std::move(rules)};
}

std::string reason_text(const Decision& decision) {
  if (decision.rule != nullptr) return to_text(*decision.rule);
  if (decision.reason == Decision::Reason::kSuperUser) return "super.users";
  return decision.allowed ? "no ACL covers it, and allow.everyone.if.no.acl.found is true"
                          : "no ACL allows it";
}

// `right` has the resource pattern, the host and the operation.
AclVerdict verdict_of(const Rule& right, const Decision& decision) {
  return {right, decision.allowed, reason_text(decision),
          decision.rule != nullptr ? std::optional(*decision.rule) : std::nullopt};
}

AclVerdict verdict_at(const BrokerAccess& broker, const Rules& rules, const Rule& right) {
  if (!broker.has_authorizer) return {right, true, "the broker has no authorizer", std::nullopt};
  const Authorizer authorizer = broker.authorizer();
  const Decision narrow = decide_pattern(authorizer, rules, right, right.operation);
  if (narrow.allowed || right.resource_type != AclResourceType::kTopic ||
      (right.operation != kCreate && right.operation != kDelete))
    return verdict_of(right, narrow);
  const Decision wide =
      authorizer.decide(&rules, {{right.principal}, right.host}, right.operation, AclResource::cluster());
  return verdict_of(right, wide.allowed ? wide : narrow);
}

AclVerdict verdict_of_all(const Judge& judge, const Rule& right) {
  std::vector<int32_t> allowing, denying;
  AclVerdict allowed, denied;
  for (const BrokerAccess& broker : judge.brokers) {
    AclVerdict verdict = verdict_at(broker, judge.rules, right);
    (verdict.allowed ? allowing : denying).push_back(broker.id);
    (verdict.allowed ? allowed : denied) = verdict;
  }
  if (allowing.empty() || denying.empty()) return allowing.empty() ? denied : allowed;
  allowed.brokers_disagree = true;
  allowed.reason = fmt::format("allowed on {}: {}; but not on {}: {}", name_brokers(allowing), allowed.reason,
                               name_brokers(denying), denied.reason);
  return allowed;
}

bool is_about(const Rule& rule, const std::string& principal) {
  return rule.principal == principal || rule.principal == kEveryUser;
}

}  // namespace
}  // namespace acl

Json to_json(const AclVerdict& verdict) {
  const security::Rule& right = verdict.right;
  return {{"resource_type", name_of(right.resource_type)},
          {"resource_name", right.resource_name},
          {"pattern_type", name_of(right.pattern)},
          {"host", right.host},
          {"operation", name_of(right.operation)},
          {"allowed", verdict.allowed},
          {"reason", verdict.reason},
          {"principal", right.principal},
          {"brokers_disagree", verdict.brokers_disagree},
          {"rule", verdict.rule ? to_json(*verdict.rule) : Json()}};
}

Result<std::vector<ListedRule>> acl_list(Session& session, const AclOptions& options) {
  TRIBUTARY_ASSIGN(const AccessRules rules, acl::select_rules(session, options, true));
  if (rules.empty() && acl::all_rules(session.cluster()) == AccessRules()) {
    TRIBUTARY_ASSIGN(const auto brokers, read_broker_access(session.cluster()));
    acl::note_no_rules(session.report, brokers);
  }
  return acl::as_listed(rules);
}

Result<std::vector<ListedRule>> acl_add(Session& session, const AclOptions& typed) {
  const AclOptions options = acl::with_principals_meant(session.cluster(), typed);
  acl::note_principals(session.report, typed, options);
  if (options.as_used && options.deny)
    return acl::wrong("--as-used adds only ACLs that allow access; omit --deny");
  TRIBUTARY_ASSIGN(AccessRules rules, acl::rules_named(options));
  for (const std::string& principal : options.principals) {
    if (!options.force) TRIBUTARY_TRY(acl::check_is_one_user(session, principal));
  }
  TRIBUTARY_ASSIGN(AccessRules before, acl::all_rules(session.cluster()));
  TRIBUTARY_ASSIGN(const auto brokers, read_broker_access(session.cluster(), OpenUses::kWith));
  if (options.as_used) TRIBUTARY_TRY(acl::add_open_uses(brokers, rules));
  return acl::change_rules(session, brokers,
                           {std::move(before), std::move(rules), {}, options.dry_run, options.force});
}

// Removes exactly the rules that it has listed, so the dry run shows what a real one does.
Result<std::vector<ListedRule>> acl_remove(Session& session, const AclOptions& options) {
  if (options.all == (!options.principals.empty() || !acl::resources_of(options).empty()))
    return acl::wrong("specify a principal or a resource, or use --all");
  TRIBUTARY_ASSIGN(AccessRules rules, acl::select_rules(session, options, false));
  acl::spare_successors(session.report, options, rules);
  TRIBUTARY_ASSIGN(AccessRules before, acl::all_rules(session.cluster()));
  if (rules.empty() && !options.all && !acl::note_deleted_user(session, options, before))
    return fail(Errc::kNotFound, "there is no such ACL; 'acl list' also shows prefixed and wildcard ACLs");
  if (rules.empty() && !options.all) return std::vector<ListedRule>();
  TRIBUTARY_ASSIGN(const auto brokers, read_broker_access(session.cluster()));
  return acl::change_rules(session, brokers,
                           {std::move(before), {}, std::move(rules), options.dry_run, options.force});
}

Result<std::vector<AclVerdict>> acl_check(Session& session, const AclOptions& options) {
  using security::AclOperation;
  if (options.principals.size() != 1) return acl::wrong("specify exactly one principal, such as User:anna");
  const AclOptions meant = acl::with_principals_meant(session.cluster(), options);
  acl::note_principals(session.report, options, meant);
  TRIBUTARY_ASSIGN(const AccessRules asked, acl::rules_named(meant));
  if (std::ranges::count(asked, AclOperation::kAll, &security::Rule::operation) > 0)
    return acl::wrong("no request needs 'all'; specify the operations, or run 'acl show'");
  TRIBUTARY_ASSIGN(const acl::Judge judge, acl::read_judge(session));
  std::vector<AclVerdict> verdicts;
  for (const security::Rule& right : asked) {
    // A producer works without CREATE.
    if (right.operation == AclOperation::kCreate && options.operations.empty()) continue;
    const AclVerdict& verdict = verdicts.emplace_back(acl::verdict_of_all(judge, right));
    const std::string what =
        fmt::format("{} on {}", name_of(right.operation),
                    to_text(security::AclResource{right.resource_type, right.resource_name}));
    if (verdict.brokers_disagree)
      session.report.failure(right.principal, "the brokers disagree about " + what);
    if (!verdict.allowed) session.report.failure(right.principal, "lacks " + what);
  }
  for (const security::Rule& rule : judge.all) {
    if (options.hosts.empty() && rule.host != security::kWildcard &&
        acl::is_about(rule, asked.front().principal))
      session.report.footnote(fmt::format(
          "this ACL applies only to a certain host; use --host to include it: {}", to_text(rule)));
  }
  return verdicts;
}

Result<std::vector<AclVerdict>> acl_show(Session& session, const AclOptions& options) {
  using namespace security;
  if (options.principals.size() != 1) return acl::wrong("specify exactly one principal, such as User:anna");
  TRIBUTARY_ASSIGN(const acl::Judge judge, acl::read_judge(session));
  const AclOptions meant = acl::with_principals_meant(session.cluster(), options);
  acl::note_principals(session.report, options, meant);
  const std::string& principal = meant.principals.front();
  const auto is_unlimited = [&](const BrokerAccess& broker) {
    return !broker.has_authorizer || broker.authorizer().is_super_user({principal});
  };
  std::vector<AclVerdict> verdicts;
  if (std::ranges::any_of(judge.brokers, is_unlimited))
    verdicts.push_back(acl::verdict_of_all(
        judge, {AclResourceType::kAny, "*", AclPattern::kLiteral, principal, "*", AclOperation::kAll, {}}));
  if (std::ranges::all_of(judge.brokers, is_unlimited)) return verdicts;
  std::set<Rule> rights;
  for (const Rule& rule : judge.all) {
    if (!acl::is_about(rule, principal)) continue;
    for (const AclOperation operation : operations_of(rule.resource_type))
      rights.insert(
          {rule.resource_type, rule.resource_name, rule.pattern, principal, rule.host, operation, {}});
  }
  for (const Rule& right : rights) {
    if (const auto decision = decide_pattern({"", false}, judge.rules, right, right.operation);
        decision.rule != nullptr)
      verdicts.push_back(acl::verdict_of(right, decision));
  }
  if (std::ranges::any_of(judge.brokers, &BrokerAccess::allows_by_default)) {
    session.report.note(
        "allow.everyone.if.no.acl.found is true: every client also has full access to resources that no ACL "
        "covers");
  } else if (verdicts.empty()) {
    session.report.note(fmt::format("no ACL applies to {}, so it has no permissions", principal));
  }
  return verdicts;
}

}  // namespace tributary::ops
