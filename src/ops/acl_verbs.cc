#include "tributary/ops/acl_verbs.h"

#include <fmt/format.h>

#include <set>

#include "tributary/base/random.h"
#include "tributary/ops/configs.h"
#include "tributary/security/authorizer.h"
#include "tributary/security/host_address.h"
#include "tributary/security/rule_text.h"

namespace tributary::ops {
namespace acl {
namespace {

using namespace security;
using enum AclOperation;

// ---- the command line

tl::unexpected<Error> wrong(std::string text) { return fail(Errc::kInvalidArgument, std::move(text)); }

std::vector<std::string> principals_of(const AclOptions& options) {
  std::vector<std::string> all = options.principals;
  for (std::string& one : all) {
    if (one.find(':') == std::string::npos) one.insert(0, "User:");
  }
  return all;
}

// A denial that matches nobody would be a silent hole.
Status check_can_match(const security::Rule& rule) {
  const std::string_view principal = rule.principal, name = principal.substr(principal.find(':') + 1);
  if (name.empty()) return wrong("the user's name is empty");
  if (principal.starts_with("user:") || principal.starts_with("USER:"))
    return wrong(fmt::format("write User:{}", name));
  const bool is_subject = name.find('=') != std::string_view::npos;  // of a certificate
  const bool is_topic = rule.resource_type == security::AclResourceType::kTopic;
  if ((!is_subject && name.find(',') != std::string_view::npos) ||
      (is_topic && rule.resource_name.find_first_of(", ") != std::string::npos))
    return wrong(
        "a rule has one user and one topic; name several users with blanks between them, and repeat --topic");
  return {};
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
      return wrong(fmt::format("'{}' is no operation; --help lists them", name));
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
  if (resources.empty()) return wrong("name a resource: --topic, --group, --transactional-id or --cluster");
  if (!names_operations(options)) return wrong("give --operation, --producer or --consumer");
  if ((options.producer || options.consumer) && options.topics.empty())
    return wrong("--producer and --consumer need --topic");
  if (options.consumer && options.groups.empty())
    return wrong("--consumer needs --group; for a consumer without one, give --operation read");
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
Result<AccessRules> select_rules(Session& session, const AclOptions& options, bool covering) {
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
  TRIBUTARY_ASSIGN(AccessRules rules, list_rules(session.cluster(), filters));
  const std::vector<std::string> principals = principals_of(options);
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

// ---- what the brokers would decide

// Returns null if the broker does not show super.users. Apache Kafka's never do.
Result<std::optional<Authorizer>> read_authorizer(Session& session) {
  TRIBUTARY_ASSIGN(const int32_t node, session.cluster().controller());
  const ConfigResource broker{ConfigResource::Type::kBroker, std::to_string(node)};
  const std::string super_users = read_config(session.cluster(), broker, "super.users").value_or("");
  const bool by_default = read_config(session.cluster(), broker, "allow.everyone.if.no.acl.found") == "true";
  if (super_users.empty() && !by_default) return std::nullopt;
  return Authorizer(super_users, by_default);
}

Rules indexed(const AccessRules& all) {
  Rules rules;
  Random ids(0);
  for (const Rule& rule : all) rules.add(Uuid::generate(ids), rule);
  return rules;
}

struct Judge {
  AccessRules all;
  Rules rules;
  Authorizer authorizer;
};

Result<Judge> read_judge(Session& session) {
  const RuleFilter every;
  TRIBUTARY_ASSIGN(const AccessRules all, list_rules(session.cluster(), {&every, 1}));
  TRIBUTARY_ASSIGN(const auto authorizer, read_authorizer(session));
  if (!authorizer)
    session.report.note(
        "the broker shows no super.users, so this assumes that there are none, and that "
        "allow.everyone.if.no.acl.found is false");
  return Judge{all, indexed(all), authorizer.value_or(Authorizer("", false))};
}

std::string reason_text(const Decision& decision) {
  if (decision.rule != nullptr) return to_text(*decision.rule);
  if (decision.reason == Decision::Reason::kSuperUser) return "super.users";
  return decision.allowed ? "no rule covers it, and allow.everyone.if.no.acl.found is true"
                          : "no rule allows it";
}

// `about` has the resource pattern and the host.
AclVerdict verdict_of(Rule about, AclOperation operation, const Decision& decision) {
  about.operation = operation;
  return {std::move(about), decision.allowed, reason_text(decision),
          decision.rule != nullptr ? std::optional(*decision.rule) : std::nullopt};
}

std::vector<ListedRule> as_listed(const AccessRules& rules) {
  std::vector<ListedRule> listed;
  listed.reserve(rules.size());
  for (const Rule& rule : rules) listed.push_back({rule});
  return listed;
}

bool is_about(const Rule& rule, const std::string& principal) {
  return rule.principal == principal || rule.principal == kEveryUser;
}

// A pattern is judged by a name that it covers, and that no narrower pattern has.
Decision decide(const Judge& judge, const Rule& about, AclOperation operation) {
  const bool is_wide = about.pattern == AclPattern::kPrefixed || about.resource_name == kWildcard;
  const std::string name = !is_wide
                               ? about.resource_name
                               : (about.pattern == AclPattern::kPrefixed ? about.resource_name : "") + '\0';
  return judge.authorizer.decide(&judge.rules, {{about.principal}, about.host}, operation,
                                 {about.resource_type, name});
}

// With allow.everyone.if.no.acl.found, the first rule of a resource closes it to all others.
Status note_closed_resources(Session& session, const AccessRules& before, const AccessRules& added) {
  TRIBUTARY_ASSIGN(const auto authorizer, read_authorizer(session));
  if (!authorizer || !authorizer->allows_by_default()) return {};
  const Judge judge{{}, indexed(before), Authorizer("", true)};
  std::set<std::string> closed;
  for (const Rule& rule : added) {
    if (decide(judge, rule, kRead).is_allowed_by_default())
      closed.insert(to_text(AclResource{rule.resource_type, rule.resource_name}) +
                    (rule.pattern == AclPattern::kPrefixed ? "..." : ""));
  }
  for (const std::string& resource : closed)
    session.report.footnote(resource +
                            " had no rules and was open to everybody; with these, all others need rules too");
  return {};
}

Status note_opened_resources(Session& session, const AccessRules& removed) {
  TRIBUTARY_ASSIGN(const auto authorizer, read_authorizer(session));
  if (authorizer && authorizer->allows_by_default() && !removed.empty())
    session.report.footnote(
        "allow.everyone.if.no.acl.found is true: a resource that loses its last rule is open to everybody");
  return {};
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
          {"rule", verdict.rule ? to_json(*verdict.rule) : Json()}};
}

Result<AccessRules> rules_named(const AclOptions& options) {
  using namespace security;
  if (options.principals.empty()) return acl::wrong("name a principal, such as User:anna");
  TRIBUTARY_ASSIGN(const auto rights, acl::rights_named(options));
  std::set<Rule> rules;
  for (const std::string& given :
       options.hosts.empty() ? std::vector{std::string(kWildcard)} : options.hosts) {
    const auto host = security::address_text(given);
    if (!host)
      return acl::wrong(
          fmt::format("'{}' is no IP address; rules know neither host names nor networks", given));
    for (const std::string& principal : acl::principals_of(options)) {
      for (const auto& [resource, operation] : rights)
        rules.insert({resource.type, std::string(resource.name), acl::pattern_of(options, resource),
                      principal, *host, operation,
                      options.deny ? AclPermission::kDeny : AclPermission::kAllow});
    }
  }
  for (const Rule& rule : rules) {
    if (auto fault = fault_of(rule)) return acl::wrong(std::move(*fault));
    TRIBUTARY_TRY(acl::check_can_match(rule));
    const bool has_star = rule.resource_name.ends_with('*');
    if (has_star && (rule.resource_name != kWildcard || options.prefix) &&
        rule.resource_type == AclResourceType::kTopic)
      return acl::wrong("no topic has * in its name; give --prefix without the *, or * alone for all topics");
  }
  return AccessRules(rules.begin(), rules.end());
}

Result<std::vector<ListedRule>> acl_list(Session& session, const AclOptions& options) {
  TRIBUTARY_ASSIGN(const AccessRules rules, acl::select_rules(session, options, true));
  return acl::as_listed(rules);
}

Result<std::vector<ListedRule>> acl_add(Session& session, const AclOptions& options) {
  TRIBUTARY_ASSIGN(const AccessRules rules, rules_named(options));
  const security::RuleFilter every;
  TRIBUTARY_ASSIGN(const AccessRules before, list_rules(session.cluster(), {&every, 1}));
  TRIBUTARY_ASSIGN(const AccessRules added,
                   options.dry_run ? Result<AccessRules>(rules) : create_rules(session, rules));
  if (options.dry_run) session.report.close_with("dry run: these rules would be added");
  if (const Status noted = acl::note_closed_resources(session, before, added); !noted)
    session.report.end_early(noted.error());
  return acl::as_listed(added);
}

// Removes exactly the rules that it has listed, so the dry run shows what a real one does.
Result<std::vector<ListedRule>> acl_remove(Session& session, const AclOptions& options) {
  if (options.all == (!options.principals.empty() || !acl::resources_of(options).empty()))
    return acl::wrong("name a principal or a resource, or else give --all");
  TRIBUTARY_ASSIGN(const AccessRules rules, acl::select_rules(session, options, false));
  if (rules.empty() && !options.all)
    return fail(Errc::kNotFound,
                "there is no such rule; 'acl list' also shows those with a prefix or a wildcard");
  TRIBUTARY_ASSIGN(const AccessRules removed,
                   options.dry_run ? Result<AccessRules>(rules) : delete_rules(session, rules));
  if (options.dry_run) session.report.close_with("dry run: these rules would be removed");
  if (const Status noted = acl::note_opened_resources(session, removed); !noted)
    session.report.end_early(noted.error());
  return acl::as_listed(removed);
}

Result<std::vector<AclVerdict>> acl_check(Session& session, const AclOptions& options) {
  using security::AclOperation;
  if (options.principals.size() != 1) return acl::wrong("name one principal, such as User:anna");
  TRIBUTARY_ASSIGN(const AccessRules asked, rules_named(options));
  if (std::ranges::count(asked, AclOperation::kAll, &security::Rule::operation) > 0)
    return acl::wrong("no request needs 'all'; name the operations, or run 'acl show'");
  TRIBUTARY_ASSIGN(const acl::Judge judge, acl::read_judge(session));
  std::vector<AclVerdict> verdicts;
  for (const security::Rule& right : asked) {
    // A producer works without CREATE.
    if (right.operation == AclOperation::kCreate && options.operations.empty()) continue;
    security::Decision decision = acl::decide(judge, right, right.operation);
    if (!decision.allowed && right.resource_type == security::AclResourceType::kTopic &&
        (right.operation == AclOperation::kCreate || right.operation == AclOperation::kDelete)) {
      const auto wide = judge.authorizer.decide(&judge.rules, {{right.principal}, right.host},
                                                right.operation, security::AclResource::cluster());
      if (wide.allowed) decision = wide;
    }
    verdicts.push_back(acl::verdict_of(right, right.operation, decision));
    if (!decision.allowed)
      session.report.failure(
          right.principal,
          fmt::format("lacks {} on {}", name_of(right.operation),
                      to_text(security::AclResource{right.resource_type, right.resource_name})));
  }
  const auto depends_on_host = [&](const security::Rule& rule) {
    return rule.host != security::kWildcard && acl::is_about(rule, asked.front().principal);
  };
  if (options.hosts.empty() && std::ranges::any_of(judge.all, depends_on_host))
    session.report.footnote("some rules of this user are for one host only; --host takes them into account");
  return verdicts;
}

Result<std::vector<AclVerdict>> acl_show(Session& session, const AclOptions& options) {
  if (options.principals.size() != 1) return acl::wrong("name one principal, such as User:anna");
  TRIBUTARY_ASSIGN(const acl::Judge judge, acl::read_judge(session));
  const std::string principal = acl::principals_of(options).front();
  const bool is_super_user = judge.authorizer.is_super_user({principal});
  std::set<security::Rule> patterns;
  for (const security::Rule& rule : judge.all) {
    if (!is_super_user && acl::is_about(rule, principal))
      patterns.insert({rule.resource_type, rule.resource_name, rule.pattern, principal, rule.host, {}, {}});
  }
  std::vector<AclVerdict> verdicts;
  for (const security::Rule& pattern : patterns) {
    for (const security::AclOperation operation : operations_of(pattern.resource_type)) {
      if (const auto decision = acl::decide(judge, pattern, operation); decision.rule != nullptr)
        verdicts.push_back(acl::verdict_of(pattern, operation, decision));
    }
  }
  if (is_super_user) {
    verdicts.push_back(acl::verdict_of(
        {security::AclResourceType::kAny, "*", security::AclPattern::kLiteral, principal, "*", {}, {}},
        security::AclOperation::kAll, {true, security::Decision::Reason::kSuperUser}));
  } else if (judge.authorizer.allows_by_default()) {
    session.report.note(
        "allow.everyone.if.no.acl.found is true: everybody may also do everything with resources that no "
        "rule covers");
  } else if (verdicts.empty()) {
    session.report.note(fmt::format("no rule is about {}, so it may do nothing", principal));
  }
  return verdicts;
}

}  // namespace tributary::ops
