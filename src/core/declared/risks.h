// The changes of a topic's settings that no file may cause.
#pragma once
#include "tributary/declared/plan.h"

namespace tributary::declared {

// Returns what could be lost if the setting got this other value, or an empty text.
std::string_view risk_of(const Facts::Topic& topic, const std::string& setting, const std::string& value);

}  // namespace tributary::declared
