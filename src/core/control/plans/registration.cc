#include "plans/registration.h"

#include "plans/lost_brokers.h"
#include "plans/update_features.h"
#include "tributary/control/supported_features.h"

namespace tributary::control {
namespace {

namespace md = wire::metadata;

void add_level(RecordList& records, std::string_view feature, int16_t level) {
  md::FeatureLevelRecord record;
  record.name = feature;
  record.feature_level = level;
  records.add(record);
}

bool is_feature_level(const std::string& value) {
  const auto frame = parse_frame(as_bytes(value));
  return frame && frame->type == md::FeatureLevelRecord::kType;
}

int16_t formatted_elr_level(std::span<const std::string> formatted) {
  for (const std::string& value : formatted) {
    if (!is_feature_level(value)) continue;
    const auto record = decode_record<md::FeatureLevelRecord>(*parse_frame(as_bytes(value)));
    if (record && record->name == kElrFeature) return record->feature_level;
  }
  return 0;
}

}  // namespace

RecordList bootstrap_records(std::span<const std::string> formatted, int16_t elr_level,
                             std::string_view min_insync_replicas, bool heals) {
  md::BeginTransactionRecord begin;
  begin.name = "Bootstrap records";
  RecordList records;
  records.add(begin);
  if (std::ranges::none_of(formatted, is_feature_level)) {
    add_level(records, kMetadataVersionFeature, kNewClusterMetadataVersion);
    if (elr_level > 0) add_level(records, kElrFeature, elr_level);
    add_level(records, kGroupVersionFeature, 1);
    add_level(records, kShareVersionFeature, 1);
    add_level(records, kStreamsVersionFeature, 1);
    add_level(records, kTransactionVersionFeature, 2);
  } else {
    elr_level = formatted_elr_level(formatted);
  }
  for (const std::string& value : formatted) records.add_encoded(as_bytes(value));
  const auto set_default = [&](std::string_view name, std::string_view value) {
    md::ConfigRecord config;
    config.resource_type = static_cast<int8_t>(ResourceType::kBroker);
    config.name = name;
    config.value = value;
    records.add(config);
  };
  if (elr_level > 0) set_default(kMinInsyncReplicas, min_insync_replicas);
  if (heals) set_default(kBalanceMode, kHealingMode);
  records.add(md::EndTransactionRecord{});
  return records;
}

wire::metadata::RegisterBrokerRecord registration_record(const wire::BrokerRegistrationRequest& request,
                                                         const RecordVersions& versions) {
  wire::metadata::RegisterBrokerRecord record;
  record.broker_id = request.broker_id;
  record.incarnation_id = request.incarnation_id;
  record.rack = request.rack;
  for (const auto& listener : request.listeners) {
    record.end_points.push_back(
        {listener.name, listener.host, listener.port, listener.security_protocol, {}});
  }
  for (const auto& feature : request.features) {
    record.features.push_back(
        {feature.name, feature.min_supported_version, feature.max_supported_version, {}});
  }
  if (versions.directories) record.log_dirs = request.log_dirs;
  return record;
}

}  // namespace tributary::control
