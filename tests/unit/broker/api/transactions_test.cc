// Transactions through all shards of a broker: coordinator, partitions and group.
#include "group_client.h"
#include "running_broker.h"

namespace tributary::broker::test {
namespace {

class Transactions : public BrokerTest {
 protected:
  static constexpr int32_t kPartitions = 3;
  static constexpr int16_t kVerifyingProduce = 11, kAddingProduce = 12;

  void SetUp() override {
    ASSERT_EQ(find_coordinator(*client_, "id", 1), ErrorCode::kNone);
    ASSERT_EQ(find_coordinator(*client_, "g"), ErrorCode::kNone);
    init();
  }

  template <typename Ask>
  static ErrorCode retried(Ask ask) {
    using enum ErrorCode;
    ErrorCode error = kNone;
    eventually([&] {
      error = ask();
      return error != kCoordinatorLoadInProgress && error != kConcurrentTransactions &&
             error != kNotEnoughReplicas;
    });
    return error;
  }
  // For requests whose response has the next epoch.
  template <typename Response, typename Message>
  ErrorCode change_epoch(const Message& request) {
    return retried([&] {
      const auto reply = client_->call<Response>(request, 5);
      if (reply->error_code == ErrorCode::kNone)
        std::tie(producer_, epoch_) = std::pair(reply->producer_id, reply->producer_epoch);
      return reply->error_code;
    });
  }
  void init() {
    EXPECT_EQ(change_epoch<wire::InitProducerIdResponse>(wire::InitProducerIdRequest{"id", 600'000}),
              ErrorCode::kNone);
  }
  ErrorCode end(bool commit) {
    return change_epoch<wire::EndTxnResponse>(wire::EndTxnRequest{"id", producer_, epoch_, commit});
  }

  ErrorCode write(int32_t partition, int16_t version = kAddingProduce) {
    wire::BatchBuilder builder({.producer_id = ProducerId{producer_},
                                .producer_epoch = epoch_,
                                .base_sequence = 0,
                                .transactional = true});
    builder.append(SystemClock().wall_ms(), std::nullopt, as_bytes("value"));
    const auto batch = builder.build();
    auto request = produce_request(topic_, partition, batch);
    request.transactional_id = "id";
    return retried([&] { return outcome_of(client_->call<wire::ProduceResponse>(request, version)).error; });
  }
  void write_all(int64_t offset) {
    for (int32_t i = 0; i < kPartitions; ++i) EXPECT_EQ(write(i), ErrorCode::kNone);
    wire::TxnOffsetCommitRequest request{"id", "g", producer_, epoch_};
    request.topics.push_back({.name = "t", .partitions = {{.committed_offset = offset}}});
    EXPECT_EQ(retried([&] {
                return client_->call<wire::TxnOffsetCommitResponse>(request, 5)
                    ->topics.at(0)
                    .partitions.at(0)
                    .error_code;
              }),
              ErrorCode::kNone);
  }

  void await_state(std::string_view state) {
    wire::DescribeTransactionsRequest request;
    request.transactional_ids = {"id"};
    EXPECT_TRUE(eventually([&] {
      return client_->call<wire::DescribeTransactionsResponse>(request, 0)
                 ->transaction_states.at(0)
                 .transaction_state == state;
    }));
  }
  void expect_stable(Offset end, size_t aborted) {
    for (int32_t i = 0; i < kPartitions; ++i) {
      const auto reply =
          client_->call<wire::FetchResponse>(fetch_request(topic_, {.partition = i, .isolation = 1}), 17);
      const auto* data = only_partition(reply);
      ASSERT_NE(data, nullptr);
      EXPECT_EQ(data->last_stable_offset, end);
      EXPECT_EQ(data->aborted_transactions ? data->aborted_transactions->size() : 0, aborted);
    }
  }
  size_t count_listed(const wire::ListTransactionsRequest& request) {
    size_t count = 0;
    EXPECT_EQ(retried([&] {
                const auto reply = client_->call<wire::ListTransactionsResponse>(request, 2);
                count = reply->transaction_states.size();
                return reply->error_code;
              }),
              ErrorCode::kNone);
    return count;
  }

  RunningBroker broker_{with({"offsets.topic.num.partitions=3", "transaction.state.log.num.partitions=3"})};
  std::optional<Client> client_ = broker_.client();
  const Topic topic_ = create_topic(*client_, "t", kPartitions);
  int64_t producer_ = -1;
  int16_t epoch_ = -1;
};
TRIBUTARY_ON_SHARDS(Transactions);

TEST_P(Transactions, RecordsAndOffsets_CountOnlyIfCommitted) {
  write_all(7);
  expect_stable(0, 0);
  EXPECT_EQ(committed(*client_, "g", topic_, 0), -1);
  EXPECT_EQ(end(true), ErrorCode::kNone);
  write_all(8);
  EXPECT_EQ(end(false), ErrorCode::kNone);
  await_state("CompleteAbort");
  expect_stable(4, 1);
  EXPECT_EQ(committed(*client_, "g", topic_, 0), 7);
}

TEST_P(Transactions, Offsets_AreCommittedByTopicId) {
  const auto commit = [&](const Uuid& topic, std::string_view group, int32_t generation) {
    wire::TxnOffsetCommitRequest request{"id", group, producer_, epoch_, generation};
    request.topics.push_back({.topic_id = topic, .partitions = {{.committed_offset = 7}}});
    return retried([&] {
      const auto reply = client_->call<wire::TxnOffsetCommitResponse>(request, 6);
      EXPECT_EQ(reply->topics.at(0).topic_id, topic);
      return reply->topics.at(0).partitions.at(0).error_code;
    });
  };
  EXPECT_EQ(commit(Uuid{}, "g", -1), ErrorCode::kUnknownTopicId);
  EXPECT_EQ(commit(topic_.id, "missing", 3), ErrorCode::kGroupIdNotFound);
  EXPECT_EQ(commit(topic_.id, "g", -1), ErrorCode::kNone);
  EXPECT_EQ(end(true), ErrorCode::kNone);
  await_state("CompleteCommit");
  EXPECT_EQ(committed(*client_, "g", topic_, 0), 7);
}

TEST_P(Transactions, OpenOne_OutlivesARestart) {
  write_all(7);
  broker_.restart();
  client_.emplace(broker_.client());
  EXPECT_EQ(end(true), ErrorCode::kNone);
  await_state("CompleteCommit");
  expect_stable(2, 0);
  EXPECT_EQ(committed(*client_, "g", topic_, 0), 7);
}

TEST_P(Transactions, NewProducer_AbortsAndFencesTheOldOne) {
  write_all(7);
  const int16_t old = epoch_;
  init();
  expect_stable(2, 1);
  epoch_ = old;
  EXPECT_EQ(write(0), ErrorCode::kInvalidProducerEpoch);
  EXPECT_EQ(end(true), ErrorCode::kProducerFenced);
}

TEST_P(Transactions, PartitionThatWasNotAdded_TakesNoRecords) {
  EXPECT_EQ(write(0, kVerifyingProduce), ErrorCode::kTransactionAbortable);
  EXPECT_EQ(write(0, kVerifyingProduce - 1), ErrorCode::kInvalidTxnState);
  EXPECT_EQ(produce(*client_, topic_).base_offset, 0);
}

TEST_P(Transactions, List_AppliesEachFilter) {
  write_all(7);
  EXPECT_EQ(count_listed({.state_filters = {"Ongoing"},
                          .producer_id_filters = {producer_},
                          .transactional_id_pattern = "i."}),
            1u);
  EXPECT_EQ(count_listed({.state_filters = {"Empty"}}), 0u);
  EXPECT_EQ(count_listed({.producer_id_filters = {producer_ + 1}}), 0u);
  EXPECT_EQ(count_listed({.duration_filter = 3'600'000}), 0u);
  EXPECT_EQ(count_listed({.transactional_id_pattern = "i"}), 0u);
}

}  // namespace
}  // namespace tributary::broker::test
