// The keys of the database:
//
//   partition i32 | 1 | the key of a snapshot     the value of a snapshot
#include "tributary/share/coordinator_view.h"

#include <map>

#include "tributary/coordinator/rocks.h"
#include "tributary/share/coordinator_records.h"

namespace tributary::share {
namespace {

constexpr std::string_view kViewFormat = "share-1";  // a view with another one is rebuilt
constexpr uint8_t kSnapshotRows = 1;

Result<StoredState> parse_row(ByteView key, std::string_view value) {
  auto record = parse_record(key, as_bytes(value));
  if (!record) return fail(Errc::kCorruption, record.error().message);
  return std::move(record->value);
}

// A busy key has thousands of records in one read of the log. The database sees one read and one write.
class FoldedRecords final : public View::Changes {
 public:
  FoldedRecords(rocksdb::DB& db, int32_t partition) : db_(db), partition_(partition) {}

  Status add(const coordinator::LogRecord& record) override {
    TRIBUTARY_ASSIGN(Key key, parse_key(record.key));
    TRIBUTARY_ASSIGN(StateRecord parsed, parse_record(record.key, record.value));
    const auto [at, is_first] = states_.try_emplace(std::move(key));
    if (is_first && read_) read_ = read(at->first, at->second);
    apply_record(at->second, std::move(parsed));
    return {};
  }
  Status add(const coordinator::LogMarker&) override { return {}; }
  int32_t partition() const override { return partition_; }

  Result<rocksdb::WriteBatch*> finish() override {
    TRIBUTARY_TRY(read_);
    for (const auto& [key, stored] : states_) {
      const auto [name, value] =
          to_record(key, stored ? StateRecord{StateRecord::Kind::kSnapshot, *stored} : StateRecord{});
      value ? batch_.Put(row_of(name), as_text(*value)) : batch_.Delete(row_of(name));
    }
    return &batch_;
  }

 private:
  std::string row_of(ByteView name) const {
    return coordinator::key_prefix(partition_, kSnapshotRows).append(as_text(name));
  }

  Status read(const Key& key, std::optional<StoredState>& stored) const {
    const std::vector<uint8_t> name = to_record(key, {}).key;
    std::string value;
    const rocksdb::Status got = db_.Get({}, row_of(name), &value);
    if (got.IsNotFound()) return {};
    TRIBUTARY_TRY(coordinator::to_status(got, "cannot read the state of a share partition"));
    TRIBUTARY_ASSIGN(stored, parse_row(name, value));
    return {};
  }

  rocksdb::DB& db_;
  const int32_t partition_;
  std::map<Key, std::optional<StoredState>> states_;
  Status read_;  // the first failure
  rocksdb::WriteBatch batch_;
};

}  // namespace

Result<std::unique_ptr<View>> View::open(const std::string& directory, const Options& options) {
  TRIBUTARY_ASSIGN(Database database, open_database(directory, options, kViewFormat));
  return std::make_unique<View>(std::move(database));
}

std::unique_ptr<View::Changes> View::begin(int32_t partition) {
  return std::make_unique<FoldedRecords>(db(), partition);
}

Result<StoredStates> View::load(int32_t partition) {
  const std::string prefix = coordinator::key_prefix(partition, kSnapshotRows);
  StoredStates states;
  const std::unique_ptr<rocksdb::Iterator> at(db().NewIterator({}));
  for (at->Seek(prefix); at->Valid() && at->key().starts_with(prefix); at->Next()) {
    const ByteView name = as_bytes(coordinator::as_view(at->key()).substr(prefix.size()));
    TRIBUTARY_ASSIGN(StoredState stored, parse_row(name, coordinator::as_view(at->value())));
    TRIBUTARY_ASSIGN(Key key, parse_key(name));
    states.emplace_back(std::move(key), std::move(stored));
  }
  TRIBUTARY_TRY(coordinator::to_status(at->status(), "cannot list share partitions"));
  return states;
}

}  // namespace tributary::share
