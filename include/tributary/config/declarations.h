// The topics, users, access rules and quotas that YAML files declare. They are no settings, so nothing that
// prints or describes settings can show a password.
#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>

#include "tributary/config/load.h"
#include "tributary/security/quota_table.h"
#include "tributary/security/rule.h"

namespace tributary::config {

inline constexpr size_t kMostDeclarations = 100'000;
// In a quota, this stands for each user or client id that has none of its own.
inline constexpr std::string_view kDefaultEntity = "<default>";

struct DeclaredTopic {
  std::optional<int32_t> partitions, replicas;  // null: the cluster's default
  std::map<std::string, std::string> settings;  // in normal form
  std::string where;
};

struct DeclaredUser {
  Result<std::string> password;  // only load_declarations() leaves an error here
  std::set<std::string> mechanisms;
  std::string where;
};

struct DeclaredQuota {
  double value = 0;
  std::string where;
};
using QuotaName = std::pair<security::QuotaEntity, std::string>;  // whose, and Kafka's key

struct Declarations {
  std::map<std::string, DeclaredTopic> topics;
  std::map<std::string, DeclaredUser> users;
  std::map<security::Rule, std::string> rules;  // with the place of each
  std::map<QuotaName, DeclaredQuota> quotas;

  size_t size() const { return topics.size() + users.size() + rules.size() + quotas.size(); }
};

// Like load() of load.h, which checks the declarations and drops them.
LoadResult load(const Sources& sources, const Surroundings& surroundings, Declarations& declarations);

// Skips the values of settings, so their variables and files need not exist. Nor need those of passwords.
Result<Declarations> load_declarations(const std::vector<std::string>& yaml_files,
                                       const Surroundings& surroundings);

}  // namespace tributary::config
