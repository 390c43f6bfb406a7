// A Writer encodes Kafka's wire types into a growing buffer. It does not copy large byte fields: `pieces()`
// returns them between the pieces of the buffer, so their owner must outlive the sending. Only one thread may
// use it.
#pragma once
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/base/uuid.h"
#include "tributary/base/varint.h"

namespace tributary::wire {

// Stands in a message for that many bytes, which its sender adds, for example from a file. Nobody may read
// it.
inline ByteView bytes_to_add(size_t size) { return {static_cast<const uint8_t*>(nullptr), size}; }
inline bool are_to_add(ByteView bytes) { return bytes.data() == nullptr && !bytes.empty(); }

class Writer {
 public:
  // Byte fields of at least this size are not copied.
  static constexpr size_t kByReference = 1024;

  Writer() = default;
  explicit Writer(size_t reserve) { out_.reserve(reserve); }
  Writer(const Writer&) = default;
  Writer& operator=(const Writer&) = default;
  Writer(Writer&& other) noexcept
      : out_(std::move(other.buffer())),
        references_(std::move(other.references_)),
        referenced_(std::exchange(other.referenced_, 0)) {}
  Writer& operator=(Writer&& other) noexcept {
    buffer() = std::move(other.buffer());
    references_ = std::move(other.references_);
    referenced_ = std::exchange(other.referenced_, 0);
    return *this;
  }
  ~Writer() = default;

  void write_bool(bool v) { fixed<uint8_t>(v ? 1 : 0); }
  void write_int8(int8_t v) { fixed(v); }
  void write_int16(int16_t v) { fixed(v); }
  void write_uint16(uint16_t v) { fixed(v); }
  void write_int32(int32_t v) { fixed(v); }
  void write_uint32(uint32_t v) { fixed(v); }
  void write_int64(int64_t v) { fixed(v); }
  void write_float64(double v) { fixed(std::bit_cast<uint64_t>(v)); }
  void write_uuid(const Uuid& v) { write_raw(v.bytes); }
  void write_uvarint(uint32_t v) {
    if (v < 0x80) [[likely]]
      return fixed(static_cast<uint8_t>(v));
    write_long_varint(v);
  }
  void write_varint(int32_t v) { write_uvarint(zigzag32(v)); }
  void write_varlong(int64_t v) { write_long_varint(zigzag64(v)); }

  void write_string(std::string_view v, bool flexible);
  void write_nullable_string(std::optional<std::string_view> v, bool flexible);
  void write_bytes(ByteView v, bool flexible);  // copies the bytes, unlike write_records
  void write_nullable_bytes(std::optional<ByteView> v, bool flexible);
  // Writes the length and then the bytes, which are not copied if they are large.
  void write_records(std::optional<ByteView> v, bool flexible);
  // Adds bytes without copying them, whatever their size.
  void write_raw_by_reference(ByteView v) {
    references_.push_back({position(), v});
    referenced_ += v.size();
  }
  void write_raw(ByteView v) {
    if (v.empty()) return;
    std::memcpy(room(v.size()), v.data(), v.size());
    at_ += v.size();
  }

  void write_array_size(size_t size, bool flexible);
  void write_null_array(bool flexible);

  // Counts the bytes so far, including those that were not copied.
  size_t size() const { return position() + referenced_; }
  // Returns the buffer, without the bytes that were not copied. The caller may change it and write on.
  std::vector<uint8_t>& buffer() {
    if (!exact_) out_.resize(at_);
    exact_ = true;
    at_ = limit_ = 0;
    return out_;
  }
  // Returns everything in order as views, which are valid until the next write.
  void pieces(std::vector<ByteView>& out) const;
  // Returns everything in one copy, for tests and small messages.
  std::vector<uint8_t> to_vector() const;

  // These fill in sizes that are known only afterwards.
  size_t position() const { return exact_ ? out_.size() : at_; }
  void patch_int32(size_t position, int32_t v) { store_be(out_.data() + position, v); }
  // Inserts the size of all that was written since `position` before it, as a uvarint. All of that must have
  // been copied into the buffer.
  void insert_size(size_t position);

 private:
  struct Reference {
    size_t at;  // the position in out_ that it comes before
    ByteView bytes;
  };

  template <typename T>
  void fixed(T v) {
    store_be(room(sizeof(T)), v);
    at_ += sizeof(T);
  }
  // Returns where the next bytes go, with room for `size` bytes.
  uint8_t* room(size_t size) {
    if (limit_ - at_ < size) [[unlikely]]
      grow(size);
    return out_.data() + at_;
  }
  void grow(size_t size);
  void write_length(int64_t length, bool flexible, int width);  // -1 is null
  void write_long_varint(uint64_t v);

  // While exact_, the size of out_ is what was written and at_ and limit_ are 0. Else out_ is longer than
  // what was written, to spare a check and a call per field: at_ bytes of limit_ are used.
  std::vector<uint8_t> out_;
  size_t at_ = 0;
  size_t limit_ = 0;
  bool exact_ = true;
  std::vector<Reference> references_;
  size_t referenced_ = 0;
};

}  // namespace tributary::wire
