// A partition that merges partitions of other clusters. Records are filtered, and each is written exactly
// once and in its source's order. Only the leader here writes them; clients may write to the partition too.
//
// Each source is a FetchTarget of its own. Its responses (isolation level read_committed) are filtered and
// staged. At the end of a turn, flush() writes the kept records of all sources in one call, as pairs of
// batches: one with the positions in the sources, and one with the records (link/position.h). So the log
// alone says where each source continues. A new leader has to read this from the log first, with next_read()
// and on_read(). An object from an earlier leadership must not be used again.
//
// Sans-IO; runs on the partition's shard.
#pragma once
#include <functional>
#include <map>
#include <memory>
#include <variant>

#include "tributary/link/gather_source.h"
#include "tributary/link/gather_stage.h"
#include "tributary/link/position_scan.h"

namespace tributary::link {

// Shared by the gathered partitions of a shard, which take turns.
struct GatherTools {
  RecordSelector selector;
  SpareBuffers buffers;
  std::vector<uint8_t> batches;                   // being written
  wire::InflationAllowance* allowance = nullptr;  // see GatherHome
};

class GatherPartition final : public replica::ProgressObserver {
 public:
  // All arguments must outlive this object, and the partition must be the leader. `cluster_id` is that of
  // this cluster, so that records that came from here are not copied back. `flush_soon` is called when a
  // flush is needed for another reason than a response of a source. It is called within other calls of the
  // partition, so it may only make a note of it.
  GatherPartition(replica::Partition& partition, std::string cluster_id, GatherTools& tools,
                  std::function<void()> flush_soon);

  // Returns the offset at which to read the log next: whole batches, at least one, up to the log end. Returns
  // null when all positions are known and the sources can begin. on_read() fails if a position in the log is
  // malformed.
  std::optional<Offset> next_read() const;
  Status on_read(ByteView batches);
  bool is_ready() const { return !recovery_; }

  // Fails with kExists if another flow already gathers this source. The source is owned by this object until
  // remove() is called. Records that it has staged are written nevertheless.
  Result<GatherSource*> add(SourceKey source, std::shared_ptr<const GatherFlow> flow,
                            GatherCounters& counters);
  void remove(const SourceKey& source);

  // To be called at the end of each turn in which a source got a response, and at wake_time(). After an
  // error, the sources have gone back to what the log has, and each must back off (Fetcher::back_off).
  Status flush(TimestampMs now);
  TimestampMs wake_time() const { return home_.keeper.wake_time(); }  // INT64_MAX: only a call changes that

  // Returns the offset here of the first kept record at or after `offset` of the source, or the log end if
  // there is none yet. Returns null if that record is too old to be remembered; search() finds it in the log.
  std::optional<Offset> translate(const SourceKey& source, Offset offset) const;
  OffsetSearch search(const SourceKey& source, Offset offset) const;

  // Returns the first record here that came from another cluster, and from none of these topics; INT64_MAX if
  // there is none. If the log has to be searched first, it returns the search, whose result goes to
  // note_first_record().
  struct FirstRecordSearch {
    SourceKey source;
    Offset source_next, log_end;  // when the search began
    OffsetSearch search;
  };
  std::variant<Offset, FirstRecordSearch> first_record_of_others(const SourceNames& topics);
  void note_first_record(const FirstRecordSearch& finished);

  void on_progress(replica::Partition& partition, replica::ProgressHook& hook) override;

 private:
  void end_recovery();
  void put_back(GatherSource& source) const;
  PositionBatch name_all() const;
  SourceKey gathered_as(const SourceKey& source, Offset offset) const;
  void count_kept(std::vector<GatherStage::Pair>& pairs) const;
  void assemble(std::vector<GatherStage::Pair>& pairs, Offset at, TimestampMs now);

  GatherTools& tools_;
  const std::function<void()> flush_soon_;
  PositionTable table_;  // what the log says
  GatherHome home_;
  replica::ProgressHook hook_;
  std::optional<PositionRecovery> recovery_;
  std::map<SourceKey, std::unique_ptr<GatherSource>> sources_;
  // How far removed sources had read, until the log has it. Their last records may have been filtered out.
  std::map<SourceKey, SourcePosition> removed_;
  struct FirstRecord {
    Offset none_below = 0;  // at the source
    Offset here = -1;       // -1: not found yet
  };
  std::map<SourceKey, FirstRecord> first_records_;  // of the sources in table_
};

}  // namespace tributary::link
