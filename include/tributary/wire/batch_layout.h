// Where the header of a record batch has its fields, for the code that writes them.
#pragma once
#include "tributary/base/crc32c.h"
#include "tributary/wire/record_batch.h"

namespace tributary::wire {

inline constexpr size_t kLengthAt = 8, kMagicAt = 16, kCrcAt = 17, kAttributesAt = 21,
                        kLastOffsetDeltaAt = 23, kBaseTimestampAt = 27, kMaxTimestampAt = 35,
                        kProducerAt = 43, kCountAt = 57;
inline constexpr int16_t kCodecBits = 0x07, kLogAppendTimeBit = 0x08, kHorizonBit = 0x40;
static_assert(kBatchHeaderSize == kCountAt + sizeof(int32_t));

inline void stamp_crc(MutableBytes batch) {
  store_be(batch.data() + kCrcAt, crc32c(ByteView(batch).subspan(kAttributesAt)));
}

}  // namespace tributary::wire
