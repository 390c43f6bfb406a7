// Large fetches are sent from the log's files. A client that reads slowly gets the records that there were,
// whatever happens to their files in the meantime.
#include <fcntl.h>

#include <filesystem>

#include "replica_move.h"

namespace tributary::broker::test {
namespace {

constexpr size_t kBatchBytes = 1 << 20;
constexpr int kSentBatches = 16;  // more than the sockets' buffers hold

std::vector<uint8_t> large_batch(int number, TimestampMs at) {
  wire::BatchBuilder builder({});
  const std::string value(kBatchBytes - 1000, static_cast<char>('a' + number % 26));
  builder.append(at + number, as_bytes("key"), as_bytes(value));
  return builder.build();
}

class SentFiles : public BrokerTest {
 protected:
  SentFiles()
      : broker_(with({"log.dirs=" + other_.path() + "/a," + other_.path() + "/b", "log.cleaner.backoff.ms=20",
                      "log.segment.delete.delay.ms=0", "log.retention.ms=-1",
                      "log.retention.check.interval.ms=20"})),
        client_(broker_.client()) {}

  // Sixteen batches in one segment, and a small one in the next.
  void fill() {
    topic_ = create_topic(client_, "large", 1, {{"segment.ms", "60000"}, {"max.message.bytes", "2000000"}});
    const TimestampMs begin = 1'700'000'000'000;
    for (int i = 0; i < kSentBatches; ++i)
      ASSERT_EQ(produce(client_, topic_, large_batch(i, begin)).error, ErrorCode::kNone);
    ASSERT_EQ(produce(client_, topic_, {.timestamp = begin + 120'000}).error, ErrorCode::kNone);
  }
  wire::FetchRequest fetch_all() const {
    return fetch_request(topic_,
                         {.partition_max_bytes = (kSentBatches + 1) * static_cast<int32_t>(kBatchBytes)});
  }
  std::filesystem::path segment() const {
    for (const char* directory : {"/a", "/b"}) {
      const std::filesystem::path path = other_.path() + directory + "/large-0/00000000000000000000.log";
      if (std::filesystem::exists(path)) return path;
    }
    return {};
  }
  double sent_from_files() const { return broker_.metric("tributary_network_sendfile_bytes_total"); }

  // Reads the beginning of a response, then calls `meanwhile`, then reads the rest.
  template <typename Meanwhile>
  void expect_same_records(Meanwhile meanwhile) {
    fill();
    const auto expected = client_.call<wire::FetchResponse>(fetch_all(), 12);
    ASSERT_EQ(fetched_offsets(expected).size(), static_cast<size_t>(kSentBatches));
    Client slow = broker_.client();
    const double before = sent_from_files();
    slow.send(fetch_all(), 12);
    ASSERT_TRUE(eventually([&] { return sent_from_files() > before; }));
    meanwhile();
    const auto got = slow.receive<wire::FetchResponse>(12);
    ASSERT_TRUE(got);
    EXPECT_TRUE(std::ranges::equal(*only_partition(got)->records, *only_partition(expected)->records));
  }

  TempDirectory other_;
  RunningBroker broker_;
  Client client_;
  Topic topic_;
};
TRIBUTARY_ON_SHARDS(SentFiles);

TEST_P(SentFiles, TopicDeleted_ClientStillGetsItsRecords) {
  expect_same_records([&] {
    ASSERT_TRUE(client_.call<wire::DeleteTopicsResponse>(delete_request("large"), 6));
    EXPECT_TRUE(eventually([&] { return segment().empty(); }));
  });
}

TEST_P(SentFiles, RecordsDeleted_ClientStillGetsThem) {
  expect_same_records([&] {
    wire::DeleteRecordsRequest request;
    auto& asked = request.topics.emplace_back();
    asked.name = "large";
    asked.partitions.push_back({0, -1, {}});
    ASSERT_TRUE(client_.call<wire::DeleteRecordsResponse>(request, 2));
    EXPECT_TRUE(eventually([&] { return segment().empty(); }));
  });
}

TEST_P(SentFiles, SegmentCompacted_ClientStillGetsAllRecords) {
  expect_same_records([&] {
    const auto before = std::filesystem::file_size(segment());
    set_configs(client_, kTopicConfigs, "large",
                {{"cleanup.policy", "compact"}, {"min.cleanable.dirty.ratio", "0"}});
    EXPECT_TRUE(eventually([&] {
      std::error_code missing;
      const auto now = std::filesystem::file_size(segment(), missing);
      return !missing && now < before;
    }));
  });
}

TEST_P(SentFiles, ReplicaMoved_ClientStillGetsItsRecords) {
  expect_same_records([&] {
    const bool in_a = segment().string().starts_with(other_.path() + "/a/");
    ASSERT_EQ(move_replica(broker_, other_.path() + (in_a ? "/b" : "/a"), "large"), ErrorCode::kNone);
    EXPECT_TRUE(eventually([&] { return broker_.metric("tributary_replica_moves_completed_total") == 1; }));
  });
}

TEST_P(SentFiles, PagesLeftTheCache_AreReadAgain) {
  expect_same_records([&] {
    const int file = ::open(segment().c_str(), O_RDONLY | O_CLOEXEC);
    ASSERT_EQ(::fsync(file), 0);
    ASSERT_EQ(::posix_fadvise(file, 0, 0, POSIX_FADV_DONTNEED), 0);
    ::close(file);
    // The broker trusts its last look at the cache for 50 ms, and holds a fetch at the end for as long.
    auto waiting = fetch_all();
    waiting.topics[0].partitions[0].fetch_offset = kSentBatches + 1;
    waiting.min_bytes = 1 << 20;
    waiting.max_wait_ms = 50;
    ASSERT_TRUE(client_.call<wire::FetchResponse>(waiting, 12));
  });
  EXPECT_GT(broker_.metric("tributary_network_sendfile_readahead_bytes_total"), 0);
}

// Somebody else has cut the file. The response's length is already sent, so it cannot end well.
TEST_P(SentFiles, FileShorterThanItWas_ConnectionIsClosed) {
  fill();
  Client slow = broker_.client();
  slow.send(fetch_all(), 12);
  ASSERT_TRUE(eventually([&] { return sent_from_files() > 0; }));
  std::filesystem::resize_file(segment(), kBatchBytes);
  EXPECT_FALSE(slow.receive_frame());
}

}  // namespace
}  // namespace tributary::broker::test
