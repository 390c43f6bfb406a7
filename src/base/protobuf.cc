#include "tributary/base/protobuf.h"

#include "tributary/base/varint.h"

namespace tributary::proto {
namespace {

constexpr size_t kDeepestGroup = 32;

bool take_field_at(ByteView& in, WireField& field, size_t depth) {
  uint64_t tag = 0;
  if (!take_varint(in, tag) || tag > UINT32_MAX || tag < 8) return false;
  field = {static_cast<int32_t>(tag >> 3), {static_cast<Wire>(tag & 7)}};
  if (field.value.wire == Wire::kGroupEnd) return depth > 0;
  if (field.value.wire != Wire::kGroup) return take_value(in, field.value.wire, field.value);
  const ByteView begin = in;
  for (WireField inner; depth < kDeepestGroup;) {
    field.value.bytes = begin.first(begin.size() - in.size());
    if (!take_field_at(in, inner, depth + 1)) return false;
    if (inner.value.wire == Wire::kGroupEnd) return inner.number == field.number;
  }
  return false;
}

}  // namespace

bool take_varint(ByteView& in, uint64_t& number) {
  const size_t size = read_varint64(in, number);
  in = in.subspan(size);
  return size > 0;
}

bool take_value(ByteView& in, Wire wire, WireValue& value) {
  value = {wire};
  if (wire == Wire::kVarint) return take_varint(in, value.number);
  if (wire == Wire::kBytes) {
    uint64_t size = 0;
    if (!take_varint(in, size) || size > in.size()) return false;
    value.bytes = in.first(size);
    in = in.subspan(size);
    return true;
  }
  const size_t size = wire == Wire::kFixed32 ? 4 : 8;
  if ((wire != Wire::kFixed32 && wire != Wire::kFixed64) || in.size() < size) return false;
  for (size_t i = 0; i < size; ++i) value.number |= uint64_t{in[i]} << (8 * i);
  in = in.subspan(size);
  return true;
}

bool take_field(ByteView& in, WireField& field) { return take_field_at(in, field, 0); }

}  // namespace tributary::proto
