// OffsetFetch.
#include "offsets.h"
#include "tributary/wire/arena.h"
#include "tributary/wire/own_tags.h"

namespace tributary::group {

using wire::ErrorCode;

namespace {

constexpr int16_t kFetchByIdSince = 10;

using Answer = wire::OffsetFetchResponse::OffsetFetchResponsePartitions;

Answer no_offset(int32_t partition, ErrorCode error = ErrorCode::kNone) {
  Answer answer;
  answer.partition_index = partition;
  answer.committed_offset = -1;
  answer.error_code = error;
  return answer;
}

Answer committed(int32_t partition, const CommittedOffset& commit) {
  Answer answer;
  answer.partition_index = partition;
  answer.committed_offset = commit.offset;
  answer.committed_leader_epoch = raw(commit.leader_epoch);
  answer.metadata = commit.metadata;
  return answer;
}

// Returns whether the offset belongs to a deleted topic of the same name.
bool of_another_topic(const CommittedOffset& commit, const Uuid& asked) {
  return !asked.is_zero() && !commit.topic_id.is_zero() && commit.topic_id != asked;
}

// A response that owns its texts, so that it can be sent later.
struct HeldAnswer {
  wire::Arena texts;
  FetchedOffsets answer;

  explicit HeldAnswer(FetchedOffsets&& from) : answer(std::move(from)) {
    for (auto& topic : answer.topics) {
      topic.name = texts.keep(std::string(topic.name));
      for (auto& partition : topic.partitions)
        partition.metadata = texts.keep(std::string(*partition.metadata));
    }
  }
};

}  // namespace

bool Offsets::fence_fetch(const RequestInfo& info, const FetchedGroup& request,
                          const Reply<FetchedOffsets>& reply) const {
  const Group* group = groups_.find(request.group_id);
  if (group == nullptr || !group->modern || group->type() == GroupType::kShare) return false;
  const ErrorCode error = group->modern->check_fetch(request.member_id, request.member_epoch);
  if (error != ErrorCode::kNone) reply(refuse_fetch(info, request, error));
  return error != ErrorCode::kNone;
}

void Offsets::fetch(Group& group, const RequestInfo& info, const FetchedGroup& request,
                    Reply<FetchedOffsets> reply) {
  if (group.appends_under_way > 0) return fetch_visible(info, request, std::move(reply));
  if (fence_fetch(info, request, reply)) return;
  reply(find(group.offsets, nullptr, info, request));
}

// Returns only visible offsets. The view has exactly these, and not the ones that are being written.
void Offsets::fetch_visible(const RequestInfo& info, const FetchedGroup& request,
                            Reply<FetchedOffsets> reply) {
  if (fence_fetch(info, request, reply)) return;
  groups_.read_visible(request.group_id, [this, version = info.version, request, reply = std::move(reply)](
                                             ErrorCode error, const StoredGroup& stored) {
    const RequestInfo asked{.version = version, .client_id = {}, .client_host = {}};
    reply(error == ErrorCode::kNone ? find(stored.offsets, nullptr, asked, request)
                                    : refuse_fetch(asked, request, error));
  });
}

// Waits until all writes are visible, so that no client acts on an offset whose write may still fail.
void Offsets::fetch_stable(Group& group, const RequestInfo& info, const FetchedGroup& request,
                           Reply<FetchedOffsets> reply) {
  if (fence_fetch(info, request, reply)) return;
  FetchedOffsets found = find(group.offsets, &group, info, request);
  if (group.appends_under_way == 0) return reply(found);
  const auto held = std::make_shared<HeldAnswer>(std::move(found));
  groups_.when_visible(
      group, [&group, held, version = info.version, request, reply = std::move(reply)](ErrorCode error) {
        // If the group is not ready, an earlier batch has failed.
        if (error == ErrorCode::kNone && group.ready()) return reply(held->answer);
        const bool gone = append_error_for_client(error) == ErrorCode::kNotCoordinator;
        // The offsets are being loaded again. Clients retry after this error.
        const auto retry = gone ? ErrorCode::kNotCoordinator : ErrorCode::kCoordinatorLoadInProgress;
        reply(refuse_fetch({.version = version, .client_id = {}, .client_host = {}}, request, retry));
      });
}

FetchedOffsets Offsets::find(const OffsetMap& offsets, const Group* stable, const RequestInfo& info,
                             const FetchedGroup& request) const {
  return request.topics ? look_up(offsets, stable, info, request)
                        : look_up_all(offsets, stable, info, request);
}

FetchedOffsets Offsets::look_up(const OffsetMap& offsets, const Group* stable, const RequestInfo& info,
                                const FetchedGroup& request) const {
  FetchedOffsets response;
  response.group_id = request.group_id;
  response.topics.reserve(request.topics->size());
  for (const auto& topic : *request.topics) {
    const bool nameless = info.version >= kFetchByIdSince && topic.name.empty();
    auto& out = response.topics.emplace_back();
    out.name = topic.name;
    out.topic_id = topic.topic_id;
    out.partitions.reserve(topic.partition_indexes.size());
    for (const int32_t index : topic.partition_indexes) {
      const TopicPartitionView key{topic.name, index};
      const auto found = offsets.find(key);
      if (nameless) {
        out.partitions.push_back(no_offset(index, ErrorCode::kUnknownTopicId));
      } else if (stable != nullptr && stable->has_open_transaction(key)) {
        out.partitions.push_back(no_offset(index, ErrorCode::kUnstableOffsetCommit));
      } else if (found == offsets.end() || of_another_topic(found->second, topic.topic_id)) {
        out.partitions.push_back(no_offset(index));
      } else {
        out.partitions.push_back(committed(index, found->second));
      }
    }
  }
  return response;
}

FetchedOffsets Offsets::look_up_all(const OffsetMap& offsets, const Group* stable, const RequestInfo& info,
                                    const FetchedGroup& request) const {
  FetchedOffsets response;
  response.group_id = request.group_id;
  const bool tells_origin = wire::find_own_tag(request.unknown_tags, wire::kCopiedOffsetTag).has_value();
  for (auto at = offsets.begin(); at != offsets.end();) {
    const std::string& topic = at->first.topic;
    wire::OffsetFetchResponse::OffsetFetchResponseTopics out;
    out.name = topic;
    if (info.version >= kFetchByIdSince) out.topic_id = groups_.environment().topic_id(topic);
    for (; at != offsets.end() && at->first.topic == topic; ++at) {
      const auto& [key, commit] = *at;
      const bool unstable = stable != nullptr && stable->has_open_transaction({topic, key.partition});
      out.partitions.push_back(unstable ? no_offset(key.partition, ErrorCode::kUnstableOffsetCommit)
                                        : committed(key.partition, commit));
      if (!tells_origin) continue;
      wire::UnknownTags& tags = out.partitions.back().unknown_tags;
      if (commit.is_copied) tags.add(wire::kCopiedOffsetTag, {});
      if (commit.commit_timestamp <= groups_.environment().failed_back_ms(topic))
        tags.add(wire::kBeforeFailbackTag, {});
    }
    // A deleted topic has no id, so a response that names topics by id leaves it out.
    const bool nameable = info.version < kFetchByIdSince || !out.topic_id.is_zero();
    if (nameable) response.topics.push_back(std::move(out));
  }
  return response;
}

}  // namespace tributary::group
