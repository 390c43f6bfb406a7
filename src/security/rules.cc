#include "tributary/security/rules.h"

#include "tributary/security/host_address.h"

namespace tributary::security {
namespace {

std::string_view key_of(const Uuid& id) { return as_text(id.bytes); }

bool is_exactly_for(const Rule& rule, AclOperation operation) {
  return rule.operation == operation || rule.operation == AclOperation::kAll;
}

// Only ALLOW implies other operations.
bool applies_to(const Rule& rule, AclOperation operation) {
  using enum AclOperation;
  if (is_exactly_for(rule, operation)) return true;
  if (rule.permission != AclPermission::kAllow) return false;
  if (operation == kDescribeConfigs) return rule.operation == kAlterConfigs;
  return operation == kDescribe && (rule.operation == kRead || rule.operation == kWrite ||
                                    rule.operation == kDelete || rule.operation == kAlter);
}

bool grants_writing(const Rule& rule) {
  return rule.resource_type == AclResourceType::kTopic && rule.permission == AclPermission::kAllow &&
         is_exactly_for(rule, AclOperation::kWrite);
}

// The key of a host in a tree. Only networks have keys that the bits of an address can begin with.
std::string host_key(std::string_view host) {
  if (is_network(host)) return std::string(HostBits(host).text());
  return std::string(host.empty() || host.starts_with('/') ? "/none" : host);
}

// Visits what a tree by principal and host has for this caller.
template <typename Tree, typename Visit>
void for_caller(const Tree& by_principal, const Caller& caller, bool has_networks, Visit visit) {
  for (const std::string_view principal : {std::string_view(caller.principal.text), kEveryUser}) {
    const auto* by_host = by_principal.find(principal);
    if (by_host == nullptr) continue;
    for (const std::string_view host : {std::string_view(caller.host), kWildcard}) {
      if (const auto* found = by_host->find(host)) visit(*found);
    }
    if (has_networks)
      by_host->for_each_prefix(HostBits(caller.host).text(), [&](const auto& found, bool) { visit(found); });
  }
}

// Visits the value of this key, or all values if there is no key.
template <typename Tree, typename Visit>
void for_selected(const Tree& tree, const std::optional<std::string_view>& key, Visit visit) {
  if (!key) return tree.for_each(visit);
  if (const auto* found = tree.find(*key)) visit(*found);
}

// Visits the rules of each pattern that covers this name.
template <typename Tree, typename Visit>
void for_covering(const Tree& by_name, std::string_view name, Visit visit) {
  by_name.for_each_prefix(name, [&](const auto& patterns, bool is_whole_name) {
    if (!patterns.prefixed.empty()) visit(patterns.prefixed);
    if (is_whole_name && !patterns.literal.empty()) visit(patterns.literal);
  });
  const auto* every = name == kWildcard ? nullptr : by_name.find(kWildcard);
  if (every != nullptr && !every->literal.empty()) visit(every->literal);
}

}  // namespace

void Rules::update(const Entry& entry, const std::function<void(Entries&)>& change) {
  const Rule& rule = entry.rule;
  by_id_.update(key_of(entry.id), change);
  fingerprint_ ^= std::hash<std::string_view>{}(key_of(entry.id));
  const auto type = static_cast<uint8_t>(rule.resource_type);
  const bool is_literal = rule.pattern == AclPattern::kLiteral;
  if (type >= kTypes || (!is_literal && rule.pattern != AclPattern::kPrefixed)) return;
  by_resource_[type].update(rule.resource_name, [&](Patterns& patterns) {
    (is_literal ? patterns.literal : patterns.prefixed).update(rule.principal, [&](auto& by_host) {
      by_host.update(host_key(rule.host), std::cref(change));
    });
  });
  if (!grants_writing(rule)) return;
  writers_.update(rule.principal, [&](auto& by_host) {
    by_host.update(host_key(rule.host),
                   [&](ById& by_id) { by_id.update(key_of(entry.id), std::cref(change)); });
  });
}

void Rules::add(const Uuid& id, Rule rule) {
  remove(id);
  const auto entry = std::make_shared<const Entry>(Entry{id, std::move(rule)});
  update(*entry, [&](Entries& entries) { entries.push_back(entry); });
  ++size_;
  networks_ += is_network(entry->rule.host) ? 1 : 0;
}

void Rules::remove(const Uuid& id) {
  const Entries* found = by_id_.find(key_of(id));
  if (found == nullptr) return;
  const std::shared_ptr<const Entry> entry = found->front();
  update(*entry, [&](Entries& entries) { std::erase(entries, entry); });
  --size_;
  networks_ -= is_network(entry->rule.host) ? 1 : 0;
}

bool Rules::contains(const Uuid& id) const { return by_id_.find(key_of(id)) != nullptr; }

void Rules::for_each(const Visit& visit) const {
  by_id_.for_each([&](const Entries& only) { visit(*only.front()); });
}

void Rules::for_each_match(const RuleFilter& filter, const Visit& visit) const {
  const auto visit_matching = [&](const Entries& entries) {
    for (const auto& entry : entries) {
      if (filter.matches(entry->rule)) visit(*entry);
    }
  };
  const std::optional<std::string> host = filter.host ? std::optional(host_key(*filter.host)) : std::nullopt;
  const auto visit_pattern = [&](const ByCaller& by_principal) {
    for_selected(by_principal, filter.principal,
                 [&](const auto& by_host) { for_selected(by_host, host, visit_matching); });
  };
  for (const auto& by_name : by_resource_) {
    if (filter.pattern == AclPattern::kMatch && filter.resource_name) {
      for_covering(by_name, *filter.resource_name, visit_pattern);
      continue;
    }
    for_selected(by_name, filter.resource_name, [&](const Patterns& patterns) {
      visit_pattern(patterns.literal);
      visit_pattern(patterns.prefixed);
    });
  }
}

bool Rules::operator==(const Rules& other) const {
  return size_ == other.size_ && !by_id_.any_of([&](const Entries& mine) {
    const Entries* theirs = other.by_id_.find(key_of(mine.front()->id));
    return theirs == nullptr || theirs->front()->rule != mine.front()->rule;
  });
}

Rules::Finding Rules::find(const Caller& caller, AclOperation operation, AclResource resource) const {
  Finding found;
  const auto weigh = [&](const Entries& entries) {
    for (const auto& entry : entries) {
      const Rule& rule = entry->rule;
      if (applies_to(rule, operation) && (found.rule == nullptr || rule.permission != AclPermission::kAllow))
        found.rule = &rule;
    }
  };
  for_covering(by_resource_.at(static_cast<size_t>(resource.type)), resource.name,
               [&](const ByCaller& rules) {
                 found.resource_has_rules = true;
                 for_caller(rules, caller, networks_ > 0, weigh);
               });
  return found;
}

bool Rules::denies_writing_all_of(const Caller& caller, const Rule& allowed) const {
  bool denied = false;
  const auto look_at = [&](const ByCaller& rules) {
    for_caller(rules, caller, networks_ > 0, [&](const Entries& entries) {
      for (const auto& entry : entries)
        denied |= entry->rule.permission == AclPermission::kDeny &&
                  is_exactly_for(entry->rule, AclOperation::kWrite);
    });
  };
  const auto& topics = by_resource_[static_cast<size_t>(AclResourceType::kTopic)];
  if (const Patterns* every = topics.find(kWildcard)) look_at(every->literal);
  const bool is_literal = allowed.pattern == AclPattern::kLiteral;
  if (is_literal && allowed.resource_name == kWildcard) return denied;
  topics.for_each_prefix(allowed.resource_name, [&](const Patterns& patterns, bool is_whole_name) {
    look_at(patterns.prefixed);
    if (is_whole_name && is_literal) look_at(patterns.literal);
  });
  return denied;
}

bool Rules::grant_writing_some_topic(const Caller& caller) const {
  bool granted = false;
  for_caller(writers_, caller, networks_ > 0, [&](const ById& allowing) {
    granted = granted || allowing.any_of([&](const Entries& only) {
      return !denies_writing_all_of(caller, only.front()->rule);
    });
  });
  return granted;
}

}  // namespace tributary::security
