#include "access/lockouts.h"

#include <map>
#include <set>

#include "common/wording.h"
#include "tributary/base/random.h"
#include "tributary/ops/user_verbs.h"
#include "tributary/security/host_address.h"
#include "tributary/security/rule_text.h"

namespace tributary::ops {
namespace lockouts {
namespace {

using namespace security;
using Principals = std::set<std::string>;
using Operations = std::set<AclOperation>;

// A node whose certificate or ticket names it is known by what only nodes do.
Principals principals_of_nodes(const std::vector<BrokerAccess>& brokers, const AccessRules& rules) {
  Principals nodes;
  bool is_complete = true;
  for (const BrokerAccess& broker : brokers) {
    for (const reports::OwnLogin& login : broker.logins) nodes.insert(login.principal);
    is_complete = is_complete && !broker.logins.empty();
  }
  if (nodes.erase("") == 0 && is_complete) return nodes;
  const auto add_actors = [&](const AccessRules& rights) {
    for (const Rule& right : rights) {
      if (right.operation == AclOperation::kClusterAction && right.permission == AclPermission::kAllow &&
          right.principal != kEveryUser)
        nodes.insert(right.principal);
    }
  };
  add_actors(rules);
  for (const BrokerAccess& broker : brokers) add_actors(broker.open_uses);
  return nodes;
}

std::string resource_text(const Rule& rule) {
  return to_text(AclResource{rule.resource_type, rule.resource_name}) +
         (rule.pattern == AclPattern::kPrefixed ? "..." : "");
}

std::string operations_text(const Operations& operations) {
  std::vector<std::string> names;
  for (const AclOperation operation : operations) names.emplace_back(name_of(operation));
  return in_words(std::move(names));
}

class Forecast {
 public:
  Forecast(const RuleChange& change, Principals nodes)
      : change_(change), nodes_(std::move(nodes)), before_(index_rules(change.before)) {
    std::set<Rule> after(change.before.begin(), change.before.end());
    after.insert(change.added.begin(), change.added.end());
    for (const Rule& rule : change.removed) after.erase(rule);
    after_ = index_rules({after.begin(), after.end()});
    everybody_ = nodes_;
    everybody_.emplace(kEveryUser);  // as a caller, it stands for those whom no rule names
    for (const Rule& rule : after) everybody_.insert(rule.principal);
  }

  void add_user(const std::string& name) { everybody_.insert(Principal::of_user(name).text); }

  void judge_rules(const Authorizer& authorizer) {
    for (const Rule& rule : change_.added) judge_added(authorizer, rule);
    for (const Rule& rule : change_.removed) {
      if (rule.permission == AclPermission::kAllow) probe_whom_it_names(authorizer, rule);
      if (is_open(authorizer, after_, rule)) opened_.insert(resource_text(rule));
    }
  }

  void judge_uses(const Authorizer& authorizer, const AccessRules& uses) {
    for (const Rule& use : uses) {
      if (decide_pattern(authorizer, before_, use, use.operation).allowed &&
          !decide_pattern(authorizer, after_, use, use.operation).allowed)
        cut_off_[{use.principal, resource_text(use)}].insert(use.operation);
    }
  }

  const std::string& harm_to_nodes() const { return harm_to_nodes_; }

  // The most urgent come first.
  std::vector<std::string> sentences() const {
    std::vector<std::string> lines;
    if (!harm_to_nodes_.empty()) lines.push_back(harm_to_nodes_);
    for (const auto& [who, operations] : cut_off_)
      lines.push_back(fmt::format("{} {} locked out of {}, where it has used {}", shown(who.first),
                                  tense("would be", "is"), who.second, operations_text(operations)));
    for (const std::string& resource : closed_)
      lines.push_back(
          resource +
          " had no ACLs and was open to everybody; with these ACLs, all other clients need ACLs too");
    for (const auto& [resource, losers] : lost_) add_losses(resource, losers, lines);
    for (const std::string& resource : opened_)
      lines.push_back(fmt::format(
          "{} {} its last ACL, and {} open to everybody, because allow.everyone.if.no.acl.found is true",
          resource, tense("would lose", "has lost"), tense("be", "is")));
    return lines;
  }

 private:
  using Losers = std::map<std::string, Operations>;

  std::string_view tense(std::string_view planned, std::string_view done) const {
    return change_.dry_run ? planned : done;
  }

  static bool is_open(const Authorizer& authorizer, const Rules& rules, Rule about) {
    about.principal = kEveryUser;
    return decide_pattern(authorizer, rules, about, AclOperation::kDescribe).is_allowed_by_default();
  }

  void judge_added(const Authorizer& authorizer, const Rule& rule) {
    if (is_open(authorizer, before_, rule) && closed_.insert(resource_text(rule)).second)
      for (const std::string& principal : everybody_) probe(authorizer, rule, principal, resource_text(rule));
    if (rule.permission != AclPermission::kDeny) return;
    probe_whom_it_names(authorizer, rule);
    // A wide denial also takes what narrower rules allow.
    for (Rule narrow : change_.before) {
      const bool meets = rule.principal == narrow.principal || rule.principal == kEveryUser ||
                         narrow.principal == kEveryUser;
      if (narrow.permission != AclPermission::kAllow || !meets || !covers_resource(rule, narrow)) continue;
      if (rule.principal != kEveryUser) narrow.principal = rule.principal;
      if (!security::covers_host(rule.host, narrow.host)) narrow.host = rule.host;
      probe_whom_it_names(authorizer, narrow);
    }
  }

  void probe_whom_it_names(const Authorizer& authorizer, const Rule& rule) {
    const std::string resource =
        resource_text(rule) + (rule.host == kWildcard ? "" : " from " + shown(rule.host));
    if (rule.principal != kEveryUser) return probe(authorizer, rule, rule.principal, resource);
    for (const std::string& principal : everybody_) probe(authorizer, rule, principal, resource);
  }

  void probe(const Authorizer& authorizer, Rule about, const std::string& principal,
             const std::string& resource) {
    about.principal = principal;
    for (const AclOperation operation : operations_of(about.resource_type)) {
      const Decision was = decide_pattern(authorizer, before_, about, operation),
                     is = decide_pattern(authorizer, after_, about, operation);
      if (!was.allowed || is.allowed) continue;
      lost_[resource][principal].insert(operation);
      // Replication goes on if a topic or a group merely gets its first rule.
      const bool is_grave =
          was.rule != nullptr || is.rule != nullptr || about.resource_type == AclResourceType::kCluster;
      if (is_grave && nodes_.contains(principal))
        harm_to_nodes_ = fmt::format(
            "{} is the inter-broker principal and is not a super user, and {} {} on {}; nodes need these "
            "permissions for each other and for the console",
            shown(principal), change_.force ? tense("would lose", "has lost") : "would lose",
            operations_text(lost_[resource][principal]), resource);
    }
  }

  void add_losses(const std::string& resource, const Losers& losers, std::vector<std::string>& lines) const {
    std::map<Operations, std::vector<std::string>> by_loss;
    for (const auto& [principal, operations] : losers) {
      if (principal != kEveryUser)
        by_loss[operations].push_back(shown(principal) +
                                      (nodes_.contains(principal) ? " (the nodes and the console)" : ""));
    }
    if (const auto rest = losers.find(std::string(kEveryUser)); rest != losers.end())
      by_loss[rest->second].emplace_back("all other clients except super users");
    for (const auto& [operations, names] : by_loss)
      lines.push_back(fmt::format("on {}, {} {} {}", resource, in_words(names), tense("would lose", "lost"),
                                  operations_text(operations)));
  }

  const RuleChange& change_;
  const Principals nodes_;
  const Rules before_;
  Rules after_;
  Principals everybody_;
  std::map<std::string, Losers> lost_;                                 // by resource
  std::map<std::pair<std::string, std::string>, Operations> cut_off_;  // by principal and resource
  std::set<std::string> closed_, opened_;
  std::string harm_to_nodes_;
};

}  // namespace
}  // namespace lockouts

security::Rules index_rules(const AccessRules& rules) {
  security::Rules index;
  Random ids(0);
  for (const security::Rule& rule : rules) index.add(Uuid::generate(ids), rule);
  return index;
}

security::Decision decide_pattern(const security::Authorizer& authorizer, const security::Rules& rules,
                                  const security::Rule& about, security::AclOperation operation) {
  std::string name = about.resource_name;
  if (about.pattern == security::AclPattern::kPrefixed) {
    name += '\0';
  } else if (name == security::kWildcard) {
    name = about.resource_type == security::AclResourceType::kCluster ? std::string(security::kClusterName)
                                                                      : std::string(1, '\0');
  }
  return authorizer.decide(&rules, {{about.principal}, about.host}, operation, {about.resource_type, name});
}

bool covers_resource(const security::Rule& wide, const security::Rule& narrow) {
  return security::RuleFilter{narrow.resource_type, narrow.resource_name, security::AclPattern::kMatch}
      .matches(wide);
}

Result<Lockouts> foresee_lockouts(Session& session, const std::vector<BrokerAccess>& brokers,
                                  const RuleChange& change) {
  lockouts::Forecast forecast(change, lockouts::principals_of_nodes(brokers, change.before));
  for (const std::string& name : user_names(session.cluster()).value_or(std::vector<std::string>()))
    forecast.add_user(name);
  std::set<std::pair<std::string, bool>> settings;
  std::vector<int32_t> unknown;
  for (const BrokerAccess& broker : brokers) {
    if (broker.fault) unknown.push_back(broker.id);
    if (broker.fault || !broker.has_authorizer) continue;
    if (settings.emplace(broker.super_users, broker.allows_by_default).second)
      forecast.judge_rules(broker.authorizer());
    forecast.judge_uses(broker.authorizer(), broker.open_uses);
  }
  if (settings.empty()) forecast.judge_rules({"", false});
  if (!forecast.harm_to_nodes().empty() && !change.force) {
    session.report.offer_force();
    return fail(Errc::kUnsupported,
                forecast.harm_to_nodes() + ". Add it to super.users first, or use --force");
  }
  std::vector<std::string> lines = forecast.sentences();
  const bool is_harmless =
      lines.empty() && unknown.empty() && std::ranges::any_of(brokers, &BrokerAccess::shows_settings);
  if (!unknown.empty()) {
    lines.push_back(
        fmt::format("cannot determine who is locked out on {}: {}", name_brokers(unknown),
                    std::ranges::find(brokers, unknown.front(), &BrokerAccess::id)->fault->message));
  } else if (lines.empty() && change.dry_run) {
    lines.emplace_back(std::ranges::any_of(brokers, &BrokerAccess::shows_settings)
                           ? "nobody would lose a permission"
                           : "nobody would lose a permission, unless allow.everyone.if.no.acl.found is true; "
                             "the brokers do not report that setting");
  }
  return Lockouts{std::move(lines), is_harmless};
}

}  // namespace tributary::ops
