#include <simdjson.h>

#include <cmath>

#include "merged_graph.h"
#include "tributary/formats/avro_encoding.h"
#include "tributary/formats/logical_values.h"

namespace tributary::formats {
namespace {

// A value can grow in a file: by the nulls of all columns within each item, and by the names of symbols.
constexpr size_t kGrowthForFree = 1 << 20, kGrowthPerByte = 1024, kMostMergedGrowth = 256 << 20;

// `bytes` are a number in two's complement, the highest first.
bool has_at_most_digits(ByteView bytes, int32_t digits) {
  constexpr int32_t kDigitsOf128Bits = 38;
  if (bytes.empty()) return false;
  const uint8_t sign = bytes[0] < 0x80 ? 0 : 0xff;
  while (!bytes.empty() && bytes[0] == sign) bytes = bytes.subspan(1);
  if (digits > kDigitsOf128Bits) return static_cast<double>(bytes.size()) < digits / std::log10(256.0) + 1;
  if (bytes.size() > sizeof(__uint128_t)) return false;
  __uint128_t size = 0, limit = 1;  // of a negative number, the size is 1 too small
  for (const uint8_t byte : bytes) size = size << 8 | static_cast<uint8_t>(byte ^ sign);
  for (int32_t i = 0; i < digits; ++i) limit *= 10;
  return size < limit - (sign & 1);
}

class ValueConversion {
  using Kind = ValueSchema::Kind;
  using Logical = ValueSchema::Logical;

 public:
  ValueConversion(const MergedGraph& graph, const MergedGraph::Source& source, ByteView value,
                  std::vector<uint8_t>& out)
      : graph_(graph),
        source_(source),
        in_(value),
        out_(out),
        room_(std::min(kMostMergedGrowth, kGrowthForFree + kGrowthPerByte * value.size())) {}

  bool put(const MergedGraph::Move& move) {
    const ValueSchema::Type& to = graph_.columns[move.column].type;
    switch (move.from->kind) {
      case Kind::kRecord:
        return grow(graph_.columns[move.column].slots.size()) &&
               (move.is_in_order ? put_fields(move) : put_shuffled_fields(move));
      case Kind::kArray:
      case Kind::kMap:
        return put_items(move);
      case Kind::kEnum:
        return put_symbol(to, move.places[static_cast<size_t>(in_.take_long())]);
      case Kind::kInt:
      case Kind::kLong:
        return put_integer(to, in_.take_long());
      case Kind::kFloat:
        return to.kind == Kind::kFloat ? append(in_.take(sizeof(float))) : put_double(take_float());
      case Kind::kDouble:
        return append(in_.take(sizeof(double)));
      case Kind::kBoolean:
        return append(in_.take(1));
      case Kind::kFixed:
        return put_binary(to, in_.take(static_cast<size_t>(to.size)));
      default:
        return put_binary(to, in_.take_bytes());
    }
  }

 private:
  bool grow(size_t size) {
    if (size > room_) return false;
    room_ -= size;
    return true;
  }

  bool put_symbol(const ValueSchema::Type& to, size_t place) {
    put_long(out_, static_cast<int64_t>(place));
    return grow(to.symbols[place].size());
  }

  bool put(const MergedGraph::Route& route) {
    const MergedGraph::Slot& slot = graph_.slots[route.slot];
    const MergedGraph::Route::Way& way =
        route.ways[route.is_union ? static_cast<size_t>(in_.take_long()) : 0];
    if (!way.branch) return put_null(slot);
    if (slot.is_union()) put_long(out_, static_cast<int64_t>(*way.branch) + (slot.is_nullable ? 1 : 0));
    return put(source_.moves[way.move]);
  }

  bool put_null(const MergedGraph::Slot& slot) {
    if (slot.is_union()) put_long(out_, 0);
    return true;
  }

  bool put_fields(const MergedGraph::Move& move) {
    const std::vector<size_t>& slots = graph_.columns[move.column].slots;
    for (size_t place = 0, field = 0; place < slots.size(); ++place) {
      const bool is_there = field < move.places.size() && move.places[field] == place;
      if (!(is_there ? put(move.routes[field++]) : put_null(graph_.slots[slots[place]]))) return false;
    }
    return true;
  }

  bool put_shuffled_fields(const MergedGraph::Move& move) {
    const std::vector<size_t>& slots = graph_.columns[move.column].slots;
    const size_t begin = out_.size();
    std::vector<std::optional<std::pair<size_t, size_t>>> spans(
        slots.size());  // start and size of each field
    for (size_t field = 0; field < move.places.size(); ++field) {
      const size_t start = out_.size();
      if (!put(move.routes[field])) return false;
      spans[move.places[field]] = {start - begin, out_.size() - start};
    }
    const std::vector<uint8_t> fields(out_.begin() + static_cast<ptrdiff_t>(begin), out_.end());
    out_.resize(begin);
    for (size_t place = 0; place < slots.size(); ++place) {
      if (const auto& span = spans[place]) {
        append(ByteView(fields).subspan(span->first, span->second));
      } else {
        put_null(graph_.slots[slots[place]]);
      }
    }
    return true;
  }

  bool put_items(const MergedGraph::Move& move) {
    static const ValueSchema::Type kKey{Kind::kString};
    while (int64_t count = in_.take_long()) {
      if (count < 0) in_.take_long();  // the size of the block
      count = std::abs(count);
      if (!grow(static_cast<size_t>(count) * graph_.slots[move.routes[0].slot].width)) return false;
      for (put_long(out_, count); count > 0; --count) {
        if (move.from->kind == Kind::kMap && !put_binary(kKey, in_.take_bytes())) return false;
        if (!put(move.routes[0])) return false;
      }
    }
    put_long(out_, 0);
    return true;
  }

  float take_float() {
    float value = 0;
    std::memcpy(&value, in_.take(sizeof value).data(), sizeof value);
    return value;
  }

  bool put_double(double value) { return append(std::bit_cast<std::array<uint8_t, sizeof value>>(value)); }

  bool put_integer(const ValueSchema::Type& to, int64_t value) {
    if (to.kind == Kind::kDouble) return put_double(static_cast<double>(value));
    put_long(out_, value);
    return to.logical != Logical::kTimeOfDay || (value >= 0 && value < units_per_day(to.scale));
  }

  bool put_binary(const ValueSchema::Type& to, ByteView bytes) {
    if (to.kind != Kind::kFixed) put_long(out_, std::ssize(bytes));
    append(bytes);
    if (to.logical == Logical::kDecimal) return has_at_most_digits(bytes, to.precision);
    if (to.kind != Kind::kString || bytes.empty())
      return to.logical != Logical::kUuid || to.kind == Kind::kFixed;
    return to.logical == Logical::kUuid ? read_uuid(as_text(bytes)).has_value()
                                        : simdjson::validate_utf8(as_text(bytes));
  }

  bool append(ByteView bytes) {
    out_.insert(out_.end(), bytes.begin(), bytes.end());
    return true;
  }

  const MergedGraph& graph_;
  const MergedGraph::Source& source_;
  AvroInput in_;
  std::vector<uint8_t>& out_;
  size_t room_;
};

}  // namespace

bool MergedColumns::convert(size_t source, ByteView value, std::vector<uint8_t>& out) const {
  const size_t before = out.size();
  const MergedGraph::Source& from = *graph_->sources[source];
  if (ValueConversion(*graph_, from, value, out).put(from.moves[0])) return true;
  out.resize(before);
  return false;
}

}  // namespace tributary::formats
