#include "shares/share_fetch.h"

#include "replication/leader_hints.h"
#include "shares/shard_shares.h"
#include "shares/share_operation.h"
#include "tributary/control/supported_features.h"

namespace tributary::broker {
namespace {

using ShareItem = ShareOperation::Item;
using ShareItems = std::map<share::PartitionId, ShareItem>;

constexpr int16_t kRenewalsSince = 2;
constexpr int8_t kRecordLimitMode = 1;

template <typename Message>
share::Refusal check_share_request(const Request& request, const Message& message) {
  constexpr size_t kLongestMemberId = 36;
  if (control::level_of(*request.shard().image(), control::kShareVersionFeature) == 0)
    return {wire::ErrorCode::kUnsupportedVersion,
            "Share groups are disabled, because the cluster has share.version=0. Run `tributary feature "
            "upgrade`."};
  if (message.group_id.value_or("").empty())
    return {wire::ErrorCode::kInvalidRequest, "The group id is empty."};
  if (!request.authorize(AclOperation::kRead, AclResource::group(*message.group_id)))
    return {wire::ErrorCode::kGroupAuthorizationFailed};
  const size_t length = message.member_id.value_or("").size();
  if (length == 0 || length > kLongestMemberId)
    return {wire::ErrorCode::kInvalidRequest, "The member id must have 1 to 36 characters."};
  return {};
}

// Neighbours of the same type become one. Returns what is wrong with the batches, if anything.
template <typename AckBatch>
std::string_view add_acks(const std::vector<AckBatch>& batches, share::AckType highest,
                          std::vector<share::Ack>& acks) {
  for (const AckBatch& batch : batches) {
    const std::vector<int8_t>& types = batch.acknowledge_types;
    const Offset after = acks.empty() ? -1 : acks.back().last;
    if (batch.first_offset <= after || batch.last_offset < batch.first_offset ||
        batch.last_offset == INT64_MAX)
      return "Acknowledged offsets must be in ascending order.";
    if (types.size() != 1 && std::ssize(types) != batch.last_offset - batch.first_offset + 1)
      return "Acknowledgements need one type, or one for each offset.";
    for (Offset offset = batch.first_offset; const int8_t number : types) {
      const share::Ack ack{offset, types.size() == 1 ? batch.last_offset : offset, share::AckType{number}};
      if (ack.type < share::AckType::kGap || ack.type > highest)
        return "The type of an acknowledgement is unknown, or is a renewal without IsRenewAck.";
      if (acks.empty() || acks.back().type != ack.type || acks.back().last + 1 != ack.first)
        acks.push_back(ack);
      acks.back().last = ack.last;
      ++offset;
    }
  }
  return {};
}

template <typename Message>
ShareItems named_items(Request& request, const Message& message) {
  const bool renews = request.version() >= kRenewalsSince && message.is_renew_ack;
  const bool may_renew = !renews || request.shard().shares().settings(*message.group_id).may_renew;
  ShareItems items;
  for (const auto& topic : message.topics) {
    for (const auto& partition : topic.partitions) {
      const share::PartitionId id{topic.topic_id, partition.partition_index};
      ShareItem& item = items.try_emplace(id, ShareItem{id, true}).first->second;
      const std::string_view fault =
          add_acks(partition.acknowledgement_batches,
                   renews ? share::AckType::kRenew : share::AckType::kReject, item.acks);
      if (!fault.empty()) item.ack_refusal = {wire::ErrorCode::kInvalidRequest, fault};
      if (!may_renew && std::ranges::count(item.acks, share::AckType::kRenew, &share::Ack::type) > 0)
        item.ack_refusal = {wire::ErrorCode::kInvalidRecordState,
                            "The group has share.renew.acknowledge.enable=false."};
    }
  }
  return items;
}

void refuse_unreadable(const Request& request, ShareItem& item) {
  const Access access = request.access();
  const control::TopicPtr topic = request.shard().image()->find_topic(item.id.topic);
  wire::ErrorCode error =
      topic ? access.topic_error(AclOperation::kRead, topic->name) : wire::ErrorCode::kUnknownTopicId;
  if (error == wire::ErrorCode::kNone &&
      (item.id.index < 0 || item.id.index >= std::ssize(topic->partitions)))
    error = wire::ErrorCode::kUnknownTopicOrPartition;
  if (error != wire::ErrorCode::kNone && !item.acks.empty()) item.ack_refusal = {error};
  if (error != wire::ErrorCode::kNone && std::exchange(item.fetches, false)) item.taken.error = error;
  if (item.ack_refusal.code != wire::ErrorCode::kNone) item.acks.clear();
}

// Moves the session on, and ties it to this connection.
tl::expected<share::SessionState, share::Refusal> step_session(Request& request, share::Sessions::Step step) {
  Shard& home = request.shard();
  net::Connection& connection = request.connection();
  step.connection = &connection;
  auto stepped = home.shares().service().step(step);
  if (!stepped) return tl::unexpected(stepped.error());
  if (stepped->replaced) home.shares().release_all(*stepped->replaced);
  if (!connection.after_close) {
    connection.after_close = [&home, &connection] {
      for (const share::SessionState& ended : home.shares().service().close_all_of(&connection))
        home.shares().release_all(ended);
    };
  }
  return std::move(stepped->now);
}

void run_share_operation(RequestPtr request, const share::SessionState& state, ShareItems items,
                         int32_t epoch, ShareOperation::Limits limits, ShareOperation::Respond respond) {
  const bool fetches = limits.wish.records > 0 && epoch != share::kClosingEpoch;
  if (fetches || epoch == share::kClosingEpoch) {
    for (const share::PartitionId& id : state.partitions)
      items.try_emplace(id, ShareItem{id}).first->second.fetches = fetches;
  }
  std::vector<ShareItem> all;
  all.reserve(items.size());
  for (auto& [id, item] : items) refuse_unreadable(*request, all.emplace_back(std::move(item)));
  if (!fetches || state.partitions.empty()) limits.wait = {};
  limits.wish.holder = state.session->holder;
  std::make_shared<ShareOperation>(std::move(request), state.session, std::move(all), limits, respond)
      ->start();
}

// Adds a partition to a response, with the new leader if `error` calls for it.
template <typename Response>
auto& add_share_answer(Request& request, Response& response, const ShareItem& item, wire::ErrorCode error) {
  if (response.responses.empty() || response.responses.back().topic_id != item.id.topic)
    response.responses.emplace_back().topic_id = item.id.topic;
  auto& answer = response.responses.back().partitions.emplace_back();
  answer.partition_index = item.id.index;
  if (error != wire::ErrorCode::kNone) request.count_error();
  if (!wants_hint(error)) return answer;
  answer.current_leader.leader_id = answer.current_leader.leader_epoch = -1;
  const control::Image& image = *request.shard().image();
  if (can_give_hints(request.shard()))
    add_leader_hint(response, answer, image, image.find_topic(item.id.topic), item.id.index,
                    request.connection().listener().name);
  return answer;
}

std::optional<std::string_view> message_of(const share::Refusal& refusal) {
  return refusal.message.empty() ? std::nullopt : std::optional(refusal.message);
}

void respond_to_share_fetch(Request& request, const share::Session& session,
                            std::span<const ShareItem> items) {
  struct Held {
    std::vector<net::BufferPtr> buffers;
    net::MemoryShare memory;
  };
  const auto held = std::make_shared<Held>();
  size_t sent = 0, kept = 0;
  wire::ShareFetchResponse response{.acquisition_lock_timeout_ms =
                                        request.shard().shares().settings(session.group).lock_ms};
  for (const ShareItem& item : items) {
    const SharePartition::Taken& taken = item.taken;
    if (!item.is_named && taken.error == wire::ErrorCode::kNone && taken.acquired.empty()) continue;
    auto& answer = add_share_answer(
        request, response, item, taken.error != wire::ErrorCode::kNone ? taken.error : item.ack_refusal.code);
    answer.error_code = taken.error;
    answer.acknowledge_error_code =
        static_cast<decltype(answer.acknowledge_error_code)>(item.ack_refusal.code);
    answer.acknowledge_error_message = message_of(item.ack_refusal);
    answer.records = taken.records;
    for (const share::Acquired& some : taken.acquired)
      answer.acquired_records.push_back({some.first, some.last, some.deliveries});
    if (!taken.buffer) continue;
    held->buffers.push_back(taken.buffer);
    sent += taken.records.size();
    kept += taken.buffer->size();
  }
  auto& budget = request.node().network.response_memory;
  budget.take_anyway(kept);
  held->memory = net::MemoryShare(budget, kept);
  request.quota().charge_next_fetch(sent);
  request.respond(response, {held});
}

void respond_to_share_acknowledge(Request& request, const share::Session& session,
                                  std::span<const ShareItem> items) {
  wire::ShareAcknowledgeResponse response{.acquisition_lock_timeout_ms =
                                              request.shard().shares().settings(session.group).lock_ms};
  for (const ShareItem& item : items) {
    if (!item.is_named) continue;
    auto& answer = add_share_answer(request, response, item, item.ack_refusal.code);
    answer.error_code = item.ack_refusal.code;
    answer.error_message = message_of(item.ack_refusal);
  }
  request.respond(response);
}

share::Refusal check_share_fetch(const wire::ShareFetchRequest& message, const ShareItems& items) {
  const auto has_acks = [](const auto& one) {
    return !one.second.acks.empty() || one.second.ack_refusal.code != wire::ErrorCode::kNone;
  };
  if (message.share_session_epoch == share::kOpeningEpoch && std::ranges::any_of(items, has_acks))
    return {wire::ErrorCode::kInvalidRequest,
            "The first request of a share session cannot acknowledge records."};
  if (message.is_renew_ack &&
      (message.max_bytes | message.min_bytes | message.max_records | message.max_wait_ms) != 0)
    return {wire::ErrorCode::kInvalidRequest,
            "With IsRenewAck, the limits of bytes, records and time must be 0."};
  return {};
}

// A client would ask again at once.
void refuse_after_wait(const RequestPtr& request, const share::Refusal& refusal,
                       std::chrono::milliseconds wait) {
  const auto timer = std::make_shared<net::TimerQueue::Handle>();
  *timer = request->shard().timers().after(
      wait, [request, refusal, timer] { request->refuse(refusal.code, refusal.message); });
}

// A member above its quota gets no records, and short pauses. It must be able to acknowledge the records that
// it holds before their locks end.
ShareOperation::Limits limits_of(Request& request, const wire::ShareFetchRequest& message) {
  constexpr int64_t kLongestPauseMs = 1000, kPausesPerLock = 10;
  if (request.quota().applies() && message.max_records > 0) {
    const int64_t lock_ms = request.shard().shares().settings(*message.group_id).lock_ms;
    if (request.quota().pause_for_debt(std::clamp<int64_t>(lock_ms / kPausesPerLock, 1, kLongestPauseMs)))
      return {};
  }
  const size_t most_bytes =
      std::min({static_cast<size_t>(std::max(message.max_bytes, 0)), request.quota().largest_fetch(),
                request.node().network.limits.fetch_max_bytes});
  return {{{}, message.max_records, message.batch_size, message.share_acquire_mode == kRecordLimitMode},
          std::min(static_cast<size_t>(std::max(message.min_bytes, 0)), most_bytes),
          most_bytes,
          std::chrono::milliseconds(message.max_wait_ms)};
}

}  // namespace

void share_fetch(RequestPtr request, const wire::ShareFetchRequest& message) {
  share::Refusal refusal = check_share_request(*request, message);
  if (refusal.code != wire::ErrorCode::kNone) return request->refuse(refusal.code, refusal.message);
  ShareItems items = named_items(*request, message);
  refusal = check_share_fetch(message, items);
  if (refusal.code != wire::ErrorCode::kNone) return request->refuse(refusal.code, refusal.message);

  share::Sessions::Step step{*message.group_id, *message.member_id, message.share_session_epoch};
  for (const auto& topic : message.forgotten_topics_data) {
    for (const int32_t index : topic.partitions) {
      const share::PartitionId id{topic.topic_id, index};
      items.try_emplace(id, ShareItem{id}).first->second.is_forgotten = true;
    }
  }
  for (const auto& [id, item] : items) (item.is_forgotten ? step.forgotten : step.added).push_back(id);
  step.exists = [&image = *request->shard().image()](const share::PartitionId& id) {
    const control::TopicPtr topic = image.find_topic(id.topic);
    return topic && id.index >= 0 && id.index < std::ssize(topic->partitions);
  };
  const ShareOperation::Limits limits = limits_of(*request, message);
  const auto state = step_session(*request, std::move(step));
  if (!state) {
    const bool is_full = state.error().code == wire::ErrorCode::kShareSessionLimitReached;
    return is_full ? refuse_after_wait(request, state.error(), limits.wait)
                   : request->refuse(state.error().code, state.error().message);
  }
  run_share_operation(std::move(request), *state, std::move(items), message.share_session_epoch, limits,
                      respond_to_share_fetch);
}

void share_acknowledge(RequestPtr request, const wire::ShareAcknowledgeRequest& message) {
  const share::Refusal refusal = check_share_request(*request, message);
  if (refusal.code != wire::ErrorCode::kNone) return request->refuse(refusal.code, refusal.message);
  if (message.share_session_epoch == share::kOpeningEpoch)
    return request->refuse(wire::ErrorCode::kInvalidShareSessionEpoch,
                           "Only ShareFetch opens a share session.");
  const auto state =
      step_session(*request, {*message.group_id, *message.member_id, message.share_session_epoch});
  if (!state) return request->refuse(state.error().code, state.error().message);
  ShareItems items = named_items(*request, message);
  run_share_operation(std::move(request), *state, std::move(items), message.share_session_epoch, {},
                      respond_to_share_acknowledge);
}

}  // namespace tributary::broker
