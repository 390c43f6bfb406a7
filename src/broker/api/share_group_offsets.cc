// Describe-, Alter- and DeleteShareGroupOffsets.
#include "api/group_response_collector.h"
#include "api/modern_groups.h"
#include "share_state/shard_share_states.h"

namespace tributary::broker {
namespace {

using group::DescribedShareOffsets;
using wire::ErrorCode;
using DescribedShareOffset =
    wire::DescribeShareGroupOffsetsResponse::DescribeShareGroupOffsetsResponsePartition;

// Fills in the offsets and lags of the partitions that a response names, and sends it. On the request's
// shard.
class ShareOffsetsReading : public std::enable_shared_from_this<ShareOffsetsReading> {
 public:
  explicit ShareOffsetsReading(RequestPtr request) : request_(std::move(request)) {}

  // The views in `groups` are valid during the call. Topics without an id are unknown or denied.
  void run(std::vector<DescribedShareOffsets> groups) {
    const Access access = request_->access();
    response_.groups = std::move(groups);
    for (DescribedShareOffsets& group : response_.groups) {
      group.group_id = request_->arena().keep(std::string(group.group_id));
      std::erase_if(group.topics, [&](const auto& topic) {
        return !topic.topic_id.is_zero() &&
               !access.allows(AclOperation::kDescribe, AclResource::topic(topic.topic_name));
      });
      for (auto& topic : group.topics) {
        topic.topic_name = request_->arena().keep(std::string(topic.topic_name));
        for (auto& answer : topic.partitions) read(group.group_id, topic.topic_id, answer);
      }
    }
    one_done();
  }

 private:
  void read(std::string_view group, const Uuid& topic, DescribedShareOffset& answer) {
    answer.start_offset = share::kUndecided;
    if (group.empty() || topic.is_zero() ||
        shard_.locate(topic, answer.partition_index).error == ErrorCode::kUnknownTopicOrPartition)
      return;
    left_.add();
    shard_.share_states().send({share::Verb::kSummarize, {std::string(group), topic, answer.partition_index}},
                               [self = shared_from_this(), topic, &answer](share::Outcome outcome) {
                                 self->take(topic, std::move(outcome), answer);
                                 self->one_done();
                               });
  }

  void take(const Uuid& topic, share::Outcome outcome, DescribedShareOffset& answer) {
    constexpr int16_t kFirstWithLag = 1;
    if (outcome.error != ErrorCode::kNone) {
      answer.error_code =
          share::is_retriable(outcome.error) ? ErrorCode::kCoordinatorNotAvailable : outcome.error;
      if (!outcome.message.empty()) answer.error_message = request_->arena().keep(std::move(outcome.message));
      return;
    }
    const share::State& state = outcome.state;
    answer.start_offset = state.start;
    answer.leader_epoch = state.leader_epoch;
    if (request_->version() < kFirstWithLag || state.start < 0 || state.finished < 0) return;
    left_.add();
    shard_.groups().end_offsets().ask(
        topic, answer.partition_index,
        [self = shared_from_this(), &answer, finished = state.finished](ErrorCode error, Offset end) {
          answer.error_code = error;
          if (error == ErrorCode::kNone) answer.lag = end - answer.start_offset - finished;
          self->one_done();
        });
  }

  void one_done() {
    if (left_.finish_one()) request_->respond(response_);
  }

  const RequestPtr request_;
  Shard& shard_ = request_->shard();
  wire::DescribeShareGroupOffsetsResponse response_;
  Countdown left_{1};  // questions, and run() itself
};

template <typename AskedGroup>
DescribedShareOffsets named_share_partitions(Request& request, const AskedGroup& asked) {
  DescribedShareOffsets group{.group_id = asked.group_id};
  for (const auto& topic : *asked.topics) {
    const bool is_allowed = request.authorize(AclOperation::kDescribe, AclResource::topic(topic.topic_name));
    const auto found = is_allowed ? request.shard().image()->find_topic(topic.topic_name) : nullptr;
    group.topics.push_back({.topic_name = topic.topic_name, .topic_id = found ? found->id : Uuid{}});
    for (const int32_t index : topic.partitions) {
      group.topics.back().partitions.push_back(
          {.partition_index = index,
           .error_code = is_allowed ? ErrorCode::kNone : ErrorCode::kTopicAuthorizationFailed});
    }
  }
  return group;
}

// The coordinator gets the topics that the client may read. `deny` answers for one of the others.
template <typename Response, auto kChange, typename Message, typename Deny>
void change_share_offsets(RequestPtr request, Message& message, AclOperation on_group, Deny deny) {
  Shard& home = request->shard();
  if (const std::string why = why_protocol_is_off(home, group::GroupType::kShare); !why.empty())
    return request->refuse(ErrorCode::kUnsupportedVersion, why);
  const std::string_view id = message.group_id;
  if (!request->authorize(on_group, AclResource::group(id)))
    return request->refuse(ErrorCode::kGroupAuthorizationFailed);
  Response denied;
  std::erase_if(message.topics, [&](const auto& topic) {
    if (request->authorize(AclOperation::kRead, AclResource::topic(topic.topic_name))) return false;
    denied.responses.push_back({.topic_name = topic.topic_name});
    deny(topic, denied.responses.back());
    return true;
  });
  at_coordinator(home, id,
                 [request = std::move(request), message = std::move(message), denied = std::move(denied)](
                     Shard& there, group::Coordinator* coordinator, ErrorCode error) {
                   if (coordinator == nullptr)
                     return answer_from(there, request, Response{.error_code = error});
                   (coordinator->*kChange)(
                       info_of(*request), message, [request, &there, denied](Response response) {
                         auto& topics = response.responses;
                         if (response.error_code == ErrorCode::kNone)
                           topics.insert(topics.begin(), denied.responses.begin(), denied.responses.end());
                         answer_from(there, request, response);
                       });
                 });
}

}  // namespace

// As in Kafka, any broker answers for partitions that the request names.
void describe_share_group_offsets(RequestPtr taken, const wire::DescribeShareGroupOffsetsRequest& message) {
  const RequestPtr request = std::move(taken);
  Shard& home = request->shard();
  if (const std::string why = why_protocol_is_off(home, group::GroupType::kShare); !why.empty())
    return request->refuse(ErrorCode::kUnsupportedVersion, why);
  const auto gather = std::make_shared<GroupResponseCollector<DescribedShareOffsets>>(
      request, message.groups.size(), [request](Request&, std::vector<DescribedShareOffsets> groups) {
        std::make_shared<ShareOffsetsReading>(request)->run(std::move(groups));
      });
  for (size_t i = 0; i < message.groups.size(); ++i) {
    const std::string_view id = message.groups[i].group_id;
    if (!request->authorize(AclOperation::kDescribe, AclResource::group(id))) {
      gather->put(home, i, {.group_id = id, .error_code = ErrorCode::kGroupAuthorizationFailed});
    } else if (message.groups[i].topics) {
      gather->put(home, i, named_share_partitions(*request, message.groups[i]));
    } else {
      at_coordinator(
          home, id, [gather, i, id](Shard& there, group::Coordinator* coordinator, ErrorCode error) {
            if (coordinator == nullptr) return gather->put(there, i, {.group_id = id, .error_code = error});
            coordinator->list_share_partitions(
                info_of(*gather->request()), id,
                [gather, i, &there](const DescribedShareOffsets& group) { gather->put(there, i, group); });
          });
    }
  }
  gather->all_asked();
}

void alter_share_group_offsets(RequestPtr request, wire::AlterShareGroupOffsetsRequest& message) {
  change_share_offsets<wire::AlterShareGroupOffsetsResponse, &group::Coordinator::alter_share_offsets>(
      std::move(request), message, AclOperation::kRead, [](const auto& topic, auto& answer) {
        for (const auto& asked : topic.partitions)
          answer.partitions.push_back({asked.partition_index, ErrorCode::kTopicAuthorizationFailed});
      });
}

void delete_share_group_offsets(RequestPtr request, wire::DeleteShareGroupOffsetsRequest& message) {
  change_share_offsets<wire::DeleteShareGroupOffsetsResponse, &group::Coordinator::delete_share_offsets>(
      std::move(request), message, AclOperation::kDelete,
      [](const auto&, auto& answer) { answer.error_code = ErrorCode::kTopicAuthorizationFailed; });
}

}  // namespace tributary::broker
