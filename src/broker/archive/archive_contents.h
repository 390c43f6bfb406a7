// Describes what the store has, for `tributary archive list` and `tributary restore`.
#pragma once
#include <string>

#include "tributary/archive/object_store.h"
#include "tributary/reports/archive.h"

namespace tributary::broker {

// Waits for the store. For `path`, see reports::kArchiveContents.
Result<reports::Parts> contents_of(archive::ObjectStore& store, const std::string& path);

}  // namespace tributary::broker
