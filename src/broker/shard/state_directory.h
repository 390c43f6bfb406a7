// The folder for what a node can rebuild or fetch again.
#pragma once
#include <string>

#include "tributary/config/values.h"

namespace tributary::broker {

std::string state_directory(const config::Values& values);

}  // namespace tributary::broker
