// Reads the records in a folder of segment files, as a consumer with read_committed would see them.
#pragma once
#include <functional>
#include <string>

#include "tributary/wire/record_batch.h"

namespace tributary::cli {

// Visits the batches by offset, without control batches and without those of transactions that the folder
// does not show as committed. Returns the number of records in the latter. A damaged batch is an error.
Result<uint64_t> read_segment_folder(const std::string& folder,
                                     const std::function<Status(const wire::BatchView&)>& visit);

}  // namespace tributary::cli
