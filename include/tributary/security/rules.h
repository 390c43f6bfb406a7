// The access rules of a cluster, with an index. What it says about a request is what Kafka's
// StandardAuthorizer says. A question allocates nothing, and costs as much as its names are long, however
// many rules there are. Copies share structure, so a change costs about its own size. Each copy may be read
// by many threads.
#pragma once
#include <array>
#include <functional>
#include <memory>
#include <vector>

#include "tributary/base/uuid.h"
#include "tributary/security/principal.h"
#include "tributary/security/radix_tree.h"
#include "tributary/security/rule.h"

namespace tributary::security {

class Rules {
 public:
  struct Entry {
    Uuid id;
    Rule rule;
  };
  using Visit = std::function<void(const Entry&)>;

  // Replaces a rule with the same id. A rule of a kind that this version does not know is only kept.
  void add(const Uuid& id, Rule rule);
  void remove(const Uuid& id);  // does nothing if there is no such rule

  size_t size() const { return size_; }
  bool contains(const Uuid& id) const;
  // Differs between two sets of rules, unless they have the same ids.
  uint64_t fingerprint() const { return fingerprint_; }
  void for_each(const Visit& visit) const;  // by id
  // The rules of one resource pattern come one after another.
  void for_each_match(const RuleFilter& filter, const Visit& visit) const;
  bool operator==(const Rules& other) const;

  struct Finding {
    const Rule* rule = nullptr;       // one that denies if there is any, else one that allows
    bool resource_has_rules = false;  // of anybody, for any operation
  };
  Finding find(const Caller& caller, AclOperation operation, AclResource resource) const;
  // Returns whether a rule lets the caller write to some topic, and no denial covers all of that rule.
  bool grant_writing_some_topic(const Caller& caller) const;

 private:
  using Entries = std::vector<std::shared_ptr<const Entry>>;
  using ById = RadixTree<Entries>;                 // with one entry each
  using ByCaller = RadixTree<RadixTree<Entries>>;  // by principal, then by host
  struct Patterns {
    ByCaller literal;
    ByCaller prefixed;
    bool empty() const { return literal.empty() && prefixed.empty(); }
  };
  static constexpr size_t kTypes = static_cast<size_t>(AclResourceType::kUser) + 1;

  // Calls `change` with each list that has this rule, or should have it.
  void update(const Entry& entry, const std::function<void(Entries&)>& change);
  bool denies_writing_all_of(const Caller& caller, const Rule& allowed) const;

  ById by_id_;
  std::array<RadixTree<Patterns>, kTypes> by_resource_;  // by type, then by name
  RadixTree<RadixTree<ById>> writers_;                   // allowed to write to topics: by principal and host
  size_t size_ = 0;
  size_t networks_ = 0;  // rules whose host is one
  uint64_t fingerprint_ = 0;
};

}  // namespace tributary::security
