#include "record_writer.h"

#include <algorithm>
#include <array>

#include "tributary/base/varint.h"

namespace tributary::wire {

void begin_record(std::vector<uint8_t>& out, int64_t timestamp_delta, int32_t offset_delta,
                  size_t body_size) {
  constexpr size_t kAttributes = 1;  // unused, and zero
  const uint64_t time = zigzag64(timestamp_delta);
  const uint64_t place = zigzag32(offset_delta);
  const size_t size = kAttributes + varint_size(time) + varint_size(place) + body_size;
  std::array<uint8_t, kMaxVarint32 + kAttributes + kMaxVarint64 + kMaxVarint32> head;
  uint8_t* at = head.data() + write_varint(head.data(), zigzag32(static_cast<int32_t>(size)));
  *at++ = 0;
  at += write_varint(at, time);
  at += write_varint(at, place);
  const size_t needed = out.size() + static_cast<size_t>(at - head.data()) + body_size;
  if (needed > out.capacity()) out.reserve(std::max(needed, 2 * out.capacity()));
  out.insert(out.end(), head.data(), at);
}

void write_record(std::vector<uint8_t>& out, int64_t timestamp_delta, int32_t offset_delta, ByteView body) {
  begin_record(out, timestamp_delta, offset_delta, body.size());
  out.insert(out.end(), body.begin(), body.end());
}

}  // namespace tributary::wire
