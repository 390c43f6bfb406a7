#include "groups/admin_offset_committer.h"

#include "partitions/partition_manager.h"
#include "shard/endpoint.h"
#include "tributary/wire/own_tags.h"

namespace tributary::broker {

using wire::ErrorCode;

namespace {
constexpr int64_t kCommitTimeoutMs = 30'000;
constexpr int16_t kFindsMany = 4;
constexpr int16_t kFetchesMany = 8;
}  // namespace

AdminOffsetCommitter::AdminOffsetCommitter(GroupService& service, const std::string& link,
                                           link::GroupOffsets& known, std::function<void(std::string)> fault)
    : service_(service),
      known_(known),
      fault_(std::move(fault)),
      channel_(service.node.brokers().channel(fmt::format("link-{}-groups", link))) {}

AdminOffsetCommitter::~AdminOffsetCommitter() {
  while_alive_ = {};
  channel_->close();
}

void AdminOffsetCommitter::refused(std::string_view group, ErrorCode error) {
  // Unless the link names it, a group that cannot be copied is this cluster's own.
  if (!known_.names_groups() &&
      (error == ErrorCode::kUnsupportedVersion || error == ErrorCode::kGroupIdNotFound))
    return;
  const std::string_view advice =
      error == ErrorCode::kUnsupportedVersion ? "; run 'tributary feature upgrade', or exclude the group"
      : error == ErrorCode::kGroupIdNotFound  ? "; a group of another type has this name here"
                                              : "";
  fault_(fmt::format("cannot commit offsets of group {} in this cluster: {}{}", group,
                     wire::error_name(error), advice));
}

template <typename Response, typename Request>
void AdminOffsetCommitter::ask(const Request& request, int16_t min_version) {
  channel_->call<Response>(asked_, request, kCommitTimeoutMs,
                           while_alive_([this](const Response* answer) { take(answer); }), min_version);
}

void AdminOffsetCommitter::commit(std::vector<link::GroupOffset> offsets, std::function<void()> done) {
  done_ = std::move(done);
  groups_.clear();
  is_share_ = !offsets.empty() && offsets.front().is_share;
  const control::ImagePtr& image = service_.partitions.manager->image();
  for (link::GroupOffset& offset : offsets) {
    const control::TopicPtr topic = image->find_topic(offset.feed().into);
    if (topic)
      groups_[offset.group].emplace(Place(topic->name, offset.feed().into_partition), std::move(offset));
  }
  const auto self = image->find_broker(node_.node_id);
  const auto* address = self ? endpoint_on(*self, node_.inter_broker_listener) : nullptr;
  if (groups_.empty() || address == nullptr) return done_();
  asked_ = {"", address->host, address->port};
  find_request_ = {};
  for (const auto& [group, all] : groups_) find_request_.coordinator_keys.push_back(group);
  ask<wire::FindCoordinatorResponse>(find_request_, kFindsMany);
}

void AdminOffsetCommitter::take(const wire::FindCoordinatorResponse* answer) {
  if (answer == nullptr) {
    fault_(channel_->fault());
    return done_();
  }
  for (const auto& one : answer->coordinators) {
    auto group = groups_.extract(std::string(one.key));
    if (one.error_code != ErrorCode::kNone) {
      refused(one.key, one.error_code);
    } else if (group) {
      by_address_[{std::string(one.host), one.port}].insert(std::move(group));
    }
  }
  next_coordinator();
}

void AdminOffsetCommitter::next_coordinator() {
  if (by_address_.empty()) return done_();
  auto next = by_address_.extract(by_address_.begin());
  asked_ = {"", next.key().first, static_cast<uint16_t>(next.key().second)};
  groups_ = std::move(next.mapped());
  names_.clear();
  for (const auto& [group, all] : groups_) names_.push_back(group);
  if (is_share_) {
    starts_request_ = link::ask_starts(names_);
    return ask<wire::DescribeShareGroupOffsetsResponse>(starts_request_);
  }
  fetch_request_ = link::ask_committed(names_);
  ask<wire::OffsetFetchResponse>(fetch_request_, kFetchesMany);
}

void AdminOffsetCommitter::take(const wire::OffsetFetchResponse* answer) {
  if (answer == nullptr) return give_up_coordinator();
  keep_due(link::read_committed(*answer, names_.front()));
  next_group();
}

void AdminOffsetCommitter::take(const wire::DescribeShareGroupOffsetsResponse* answer) {
  if (answer == nullptr) return give_up_coordinator();
  keep_due(link::read_starts(*answer));
  next_group();
}

void AdminOffsetCommitter::give_up_coordinator() {
  fault_(channel_->fault());
  next_coordinator();
}

void AdminOffsetCommitter::keep_due(const link::Committed& here) {
  for (const auto& [group, error] : here.refused) {
    refused(group, error);
    groups_.erase(std::string(group));
  }
  std::map<std::tuple<std::string_view, std::string_view, int32_t>, const link::Committed::One*> committed;
  for (const auto& one : here.offsets) committed[{one.group, one.topic, one.partition}] = &one;
  for (auto& [group, offsets] : groups_) {
    std::erase_if(offsets, [&](const auto& offset) {
      const auto& [place, wanted] = offset;
      const auto at = committed.find({group, place.first, place.second});
      if (known_.is_due(wanted, at == committed.end() ? nullptr : at->second)) return false;
      known_.remember(wanted);
      return true;
    });
  }
  std::erase_if(groups_, [](const auto& group) { return group.second.empty(); });
}

void AdminOffsetCommitter::next_group() {
  if (groups_.empty()) return next_coordinator();
  pauses_ = 0;
  is_share_ ? alter_share_group() : commit_group();
}

void AdminOffsetCommitter::commit_group() {
  const auto& [group, offsets] = *groups_.begin();
  commit_request_ = {};
  commit_request_.group_id = group;
  commit_request_.unknown_tags.add(wire::kCopiedOffsetTag, {});
  for (const auto& [place, offset] : offsets) {
    auto& topics = commit_request_.topics;
    if (topics.empty() || topics.back().name != place.first) topics.emplace_back().name = place.first;
    auto& partition = topics.back().partitions.emplace_back();
    partition.partition_index = place.second;
    partition.committed_offset = offset.here();
    partition.committed_metadata = offset.least().metadata;
  }
  ask<wire::OffsetCommitResponse>(commit_request_);
}

void AdminOffsetCommitter::alter_share_group() {
  const auto& [group, offsets] = *groups_.begin();
  alter_request_ = {};
  alter_request_.group_id = group;
  for (const auto& [place, offset] : offsets) {
    auto& topics = alter_request_.topics;
    if (topics.empty() || topics.back().topic_name != place.first)
      topics.emplace_back().topic_name = place.first;
    topics.back().partitions.push_back({.partition_index = place.second, .start_offset = offset.here()});
  }
  ask<wire::AlterShareGroupOffsetsResponse>(alter_request_);
}

void AdminOffsetCommitter::take(const wire::OffsetCommitResponse* answer) {
  if (answer == nullptr) return give_up_coordinator();
  for (const auto& topic : answer->topics) {
    for (const auto& one : topic.partitions)
      take_outcome({std::string(topic.name), one.partition_index}, one.error_code);
  }
  end_group();
}

// The coordinator takes one change of a group at a time, and the leaders of its other partitions send theirs,
// too.
void AdminOffsetCommitter::take(const wire::AlterShareGroupOffsetsResponse* answer) {
  constexpr int kMostPauses = 20;
  constexpr std::chrono::milliseconds kPause{50};
  if (answer == nullptr) return give_up_coordinator();
  if (answer->error_code == ErrorCode::kCoordinatorLoadInProgress && ++pauses_ <= kMostPauses)
    return pause_.after(kPause, [this] { alter_share_group(); });
  if (answer->error_code != ErrorCode::kNone && answer->error_code != ErrorCode::kNonEmptyGroup)
    refused(groups_.begin()->first, answer->error_code);
  for (const auto& topic : answer->responses) {
    for (const auto& one : topic.partitions)
      take_outcome({std::string(topic.topic_name), one.partition_index}, one.error_code);
  }
  end_group();
}

void AdminOffsetCommitter::take_outcome(const Place& place, ErrorCode error) {
  const auto& [group, offsets] = *groups_.begin();
  const auto offset = offsets.find(place);
  if (offset == offsets.end()) return;
  if (error == ErrorCode::kNone) {
    known_.remember(offset->second);
    ++committed_;
  } else if (error != ErrorCode::kUnknownMemberId) {  // else the group has members here
    refused(group, error);
  }
}

void AdminOffsetCommitter::end_group() {
  groups_.erase(groups_.begin());
  next_group();
}

}  // namespace tributary::broker
