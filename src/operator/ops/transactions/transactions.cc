#include "transactions/transactions.h"

#include <fmt/format.h>

#include "tributary/base/java_hash.h"
#include "tributary/client/kafka_error.h"
#include "tributary/ops/links.h"
#include "tributary/wire/messages/describe_producers.h"
#include "tributary/wire/messages/describe_transactions.h"
#include "tributary/wire/messages/metadata.h"

namespace tributary::ops {
namespace {

constexpr const char* kTransactionState = "__transaction_state";
constexpr size_t kDescribedAtOnce = 1000;

TransactionInfo to_transaction(const wire::DescribeTransactionsResponse::TransactionState& from,
                               int32_t broker) {
  TransactionInfo info{std::string(from.transactional_id),
                       broker,
                       std::string(from.transaction_state),
                       from.producer_id,
                       from.producer_epoch,
                       from.transaction_timeout_ms,
                       from.transaction_start_time_ms};
  for (const auto& topic : from.topics) {
    for (const int32_t index : topic.partitions) info.partitions.emplace(topic.topic, index);
  }
  return info;
}

tl::unexpected<Error> coordinator_fault(std::string_view who, wire::ErrorCode code) {
  return fail(Errc::kBusy,
              fmt::format("cannot query all transaction coordinators: {}: {}", who, describe(code, {})));
}

// The leader and its epoch, for each partition of __transaction_state.
using CoordinatorEpochs = std::vector<std::pair<int32_t, int32_t>>;

Result<CoordinatorEpochs> find_coordinators(Cluster& cluster) {
  TRIBUTARY_ASSIGN(const Metadata metadata, cluster.metadata(std::vector<std::string>{kTransactionState}));
  CoordinatorEpochs epochs;
  const TopicInfo* topic = metadata.find(kTransactionState);
  if (topic == nullptr || topic->error == wire::ErrorCode::kUnknownTopicOrPartition) return epochs;
  if (topic->error != wire::ErrorCode::kNone) return coordinator_fault(kTransactionState, topic->error);
  const auto name_of = [](int32_t index) { return fmt::format("{}-{}", kTransactionState, index); };
  for (const PartitionInfo& one : topic->partitions) {
    if (one.leader < 0) return coordinator_fault(name_of(one.index), wire::ErrorCode::kLeaderNotAvailable);
    epochs.emplace_back(one.leader, one.epoch);
  }
  // A broker that does not know yet that it leads would list no transactions, without an error.
  TRIBUTARY_ASSIGN(const OffsetList ends, list_offsets(cluster, metadata, kLatest));
  for (const auto& [id, end] : ends) {
    if (end.error != wire::ErrorCode::kNone) return coordinator_fault(name_of(id.second), end.error);
  }
  return epochs;
}

Status add_transactions_of(Cluster& cluster, int32_t broker, const wire::ListTransactionsRequest& filter,
                           std::vector<TransactionInfo>& all) {
  const std::string who = fmt::format("broker {}", broker);
  TRIBUTARY_ASSIGN(const auto listed, cluster.ask<wire::ListTransactionsResponse>(broker, filter));
  if (listed->error_code != wire::ErrorCode::kNone) return coordinator_fault(who, listed->error_code);
  for (auto next = listed->transaction_states.begin(), end = listed->transaction_states.end(); next != end;) {
    wire::DescribeTransactionsRequest request;
    for (; next != end && request.transactional_ids.size() < kDescribedAtOnce; ++next)
      request.transactional_ids.push_back(next->transactional_id);
    TRIBUTARY_ASSIGN(const auto described, cluster.ask<wire::DescribeTransactionsResponse>(broker, request));
    for (const auto& one : described->transaction_states) {
      if (one.error_code == wire::ErrorCode::kTransactionalIdNotFound) continue;  // it has just expired
      if (one.error_code != wire::ErrorCode::kNone) return coordinator_fault(who, one.error_code);
      all.push_back(to_transaction(one, broker));
    }
  }
  return {};
}

// Lists leave out the ids that a login may not describe, but brokers refuse if asked by name.
Status check_ids_visible(Cluster& cluster) {
  TRIBUTARY_ASSIGN(const auto names, cluster.names_in_rules(security::AclResourceType::kTransactionalId));
  if (names.empty()) return {};
  wire::DescribeTransactionsRequest request;
  request.transactional_ids.assign(names.begin(), names.end());
  TRIBUTARY_ASSIGN(const auto answer, cluster.ask<wire::DescribeTransactionsResponse>(kAnyBroker, request));
  for (const auto& one : answer->transaction_states) {
    if (one.error_code != wire::ErrorCode::kTransactionalIdAuthorizationFailed) continue;
    return fail(
        Errc::kDenied,
        describe(one.error_code, fmt::format("cannot determine which transactions are hanging, because this "
                                             "principal lacks DESCRIBE on the transactional ID '{}'",
                                             one.transactional_id)));
  }
  return {};
}

using PartitionLeaders = std::map<PartitionId, int32_t>;
using ProducerFilter = std::function<bool(const OpenTransaction&)>;

PartitionLeaders leaders_of(Report& report, const Metadata& topics) {
  PartitionLeaders leaders;
  for (const TopicInfo& topic : topics.topics) {
    for (const PartitionInfo& one : topic.partitions) {
      if (one.leader < 0) {
        report.failure(fmt::format("producers of {}-{}", topic.name, one.index),
                       wire::ErrorCode::kLeaderNotAvailable);
      } else {
        leaders[{topic.name, one.index}] = one.leader;
      }
    }
  }
  return leaders;
}

bool is_still_open(const OpenTransaction& one) { return one.first_offset >= 0; }

Result<std::set<OpenTransaction>> ask_for_producers(Cluster& cluster, Report& report,
                                                    const PartitionLeaders& leaders,
                                                    const ProducerFilter& is_wanted) {
  std::map<int32_t, wire::DescribeProducersRequest> requests;
  for (const auto& [id, leader] : leaders) {
    auto& asked = requests[leader].topics;
    if (asked.empty() || asked.back().name != id.first) asked.emplace_back().name = id.first;
    asked.back().partition_indexes.push_back(id.second);
  }
  std::set<OpenTransaction> found;
  for (const auto& [leader, request] : requests) {
    TRIBUTARY_ASSIGN(const auto answer, cluster.ask<wire::DescribeProducersResponse>(leader, request));
    for (const auto& topic : answer->topics) {
      for (const auto& partition : topic.partitions) {
        const PartitionId id(topic.name, partition.partition_index);
        if (partition.error_code != wire::ErrorCode::kNone)
          report.failure(fmt::format("producers of {}-{}", id.first, id.second), partition.error_code);
        for (const auto& one : partition.active_producers) {
          OpenTransaction state{id,
                                leader,
                                one.producer_id,
                                one.producer_epoch,
                                one.current_txn_start_offset,
                                one.coordinator_epoch};
          if (is_wanted(state)) found.insert(std::move(state));
        }
      }
    }
  }
  return found;
}

}  // namespace

Result<bool> is_copy_of_source(Cluster& cluster, const std::string& topic) {
  TRIBUTARY_ASSIGN(const std::string text,
                   read_config(cluster, {ConfigResource::Type::kBroker, ""}, mirror_key(topic)));
  const auto record = parse_object(text);
  return record && record->value("state", "") != "promoted";
}

Result<TransactionInfo> describe_transaction(Cluster& cluster, const std::string& id) {
  const auto unknown = [&] {
    return fail(Errc::kNotFound,
                fmt::format("there is no transactional ID '{}'; see tributary txn list --all", id));
  };
  // The search for a coordinator would create the topic.
  TRIBUTARY_ASSIGN(const Metadata metadata, cluster.metadata(std::vector<std::string>{kTransactionState}));
  if (std::ranges::count(metadata.topics, wire::ErrorCode::kUnknownTopicOrPartition, &TopicInfo::error) > 0)
    return unknown();
  wire::DescribeTransactionsRequest request;
  request.transactional_ids = {id};
  const auto code_of = [](const wire::DescribeTransactionsResponse& response) {
    return response.transaction_states.empty() ? wire::ErrorCode::kUnknownServerError
                                               : response.transaction_states.front().error_code;
  };
  TRIBUTARY_ASSIGN(const auto answer,
                   cluster.ask_txn_coordinator<wire::DescribeTransactionsResponse>(id, request, code_of));
  const wire::ErrorCode code = code_of(*answer);
  if (code == wire::ErrorCode::kTransactionalIdNotFound) return unknown();
  if (code != wire::ErrorCode::kNone)
    return fail(Errc::kBusy, fmt::format("transactional ID '{}': {}", id, describe(code, {})));
  TRIBUTARY_ASSIGN(const int32_t coordinator, cluster.coordinator(id, CoordinatorOf::kTransaction));
  return to_transaction(answer->transaction_states.front(), coordinator);
}

Result<std::vector<TransactionInfo>> list_transactions(Cluster& cluster,
                                                       const wire::ListTransactionsRequest& filter) {
  TRIBUTARY_ASSIGN(const CoordinatorEpochs before, find_coordinators(cluster));
  std::vector<TransactionInfo> all;
  std::set<int32_t> asked;
  for (const auto& [broker, epoch] : before) {
    if (asked.insert(broker).second) TRIBUTARY_TRY(add_transactions_of(cluster, broker, filter, all));
  }
  TRIBUTARY_ASSIGN(const CoordinatorEpochs after, find_coordinators(cluster));
  if (after != before)
    return fail(Errc::kBusy,
                "a transaction coordinator moved while the command was running; repeat the command");
  std::ranges::sort(all, {}, &TransactionInfo::id);
  return all;
}

Result<std::vector<TransactionInfo>> list_reachable_transactions(
    Session& session, const wire::ListTransactionsRequest& filter) {
  Cluster impatient = session.cluster().with_timeout(std::chrono::seconds(10));
  auto whole = list_transactions(impatient, filter);
  if (whole || whole.error().code == Errc::kCancelled) return whole;
  TRIBUTARY_ASSIGN(const Metadata metadata, impatient.metadata(std::vector<std::string>{}));
  session.report.failure("the list may be incomplete", whole.error().message);
  std::vector<TransactionInfo> some;
  for (const BrokerInfo& broker : metadata.brokers) {
    if (const Status added = add_transactions_of(impatient, broker.id, filter, some); !added)
      session.report.failure(fmt::format("broker {}", broker.id), added.error().message);
  }
  std::ranges::sort(some, {}, &TransactionInfo::id);
  return some;
}

wire::ListTransactionsRequest unfinished_transactions() {
  return {.state_filters = {"Ongoing", "PrepareCommit", "PrepareAbort", "PrepareEpochFence"}};
}

Status check_no_transaction_is_lost(Cluster& cluster, const Metadata& deleted) {
  if (deleted.find(kTransactionState) == nullptr) return {};
  TRIBUTARY_ASSIGN(const bool has_coordinators, cluster.serves(wire::ApiKey::kListTransactions));
  if (!has_coordinators) return {};
  TRIBUTARY_ASSIGN(const auto unfinished, list_transactions(cluster, unfinished_transactions()));
  if (unfinished.empty()) return {};
  return fail(Errc::kUnsupported,
              fmt::format("without {}, the transaction of '{}' would hang; stop the producers, "
                          "and wait until tributary txn list shows nothing",
                          kTransactionState, unfinished.front().id));
}

Result<std::set<OpenTransaction>> find_open_transactions(Session& session, const Metadata& topics) {
  return ask_for_producers(session.cluster(), session.report, leaders_of(session.report, topics),
                           is_still_open);
}

Result<std::set<OpenTransaction>> find_known_open_transactions(Cluster& cluster, const Metadata& topics) {
  Report unheard;
  return ask_for_producers(cluster, unheard, leaders_of(unheard, topics), is_still_open);
}

Result<std::set<OpenTransaction>> find_producer(Cluster& cluster, const Metadata& topics,
                                                int64_t producer_id) {
  Report unheard;
  return ask_for_producers(cluster, unheard, leaders_of(unheard, topics),
                           [&](const OpenTransaction& one) { return one.producer_id == producer_id; });
}

// The partition's own leader is asked, and after it has shown the producer: another broker may not have heard
// of the newest coordinator yet.
Result<bool> MarkerRefusals::refuses(const OpenTransaction& state, const std::string& id) {
  if (state.coordinator_epoch <= 0) return false;
  const auto [known, is_new] = epochs_.try_emplace(state.leader);
  std::map<int32_t, int32_t>& epochs = known->second;
  if (is_new) {
    wire::MetadataRequest request;
    request.topics.emplace().emplace_back().name = kTransactionState;
    request.allow_auto_topic_creation = false;
    TRIBUTARY_ASSIGN(const auto answer, cluster_.ask<wire::MetadataResponse>(state.leader, request));
    for (const auto& topic : answer->topics) {
      for (const auto& one : topic.partitions) epochs[one.partition_index] = one.leader_epoch;
    }
  }
  if (epochs.empty()) return false;
  const auto own = epochs.find(partition_of_key(id, static_cast<int32_t>(epochs.size())));
  return own != epochs.end() && own->second >= 0 && own->second < state.coordinator_epoch;
}

TxnVerdict judge_transaction(const OpenTransaction& open, const std::optional<TransactionInfo>& owner,
                             bool refuses_markers) {
  if (!owner) return TxnVerdict::kHanging;
  if (refuses_markers) return TxnVerdict::kHangingUnfenced;
  const bool covers_it = owner->is_ongoing() && owner->partitions.contains(open.partition) &&
                         owner->producer_epoch >= open.producer_epoch;
  if (owner->is_decided() || covers_it) return TxnVerdict::kCoordinated;
  // Once the partition has a record of a higher epoch, it refuses a marker with the old one.
  return owner->producer_epoch > open.producer_epoch ? TxnVerdict::kHanging : TxnVerdict::kHangingUnfenced;
}

Result<std::vector<JudgedTransaction>> judge_transactions(Session& session, const Metadata& topics) {
  Cluster& cluster = session.cluster();
  std::vector<JudgedTransaction> judged;
  TRIBUTARY_ASSIGN(const auto before, find_open_transactions(session, topics));
  if (before.empty()) return judged;
  TRIBUTARY_TRY(check_ids_visible(cluster));
  PartitionLeaders leaders;
  std::map<int64_t, std::optional<TransactionInfo>> owners;
  wire::ListTransactionsRequest filter;
  for (const OpenTransaction& open : before) {
    leaders[open.partition] = open.leader;
    if (owners.try_emplace(open.producer_id).second) filter.producer_id_filters.push_back(open.producer_id);
  }
  TRIBUTARY_ASSIGN(const auto known, list_transactions(cluster, filter));
  for (const TransactionInfo& one : known) owners[one.producer_id] = one;
  TRIBUTARY_ASSIGN(const auto after, ask_for_producers(cluster, session.report, leaders, is_still_open));
  MarkerRefusals refusals(cluster);
  for (const OpenTransaction& open : after) {
    if (!before.contains(open)) continue;
    const auto& owner = owners[open.producer_id];
    TRIBUTARY_ASSIGN(const bool is_refused, owner ? refusals.refuses(open, owner->id) : Result<bool>(false));
    judged.push_back({open, judge_transaction(open, owner, is_refused), owner});
    if (judged.back().verdict == TxnVerdict::kCoordinated) continue;
    TRIBUTARY_ASSIGN(const bool is_copied, is_copy_of_source(cluster, open.partition.first));
    if (is_copied) judged.back().verdict = TxnVerdict::kCopied;
  }
  return judged;
}

}  // namespace tributary::ops
