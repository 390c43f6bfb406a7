// The share sessions of a broker: for each member of a share group, the partitions that it fetches here and
// the epoch of its next request. A session ends with its connection. No IO. One thread at a time.
#pragma once
#include <atomic>
#include <functional>
#include <map>
#include <memory>

#include "tributary/share/window.h"

namespace tributary::share {

inline constexpr int32_t kOpeningEpoch = 0, kClosingEpoch = -1;

struct PartitionId {
  Uuid topic;
  int32_t index = 0;
  auto operator<=>(const PartitionId&) const = default;
};
using PartitionIds = std::vector<PartitionId>;  // sorted, without duplicates

struct Session {
  const std::string group;
  const Holder holder;
  std::atomic<bool> has_ended = false;  // any thread may read it
  // The index of the partition that the next fetch asks first. Any thread may change it.
  mutable std::atomic<size_t> turn = 0;
};

// A session, and its partitions at some moment.
struct SessionState {
  std::shared_ptr<const Session> session;
  PartitionIds partitions;
};

class Sessions {
 public:
  using Connection = const void*;
  static constexpr size_t kMostPartitions = 100'000;  // of one session
  // Of one session. A client can hear of a new topic before this broker does, and names a partition only
  // once.
  static constexpr size_t kMostUnknownPartitions = 2000;
  static constexpr size_t kMostBytes = 64 << 20;  // for the names and partitions of all sessions

  explicit Sessions(size_t most, size_t most_bytes = kMostBytes) : most_(most), most_bytes_(most_bytes) {}

  struct Step {
    std::string_view group, member;
    int32_t epoch = kOpeningEpoch;
    Connection connection = nullptr;
    PartitionIds added = {}, forgotten = {};
    std::function<bool(const PartitionId&)> exists = nullptr;  // null: all do
  };
  struct Stepped {
    SessionState now;
    std::optional<SessionState> replaced = {};  // it has ended, so its records are to be released
  };
  // Opens, continues or closes a session.
  tl::expected<Stepped, Refusal> step(const Step& step);
  // Ends the sessions whose last request came on this connection, and returns them.
  std::vector<SessionState> close_all_of(Connection connection);
  size_t size() const { return sessions_.size(); }
  size_t bytes() const { return bytes_; }

 private:
  struct Entry {
    std::shared_ptr<Session> session;
    PartitionIds partitions;
    Connection connection = nullptr;
    int32_t next_epoch = 1;
  };
  using Entries = std::map<std::pair<std::string, std::string>, Entry>;

  SessionState end(Entries::iterator entry);

  const size_t most_, most_bytes_;
  size_t bytes_ = 0;
  uint64_t opened_ = 0;
  Entries sessions_;  // by group and member
};

}  // namespace tributary::share
