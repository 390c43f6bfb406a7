// One source of a gathered partition. Filters and stages the records that are fetched for it. Runs on the
// partition's shard.
#pragma once
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tributary/link/aborted_records.h"
#include "tributary/link/failback.h"
#include "tributary/link/gather_stage.h"
#include "tributary/link/key_ids.h"
#include "tributary/link/lineage.h"
#include "tributary/link/origin_paths.h"
#include "tributary/link/position_keeper.h"
#include "tributary/link/record_selector.h"
#include "tributary/link/source_target.h"
#include "tributary/link/start_points.h"
#include "tributary/link/tombstone_watch.h"
#include "tributary/link/truncation_detector.h"
#include "tributary/replica/partition.h"
#include "tributary/wire/archive_notes.h"

namespace tributary::link {

struct DeadLetter;

// The compiled definition of a flow. All its partitions and threads share it.
struct GatherFlow {
  static Result<GatherFlow> make(const FlowDefinition& definition);

  std::optional<Filter> filter;
  uint32_t filter_id = 0;  // is stored with the records that it selected; 0: no filter
  Unparsable unparsable = Unparsable::kDrop;
  // For Unparsable::kDefault. A record that the topic cannot store is then no dead letter, but fails the
  // source.
  bool has_default_letters = false;
  StartAt start;
  std::optional<TimestampMs> end;
  Timestamps timestamps = Timestamps::kKeep;
  Lost lost = Lost::kStop;
  bool archive = false;
  std::optional<ReplayDefinition> replay;
  // For a replay into a side topic of this failback; see RecordSelector::Saving.
  std::shared_ptr<const Failback> failback = nullptr;
  bool takes_tails = false;
};

// The counters of one flow on one shard. Records that are read again after a failed write count again.
struct GatherCounters {
  Counter scanned;  // records
  Counter kept;
  Counter dropped;
  Counter unparsable;    // kept, dropped or dead letters as the flow says
  Counter bytes;         // of the received batches
  Counter lost_offsets;  // deleted at the source before they were read
  Counter orphans;       // offsets that the source lost after their records had been gathered
  Counter bad_batches;   // with a wrong CRC
};

// Shared by the sources of one partition.
struct GatherHome {
  replica::Partition& partition;
  const std::string cluster_id;  // of this cluster
  RecordSelector& selector;
  GatherStage stage;
  PositionKeeper keeper;
  const PositionTable& table;
  wire::InflationAllowance* allowance;  // null: sources decompress whatever comes, at once
  bool is_known = false;                // the positions have been read from the log
  KeyIds key_ids = {};
};

enum class GatherState {
  kInit,  // the offset to begin at is not known yet
  kGathering,
  kDone,    // has come to the flow's end
  kFailed,  // needs an operator; see reason()
};

std::string_view name_of(GatherState state);

class GatherSource final : public SourceTarget {
 public:
  // The references must outlive this object.
  GatherSource(GatherHome& home, SourceKey key, std::shared_ptr<const GatherFlow> flow,
               GatherCounters& counters);

  const SourceKey& key() const { return key_; }
  GatherState state() const;
  const std::string& reason() const override { return reason_; }  // set for kFailed
  StartAt sought() const override;
  // What is known about the source besides the flow's definition. To be passed in before the source begins.
  struct Knowledge {
    StartAt start;
    Rewind rewind;
    std::vector<std::string> origins;     // clusters that all its records passed through
    LeaderEpoch leader = kNoLeaderEpoch;  // see MirrorPartition
    std::vector<AncestorEnd> ancestors = {};
    schema::Catalog* catalog = nullptr;  // for the filter; it must not wait
    bool keeps_producers = false;        // see GatherStage::add_unchanged()
    bool keeps_tombstones = false;       // see RecordSelector::Selection, also for the next two
    bool is_table = false;
    int32_t key_partitions = 0;
    int64_t delete_retention_ms = -1;  // see Feed
  };
  void know(Knowledge known);
  Offset next() const override { return next_; }
  // Returns the source, or that of its ancestors, as which the first record from `offset` on was gathered.
  SourceKey gathered_as(Offset offset) const;
  // Returns a position without records, from which this source could continue if the log had no other.
  SourcePosition stated() const;
  // The end of the source's records, or of what the flow takes of them. Some may wait behind an open
  // transaction.
  Offset source_end() const override {
    return is_done() ? next_ : flow_->replay ? end_ : std::min(source_end_, end_);
  }
  bool awaits_transaction() const { return next_ >= stable_end_ && stable_end_ >= 0 && next_ < source_end(); }
  // The offsets that the source no longer had. A replay also counts those of earlier leaders.
  uint64_t lost_offsets() const;
  uint64_t unparsable() const;  // records; a replay counts these in the same way
  // Names a recent record that the filter could not read. Empty if there was none.
  const std::string& unparsable_example() const { return unparsable_example_; }
  // Says what a source that is done has not read. Empty: nothing.
  std::string unread() const;

  replica::FetchAction begin() const override;
  replica::FetchPosition position() const override;
  void on_response(const replica::ResponseTimes& times) override { tombstones_.on_response(times); }
  void on_no_news(TimestampMs asked_ms) override { tombstones_.on_no_news(asked_ms, next_); }
  replica::FetchAction on_answer(const wire::FetchResponse::PartitionData& answer) override;

  replica::FetchAction on_source_offsets(Offset start, Offset end, Offset at_time) override;
  void doubt_source() override;
  // After kDeadLetter, these are the batches for the flow's dead letter topic. The source continues only
  // after on_dead_letters_written(). If this leader fails before that, the batches may be written twice.
  const std::vector<std::vector<uint8_t>>& dead_letters() const { return dead_letters_; }
  replica::FetchAction on_dead_letters_written();
  // After kInflate, this is the batch to decompress. The view is valid until the next call.
  ByteView large_batch() const { return held().first(wire::BatchView::parse(held())->size()); }
  // To be called after kYield, and with the result of kInflate.
  replica::FetchAction go_on(std::optional<Result<wire::Inflated>> plain = {});

  // Continues at the position in the partition's log, or begins again if there was a rewind since. -1:
  // nothing has been read yet.
  void resume_from(Offset next, LeaderEpoch epoch, int64_t rewind, TimestampMs done_until,
                   const Omissions& omitted = {});

 private:
  void note_state();
  void check_invariants() const;
  void resume_from(Offset next, LeaderEpoch epoch);
  SourceKey key_of(const AncestorEnd& ancestor) const;
  void continue_ancestors();
  replica::FetchAction fail(std::string why);
  replica::FetchAction refused(const wire::FetchResponse::PartitionData& answer);
  replica::FetchAction start_reading(Offset start, Offset end, Offset at_time);
  void lose_until(Offset until);
  replica::FetchAction skip_to(Offset start);
  replica::FetchAction skip_hole(const wire::ArchiveNotes& notes, const std::string& why);
  replica::FetchAction continue_at_fork(Offset fork, LeaderEpoch epoch);
  replica::FetchAction reread_reopened(const wire::FetchResponse::PartitionData& answer);
  replica::FetchAction check_tombstones(const wire::FetchResponse::PartitionData& answer);
  replica::FetchAction hear_witness(const wire::FetchResponse::PartitionData& answer);
  replica::FetchAction seek_witness(Offset start, Offset end);
  Witnesses unwritten_witnesses(const wire::BatchView& batch) const;
  replica::FetchAction trust_witness();
  replica::FetchAction drop_witness(LeaderEpoch epoch_there);
  bool is_done() const { return flow_->end == done_until_ || (end_ >= 0 && next_ >= end_); }
  replica::FetchAction next_action();
  bool begins_within(ByteView batches) const;
  ByteView held() const { return ByteView(held_).last(held_bytes_); }
  replica::FetchAction take(ByteView& batches);  // leaves those that have to wait
  replica::FetchAction take(const wire::BatchView& batch);
  replica::FetchAction take_unchanged(const wire::BatchView& batch, bool is_aborted);
  replica::FetchAction take_records(const wire::BatchView& batch);
  replica::FetchAction select(const wire::BatchView& batch, size_t most_bytes = SIZE_MAX);
  bool wants_all(const wire::BatchView& batch) const;
  replica::FetchAction fail_at(const wire::BatchView& batch, const DeadLetter& record);
  RecordSelector::Selection selection_for(const wire::BatchView& batch) const;
  bool takes_whole(const wire::BatchView& batch, size_t plain_bytes) const;
  bool takes_unread(const wire::BatchView& batch) const;
  std::vector<DeadLetter> unusable(const wire::BatchView& batch) const;
  void stage(const wire::BatchView& batch, bool all_usable);
  bool keeps_whole(const wire::BatchView& batch) const;
  Offset selected_until(const wire::BatchView& batch) const;
  replica::FetchAction pause_within(const wire::BatchView& batch);
  SourcePosition position_behind(const wire::BatchView& batch) const;
  void count(uint64_t seen, uint64_t kept);

  GatherHome& home_;
  const SourceKey key_;
  const std::shared_ptr<const GatherFlow> flow_;
  Knowledge known_;
  GatherCounters& counters_;
  std::string unparsable_example_;
  std::string reason_;
  GatherState noted_state_ = GatherState::kInit;
  Offset next_ = -1;
  LeaderEpoch epoch_ = kNoLeaderEpoch;  // the source's, for the offset before next_
  int64_t rewind_ = 0;                  // the last one that next_ takes into account
  Offset rewound_from_ = 0;             // where it was before that
  bool rewinds_ = false;                // it begins where the rewind says
  Offset end_;                          // the first offset that the flow does not take; -1: not known yet
  TimestampMs done_until_ = 0;          // as the log says
  Omissions omitted_;                   // up to next_
  Offset fetch_from_ = -1;              // below next_ if batches before it have to be seen
  bool has_seen_ = false;               // a batch since it last began or continued
  Witnesses witnesses_;                 // below next_
  // While they are compared with the source, the newest first.
  struct Hearing {
    size_t left = 0;               // that are not contradicted; the last one of these is compared
    bool is_epoch_reused = false;  // the source has other records in the epoch of that one
    bool was_missing = false;      // the source has reported an end below the witness that is sought
  };
  std::optional<Hearing> hearing_;
  TruncationDetector truncation_;
  TombstoneWatch tombstones_{omitted_.complete_at};
  Offset source_end_ = -1;
  Offset stable_end_ = -1;
  Offset source_start_ = -1;
  OriginPaths origins_;
  AbortedRecords aborted_;
  std::vector<std::vector<uint8_t>> dead_letters_;
  Offset letters_end_ = -1;  // dead letters below this offset have been written
  Offset next_letters_end_ = -1;
  // Batches that wait for dead letters, a turn or decompression. The last held_bytes_ are left.
  std::vector<uint8_t> held_;
  size_t held_bytes_ = 0;
  std::optional<Result<wire::Inflated>>
      plain_;  // of the first one, if it was decompressed in an earlier turn
};

}  // namespace tributary::link
