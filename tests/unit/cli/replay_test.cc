// A replay copies what the brokers can read. It says when records come from the archive.
#include "cli/link_verbs.h"
#include "cli/output_capture.h"
#include "cli/topics.h"
#include "fake_broker.h"
#include "tributary/control/own_tag.h"
#include "tributary/wire/archive_tag.h"
#include "tributary/wire/messages/list_offsets.h"

namespace tributary::cli {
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
      const bool is_whole = control::find_own_tag(request.unknown_tags, wire::kWholeArchiveTag).has_value();
      if (is_whole) has_asked_the_archive_ = true;
      const Offset found = time == kEarliest ? 0 : time == kFrom ? found_ : 100;
      topic.partitions.emplace_back().offset = is_whole ? found : std::max<Offset>(found, 50);
      response.encode(out, version);
      return true;
    });
  }

  std::string remarks(const std::string& from, const std::string& filter = "") {
    broker_.start();
    Session session;
    OutputCapture capture;
    open_session(session, broker_);
    ReplayOptions options;
    options.topic = "t";
    options.into = "again";
    options.from = from;
    options.filter = filter;
    options.dry_run = true;
    const Status done = replay(session, options);
    EXPECT_TRUE(done) << done.error().message;
    return capture.remarks;
  }

  test::FakeBroker broker_;
  Offset found_ = 20;  // the first record from kFrom on
  std::atomic<bool> has_asked_the_archive_ = false;
};

TEST_F(Replay, RecordsThatOnlyTheArchiveHas_AreCounted) {
  EXPECT_EQ(remarks("2026-12-20T10:00:00Z"),
            "the topic no longer has 30 of these offsets; the brokers read them from the archive\n");
}

TEST_F(Replay, SpanThatTheDisksHave_NeedsNoArchive) {
  found_ = 60;
  EXPECT_EQ(remarks("2026-12-20T10:00:00Z"), "");
  EXPECT_FALSE(has_asked_the_archive_);
}

TEST_F(Replay, WithoutATimeToBeginWith_TheBackupIsNotRead) {
  EXPECT_EQ(remarks(""), "");
  EXPECT_FALSE(has_asked_the_archive_);
}

TEST_F(Replay, Filter_IsNotCounted) {
  EXPECT_EQ(remarks("", R"(key == "a")"),
            "these offsets are counted before the filter; fewer records may be copied\n");
}

}  // namespace
}  // namespace tributary::cli
