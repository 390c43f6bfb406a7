// Writes one record of a batch. Any thread may call these functions.
#pragma once
#include <vector>

#include "tributary/base/bytes.h"

namespace tributary::wire {

// The body is everything from the key on. After begin_record(), the caller adds it.
void begin_record(std::vector<uint8_t>& out, int64_t timestamp_delta, int32_t offset_delta, size_t body_size);
void write_record(std::vector<uint8_t>& out, int64_t timestamp_delta, int32_t offset_delta, ByteView body);

}  // namespace tributary::wire
