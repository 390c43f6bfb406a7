#include "cluster/supported_features.h"

#include "tributary/control/supported_features.h"

namespace tributary::broker {
namespace {

// Clients may ask for every level that is offered. Those of tributary.version are only for registrations, and
// only Apache Kafka's controllers can raise kraft.version.
int16_t highest_offer(const control::SupportedFeature& feature, const control::Image& image,
                      bool is_single_node) {
  if (feature.name == control::kKRaftVersionFeature && is_single_node) return image.kraft_version();
  return feature.name == control::kTributaryFeature ? feature.min_level : feature.max_level;
}

}  // namespace

void add_features(wire::ApiVersionsResponse& response, const control::Image& image, int16_t version,
                  bool is_single_node) {
  for (const auto& feature : control::supported_features()) {
    if (version < 4 && feature.min_level == 0) continue;  // KAFKA-17011
    response.supported_features.push_back(
        {feature.name, feature.min_level, highest_offer(feature, image, is_single_node), {}});
  }
  response.finalized_features_epoch = image.offset();
  const auto add_finalized = [&](std::string_view name, int16_t level) {
    if (level > 0) response.finalized_features.push_back({name, level, level, {}});
  };
  for (const auto& [name, level] : image.features()) add_finalized(name, level);
  add_finalized(control::kKRaftVersionFeature, image.kraft_version());
}

}  // namespace tributary::broker
