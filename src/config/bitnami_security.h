// Bitnami's image makes the settings for TLS and SASL from variables of its own, and from files at fixed
// places.
#pragma once
#include <set>

#include "collect.h"

namespace tributary::config {

bool is_for_bitnami_security(const std::string& variable);
// Adds those of the settings that are not set, if a listener needs them. Returns the variables that it has
// read.
std::set<std::string> add_bitnami_security(const Surroundings& surroundings, Collector& collector);

}  // namespace tributary::config
