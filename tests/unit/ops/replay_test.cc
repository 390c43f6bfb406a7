// A replay copies what the brokers can read. It says when records come from the archive.
#include <gmock/gmock.h>
#include <librdkafka/rdkafka.h>

#include <random>

#include "fake_broker.h"
#include "tributary/link/placement.h"
#include "tributary/ops/batches.h"
#include "tributary/ops/link_verbs.h"
#include "tributary/ops/topics.h"
#include "tributary/wire/messages/describe_configs.h"
#include "tributary/wire/messages/fetch.h"
#include "tributary/wire/messages/list_offsets.h"
#include "tributary/wire/own_tags.h"
#include "tributary/wire/record_batch.h"

namespace tributary::ops {
namespace {

using wire::ApiKey;

constexpr TimestampMs kFrom = 1'797'760'800'000;  // 2026-12-20T10:00:00Z

// Broker 1 with topic t, whose only partition has the offsets from 50 to 100. Its archive has the earlier
// ones.
class Replay : public testing::Test {
 protected:
  void SetUp() override {
    broker_.serve(ApiKey::kMetadata, 0, 12, [this](int16_t version, wire::Reader&, wire::Writer& out) {
      wire::MetadataResponse response;
      response.brokers.push_back({1, "127.0.0.1", broker_.address().port, std::nullopt, {}});
      auto& topic = response.topics.emplace_back();
      topic.name = "t";
      topic.partitions.emplace_back().leader_id = 1;
      response.encode(out, version);
      return true;
    });
    broker_.serve(ApiKey::kListOffsets, 1, 7, [this](int16_t version, wire::Reader& in, wire::Writer& out) {
      wire::ListOffsetsRequest request;
      EXPECT_TRUE(request.decode(in, version));
      wire::ListOffsetsResponse response;
      auto& topic = response.topics.emplace_back();
      topic.name = "t";
      const TimestampMs time = request.topics.at(0).partitions.at(0).timestamp;
      const bool is_whole = wire::find_own_tag(request.unknown_tags, wire::kWholeArchiveTag).has_value();
      if (is_whole) has_asked_the_archive_ = true;
      const Offset found = time == kEarliest ? 0 : time == kFrom ? found_ : 100;
      auto& answer = topic.partitions.emplace_back();
      answer.offset = is_whole ? found : std::max<Offset>(found, 50);
      if (is_whole) answer.error_code = archive_error_;
      if (is_whole && time == kFrom && archived_ >= 0) answer.offset = archived_;
      response.encode(out, version);
      return true;
    });
    broker_.serve<wire::DescribeConfigsRequest>([](const auto&) { return wire::DescribeConfigsResponse{}; });
    broker_.serve<wire::FetchRequest>([this](const auto& request) {
      wire::FetchResponse response;
      auto& data = response.responses.emplace_back().partitions.emplace_back();
      data.last_stable_offset = last_stable_;
      data.aborted_transactions.emplace().push_back({7, 54, {}});
      const Offset offset = request.topics.at(0).partitions.at(0).fetch_offset;
      data.log_start_offset = readable_from_;
      data.error_code =
          offset < readable_from_ ? wire::ErrorCode::kOffsetOutOfRange : std::exchange(error_, {});
      if (data.error_code != wire::ErrorCode::kNone) return response;
      const auto batch = batches_.upper_bound(offset);
      if (batch != batches_.end()) data.records = batch->second;
      return response;
    });
  }

  // The transaction of producer 7 is aborted.
  void put(Offset offset, const std::vector<std::string>& values, ProducerId producer = kNoProducer) {
    wire::BatchBuilder builder(
        {.base_offset = offset, .producer_id = producer, .transactional = producer != kNoProducer});
    for (const std::string& value : values) builder.append(kFrom, std::nullopt, as_bytes(value));
    batches_[offset + builder.count()] = builder.build();
  }

  std::string remarks(const std::string& from, const std::string& filter = "") {
    broker_.start();
    Session session;
    open_session(session, broker_);
    ReplayOptions options;
    options.topic = "t";
    options.into = "again";
    options.from = from;
    options.filter = filter;
    options.dry_run = true;
    const auto done = replay(session, options);
    EXPECT_TRUE(done) << done.error().message;
    for (const ReplayPart& part : done.value().value().parts)
      parts_ += fmt::format("{} from {} to {}: {}", part.partition, part.start, part.end,
                            part.matching.value_or(0));
    std::string said = test::remarks_of(session);
    const auto take_out = [&](std::string_view line) {
      const size_t at = said.find(line);
      EXPECT_NE(at, std::string::npos) << line;
      if (at != std::string::npos) said.erase(at, line.size());
    };
    take_out("each record goes to the only partition of again\n");
    if (!from.empty()) take_out("the time range is from 2026-12-20T10:00:00.000Z (UTC) to the end\n");
    if (!from.empty() && filter.empty())
      take_out("in these offset ranges, only records with a timestamp in the time range are copied\n");
    return said;
  }

  std::map<Offset, std::vector<uint8_t>> batches_;  // by the offset behind them
  Offset last_stable_ = 101, readable_from_ = 0;
  wire::ErrorCode error_{};  // of the next fetch that is in range
  std::string parts_;        // with their matching records
  test::FakeBroker broker_;
  Offset found_ = 20;     // the first record from kFrom on
  Offset archived_ = -1;  // an earlier one that only a search of the archive finds
  wire::ErrorCode archive_error_{};
  std::atomic<bool> has_asked_the_archive_ = false;
};

TEST_F(Replay, LeaderIsNoLongerListed_ReadsFromItsSuccessor) {
  put(50, {"a", "b"});
  broker_.start();
  Session session;
  open_session(session, broker_);
  int records = 0;
  const auto end =
      read_batches(session.cluster(), {{"t", 0}, 3, 50, 52}, [&](const wire::BatchView& batch) -> Status {
        records += batch.record_count();
        return {};
      });
  ASSERT_TRUE(end) << end.error().message;
  EXPECT_EQ(records, 2);
}

TEST_F(Replay, RecordsThatOnlyTheArchiveHas_AreCounted) {
  EXPECT_EQ(remarks("2026-12-20T10:00:00Z"),
            "the topic no longer has 30 of these offsets; the brokers read them from the archive\n");
}

TEST_F(Replay, SpanThatTheDisksHave_NeedsNoArchive) {
  found_ = 60;
  EXPECT_EQ(remarks("2026-12-20T10:00:00Z"), "");
  EXPECT_EQ(parts_, "0 from 60 to 100: 0");
}

TEST_F(Replay, ArchivedRecordWithAFastClock_IsFound) {
  found_ = 60;
  archived_ = 7;
  EXPECT_EQ(remarks("2026-12-20T10:00:00Z"),
            "the topic no longer has 43 of these offsets; the brokers read them from the archive\n");
}

TEST_F(Replay, ArchiveThatCannotBeSearched_IsNamed) {
  found_ = 60;
  archive_error_ = wire::ErrorCode::kTopicAuthorizationFailed;
  EXPECT_THAT(remarks("2026-12-20T10:00:00Z"),
              testing::StartsWith("records that only the archive has are skipped"));
  EXPECT_EQ(parts_, "0 from 60 to 100: 0");
}

TEST(ReplayKeys, AreHashedAsByLibrdkafka) {
  std::mt19937 random(1);
  for (int round = 0; round < 2000; ++round) {
    std::vector<uint8_t> key(1 + random() % 40);
    for (uint8_t& byte : key) byte = static_cast<uint8_t>(random());
    const auto count = static_cast<int32_t>(1 + random() % 1000);
    ASSERT_EQ(link::partition_of_key(key, link::PartitionBy::kMurmur2, count),
              rd_kafka_msg_partitioner_murmur2(nullptr, key.data(), key.size(), count, nullptr, nullptr));
    ASSERT_EQ(link::partition_of_key(key, link::PartitionBy::kCrc32, count),
              rd_kafka_msg_partitioner_consistent(nullptr, key.data(), key.size(), count, nullptr, nullptr));
  }
}

TEST_F(Replay, WithoutATimeToBeginWith_TheBackupIsNotRead) {
  EXPECT_EQ(remarks(""), "");
  EXPECT_FALSE(has_asked_the_archive_);
}

TEST_F(Replay, Filter_CountsCommittedRecordsOfTheSpan) {
  found_ = 51;
  put(50, {R"({"a": 1})", R"({"a": 1})", R"({"a": 2})", "text"});
  put(54, {R"({"a": 1})"}, ProducerId{7});
  put(98, {R"({"a": 1})", R"({"a": 1})", R"({"a": 1})"});
  EXPECT_EQ(remarks("2026-12-20T10:00:00Z", R"(json("/a") == 1)"),
            "records that would be skipped because the filter cannot read their values: 1, such as "
            "partition 0, offset 53: the value is not valid JSON\n");
  EXPECT_EQ(parts_, "0 from 51 to 100: 3");
}

TEST_F(Replay, Filter_CountsOnBehindAGapAndAnErrorThatPasses) {
  put(98, {"a", "b"});
  readable_from_ = 98;
  error_ = wire::ErrorCode::kNotLeaderOrFollower;
  EXPECT_EQ(remarks("", R"(value == "a")"), "");
  EXPECT_EQ(parts_, "0 from 50 to 100: 1");
}

TEST_F(Replay, Filter_CountsUpToAnOpenTransaction) {
  put(50, {"a", "b"});
  last_stable_ = 52;
  EXPECT_EQ(remarks("", R"(value == "a")"),
            "partition 0 is counted up to offset 52, where an open transaction begins\n");
  EXPECT_EQ(parts_, "0 from 50 to 100: 1");
}

}  // namespace
}  // namespace tributary::ops
