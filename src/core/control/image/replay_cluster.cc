#include <fmt/format.h>

#include "image/kept_records.h"
#include "image/replay_handlers.h"
#include "tributary/control/access_rules.h"
#include "tributary/security/rules.h"

namespace tributary::control {
namespace md = wire::metadata;
namespace {

// Adds a length prefix, so that different lists of parts never give the same text.
void add_part(std::string& to, std::string_view part) {
  to += std::to_string(part.size());
  to += ':';
  to += part;
}

std::string identity(const md::ClientQuotaRecord& record) {
  std::vector<std::string> parts;
  for (const auto& entity : record.entity) {
    std::string part;
    add_part(part, entity.entity_type);
    if (entity.entity_name) add_part(part, *entity.entity_name);
    parts.push_back(std::move(part));
  }
  std::sort(parts.begin(), parts.end());
  std::string whole;
  for (const std::string& part : parts) add_part(whole, part);
  add_part(whole, record.key);
  return whole;
}

// What a record does to the stored records: it sets the one with this key, or removes it.
struct KeptChange {
  KeptKey key;
  bool removes = false;
};

Result<KeptChange> quota_change(const RecordFrame& frame) {
  TRIBUTARY_ASSIGN(const auto record, decode_record<md::ClientQuotaRecord>(frame));
  return KeptChange{quota_key(record), record.remove};
}

Result<KeptChange> controller_change(const RecordFrame& frame) {
  if (frame.type == md::RegisterControllerRecord::kType) {
    TRIBUTARY_ASSIGN(const auto record, decode_record<md::RegisterControllerRecord>(frame));
    return KeptChange{controller_key(record.controller_id)};
  }
  TRIBUTARY_ASSIGN(const auto record, decode_record<md::UnregisterControllerRecord>(frame));
  return KeptChange{controller_key(record.controller_id), true};
}

Result<KeptChange> scram_change(const RecordFrame& frame) {
  if (frame.type == md::UserScramCredentialRecord::kType) {
    TRIBUTARY_ASSIGN(const auto record, decode_record<md::UserScramCredentialRecord>(frame));
    return KeptChange{scram_key(record.mechanism, record.name)};
  }
  TRIBUTARY_ASSIGN(const auto record, decode_record<md::RemoveUserScramCredentialRecord>(frame));
  return KeptChange{scram_key(record.mechanism, record.name), true};
}

Result<KeptChange> token_change(const RecordFrame& frame) {
  if (frame.type == md::DelegationTokenRecord::kType) {
    TRIBUTARY_ASSIGN(const auto record, decode_record<md::DelegationTokenRecord>(frame));
    return KeptChange{{frame.type, std::string(record.token_id)}};
  }
  TRIBUTARY_ASSIGN(const auto record, decode_record<md::RemoveDelegationTokenRecord>(frame));
  return KeptChange{{md::DelegationTokenRecord::kType, std::string(record.token_id)}, true};
}

using ChangeOf = Result<KeptChange> (*)(const RecordFrame&);

ChangeOf change_of(uint16_t type) {
  switch (type) {
    case md::ClientQuotaRecord::kType:
      return quota_change;
    case md::RegisterControllerRecord::kType:
    case md::UnregisterControllerRecord::kType:
      return controller_change;
    case md::UserScramCredentialRecord::kType:
    case md::RemoveUserScramCredentialRecord::kType:
      return scram_change;
    case md::DelegationTokenRecord::kType:
    case md::RemoveDelegationTokenRecord::kType:
      return token_change;
    default:
      return nullptr;
  }
}

}  // namespace

KeptKey quota_key(const md::ClientQuotaRecord& record) {
  return {md::ClientQuotaRecord::kType, identity(record)};
}

KeptKey scram_key(int8_t mechanism, std::string_view user) {
  return {md::UserScramCredentialRecord::kType, fmt::format("{}:{}", int{mechanism}, user)};
}

KeptKey controller_key(int32_t id) { return {md::RegisterControllerRecord::kType, std::to_string(id)}; }

bool is_kept_type(uint16_t type) { return change_of(type) != nullptr; }

Status ImageBuilder::Handlers::keep(ImageBuilder& builder, const RecordFrame& frame, ByteView value) {
  TRIBUTARY_ASSIGN(KeptChange change, change_of(frame.type)(frame));
  if (change.removes) {
    builder.state_.kept_.erase(change.key);
    return {};
  }
  builder.state_.kept_.set(std::move(change.key), std::string(as_text(value)));
  return {};
}

void ImageBuilder::put_config(const ConfigResource& resource, std::string_view name,
                              std::optional<std::string_view> value) {
  const auto* found = state_.configs_.find(resource);
  const auto map = found ? std::make_shared<ConfigMap>(**found) : std::make_shared<ConfigMap>();
  value ? map->set(name, *value) : map->erase(name);
  if (map->empty()) {
    state_.configs_.erase(resource);
  } else {
    state_.configs_.set(resource, map);
  }
}

Status ImageBuilder::Handlers::on(ImageBuilder& builder, const md::ConfigRecord& record) {
  builder.put_config({ResourceType{record.resource_type}, std::string(record.resource_name)}, record.name,
                     record.value);
  return {};
}

Status ImageBuilder::Handlers::on(ImageBuilder& builder, const md::FeatureLevelRecord& record) {
  // kraft.version belongs in a control record. Early Kafka releases wrote it here by mistake.
  if (record.name == "kraft.version") return {};
  auto features = std::make_shared<Image::Features>(*builder.state_.features_);
  if (record.feature_level == 0) {
    if (const auto at = features->find(record.name); at != features->end()) features->erase(at);
  } else {
    features->insert_or_assign(std::string(record.name), record.feature_level);
  }
  builder.state_.features_ = std::move(features);
  return {};
}

Status ImageBuilder::Handlers::on(ImageBuilder& builder, const md::AccessControlEntryRecord& record) {
  auto rules = std::make_shared<security::Rules>(builder.state_.rules());
  rules->add(record.id, rule_in(record));
  builder.state_.rules_ = std::move(rules);
  return {};
}

Status ImageBuilder::Handlers::on(ImageBuilder& builder, const md::RemoveAccessControlEntryRecord& record) {
  auto rules = std::make_shared<security::Rules>(builder.state_.rules());
  rules->remove(record.id);
  builder.state_.rules_ = std::move(rules);
  return {};
}

Status ImageBuilder::Handlers::on(ImageBuilder& builder, const md::ProducerIdsRecord& record) {
  if (record.next_producer_id < builder.state_.next_producer_id_) {
    return fail(Errc::kCorruption, fmt::format("producer ids decrease from {} to {} in the metadata log",
                                               builder.state_.next_producer_id_, record.next_producer_id));
  }
  builder.state_.next_producer_id_ = record.next_producer_id;
  return {};
}

}  // namespace tributary::control
