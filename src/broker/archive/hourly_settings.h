// Reads the settings tributary.archive.hourly.*, and the schema files that they name.
#pragma once
#include <optional>
#include <string>

#include "tributary/archive/hourly_files.h"
#include "tributary/config/values.h"

namespace tributary::broker {

Result<archive::HourlyOptions> read_hourly_options(const config::Values& values);

// Reads TOPIC.avsc in the directory, and checks that files with these options can have it. Returns null if
// there is no such file. Errors name the file.
Result<std::optional<formats::ValueSchema>> read_value_schema(const std::string& directory,
                                                              const std::string& topic,
                                                              archive::HourlyOptions options);

}  // namespace tributary::broker
