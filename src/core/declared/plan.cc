#include "tributary/declared/plan.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "risks.h"
#include "tributary/config/validate.h"
#include "tributary/link/mirror_topic.h"
#include "tributary/security/rule_text.h"

namespace tributary::declared {
namespace {

constexpr const char* kCleanupPolicy = "cleanup.policy";

template <typename Map>
const typename Map::mapped_type* find_in(const Map& map, const typename Map::key_type& key) {
  const auto found = map.find(key);
  return found == map.end() ? nullptr : &found->second;
}

class Planner {
 public:
  explicit Planner(const Facts& facts) : facts_(facts) {}

  // Denials come first, so that a rule never allows more than is declared.
  Plan run(const config::Declarations& all) {
    for (const auto permission : {security::AclPermission::kDeny, security::AclPermission::kAllow}) {
      for (const auto& [one, where] : all.rules)
        if (one.permission == permission) rule(one, where);
    }
    for (const auto& one : all.quotas) quota(one);
    for (const auto& [name, one] : all.users) user(name, one);
    for (const auto& [name, one] : all.topics) topic(name, one);
    return std::move(plan_);
  }

 private:
  // Keeps the mark, and returns the step for a declaration that differs.
  Step note(std::string mark, bool exists) {
    if (!exists && !facts_.marks.contains(mark)) return Step::kCreate;
    plan_.marks.insert(std::move(mark));
    return exists ? Step::kChange : Step::kRecreate;
  }

  Difference& add(Difference difference) { return plan_.differences.emplace_back(std::move(difference)); }

  void rule(const security::Rule& rule, const std::string& where) {
    const bool exists = facts_.rules.contains(rule);
    const Step step = note(mark_of_rule(rule), exists);
    if (!exists) add({Subject::kRule, step, to_text(rule), where}).rule = &rule;
  }

  void quota(const std::pair<const config::QuotaName, config::DeclaredQuota>& quota) {
    const auto& [entity, key] = quota.first;
    const double* actual = find_in(facts_.quotas, quota.first);
    const Step step = note(mark_of_quota(entity, key), actual != nullptr);
    if (actual != nullptr && *actual == quota.second.value) return;
    add({Subject::kQuota, step, name_of(entity), quota.second.where, key,
         actual ? fmt::to_string(*actual) : "", fmt::to_string(quota.second.value)})
        .quota = &quota;
  }

  // A user must never have two passwords. So a new one is also for mechanisms that are not declared.
  void user(const std::string& name, const config::DeclaredUser& user) {
    const auto* found = find_in(facts_.users, name);
    const auto present = found ? *found : std::map<std::string, Facts::Password>{};
    const auto differs = [&](Step step, const std::string& mechanism) -> Difference& {
      return add({.subject = Subject::kUser,
                  .step = step,
                  .name = name,
                  .where = user.where,
                  .field = mechanism,
                  .user = &user});
    };
    bool is_same = true;
    for (const auto& [mechanism, password] : present) {
      is_same = is_same && password == Facts::Password::kSame;
      if (password != Facts::Password::kOther) continue;
      differs(Step::kPassword, mechanism).actual = "[hidden]";
      plan_.marks.insert(mark_of_own_password(name));
    }
    for (const std::string& mechanism : user.mechanisms) {
      const Step step = note(mark_of_user(name, mechanism), present.contains(mechanism));
      if (!present.contains(mechanism)) differs(is_same ? step : Step::kPassword, mechanism);
    }
  }

  void topic(const std::string& name, const config::DeclaredTopic& topic) {
    const Facts::Topic* actual = find_in(facts_.topics, name);
    const size_t first = plan_.differences.size();
    Difference missing{Subject::kTopic, note(mark_of_topic(name), actual != nullptr), name, topic.where};
    missing.topic = &topic;
    const int32_t replicas = topic.replicas.value_or(facts_.default_replicas);
    if (missing.step == Step::kCreate && replicas > facts_.brokers) {
      missing.step = Step::kWait;
      missing.reason = fmt::format(
          "it needs {} running brokers, but the cluster has {}; start more brokers, or lower its "
          "replication.factor",
          replicas, facts_.brokers);
    }
    if (actual == nullptr) {
      add(std::move(missing));
    } else {
      compare_shape(name, topic, *actual);
      compare_settings(name, topic, *actual);
    }
    if (const std::string* link = find_in(facts_.mirrors, name)) {
      for (Difference& one : std::span(plan_.differences).subspan(first))
        forbid(one, fmt::format("it belongs to link {0}; see 'tributary link describe {0}'", *link));
    }
  }

  static void forbid(Difference& difference, std::string reason) {
    difference.step = Step::kManual;
    difference.reason = std::move(reason);
  }

  void compare_shape(const std::string& name, const config::DeclaredTopic& topic,
                     const Facts::Topic& actual) {
    if (topic.replicas && *topic.replicas != actual.replicas)
      add({Subject::kReplicas, Step::kManual, name, topic.where, "replication.factor",
           std::to_string(actual.replicas), std::to_string(*topic.replicas),
           fmt::format("this moves data; run 'tributary topic reassign {} --replicas {}'", name,
                       *topic.replicas)});
    if (!topic.partitions || *topic.partitions == actual.partitions) return;
    Difference& count = add({Subject::kPartitions, Step::kChange, name, topic.where, "partitions",
                             std::to_string(actual.partitions), std::to_string(*topic.partitions)});
    count.topic = &topic;
    const std::string* policy = find_in(actual.settings, kCleanupPolicy);
    if (*topic.partitions < actual.partitions) {
      forbid(count, "the number of partitions cannot be reduced; correct the file");
    } else if (policy == nullptr || policy->find("compact") != std::string::npos) {
      forbid(count,
             "the keys of a compacted topic would map to different partitions; if you want that, use "
             "'tributary topic add-partitions'");
    }
  }

  void compare_settings(const std::string& name, const config::DeclaredTopic& topic,
                        const Facts::Topic& actual) {
    for (const auto& [setting, value] : topic.settings) {
      const std::string* found = find_in(actual.settings, setting);
      const std::string present =
          found ? config::normalize_topic_config(setting, *found).value_or(*found) : "unknown";
      if (present == value && actual.inherited.contains(setting))
        add({Subject::kSetting, Step::kChange, name, topic.where, setting, present + " (default)", value});
      if (present == value) continue;
      Difference& change =
          add({Subject::kSetting, Step::kChange, name, topic.where, setting, present, value});
      if (const std::string_view risk = risk_of(actual, setting, value); !risk.empty())
        forbid(change, fmt::format("{}; if you want that, run 'tributary topic alter-config {} --set {}={}'",
                                   risk, name, setting, value));
    }
  }

  const Facts& facts_;
  Plan plan_;
};

}  // namespace

void Facts::Topic::add_setting(std::string_view name, std::string_view value, int8_t source) {
  constexpr int8_t kTopicConfig = 1;
  settings.emplace(name, value);
  if (source != kTopicConfig) inherited.emplace(name);
}

void Facts::add_quotas(const wire::DescribeClientQuotasResponse& described) {
  if (!described.entries) return;
  for (const auto& entry : *described.entries)
    for (const auto& one : entry.values) quotas[{entity_of(entry.entity), std::string(one.key)}] = one.value;
}

void Facts::add_mirrors(const control::ConfigMap& broker_defaults) {
  link::MirrorTopics::read(&broker_defaults, {})->for_each([&](const std::string& name, const auto& mirror) {
    if (mirror.state != link::MirrorTopicState::kPromoted) mirrors[name] = mirror.link;
  });
}

std::vector<std::string_view> settings_to_read(const config::DeclaredTopic& topic) {
  std::vector<std::string_view> names{kCleanupPolicy};
  for (const auto& [name, value] : topic.settings) names.emplace_back(name);
  return names;
}

std::string_view Difference::type() const {
  if (subject == Subject::kRule) return "acl";
  if (subject == Subject::kQuota) return "quota";
  return subject == Subject::kUser ? "user" : "topic";
}

std::string Difference::title() const {
  return fmt::format("{} {}{}", type(), name, field.empty() ? "" : fmt::format(" ({})", field));
}

std::string Difference::text() const {
  if (step == Step::kRecreate) return "was deleted";
  if (actual.empty() && subject != Subject::kSetting) return "is missing";
  return subject == Subject::kUser ? "has another password" : fmt::format("is {}, not {}", actual, declared);
}

Plan make_plan(const config::Declarations& declarations, const Facts& facts) {
  return Planner(facts).run(declarations);
}

std::string name_of(const security::QuotaEntity& entity) {
  std::vector<std::string> parts;
  for (const auto& [type, name] :
       {std::pair{"user", entity.user}, std::pair{"client.id", entity.client_id}}) {
    if (!name) continue;
    const bool is_plain = security::shown(*name) == *name;
    parts.push_back(name->empty() ? fmt::format("{}={}", type, config::kDefaultEntity)
                    : is_plain    ? fmt::format("{}={}", type, *name)
                                  : fmt::format("{}={:?}", type, *name));
  }
  return fmt::to_string(fmt::join(parts, ","));
}

}  // namespace tributary::declared
