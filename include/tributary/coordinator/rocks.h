// What the implementations of views share in their use of RocksDB.
#pragma once
#include <rocksdb/db.h>

#include <string>
#include <string_view>

#include "tributary/base/result.h"

namespace tributary::coordinator {

inline std::string_view as_view(const rocksdb::Slice& slice) { return {slice.data(), slice.size()}; }
Status to_status(const rocksdb::Status& status, std::string_view what);

// Every key begins with this. Kind 0 is the position; the others are up to each view.
std::string key_prefix(int32_t partition, uint8_t kind);

}  // namespace tributary::coordinator
