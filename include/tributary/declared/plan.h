// Compares declarations with a cluster, and says what may be done about each difference. Brokers and
// `tributary apply` share this. Pure functions.
#pragma once
#include <map>
#include <set>
#include <string>
#include <vector>

#include "tributary/config/declarations.h"
#include "tributary/declared/marks.h"
#include "tributary/wire/messages/describe_client_quotas.h"

namespace tributary::declared {

// What a cluster has. It need not be complete beyond the declared names.
struct Facts {
  struct Topic {
    int32_t partitions = 0, replicas = 0;
    std::map<std::string, std::string> settings;  // in effect: those of settings_to_read()
    std::set<std::string> inherited = {};         // those that would change with the brokers' defaults

    // `source` is that of DescribeConfigs.
    void add_setting(std::string_view name, std::string_view value, int8_t source);
  };
  enum class Password { kUnknown, kSame, kOther };

  std::map<std::string, Topic> topics;
  std::map<std::string, std::string> mirrors;  // the link of each, also if the topic is missing
  std::map<std::string, std::map<std::string, Password>> users;  // by name and mechanism
  std::set<security::Rule> rules;
  std::map<config::QuotaName, double> quotas;
  Marks marks;          // of declarations that have existed
  int32_t brokers = 0;  // that run
  int32_t default_replicas = 1;

  void add_quotas(const wire::DescribeClientQuotasResponse& described);
  void add_mirrors(const control::ConfigMap& broker_defaults);
};

std::vector<std::string_view> settings_to_read(const config::DeclaredTopic& topic);

enum class Subject { kRule, kQuota, kUser, kTopic, kSetting, kPartitions, kReplicas };
enum class Step {
  kCreate,    // brokers take only this step
  kRecreate,  // somebody has deleted it
  kChange,    // loses nothing
  kPassword,  // locks out the clients that have the old one
  kWait,      // for more brokers
  kManual,    // no file may cause this
};

// Points into the declarations.
struct Difference {
  Subject subject;
  Step step;
  std::string name;
  std::string where;
  std::string field = {};  // a setting, a mechanism or the key of a quota
  std::string actual = {}, declared = {};
  std::string reason = {};  // of kWait and kManual, with the way out
  const config::DeclaredTopic* topic = nullptr;
  const config::DeclaredUser* user = nullptr;
  const security::Rule* rule = nullptr;
  const std::pair<const config::QuotaName, config::DeclaredQuota>* quota = nullptr;

  std::string_view type() const;  // topic, user, acl or quota
  std::string title() const;      // topic bids, retention.ms
  std::string text() const;       // what differs
};

struct Plan {
  std::vector<Difference> differences;
  Marks marks;  // of the declarations that exist or have existed
};
Plan make_plan(const config::Declarations& declarations, const Facts& facts);

// user=anna,client.id=<default>
std::string name_of(const security::QuotaEntity& entity);

template <typename Part>
security::QuotaEntity entity_of(const std::vector<Part>& parts) {
  security::QuotaEntity entity;
  for (const Part& part : parts)
    (part.entity_type == "client-id" ? entity.client_id : entity.user) = part.entity_name.value_or("");
  return entity;
}

}  // namespace tributary::declared
