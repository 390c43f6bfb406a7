// Implements the view (view.h) with one RocksDB database. view_keys.h describes the keys.
#pragma once
#include <rocksdb/db.h>
#include <rocksdb/utilities/write_batch_with_index.h>

#include <memory>
#include <string>
#include <string_view>

#include "tributary/coordinator/rocks.h"
#include "tributary/group/view.h"

namespace tributary::group {

using coordinator::as_view;
using coordinator::to_status;

// The stored value of an offset, pending or not: the record's offset in the log, then the record's value.
struct OffsetValue {
  Offset log_offset;
  std::string_view record;
};
std::string encode_offset_value(Offset log_offset, ByteView record);
Result<OffsetValue> decode_offset_value(std::string_view value);
// Decodes the commit in a record's value, for the group and partition of the record's key.
Result<CommittedOffset> decode_commit(std::string_view group, const TopicPartition& of,
                                      std::string_view record);

// Adds one stored key and value to the group. `key` comes without the group's prefix.
Status add_to(StoredGroup& stored, std::string_view group, std::string_view key, std::string_view value);

class RocksView final : public View {
 public:
  explicit RocksView(Database database) : View(std::move(database)) {}

  std::unique_ptr<Changes> begin(int32_t partition) override;
  Result<StoredGroup> load(int32_t partition, std::string_view group) override;
  Result<std::vector<std::string>> active_ids(int32_t partition) override;
  Status for_each_group(int32_t partition, const std::optional<std::string>& after,
                        const VisitGroup& visit) override;
  Status for_each_expired(int32_t partition, const std::optional<std::string>& after, const Expiry& expiry,
                          const VisitGroup& visit) override;
  Status for_each_with_topic(int32_t partition, const std::optional<std::string>& after,
                             const std::vector<std::string>& topics, const VisitGroup& visit) override;

 private:
  // Returns whether to visit the group. The iterator is at the group's first key, and may be moved.
  using Choose = std::function<Result<bool>(rocksdb::Iterator& at, const GroupSummary& group)>;
  Status scan(int32_t partition, const std::optional<std::string>& after, const Choose& choose,
              const VisitGroup& visit);
};

// Collects the changes in an indexed batch over the database, so that a marker also finds offsets that were
// added just before it.
class RocksChanges final : public View::Changes {
 public:
  RocksChanges(rocksdb::DB& db, int32_t partition);
  Status add(const LogRecord& record) override;
  Status add(const LogMarker& marker) override;
  int32_t partition() const override { return partition_; }
  Result<rocksdb::WriteBatch*> finish() override;

 private:
  void apply(const LogRecord& record, const OffsetEvent& event);
  void apply(const LogRecord& record, const MetadataEvent& event);
  void apply(const LogRecord& record, const ForeignEvent& event);
  Status end_transaction(const LogMarker& marker);
  Status drop_pending(const OffsetEvent& event);
  Status commit(std::string_view group, const TopicPartition& of, const std::string& pending);
  void note(const Status& status);
  Result<std::vector<std::string>> keys_with(const std::string& prefix);

  rocksdb::DB& db_;
  const int32_t partition_;
  rocksdb::WriteBatchWithIndex batch_;
  Status failure_;  // of the database, not of a record
};

}  // namespace tributary::group
