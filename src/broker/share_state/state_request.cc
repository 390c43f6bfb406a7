#include "share_state/state_request.h"

#include "share_state/state_messages.h"
#include "tributary/base/assert.h"
#include "tributary/net/peer_frame.h"

namespace tributary::broker {

// A request names one group, and waits for the coordinator's replicas. So busy groups need more connections
// than transactions do, and their commands must find the waiting request of their own group.
BatchSender::Protocol StateRequest::protocol_of(share::Verb verb, std::chrono::milliseconds write_timeout) {
  constexpr int64_t kLoadAndWayMs = 2'000;
  return visit_state_api(verb, [&]<typename Api>(Api) {
    return BatchSender::Protocol{.key = Api::Request::kKey,
                                 .min_version = Api::Request::kMinVersion,
                                 .max_version = Api::Request::kMaxVersion,
                                 .timeout_ms = write_timeout.count() + kLoadAndWayMs,
                                 .client_id = "broker-share-state",
                                 .connections = 8,
                                 .open_requests = 128};
  });
}

bool StateRequest::add(const share::Command& command, share::Done& done) {
  constexpr size_t kMostItems = 1'000;
  if (items_.empty()) {
    verb_ = command.verb;
    group_ = command.key.group;
  }
  TRIBUTARY_ASSERT(command.verb == verb_);
  if (command.key.group != group_ || items_.size() >= kMostItems) return false;
  const auto [at, is_first] = items_.try_emplace({command.key.topic, command.key.partition});
  if (is_first) {
    at->second.state = command.state;
  } else if (!join(at->second, command.state)) {
    return false;
  }
  at->second.waiting.push_back(std::move(done));
  return true;
}

bool StateRequest::join(Item& item, const share::State& state) const {
  if (verb_ != share::Verb::kWrite) return item.state == state;
  if (item.state.state_epoch != state.state_epoch || item.state.leader_epoch != state.leader_epoch)
    return false;
  share::add_write(item.state, state);
  return true;
}

void StateRequest::run_here(Shard&) { TRIBUTARY_ASSERT(false, "this broker's coordinators need no request"); }

void StateRequest::encode(wire::Writer& out, int16_t version) const {
  visit_state_api(verb_, [&]<typename Api>(Api) {
    typename Api::Request request{.group_id = group_};
    for (const auto& [place, item] : items_) {
      if (request.topics.empty() || request.topics.back().topic_id != place.first)
        request.topics.emplace_back().topic_id = place.first;
      auto& asked = request.topics.back().partitions.emplace_back();
      asked.partition = place.second;
      put_share_state(item.state, asked);
    }
    request.encode(out, version);
  });
}

Status StateRequest::take(Result<ByteView>& response, int16_t version, int32_t correlation) {
  return visit_state_api(verb_, [&]<typename Api>(Api) -> Status {
    typename Api::Response decoded;
    TRIBUTARY_TRY(net::decode_answer(response, decoded, version, correlation));
    for (const auto& topic : decoded.results) {
      for (const auto& one : topic.partitions) {
        answer(topic.topic_id, one.partition,
               one.error_code == wire::ErrorCode::kNone
                   ? share::Outcome{.state = share_state_of(one)}
                   : share::Outcome{one.error_code, std::string(one.error_message.value_or(""))});
      }
    }
    return {};
  });
}

void StateRequest::answer(const Uuid& topic, int32_t partition, share::Outcome outcome) {
  const auto item = items_.extract({topic, partition});
  if (!item) return;
  // Callers rely on the order of the batches, whatever the other broker has sent.
  share::combine_batches(outcome.state, std::exchange(outcome.state.batches, {}));
  for (const share::Done& done : item.mapped().waiting) done(outcome);
}

void StateRequest::fail(wire::ErrorCode error) {
  for (const auto& [place, item] : std::exchange(items_, {})) {
    for (const share::Done& done : item.waiting)
      done({error, "The share coordinator's broker is unresponsive."});
  }
}

}  // namespace tributary::broker
