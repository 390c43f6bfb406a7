// Work on the view of one partition: records to apply, from memory or from the log, and then questions.
// Created and evaluated on the shard, run on the disk pool.
#pragma once
#include <functional>
#include <optional>
#include <unordered_map>
#include <vector>

#include "coordinators/replay.h"
#include "coordinators/shared_view.h"
#include "tributary/coordinator/record.h"
#include "tributary/storage/log.h"

namespace tributary::broker {

// A question runs on the pool. It gets a view with everything that was added before, or the reason why there
// is none. The function that it returns runs on the shard.
using ViewAnswer = std::function<void()>;
using ViewQuestion = std::function<ViewAnswer(const Result<coordinator::View*>& view)>;

// Visible records that are not applied yet.
class FreshRecords {
 public:
  // All records of a topic go the same way: only the newest for each key is kept, or all in their order.
  void replace(coordinator::Record record, Offset offset);
  void append(coordinator::Record record, Offset offset);
  bool empty() const { return newest_.empty() && in_order_.empty(); }
  size_t bytes() const { return bytes_; }
  Status apply_to(coordinator::View& view, int32_t partition,
                  const coordinator::ViewPosition& position) const;

 private:
  struct Newest {
    Offset offset;
    std::optional<std::vector<uint8_t>> value;
  };
  struct KeyHash {
    size_t operator()(const std::vector<uint8_t>& key) const {
      return std::hash<std::string_view>{}(as_text(key));
    }
  };
  std::unordered_map<std::vector<uint8_t>, Newest, KeyHash> newest_;
  std::vector<std::pair<Offset, coordinator::Record>> in_order_;
  size_t bytes_ = 0;
};

struct ViewPiece {
  struct Place {
    int32_t partition;
    Uuid topic_id;
    SharedView::Claimant by;
  };

  // At most one of these is set: records from memory, or a read of the log.
  FreshRecords fresh;
  coordinator::ViewPosition fresh_position;
  std::optional<storage::ReadPlan> read;
  ReplayRange range;
  bool needs_all_records = false;  // fails with kOutOfRange if compaction has removed one

  std::vector<ViewQuestion> questions;

  // The result. kBusy: the view must be flushed first, and nothing was applied or asked.
  bool ran = false;
  Status status;
  std::optional<Offset> reached;
  ReplayCount count;
  bool flush_due = false;
  std::vector<ViewAnswer> answers;

  // True if the piece reads the log, and has not come to the end of its range. It then asks no questions.
  bool falls_short() const { return read && (!reached || *reached + 1 < range.end); }
  void run(SharedView& view, const Place& place);

 private:
  Status apply(SharedView& keeper, coordinator::View& view, const Place& place);
  Status apply_read(SharedView& keeper, coordinator::View& view, const Place& place);
};

}  // namespace tributary::broker
