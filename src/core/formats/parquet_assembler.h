// Puts rows together from their columns: the opposite of parquet_shredder.h.
#pragma once
#include <functional>

#include "parquet_input.h"

namespace tributary::formats {

// Visits the rows of a group of `file`, in Avro's encoding by `schema`. Columns are matched by their IDs.
Status assemble_rows(const StoredParquet& file, const StoredGroup& group, const ParquetSchema& schema,
                     const std::function<Status(ByteView row)>& visit);

}  // namespace tributary::formats
