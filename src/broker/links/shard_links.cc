#include "links/shard_links.h"

#include "links/links.h"
#include "shard/shard.h"
#include "tributary/base/assert.h"
#include "tributary/link/filter_batches.h"
#include "tributary/link/promotion.h"
#include "tributary/link/recovery_order.h"

namespace tributary::broker {

namespace {
constexpr int64_t kDoubtEveryMs = 100;
constexpr int64_t kLongTransactionMs = 5'000;
constexpr std::chrono::seconds kRetryTakenSource{30};

void log_transitions(link::SourceTarget& target, const std::string& link, const link::Feed& feed,
                     const replica::Partition& partition) {
  target.on_transition = [&target, &partition, link, topic = feed.topic, index = feed.partition](
                             std::string_view from, std::string_view to) {
    spdlog::info("link {}: copy of {}-{} into {}-{}: {} -> {} at offset {}", link, topic, index,
                 partition.name().topic, partition.name().partition, from, to, target.next());
  };
}

// Only then does a rejoining mirror have transactions that its new source will never end.
bool has_more_than_source(const replica::Partition& partition, const link::MirrorTopic& mirror) {
  const int32_t index = partition.name().partition;
  return mirror.shifts_of(index).there(partition.log().end_offset()) > common_end(mirror, index);
}

// Where that offset is not known, any record may be a copy. In a restored topic, records that were set
// aside follow the end of the restore.
Offset copied_end(const link::MirrorTopic* mirror, int32_t partition, bool is_copy) {
  if (mirror == nullptr) return 0;
  if (mirror->link == link::kArchiveLink && is_copy) return INT64_MAX;
  return mirror->ends.empty() || mirror->ends.front() < 0 ? INT64_MAX : common_end(*mirror, partition);
}
}  // namespace

Gathering& Gatherings::of(replica::Partition& partition) {
  auto& gathering = by_partition_[key_of(partition)];
  if (!gathering) gathering = std::make_unique<Gathering>(shard_, partition, tools_);
  return *gathering;
}

void Gatherings::drop_if_empty(const replica::Partition& partition) {
  const auto at = by_partition_.find(key_of(partition));
  const bool idle = at != by_partition_.end() && at->second->empty() && !kept_.contains(at->first);
  if (idle) by_partition_.erase(at);
}

void Gatherings::keep(replica::Partition& partition, bool wanted) {
  if (wanted) {
    kept_.insert(key_of(partition));
    of(partition);
  } else if (kept_.erase(key_of(partition)) > 0) {
    drop_if_empty(partition);
  }
}

// The retention decides when the positions are written again.
void Gatherings::on_config(const replica::Partition& partition) {
  if (const auto at = by_partition_.find(key_of(partition)); at != by_partition_.end())
    at->second->flush_soon();
}

void Gatherings::clear() {
  kept_.clear();
  by_partition_.clear();
}

ShardLink::ShardLink(Shard& shard, Gatherings& gatherings, CountsByFlow& earlier, LinkWorkPtr work)
    : shard_(shard), gatherings_(gatherings), earlier_(earlier), work_(std::move(work)) {}

ShardLink::~ShardLink() {
  add_counts(earlier_);
  for (auto& [key, copy] : copies_) end(*copy);
}

ShardLink::Key ShardLink::key_of(const link::Feed& feed) {
  return {feed.into, feed.into_partition, feed.topic, feed.topic_id, feed.partition};
}

// If the definition of the link has changed, all copies begin again. Otherwise, unchanged copies continue.
void ShardLink::update(LinkWorkPtr work) {
  if (work->link != work_->link) {
    for (auto& [key, copy] : copies_) end(*copy);
  }
  work_ = std::move(work);
  auto before = std::exchange(copies_, {});
  std::vector<Copy*> changed;
  for (const link::Feed& feed : work_->feeds) {
    auto known = before.extract(key_of(feed));
    Copy& copy = known ? *copies_.insert(std::move(known)).position->second
                       : *copies_.emplace(key_of(feed), std::make_unique<Copy>()).first->second;
    copy.flow = work_->link->flows[feed.flow].name;
    if (copy.partition != nullptr && copy.feed == feed) continue;
    end(copy);
    copy.feed = feed;
    changed.push_back(&copy);
  }
  for (auto& [key, copy] : before) {
    add_counts(*copy, earlier_);
    end(*copy);
  }
  for (Copy* copy : changed) {
    replica::Partition* partition = shard_.find_partition(copy->feed.into, copy->feed.into_partition);
    if (partition != nullptr && partition->is_leader()) begin(*copy, *partition);
  }
  check_invariants();
}

void ShardLink::check_invariants() const {
  TRIBUTARY_ASSERT(work_->gathers.size() == work_->link->flows.size());
  for (const auto& [key, copy] : copies_) {
    TRIBUTARY_ASSERT(key == key_of(copy->feed) && copy->feed.flow < work_->gathers.size());
    TRIBUTARY_ASSERT(copy->partition == nullptr || copy->partition->topic_id() == copy->feed.into);
    TRIBUTARY_ASSERT((copy->lane != nullptr) == (copy->target() != nullptr), "nobody fetches for the copy");
  }
}

std::vector<ShardLink::Copy*> ShardLink::copies_into(const replica::Partition& partition) const {
  std::vector<Copy*> copies;
  const Uuid& topic = partition.topic_id();
  const int32_t index = partition.name().partition;
  for (auto at = copies_.lower_bound({topic, index, {}, {}, INT32_MIN});
       at != copies_.end() && std::get<0>(at->first) == topic && std::get<1>(at->first) == index; ++at)
    copies.push_back(at->second.get());
  return copies;
}

void ShardLink::begin(replica::Partition& partition) {
  for (Copy* copy : copies_into(partition)) begin(*copy, partition);
}

void ShardLink::end(const replica::Partition& partition) {
  for (Copy* copy : copies_into(partition)) end(*copy);
}

// The plan may be outdated: this shard may already know that the topic is no longer copied.
void ShardLink::begin(Copy& copy, replica::Partition& partition) {
  TRIBUTARY_ASSERT(partition.is_leader(), "a link would write to a follower");
  const link::MirrorTopic* known = shard_.links().mirror_of(partition.name().topic);
  const auto is_open = [&] {
    return copy.feed.gathers ? known->state == link::MirrorTopicState::kPromoted : is_copied(known->state);
  };
  if (known != nullptr && !is_open()) return;
  copy.partition = &partition;
  work_->gathers[copy.feed.flow] ? gather(copy) : mirror(copy);
}

// A promotion copies up to the end of the source. So it reads from the leader: other replicas may be behind.
link::ReadRoute ShardLink::first_route(const link::Feed& feed) const {
  return {feed.leader, !work_->link->client_rack.empty() && !feed.promoting};
}

// A fetch session can have a source partition only once. If several flows read it, each uses another lane.
SourceFetch& ShardLink::lane_of(Copy& copy, const link::ReadRoute& route, bool is_behind) {
  // Half of the connections are for copies that are far behind, the other half for the rest.
  const auto connections = static_cast<size_t>(std::max(work_->link->connections / 2, 1));
  // The hash has chosen the shard. The rest of it spreads the shard's partitions over the connections.
  const size_t spread = (UuidHash{}(copy.feed.into) + static_cast<size_t>(copy.feed.into_partition)) /
                        shard_.node().shards.size();
  const SourceIsolation isolation = copy.mirror ? SourceIsolation::kAll : SourceIsolation::kCommitted;
  const link::FlowDefinition& flow = work_->link->flows[copy.feed.flow];
  // The source applies the filter as it stands. Which of the tombstones count is decided here.
  const std::string filter = !copy.feed.keeps_tombstones ? flow.filter
                             : copy.feed.is_table ? std::string(link::kTableFilterPrefix) + flow.filter
                                                  : fmt::format("({}) or not value exists", flow.filter);
  const SourceFetch::Way way{route.broker, route.tells_rack, isolation, filter, flow.archive, is_behind};
  for (size_t number = spread % connections;; number += connections) {
    auto& lane = lanes_[{way, number}];
    if (!lane) lane = std::make_unique<SourceFetch>(shard_, *this, way);
    if (lane->has_source_of(copy.feed)) continue;
    copy.lane = lane.get();
    return *lane;
  }
}

void ShardLink::mirror(Copy& copy) {
  const link::FlowDefinition& flow = work_->link->flows[copy.feed.flow];
  copy.mirror = std::make_unique<link::MirrorPartition>(
      *copy.partition, copy.feed.start, flow.lost, copy.feed.leader_epoch(), copy.mirrored,
      link::MirrorTerms{copy.feed.shifts, copy.feed.has_own_retention});
  copy.mirror->record_gap = [this, &copy](const link::OffsetSpan& gap) { return record_gap(copy, gap); };
  log_transitions(*copy.mirror, work_->link->name, copy.feed, *copy.partition);
  watch_checks(copy);
  lane_of(copy, first_route(copy.feed)).add(copy.feed, *copy.partition, *copy.mirror);
}

// When the gap is stored, the copy gets a new feed and begins again.
bool ShardLink::record_gap(const Copy& copy, const link::OffsetSpan& gap) {
  if (copy.feed.gaps.contains(gap)) return true;
  const link::AccountName name{work_->link->name, copy.partition->name().topic, copy.feed.topic};
  tell_recorder([key = gaps_key(name, copy.feed.partition), gap](GapRecorder& to) { to.record(key, gap); });
  return false;
}

// Only copies that have an account are reported.
void ShardLink::watch_checks(const Copy& copy) {
  copy.target()->on_unchecked = [this, &copy] {
    const link::AccountName name{work_->link->name, copy.partition->name().topic, copy.feed.topic};
    const link::MirrorGaps::Unchecked unchecked{copy.target()->next(), shard_.node().clock.wall_ms()};
    spdlog::info(
        "link {}: copy of {}-{} continues at offset {} without a check for a rollback, because retention or "
        "compaction has removed the records to compare from the source",
        name.link, name.topic, copy.feed.partition, unchecked.offset);
    if (copy.flow == link::kSchemasFlow || work_->cluster_id == shard_.node().cluster_id) return;
    tell_recorder([key = gaps_key(name, copy.feed.partition), unchecked](GapRecorder& to) {
      to.record_unchecked(key, unchecked);
    });
  };
}

void ShardLink::create_dead_letter_topic(const std::string& name) {
  tell_recorder([name](GapRecorder& to) { to.create_dead_letter_topic(name); });
}

void ShardLink::tell_recorder(std::function<void(GapRecorder&)> call) {
  net::post(shard_.node().control,
            [&service = shard_.links().service(), link = work_->link->name, call = std::move(call)] {
              if (GapRecorder* recorder = service.agents->recorder_of(link)) call(*recorder);
            });
}

void ShardLink::gather(Copy& copy) {
  Gathering& gathering = gatherings_.of(*copy.partition);
  copy.source_key = {work_->cluster_id, copy.feed.topic, copy.feed.topic_id, copy.feed.partition};
  const auto begin = [this, &copy, &gathering](link::GatherSource& source) {
    TRIBUTARY_ASSERT(copy.source == nullptr, "a source must be in one lane only");
    copy.source = &source;
    log_transitions(source, work_->link->name, copy.feed, *copy.partition);
    watch_checks(copy);
    source.know({copy.feed.start, copy.feed.rewind, copy.feed.origins, copy.feed.leader_epoch(),
                 copy.feed.ancestors, work_->source_schemas.get(), copy.feed.keeps_producers,
                 copy.feed.keeps_tombstones, copy.feed.is_table, copy.feed.key_partitions,
                 copy.feed.delete_retention_ms});
    lane_of(copy, first_route(copy.feed)).add(copy.feed, *copy.partition, source, gathering);
  };
  const auto set_back = [&copy](const std::string& why) {
    if (copy.lane != nullptr) copy.lane->set_back(copy.feed, why);
  };
  const Status added =
      gathering.add(copy.source_key, work_->gathers[copy.feed.flow], copy.gathered, {begin, set_back});
  if (added) return;
  spdlog::error("link {}: {}", work_->link->name, added.error().message);
  copy.obstacle = added.error().message;
  copy.partition = nullptr;
  retry_after(kRetryTakenSource);
}

void ShardLink::end(Copy& copy) {
  copy.obstacle.clear();
  if (copy.partition == nullptr) return;
  if (copy.lane != nullptr) {
    copy.lane->remove(copy.feed);
    drop_if_empty(*copy.lane);
  }
  if (!copy.mirror) {
    gatherings_.of(*copy.partition).remove(copy.source_key);
    gatherings_.drop_if_empty(*copy.partition);
  }
  if (copy.mirror) shard_.links().note_forked(*copy.partition, copy.mirror->has_diverged);
  copy.mirror.reset();
  copy.source = nullptr;
  copy.done_end = -1;
  copy.lane = nullptr;
  copy.partition = nullptr;
}

void ShardLink::retry_after(std::chrono::seconds delay) {
  if (delay.count() > 0 && retry_timer_.armed()) return;
  retry_timer_ = shard_.timers().after(delay, [this] { retry(); });
}

void ShardLink::retry() {
  retry_timer_ = {};
  for (auto& [key, copy] : copies_) {
    const link::SourceTarget* target = copy->target();
    const bool has_stopped = target != nullptr && !target->has_diverged &&
                             target->begin().kind == replica::FetchAction::Kind::kStop;
    if (!has_stopped && copy->obstacle.empty()) continue;
    end(*copy);
    begin(*copy, *shard_.find_partition(copy->feed.into, copy->feed.into_partition));
  }
}

void ShardLink::change_lane(const link::Feed& feed, const link::ReadRoute& route, bool is_behind) {
  Copy& copy = *copies_.at(key_of(feed));
  TRIBUTARY_ASSERT(copy.lane != nullptr && copy.partition != nullptr);
  SourceFetch& before = *copy.lane;
  SourceFetch& lane = lane_of(copy, route, is_behind);
  before.hand_over(feed, *copy.partition, lane);
  drop_if_empty(before);
}

void ShardLink::drop_if_empty(SourceFetch& lane) {
  if (lane.empty()) std::erase_if(lanes_, [&](const auto& known) { return known.second.get() == &lane; });
}

// Reports a copy whose partition is led here, but cannot take it.
CopyReport ShardLink::report_unbegun(const Copy& copy, std::string_view state, std::string reason) const {
  CopyReport report;
  const control::TopicPtr topic = shard_.image()->find_topic(copy.feed.into);
  report.link = work_->link->name;
  report.flow = work_->link->flows[copy.feed.flow].name;
  report.topic = topic ? topic->name : std::string();
  report.partition = copy.feed.into_partition;
  report.source_topic = copy.feed.topic;
  report.source_partition = copy.feed.partition;
  report.gathers = work_->gathers[copy.feed.flow] != nullptr;
  report.state = state;
  report.reason = std::move(reason);
  return report;
}

// Whoever hears that a copy is done deletes its link. Then nobody would copy what a new leader lacks.
bool ShardLink::is_committed(const Copy& copy) const {
  if (copy.done_end < 0) copy.done_end = gatherings_.of(*copy.partition).written_end();
  return copy.done_end >= 0 && copy.partition->high_watermark() >= copy.done_end;
}

CopyReport ShardLink::report_of(const Copy& copy) const {
  CopyReport report;
  report.link = work_->link->name;
  report.flow = work_->link->flows[copy.feed.flow].name;
  report.topic = copy.partition->name().topic;
  report.topic_id = copy.partition->topic_id();
  report.partition = copy.partition->name().partition;
  report.source_topic = copy.feed.topic;
  report.source_partition = copy.feed.partition;
  report.gathers = !copy.mirror;
  report.is_promoting = copy.feed.promoting;
  report.scanned = (copy.mirror ? copy.mirrored.records : copy.gathered.scanned).value();
  report.kept = (copy.mirror ? copy.mirrored.records : copy.gathered.kept).value();
  report.bytes = (copy.mirror ? copy.mirrored.bytes : copy.gathered.bytes).value();
  report.lost_offsets = (copy.mirror ? copy.mirrored.lost_offsets : copy.gathered.lost_offsets).value();
  report.unparsable = copy.source != nullptr ? copy.source->unparsable() : copy.gathered.unparsable.value();
  if (copy.source != nullptr) report.unparsable_example = copy.source->unparsable_example();
  const link::SourceTarget* target = copy.target();
  report.state = target == nullptr ? "init"
                 : copy.mirror     ? name_of(copy.mirror->state())
                                   : name_of(copy.source->state());
  if (target == nullptr) return report;
  if (copy.feed.promoting && copy.mirror->state() == link::MirrorState::kMirroring)
    report.state = copy.mirror->has_come_to_the_end() ? link::kCopied : "promoting";
  report.position = target->next();
  report.source_end = target->source_end();
  report.last_gap = target->last_gap;
  if (copy.source != nullptr) report.lost_offsets = copy.source->lost_offsets();
  if (report.state == kDone) {
    if (report.last_gap.empty()) report.last_gap = copy.source->unread();
    if (is_committed(copy)) return report;
    report.state = name_of(link::GatherState::kGathering);
    report.reason = "waiting for the in-sync replicas to get the last records";
    return report;
  }
  copy.done_end = -1;
  report.reason = target->reason();
  if (copy.mirror && target->has_diverged) {
    report.fork = copy.mirror->fork();
    report.reason += fmt::format(
        ". 'tributary link resume {} --topic {}' keeps the mirror's records, and appends the source's new "
        "records after them, at higher offsets than in the source",
        report.link, report.topic);
  }
  if (report.reason.empty() && report.state != link::kCopied) {
    report.reason = copy.lane->stalled(copy.feed);
    if (!report.reason.empty()) report.state = kStalled;
  }
  if (report.reason.empty() && copy.mirror) report.reason = copy.mirror->unfollowed_deletion();
  report.lag_ms = copy.lane->lag_ms(copy.feed);
  if (report.reason.empty() && copy.source != nullptr && copy.source->awaits_transaction() &&
      report.lag_ms >= kLongTransactionMs)
    report.reason =
        fmt::format("waiting for the transaction that is open at offset {} of the source", report.position);
  return report;
}

void ShardLink::report(std::vector<CopyReport>& copies) const {
  for (const auto& [key, copy] : copies_) {
    const link::Feed& feed = copy->feed;
    if (copy->partition != nullptr) {
      copies.push_back(report_of(*copy));
    } else if (!copy->obstacle.empty()) {
      copies.push_back(report_unbegun(*copy, "failed", copy->obstacle));
    } else if (shard_.why_absent(feed.into, feed.into_partition) == wire::ErrorCode::kKafkaStorageError) {
      copies.push_back(
          report_unbegun(*copy, kStalled, "the log directory of the partition has failed on this broker"));
    }
  }
}

void ShardLink::add_counts(const Copy& copy, CountsByFlow& counts) const {
  const control::TopicPtr topic = shard_.image() ? shard_.image()->find_topic(copy.feed.into) : nullptr;
  if (!topic) return;
  const link::MirrorCounters& mirrored = copy.mirrored;
  const link::GatherCounters& gathered = copy.gathered;
  FlowCounts& sum = counts[{work_->link->name, copy.flow, topic->name}];
  sum.add({mirrored.records.value(), mirrored.records.value(), mirrored.bytes.value(),
           mirrored.lost_offsets.value()});
  sum.add({gathered.scanned.value(), gathered.kept.value(), gathered.bytes.value(),
           gathered.lost_offsets.value(), gathered.unparsable.value()});
}

void ShardLink::add_counts(CountsByFlow& counts) const {
  for (const auto& [key, copy] : copies_) add_counts(*copy, counts);
}

bool ShardLink::feeds(const replica::Partition& partition) const {
  const Uuid& topic = partition.topic_id();
  const int32_t index = partition.name().partition;
  const auto at = copies_.lower_bound({topic, index, {}, {}, INT32_MIN});
  return at != copies_.end() && std::get<0>(at->first) == topic && std::get<1>(at->first) == index &&
         at->second->partition != nullptr;
}

void ShardLink::request_metadata_refresh() {
  const int64_t now_ms = shard_.now_ns() / 1'000'000;
  if (now_ms - doubted_ms_ < kDoubtEveryMs) return;
  doubted_ms_ = now_ms;
  net::post(shard_.node().control, [&service = shard_.links().service(), name = work_->link->name] {
    service.agents->request_metadata_refresh(name);
  });
}

void ShardLinks::set(const std::string& name, LinkWorkPtr work) {
  shard_.assert_owner();
  if (!work) {
    links_.erase(name);
  } else {
    links_.try_emplace(name, shard_, gatherings_, earlier_counts_, work).first->second.update(work);
  }
  std::erase_if(earlier_counts_,
                [&](const auto& one) { return !shard_.image()->find_topic(std::get<2>(one.first)); });
}

CountsByFlow ShardLinks::counts() const {
  CountsByFlow counts = earlier_counts_;
  for (const auto& [name, link] : links_) link.add_counts(counts);
  std::erase_if(counts, [](const auto& one) { return std::get<0>(one.first) == link::kSavingLink; });
  return counts;
}

void ShardLinks::set_defined(const std::set<std::string>& links) {
  defined_ = links;
  std::erase_if(earlier_counts_, [&](const auto& one) { return !links.contains(std::get<0>(one.first)); });
}

void ShardLinks::set_gathered(std::shared_ptr<const link::GatheredTopics> topics,
                              std::shared_ptr<const ExpectedLinks> expected) {
  shard_.assert_owner();
  expected_ = std::move(expected);
  gathered_ = std::move(topics);
  shard_.for_each_partition([this](replica::Partition& partition) { keep_positions(partition); });
}

// The positions in a mirror are those of its source, so this broker does not maintain them.
void ShardLinks::keep_positions(replica::Partition& partition) {
  const std::string& topic = partition.name().topic;
  gatherings_.keep(partition, partition.is_leader() && !is_mirror(topic) && gathered_->contains(topic));
}

void ShardLinks::stop() {
  cuts_.stop();
  links_.clear();
  gatherings_.clear();
}

// Ends all copies before any of them begins again, because a Gathering serves only one term as leader.
void ShardLinks::on_role(replica::Partition& partition) {
  shard_.assert_owner();
  on_removing(partition);
  if (!partition.is_leader()) return;
  take_step(partition);
  keep_positions(partition);
  for (auto& [name, link] : links_) link.begin(partition);
}

void ShardLinks::on_config(replica::Partition& partition) {
  gatherings_.on_config(partition);
  for (auto& [name, link] : links_) {
    if (link.feeds(partition)) link.retry_after({});
  }
}

void ShardLinks::report(const std::string& only, std::vector<CopyReport>& copies) const {
  for (const auto& [name, link] : links_)
    if (name != link::kSavingLink && (only.empty() || name == only)) link.report(copies);
  const auto add = [&](const replica::Partition& partition) {
    if (partition.is_leader() && !report_closed(partition, copies)) report_rest(partition, copies);
  };
  if (only.empty() || only == link::kArchiveLink) return shard_.for_each_partition(add);
  mirrors_->for_each_of(
      only, [&](const std::string& topic, const auto&) { shard_.for_each_partition_of(topic, add); });
}

// Tells a recovery where a log ends that it is about to copy. Returns false for other partitions.
bool ShardLinks::report_closed(const replica::Partition& partition, std::vector<CopyReport>& copies) const {
  const auto& [topic, index] = partition.name();
  if (!in_recovery_ || !link::is_to_be_copied(*in_recovery_, *mirrors_, topic, partition.topic_id()))
    return false;
  CopyReport& report = copies.emplace_back();
  report.link = link::kArchiveLink;
  report.topic = topic;
  report.source_topic = partition.topic_id().to_string();
  report.partition = report.source_partition = index;
  report.position = partition.log().end_offset();
  report.state = partition.last_stable_offset() == partition.log().next_offset() ? link::kClosed : "closing";
  return true;
}

void ShardLinks::note_forked(const replica::Partition& partition, bool is_forked) {
  const std::pair key{partition.topic_id(), partition.name().partition};
  is_forked ? void(forked_.insert(key)) : void(forked_.erase(key));
}

// Reports a partition of a mirror if nothing is copied into it now.
void ShardLinks::report_rest(const replica::Partition& partition, std::vector<CopyReport>& copies) const {
  const link::MirrorTopic* mirror = mirror_of(partition.name().topic);
  if (mirror == nullptr || mirror->link.empty()) return;
  const auto link = links_.find(mirror->link);
  if (link != links_.end() && link->second.feeds(partition)) return;
  if (mirror->state == link::MirrorTopicState::kPromoted && link == links_.end() &&
      !defined_.contains(mirror->link))
    return;
  CopyReport& report = copies.emplace_back();
  report.link = mirror->link;
  report.flow = mirror->flow;
  report.topic = partition.name().topic;
  report.source_topic = mirror->topic;
  report.partition = report.source_partition = partition.name().partition;
  if (mirror->link == link::kArchiveLink && mirror->state == link::MirrorTopicState::kPromoting) {
    say_restored(partition, report);
  } else if (is_copied(mirror->state) || mirror->state == link::MirrorTopicState::kPaused) {
    report.state = is_copied(mirror->state) ? kStopped : kPaused;
    report.reason = mirror->reason;
    if (forked_.contains({partition.topic_id(), report.partition})) report.fork = -1;
    report.is_promoting = mirror->state == link::MirrorTopicState::kPromoting;
    report.position = mirror->shifts_of(report.partition).there(partition.log().end_offset());
  } else {
    say_step(partition, *mirror, report);
  }
}

void ShardLinks::note_restored(const replica::Partition& partition, Restored progress) {
  restored_[{partition.topic_id(), partition.name().partition}] = std::move(progress);
}

const ShardLinks::Restored* ShardLinks::find_restored(const replica::Partition& partition) const {
  const auto known = restored_.find({partition.topic_id(), partition.name().partition});
  return known == restored_.end() ? nullptr : &known->second;
}

void ShardLinks::say_restored(const replica::Partition& partition, CopyReport& report) const {
  report.state = kRestoring;
  report.position = partition.log().end_offset();
  const Restored* restored = find_restored(partition);
  if (restored == nullptr) return;
  const wire::ArchiveNotes& notes = restored->notes;
  report.source_end = restored->end;
  for (const auto& gap : notes.gaps) report.lost_offsets += static_cast<uint64_t>(gap.until - gap.from);
  if (!notes.fault.empty()) {
    report.state = notes.is_damaged ? "failed" : kStalled;
    report.reason = notes.fault;
  } else if (restored->awaits_uploads) {
    report.reason = "waiting until the restored records are archived again; see 'tributary archive status'";
  } else if (!notes.gaps.empty()) {
    report.reason = fmt::format("the archive does not have {}", to_string(notes.gaps.front()));
    if (notes.gaps.size() > 1) report.reason += fmt::format(", and has {} more gaps", notes.gaps.size() - 1);
  }
  if (restored->is_done && partition.high_watermark() == report.position) report.state = link::kCopied;
}

// A step is done when all in-sync replicas have the result. The next leader then has it too.
void ShardLinks::say_step(const replica::Partition& partition, const link::MirrorTopic& mirror,
                          CopyReport& report) const {
  const Offset end = partition.log().end_offset();
  if (mirror.state == link::MirrorTopicState::kReturning) {
    report.state = name_of(mirror.state);
    if (!LogCuts::is_done(partition, common_end(mirror, report.partition)))
      report.reason = "waiting for all replicas to delete the records that the source never had";
  } else if (mirror.state == link::MirrorTopicState::kRejoining) {
    report.state = link::kRejoining;
    const auto tail = aborted_tails_.find({partition.topic_id(), report.partition});
    if (tail != aborted_tails_.end() && tail->second.second == end)
      report.source_end = end + (end - tail->second.first);  // so the tail counts as lag
    const bool ends_transactions = has_more_than_source(partition, mirror);
    if ((ends_transactions ? partition.last_stable_offset() : partition.high_watermark()) == end)
      report.position = end;
  } else if (mirror.state == link::MirrorTopicState::kDetaching && mirror.ends.empty()) {
    report.state = link::kDetaching;
    if (partition.high_watermark() == end) report.position = end;
  } else {
    const bool done =
        mirror.state == link::MirrorTopicState::kPromoted || partition.last_stable_offset() == end;
    report.state = done ? link::kPromoted : link::kDetaching;
    report.is_promoting = done && partition.is_mirror;
  }
}

void ShardLinks::on_added(replica::Partition& partition) { note_origin(partition); }

// Records that are aside come first, so a restore has not ended until they are back.
void ShardLinks::note_origin(replica::Partition& partition) const {
  const auto& [topic, index] = partition.name();
  partition.is_mirror = is_mirror(topic);
  note_failback(partition);
  const bool is_closed = in_recovery_ && link::is_closed(*in_recovery_, topic);
  partition.is_restoring = is_closed || (partition.is_mirror && mirror_of(topic)->is_restoring());
  const link::MirrorTopic* mirror = mirror_of(topic);
  partition.is_copy = mirror != nullptr && mirror->describes(partition.topic_id());
  partition.log().set_copied_end(copied_end(mirror, index, partition.is_copy));
  // A failback will make the source a copy of this partition.
  if (mirror != nullptr && mirror->state == link::MirrorTopicState::kDetaching &&
      mirror->link != link::kArchiveLink && partition.log().config().compact_policy)
    partition.log().note_copy({storage::copy_id(mirror->topic_id, index), partition.high_watermark()});
}

void ShardLinks::on_image(const control::ImagePtr& before, const control::ImagePtr& image) {
  const auto defaults_of = [](const control::ImagePtr& of) {
    return of ? of->find_config(control::ResourceType::kBroker, "") : nullptr;
  };
  const bool was_in_recovery =
      std::exchange(in_recovery_, link::has_recovery(*image) ? image : nullptr) != nullptr;
  // Revisions share the parts that did not change, so it is enough to compare pointers.
  if (!was_in_recovery && !in_recovery_ && defaults_of(before) == defaults_of(image)) return;
  earlier_mirrors_ = std::exchange(mirrors_, link::MirrorTopics::read(defaults_of(image), *mirrors_));
  const link::FailbacksPtr earlier =
      std::exchange(failbacks_, link::Failbacks::read(defaults_of(image), failbacks_));
  const auto follow = [this](replica::Partition& partition) {
    note_origin(partition);
    if (partition.is_leader()) take_step(partition);
    keep_positions(partition);
  };
  const bool affects_all = was_in_recovery || in_recovery_ || earlier != failbacks_;
  affects_all ? shard_.for_each_partition(follow) : for_each_changing_partition(follow);
}

void ShardLinks::for_each_changing_partition(const std::function<void(replica::Partition&)>& visit) const {
  std::set<std::string_view> topics;
  const auto add = [&](const std::string& topic, auto&&...) { topics.insert(topic); };
  mirrors_->for_each_change(*earlier_mirrors_, add);
  mirrors_->for_each_unsettled(add);
  for (const std::string_view topic : topics) shard_.for_each_partition_of(topic, visit);
}

// Handles a topic that is becoming a mirror again, or is leaving its source.
void ShardLinks::take_step(replica::Partition& partition) {
  const link::MirrorTopic* mirror = mirror_of(partition.name().topic);
  if (mirror == nullptr) return;
  if (mirror->state == link::MirrorTopicState::kReturning) return cut_tail(partition, *mirror);
  const bool detaches = mirror->state == link::MirrorTopicState::kDetaching;
  if (!detaches && mirror->state != link::MirrorTopicState::kRejoining) return;
  end_copies(partition);
  // A promotion first stores where the copy has ended.
  if (detaches ? !mirror->ends.empty() : has_more_than_source(partition, *mirror))
    end_open_transactions(partition);
}

void ShardLinks::end_open_transactions(replica::Partition& partition) {
  TRIBUTARY_ASSERT(partition.is_leader());
  const Offset first = partition.log().last_stable_offset(partition.log().end_offset());
  const Status ended = link::abort_open_transactions(partition, shard_.node().clock.wall_ms());
  if (const Offset end = partition.log().end_offset(); first < end)
    aborted_tails_[{partition.topic_id(), partition.name().partition}] = {first, end};
  if (ended) return shard_.appended(partition);
  spdlog::error("{}-{}: cannot end the transactions that the source left open: {}", partition.name().topic,
                partition.name().partition, ended.error().message);
}

bool ShardLinks::is_mirror(std::string_view topic) const {
  const link::MirrorTopic* mirror = mirrors_->find(topic);
  return mirror != nullptr && mirror->state != link::MirrorTopicState::kPromoted;
}

void ShardLinks::on_removing(replica::Partition& partition) {
  restored_.erase({partition.topic_id(), partition.name().partition});
  aborted_tails_.erase({partition.topic_id(), partition.name().partition});
  end_copies(partition);
  note_forked(partition, false);
}

void ShardLinks::end_copies(replica::Partition& partition) {
  for (auto& [name, link] : links_) link.end(partition);
  gatherings_.keep(partition, false);
}

}  // namespace tributary::broker
