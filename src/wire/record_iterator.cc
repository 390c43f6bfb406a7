#include "tributary/wire/record_batch.h"

#include "tributary/base/varint.h"

namespace tributary::wire {
namespace {

// Reads within one record. A failed read sets `failed` and returns zero; the caller checks at the end.
class Cursor {
 public:
  explicit Cursor(ByteView in) : at_(in.data()), end_(in.data() + in.size()) {}

  bool failed() const { return failed_; }
  const uint8_t* position() const { return at_; }
  size_t left() const { return static_cast<size_t>(end_ - at_); }

  int8_t read_int8() {
    if (at_ == end_) return give_up();
    return static_cast<int8_t>(*at_++);
  }
  int32_t read_varint() {
    if (at_ != end_ && *at_ < 0x80) [[likely]]
      return unzigzag32(*at_++);
    if (left() >= 2 && at_[1] < 0x80) {  // sizes of most records and values
      const uint32_t two = (at_[0] & 0x7fu) | (uint32_t{at_[1]} << 7);
      at_ += 2;
      return unzigzag32(two);
    }
    uint32_t value = 0;
    return advance(read_varint32({at_, end_}, value)) ? unzigzag32(value) : 0;
  }
  int64_t read_varlong() {
    if (at_ != end_ && *at_ < 0x80) [[likely]]
      return unzigzag64(*at_++);
    uint64_t value = 0;
    return advance(read_varint64({at_, end_}, value)) ? unzigzag64(value) : 0;
  }
  void read_nullable_bytes(std::optional<ByteView>& empty) {
    const int32_t size = read_varint();
    if (size == -1) return;
    if (size < 0 || static_cast<size_t>(size) > left()) {
      give_up();
      return;
    }
    empty.emplace(at_, static_cast<size_t>(size));
    at_ += size;
  }
  Header read_header() {
    std::optional<ByteView> key;
    read_nullable_bytes(key);
    if (!key) give_up();
    Header header{as_text(key.value_or(ByteView{})), std::nullopt};
    read_nullable_bytes(header.value);
    return header;
  }

 private:
  bool advance(size_t size) {
    at_ += size;
    if (size == 0) give_up();
    return size != 0;
  }
  int8_t give_up() {
    failed_ = true;
    at_ = end_;
    return 0;
  }

  const uint8_t* at_;
  const uint8_t* end_;
  bool failed_ = false;
};

constexpr size_t kMinHeaderSize = 2;

bool read_record(ByteView body, RecordView& record) {
  Cursor in(body);
  record.attributes = in.read_int8();
  record.timestamp_delta = in.read_varlong();
  record.offset_delta = in.read_varint();
  in.read_nullable_bytes(record.key);
  in.read_nullable_bytes(record.value);
  record.header_count = in.read_varint();
  if (record.header_count < 0 || static_cast<size_t>(record.header_count) > in.left() / kMinHeaderSize)
    return false;
  record.headers = {in.position(), in.left()};
  for (int32_t i = 0; i < record.header_count && !in.failed(); ++i) in.read_header();
  return !in.failed() && in.left() == 0;
}

}  // namespace

// The fields are written straight into the result. To copy a struct that was just filled stalls the processor
// for longer than it takes to read the record.
std::optional<RecordView> RecordIterator::next() {
  std::optional<RecordView> record(std::in_place);
  if (left_ <= 0 || failed_) {
    record.reset();
    return record;
  }

  Cursor in(rest_);
  const int32_t size = in.read_varint();
  if (in.failed() || size < 0 || static_cast<size_t>(size) > in.left() ||
      !read_record({in.position(), static_cast<size_t>(size)}, *record)) {
    failed_ = true;
    record.reset();
    return record;
  }
  const size_t whole = rest_.size() - in.left() + static_cast<size_t>(size);
  record->size = static_cast<int32_t>(whole);
  rest_ = rest_.subspan(whole);
  --left_;
  return record;
}

ByteView RecordView::body() const {
  Cursor in(bytes());
  in.read_varint();
  in.read_int8();
  in.read_varlong();
  in.read_varint();
  return {in.position(), in.left()};
}

Result<std::vector<Header>> decode_headers(const RecordView& record) {
  Cursor in(record.headers);
  std::vector<Header> headers;
  headers.reserve(static_cast<size_t>(record.header_count));
  for (int32_t i = 0; i < record.header_count; ++i) headers.push_back(in.read_header());
  if (in.failed()) return fail(Errc::kCorruption, "malformed record headers");
  return headers;
}

}  // namespace tributary::wire
