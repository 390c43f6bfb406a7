// Describes what the store has, for `tributary archive list` and `tributary restore`.
#pragma once
#include <string>

#include "tributary/archive/object_store.h"
#include "tributary/base/json.h"

namespace tributary::broker {

// Returns an array. kArchiveContentsKey in archive/archive_report.h explains `path`. Waits for the store.
Result<nlohmann::json> contents_of(archive::ObjectStore& store, const std::string& path);

}  // namespace tributary::broker
