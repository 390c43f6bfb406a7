// The keys of the database:
//
//   partition i32 | 1 | id     the value of the id's record
//   partition i32 | 2 | id     exists if its transaction is unfinished
#include "tributary/txn/view.h"

#include <unordered_map>

#include "tributary/coordinator/rocks.h"

namespace tributary::txn {
namespace {

using coordinator::as_view;
using coordinator::key_prefix;
using coordinator::to_status;

constexpr std::string_view kFormat = "txn-1";  // a view with another one is rebuilt
constexpr uint8_t kRecords = 1;
constexpr uint8_t kUnfinished = 2;

// A busy id has thousands of records in one read of the log. Only the last one goes to the database.
class NewestRecords final : public View::Changes {
 public:
  explicit NewestRecords(int32_t partition) : partition_(partition) {}

  Status add(const coordinator::LogRecord& record) override {
    TRIBUTARY_ASSIGN(const std::string_view id, parse_key(record.key));
    TRIBUTARY_ASSIGN(const Metadata metadata, record.value ? parse_value(*record.value) : Metadata{});
    Newest& newest = newest_[std::string(id)];
    newest.value = as_text(record.value.value_or(ByteView{}));
    newest.is_unfinished = metadata.is_unfinished();
    return {};
  }
  Status add(const coordinator::LogMarker&) override { return {}; }
  int32_t partition() const override { return partition_; }

  Result<rocksdb::WriteBatch*> finish() override {
    for (const auto& [id, newest] : newest_) {
      const std::string record = key_prefix(partition_, kRecords) + id;
      const std::string unfinished = key_prefix(partition_, kUnfinished) + id;
      newest.value.empty() ? batch_.Delete(record) : batch_.Put(record, newest.value);
      newest.is_unfinished ? batch_.Put(unfinished, "") : batch_.Delete(unfinished);
    }
    return &batch_;
  }

 private:
  struct Newest {
    std::string value;  // empty: a tombstone
    bool is_unfinished = false;
  };
  const int32_t partition_;
  std::unordered_map<std::string, Newest> newest_;
  rocksdb::WriteBatch batch_;
};

// Calls `visit(id, value)` until it returns false or fails.
template <typename Visit>
Status scan(rocksdb::DB& db, int32_t partition, uint8_t kind, const std::string& first_id, Visit visit) {
  const std::string prefix = key_prefix(partition, kind), end = key_prefix(partition, kind + 1);
  const rocksdb::Slice bound(end);
  rocksdb::ReadOptions options;
  options.iterate_upper_bound = &bound;
  const std::unique_ptr<rocksdb::Iterator> at(db.NewIterator(options));
  for (at->Seek(prefix + first_id); at->Valid(); at->Next()) {
    TRIBUTARY_ASSIGN(const bool goes_on,
                     visit(as_view(at->key()).substr(prefix.size()), as_bytes(as_view(at->value()))));
    if (!goes_on) break;
  }
  return to_status(at->status(), "cannot list transactional ids");
}

}  // namespace

Result<std::unique_ptr<View>> View::open(const std::string& directory, const Options& options) {
  TRIBUTARY_ASSIGN(Database database, open_database(directory, options, kFormat));
  return std::make_unique<View>(std::move(database));
}

std::unique_ptr<View::Changes> View::begin(int32_t partition) {
  return std::make_unique<NewestRecords>(partition);
}

Result<std::vector<std::string>> View::active_ids(int32_t partition) {
  std::vector<std::string> ids;
  TRIBUTARY_TRY(scan(db(), partition, kUnfinished, "", [&](std::string_view id, ByteView) -> Result<bool> {
    ids.emplace_back(id);
    return true;
  }));
  return ids;
}

Result<Metadata> View::load(int32_t partition, std::string_view id) {
  std::string value;
  const rocksdb::Status got = db().Get({}, key_prefix(partition, kRecords).append(id), &value);
  if (got.IsNotFound()) return Metadata{};
  TRIBUTARY_TRY(to_status(got, "cannot read a transactional id"));
  return parse_value(as_bytes(value));
}

Status View::for_each(int32_t partition, const std::optional<std::string>& after,
                      const std::function<bool(const Summary&)>& visit) {
  return scan(db(), partition, kRecords, after ? *after + '\0' : "",
              [&](std::string_view id, ByteView value) -> Result<bool> {
                TRIBUTARY_ASSIGN(Metadata metadata, parse_value(value));
                return visit({std::string(id), std::move(metadata)});
              });
}

}  // namespace tributary::txn
