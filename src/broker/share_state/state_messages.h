// The five APIs of the share coordinator. They have one form: a group, topics, partitions, and for each
// partition some fields of a share::State. Pure functions.
#pragma once
#include "tributary/share/coordinator_state.h"
#include "tributary/wire/messages/delete_share_group_state.h"
#include "tributary/wire/messages/initialize_share_group_state.h"
#include "tributary/wire/messages/read_share_group_state.h"
#include "tributary/wire/messages/read_share_group_state_summary.h"
#include "tributary/wire/messages/write_share_group_state.h"

namespace tributary::broker {

template <typename Question, typename Answer>
struct StateMessages {
  using Request = Question;
  using Response = Answer;
};

template <share::Verb>
struct StateApi;
template <>
struct StateApi<share::Verb::kInitialize>
    : StateMessages<wire::InitializeShareGroupStateRequest, wire::InitializeShareGroupStateResponse> {};
template <>
struct StateApi<share::Verb::kRead>
    : StateMessages<wire::ReadShareGroupStateRequest, wire::ReadShareGroupStateResponse> {};
template <>
struct StateApi<share::Verb::kWrite>
    : StateMessages<wire::WriteShareGroupStateRequest, wire::WriteShareGroupStateResponse> {};
template <>
struct StateApi<share::Verb::kDelete>
    : StateMessages<wire::DeleteShareGroupStateRequest, wire::DeleteShareGroupStateResponse> {};
template <>
struct StateApi<share::Verb::kSummarize>
    : StateMessages<wire::ReadShareGroupStateSummaryRequest, wire::ReadShareGroupStateSummaryResponse> {};

// Calls `visit(StateApi<verb>{})`.
template <typename Visit>
auto visit_state_api(share::Verb verb, Visit visit) {
  using enum share::Verb;
  if (verb == kInitialize) return visit(StateApi<kInitialize>{});
  if (verb == kRead) return visit(StateApi<kRead>{});
  if (verb == kWrite) return visit(StateApi<kWrite>{});
  if (verb == kDelete) return visit(StateApi<kDelete>{});
  return visit(StateApi<kSummarize>{});
}

// Both are for a partition of a request or of a response, and copy the fields that it has.
template <typename Item>
void put_share_state(const share::State& state, Item& item) {
  if constexpr (requires { item.state_epoch; }) item.state_epoch = state.state_epoch;
  if constexpr (requires { item.leader_epoch; }) item.leader_epoch = state.leader_epoch;
  if constexpr (requires { item.start_offset; }) item.start_offset = state.start;
  if constexpr (requires { item.delivery_complete_count; }) item.delivery_complete_count = state.finished;
  if constexpr (requires { item.state_batches; }) share::to_wire_batches(state.batches, item.state_batches);
}
template <typename Item>
share::State share_state_of(const Item& item) {
  share::State state;
  if constexpr (requires { item.state_epoch; }) state.state_epoch = item.state_epoch;
  if constexpr (requires { item.leader_epoch; }) state.leader_epoch = item.leader_epoch;
  if constexpr (requires { item.start_offset; }) state.start = item.start_offset;
  if constexpr (requires { item.delivery_complete_count; }) state.finished = item.delivery_complete_count;
  if constexpr (requires { item.state_batches; })
    state.batches = share::from_wire_batches(item.state_batches);
  return state;
}

}  // namespace tributary::broker
