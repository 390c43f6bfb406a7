// Filters batches at the source, so that dropped records do not cross the network.
#pragma once
#include "tributary/link/record_selector.h"

namespace tributary::link {

// The batches that follow so many decompressed bytes are left for the next fetch.
inline constexpr size_t kMostFilteredBytes = 256 << 20;

// Before the filter of a fetch: see RecordSelector::Selection::is_table. A source that does not know it
// refuses the filter, and then sends all records.
inline constexpr std::string_view kTableFilterPrefix = "@table ";

// Appends the batches to `out` as if the filter had compacted the log: the offsets are the same, only the
// kept records remain, and batches that were dropped completely are replaced by one without records. Batches
// that are kept completely stay unchanged. So do control batches, records that are unparsable for
// the filter, batches whose schemas the catalog cannot tell now, and data that cannot be read, because the
// reader will notice that itself. Returns the number of bytes, not counting batches without records.
size_t filter_batches(ByteView batches, const Filter& filter, int32_t partition, size_t inflated_limit,
                      RecordSelector& selector, std::vector<uint8_t>& out, TopicSchemas schemas = {},
                      bool is_table = false);

}  // namespace tributary::link
