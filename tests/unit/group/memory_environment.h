// A coordinator's world in memory: a log of __consumer_offsets whose batches become visible when told to, the
// view that follows it, timers and clocks moved by hand. Failures are injected by setting them beforehand.
// One thread.
#pragma once
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "tributary/group/environment.h"

namespace tributary::group {

using StoredGroups = std::map<std::string, StoredGroup, std::less<>>;
// What a batch does to the view.
void apply_records(StoredGroups& groups, const std::vector<Record>& records,
                   ProducerId transaction = kNoProducer, int64_t order = 0);
void apply_marker(StoredGroups& groups, const wire::EndTxnMarker& marker);

class MemoryEnvironment : public Environment {
 public:
  struct Topic {
    Uuid id;
    int32_t partitions;
  };
  struct Batch {
    std::vector<Record> records;
    AppendDone done;
    std::optional<wire::EndTxnMarker> marker;
    ProducerId transaction = kNoProducer;
  };

  TimestampMs wall_ms() const override { return wall_ms_; }
  int64_t monotonic_ms() const override { return now_ms_; }
  void append(std::vector<Record> records, AppendDone done) override {
    if (on_append) on_append(records);
    pending.push_back({std::move(records), std::move(done), std::nullopt});
  }
  void append_in(const Transaction& transaction, std::vector<Record> records, AppendDone done) override {
    pending.push_back({std::move(records), std::move(done), std::nullopt, transaction.producer_id});
  }
  void append_marker(const wire::EndTxnMarker& marker, AppendDone done) override {
    pending.push_back({{}, std::move(done), marker});
  }
  void load(const std::string& group, LoadDone done) override {
    const auto found = view.find(group);
    loads.push_back({found == view.end() ? StoredGroup{} : found->second, std::move(done)});
  }
  std::unique_ptr<Timer> after(std::chrono::milliseconds delay, std::function<void()> action) override;
  int32_t partition_count(std::string_view topic) const override;
  Uuid topic_id(std::string_view topic) const override;
  std::string_view topic_name(const Uuid& id) const override;
  std::optional<int64_t> topic_hash(std::string_view topic) const override;
  void for_each_topic(const std::function<void(std::string_view)>& visit) const override;
  GroupSettings settings(GroupType, std::string_view) const override { return group_settings; }
  Revisions revisions() const override { return {revision, revision}; }
  std::optional<PartitionCut> cut_of(std::string_view topic, int32_t partition) const override {
    const auto found = cuts.find(TopicPartitionView{topic, partition});
    return found == cuts.end() ? std::nullopt : std::optional(found->second);
  }
  LeaderEpoch first_leader_epoch(std::string_view) const override { return {}; }
  TimestampMs failed_back_ms(std::string_view) const override { return 0; }
  std::map<TopicPartition, PartitionCut, TopicPartitionLess> cuts;
  void ask_share_coordinator(share::Command command, share::Done done) override {
    commands.emplace_back(std::move(command), std::move(done));
  }
  void report(std::string_view event) override { last_report = event; }
  Uuid random_id() override;

  void add_topic(const std::string& name, int32_t partitions);
  // Everything that can go on now goes on.
  void run();
  bool run_append();
  bool run_load();
  bool run_command();
  // Time passes; timers fire in order, and all goes on after each.
  void advance(int64_t ms);
  // Only the wall clock, as an operator moves it.
  void set_wall(TimestampMs to) { wall_ms_ = to; }
  size_t armed_timers() const { return timers_->size(); }

  std::map<std::string, Topic, std::less<>> topics;
  GroupSettings group_settings;
  int64_t revision = 0;  // to be raised after a change of the two above
  std::string last_report;
  StoredGroups view;
  std::vector<std::vector<Record>> log;  // the batches that became visible
  std::deque<Batch> pending;
  std::deque<std::pair<StoredGroup, LoadDone>> loads;  // with the view's answer when it was asked
  std::function<void(const std::vector<Record>&)> on_append;
  bool hold_appends = false;
  bool hold_loads = false;
  std::deque<wire::ErrorCode> append_results;  // of the next ones; then all succeed
  bool keeps_failed = false;                   // after NOT_ENOUGH_REPLICAS_AFTER_APPEND
  size_t failing_loads = 0;
  size_t loads_done = 0;

  // The share coordinator.
  std::map<share::Key, share::State> share_states;
  std::deque<std::pair<share::Command, share::Done>> commands;
  bool hold_commands = false;
  std::deque<wire::ErrorCode> command_results;  // of the next ones; then all succeed

 private:
  class MemoryTimer;
  using Timers = std::map<std::pair<int64_t, uint64_t>, std::function<void()>>;

  TimestampMs wall_ms_ = 1'700'000'000'000;
  int64_t now_ms_ = 5;
  uint64_t next_timer_ = 0;
  uint64_t next_id_ = 0;
  std::shared_ptr<Timers> timers_ = std::make_shared<Timers>();
};

}  // namespace tributary::group
