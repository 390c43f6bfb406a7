// What one shard copies from other clusters: for each link, the source partitions whose records go into
// partitions that this shard leads. Runs on its shard.
#pragma once
#include <map>
#include <memory>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "links/link_report.h"
#include "links/link_throttle.h"
#include "links/source_fetch.h"
#include "links/translate_offsets.h"
#include "partitions/log_cuts.h"
#include "tributary/link/gathered_topics.h"
#include "tributary/link/plan.h"
#include "tributary/reports/failbacks.h"
#include "tributary/wire/archive_notes.h"

namespace tributary::broker {

// A link's work for one shard, as planned on the control thread. Immutable.
struct LinkWork {
  std::shared_ptr<const link::LinkDefinition> link;
  std::shared_ptr<const client::Security> security;
  std::vector<std::shared_ptr<const link::GatherFlow>> gathers;  // by flow; null: a mirror
  std::shared_ptr<LinkThrottle> throttle;                        // of this broker; null: no limit
  std::shared_ptr<SourceSchemas> source_schemas;
  std::string cluster_id;  // of the source
  std::map<NodeId, link::SourceBroker> brokers;
  bool topic_ids = true;  // all topics of the source have ids
  std::vector<link::Feed> feeds;
  using Targets = std::map<std::string, link::Target>;
  std::shared_ptr<const Targets> targets;
  std::string fault;  // why the source may have topics that the plan does not know
  bool operator==(const LinkWork&) const = default;
};
using LinkWorkPtr = std::shared_ptr<const LinkWork>;

// The links that hourly files wait for, by name, and the topics that they may gather into without an end.
using ExpectedLinks = std::map<std::string, link::GatheredTopics>;

// Up to which time a partition has all records that its sources had.
struct SourcesComplete {
  TimestampMs until = INT64_MAX;  // INT64_MAX: it has no source; 0: not known
  std::string waits_for = {};     // the source that is furthest behind

  void limit(TimestampMs time, const std::string& link, std::string_view why);
};

// What keeps clients from writing although the metadata does not say so, or not yet.
struct WriteDoubts {
  bool is_replaced = false;                        // a recovery has replaced the whole cluster
  std::set<std::string, std::less<>> topics = {};  // they have failed over, or may have
  // Clients may write to these, but their mirrors cannot be asked. Until the links have started, that is all.
  std::set<std::string, std::less<>> unasked = {std::string(link::kAllStandbyTopics)};
  bool operator==(const WriteDoubts&) const = default;
};

struct WriteBlock {
  bool is_final = false;  // a retry is of no use
  std::string reason;
  bool awaits_transactions = false;
};

// The gathered partitions of a shard. All sources of a partition share one object.
class Gatherings {
 public:
  explicit Gatherings(Shard& shard) : shard_(shard) { tools_.allowance = &shard.inflation(); }
  Gathering& of(replica::Partition& partition);
  void drop_if_empty(const replica::Partition& partition);
  // `wanted`: maintain the positions even while the partition has no source.
  void keep(replica::Partition& partition, bool wanted);
  void on_config(const replica::Partition& partition);
  void clear();

 private:
  using Key = std::pair<Uuid, int32_t>;
  static Key key_of(const replica::Partition& partition) {
    return {partition.topic_id(), partition.name().partition};
  }

  Shard& shard_;
  link::GatherTools tools_;
  std::map<Key, std::unique_ptr<Gathering>> by_partition_;
  std::set<Key> kept_;
};

class GapRecorder;

class ShardLink {
 public:
  // `earlier` gets the counts of the copies that the link drops.
  ShardLink(Shard& shard, Gatherings& gatherings, CountsByFlow& earlier, LinkWorkPtr work);
  ~ShardLink();

  void update(LinkWorkPtr work);
  // The partition is now led here, or no longer.
  void begin(replica::Partition& partition);
  void end(const replica::Partition& partition);

  // Returns false if the log has to be searched. `searched` is called afterwards, unless the partition is
  // removed before.
  bool translate(link::SourceOffset& offset, std::function<void()> searched);
  void find_unread(link::GroupOffset& offset);  // in a gathered partition
  void limit_by_sources(const replica::Partition& partition, SourcesComplete& complete);

  void report(std::vector<CopyReport>& copies) const;
  void add_counts(CountsByFlow& counts) const;  // also of the partitions that are not led here now
  // Returns whether the link copies anything into this partition.
  bool feeds(const replica::Partition& partition) const;
  const LinkWork& work() const { return *work_; }
  FetchProbe& fetches() { return fetches_; }
  // The partition is now read from another broker, has fallen far behind its source, or has caught up. It
  // gets another lane, so that it and the other partitions do not wait for each other.
  void change_lane(const link::Feed& feed, const link::ReadRoute& route, bool is_behind);
  // The source's brokers contradict its known metadata, which has to be requested again.
  void request_metadata_refresh();
  void create_dead_letter_topic(const std::string& name);
  // Copies that have stopped begin again, because the cause may be gone.
  void retry_after(std::chrono::seconds delay);

 private:
  // The partition here, and the topic and partition that feed it.
  using Key = std::tuple<Uuid, int32_t, std::string, Uuid, int32_t>;
  struct Copy {
    link::Feed feed;
    std::string flow;  // its name; the feed has only its place in a definition that may change
    replica::Partition* partition = nullptr;  // null while it is not led here
    link::MirrorCounters mirrored;
    std::unique_ptr<link::MirrorPartition> mirror;
    link::GatherCounters gathered;
    link::SourceKey source_key;
    link::GatherSource* source = nullptr;  // of the partition's gathering
    mutable Offset done_end = -1;          // of the log here, when a report first found the source done
    SourceFetch* lane = nullptr;           // null until the position in the source is known
    std::string obstacle;                  // why it cannot begin, although its partition is led here

    link::SourceTarget* target() const {
      return mirror ? static_cast<link::SourceTarget*>(mirror.get()) : source;
    }
  };
  static Key key_of(const link::Feed& feed);
  std::vector<Copy*> copies_into(const replica::Partition& partition) const;

  void begin(Copy& copy, replica::Partition& partition);
  void mirror(Copy& copy);
  bool record_gap(const Copy& copy, const link::OffsetSpan& gap);
  void watch_checks(const Copy& copy);
  void tell_recorder(std::function<void(GapRecorder&)> call);
  void gather(Copy& copy);
  void end(Copy& copy);
  void retry();
  void check_invariants() const;
  void add_counts(const Copy& copy, CountsByFlow& counts) const;
  CopyReport report_of(const Copy& copy) const;
  bool is_committed(const Copy& copy) const;
  TimestampMs complete_until(const Copy& copy);
  CopyReport report_unbegun(const Copy& copy, std::string_view state, std::string reason) const;
  link::ReadRoute first_route(const link::Feed& feed) const;
  SourceFetch& lane_of(Copy& copy, const link::ReadRoute& route, bool is_behind = false);
  void drop_if_empty(SourceFetch& lane);

  Shard& shard_;
  Gatherings& gatherings_;
  CountsByFlow& earlier_;
  LinkWorkPtr work_;
  FetchProbe fetches_;
  std::map<std::pair<SourceFetch::Way, size_t>, std::unique_ptr<SourceFetch>> lanes_;
  std::map<Key, std::unique_ptr<Copy>> copies_;
  int64_t doubted_ms_ = INT64_MIN / 2;
  net::TimerQueue::Handle retry_timer_;
};

class ShardLinks final : public ShardPart {
 public:
  ShardLinks(Shard& shard, LinkService& service)
      : shard_(shard), service_(service), gatherings_(shard), cuts_(shard, service.groups.partitions) {}
  LinkService& service() const { return service_; }

  // Null: the link no longer exists.
  void set(const std::string& name, LinkWorkPtr work);
  // Sets the gathered topics according to the definitions of all links.
  void set_gathered(std::shared_ptr<const link::GatheredTopics> topics,
                    std::shared_ptr<const ExpectedLinks> expected);
  SourcesComplete sources_complete(const replica::Partition& partition);  // it must be led here
  void on_added(replica::Partition& partition) override;
  void on_role(replica::Partition& partition) override;
  void on_config(replica::Partition& partition) override;
  void on_removing(replica::Partition& partition) override;
  void stop() override;
  void report(const std::string& only, std::vector<CopyReport>& copies) const;  // see Links::report
  reports::Failbacks report_failbacks() const;
  void set_doubts(const WriteDoubts& doubts);
  std::optional<WriteBlock> block_of(const std::string& topic) const;
  // They never fall while their link and their topic exist: not with a pause, nor with another leader.
  CountsByFlow counts() const;
  void set_defined(const std::set<std::string>& links);
  void translate(const std::string& name, const std::shared_ptr<OffsetsToTranslate>& left);

  // Finds out which topics are mirrors, since only their links may write to them.
  void on_image(const control::ImagePtr& before, const control::ImagePtr& now) override;
  // Visits the partitions of the mirrors whose records are unsettled, or were changed with the settings.
  void for_each_changing_partition(const std::function<void(replica::Partition&)>& visit) const;
  bool is_mirror(std::string_view topic) const;
  // Remembers that a mirror has a fork while its link is paused.
  void note_forked(const replica::Partition& partition, bool is_forked);
  // Empties a mirrored partition. Its copy ends, and another one begins.
  void begin_anew(replica::Partition& partition) { cuts_.begin_anew(partition); }
  // A partition that is restored from the archive: how far that has come. Forgotten when its role changes.
  struct Restored {
    Offset end = -1;  // where the copy will end; -1: not known yet
    bool is_done = false;
    bool awaits_uploads = false;  // the disk must not fill up with records that the archive lacks
    wire::ArchiveNotes notes = {};
  };
  void note_restored(const replica::Partition& partition, Restored progress);
  // Returns null unless this leader has restored the partition, or is doing so.
  const Restored* find_restored(const replica::Partition& partition) const;
  // Returns null if the topic has never been a mirror.
  const link::MirrorTopic* mirror_of(std::string_view topic) const { return mirrors_->find(topic); }

 private:
  void note_origin(replica::Partition& partition) const;
  void note_failback(replica::Partition& partition) const;
  bool has_unsaved_records(const replica::Partition& partition, Offset common) const;
  void cut_tail(replica::Partition& partition, const link::MirrorTopic& mirror);
  void end_copies(replica::Partition& partition);
  void take_step(replica::Partition& partition);
  void keep_positions(replica::Partition& partition);
  void end_open_transactions(replica::Partition& partition);
  bool report_closed(const replica::Partition& partition, std::vector<CopyReport>& copies) const;
  void say_restored(const replica::Partition& partition, CopyReport& report) const;
  void report_rest(const replica::Partition& partition, std::vector<CopyReport>& copies) const;
  void say_step(const replica::Partition& partition, const link::MirrorTopic& mirror,
                CopyReport& report) const;

  Shard& shard_;
  LinkService& service_;
  Gatherings gatherings_;
  LogCuts cuts_;
  control::ImagePtr in_recovery_;  // the newest image, if it has a recovery; see link/recovery_order.h
  CountsByFlow earlier_counts_;    // it outlives the links
  std::set<std::pair<Uuid, int32_t>> forked_;  // the same
  std::map<std::string, ShardLink> links_;
  std::map<std::pair<Uuid, int32_t>, Restored> restored_;
  // Where the first transaction begins that a rejoining partition has aborted, and the log's end afterwards.
  std::map<std::pair<Uuid, int32_t>, std::pair<Offset, Offset>> aborted_tails_;
  std::shared_ptr<const link::GatheredTopics> gathered_ = std::make_shared<const link::GatheredTopics>();
  std::set<std::string> defined_;                  // the names of all links
  std::shared_ptr<const ExpectedLinks> expected_;  // null until the definitions are read
  std::shared_ptr<const link::MirrorTopics> mirrors_ = std::make_shared<const link::MirrorTopics>();
  std::shared_ptr<const link::MirrorTopics> earlier_mirrors_ = mirrors_;
  link::FailbacksPtr failbacks_ = link::Failbacks::read(nullptr);
  WriteDoubts doubts_;
};

}  // namespace tributary::broker
