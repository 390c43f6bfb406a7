// Fetches of links elsewhere, which send their filter along.
#include "broker/api/fetch_filter.h"
#include "broker/replication/filter_tag.h"

#include "running_broker.h"

namespace tributary::broker::test {
namespace {

using testing::ElementsAre;

constexpr int32_t kEndlessWaitMs = 120'000;      // longer than a test's delay: only a wake-up ends it
constexpr TimestampMs kNew = 1'700'000'001'000;  // what is written by default is older
constexpr std::string_view kOnlyNew = "timestamp >= 1700000001000";

class FetchFilterTest : public BrokerTest {
 protected:
  // What stays whole of a filtered answer, each batch as FIRST-LAST:RECORDS.
  static std::vector<std::string> shown(const Reply<wire::FetchResponse>& reply) {
    std::vector<std::string> all;
    const auto* data = only_partition(reply);
    if (data == nullptr || !data->records) return {"no answer"};
    for (ByteView bytes = *data->records; !bytes.empty();) {
      const auto batch = wire::BatchView::parse(bytes);
      if (!batch || !batch->crc_matches()) return {"no batch"};
      all.push_back(std::to_string(batch->base_offset()) + "-" + std::to_string(batch->last_offset()) + ":" +
                    std::to_string(batch->record_count()));
      bytes = bytes.subspan(batch->size());
    }
    return all;
  }
  wire::FetchRequest filtered(const FetchSpec& spec, std::string_view filter = kOnlyNew) const {
    auto request = fetch_request(topic_, spec);
    add_own_text(request.unknown_tags, filter);
    return request;
  }
  size_t write(const BatchSpec& spec) {
    const auto batch = make_batch(spec);
    EXPECT_EQ(produce(producer_, topic_, batch).error, ErrorCode::kNone);
    return batch.size();
  }

  RunningBroker broker_{with()};
  Client producer_ = broker_.client();
  Client consumer_ = broker_.client();
  Topic topic_ = create_topic(producer_, "t");
};
TRIBUTARY_ON_SHARDS(FetchFilterTest);

TEST_P(FetchFilterTest, Answer_IsAsIfTheLogHadBeenCompacted) {
  write({.records = 3});
  write({.records = 2, .timestamp = kNew});
  write({.records = 4, .timestamp = kNew - 1});
  write({});
  write({});
  EXPECT_THAT(shown(consumer_.call<wire::FetchResponse>(filtered({}), 17)),
              ElementsAre("0-2:0", "3-4:2", "5-8:3", "9-10:0"));
  EXPECT_THAT(shown(consumer_.call<wire::FetchResponse>(fetch_request(topic_), 17)),
              ElementsAre("0-2:3", "3-4:2", "5-8:4", "9-9:1", "10-10:1"))
      << "who sends no filter gets all";
}

// The shard filters only a few uncompressed records, and only with a simple filter.
TEST_P(FetchFilterTest, ShardAndReadPool_GiveTheSameAnswer) {
  Offset offset = 0;
  for (const BatchSpec& spec :
       {BatchSpec{}, BatchSpec{.value_size = 100'000}, BatchSpec{.codec = wire::Codec::kLz4}}) {
    BatchSpec two = spec;
    two.records = 2;
    two.timestamp = kNew - 1;
    write(two);
    for (const std::string& filter :
         {std::string(kOnlyNew), fmt::format(R"({} or key =~ "^none$")", kOnlyNew)})
      EXPECT_THAT(shown(consumer_.call<wire::FetchResponse>(filtered({.offset = offset}, filter), 17)),
                  ElementsAre(fmt::format("{}-{}:1", offset, offset + 1)));
    offset += 2;
  }
}

TEST_P(FetchFilterTest, LongPoll_WhatIsDroppedDoesNotEndIt_AndIsLookedAtOnce) {
  const auto fetch = consumer_.send(filtered({.max_wait_ms = kEndlessWaitMs}), 17);
  size_t bytes = 0;
  for (int i = 0; i < 20; ++i) {
    bytes += write({.records = 10, .value_size = 1000});
    ASSERT_TRUE(eventually([&] {
      return broker_.metric("tributary_fetch_filter_scanned_bytes_total") == static_cast<double>(bytes);
    }));
  }
  EXPECT_EQ(broker_.metric("tributary_fetch_filter_kept_bytes_total"), 0);
  const size_t kept = write({.timestamp = kNew});
  EXPECT_THAT(shown(consumer_.receive<wire::FetchResponse>(17, fetch)), ElementsAre("200-200:1"));
  EXPECT_EQ(broker_.metric("tributary_fetch_filter_scanned_bytes_total"), static_cast<double>(bytes + kept));
  EXPECT_EQ(broker_.metric("tributary_fetch_filter_kept_bytes_total"), static_cast<double>(kept));
}

TEST_P(FetchFilterTest, LongPoll_NothingIsKept_TellsHowFarItLooked) {
  write({.records = 5});
  write({.records = 5});
  EXPECT_THAT(shown(consumer_.call<wire::FetchResponse>(filtered({.max_wait_ms = 20}), 17)),
              ElementsAre("0-9:0"));
}

TEST_P(FetchFilterTest, MinBytes_CountsWhatIsKept) {
  const size_t size = make_batch({.timestamp = kNew}).size();
  const auto fetch = consumer_.send(
      filtered({.max_wait_ms = kEndlessWaitMs, .min_bytes = static_cast<int32_t>(2 * size)}), 17);
  for (const TimestampMs time : {kNew, kNew - 1, kNew - 1, kNew}) write({.timestamp = time});
  EXPECT_THAT(shown(consumer_.receive<wire::FetchResponse>(17, fetch)),
              ElementsAre("0-0:1", "1-2:0", "3-3:1"));
}

TEST_P(FetchFilterTest, Session_KeepsToItsFilterOrTakesAnother) {
  write({});
  const auto first = consumer_.call<wire::FetchResponse>(filtered({.session_epoch = 0}), 17);
  EXPECT_THAT(shown(first), ElementsAre("0-0:0"));
  const int32_t id = first->session_id;
  EXPECT_THAT(
      shown(consumer_.call<wire::FetchResponse>(filtered({.session_id = id, .session_epoch = 1}), 17)),
      ElementsAre("0-0:0"));
  EXPECT_THAT(shown(consumer_.call<wire::FetchResponse>(
                  filtered({.session_id = id, .session_epoch = 2}, "timestamp > 0"), 17)),
              ElementsAre("0-0:1"));
}

TEST_P(FetchFilterTest, WrongFilter_IsRefusedAndSaidWhy) {
  const auto reply = consumer_.call<wire::FetchResponse>(filtered({}, "timestamp >"), 17);
  ASSERT_TRUE(reply);
  EXPECT_EQ(reply->error_code, ErrorCode::kInvalidRequest);
  EXPECT_EQ(own_text(reply->unknown_tags),
            "filter, column 12: expected a field or a constant, not the end of the filter");
}

}  // namespace
}  // namespace tributary::broker::test
