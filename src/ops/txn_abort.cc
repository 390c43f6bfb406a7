#include <fmt/format.h>

#include "transactions.h"
#include "tributary/client/kafka_error.h"
#include "tributary/ops/spans.h"
#include "tributary/ops/txn_verbs.h"
#include "tributary/wire/messages/init_producer_id.h"
#include "tributary/wire/messages/write_txn_markers.h"

namespace tributary::ops {
namespace {

// Acts as the producer's successor. The coordinator accepts one only when all markers are written.
Status fence_producer(Cluster& cluster, const TransactionInfo& info) {
  wire::InitProducerIdRequest request;
  request.transactional_id = info.id;
  request.transaction_timeout_ms = 1;  // every coordinator allows it, and the next producer brings its own
  const auto code_of = [](const wire::InitProducerIdResponse& response) { return response.error_code; };
  const Deadline end = cluster.deadline();
  do {
    TRIBUTARY_ASSIGN(const auto answer,
                     cluster.ask_txn_coordinator<wire::InitProducerIdResponse>(info.id, request, code_of));
    if (answer->error_code == wire::ErrorCode::kNone) return {};
    if (answer->error_code != wire::ErrorCode::kConcurrentTransactions)
      return fail(Errc::kUnsupported,
                  fmt::format("transactional id '{}': {}", info.id, describe(answer->error_code, {})));
  } while (Cluster::pause(end));
  return fail(Errc::kUnsupported,
              "the transaction has not ended yet; tributary txn describe shows the partitions that lack "
              "their marker");
}

Result<TxnAbortResult> abort_by_id(Session& session, const TxnAbortOptions& options) {
  TRIBUTARY_ASSIGN(const TransactionInfo info, describe_transaction(session.cluster(), options.id));
  if (info.state == "PrepareCommit")
    return fail(Errc::kUnsupported,
                fmt::format("the transaction of '{}' is committed and cannot be aborted; "
                            "tributary txn describe shows the partitions that lack their marker",
                            info.id));
  const bool is_open = info.is_ongoing() || info.is_decided();
  if (!is_open && !options.fence)
    return fail(Errc::kNotFound,
                fmt::format("'{}' has no open transaction (state {}); --fence fences its producer anyway",
                            info.id, info.state));
  if (!options.dry_run) TRIBUTARY_TRY(fence_producer(session.cluster(), info));
  session.report.footnote(
      fmt::format("producer {0} {1} fenced, and all that it {2} not committed {1} aborted", info.producer_id,
                  options.dry_run ? "would be" : "is", options.dry_run ? "has" : "had"));
  return TxnAbortResult{info, std::nullopt};
}

Status check_hanging(const JudgedTransaction& one) {
  switch (one.verdict) {
    case TxnVerdict::kCopied:
      return fail(Errc::kUnsupported,
                  "the topic is a mirror or is being restored; end the transaction at the source, or promote "
                  "the mirror");
    case TxnVerdict::kCoordinated:
      return fail(Errc::kUnsupported,
                  fmt::format("it does not hang: the coordinator of '{}' has it in state {}{}", one.owner->id,
                              one.owner->state,
                              one.owner->is_ongoing() ? ". To abort it as a whole: tributary txn abort ID"
                                                      : ", and will end it"));
    case TxnVerdict::kHangingUnfenced:
      return fail(Errc::kUnsupported,
                  fmt::format("the producer of '{}' can still write, so a marker could tear its "
                              "next transaction. First run: tributary txn abort ID --fence",
                              one.owner->id));
    case TxnVerdict::kHanging:
      break;
  }
  return {};
}

Status abort_hanging(Session& session, const Metadata& partition, const JudgedTransaction& one) {
  TRIBUTARY_TRY(check_hanging(one));
  const OpenTransaction& open = one.open;
  wire::WriteTxnMarkersRequest request;
  auto& marker = request.markers.emplace_back();
  marker.producer_id = open.producer_id;
  marker.producer_epoch = static_cast<int16_t>(open.producer_epoch);
  marker.transaction_result = false;
  marker.coordinator_epoch = std::max(0, open.coordinator_epoch);  // a higher one would fence the coordinator
  marker.topics.push_back({open.partition.first, {open.partition.second}, {}});
  TRIBUTARY_ASSIGN(const auto answer,
                   session.cluster().ask<wire::WriteTxnMarkersResponse>(open.leader, request));
  for (const auto& result : answer->markers) {
    for (const auto& topic : result.topics) {
      if (!topic.partitions.empty() && topic.partitions.front().error_code != wire::ErrorCode::kNone)
        return fail(Errc::kBusy, describe(topic.partitions.front().error_code, {}));
    }
  }
  TRIBUTARY_ASSIGN(const auto left, find_open_transactions(session, partition));
  if (left.contains(open))
    return fail(Errc::kBusy, "the leader has accepted the marker, but the transaction is still open");
  return {};
}

Result<TxnAbortResult> abort_in_partition(Session& session, const TxnAbortOptions& options) {
  TRIBUTARY_ASSIGN(Metadata partition, find_topics(session, {options.topic}, false));
  keep_partitions(session, partition, {options.partition});
  TRIBUTARY_ASSIGN(auto judged, judge_transactions(session, partition));
  if (session.report.failed()) return TxnAbortResult{};
  std::erase_if(judged, [&](const auto& one) {
    return options.producer_id >= 0 && one.open.producer_id != options.producer_id;
  });
  if (judged.empty())
    return fail(Errc::kNotFound,
                fmt::format("{}-{} has no open transaction{}", options.topic, options.partition,
                            options.producer_id < 0 ? "" : " of this producer"));
  // Beside a hanging transaction, those of working producers are no failure.
  const auto is_coordinated = [](const auto& one) { return one.verdict == TxnVerdict::kCoordinated; };
  if (!std::ranges::all_of(judged, is_coordinated)) std::erase_if(judged, is_coordinated);
  std::vector<AbortedTransaction> aborted;
  for (const JudgedTransaction& one : judged) {
    const std::string what = fmt::format("the transaction of producer {}", one.open.producer_id);
    if (const Status done = options.dry_run ? check_hanging(one) : abort_hanging(session, partition, one);
        !done) {
      session.report.failure(what, done.error().message);
      continue;
    }
    aborted.push_back({one.open.producer_id, one.open.first_offset});
    if (options.dry_run)
      session.report.footnote(fmt::format("{} would be aborted, with its records from offset {} on", what,
                                          one.open.first_offset));
  }
  return TxnAbortResult{std::nullopt, std::move(aborted)};
}

}  // namespace

Json to_json(const AbortedTransaction& aborted) {
  return {{"producer_id", aborted.producer_id}, {"first_offset", aborted.first_offset}};
}

Json to_json(const TxnAbortResult& result) {
  if (!result.fenced) return result.hanging ? to_json(*result.hanging) : Json();
  return {{"transactional_id", result.fenced->id},
          {"producer_id", result.fenced->producer_id},
          {"previous_state", result.fenced->state}};
}

Result<TxnAbortResult> txn_abort(Session& session, const TxnAbortOptions& options) {
  if (!options.id.empty() && !options.topic.empty())
    return fail(Errc::kInvalidArgument, "name a transactional id or a topic, but not both");
  if (!options.id.empty()) return abort_by_id(session, options);
  if (!options.topic.empty()) return abort_in_partition(session, options);
  return fail(Errc::kInvalidArgument,
              "name a transactional id, or --topic and --partition of a hanging transaction");
}

}  // namespace tributary::ops
