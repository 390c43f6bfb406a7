// A group in the coordinator's memory: its members, its offsets and its unfinished work. Owned by Groups; one
// thread.
#pragma once
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "classic_group.h"
#include "modern/modern_group.h"
#include "tributary/group/environment.h"
#include "tributary/group/stored_group.h"

namespace tributary::group {

struct Group;
struct StateWork;

// A batch that is not visible yet, and the requests that wait for it.
struct PendingAppend {
  using Finish = std::function<void(wire::ErrorCode)>;
  Group* group;
  bool of_offsets;
  int64_t deadline_ms;  // for the waiting requests; the batch may still become visible
  Finish finish;
  std::vector<Finish> readers;
};

// See journal.cc.
struct JournalBatch {
  std::vector<Record> records;
  size_t bytes = 0;
  std::vector<PendingAppend::Finish> waiting;
};

struct Group {
  Group(std::string_view name, TimestampMs now) : id(name), classic(now) {}

  // kUnknown: the group must be loaded from the view, for the first time or because a batch failed.
  enum class Knowledge : uint8_t { kUnknown, kLoading, kReady };
  // Called with kNone when the group is ready, or with the reason why it could not be loaded.
  using Waiter = std::function<void(Group&, wire::ErrorCode)>;

  const std::string id;
  Knowledge knowledge = Knowledge::kUnknown;
  bool exists = false;
  bool foreign = false;       // of a protocol that this version does not support
  bool member_added = false;  // since the initial rebalance was last delayed
  int32_t assigning = -1;     // the generation whose assignments are being written
  ClassicGroup classic;
  std::unique_ptr<Timer> rebalance_timer;        // ends the join phase, or the wait for SyncGroup
  std::unique_ptr<StoredMetadata> last_written;  // the last written generation, once a member has left it

  std::unique_ptr<ModernGroup> modern;  // while it is set, `classic` is empty
  Session modern_deadline;
  std::list<JournalBatch> journal;        // the first is under way
  bool lost_members = false;              // the journal has failed, so they have to be loaded again
  std::shared_ptr<StateWork> state_work;  // see share_offsets.h

  // See fencing.h.
  std::vector<std::string> deleted_topics;
  int32_t deleted_in_generation = -1;

  OffsetMap offsets;
  std::map<ProducerId, OffsetMap> transactional_offsets;

  struct Waiting {
    Waiter waiter;
    int64_t deadline_ms;
  };
  std::vector<Waiting> waiting;
  bool load_again = false;  // the running load will return outdated data
  size_t appends_under_way = 0;
  PendingAppend* newest_append = nullptr;  // valid while appends_under_way > 0

  // Bookkeeping of Groups.
  struct Entry {
    std::list<Group*>::iterator place;
    size_t idle_weight = 0;  // 0: not idle
    size_t offsets = 0;
    Gauge* gauge = nullptr;  // that counts the group, by its type and state
  } entry;

  bool ready() const { return knowledge == Knowledge::kReady; }
  bool has_members() const {
    return modern ? !modern->members().empty() : !classic.members().empty() || !classic.pending().empty();
  }
  // True if the group can be evicted without losing anything.
  bool idle() const {
    return !has_members() && classic.state() == GroupState::kEmpty && appends_under_way == 0 &&
           waiting.empty() && knowledge != Knowledge::kLoading && !state_work;
  }
  bool is_classic() const { return exists && !foreign && !modern; }
  GroupType type() const { return modern ? modern->type() : GroupType::kClassic; }
  void drop_modern() {
    modern_deadline.timer.reset();
    modern.reset();
  }
  bool has_open_transaction(const TopicPartitionView& partition) const;
  // Applies or drops the producer's pending offsets up to a marker. Returns false if it has later ones.
  bool end_transaction(ProducerId producer, bool commit, int64_t marker_order);
};

}  // namespace tributary::group
