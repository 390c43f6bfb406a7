// One call of a search: reads the ranges of several partitions, forwards or backwards, until it has enough
// records or its time is up. It does no IO of its own.
//
// It always reads the partition that is furthest behind in time. When the page is full, a better record
// pushes the worst one out, and that one's partition is set back to it. So the records that a partition has
// on the page have no gap, and its range says exactly what is left for the next call.
#pragma once
#include <functional>
#include <set>

#include "records/scan_cursor.h"
#include "tributary/link/filter.h"
#include "tributary/ops/search.h"

namespace tributary::ops {

// The answer to one fetch. Its views are valid until the next one.
struct Chunk {
  std::vector<wire::BatchView> batches;  // those with records for consumers
  Offset next = 0;                       // behind all that came; the fetched offset if nothing came
  size_t bytes = 0;
  std::string missing = {};  // if not empty: why the offsets up to `next` do not exist
};

struct ScanSource {
  std::function<Result<Chunk>(int32_t partition, Offset from, int32_t max_bytes)> fetch;
  std::function<bool()> has_time;
};

class RecordScan {
 public:
  // `filter` and `catalog` may be null. The ranges must be known. Records outside `times` do not match.
  RecordScan(const SearchOptions& options, const link::Filter* filter, const std::vector<ScanRange>& ranges,
             const link::TimeSpan& times = {}, schema::Catalog* catalog = nullptr);

  // Fills all but `remaining` and the cursor. Runs once.
  SearchResult run(const ScanSource& source);
  std::vector<ScanRange> ranges() const;  // what is left, in the same order

 private:
  struct Match {
    Record record;
    ScanCounts before;  // of its partition
  };
  struct Part {
    ScanRange range;
    ScanCounts counts = {};
    std::vector<Match> matches = {};
    int32_t max_bytes = 0;
    Offset stride = 0;       // backwards: how many offsets the next fetch should cover
    bool is_closed = false;  // for this call
  };

  bool is_ahead(TimestampMs a, TimestampMs b) const { return options_.newest_first ? a > b : a < b; }
  int64_t rank(const Part& part) const;
  bool is_full() const;
  Part* holder_of_worst(const Part& except);
  bool may_improve_page(const Part& part);

  bool must_pause(const ScanSource& source);
  Status read_forwards(Part& part, const ScanSource& source);
  Status read_backwards(Part& part, const ScanSource& source);
  Status scan_batch(Part& part, const wire::BatchView& batch, Offset from);
  bool take(Part& part, const wire::RecordView& view, Offset offset, TimestampMs timestamp);
  bool make_room(const Part& part, TimestampMs timestamp);
  void stand_at(Part& part, Offset offset, TimestampMs timestamp) const;
  void leave_out(int32_t partition, Offset from, Offset until, const std::string& reason);
  std::vector<Record> merged_records();

  const SearchOptions& options_;
  const link::Filter* filter_;
  const link::TimeSpan times_;
  const link::TopicSchemas schemas_;
  link::Filter::Scratch scratch_;
  size_t read_since_check_ = 0;  // decompressed bytes, since must_pause() has looked at the time
  std::vector<wire::RecordView> views_;
  std::vector<Part> parts_;
  std::set<Part*> holders_;  // those with matches
  size_t held_records_ = 0, held_bytes_ = 0;
  DeadLetterGroups dead_letters_;
  bool has_too_many_groups_ = false;
  std::vector<Unscanned> unscanned_;
};

}  // namespace tributary::ops
