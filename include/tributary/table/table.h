// A table as it is stored, and the commits that change it. Calls wait for the store. One thread at a time.
#pragma once
#include <set>

#include "tributary/base/random.h"
#include "tributary/table/manifests.h"
#include "tributary/table/place.h"

namespace tributary::table {

class Table {
 public:
  explicit Table(Place place) : place_(std::move(place)) {}

  // Loads the newest version. Returns false if this object had it already.
  Result<bool> refresh();

  const Place& place() const { return place_; }
  int64_t version() const { return version_; }
  bool exists() const { return metadata_.has_value(); }

  // The following need a table that exists.
  const Metadata& metadata() const { return *metadata_; }
  std::string key_of(std::string_view name) const;
  // Returns the files of the current snapshot that these manifests list.
  Result<std::vector<DataFile>> files(const std::function<bool(const Manifest&)>& is_wanted);
  Result<std::vector<uint8_t>> read(const DataFile& file) const;
  // Deletes the files that are not used from Metadata::swept on. Only a refresh() shows that an own commit
  // is part of the table's history, so there must be no commit since the last one.
  Status sweep() const;

 private:
  friend class Commit;

  Result<std::vector<Manifest>> load_list(const Metadata& table, const std::string& name) const;
  Result<std::vector<DataFile>> load(const Manifest& manifest) const;

  const Place place_;
  int64_t version_ = 0;
  bool is_confirmed_ = false;
  std::optional<Metadata> metadata_;
  std::vector<Manifest> manifests_;
  std::map<std::string, std::vector<DataFile>> recent_;  // the files of the manifests since the last sweep
};

// What all commits of a writer have in common.
struct CommitTerms {
  Random& random;
  TimestampMs now = 0;
  TimestampMs retention_ms = 0;  // of snapshots
};

// The next version of a table. If finish() is not reached or fails, the files that it has stored are swept
// later, and the table must be refreshed.
class Commit {
 public:
  // `next` is the table's metadata with the caller's changes, or that of a new table, without a snapshot.
  Commit(Table& table, Metadata next, const CommitTerms& terms);

  // Stores a data file. `file` has its part, rows and bounds.
  Status add(DataFile file, ByteView content);
  // `file` must be in the current snapshot.
  void remove(const DataFile& file);
  // Fails with kExists if another writer has stored this version. `keeps_rows`: the files were only merged.
  Status finish(bool keeps_rows = false) &&;

 private:
  std::string new_name(std::string_view folder, std::string_view extension);
  Status put(const std::string& name, ByteView content) const;
  Status add_snapshot(bool keeps_rows, bool is_moved);
  Status write_manifests(bool is_moved);
  void expire_snapshots();

  Table& table_;
  Metadata next_;
  const CommitTerms terms_;
  const uint64_t token_;
  int names_ = 0;
  std::vector<DataFile> added_, removed_;
  std::vector<DataFile> written_;    // all live files of the new manifest
  std::vector<Manifest> manifests_;  // of the new version
};

}  // namespace tributary::table
