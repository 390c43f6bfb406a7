#include "plans/archive_readers.h"

#include <fmt/format.h>

#include <algorithm>

#include "tributary/config/validate.h"
#include "tributary/control/supported_features.h"

namespace tributary::control {

bool enables_archive(std::string_view value) {
  return config::normal_form(*config::find_topic_setting("remote.storage.enable"), value) == "true";
}

bool needs_archive(const ConfigMap* configs) {
  const std::string* enabled = find_value(configs, "remote.storage.enable");
  return enabled != nullptr && enables_archive(*enabled);
}

Checked<void> check_archive_readers(const Image& image, const ConfigMap* configs,
                                    std::span<const NodeId> replicas) {
  if (!needs_archive(configs)) return {};
  const auto other = std::ranges::find_if(replicas, [&](NodeId id) { return !is_tributary(image, id); });
  if (other == replicas.end()) return {};
  return refuse(wire::ErrorCode::kInvalidReplicaAssignment,
                fmt::format("Broker {} cannot have replicas of a topic with remote.storage.enable: only "
                            "Tributary's brokers can read the archive.",
                            raw(*other)));
}

Checked<void> check_archive_readers(const Image& image, const ConfigMap* configs, const TopicImage& topic) {
  if (!needs_archive(configs)) return {};
  for (const PartitionImage& partition : topic.partitions)
    TRIBUTARY_TRY_API(check_archive_readers(image, configs, partition.replicas));
  return {};
}

std::span<placement::Broker> archive_readers(const ConfigMap* configs, std::span<placement::Broker> brokers) {
  if (!needs_archive(configs)) return brokers;
  const auto others = std::ranges::partition(brokers, &placement::Broker::reads_archive);
  return brokers.first(brokers.size() - others.size());
}

}  // namespace tributary::control
