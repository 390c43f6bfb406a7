// The rows of the table in setting.h, by area.
#pragma once
#include "tributary/config/setting.h"

namespace tributary::config {

using enum ValueType;
using enum Unit;
using enum Scope;
using enum Standing;

std::span<const Setting> cluster_settings();
std::span<const Setting> coordinator_settings();
std::span<const Setting> log_settings();
std::span<const Setting> network_settings();
std::span<const Setting> own_settings();
std::span<const Setting> remote_settings();
std::span<const Setting> security_settings();

}  // namespace tributary::config
