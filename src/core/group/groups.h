// The groups in memory. Loads them from the view when they are needed, writes their records and reports when
// these are visible, and evicts the groups that have been idle for the longest time. One thread.
//
// Offsets change in memory when their batch is appended. If the batch fails, they are loaded again as soon as
// the group has no other batch outstanding, and requests wait for that. The members stay as they are. A
// request that waits for a batch longer than offsets.commit.timeout.ms gets REQUEST_TIMED_OUT, although the
// batch may still become visible.
#pragma once
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <set>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "group.h"
#include "tributary/group/coordinator.h"

namespace tributary::group {

class Groups {
 public:
  Groups(const CoordinatorConfig& config, Environment& environment, CoordinatorProbe& probe);
  ~Groups();
  Groups(const Groups&) = delete;
  Groups& operator=(const Groups&) = delete;

  const CoordinatorConfig& config() const { return config_; }
  Environment& environment() { return environment_; }
  CoordinatorProbe& probe() { return probe_; }

  // The action is called when a group has been loaded, before the requests that wait for it are handled.
  // It gets the records from which a modern group is to be restored, if any.
  using OnLoaded = std::function<void(Group&, const StoredRecords&)>;
  void on_loaded(OnLoaded action) { on_loaded_ = std::move(action); }
  // The action has to drop the members of a group whose journal has failed.
  void on_lost(std::function<void(Group&)> action) { on_lost_ = std::move(action); }

  Group* find(std::string_view id) const;
  // Returns the group, and creates it if necessary. If it is not ready, call wait(). Otherwise call
  // update_cache_accounting() after using it.
  Group& get(std::string_view id);
  // Loads the group and then calls `waiter`. Unless `patient`, it gets COORDINATOR_LOAD_IN_PROGRESS after
  // offsets.commit.timeout.ms.
  void wait(Group& group, Group::Waiter waiter, bool patient = false);
  void load(Group& group);
  // To be called after each use of a group. May evict idle groups.
  void update_cache_accounting(Group& group);

  // Writes the records of a membership change as one batch.
  void append(Group& group, std::vector<Record> records, PendingAppend::Finish finish);
  void append_offsets(Group& group, std::vector<Record> records, PendingAppend::Finish finish,
                      const std::optional<Transaction>& transaction = {});
  // Writes changes in order. If one fails or times out, no later one is written, and the group is loaded
  // again.
  void journal(Group& group, std::vector<ModernGroup::Change> changes);
  void when_journaled(Group& group, PendingAppend::Finish finish);
  int64_t next_order() { return ++order_; }  // see CommittedOffset
  // Writes several batches if the records do not fit one. `finish` gets the first error.
  void append_in_pieces(Group& group, std::vector<Record> records, const PendingAppend::Finish& finish);
  // Calls `reader` with kNone when everything written for the group is visible, which may be at once.
  void when_visible(Group& group, PendingAppend::Finish reader);
  // Reads what is visible of a group, even while more is being written for it. Fails as wait() does.
  using Reader = std::function<void(wire::ErrorCode, const StoredGroup&)>;
  void read_visible(std::string_view id, Reader reader);
  bool is_writing(std::string_view id) const;
  // True if writes have stalled for so long that more writes from clients would only fill the memory.
  bool is_overdue() const { return given_up_ >= config_.max_overdue_batches; }
  // Writes the marker. The offsets of its transaction stay pending until it is visible.
  void end_transaction(const wire::EndTxnMarker& marker, PendingAppend::Finish done);
  uint64_t markers_appended() const { return markers_appended_; }
  bool is_ending(ProducerId producer) const;  // a marker of it is not visible yet
  // The offsets in memory may be wrong, so they are loaded again before the next use.
  void invalidate_offsets(Group& group);

  // The coordinator is closing: ends all waits with NOT_COORDINATOR.
  void abandon();
  void for_each(const std::function<void(Group&)>& visit) const;
  size_t size() const { return groups_.size(); }
  size_t active() const { return busy_.size(); }

 private:
  struct Hash {
    using is_transparent = void;
    size_t operator()(std::string_view id) const { return std::hash<std::string_view>()(id); }
  };

  void append(std::vector<Record> records, PendingAppend append,
              const std::optional<Transaction>& transaction = {});
  void appended(wire::ErrorCode error);
  void write_journal(Group& group);
  void journaled(Group& group, wire::ErrorCode error);
  void await_deadline();
  void give_up_waits();
  void marked(wire::ErrorCode error);
  bool has_ended_since(uint64_t marked, const StoredGroup& stored) const;
  void loaded(Group& group, uint64_t marked, Result<StoredGroup> stored);
  void end_waits(Group& group, wire::ErrorCode error, int64_t due_ms);
  void await_loads(int64_t delay_ms);
  int64_t refuse_late(int64_t now_ms);
  StoredRecords take(Group& group, StoredGroup&& stored);
  void account(Group& group);
  Gauge* gauge_of(const Group& group);
  void evict();

  const CoordinatorConfig& config_;
  Environment& environment_;
  CoordinatorProbe& probe_;
  OnLoaded on_loaded_;
  std::function<void(Group&)> on_lost_;
  std::unordered_map<std::string_view, std::unique_ptr<Group>, Hash, std::equal_to<>> groups_;
  std::list<Group*> busy_;
  std::list<Group*> idle_;  // the last used one is in front
  size_t idle_weight_ = 0;
  // The groups that have, or had, pending offsets of each producer.
  std::map<ProducerId, std::set<std::string>> in_transactions_;
  int64_t order_ = int64_t{1} << 62;  // above the offsets of all records that are loaded
  std::deque<PendingAppend> appends_;
  size_t given_up_ = 0;  // the number of batches at the front for which no request waits any more
  std::unique_ptr<Timer> deadline_;
  struct PendingMarker {
    ProducerId producer;
    bool commit;
    int64_t order;
    PendingAppend::Finish done;
  };
  std::deque<PendingMarker> markers_;
  uint64_t marked_ = 0;                 // markers that became visible
  std::deque<ProducerId> last_marked_;  // the producers of the newest of them
  uint64_t markers_appended_ = 0;
  struct PendingRead {
    Reader reader;  // null: timed out and answered
    int64_t deadline_ms;
  };
  std::list<PendingRead> reads_;
  std::map<std::string_view, Group*> awaiting_load_;  // groups with waiters, by id
  std::unique_ptr<Timer> load_deadline_;
  std::shared_ptr<const bool> alive_ =
      std::make_shared<const bool>(true);  // callbacks check whether it still exists
};

}  // namespace tributary::group
