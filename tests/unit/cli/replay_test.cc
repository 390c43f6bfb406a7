// A replay copies what the brokers can read. It says when that is not all there was.
#include "cli/link_verbs.h"
#include "cli/output_capture.h"
#include "fake_broker.h"
#include "tributary/wire/messages/describe_configs.h"
#include "tributary/wire/messages/list_offsets.h"

namespace tributary::cli {
namespace {

using wire::ApiKey;

// Broker 1 with topic t, whose only partition begins at some offset and ends at 100.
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
      topic.partitions.emplace_back().offset = time == -1 ? 100 : time == -2 ? start_ : found_;
      response.encode(out, version);
      return true;
    });
    broker_.serve(
        ApiKey::kDescribeConfigs, 1, 4, [this](int16_t version, wire::Reader& in, wire::Writer& out) {
          wire::DescribeConfigsRequest request;
          EXPECT_TRUE(request.decode(in, version));
          wire::DescribeConfigsResponse response;
          auto& result = response.results.emplace_back();
          result.resource_name = request.resources.at(0).resource_name;
          auto& config = result.configs.emplace_back();
          const bool is_topic = request.resources.at(0).resource_type == 2;
          config.name = is_topic ? "remote.storage.enable" : "tributary.archive.status";
          config.value = is_topic ? reads_archive_ : R"({"cluster_id": "c", "topics": [{"topic": "t"}]})";
          response.encode(out, version);
          return true;
        });
  }

  std::string remarks() {
    broker_.start();
    Session session;
    OutputCapture capture;
    open_session(session, broker_);
    ReplayOptions options;
    options.topic = "t";
    options.into = "again";
    options.from = "2026-12-20T10:00:00Z";
    options.dry_run = true;
    const Status done = replay(session, options);
    EXPECT_TRUE(done) << done.error().message;
    return capture.remarks;
  }

  test::FakeBroker broker_;
  Offset start_ = 50, found_ = 50;
  const char* reads_archive_ = "false";
};

TEST_F(Replay, RecordsThatOnlyTheArchiveHas_AreNamed) {
  EXPECT_NE(remarks().find("'tributary restore t --into NAME --from 2026-12-20T10:00:00Z'"),
            std::string::npos);
}

TEST_F(Replay, TopicThatReadsTheArchive_HasAll) {
  reads_archive_ = "true";
  EXPECT_EQ(remarks(), "");
}

TEST_F(Replay, SpanThatTheDisksHave_NeedsNoArchive) {
  found_ = 60;
  EXPECT_EQ(remarks(), "");
}

}  // namespace
}  // namespace tributary::cli
