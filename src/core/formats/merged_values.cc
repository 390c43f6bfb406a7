#include <simdjson.h>

#include "byte_buffer.h"
#include "merged_graph.h"
#include "tributary/formats/checked_input.h"
#include "tributary/formats/logical_values.h"

namespace tributary::formats {
namespace {

// A value can grow in a file: by the nulls of all columns within each item, and by the names of symbols.
constexpr size_t kGrowthForFree = 1 << 20, kGrowthPerByte = 1024, kMostMergedGrowth = 256 << 20;
constexpr size_t kDeepestMergedValue = 200;

// Most strings are short and ASCII, and the library is quick only for long ones.
bool is_valid_text(ByteView bytes) {
  constexpr uint64_t kHighBits = 0x8080808080808080;
  uint64_t all = 0;
  size_t at = 0;
  for (uint64_t word = 0; at + sizeof word <= bytes.size(); at += sizeof word, all |= word)
    std::memcpy(&word, &bytes[at], sizeof word);
  for (; at < bytes.size(); ++at) all |= bytes[at];
  return (all & kHighBits) == 0 || simdjson::validate_utf8(as_text(bytes));
}

class ValueConversion {
  using Kind = ValueSchema::Kind;
  using Logical = ValueSchema::Logical;

 public:
  ValueConversion(const MergedGraph& graph, const MergedGraph::Source& source, ByteView value,
                  ByteBuffer& out)
      : graph_(graph),
        source_(source),
        in_(value),
        out_(out),
        room_(std::min(kMostMergedGrowth, kGrowthForFree + kGrowthPerByte * value.size())) {}

  bool run() { return put(source_.moves[0]) && in_.ok() && in_.empty(); }
  bool has_left_out() const { return has_left_out_; }

 private:
  using Way = MergedGraph::Route::Way;

  [[gnu::always_inline]] bool put(const MergedGraph::Move& move) {
    const ValueSchema::Type& to = graph_.columns[move.column].type;
    switch (move.from->kind) {
      case Kind::kRecord:
      case Kind::kArray:
      case Kind::kMap:
        return put_parts(move);
      case Kind::kEnum:
        return put_symbol(move, to, static_cast<uint64_t>(in_.take_long()));
      case Kind::kInt:
      case Kind::kLong:
        return put_integer(move.from->kind, to, in_.take_long());
      case Kind::kFloat:
        return to.kind == Kind::kFloat ? append(in_.take(sizeof(float))) : put_double(take_float());
      case Kind::kDouble:
        return append(in_.take(sizeof(double)));
      case Kind::kBoolean:
        return append(in_.take(1)) && in_.ok() && out_.view().back() <= 1;
      case Kind::kFixed:
        return put_binary(to, in_.take(static_cast<size_t>(move.from->size)));
      default:
        return put_binary(to, in_.take_bytes());
    }
  }

  bool put_parts(const MergedGraph::Move& move) {
    if (!in_.ok() || depth_ == kDeepestMergedValue) return false;
    const MergedGraph::Column& column = graph_.columns[move.column];
    ++depth_;
    const bool fits = move.from->kind != Kind::kRecord
                          ? put_items(move, graph_.slots[column.slots[0]])
                          : grow(1 + std::max(column.slots.size(), move.routes.size())) &&
                                (move.is_in_order ? put_fields(move, column.slots)
                                                  : put_shuffled_fields(move, column.slots));
    --depth_;
    if (column.type.kind == Kind::kBoolean) out_.append_number(uint8_t{1});
    return fits;
  }

  bool grow(uint64_t size) {
    if (size > room_) return false;
    room_ -= size;
    return true;
  }

  bool put_symbol(const MergedGraph::Move& move, const ValueSchema::Type& to, uint64_t index) {
    if (index >= move.from->symbols.size()) return false;
    const std::string& symbol = move.from->symbols[index];
    out_.append_long(static_cast<int64_t>(to.kind == Kind::kEnum ? move.places[index] : symbol.size()));
    if (to.kind != Kind::kEnum) out_.append(as_bytes(symbol));
    return grow(symbol.size());
  }

  // Returns null if the union has no such branch.
  const Way* take_way(const MergedGraph::Route& route) {
    const auto branch = static_cast<uint64_t>(route.is_union ? in_.take_long() : 0);
    return branch < route.ways.size() ? &route.ways[branch] : nullptr;
  }

  [[gnu::always_inline]] bool put(const Way* way, const MergedGraph::Slot& slot) {
    if (way == nullptr) return false;
    if (!way->branch) return put_null(slot);
    const size_t before = out_.size();
    if (slot.is_union()) out_.append_long(static_cast<int64_t>(*way->branch) + (slot.is_nullable ? 1 : 0));
    return put(source_.moves[way->move]) || put_null_for_far_time(slot, before);
  }

  // The largest number often stands for "never", perhaps in all records. So the other fields stay typed.
  [[gnu::cold]] bool put_null_for_far_time(const MergedGraph::Slot& slot, size_t begin) {
    if (!std::exchange(is_far_time_, false) || !slot.is_nullable) return false;
    out_.cut_to(begin);
    has_left_out_ = true;
    return put_null(slot);
  }

  bool put_null(const MergedGraph::Slot& slot) {
    if (slot.is_union()) out_.append_number(uint8_t{0});
    return true;
  }

  bool put_fields(const MergedGraph::Move& move, const std::vector<size_t>& slots) {
    for (size_t place = 0, field = 0; place < slots.size(); ++place) {
      const MergedGraph::Slot& slot = graph_.slots[slots[place]];
      const bool is_there = field < move.places.size() && move.places[field] == place;
      if (!(is_there ? put(take_way(move.routes[field++]), slot) : put_null(slot))) return false;
    }
    return true;
  }

  bool put_shuffled_fields(const MergedGraph::Move& move, const std::vector<size_t>& slots) {
    const size_t begin = out_.size();
    std::vector<std::optional<std::pair<size_t, size_t>>> spans(
        slots.size());  // start and size of each field
    for (const MergedGraph::Route& route : move.routes) {
      const size_t start = out_.size();
      const Way* way = take_way(route);
      if (way != nullptr && !way->branch) continue;
      if (way == nullptr || !put(way, graph_.slots[slots[way->place]])) return false;
      spans[way->place] = {start - begin, out_.size() - start};
    }
    const std::vector<uint8_t> fields(out_.view().begin() + static_cast<ptrdiff_t>(begin), out_.view().end());
    out_.cut_to(begin);
    for (size_t place = 0; place < slots.size(); ++place) {
      if (const auto& span = spans[place]) {
        append(ByteView(fields).subspan(span->first, span->second));
      } else {
        put_null(graph_.slots[slots[place]]);
      }
    }
    return true;
  }

  bool put_items(const MergedGraph::Move& move, const MergedGraph::Slot& slot) {
    static const ValueSchema::Type kKey{Kind::kString};
    while (const int64_t block = in_.take_long()) {
      if (block < 0) in_.take_long();  // its size
      uint64_t count = block < 0 ? -static_cast<uint64_t>(block) : static_cast<uint64_t>(block);
      if (count > room_ || !grow(count * slot.width)) return false;
      for (out_.append_long(static_cast<int64_t>(count)); count > 0; --count) {
        if (move.from->kind == Kind::kMap && !put_binary(kKey, in_.take_bytes())) return false;
        if (!put(take_way(move.routes[0]), slot) || !in_.ok()) return false;
      }
    }
    out_.append_long(0);
    return true;
  }

  float take_float() {
    return std::bit_cast<float>(static_cast<uint32_t>(in_.take_little_endian(sizeof(float))));
  }

  bool put_double(double value) {
    out_.append_number(value);
    return true;
  }

  bool put_integer(Kind from, const ValueSchema::Type& to, int64_t value) {
    if (from == Kind::kInt && value != static_cast<int32_t>(value)) return false;
    if (to.kind == Kind::kDouble)
      return put_double(static_cast<double>(value)) &&
             static_cast<__int128_t>(static_cast<double>(value)) == value;
    out_.append_long(value);
    if (to.logical == Logical::kNone) return true;
    if (to.logical == Logical::kTimeOfDay) return value >= 0 && value < units_per_day(to.scale);
    is_far_time_ = nearest_in_calendar(to, value) != value;
    return !is_far_time_;
  }

  [[gnu::always_inline]] bool put_binary(const ValueSchema::Type& to, ByteView bytes) {
    if (to.kind != Kind::kFixed) out_.append_long(std::ssize(bytes));
    append(bytes);
    if (to.logical == Logical::kDecimal) return has_at_most_digits(bytes, to.precision);
    if (to.kind != Kind::kString || bytes.empty())
      return to.logical != Logical::kUuid || to.kind == Kind::kFixed;
    return to.logical == Logical::kUuid ? read_uuid(as_text(bytes)).has_value() : is_valid_text(bytes);
  }

  bool append(ByteView bytes) {
    out_.append(bytes);
    return true;
  }

  const MergedGraph& graph_;
  const MergedGraph::Source& source_;
  CheckedInput in_;
  ByteBuffer& out_;
  size_t room_, depth_ = 0;
  bool is_far_time_ = false;  // is why the last value did not fit
  bool has_left_out_ = false;
};

}  // namespace

bool MergedColumns::convert(size_t source, ByteView value, std::vector<uint8_t>& out,
                            bool* has_left_out) const {
  ByteBuffer buffer(std::move(out), value.size() + value.size() / 4);
  const size_t before = buffer.size();
  ValueConversion conversion(*graph_, *graph_->sources[source], value, buffer);
  const bool fits = conversion.run();
  if (has_left_out != nullptr) *has_left_out = conversion.has_left_out();
  if (!fits) buffer.cut_to(before);
  out = std::move(buffer).release();
  return fits;
}

}  // namespace tributary::formats
