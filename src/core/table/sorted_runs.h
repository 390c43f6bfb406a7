// The changes to a table of the kind kLatest that wait for one commit. Applying changes rewrites most files
// of a partition, however few they are. So a backfill keeps sorted runs of them in the store, and merges
// many at once. Calls wait for the store.
#pragma once
#include "rows.h"
#include "tributary/table/table.h"

namespace tributary::table {

// The rows of each partition by key, with one row for each key.
using SortedRows = std::map<int32_t, std::vector<ByteView>>;

// A part of a stored run, with rows of one partition.
struct RunBlock {
  uint64_t position = 0, size = 0, rows = 0;
  uint32_t checksum = 0;
};

// Yields the newest row of each key of a partition, in the order of the keys.
class Changes {
 public:
  bool is_empty() const { return heap_.empty(); }
  // Both are valid until pop().
  ByteView row() const { return heap_.front()->rows.front(); }
  std::string_view key() const { return heap_.front()->key; }
  Status pop();

 private:
  friend class SortedRuns;
  struct Cursor {
    size_t age = 0;
    std::span<const ByteView> rows = {};
    std::string_view key = {};  // of the first row
    // Of a stored run:
    std::string_view object = {};
    std::span<const RunBlock> blocks = {};
    std::vector<uint8_t> bytes = {};
    std::vector<ByteView> loaded = {};
  };
  explicit Changes(archive::ObjectStore& store) : store_(&store) {}
  static bool is_later(const std::unique_ptr<Cursor>& one, const std::unique_ptr<Cursor>& other);
  Status load(Cursor& cursor) const;
  Status push(std::unique_ptr<Cursor> cursor);

  archive::ObjectStore* store_;
  std::vector<std::unique_ptr<Cursor>> heap_;
  std::string passed_;
};

class SortedRuns {
 public:
  // A merge has one block of each run in memory.
  SortedRuns(const Table& table, Random& random, size_t block_bytes)
      : table_(table), random_(random), block_bytes_(block_bytes) {}
  SortedRuns(const SortedRuns&) = delete;
  ~SortedRuns() { clear(); }

  size_t size() const { return runs_.size(); }
  Status add(const SortedRows& rows);
  std::set<int32_t> partitions() const;
  // `newest` is later than all runs. It and this object must outlive the result.
  Result<Changes> merge(int32_t partition, std::span<const ByteView> newest) const;
  // Objects that cannot be deleted now are swept like other orphans.
  void clear();

 private:
  struct Run {
    std::string key;
    std::map<int32_t, std::vector<RunBlock>> blocks = {};
  };

  const Table& table_;
  Random& random_;
  const size_t block_bytes_;
  std::vector<Run> runs_;
};

}  // namespace tributary::table
