#include "tributary/coordinator/view.h"

#include <fmt/format.h>

#include "tributary/coordinator/rocks.h"

namespace tributary::coordinator {

constexpr uint8_t kPosition = 0;

Status to_status(const rocksdb::Status& status, std::string_view what) {
  if (status.ok()) return {};
  const Errc code = status.IsCorruption() ? Errc::kCorruption
                    : status.IsNoSpace()  ? Errc::kNoSpace
                    : status.IsNotFound() ? Errc::kNotFound
                                          : Errc::kIo;
  return fail(code, fmt::format("{}: {}", what, status.ToString()));
}

std::string key_prefix(int32_t partition, uint8_t kind) {
  uint8_t bytes[sizeof partition + 1];
  store_be(bytes, partition);
  bytes[sizeof partition] = kind;
  return std::string(as_text(ByteView(bytes)));
}

std::optional<ViewPosition> View::position(int32_t partition) {
  std::string value;
  const auto got = db().Get({}, key_prefix(partition, kPosition), &value);
  ViewPosition position;
  if (!got.ok() || value.size() != sizeof(Offset) + sizeof(int32_t) + sizeof(Uuid)) return std::nullopt;
  const auto* bytes = as_bytes(value).data();
  position.applied = load_be<Offset>(bytes);
  position.leader_epoch = LeaderEpoch{load_be<int32_t>(bytes + sizeof(Offset))};
  std::memcpy(position.topic_id.bytes.data(), bytes + sizeof(Offset) + sizeof(int32_t), sizeof(Uuid));
  return position;
}

Status View::drop(int32_t partition) {
  const std::string first = key_prefix(partition, kPosition), end = key_prefix(partition + 1, kPosition);
  const std::unique_ptr<rocksdb::Iterator> at(db().NewIterator({}));
  at->Seek(first);
  const bool present = at->Valid() && at->key().compare(end) < 0;
  if (!present && at->status().ok()) return {};  // avoids a range tombstone that deletes nothing
  rocksdb::WriteOptions options;
  options.disableWAL = true;
  return to_status(db().DeleteRange(options, db().DefaultColumnFamily(), first, end),
                   "cannot delete a partition from the view");
}

Status View::apply(Changes& changes, const ViewPosition& position) {
  TRIBUTARY_ASSIGN(rocksdb::WriteBatch * batch, changes.finish());
  if (unflushed_bytes() >= database_.most_unflushed)
    return fail(Errc::kBusy, "the view must be flushed first");
  std::string value(sizeof(Offset) + sizeof(int32_t), '\0');
  auto* bytes = reinterpret_cast<uint8_t*>(value.data());
  store_be(bytes, position.applied);
  store_be(bytes + sizeof(Offset), raw(position.leader_epoch));
  batch->Put(key_prefix(changes.partition(), kPosition), value.append(as_text(position.topic_id.bytes)));
  rocksdb::WriteOptions options;
  options.disableWAL = true;
  return to_status(db().Write(options, batch), "cannot write to the view");
}

size_t View::unflushed_bytes() const {
  uint64_t bytes = 0;
  db().GetIntProperty(rocksdb::DB::Properties::kCurSizeActiveMemTable, &bytes);
  return bytes;
}

// After a failure, RocksDB refuses all writes until Resume() is called, which begins with a flush.
Status View::flush() {
  rocksdb::Status flushed = db().Flush(rocksdb::FlushOptions());
  if (!flushed.ok()) flushed = db().Resume();
  return to_status(flushed, "cannot flush the view");
}

uint64_t View::disk_bytes() const {
  uint64_t bytes = 0;
  db().GetIntProperty(rocksdb::DB::Properties::kLiveSstFilesSize, &bytes);
  return bytes;
}

}  // namespace tributary::coordinator
