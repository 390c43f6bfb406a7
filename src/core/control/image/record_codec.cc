#include "image/record_codec.h"

#include <iterator>

#include "tributary/quorum/quorum.h"

namespace tributary::control {
namespace {

constexpr uint32_t kFrameVersion = 1;

}  // namespace

Result<RecordFrame> parse_frame(ByteView value) {
  wire::Reader in(value);
  const uint32_t frame_version = in.read_uvarint();
  const uint32_t type = in.read_uvarint();
  const uint32_t version = in.read_uvarint();
  if (!in.ok()) return fail(Errc::kCorruption, "a metadata record is too short");
  if (frame_version != kFrameVersion) {
    return fail(Errc::kUnsupported,
                "unsupported frame version of a metadata record: " + std::to_string(frame_version));
  }
  if (type > INT16_MAX || version > INT16_MAX) {
    return fail(Errc::kCorruption, "the type or version of a metadata record is out of range");
  }
  const size_t size = in.remaining();
  return RecordFrame{static_cast<uint16_t>(type), static_cast<int16_t>(version), in.read_raw(size)};
}

void write_frame_head(wire::Writer& out, uint16_t type, int16_t version) {
  out.write_uvarint(kFrameVersion);
  out.write_uvarint(type);
  out.write_uvarint(static_cast<uint32_t>(version));
}

void RecordList::append(RecordList&& other) {
  records_.insert(records_.end(), std::make_move_iterator(other.records_.begin()),
                  std::make_move_iterator(other.records_.end()));
}

std::vector<RecordList> RecordList::into_batches() && {
  constexpr size_t kFraming = 32;  // the most bytes that a batch adds to a record
  constexpr size_t kMostBytes = quorum::kMaxBatchBytes - 1024;
  std::vector<RecordList> lists;
  size_t bytes = kMostBytes;
  for (std::vector<uint8_t>& record : records_) {
    bytes += record.size() + kFraming;
    if (bytes > kMostBytes) {
      lists.emplace_back();
      bytes = record.size() + kFraming;
    }
    lists.back().records_.push_back(std::move(record));
  }
  return lists;
}

}  // namespace tributary::control
