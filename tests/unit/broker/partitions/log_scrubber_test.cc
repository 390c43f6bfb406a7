// Segments are read again to find what a disk has damaged.
#include <fstream>

#include "running_broker.h"

namespace tributary::broker::test {
namespace {

const std::string kCorrupt = "tributary_log_corrupt_batches_total";
const std::string kScrubbed = "tributary_log_scrubbed_bytes_total";

class LogScrubberTest : public BrokerTest {
 protected:
  // Closed segments of one batch each, and the active one.
  static void fill(RunningBroker& broker, int closed = 3, const std::string& topic = "t") {
    Client client = broker.client();
    create_topic(client, topic, 1, {{"segment.ms", "1000"}, {"retention.ms", "-1"}});
    add_segments(client, topic, 0, closed);
  }
  static void add_segments(Client& client, const std::string& topic, int first, int last) {
    for (int i = first; i <= last; ++i) {
      const auto batch =
          make_batch({.value_size = 1000, .timestamp = 1'700'000'000'000 + i * TimestampMs{60'000}});
      ASSERT_EQ(produce(client, Topic{topic, {}}, batch, 0, -1, 9).error, ErrorCode::kNone);
    }
  }
  static void damage_second_segment(const RunningBroker& broker, const std::string& topic) {
    std::fstream file(broker.data_directory() + "/" + topic + "-0/00000000000000000001.log",
                      std::ios::in | std::ios::out | std::ios::binary);
    file.seekp(500);
    file.put('X');
  }
};
TRIBUTARY_ON_SHARDS(LogScrubberTest);

TEST_P(LogScrubberTest, GoodSegments_AreReadOnce) {
  RunningBroker broker(with());
  fill(broker);
  broker.restart();
  EXPECT_TRUE(eventually([&] { return broker.metric(kScrubbed) > 3000; }));
  EXPECT_EQ(broker.metric(kCorrupt), 0);
}

TEST_P(LogScrubberTest, DamagedSegment_IsCounted) {
  RunningBroker broker(with());
  fill(broker);
  broker.stop();
  damage_second_segment(broker, "t");
  broker.start();
  EXPECT_TRUE(eventually([&] { return broker.metric(kCorrupt) == 1; }));
  EXPECT_TRUE(eventually([&] { return broker.metric(kScrubbed) > 2000; })) << "the others are read as well";
}

TEST_P(LogScrubberTest, SegmentsThatRetentionDeletes_FreeTheirSpaceDuringThePass) {
  RunningBroker broker(with({"log.scrub.max.bytes.per.second=2000", "log.retention.check.interval.ms=20"}));
  fill(broker, 120);  // the pass takes a minute
  broker.restart();
  ASSERT_TRUE(eventually([&] { return broker.metric(kScrubbed) > 4000; }));
  Client client = broker.client();
  set_configs(client, kTopicConfigs, "t", {{"retention.bytes", "110000"}, {"file.delete.delay.ms", "0"}});
  const std::string directory = broker.data_directory() + "/t-0/";
  ASSERT_TRUE(eventually([&] { return !std::filesystem::exists(directory + "00000000000000000009.log"); }));
  const auto is_deleted = [&](const auto& descriptor) {
    std::error_code closed;
    const std::string path = std::filesystem::read_symlink(descriptor, closed);
    return path.starts_with(directory) && path.find("deleted") != std::string::npos;
  };
  EXPECT_TRUE(eventually([&] {
    return std::ranges::count_if(std::filesystem::directory_iterator("/proc/self/fd"), is_deleted) == 0;
  }));
}

TEST_P(LogScrubberTest, LogThatGrows_DoesNotHoldUpTheOthers) {
  RunningBroker broker(with({"log.scrub.max.bytes.per.second=1000"}));
  for (const char* topic : {"t", "u"}) fill(broker, 3, topic);
  broker.stop();
  for (const char* topic : {"t", "u"}) damage_second_segment(broker, topic);
  broker.start();
  ASSERT_TRUE(eventually([&] { return broker.metric(kScrubbed) > 0; }));
  Client client = broker.client();
  for (const char* topic : {"t", "u"}) add_segments(client, topic, 4, 60);
  EXPECT_TRUE(eventually([&] { return broker.metric(kCorrupt) == 2; }));
}

TEST_P(LogScrubberTest, RateOfZero_ReadsNothingUntilItIsRaised) {
  RunningBroker broker(with({"log.scrub.max.bytes.per.second=0"}));
  fill(broker);
  broker.restart();
  EXPECT_EQ(broker.metric(kScrubbed), 0);
  broker.reload({"log.scrub.max.bytes.per.second=1000000"});
  EXPECT_TRUE(eventually([&] { return broker.metric(kScrubbed) > 3000; }));
}

}  // namespace
}  // namespace tributary::broker::test
