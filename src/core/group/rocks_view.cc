#include "rocks_view.h"

#include "view_keys.h"

namespace tributary::group {

Result<std::unique_ptr<View>> View::open(const std::string& directory, const Options& options) {
  // Increase this when the layout of view_keys.h or of a value changes, so that older views are rebuilt.
  constexpr std::string_view kFormat = "2";
  TRIBUTARY_ASSIGN(Database database, open_database(directory, options, kFormat));
  return std::make_unique<RocksView>(std::move(database));
}

std::unique_ptr<View::Changes> RocksView::begin(int32_t partition) {
  return std::make_unique<RocksChanges>(db(), partition);
}

Result<StoredGroup> RocksView::load(int32_t partition, std::string_view group) {
  const std::string prefix = view_keys::group(partition, group);
  const std::string end = view_keys::behind(prefix);
  const rocksdb::Slice bound(end);
  rocksdb::ReadOptions options;
  options.iterate_upper_bound = &bound;
  StoredGroup stored;
  const std::unique_ptr<rocksdb::Iterator> at(db().NewIterator(options));
  for (at->Seek(prefix); at->Valid(); at->Next()) {
    TRIBUTARY_TRY(add_to(stored, group, as_view(at->key()).substr(prefix.size()), as_view(at->value())));
  }
  TRIBUTARY_TRY(to_status(at->status(), "cannot read a group"));
  return stored;
}

}  // namespace tributary::group
