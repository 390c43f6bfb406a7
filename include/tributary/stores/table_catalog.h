// Opens the outside Iceberg REST catalog, with the settings tributary.table.catalog.*.
#pragma once
#include <atomic>
#include <memory>

#include "tributary/config/values.h"
#include "tributary/table/outside_catalog.h"

namespace tributary::stores {

// The settings must be checked. Its calls end soon after `cancelled` has become true.
std::unique_ptr<table::OutsideCatalog> open_table_catalog(const config::Values& values,
                                                          const std::atomic<bool>& cancelled);

}  // namespace tributary::stores
