// A partition that mirrors one in another cluster, with the same batches at the same offsets. Only its leader
// here writes to it: a former leader's writes are refused by its own replica.
//
// The log alone says what has been copied: the copy ends where the log ends. Before anything is appended, and
// whenever a new leader takes over here, the log is checked: its last batch is fetched from the source and
// compared record by record, because either side may have been compacted. If compaction has removed that
// batch from the source, the records before it are compared instead (fork_search.h). After that, each fetch
// carries the source's leader epoch, which reveals a truncation (KIP-320). So there is no other state that
// could be lost or contradict the log, and sources only need the Fetch API of Apache Kafka 2.1.
//
// If the source has other records than were copied, the mirror fails, because applications may rely on equal
// offsets. It then searches for the fork, where `tributary link resume` lets it go on (offset_shifts.h).
//
// If the source's cleaner has outrun the copy (replica/compaction_guard.h), the log is emptied. It is filled
// again in a new leader epoch, so that followers, consumers and the archive all leave the old records behind.
// But a log that has records which the source lacks is never emptied: the mirror fails instead.
//
// Sans-IO; runs on the partition's shard.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "tributary/link/fork_search.h"
#include "tributary/link/offset_shifts.h"
#include "tributary/link/position.h"
#include "tributary/link/source_target.h"
#include "tributary/link/truncation_detector.h"
#include "tributary/replica/partition.h"

namespace tributary::link {

enum class MirrorState {
  kInit,      // the offset to begin at is not known yet
  kChecking,  // compares the end of the log with the source
  kMirroring,
  kFailed,  // needs an operator; see reason()
};

std::string_view name_of(MirrorState state);

struct MirrorCounters {
  Counter records;
  Counter bytes;
  Counter lost_offsets;  // deleted at the source before they were copied
  Counter bad_batches;   // with a wrong CRC
};

// What the mirror's record says about a partition (mirror_topic.h).
struct MirrorTerms {
  OffsetShifts shifts = {};
  bool has_own_retention = false;
  bool operator==(const MirrorTerms&) const = default;
};

class MirrorPartition final : public SourceTarget {
 public:
  // All references must outlive this object, and the partition must be the leader. `leader` is the epoch of
  // the source's leader, so that no other broker answers for it; kNoLeaderEpoch if it is unknown.
  MirrorPartition(replica::Partition& partition, const StartAt& start, Lost lost, LeaderEpoch leader,
                  MirrorCounters& counters, MirrorTerms terms = {});

  MirrorState state() const { return state_; }
  const std::string& reason() const override { return reason_; }  // set for kFailed
  // True if all in-sync replicas here have everything that the source had when this object began.
  bool has_come_to_the_end() const {
    const bool is_all_committed = partition_.high_watermark() == partition_.log().end_offset();
    return state_ == MirrorState::kMirroring && first_end_ >= 0 &&
           (is_all_committed ? next() : shifts().there(partition_.high_watermark())) >= first_end_;
  }
  const OffsetShifts& shifts() const { return terms_.shifts; }
  Offset next() const override { return std::max(copied_end(), skipped_until_); }
  Offset source_end() const override { return source_end_; }
  StartAt sought() const override { return start_; }

  replica::FetchAction begin() const override;
  replica::FetchPosition position() const override;
  void on_response(const replica::ResponseTimes& times) override { guard_.on_response(times); }
  void on_no_news(TimestampMs asked_ms) override { guard_.on_no_news(asked_ms); }
  // After kTruncate, call Log::begin_copy_anew() and replace this object.
  replica::FetchAction on_answer(const wire::FetchResponse::PartitionData& answer) override;

  replica::FetchAction on_source_offsets(Offset start, Offset end, Offset at_time) override;
  // To be called after kReadOwn, with the batch that has the last record of the log. If compaction removed
  // that batch, pass the one before it. Null: there is none to compare with the source.
  void on_own_batch(std::optional<std::vector<uint8_t>> batch);
  // To be called after kStartAt.
  void started();

  void doubt_source() override;
  // To be called after kStop. Returns true if the mirror fetches again, to find its fork.
  bool begin_search();
  // The source's offset from which on it has other records; -1: there is none, or it is not found yet.
  Offset fork() const { return search_ && search_->is_done() ? search_->fork() : -1; }

  // Says which deletion of the source the mirror has not followed, and why. Empty: there is none.
  std::string unfollowed_deletion() const;

  // Called before offsets that the source has lost are skipped. It has the gap stored, and returns false
  // until that is done, so that no crash or change of leader can hide it.
  std::function<bool(const OffsetSpan& gap)> record_gap = [](const OffsetSpan&) { return true; };

 private:
  Offset copied_end() const { return shifts().there(partition_.log().end_offset()); }
  void enter(MirrorState next);
  void check_invariants() const;
  replica::FetchAction fail(std::string why);
  replica::FetchAction diverge(std::string why, Offset from);
  replica::FetchAction found_other_records(Offset from);
  replica::FetchAction go_on_without_comparing();
  replica::FetchAction search(const wire::FetchResponse::PartitionData& answer);
  void search_below(Offset until);
  bool is_searching() const { return search_ && !search_->is_done(); }
  void conclude_check();
  replica::FetchAction begin_at(Offset source_start, Offset source_end, Offset at_time);
  std::optional<replica::FetchAction> lose(const OffsetSpan& gap, const std::string& why);
  replica::FetchAction skip_deleted(const OffsetSpan& gap);
  bool has_last_copies(Offset source_start) const;
  replica::FetchAction keep_last_copies(std::string_view problem);
  replica::FetchAction refused(const wire::FetchResponse::PartitionData& answer);
  Result<bool> end_transactions_before(Offset end_of_hole);
  void note_source_end(Offset end);
  replica::FetchAction check(const wire::FetchResponse::PartitionData& answer);
  replica::FetchAction begin_anew(const wire::FetchResponse::PartitionData& answer, std::string why);
  replica::FetchAction take(const wire::FetchResponse::PartitionData& answer);
  replica::FetchAction append(const wire::FetchResponse::PartitionData& answer);
  void follow_deletions(const wire::FetchResponse::PartitionData& answer);

  replica::Partition& partition_;
  const StartAt start_;
  const Lost lost_;
  const LeaderEpoch leader_;
  MirrorCounters& counters_;
  const MirrorTerms terms_;
  replica::CompactionGuard guard_;
  MirrorState state_ = MirrorState::kInit;
  std::string reason_;
  std::optional<std::vector<uint8_t>> own_batch_;  // at the source's offsets
  Offset diverged_at_ = -1;                        // at the latest
  std::optional<ForkSearch> search_;               // while it is checking, or after it has diverged
  LeaderEpoch source_epoch_ = kNoLeaderEpoch;      // of the last record copied
  TruncationDetector truncation_;
  // The lowest end below next() that the source has reported since the last comparison.
  std::optional<Offset> shorter_end_;
  Offset skipped_until_ = 0;  // the end of the last hole in the source's archive
  OffsetSpan unfollowed_;     // the offsets here of what the source has deleted
  Offset source_end_ = -1;
  Offset first_end_ = -1;  // of the source, when it was first reported
};

// Aborts the transactions that are still open in a former mirror. The partition must be led here. Their
// coordinator is in the other cluster and will not write markers here any more, so read_committed consumers
// would wait forever.
Status abort_open_transactions(replica::Partition& partition, TimestampMs now);

}  // namespace tributary::link
