// Tells the archive up to which time a partition has all records of its sources (link/caught_up.h).
#include "links/shard_links.h"
#include "shard/shard.h"

namespace tributary::broker {

void SourcesComplete::limit(TimestampMs time, const std::string& link, std::string_view why) {
  if (time >= until) return;
  until = time;
  waits_for = fmt::format("link {}: {}", link, why);
}

// A link that may have sources for the partition, and has not said which, holds it back completely.
SourcesComplete ShardLinks::sources_complete(const replica::Partition& partition) {
  if (!expected_) return {0, "the links have not been started"};
  const std::string& topic = partition.name().topic;
  const link::MirrorTopic* mirror = is_mirror(topic) ? mirror_of(topic) : nullptr;
  SourcesComplete complete;
  for (const auto& [name, gathered] : *expected_) {
    if (mirror != nullptr ? mirror->link != name || has_left_its_source(mirror->state)
                          : !gathered.contains(topic))
      continue;
    const auto link = links_.find(name);
    if (link == links_.end()) {
      complete.limit(0, name, "it is paused, or has not reached its source");
    } else {
      link->second.limit_by_sources(partition, complete);
    }
  }
  return complete;
}

void ShardLink::limit_by_sources(const replica::Partition& partition, SourcesComplete& complete) {
  const std::string& name = work_->link->name;
  if (!work_->fault.empty()) return complete.limit(0, name, work_->fault);
  const auto found = work_->targets->find(partition.name().topic);
  if (found == work_->targets->end()) return;
  const link::Target& target = found->second;
  if (!target.waits_for.empty()) return complete.limit(0, name, target.waits_for);
  if (target.id != partition.topic_id() ||
      !std::ranges::binary_search(target.led, partition.name().partition))
    return complete.limit(0, name, "the partition has a new leader");
  for (Copy* copy : copies_into(partition)) {
    const link::FlowDefinition& flow = work_->link->flows[copy->feed.flow];
    if (flow.end || flow.replay) continue;
    const TimestampMs time = complete_until(*copy);
    if (time >= complete.until) continue;
    const std::string reason = copy->partition != nullptr ? report_of(*copy).reason : copy->obstacle;
    complete.limit(time, name,
                   fmt::format("the copy of {}-{} is lagging{}{}", copy->feed.topic, copy->feed.partition,
                               reason.empty() ? "" : ": ", reason));
  }
}

// Returns a time of the wall clock, or 0 if the copy has not been complete since it began here.
TimestampMs ShardLink::complete_until(const Copy& copy) {
  if (copy.lane == nullptr) return 0;
  const Offset written_end =
      copy.mirror ? copy.partition->log().end_offset() : gatherings_.of(*copy.partition).written_end();
  const auto time = copy.lane->complete_until(copy.feed, written_end, copy.partition->high_watermark());
  return time ? shard_.node().clock.wall_ms() - (shard_.now_ns() / 1'000'000 - *time) : 0;
}

}  // namespace tributary::broker
