// A report travels as the value of a setting, which holds less than 32 KiB. So a long one has several parts,
// and each is a complete JSON object.
#pragma once
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "tributary/base/json.h"

namespace tributary::broker {

using ReportParts = std::vector<std::string>;
using TakeReport = std::function<void(ReportParts)>;

// Each part has the fields of `head`, and some of `items` in the field `name`.
ReportParts in_parts(const nlohmann::json& head, const char* name, const nlohmann::json& items);
// The report has only the field "fault".
ReportParts as_fault(std::string_view message);

}  // namespace tributary::broker
