#include "partitions/log_cuts.h"

#include "partitions/partition_manager.h"
#include "shard/shard.h"
#include "tributary/link/mirror_topic.h"

namespace tributary::broker {

namespace {

constexpr std::chrono::seconds kCutRest{1};

Status cut_back(storage::Log& log, Offset end) {
  const Offset before = log.end_offset();
  log.note_removed_tombstones(before);  // mirrors of this log may have the removed records
  Status done = end > log.start_offset() ? log.truncate_to(end) : log.truncate_fully_and_start_at(end);
  if (done) {
    spdlog::info(
        "truncated {}-{} from {} to {}: the source cluster of this mirror does not have the later records",
        log.name().topic, log.name().partition, before, log.end_offset());
  }
  return done;
}

}  // namespace

void LogCuts::begin(replica::Partition& partition, Offset end) {
  if (partition.log().end_offset() <= end) return;
  // The records from `end` on may have replaced earlier ones, on any replica. So all are copied again.
  if (partition.log().config().compact_policy) end = std::min(end, partition.log().start_offset());
  const Cut cut{partition.topic_id(), partition.name().partition, end};
  if (under_way_.try_emplace(cut).second) expect(cut);
}

void LogCuts::begin_anew(replica::Partition& partition) {
  const Cut cut{partition.topic_id(), partition.name().partition, partition.log().start_offset(),
                partition.leader_epoch()};
  if (under_way_.try_emplace(cut).second) expect(cut);
}

// An operator may have cancelled the failback, or begun a failover.
bool LogCuts::is_wanted(const control::Image& image, const Cut& cut) {
  const control::TopicPtr known = image.find_topic(cut.topic);
  const control::ConfigMap* defaults = image.find_config(control::ResourceType::kBroker, "");
  if (!known || defaults == nullptr) return false;
  const auto record = defaults->find(std::string(link::kMirrorConfigPrefix) + known->name);
  const auto mirror = record == defaults->end() ? Result<link::MirrorTopic>(fail(Errc::kNotFound, ""))
                                                : link::parse_mirror_topic(record->second);
  if (!mirror) return false;
  if (cut.anew_in == kNoLeaderEpoch) return mirror->state == link::MirrorTopicState::kReturning;
  return link::is_copied(mirror->state) &&
         known->partitions[static_cast<size_t>(cut.partition)].leader_epoch == cut.anew_in;
}

// Returns a callback for other threads. It runs `work` on the shard.
template <typename Work>
auto LogCuts::on_shard(Work work) {
  return [&shard = shard_, work = while_alive_(std::move(work))](const Status& status) {
    shard.post([work, status] { work(status); });
  };
}

// A recovery point above `cut.end` would hide crash damage to records that are appended there later.
void LogCuts::expect(const Cut& cut) {
  replica::Partition* partition = shard_.find_partition(cut.topic, cut.partition);
  if (partition == nullptr || !partition->is_leader()) {
    under_way_.erase(cut);
    return;
  }
  partition->log().announce_truncation(cut.end);
  service_.manager->checkpoint(on_shard([this, cut](const Status& written) {
                                 if (written) return carry_out(cut);
                                 finish(cut, written);
                               }),
                               partition->name());
}

void LogCuts::carry_out(const Cut& cut) {
  const replica::Partition* partition = shard_.find_partition(cut.topic, cut.partition);
  if (partition == nullptr || !partition->is_leader()) {
    under_way_.erase(cut);
    return;
  }
  const auto outcome = std::make_shared<Status>(fail(Errc::kBusy, "the log is not open"));
  const auto done = on_shard([this, cut](const Status& status) { finish(cut, status); });
  // The control thread sees new metadata first. The mirror's next state has to wait for this shard's report.
  net::post(shard_.node().control, [&service = service_, cut, outcome, done] {
    if (!is_wanted(*service.manager->image(), cut)) return done({});
    service.manager->borrow_log(
        {cut.topic, cut.partition},
        [cut, outcome](storage::Log& log) {
          *outcome = cut.anew_in == kNoLeaderEpoch ? cut_back(log, cut.end) : log.begin_copy_anew();
        },
        [outcome, done] { done(*outcome); });
  });
}

void LogCuts::finish(const Cut& cut, const Status& done) {
  // If this broker follows now, the log may be waiting for another truncation, which must not be called off.
  replica::Partition* partition = shard_.find_partition(cut.topic, cut.partition);
  if (partition != nullptr && partition->is_leader()) partition->log().call_off_cut();
  if (done) {
    under_way_.erase(cut);
    return;
  }
  spdlog::error("cannot truncate partition {} of topic id {} to {}, will retry: {}", cut.partition,
                cut.topic.to_string(), cut.end, done.error().message);
  under_way_[cut] = shard_.timers().after(kCutRest, [this, cut] { expect(cut); });
}

bool LogCuts::is_done(const replica::Partition& partition, Offset end) {
  const replica::InSyncReplicas* followers = partition.in_sync();
  if (followers == nullptr || partition.log().end_offset() > end) return false;
  return std::ranges::all_of(partition.state().replicas, [&](NodeId id) {
    const auto theirs = followers->log_end_of(id);
    return id == partition.leader() || (theirs && *theirs <= end);
  });
}

}  // namespace tributary::broker
