// Check the configuration that a resource would have after a change, and bring the values that the change has
// touched into normal form.
#pragma once
#include <set>
#include <string_view>

#include "image/config_view.h"
#include "plans/operation.h"

namespace tributary::control {

inline constexpr size_t kMaxConfigValue = 32'767;

using SettingNames = std::set<std::string_view>;

// `configs` is the topic's complete configuration.
Checked<void> check_topic_configs(std::string_view topic, ConfigMap& configs, const SettingNames& touched,
                                  const ConfigView& view);
// Refuses to turn remote.storage.enable off, unless the topic's archived records are to be deleted. Both
// configurations are complete and in normal form.
Checked<void> check_end_of_tiering(const ConfigMap& present, const ConfigMap& next);
// `configs` is the complete dynamic configuration of the broker, or of the cluster-wide default.
Checked<void> check_broker_configs(ConfigMap& configs, const SettingNames& touched, bool cluster_default);
// `configs` is the group's complete configuration.
Checked<void> check_group_configs(const ConfigMap& configs, const SettingNames& touched,
                                  const ConfigView& view);
// Checks a subscription to client metrics (KIP-714).
Checked<void> check_client_metrics(const ConfigMap& configs);
// Refuses touched values with which the broker would not start if they were in its files. `values` are the
// settings there.
Checked<void> check_with_files(const ConfigMap& configs, const SettingNames& touched,
                               const config::Values& values);

}  // namespace tributary::control
