// Groups get their archived offsets back, but none beyond the end of what was restored.
#include "fake_broker.h"
#include "tributary/ops/archive_verbs.h"
#include "tributary/ops/topics.h"
#include "tributary/wire/messages/all.h"
#include "tributary/wire/record_batch.h"
#include "tributary/wire/records/group.h"

namespace tributary::ops {
namespace {

// Topic t was restored with --to, so both of its partitions end at offset 40. The group had read up to 30
// and 90.
class GroupRestore : public testing::Test {
 protected:
  void SetUp() override {
    serve_restore();
    serve_topics();
    serve_group();
    broker_.start();
  }

  template <typename Part>
  static std::vector<uint8_t> stored(const Part& part) {
    wire::Writer out;
    out.write_int16(0);
    part.encode(out, 0);
    return out.to_vector();
  }
  static std::vector<uint8_t> commits() {
    wire::BatchBuilder builder({});
    for (const auto& [partition, offset] : {std::pair{0, 30}, std::pair{1, 90}}) {
      wire::group::OffsetCommitValue value;
      value.offset = offset;
      builder.append(1, stored(wire::group::OffsetCommitKey{"g", "t", partition}), stored(value));
    }
    return builder.build();
  }

  void serve_restore() {
    broker_.serve<wire::DescribeConfigsRequest>([](const auto& request) {
      const auto& asked = request.resources.at(0);
      wire::DescribeConfigsResponse response;
      auto& result = response.results.emplace_back();
      result.resource_type = asked.resource_type;
      result.resource_name = asked.resource_name;
      auto& config = result.configs.emplace_back();
      config.name = asked.configuration_keys->at(0);
      config.value = config.name.ends_with("/__consumer_offsets")
                         ? R"({"items": [{"topic_id": "a", "partitions": 1}]})"
                     : config.name.ends_with("/lost/") ? R"({"items": ["__consumer_offsets"]})"
                                                       : R"({"link": "@archive", "state": "promoted"})";
      return response;
    });
    broker_.serve<wire::IncrementalAlterConfigsRequest>([](const auto& request) {
      wire::IncrementalAlterConfigsResponse response;
      response.responses.emplace_back().resource_type = request.resources.at(0).resource_type;
      return response;
    });
    broker_.serve<wire::CreateTopicsRequest>([this](const auto& request) {
      has_copy_ = true;
      wire::CreateTopicsResponse response;
      response.topics.emplace_back().name = request.topics.at(0).name;
      return response;
    });
    broker_.serve<wire::DeleteTopicsRequest>([](const auto&) { return wire::DeleteTopicsResponse{}; });
  }

  void serve_topics() {
    broker_.serve<wire::MetadataRequest>([this](const auto& request) {
      wire::MetadataResponse response;
      response.controller_id = 1;
      response.brokers.push_back({1, "127.0.0.1", broker_.address().port, std::nullopt, {}});
      if (!has_copy_ || !request.topics || request.topics->empty()) return response;
      auto& topic = response.topics.emplace_back();
      topic.name = request.topics->at(0).name;
      topic.partitions.resize(topic.name == "t" ? 2 : 1);
      topic.partitions.back().partition_index = topic.name == "t" ? 1 : 0;
      for (auto& partition : topic.partitions) partition.leader_id = 1;
      return response;
    });
    broker_.serve<wire::ListOffsetsRequest>([](const auto& request) {
      wire::ListOffsetsResponse response;
      auto& topic = response.topics.emplace_back();
      topic.name = request.topics.at(0).name;
      for (const auto& asked : request.topics.at(0).partitions) {
        auto& partition = topic.partitions.emplace_back();
        partition.partition_index = asked.partition_index;
        partition.offset = asked.timestamp == kEarliest ? 0 : topic.name == "t" ? 40 : 2;
      }
      return response;
    });
    broker_.serve<wire::FetchRequest>([this](const auto&) {
      wire::FetchResponse response;
      response.responses.emplace_back().partitions.emplace_back().records = ByteView(commits_);
      return response;
    });
  }

  void serve_group() {
    broker_.serve<wire::FindCoordinatorRequest>([this](const auto&) {
      wire::FindCoordinatorResponse response;
      auto& found = response.coordinators.emplace_back();
      found.node_id = 1;
      found.host = "127.0.0.1";
      found.port = broker_.address().port;
      return response;
    });
    broker_.serve<wire::OffsetFetchRequest>([](const auto&) { return wire::OffsetFetchResponse{}; });
    broker_.serve<wire::OffsetCommitRequest>([this](const auto& request) {
      wire::OffsetCommitResponse response;
      auto& topic = response.topics.emplace_back();
      topic.name = request.topics.at(0).name;
      for (const auto& partition : request.topics.at(0).partitions) {
        committed_.at(static_cast<size_t>(partition.partition_index)) = partition.committed_offset;
        topic.partitions.emplace_back().partition_index = partition.partition_index;
      }
      return response;
    });
  }

  const std::vector<uint8_t> commits_ = commits();
  std::array<std::atomic<Offset>, 2> committed_{};
  bool has_copy_ = false;  // only the broker's thread uses it
  test::FakeBroker broker_;
};

TEST_F(GroupRestore, OffsetBeyondTheRestoredEnd_BecomesTheEnd) {
  Session session;
  open_session(session, broker_);
  GroupRestoreOptions options;
  options.cluster = "lost";
  const auto done = group_restore(session, options);
  ASSERT_TRUE(done) << done.error().message;
  EXPECT_FALSE(session.report.failed()) << test::remarks_of(session);
  EXPECT_EQ(committed_[0], 30);
  EXPECT_EQ(committed_[1], 40);
}

}  // namespace
}  // namespace tributary::ops
