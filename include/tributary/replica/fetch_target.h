// A partition that a Fetcher keeps up to date with records from its leader or from another cluster. It lives
// on the partition's shard and never blocks: if it needs the disk or another request, it returns a
// FetchAction that asks for it.
#pragma once
#include <string>

#include "tributary/base/ids.h"
#include "tributary/wire/messages/fetch.h"

namespace tributary::replica {

// What must be done for a partition before its next fetch.
struct FetchAction {
  enum class Kind {
    kFetch,       // nothing
    kBackOff,     // wait
    kTruncate,    // checkpoint a lower recovery point, then truncate the log to `offset`
    kStartAt,     // delete all records and start the log at `offset`
    kSync,        // sync the log up to `offset`; only then may the leader hear that it is here
    kAskOffsets,  // ask for the start and end of the other log (ListOffsets)
    kReadOwn,     // read the batch with `offset` from the local log
    kDeadLetter,  // write records that could not be used to another topic
    kYield,       // let others have a turn, and then go on with the records that have come
    kInflate,     // decompress a large batch on another thread
    kStop,        // wait for a change from elsewhere, such as new metadata
    kDone,        // nothing more is wanted
  };
  Kind kind = Kind::kFetch;
  Offset offset = -1;
  std::string why;
  bool refetches = false;  // the other log has the records that kTruncate or kStartAt removes
};

struct FetchPosition {
  Offset offset = 0;
  LeaderEpoch last_epoch = kNoLeaderEpoch;  // the epoch of the record before `offset`
  LeaderEpoch leader_epoch{0};
  Offset log_start = 0;
  bool lacks_space = false;  // the disk did not take the last records
  bool operator==(const FetchPosition&) const = default;
};

// By the wall clock. A response may have waited long, so it holds only for the time of its request.
struct ResponseTimes {
  TimestampMs asked_ms = 0;
  TimestampMs answered_ms = 0;
};

class FetchTarget {
 public:
  virtual ~FetchTarget() = default;
  // Called before the first fetch, and before each fetch that follows another action.
  virtual FetchAction begin() const = 0;
  virtual FetchPosition position() const = 0;
  virtual void on_response(const ResponseTimes& /*times*/) {}  // on_answer() follows
  // Called now and then if the other log has not changed between the last answer and this time.
  virtual void on_no_news(TimestampMs /*asked_ms*/) {}
  // The target may change the records' bytes in place until it returns.
  virtual FetchAction on_answer(const wire::FetchResponse::PartitionData& answer) = 0;
};

}  // namespace tributary::replica
