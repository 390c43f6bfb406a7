#include "plans/update_features.h"

#include <fmt/format.h>

#include <algorithm>

#include "image/config_view.h"
#include "image/kept_records.h"
#include "image/record_versions.h"
#include "image/replica_logs.h"
#include "tributary/control/supported_features.h"
#include "tributary/wire/records/metadata.h"

namespace tributary::control {
namespace {

using wire::ErrorCode;
using wire::UpdateFeaturesRequest;
using wire::UpdateFeaturesResponse;

constexpr int16_t kElrMetadataVersion = 23;
constexpr int16_t kKRaftVersion = 1;
constexpr SupportedFeature kSupported[] = {
    {kElrFeature, 0, 1},
    {kGroupVersionFeature, 0, 1},
    {kKRaftVersionFeature, 0, kKRaftVersion},
    {kMetadataVersionFeature, kMinMetadataVersion, kMaxMetadataVersion},
    {kShareVersionFeature, 0, 2},
    {kStreamsVersionFeature, 0, 1},
    {kTransactionVersionFeature, 0, 2},
    {kTributaryFeature, 0, kOwnLevel},  // the range must contain 0, the finalized level
};

constexpr int8_t kUpgrade = 1;
constexpr int8_t kSafeDowngrade = 2;
constexpr int8_t kUnsafeDowngrade = 3;

SupportedFeature supported(std::string_view name) {
  const auto found = std::ranges::find(kSupported, name, &SupportedFeature::name);
  return found == std::end(kSupported) || name == kTributaryFeature ? SupportedFeature{name, 0, 0} : *found;
}

int8_t upgrade_type(const UpdateFeaturesRequest::FeatureUpdateKey& update, int16_t version) {
  if (version > 0) return update.upgrade_type;
  return update.allow_downgrade ? kSafeDowngrade : kUpgrade;
}

class FeatureUpdater {
 public:
  FeatureUpdater(const OperationContext& context, const std::vector<quorum::Voter>& voters)
      : context_(context), voters_(voters) {}

  // Other levels of the same request may depend on it.
  void expect_metadata_version(int16_t level) { next_metadata_version_ = level; }

  Checked<void> update(std::string_view name, int16_t level, int8_t type) {
    TRIBUTARY_TRY_API(check(name, level, type));
    if (name == kMetadataVersionFeature) {
      TRIBUTARY_TRY_API(check_metadata_version(level, type));
    }
    if (name == kKRaftVersionFeature) return check_kraft_version(level);
    if (name == kElrFeature && level > 0) TRIBUTARY_TRY_API(prepare_elr());
    if (name == kElrFeature && level < current(name)) add_setting("", kElrTurnedOff, "true");
    wire::metadata::FeatureLevelRecord record;
    record.name = name;
    record.feature_level = level;
    records_.add(record);
    return {};
  }

  RecordList take_records() { return std::move(records_); }

 private:
  int16_t current(std::string_view name) const {
    if (name == kKRaftVersionFeature) return context_.image.kraft_version();
    if (name == kMetadataVersionFeature) return metadata_version(context_.image);
    const auto found = context_.image.features().find(name);
    return found == context_.image.features().end() ? int16_t{0} : found->second;
  }

  static tl::unexpected<ApiFault> invalid(std::string_view name, int16_t level, std::string_view why) {
    return refuse(ErrorCode::kInvalidUpdateVersion,
                  fmt::format("Invalid update version {} for feature {}. {}", level, name, why));
  }

  Checked<void> check(std::string_view name, int16_t level, int8_t type) const {
    if (type < kUpgrade || type > kUnsafeDowngrade) {
      return invalid(name, level, "The controller does not support the given upgrade type.");
    }
    if (level < 0) return invalid(name, level, "A feature version cannot be less than 0.");
    const SupportedFeature range = supported(name);
    if (level < range.min_level || level > range.max_level) {
      const std::string local = fmt::format("Local controller {}", raw(context_.node));
      if (range.max_level == 0) return invalid(name, level, local + " does not support this feature.");
      return invalid(name, level,
                     fmt::format("{} only supports versions {}-{}", local, range.min_level, range.max_level));
    }
    if (level != current(name)) TRIBUTARY_TRY_API(check_nodes(name, level));
    if (level < current(name) && type == kUpgrade) {
      return invalid(
          name, level,
          "Can't downgrade the version of this feature without setting the upgrade type to either safe or "
          "unsafe downgrade.");
    }
    if (level > current(name) && type != kUpgrade) {
      return invalid(name, level, "Can't downgrade to a newer version.");
    }
    return {};
  }

  // Each broker and each controller has to replay the records of the new level.
  Checked<void> check_nodes(std::string_view name, int16_t level) const {
    if (name == kKRaftVersionFeature) return {};
    for (const auto& [id, broker] : context_.image.brokers()) {
      TRIBUTARY_TRY_API(check_node(fmt::format("Broker {}", raw(id)), broker->features, name, level));
    }
    Checked<void> controllers;
    for_each_kept<wire::metadata::RegisterControllerRecord>(context_.image, [&](const auto& controller) {
      const NodeId id{controller.controller_id};
      const bool counts =
          id != context_.node && std::ranges::find(voters_, id, &quorum::Voter::id) != voters_.end();
      if (!controllers || !counts) return;
      std::vector<FeatureRange> features;
      features.reserve(controller.features.size());
      for (const auto& feature : controller.features)
        features.push_back(
            {std::string(feature.name), feature.min_supported_version, feature.max_supported_version});
      controllers = check_node(fmt::format("Controller {}", raw(id)), features, name, level);
    });
    return controllers;
  }

  // A node that does not name a feature supports level 0.
  static Checked<void> check_node(std::string_view node, const std::vector<FeatureRange>& features,
                                  std::string_view name, int16_t level) {
    const auto range = std::ranges::find(features, name, &FeatureRange::name);
    if (range == features.end()) {
      if (level == 0) return {};
      return invalid(name, level, fmt::format("{} does not support this feature.", node));
    }
    if (level >= range->min_level && level <= range->max_level) return {};
    return invalid(name, level,
                   fmt::format("{} only supports versions {}-{}", node, range->min_level, range->max_level));
  }

  Checked<void> check_metadata_version(int16_t level, int8_t type) const {
    const int16_t present = metadata_version(context_.image);
    if (level >= present || !metadata_changed_between(level, present)) return {};
    return refuse(
        ErrorCode::kInvalidUpdateVersion,
        fmt::format("Unsupported metadata.version downgrade from {} to {}. {}", present, level,
                    type == kUnsafeDowngrade
                        ? "Unsafe metadata downgrade is not supported in this version."
                        : "Refusing to perform the requested downgrade because it might delete metadata "
                          "information."));
  }

  Checked<void> check_kraft_version(int16_t level) const {
    const int16_t present = current(kKRaftVersionFeature);
    if (level == present) return {};
    return invalid(
        kKRaftVersionFeature, level,
        fmt::format("Can't {} the version of this feature.", level > present ? "upgrade" : "downgrade"));
  }

  Checked<void> check_dependency(std::string_view name, int16_t level, int16_t least_metadata_version) const {
    if (next_metadata_version_ >= least_metadata_version) return {};
    return invalid(name, level,
                   fmt::format("{} could not be set to {} because it depends on metadata.version level {}",
                               name, level, least_metadata_version));
  }

  // With ELR, all brokers must use the same min.insync.replicas, so this removes values of single brokers.
  Checked<void> prepare_elr() {
    TRIBUTARY_TRY_API(check_dependency(kElrFeature, 1, kElrMetadataVersion));
    const ConfigMap* cluster = context_.image.find_config(ResourceType::kBroker, "");
    if (cluster == nullptr || !cluster->contains(kMinInsyncReplicas)) {
      add_setting("", kMinInsyncReplicas, context_.values.get_string(kMinInsyncReplicas));
    }
    for (const auto& [resource, configs] : context_.image.configs()) {
      const bool of_one_broker = resource.type == ResourceType::kBroker && !resource.name.empty();
      if (of_one_broker && configs->contains(kMinInsyncReplicas))
        add_setting(resource.name, kMinInsyncReplicas, std::nullopt);
    }
    return {};
  }

  void add_setting(std::string_view broker, std::string_view name, std::optional<std::string_view> value) {
    wire::metadata::ConfigRecord record;
    record.resource_type = static_cast<int8_t>(ResourceType::kBroker);
    record.resource_name = broker;
    record.name = name;
    record.value = value;
    records_.add(record);
  }

  const OperationContext& context_;
  const std::vector<quorum::Voter>& voters_;
  int16_t next_metadata_version_ = metadata_version(context_.image);
  RecordList records_;
};

void add_feature_results(const UpdateFeaturesRequest& request, UpdateFeaturesResponse& response) {
  for (const auto& update : request.feature_updates) {
    UpdateFeaturesResponse::UpdatableFeatureResult result;
    result.feature = update.feature;
    set_success(result);
    response.results.push_back(result);
  }
}

}  // namespace

std::span<const SupportedFeature> supported_features() { return kSupported; }

int16_t level_of(const Image& image, std::string_view feature) {
  const auto found = image.features().find(feature);
  return found == image.features().end() ? int16_t{0} : found->second;
}

bool is_tributary(const Image& image, NodeId id) {
  const auto broker = image.find_broker(id);
  return broker && is_tributary(broker->features);
}

std::vector<int32_t> outdated_peers(const Image& image, NodeId self) {
  const auto is_too_low = [](const FeatureRange& feature) {
    return feature.name == kTributaryFeature && feature.max_level < kOldestPeerLevel;
  };
  std::vector<int32_t> outdated;
  for (const auto& [id, broker] : image.brokers())
    if (id != self && !broker->fenced && std::ranges::any_of(broker->features, is_too_low))
      outdated.push_back(raw(id));
  return outdated;
}

std::optional<NodeId> broker_below(const Image& image, int16_t level) {
  const auto is_enough = [level](const FeatureRange& feature) {
    return feature.name == kTributaryFeature && feature.max_level >= level;
  };
  for (const auto& [id, broker] : image.brokers())
    if (!broker->fenced && std::ranges::none_of(broker->features, is_enough)) return id;
  return std::nullopt;
}

std::vector<SupportedFeature> registered_features(bool has_authorizer) {
  std::vector<SupportedFeature> features(std::begin(kSupported), std::end(kSupported));
  if (has_authorizer) features.push_back(kAuthorizerFeature);
  return features;
}

bool elr_enabled(const Image& image) {
  const auto found = image.features().find(kElrFeature);
  return found != image.features().end() && found->second > 0;
}

// A controller that is no broker does not know the value in the brokers' files.
RecordList enable_elr_of_grown_cluster(const OperationContext& context,
                                       const std::vector<quorum::Voter>& voters) {
  const Image& image = context.image;
  const ConfigMap* cluster = image.find_config(ResourceType::kBroker, "");
  if (elr_enabled(image) || image.brokers().size() < 2 || find_value(cluster, kElrTurnedOff) != nullptr)
    return {};
  if (find_value(cluster, kMinInsyncReplicas) == nullptr && !image.find_broker(context.node)) return {};
  for (const auto& [id, broker] : image.brokers()) {
    const ConfigMap* own = image.find_config(ResourceType::kBroker, std::to_string(raw(id)));
    if (!is_tributary(image, id) || find_value(own, kMinInsyncReplicas) != nullptr) return {};
  }
  FeatureUpdater updater(context, voters);
  return updater.update(kElrFeature, 1, kUpgrade) ? updater.take_records() : RecordList{};
}

Planned<UpdateFeaturesResponse> plan_update_features(const OperationContext& context,
                                                     const UpdateFeaturesRequest& request, int16_t version,
                                                     const std::vector<quorum::Voter>& voters) {
  FeatureUpdater updater(context, voters);
  Planned<UpdateFeaturesResponse> planned;
  planned.response.error_message = std::nullopt;
  for (const auto& update : request.feature_updates) {
    if (update.feature == kMetadataVersionFeature) updater.expect_metadata_version(update.max_version_level);
  }
  for (const auto& update : request.feature_updates) {
    auto done = updater.update(update.feature, update.max_version_level, upgrade_type(update, version));
    if (done) continue;
    planned.response.error_code = done.error().code;
    planned.response.error_message =
        context.arena.keep("The update failed for all features since the following feature had an error: " +
                           done.error().message.value_or(""));
    return planned;
  }
  if (version <= 1) add_feature_results(request, planned.response);
  if (!request.validate_only) planned.records = updater.take_records();
  return planned;
}

}  // namespace tributary::control
