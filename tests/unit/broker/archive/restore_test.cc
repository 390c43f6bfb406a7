// A topic comes back from the archive: into another cluster, with its offsets, and writable once all of it is
// there.
#include <gmock/gmock.h>

#include "archive_test.h"

namespace tributary::broker::test {
namespace {

using testing::AllOf;
using testing::HasSubstr;

class RestoreTest : public ArchiveTest {
 protected:
  // Ten batches of two records in partition 1, a second apart.
  void SetUp() override {
    RunningBroker broker(settings(), archive());
    Client client = broker.client();
    const Topic topic = create_topic(client, "t", 2);
    cluster_id_ = cluster_of(client);
    topic_id_ = topic.id;
    for (int i = 0; i < 10; ++i)
      ASSERT_EQ(produce(client, topic, {.records = 2, .timestamp = kBegin + i * 1000}, 1).error,
                ErrorCode::kNone);
    ASSERT_TRUE(reaches(20, "t", 1));
    before_ = records(client, "t");
  }

  void restore(Client& client, const std::string& span = "", const Configs& configs = {}) const {
    restore_copy(client, cluster_id_, topic_id_, span, configs);
  }
  // Of partition 1, without the leader epochs, which are those of each cluster.
  static std::vector<uint8_t> records(Client& client, const std::string& topic, Offset from = 0) {
    wire::MetadataRequest request;
    request.topics->emplace_back().name = topic;
    const auto known = client.call<wire::MetadataResponse>(request, 12);
    const auto reply = client.call<wire::FetchResponse>(
        fetch_request({topic, known->topics.at(0).topic_id}, {.offset = from, .partition = 1}), 17);
    const auto* data = only_partition(reply);
    if (data == nullptr || !data->records) return {};
    std::vector<uint8_t> bytes(data->records->begin(), data->records->end());
    for (size_t at = 0; at < bytes.size();) {
      const MutableBytes batch(bytes.data() + at, bytes.size() - at);
      wire::stamp_leader_epoch(batch, LeaderEpoch{0});
      at += wire::BatchView::parse(batch)->size();
    }
    return bytes;
  }
  // The offsets of all batches, which have one record each. A fetch returns those of one segment.
  static std::vector<int64_t> batches_of(Client& client, const std::string& topic) {
    std::vector<int64_t> all;
    for (;;) {
      const auto some = base_offsets(records(client, topic, all.empty() ? 0 : all.back() + 1));
      if (some.empty()) return all;
      all.insert(all.end(), some.begin(), some.end());
    }
  }
  std::string newest_manifest(const Uuid& copy) const {
    const auto keys = keys_with(fmt::format("/copy/{}/topic-", copy.to_string()));
    return keys.empty() ? "" : std::string(as_text(store_.objects().at(keys.back())));
  }
  static bool becomes_writable(Client& client, Produced& written) {
    return eventually([&] {
      written = produce(client, Topic{"copy", {}}, make_batch(), 1, -1, 9);
      return written.error == ErrorCode::kNone;
    });
  }
  // What the broker tells the command about the archived topic.
  std::string contents(Client& client) const {
    const std::string id = std::to_string(
        client.call<wire::MetadataResponse>(wire::MetadataRequest{}, 12)->brokers.at(0).node_id);
    const std::string key = fmt::format("tributary.archive.contents/{}/t", cluster_id_);
    wire::DescribeConfigsRequest request;
    request.resources.push_back({kBrokerConfigs, id, {{key}}, {}});
    const auto reply = client.call<wire::DescribeConfigsResponse>(request, 4);
    return std::string(reply->results.at(0).configs.at(0).value.value_or(""));
  }

  static constexpr TimestampMs kBegin = 1'700'000'000'000;
  std::string cluster_id_;
  Uuid topic_id_;
  std::vector<uint8_t> before_;
};
TRIBUTARY_ON_SHARDS(RestoreTest);

TEST_P(RestoreTest, WholeTopic_ComesBackWithItsOffsets) {
  RunningBroker broker(settings(""), archive());
  Client client = broker.client();
  ASSERT_NE(cluster_of(client), cluster_id_);
  restore(client);
  Produced written;
  ASSERT_TRUE(becomes_writable(client, written));
  EXPECT_EQ(written.base_offset, 20);
  auto all = records(client, "copy");
  ASSERT_GT(all.size(), before_.size());
  all.resize(before_.size());
  EXPECT_EQ(all, before_);
}

TEST_P(RestoreTest, SpanOfTime_BeginsAboveOffsetZero) {
  RunningBroker broker(settings("copy"), archive());
  Client client = broker.client();
  restore(client, fmt::format(R"(, "from_ms": {}, "until_ms": {})", kBegin + 3000, kBegin + 6000));
  Produced written;
  ASSERT_TRUE(becomes_writable(client, written));
  EXPECT_EQ(written.base_offset, 12);
  EXPECT_EQ(base_offsets(records(client, "copy", 6)), (std::vector<int64_t>{6, 8, 10, 12}));
  ASSERT_TRUE(eventually([&] { return !stored("copy", 1).empty(); }));
  EXPECT_EQ(broker.metric("tributary_archive_lost_offsets_total"), 0) << "there were no earlier ones";
}

TEST_P(RestoreTest, ManifestOfTheCopy_NamesItsOrigin) {
  RunningBroker broker(settings("copy"), archive());
  Client client = broker.client();
  const Topic copy = restore_copy(client, cluster_id_, topic_id_);
  const std::string origin = fmt::format(R"("restored_from":"{}/t/{}")", cluster_id_, topic_id_.to_string());
  ASSERT_TRUE(eventually([&] { return newest_manifest(copy.id).find(origin) != std::string::npos; }));
  Produced written;
  ASSERT_TRUE(becomes_writable(client, written));
  ASSERT_TRUE(client.call<wire::DeleteTopicsResponse>(delete_request("copy"), 6));
  const Topic other = create_topic(client, "copy");
  ASSERT_TRUE(eventually([&] { return !newest_manifest(other.id).empty(); }));
  EXPECT_EQ(newest_manifest(other.id), R"({"configs":{},"partitions":1,"replicas":1})")
      << "it only has the same name";
}

// The topic is archived after the cleaner has removed offsets 0 and 1, and 3 and 4.
TEST_P(RestoreTest, CompactedTopic_KeepsItsGaps) {
  const Configs compacted{
      {"cleanup.policy", "compact"}, {"segment.ms", "1000"}, {"min.cleanable.dirty.ratio", "0.01"}};
  const std::vector<int64_t> left{2, 5, 6};
  auto quick = settings("");
  quick.push_back("log.cleaner.backoff.ms=20");
  RunningBroker broker(quick, archive());
  Client client = broker.client();
  const Topic topic = create_topic(client, "t", 2, compacted);
  TimestampMs time = kBegin;
  for (const char* key : {"a", "a", "b", "a", "a", "a", "c"}) {
    wire::BatchBuilder builder({});
    builder.append(time += 60'000, as_bytes(key), as_bytes("value"));
    ASSERT_EQ(produce(client, topic, builder.build(), 1).error, ErrorCode::kNone);
  }
  ASSERT_TRUE(eventually([&] { return batches_of(client, "t") == left; }));
  set_configs(client, kBrokerConfigs, "", {{"tributary.archive.topics", "t"}});
  ASSERT_TRUE(
      eventually([&] { return !keys_with(fmt::format("{}/1/{:020}-", topic.id.to_string(), 6)).empty(); }));
  restore_copy(client, cluster_of(client), topic.id, "", {{"cleanup.policy", "compact"}});
  EXPECT_TRUE(eventually([&] { return batches_of(client, "copy") == left; }));
  wire::BatchBuilder next({});
  next.append(time, as_bytes("d"), as_bytes("value"));
  const auto batch = next.build();
  EXPECT_TRUE(
      eventually([&] { return produce(client, Topic{"copy", {}}, batch, 1, -1, 9).base_offset == 7; }));
}

TEST_P(RestoreTest, StoreThatFails_DelaysIt) {
  RunningBroker broker(settings(""), archive());
  Client client = broker.client();
  store_.set_fault(Error{Errc::kIo, "out of order"});
  restore(client);
  ASSERT_TRUE(eventually([&] { return broker.metric("tributary_link_stalled_partitions") > 0; }));
  EXPECT_NE(produce(client, Topic{"copy", {}}, make_batch(), 1, -1, 9).error, ErrorCode::kNone);
  store_.set_fault(std::nullopt);
  Produced written;
  ASSERT_TRUE(becomes_writable(client, written));
  EXPECT_EQ(written.base_offset, 20);
}

// Partition 0 has no records.
TEST_P(RestoreTest, Contents_TellUntilWhenThereAreRecords) {
  RunningBroker broker(settings(""), archive());
  Client client = broker.client();
  EXPECT_THAT(contents(client), HasSubstr(R"("stored_until_ms":170000000900)"));
}

TEST_P(RestoreTest, Contents_NameADamagedManifest) {
  RunningBroker broker(settings(""), archive());
  Client client = broker.client();
  const std::string damaged =
      fmt::format("{}/t/{}/topic-9999999999999-0.json", cluster_id_, topic_id_.to_string());
  ASSERT_TRUE(store_.put(damaged, as_bytes("{")));
  EXPECT_THAT(contents(client),
              AllOf(HasSubstr(R"("damage":")" + damaged), HasSubstr(R"("has_manifest":true)")));
  for (const std::string& key : keys_with("/topic-")) ASSERT_TRUE(store_.replace(key, {}));
  EXPECT_THAT(contents(client), AllOf(HasSubstr(R"("has_manifest":false)"), HasSubstr(R"("partitions":2)")));
}

TEST_P(RestoreTest, ContentsThatNoStringCanCarry_AreAFault) {
  RunningBroker broker(settings(""), archive());
  Client client = broker.client();
  const auto fault_of = [&](const std::string& path) {
    const std::string key = "tributary.archive.contents/" + path;
    wire::DescribeConfigsRequest request;
    request.resources.push_back({kBrokerConfigs, "1", {{key}}, {}});
    const auto reply = client.call<wire::DescribeConfigsResponse>(request, 4);
    return std::string(reply->results.at(0).configs.at(0).value.value_or("").substr(0, 20));
  };
  const std::string long_text(40'000, 'x');
  ASSERT_TRUE(store_.put("other/settings-1-1.json", as_bytes("[\"" + long_text + "\"]")));
  EXPECT_EQ(fault_of("other/@settings"), R"({"fault":"an item ex)");
  store_.set_fault(Error{Errc::kIo, long_text});
  EXPECT_EQ(fault_of("other/t"), R"({"fault":"xxxxxxxxxx)");
}

// Offset 7 is the second one of a batch.
TEST_P(RestoreTest, DeletedRecords_StayDeleted) {
  ASSERT_TRUE(archive::delete_until(store_, {cluster_id_, "t", topic_id_, 1}, 7));
  for (const char* reads_archive : {"false", "true"}) {
    RunningBroker broker(settings(""), archive());
    Client client = broker.client();
    restore(client, "", {{"remote.storage.enable", reads_archive}});
    Produced written;
    ASSERT_TRUE(becomes_writable(client, written));
    EXPECT_EQ(written.base_offset, 20);
    EXPECT_TRUE(records(client, "copy", 6).empty()) << reads_archive;
    EXPECT_FALSE(records(client, "copy", 7).empty()) << reads_archive;
    broker.stop();
  }
}

// Does not take the copy at first, and counts how many objects of the topic are read before they are stored
// again.
class BusyStore final : public Door {
 public:
  struct Counts {
    std::atomic<int> refused, read, stored, most_ahead;
  };
  BusyStore(MemoryStore& store, Counts& counts) : Door(store), counts_(counts) {}
  Status put(const std::string& key, ByteView content) override {
    const bool is_copy = key.find("/copy/") != std::string::npos && key.ends_with(".log");
    if (is_copy && counts_.refused < 2) {
      ++counts_.refused;
      return fail(Errc::kIo, "busy");
    }
    // One object of the copy can have several batches.
    if (is_copy) counts_.stored += static_cast<int>(base_offsets({content.begin(), content.end()}).size());
    return Door::put(key, content);
  }
  Result<std::vector<uint8_t>> get(const std::string& key, uint64_t position, uint64_t size) override {
    if (key.ends_with(".log")) {
      ++counts_.read;
      counts_.most_ahead = std::max(counts_.most_ahead.load(), counts_.read - counts_.stored);
    }
    return Door::get(key, position, size);
  }

 private:
  Counts& counts_;
};

TEST_P(RestoreTest, SlowArchive_LimitsWhatTheDisksMustHold) {
  MemoryStore source;  // each batch in an object of its own
  size_t batch_size = 0;
  for (const auto& [key, content] : store_.objects()) {
    const std::string folder = key.substr(0, key.rfind('/') + 1);
    if (!key.ends_with(".log")) ASSERT_TRUE(source.put(key, content));
    for (ByteView rest = content; key.ends_with(".log") && !rest.empty(); rest = rest.subspan(batch_size)) {
      const auto batch = wire::BatchView::parse(rest);
      batch_size = batch->size();
      const auto object =
          archive::describe(rest.first(batch_size), batch->base_offset(), batch->next_offset(), 1);
      ASSERT_TRUE(source.put(folder + object->name(), rest.first(batch_size)));
    }
  }
  BusyStore::Counts counts{};
  auto limited = settings("");
  limited.push_back(fmt::format("tributary.archive.max.waiting.bytes={}", 4 * batch_size));
  RunningBroker broker(limited, [&](BrokerOptions& options) {
    options.open_archive = [&](const auto&) { return std::make_unique<BusyStore>(source, counts); };
  });
  Client client = broker.client();
  restore(client, "", {{"remote.storage.enable", "true"}});
  Produced written;
  ASSERT_TRUE(becomes_writable(client, written));
  EXPECT_EQ(written.base_offset, 20);
  EXPECT_EQ(counts.read, 10);
  EXPECT_LE(counts.most_ahead, 6) << "half of what may wait, and what was on its way";
}

}  // namespace
}  // namespace tributary::broker::test
