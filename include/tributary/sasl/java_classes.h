// Settings that name Java classes for SASL.
#pragma once
#include <string_view>

#include "tributary/base/result.h"

namespace tributary::sasl {

// Fails if `name` ends in such a setting, and the class is not one of Kafka's own whose work is built in.
Status check_java_class(std::string_view name, std::string_view value);

}  // namespace tributary::sasl
