// Reads Avro's binary encoding, and checks all of it. Functions return false at the first fault.
#pragma once
#include "tributary/base/varint.h"
#include "tributary/schema/schema.h"
#include "types.h"

namespace tributary::schema::avro {

// A value that contains no others.
struct Scalar {
  int64_t number = 0;      // a boolean, an int, a long, or the place of a symbol
  std::string_view bytes;  // of all other types
};

class Input {
 public:
  // Nulls and empty records take no bytes, so a few bytes could otherwise stand for any number of values.
  static constexpr int64_t kValuesForFree = 4096, kValuesPerByte = 16;

  explicit Input(ByteView data)
      : next_(data.data()),
        end_(next_ + data.size()),
        values_left_(kValuesForFree + kValuesPerByte * std::ssize(data)) {}

  std::string_view fault() const { return fault_; }
  bool ends() { return next_ == end_ || refuse("more bytes follow the value"); }

  [[gnu::always_inline]] bool take_scalar(const Node& type, Scalar& value) {
    switch (type.kind) {
      case Kind::kBoolean:
        if (!take(1, value.bytes)) return false;
        value.number = static_cast<uint8_t>(value.bytes[0]);
        return value.number <= 1 || refuse("a boolean is neither 0 nor 1");
      case Kind::kInt:
        return take_long(value.number) &&
               (value.number == static_cast<int32_t>(value.number) || refuse("an int has more than 32 bits"));
      case Kind::kLong:
        return take_long(value.number);
      case Kind::kFloat:
        return take(sizeof(float), value.bytes);
      case Kind::kDouble:
        return take(sizeof(double), value.bytes);
      case Kind::kString:
        return take_sized(value.bytes);
      case Kind::kBytes:
        return take_sized(value.bytes) && is_short_enough(type, value.bytes);
      case Kind::kFixed:
        return take(type.size, value.bytes) && is_short_enough(type, value.bytes);
      case Kind::kEnum:
        return take_long(value.number) && (static_cast<uint64_t>(value.number) < type.symbols.size() ||
                                           refuse("the enum has no such symbol"));
      default:
        return true;
    }
  }

  bool take_sized(std::string_view& bytes) {
    int64_t size = 0;
    return take_long(size) && take(size, bytes);
  }

  // If `type` is a union, it becomes the branch that the data has.
  bool take_branch(const Node*& type) {
    bool is_wrapped = false;
    return take_branch(type, is_wrapped);
  }

  bool take_branch(const Node*& type, bool& is_wrapped) {
    if (type->kind != Kind::kUnion) return true;
    int64_t branch = 0;
    if (!take_long(branch)) return false;
    if (static_cast<uint64_t>(branch) >= type->branches.size()) return refuse("the union has no such branch");
    is_wrapped = type->is_wrapped[static_cast<size_t>(branch)];
    type = type->branches[static_cast<size_t>(branch)];
    return true;
  }

  // To be called before the parts of a record, an array or a map. The outermost has the depth 0.
  bool enter(const Node& type, size_t depth) {
    static_assert(kDeepestValue == 200);
    return (depth < kDeepestValue || refuse("the value has more than 200 levels")) &&
           count(type.fields.size());
  }

  // Calls `take_item` for each item of an array or a map, until it returns false.
  template <typename TakeItem>
  bool take_items(TakeItem take_item) {
    for (int64_t items = 0, bytes = 0; take_long(items);) {
      if (items == 0) return true;
      uint64_t left = items < 0 ? -static_cast<uint64_t>(items) : static_cast<uint64_t>(items);
      if ((items < 0 && !take_long(bytes)) || !count(left)) return false;
      for (; left > 0; --left)
        if (!take_item()) return false;
    }
    return false;
  }

 private:
  bool refuse(const char* fault) {
    fault_ = fault;
    return false;
  }

  bool take_long(int64_t& value) {
    uint64_t bits = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      if (next_ == end_) return refuse("the data ends too early");
      const uint8_t byte = *next_++;
      bits |= (byte & uint64_t{0x7f}) << shift;
      if (byte < 0x80) {
        value = unzigzag64(bits);
        return true;
      }
    }
    return refuse("a number has more than 64 bits");
  }

  bool take(int64_t size, std::string_view& bytes) {
    if (static_cast<uint64_t>(size) > static_cast<uint64_t>(end_ - next_))
      return refuse(size < 0 ? "a length is negative" : "the data ends too early");
    bytes = as_text({next_, static_cast<size_t>(size)});
    next_ += size;
    return true;
  }

  bool is_short_enough(const Node& type, std::string_view bytes) {
    return type.logical != Logical::kDecimal || std::ssize(bytes) <= kLongestDecimal ||
           refuse("a decimal has more than 127 bytes");
  }

  bool count(uint64_t values) {
    if (values > static_cast<uint64_t>(values_left_))
      return refuse("there are too many values for so few bytes");
    values_left_ -= static_cast<int64_t>(values);
    return true;
  }

  const uint8_t* next_;
  const uint8_t* const end_;
  int64_t values_left_;
  const char* fault_ = "";
};

}  // namespace tributary::schema::avro
