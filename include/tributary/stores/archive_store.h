// Opens the object store of the archive with the settings tributary.archive.s3.*, .azure.* or .gcs.*.
#pragma once
#include <atomic>
#include <memory>

#include "tributary/archive/object_store.h"
#include "tributary/cloud/surroundings.h"
#include "tributary/config/values.h"

namespace tributary::stores {

// The settings must name a store. Nothing is sent before the first call. Calls end soon after `cancelled` has
// become true.
std::unique_ptr<archive::ObjectStore> open_archive(const config::Values& values,
                                                   const cloud::Surroundings& surroundings,
                                                   const std::atomic<bool>& cancelled);

}  // namespace tributary::stores
