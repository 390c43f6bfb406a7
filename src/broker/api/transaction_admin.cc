// DescribeTransactions and ListTransactions.
#include "api/group_response_collector.h"
#include "api/transaction_handlers.h"
#include "transactions/shard_transactions.h"
#include "tributary/base/name_patterns.h"

namespace tributary::broker {
namespace {

using wire::ErrorCode;
using DescribedTransaction = wire::DescribeTransactionsResponse::TransactionState;

DescribedTransaction describe_transaction(std::string_view id, const txn::Outcome& outcome) {
  DescribedTransaction described{.error_code = outcome.error, .transactional_id = id};
  if (outcome.metadata == nullptr) return described;
  const txn::Metadata& metadata = *outcome.metadata;
  described.transaction_state = txn::state_name(metadata.state);
  described.transaction_timeout_ms = metadata.timeout_ms;
  described.transaction_start_time_ms = metadata.started;
  described.producer_id = raw(metadata.producer.id);
  described.producer_epoch = metadata.producer.epoch;
  auto& topics = described.topics;
  for (const auto& [topic, partition] : metadata.partitions) {
    if (topics.empty() || topics.back().topic != topic) topics.emplace_back().topic = topic;
    topics.back().partitions.push_back(partition);
  }
  return described;
}

void respond_with_transactions(Request& request, std::vector<DescribedTransaction> described) {
  const auto is_hidden = [access = request.access()](const auto& one) {
    return !access.allows(AclOperation::kDescribe, AclResource::topic(one.topic));
  };
  for (DescribedTransaction& one : described) std::erase_if(one.topics, is_hidden);
  request.respond(wire::DescribeTransactionsResponse{.transaction_states = std::move(described)});
}

struct TransactionFilter {
  std::set<std::string, std::less<>> states;
  std::set<int64_t> producers;
  TimestampMs started_before = INT64_MAX;
  std::optional<NamePatterns> ids = {};

  bool matches(const txn::Summary& one) const {
    return (states.empty() || states.contains(txn::state_name(one.metadata.state))) &&
           (producers.empty() || producers.contains(raw(one.metadata.producer.id))) &&
           one.metadata.started < started_before && (!ids || ids->match(one.id));
  }
};

// Collects the ids of all coordinators. If one of them cannot work, the response is an error, and not a list
// without its ids.
class TransactionListing : public std::enable_shared_from_this<TransactionListing> {
 public:
  TransactionListing(RequestPtr request, TransactionFilter filter)
      : request_(std::move(request)),
        filter_(std::make_shared<TransactionFilter>(std::move(filter))),
        parts_(request_->node().shards.size()),
        left_(parts_.size()) {}

  void start() {
    for (size_t i = 0; i < parts_.size(); ++i)
      request_->shard().submit(i, [self = shared_from_this()](Shard& there) { self->run(there); });
  }

 private:
  struct Found {
    std::string id;
    ProducerId producer;
    txn::State state;
  };
  struct Part {         // of one shard
    Countdown left{1};  // partitions, and run() itself
    ErrorCode error = ErrorCode::kNone;
    std::vector<Found> found;
  };

  void run(Shard& here) {
    // While changes cannot be written, a scan may have to wait for them.
    if (!here.transactions().view().fault().empty())
      return one_done(here, ErrorCode::kCoordinatorNotAvailable);
    here.transactions().for_each([&](TransactionHost& host) {
      parts_[here.index()].left.add();
      host.when_ready(
          [self = shared_from_this(), &here, &host](const txn::Coordinator* coordinator, ErrorCode) {
            coordinator != nullptr ? self->list(here, host)
                                   : self->one_done(here, ErrorCode::kCoordinatorLoadInProgress);
          });
    });
    one_done(here, ErrorCode::kNone);
  }

  void list(Shard& here, TransactionHost& host) {
    // Health checks ask for this state, which is never stored.
    if (filter_->states.size() == 1 && filter_->states.contains("Dead"))
      return one_done(here, ErrorCode::kNone);
    host.list([filter = filter_](const txn::Summary& one) { return filter->matches(one); },
              [&part = parts_[here.index()]](const txn::Summary& one) {
                part.found.push_back({one.id, one.metadata.producer.id, one.metadata.state});
              },
              [self = shared_from_this(), &here](const Status& status) {
                self->one_done(here, status ? ErrorCode::kNone : ErrorCode::kCoordinatorLoadInProgress);
              });
  }

  void one_done(Shard& here, ErrorCode error) {
    Part& part = parts_[here.index()];
    if (error != ErrorCode::kNone) part.error = error;
    if (!part.left.finish_one()) return;
    here.submit(request_->shard().index(), [self = shared_from_this()](Shard&) {
      if (self->left_.finish_one()) self->respond();
    });
  }

  void respond() {
    wire::ListTransactionsResponse response;
    for (const std::string& state : filter_->states) {
      if (!txn::is_state_name(state)) response.unknown_state_filters.push_back(state);
    }
    const Access access = request_->access();
    for (const Part& part : parts_) {
      if (part.error != ErrorCode::kNone) return request_->refuse(part.error);
      for (const Found& one : part.found) {
        if (access.allows(AclOperation::kDescribe, AclResource::transactional_id(one.id)))
          response.transaction_states.push_back({one.id, raw(one.producer), txn::state_name(one.state), {}});
      }
    }
    request_->respond(response);
  }

  const RequestPtr request_;
  const std::shared_ptr<const TransactionFilter> filter_;
  std::vector<Part> parts_;
  Countdown left_;  // shards
};

}  // namespace

void describe_transactions(RequestPtr request, const wire::DescribeTransactionsRequest& message) {
  Shard& home = request->shard();
  const Access access = request->access();
  const auto collector = std::make_shared<GroupResponseCollector<DescribedTransaction>>(
      std::move(request), message.transactional_ids.size(), respond_with_transactions);
  for (size_t i = 0; i < message.transactional_ids.size(); ++i) {
    const std::string_view id = message.transactional_ids[i];
    const auto ask = [collector, i, id](Shard& there, txn::Coordinator* coordinator, ErrorCode error) {
      const auto reply = [collector, i, id, &there](const txn::Outcome& outcome) {
        collector->put(there, i, describe_transaction(id, outcome));
      };
      coordinator == nullptr ? reply({error}) : coordinator->handle(id, txn::Describe{}, reply);
    };
    if (access.authorize(AclOperation::kDescribe, AclResource::transactional_id(id))) {
      home.transactions().at(id, ask);
    } else {
      ask(home, nullptr, ErrorCode::kTransactionalIdAuthorizationFailed);
    }
  }
  collector->all_asked();
}

void list_transactions(RequestPtr request, const wire::ListTransactionsRequest& message) {
  TransactionFilter filter{{message.state_filters.begin(), message.state_filters.end()},
                           {message.producer_id_filters.begin(), message.producer_id_filters.end()}};
  if (message.duration_filter >= 0)
    filter.started_before = request->node().clock.wall_ms() - message.duration_filter;
  if (const std::string_view pattern = message.transactional_id_pattern.value_or(""); !pattern.empty()) {
    auto compiled = NamePatterns::compile({std::string(pattern)});
    if (!compiled) return request->refuse(ErrorCode::kInvalidRegularExpression);
    filter.ids = std::move(*compiled);
  }
  std::make_shared<TransactionListing>(std::move(request), std::move(filter))->start();
}

}  // namespace tributary::broker
