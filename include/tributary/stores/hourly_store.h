// Opens HDFS for hourly files, with the settings tributary.archive.hourly.hdfs.*.
#pragma once
#include <atomic>
#include <memory>

#include "tributary/archive/object_store.h"
#include "tributary/base/ids.h"
#include "tributary/config/values.h"

namespace tributary::stores {

// Its calls end soon after `cancelled` has become true.
std::unique_ptr<archive::FileStore> open_hdfs(const config::Values& values, NodeId node,
                                              const std::atomic<bool>& cancelled);

}  // namespace tributary::stores
