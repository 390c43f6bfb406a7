// The keys of one share coordinator. Their states have only what is committed. Commands make drafts of
// records, which later commands see; commit() or abort() ends all drafts together. One thread.
#pragma once
#include <map>

#include "tributary/coordinator/record.h"
#include "tributary/share/coordinator_view.h"

namespace tributary::share {

class StateTable {
 public:
  using IsDeleted = std::function<bool(const Uuid& topic)>;

  StateTable(int32_t updates_per_snapshot, StoredStates states);
  int64_t size() const { return std::ssize(entries_); }
  bool has_any(const IsDeleted& is_deleted) const;

  // The outcome is true only after commit().
  Outcome serve(const Command& command, bool partition_exists);
  // Drafts a snapshot or a tombstone for the keys from `from` on, in about so many bytes. Returns the key to
  // go on with, or null at the end.
  std::optional<Key> rewrite(const Key& from, size_t bytes, const IsDeleted& is_deleted);
  size_t drafted_bytes() const { return drafted_bytes_; }  // an estimate

  std::vector<coordinator::Record> seal(TimestampMs now);
  void commit();
  void abort();

 private:
  static constexpr size_t kNoDraft = SIZE_MAX;
  struct Entry {
    std::optional<StoredState> stored;
    int32_t updates = 0;       // since the last snapshot
    bool is_in_doubt = false;  // the log may have a record that has failed, so no update may follow
    size_t draft = kNoDraft;   // its last one
  };
  using Entries = std::map<Key, Entry>;
  struct Draft {
    Entries::iterator at;
    StateRecord record;   // an update has the newest epochs too
    bool is_cold = true;  // no command has asked for it
  };

  const State* newest(const Entry& entry) const;
  State whole(const Entry& entry) const;
  Draft& add_draft(Entries::iterator at, StateRecord record);
  Draft& draft_of(Entries::iterator at);
  void make_snapshot(Draft& draft);
  State& change(Entries::iterator at);
  void initialize(Entries::iterator at, const State& asked);
  void erase(Entries::iterator at);

  const int32_t updates_per_snapshot_;
  Entries entries_;
  std::vector<Draft> drafts_;
  size_t drafted_bytes_ = 0;
};

}  // namespace tributary::share
