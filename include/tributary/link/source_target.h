// A partition that gets its records from another cluster, whatever happens to them here. The fetcher uses
// this interface. Runs on the shard of the partition here.
#pragma once
#include <functional>
#include <string>
#include <string_view>

#include "tributary/link/definition.h"
#include "tributary/replica/fetch_target.h"

namespace tributary::link {

class SourceTarget : public replica::FetchTarget {
 public:
  // Returns the point whose offset is needed after kAskOffsets.
  virtual StartAt sought() const = 0;
  // To be called after kAskOffsets. `at_time` is the offset of the first record from sought().time_ms on, if
  // that was asked for; -1: there is none.
  virtual replica::FetchAction on_source_offsets(Offset start, Offset end, Offset at_time) = 0;

  // The connection has failed, so the source may come back with other records. begin() is due afterwards.
  virtual void doubt_source() = 0;

  // The offset at which the copy continues, and the last reported end of the source. -1: unknown.
  virtual Offset next() const = 0;
  virtual Offset source_end() const = 0;
  virtual const std::string& reason() const = 0;  // why it needs an operator; empty if it does not

  // Names the last gap in the source's archive that the copy has skipped. Empty: there was none.
  std::string last_gap;
  // It has failed because the source no longer has what was copied. Only other failures are tried again.
  bool has_diverged = false;

  // Gets the names of both states at each change, for the log.
  std::function<void(std::string_view from, std::string_view to)> on_transition = [](auto, auto) {};
  // The copy continues at next(), although the source has nothing left that would reveal a rollback.
  std::function<void()> on_unchecked = [] {};
};

}  // namespace tributary::link
