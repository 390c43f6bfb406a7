// InitializeShareGroupState, ReadShareGroupState, WriteShareGroupState, DeleteShareGroupState and
// ReadShareGroupStateSummary. Other brokers ask this one's share coordinators (KIP-932).
#include "share_state/state_handlers.h"

#include <forward_list>

#include "share_state/shard_share_states.h"
#include "tributary/base/countdown.h"

namespace tributary::broker {

// A response while the coordinators answer. Its partitions keep their addresses.
template <typename Response>
struct StateResponse {
  explicit StateResponse(RequestPtr asked) : request(std::move(asked)) {}

  template <typename Item>
  void take(Item& item, share::Outcome outcome) {
    item.error_code = outcome.error;
    if (outcome.error == wire::ErrorCode::kNone) put_share_state(outcome.state, item);
    if (!outcome.message.empty()) item.error_message = messages.emplace_front(std::move(outcome.message));
    finish_one();
  }
  void finish_one() {
    if (left.finish_one()) request->respond(response);
  }

  RequestPtr request;
  Response response;
  std::forward_list<std::string> messages;
  Countdown left{1};  // the handler itself
};

template <share::Verb kVerb>
void serve_share_state(RequestPtr request, const typename StateApi<kVerb>::Request& message) {
  request->quota().exempt();  // a pause would hold up the clients of all groups
  ShardShareStates& states = request->shard().share_states();
  const auto answer = std::make_shared<StateResponse<typename StateApi<kVerb>::Response>>(std::move(request));
  const auto is_empty = [](const auto& topic) { return topic.partitions.empty(); };
  if (message.group_id.empty() || std::ranges::any_of(message.topics, is_empty)) return answer->finish_one();
  answer->response.results.reserve(message.topics.size());
  for (const auto& topic : message.topics) {
    auto& result = answer->response.results.emplace_back();
    result.topic_id = topic.topic_id;
    result.partitions.reserve(topic.partitions.size());
    for (const auto& asked : topic.partitions) {
      auto& item = result.partitions.emplace_back();
      item.partition = asked.partition;
      answer->left.add();
      states.ask_here(
          {kVerb, {std::string(message.group_id), topic.topic_id, asked.partition}, share_state_of(asked)},
          [answer, &item](share::Outcome outcome) { answer->take(item, std::move(outcome)); });
    }
  }
  answer->finish_one();
}

#define TRIBUTARY_SERVE(verb) \
  template void serve_share_state<share::Verb::verb>(RequestPtr, const StateApi<share::Verb::verb>::Request&)
TRIBUTARY_SERVE(kInitialize);
TRIBUTARY_SERVE(kRead);
TRIBUTARY_SERVE(kWrite);
TRIBUTARY_SERVE(kDelete);
TRIBUTARY_SERVE(kSummarize);
#undef TRIBUTARY_SERVE

}  // namespace tributary::broker
