#include "tributary/link/group_offsets.h"

#include <algorithm>
#include <functional>

#include "tributary/wire/own_tags.h"

namespace tributary::link {
namespace {

constexpr size_t kMostKnown = 200'000;

void read_topics(const auto& topics, std::string_view group, Committed& all) {
  for (const auto& topic : topics) {
    for (const auto& one : topic.partitions) {
      if (one.error_code != wire::ErrorCode::kNone) {
        all.refused.emplace_back(group, one.error_code);
      } else if (one.committed_offset >= 0) {
        all.offsets.push_back({group, topic.name, one.partition_index, one.committed_offset,
                               one.metadata.value_or(std::string_view{}),
                               wire::find_own_tag(one.unknown_tags, wire::kCopiedOffsetTag).has_value(),
                               wire::find_own_tag(one.unknown_tags, wire::kBeforeFailbackTag).has_value()});
      }
    }
  }
}

}  // namespace

ByName<wire::OffsetFetchRequest> ask_committed(std::span<const std::string> groups) {
  ByName<wire::OffsetFetchRequest> request;
  request.group_id = groups.front();
  request.topics.reset();  // all
  for (const std::string& group : groups) {
    auto& asked = request.groups.emplace_back();
    asked.group_id = group;
    asked.topics.reset();
    asked.unknown_tags.add(wire::kCopiedOffsetTag, {});
  }
  return request;
}

Committed read_committed(const wire::OffsetFetchResponse& answer, std::string_view first_group) {
  Committed all;
  if (answer.error_code != wire::ErrorCode::kNone) all.refused.emplace_back(first_group, answer.error_code);
  read_topics(answer.topics, first_group, all);
  for (const auto& group : answer.groups) {
    if (group.error_code != wire::ErrorCode::kNone)
      all.refused.emplace_back(group.group_id, group.error_code);
    read_topics(group.topics, group.group_id, all);
  }
  return all;
}

StartsRequest ask_starts(std::span<const std::string> groups) {
  StartsRequest request;
  for (const std::string& group : groups)
    request.groups.push_back({.group_id = group, .topics = std::nullopt});
  return request;
}

Committed read_starts(const wire::DescribeShareGroupOffsetsResponse& answer) {
  Committed all{.offsets = {}, .refused = {}, .is_share = true};
  for (const auto& group : answer.groups) {
    if (group.error_code != wire::ErrorCode::kNone)
      all.refused.emplace_back(group.group_id, group.error_code);
    for (const auto& topic : group.topics) {
      for (const auto& one : topic.partitions) {
        if (one.error_code != wire::ErrorCode::kNone) {
          all.refused.emplace_back(group.group_id, one.error_code);
        } else if (one.start_offset >= 0) {
          all.offsets.push_back(
              {group.group_id, topic.topic_name, one.partition_index, one.start_offset, {}});
        }
      }
    }
  }
  return all;
}

const SourceOffset& GroupOffset::least() const {
  return *std::ranges::min_element(sources, {}, &SourceOffset::here);
}

GroupOffsets::Key GroupOffsets::key_of(const GroupOffset& offset) {
  return {offset.group, offset.feed().into, offset.feed().into_partition};
}

GroupOffsets::Known GroupOffsets::state_of(const GroupOffset& offset) const {
  const bool is_settled =
      std::ranges::all_of(offset.sources, &SourceOffset::settled) && offset.least().here <= offset.unread;
  Known state{{}, offset.here(), is_settled, round_, offset.limit};
  for (const SourceOffset& source : offset.sources) state.there.push_back(source.there);
  return state;
}

void GroupOffsets::follow(std::span<const Feed> feeds, bool are_all, std::string cluster_id) {
  cluster_id_ = std::move(cluster_id);
  feeds_.clear();
  gathered_.clear();
  for (const Feed& feed : feeds) {
    if (feed.gathers && !names_groups_) continue;
    feeds_[feed.topic][feed.partition].push_back(feed);
    if (feed.gathers) gathered_[{feed.into, feed.into_partition}].push_back(feed);
  }
  std::erase_if(surveyed_, [this](const Place& place) { return !gathered_.contains(place); });
  std::erase_if(in_round_, [this](const Place& place) { return !gathered_.contains(place); });
  has_feeds_ = are_all;
}

// If the group has no offset in another partition of a topic that it reads, it has read nothing there.
void GroupOffsets::add_unread(GroupOffset& offset) const {
  const auto all = gathered_.find({offset.feed().into, offset.feed().into_partition});
  if (all == gathered_.end()) return;
  for (const Feed& feed : all->second) {
    const auto is_of_topic = [&](const SourceOffset& one) { return one.feed.topic == feed.topic; };
    if (std::ranges::any_of(offset.sources, is_of_topic) &&
        std::ranges::count(offset.sources, feed, &SourceOffset::feed) == 0)
      offset.sources.push_back({feed, 0, ""});
  }
}

void GroupOffsets::note_read(const Key& key, GroupOffset& offset) {
  for (const SourceOffset& source : offset.sources) {
    offset.read.emplace(cluster_id_, source.feed.topic);
    for (const AncestorEnd& one : source.feed.ancestors) offset.read.emplace(one.cluster_id, one.topic);
  }
  if (translated_.size() >= kMostKnown && !translated_.contains(key)) return;
  translated_[key].round = round_;
  translated_[key].read = offset.read;
}

Offset GroupOffsets::limit_for(GroupOffset& other) const {
  const Place place{other.feed().into, other.feed().into_partition};
  if (const auto found = translated_.find(key_of(other)); found != translated_.end()) {
    if (found->second.here >= 0) other.read.insert(found->second.read.begin(), found->second.read.end());
    return found->second.here;
  }
  const bool knows_all = surveyed_.contains(place) && translated_.size() < kMostKnown;
  return knows_all || (has_feeds_ && !gathered_.contains(place)) ? INT64_MAX : -1;
}

void GroupOffsets::begin_round(bool refreshes) {
  refreshes_ = refreshes;
  in_round_.clear();
  for (const auto& [place, feeds] : gathered_) in_round_.insert(place);
}

std::vector<GroupOffset> GroupOffsets::take(const Committed& at_source, const LimitOf& limit_of) {
  std::map<Key, GroupOffset> found;
  for (const Committed::One& one : at_source.offsets) {
    const auto topic = feeds_.find(one.topic);
    if (topic == feeds_.end()) continue;
    const auto feeds = topic->second.find(one.partition);
    if (feeds == topic->second.end()) continue;
    for (const Feed& feed : feeds->second) {
      GroupOffset& offset = found[{std::string(one.group), feed.into, feed.into_partition}];
      offset.group = one.group;
      offset.is_share = at_source.is_share;
      offset.sources.push_back({feed, one.offset, std::string(one.metadata)});
    }
  }
  std::vector<GroupOffset> moved;
  for (auto& [key, offset] : found) {
    add_unread(offset);
    if (offset.feed().gathers) {
      note_read(key, offset);
      if (limit_of) offset.limit = limit_of(offset);
    }
    // Brokers return the partitions in any order.
    std::ranges::sort(offset.sources, {}, [](const SourceOffset& source) {
      return std::tie(source.feed.topic, source.feed.partition);
    });
    const auto known = known_.find(key);
    if (known != known_.end()) known->second.round = round_;
    if (refreshes_ || known == known_.end() || !known->second.settled ||
        known->second.limit != offset.limit || known->second.there != state_of(offset).there)
      moved.push_back(std::move(offset));
  }
  return moved;
}

bool GroupOffsets::has_moved(const GroupOffset& offset) {
  if (const auto noted = translated_.find(key_of(offset)); noted != translated_.end())
    noted->second.here = offset.least().here;
  if (offset.here() < 0) return false;
  const auto known = known_.find(key_of(offset));
  if (refreshes_ || known == known_.end() || known->second.here != offset.here()) return true;
  known->second = state_of(offset);
  return false;
}

// A share group's offset does not expire. To set it again would erase what the group has finished behind it.
// What a group has committed before a failback is older than what it has committed at the source since.
bool GroupOffsets::is_due(const GroupOffset& offset, const Committed::One* present) const {
  const Offset here = offset.here(), committed = present != nullptr ? present->offset : -1;
  const auto known = known_.find(key_of(offset));
  const bool is_remembered = known != known_.end() && known->second.here == committed;
  const bool is_own = present != nullptr && !present->is_copied && !present->is_before_failback;
  if (is_own && !names_groups_ && !(offset.is_share && is_remembered)) return false;
  if (here >= committed) return here > committed || (refreshes_ && !offset.is_share);
  if (present->is_copied && !offset.feed().gathers && offset.least().settled) return true;
  if (!is_remembered) return false;
  return offset.limit < committed ||
         !std::ranges::equal(known->second.there, state_of(offset).there, std::less_equal<>());
}

void GroupOffsets::remember(const GroupOffset& offset) {
  const auto known = known_.find(key_of(offset));
  if (known != known_.end()) {
    known->second = state_of(offset);
  } else if (known_.size() < kMostKnown) {
    known_.emplace(key_of(offset), state_of(offset));
  }
}

void GroupOffsets::forget_others() {
  std::erase_if(known_, [this](const auto& one) { return one.second.round != round_; });
  std::erase_if(translated_, [this](const auto& one) { return one.second.round != round_; });
  surveyed_ = in_round_;
  ++round_;
}

}  // namespace tributary::link
