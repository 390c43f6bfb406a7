#include "erasures/disk_eraser.h"

#include "archive/archive_cache.h"
#include "erasures/erasure_peers.h"
#include "partitions/partition_manager.h"
#include "shard/ask_shard.h"
#include "tributary/erasure/sieve.h"
#include "tributary/storage/erasure.h"

namespace tributary::broker {
namespace {

using reports::ErasurePlace;
using storage::PartitionFolder;

class DiskVisit {
 public:
  DiskVisit(ErasureService& service, erasure::Sieve& sieve, bool erases)
      : service_(service), sieve_(sieve), erases_(erases) {}

  Result<reports::ErasureSurvey> run() && {
    if ((topic_ ? topic_->id : selector_.topic_id) != selector_.topic_id)
      return fail(Errc::kBusy, "another topic has just taken the name");
    look_at_logs();
    for (const auto& directory : manager_.directories()) TRIBUTARY_TRY(visit_directory(directory->path()));
    survey_.leftovers.assign_range(leftovers_);
    survey_.keys = sieve_.noted_keys();
    survey_.places.push_back(std::move(place_));
    return std::move(survey_);
  }

 private:
  struct OpenLog {
    std::string folder;
    Offset end = 0;
    bool is_leader = false;
  };

  void look_at_logs() {
    if (!topic_) return;
    survey_.ends.assign(topic_->partitions.size(), -1);
    for (const auto& each : node_.shards) {
      ask_shard(*each, [&](Shard& shard) {
        shard.for_each_partition_of(selector_.topic, [&](replica::Partition& partition) {
          const int32_t index = partition.name().partition;
          if (partition.topic_id() != topic_->id || std::cmp_greater_equal(index, survey_.ends.size()))
            return;
          const storage::Log& log = partition.log();
          logs_[index] = {log.directory(), log.end_offset(), partition.is_leader()};
          if (partition.is_leader()) survey_.ends[static_cast<size_t>(index)] = log.end_offset();
          survey_.is_compacted |= log.config().compact_policy;
          if (partition.is_restoring) place_.hold("the topic is being restored");
        });
        return true;
      });
    }
    const control::ConfigMap* configs = image_->find_config(control::ResourceType::kTopic, selector_.topic);
    survey_.is_compacted |= configs != nullptr && configs->contains("tributary.table") &&
                            configs->at("tributary.table") == "latest";
    sieve_.notes_keys = survey_.is_compacted && !erases_;
  }

  // What the search has not found must not return after a power cut, so each folder is synced after it.
  Status visit_directory(const std::string& path) {
    const auto folders = storage::partition_folders(fs_, path);
    if (!folders) place_.hold(folders.error().message);
    for (const PartitionFolder& folder : folders.value_or(std::vector<PartitionFolder>())) {
      if (!image_->find_topic(folder.topic)) leftovers_.insert(folder.topic);
      if (!folder.may_be_of(selector_.topic)) continue;
      const Status visited = visit(folder);
      if (!visited && (visited.error().code == Errc::kCancelled || visited.error().code == Errc::kTooLarge))
        return visited;
      if (!visited) place_.hold(visited.error().message);
      sync(folder.path);
    }
    sync(path);
    return {};
  }

  void sync(const std::string& folder) {
    const Status synced = erases_ ? fs_.sync_directory(folder) : Status();
    if (!synced && synced.error().code != Errc::kNotFound) place_.hold(synced.error().message);
  }

  // A log can be shorter than the end, and then has no use for what is being appended.
  Offset end_in(const PartitionFolder& folder) const {
    const bool is_of_topic =
        folder.kind == PartitionFolder::Kind::kLog || folder.kind == PartitionFolder::Kind::kFuture;
    if (!is_of_topic || !topic_) return INT64_MAX;
    const Offset end = selector_.ends.empty() ? INT64_MAX : sieve_.end_of(topic_->id, folder.partition);
    const auto log = logs_.find(folder.partition);
    return log == logs_.end() ? end : std::min(end, log->second.end);
  }

  Status visit(const PartitionFolder& folder) {
    const Offset end = end_in(folder);
    const storage::SiftBatch sift = std::bind_front(&erasure::Sieve::sift, &sieve_, folder.partition, end);
    const auto files = storage::search_folder(fs_, folder.path, end, sift);
    const erasure::Sieve::Tally tally = sieve_.take_tally();
    erasure::add_tally(place_, tally);
    const auto log = logs_.find(folder.partition);
    const bool is_open = log != logs_.end() && log->second.folder == folder.path;
    if (is_open && log->second.is_leader) survey_.searched += tally.searched, survey_.found += tally.found;
    if (!files) return tl::unexpected(files.error());
    if (!erases_) return {};
    std::set<Offset> segments;
    for (const storage::SiftedFile& file : *files) {
      if (folder.kind == PartitionFolder::Kind::kStray) {
        TRIBUTARY_TRY(counted(storage::erase_in_file(fs_, file, sift)));
      } else if (is_open && file.is_segment) {
        segments.insert(file.base);
      } else {
        place_.hold(
            fmt::format("{} has matching records; the broker is going to delete or open it", file.path));
      }
    }
    return segments.empty() ? Status() : counted(rewrite(folder.partition, {std::move(segments), sift}));
  }

  Status counted(Status erased) {
    const int64_t records = sieve_.take_tally().found;
    if (erased) place_.erased += records;
    return erased;
  }

  template <typename Use>
  auto with_partition(int32_t index, Use use) {
    return ask_shard(*node_.shards[node_.shard_of(topic_->id, index)],
                     [&](Shard& shard) -> std::invoke_result_t<Use, Shard&, replica::Partition&> {
                       replica::Partition* partition = shard.find_partition(topic_->id, index);
                       if (partition == nullptr) return fail(Errc::kNotFound, "the log has just been closed");
                       return use(shard, *partition);
                     });
  }

  // The pass needs the segments synced and checkpointed. It may have closed the last one only now.
  Result<std::unique_ptr<storage::Cleaning>> begin_pass(int32_t index, const storage::Erasing& erasing) {
    constexpr int kMostAttempts = 6;
    for (int attempt = 1;; ++attempt) {
      auto pass = with_partition(index, [&](Shard& shard, replica::Partition& partition) {
        auto begun = partition.log().begin_cleaning({.erasing = erasing, .now = node_.clock.wall_ms()},
                                                    partition.high_watermark());
        if (!begun) shard.sync_if_due(partition, true);
        shard.watch_sync(partition);
        return begun;
      });
      if (pass || pass.error().code != Errc::kBusy || attempt == kMostAttempts) return pass;
      TRIBUTARY_TRY(service_.pause(attempt));
      std::promise<void> written;
      manager_.checkpoint([&](const Status&) { written.set_value(); });
      written.get_future().wait();
    }
  }

  Status rewrite(int32_t index, const storage::Erasing& erasing) {
    TRIBUTARY_ASSIGN(const auto pass, begin_pass(index, erasing));
    Status done = run_pass(index, *pass);
    if (!done) pass->discard();
    std::ignore = with_partition(index, [&](Shard&, replica::Partition& partition) {
      partition.log().end_cleaning(*pass);
      return Status();
    });
    return done;
  }

  Status run_pass(int32_t index, storage::Cleaning& pass) {
    using enum storage::Cleaning::Next;
    for (;;) {
      TRIBUTARY_ASSIGN(const auto next, pass.step());
      if (next == kDone) return {};
      if (next == kCancelled) return fail(Errc::kBusy, "the log has just been truncated or closed");
      if (next != kSwap) continue;
      TRIBUTARY_ASSIGN(auto originals, with_partition(index, [&](Shard&, replica::Partition& partition) {
                         return partition.log().swap_cleaned(pass);
                       }));
      originals.run();
    }
  }

  ErasureService& service_;
  erasure::Sieve& sieve_;
  const bool erases_;
  Node& node_ = service_.node;
  PartitionManager& manager_ = *service_.partitions.manager;
  storage::FileSystem& fs_ = manager_.file_system();
  const reports::ErasureSelector& selector_ = sieve_.selector();
  const control::ImagePtr image_ = service_.image();
  const control::TopicPtr topic_ = image_->find_topic(selector_.topic);
  std::map<int32_t, OpenLog> logs_;
  std::set<std::string> leftovers_;
  ErasurePlace place_{place_of_broker(node_.node_id)};
  reports::ErasureSurvey survey_;
};

std::vector<reports::ErasureCopy> copies_into(ErasureService& service, const std::string& topic) {
  std::vector<reports::ErasureCopy> copies;
  for (const CopyReport& one : report_of_links(service).copies) {
    const bool may_go_on =
        one.state != kDone && one.state != kStopped && one.state != kPaused && one.state != "failed";
    if (one.topic == topic && may_go_on)
      copies.push_back(
          {one.link,
           fmt::format("{}-{} to partition {}", one.source_topic, one.source_partition, one.partition),
           one.position, one.source_end});
  }
  return copies;
}

}  // namespace

Result<reports::ErasureSurvey> DiskEraser::search(const reports::ErasureSelector& selector,
                                                  const GoesOn& goes_on) {
  TRIBUTARY_ASSIGN(const auto sieve, erasure::Sieve::make(selector, {.catalog = service_.node.schemas.asking,
                                                                     .goes_on = goes_on}));
  return DiskVisit(service_, *sieve, false).run();
}

Result<reports::ErasureSurvey> DiskEraser::erase(const reports::ErasureSelector& selector,
                                                 const GoesOn& goes_on) {
  ArchiveService& archive = service_.archive;
  const uint64_t earlier_work = archive.pool.last_call();
  TRIBUTARY_ASSIGN(const auto sieve, erasure::Sieve::make(selector, {.catalog = service_.node.schemas.asking,
                                                                     .goes_on = goes_on}));
  const Lock lock(erasing_);
  TRIBUTARY_ASSIGN(reports::ErasureSurvey survey, DiskVisit(service_, *sieve, true).run());
  survey.copies = copies_into(service_, selector.topic);
  if (!archive.store) return survey;
  const std::string cached = fmt::format("{}/{}/", service_.node.cluster_id, selector.topic);
  if (!archive.cache->forget(cached))
    survey.places[0].hold("it is downloading an archived segment of the topic");
  for (int round = 0; !archive.pool.has_ended_up_to(earlier_work); ++round) {
    TRIBUTARY_TRY(sieve->check_awaited());
    TRIBUTARY_TRY(service_.pause(round));
  }
  const Lock after_own_rounds(service_.store_work);
  return survey;
}

}  // namespace tributary::broker
