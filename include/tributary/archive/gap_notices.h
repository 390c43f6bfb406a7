// Decides what Kafka's consumers are told at a gap in the archive.
//
// They get OFFSET_OUT_OF_RANGE, so one with auto.offset.reset=none raises an error. The others then ask for
// the earliest or the latest offset. The true answers would make them read the same records for ever, or skip
// all records behind the gap. So the connection that got the error is told the end of the gap instead.
//
// Some clients reset in other ways, and come to the gap again. They may pass it once an operator has accepted
// it.
#pragma once
#include <map>
#include <memory>
#include <optional>
#include <set>

#include "tributary/archive/old_log.h"

namespace tributary::archive {

class GapNotices {
 public:
  using Connection = std::weak_ptr<const void>;
  using Partition = std::pair<Uuid, int32_t>;

  bool empty() const { return told_.empty(); }

  // To be called before each read for a consumer. It has chosen an offset, so its reset is over.
  void note_fetch(const Connection& connection, const Partition& partition);
  // A consumer has come to a gap. Returns true if it gets the error, and false if it skips the gap.
  bool refuse(const Connection& connection, const Partition& partition, const OldLog::Hole& gap,
              int64_t now_ns);
  // A consumer asks for the earliest or the latest offset. Returns null if it gets the true one.
  std::optional<Offset> take_reset(const Connection& connection, const Partition& partition, int64_t now_ns);

 private:
  struct Told {
    std::set<Offset> gaps;  // by their ends
    std::optional<Offset> reset_to;
    int64_t reset_ends_ns = 0;
  };
  Told* find(const Connection& connection, const Partition& partition);

  std::map<Connection, std::map<Partition, Told>, std::owner_less<>> told_;
};

}  // namespace tributary::archive
