// WriteTxnMarkers. A transaction coordinator on any broker ends a transaction in partitions that this broker
// leads (KIP-98). In __consumer_offsets, the group coordinator does this.
#include <map>

#include "api/transaction_handlers.h"
#include "transactions/markers.h"
#include "tributary/base/countdown.h"

namespace tributary::broker {
namespace {

using wire::ErrorCode;
using MarkersResponse = wire::WriteTxnMarkersResponse;

struct MarkerOutcome {
  ProducerId producer;
  std::string_view topic;
  int32_t partition;
  ErrorCode error = ErrorCode::kNone;
};
using Outcomes = std::vector<MarkerOutcome>;

// The response has one entry per producer, because the transaction coordinator looks results up by producer.
MarkersResponse answer_of(const Outcomes& outcomes) {
  std::map<ProducerId, std::map<std::string_view, std::map<int32_t, ErrorCode>>> by_producer;
  for (const MarkerOutcome& one : outcomes) by_producer[one.producer][one.topic][one.partition] = one.error;
  MarkersResponse answer;
  for (const auto& [producer, topics] : by_producer) {
    auto& marker = answer.markers.emplace_back();
    marker.producer_id = raw(producer);
    for (const auto& [name, partitions] : topics) {
      auto& topic = marker.topics.emplace_back();
      topic.name = name;
      for (const auto& [index, error] : partitions) topic.partitions.push_back({index, error, {}});
    }
  }
  return answer;
}

struct MarkersCall {
  RequestPtr request;
  Outcomes outcomes = {};
  Countdown left{1};  // the markers, and the handler itself
  void one_done() {
    if (left.finish_one()) request->respond(answer_of(outcomes));
  }
};

}  // namespace

void write_txn_markers(RequestPtr request, const wire::WriteTxnMarkersRequest& message) {
  const auto call = std::make_shared<MarkersCall>(std::move(request));
  for (const auto& asked : message.markers) {
    const txn::Marker marker{{ProducerId{asked.producer_id}, asked.producer_epoch},
                             asked.transaction_result,
                             asked.coordinator_epoch,
                             asked.transaction_version};
    for (const auto& topic : asked.topics) {
      for (const int32_t index : topic.partition_indexes) {
        call->outcomes.push_back({marker.producer.id, topic.name, index});
        call->left.add();
        write_marker(call->request->shard(), {std::string(topic.name), index}, marker,
                     [call, slot = call->outcomes.size() - 1](ErrorCode error) {
                       call->outcomes[slot].error = error;
                       call->one_done();
                     });
      }
    }
  }
  call->one_done();
}

}  // namespace tributary::broker
