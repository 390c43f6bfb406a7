#include "tributary/declared/requests.h"

#include <deque>

#include "tributary/control/access_rules.h"
#include "tributary/crypto/scram.h"

namespace tributary::declared {
namespace {

using Batch = std::span<const Difference* const>;

constexpr int32_t kHeaviestBatch = 1000;  // about as many records of the metadata log
constexpr int32_t kWeightOfUnknownTopic = 50, kWeightOfPassword = 20;

Outcomes by_name(const auto& results, auto name_in) {
  Outcomes outcomes;
  for (const auto& result : results)
    outcomes[std::string(name_in(result))] = {result.error_code,
                                              std::string(result.error_message.value_or(""))};
  return outcomes;
}

// A request may change only one credential of a user.
std::pair<Subject, std::string_view> request_kind(const Difference* one) {
  return {one->subject, one->subject == Subject::kUser ? std::string_view(one->field) : ""};
}

int32_t weight_of(const Difference& one) {
  if (one.topic == nullptr) return one.user != nullptr ? kWeightOfPassword : 1;
  return one.topic->partitions.value_or(kWeightOfUnknownTopic) +
         static_cast<int32_t>(one.topic->settings.size());
}

// The settings of a topic stay together, because the controller checks them against each other.
Batch first_batch(Batch rest) {
  size_t count = 1;
  for (int32_t weight = weight_of(*rest[0]); count < rest.size(); ++count) {
    weight += weight_of(*rest[count]);
    if (weight > kHeaviestBatch && rest[count]->name != rest[count - 1]->name) break;
  }
  return rest.first(count);
}

RulesCall rules_call(Batch batch) {
  RulesCall call;
  for (const Difference* one : batch)
    call.request.creations.push_back(control::fields_of<wire::CreateAclsRequest::AclCreation>(*one->rule));
  return call;
}

QuotasCall quotas_call(Batch batch) {
  QuotasCall call;
  auto& entries = call.request.entries;
  const auto add_part = [&](std::string_view type, const std::optional<std::string>& name) {
    if (name)
      entries.back().entity.push_back(
          {type, name->empty() ? std::nullopt : std::optional<std::string_view>(*name), {}});
  };
  for (const Difference* one : batch) {
    const security::QuotaEntity& entity = one->quota->first.first;
    if (entries.empty() || entity_of(entries.back().entity) != entity) {
      entries.emplace_back();
      add_part("user", entity.user);
      add_part("client-id", entity.client_id);
    }
    entries.back().ops.push_back({one->field, one->quota->second.value, false, {}});
  }
  return call;
}

UsersCall users_call(Batch batch, std::deque<std::string>& kept) {
  UsersCall call;
  for (const Difference* one : batch) {
    const crypto::Hash hash = *crypto::scram_hash_of(one->field);
    const std::string& salt = kept.emplace_back(crypto::random_text());
    const std::string& salted = kept.emplace_back(
        crypto::salted_password(hash, *one->user->password, salt, crypto::kFewestIterations));
    call.request.upsertions.push_back({one->name,
                                       static_cast<int8_t>(hash),
                                       crypto::kFewestIterations,
                                       as_bytes(salt),
                                       as_bytes(salted),
                                       {}});
  }
  return call;
}

TopicsCall topics_call(Batch batch) {
  TopicsCall call;
  call.request.timeout_ms = kRequestTimeoutMs;
  for (const Difference* one : batch) {
    auto& topic = call.request.topics.emplace_back();
    topic.name = one->name;
    topic.num_partitions = one->topic->partitions.value_or(-1);
    topic.replication_factor = static_cast<int16_t>(one->topic->replicas.value_or(-1));
    for (const auto& [name, value] : one->topic->settings) topic.configs.push_back({name, value, {}});
  }
  return call;
}

SettingsCall settings_call(Batch batch) {
  constexpr int8_t kSet = 0;
  SettingsCall call;
  auto& resources = call.request.resources;
  for (const Difference* one : batch) {
    if (resources.empty() || resources.back().resource_name != one->name)
      resources.push_back({static_cast<int8_t>(control::ResourceType::kTopic), one->name, {}, {}});
    resources.back().configs.push_back({one->field, kSet, one->declared, {}});
  }
  return call;
}

PartitionsCall partitions_call(Batch batch) {
  PartitionsCall call;
  call.request.timeout_ms = kRequestTimeoutMs;
  for (const Difference* one : batch)
    call.request.topics.push_back({one->name, *one->topic->partitions, std::nullopt, {}});
  return call;
}

AnyCall call_for(Batch batch, std::deque<std::string>& kept) {
  const Subject subject = batch.front()->subject;
  if (subject == Subject::kRule) return rules_call(batch);
  if (subject == Subject::kQuota) return quotas_call(batch);
  if (subject == Subject::kUser) return users_call(batch, kept);
  if (subject == Subject::kTopic) return topics_call(batch);
  if (subject == Subject::kSetting) return settings_call(batch);
  return partitions_call(batch);
}

}  // namespace

Outcomes outcomes_of(const RulesCall::Response& response) {
  return by_name(response.results, [place = 0](const auto&) mutable { return std::to_string(place++); });
}
Outcomes outcomes_of(const QuotasCall::Response& response) {
  return by_name(response.entries, [](const auto& entry) { return name_of(entity_of(entry.entity)); });
}
Outcomes outcomes_of(const UsersCall::Response& response) {
  return by_name(response.results, [](const auto& result) { return result.user; });
}
Outcomes outcomes_of(const TopicsCall::Response& response) {
  return by_name(response.topics, [](const auto& topic) { return topic.name; });
}
Outcomes outcomes_of(const SettingsCall::Response& response) {
  return by_name(response.responses, [](const auto& result) { return result.resource_name; });
}
Outcomes outcomes_of(const PartitionsCall::Response& response) {
  return by_name(response.results, [](const auto& result) { return result.name; });
}

Status carry_out(const std::vector<const Difference*>& chosen, const Send& send,
                 const std::function<void(const Difference&, const Outcome&)>& report) {
  std::map<std::pair<Subject, std::string_view>, std::vector<const Difference*>> by_kind;
  for (const Difference* one : chosen) {
    if (one->user != nullptr && !one->user->password) {
      report(*one, {wire::ErrorCode::kUnacceptableCredential, one->user->password.error().message});
    } else if (one->step != Step::kManual && one->step != Step::kWait) {
      by_kind[request_kind(one)].push_back(one);
    }
  }
  const Outcome unanswered{wire::ErrorCode::kUnknownServerError, "the controller returned no result"};
  for (const auto& [kind, all] : by_kind) {
    for (Batch rest = all; !rest.empty();) {
      const Batch batch = first_batch(rest);
      rest = rest.subspan(batch.size());
      std::deque<std::string> kept;
      AnyCall call = call_for(batch, kept);
      TRIBUTARY_ASSIGN(const Outcomes outcomes, send(call));
      for (size_t i = 0; i < batch.size(); ++i) {
        const auto found = outcomes.find(kind.first == Subject::kRule ? std::to_string(i) : batch[i]->name);
        report(*batch[i], found == outcomes.end() ? unanswered : found->second);
      }
    }
  }
  return {};
}

}  // namespace tributary::declared
