// The archive keeps records for as long as it is told, and never shorter than the topic does.
#include "archive_test.h"
#include "tributary/archive/topic_manifest.h"

namespace tributary::broker::test {
namespace {

class ArchiveRetentionTest : public ArchiveTest {
 protected:
  RunningBroker::Overrides keeping_a_second() const {
    auto all = settings();
    all.push_back("tributary.archive.retention.ms=1000");
    return all;
  }
};
TRIBUTARY_ON_SHARDS(ArchiveRetentionTest);

TEST_P(ArchiveRetentionTest, OldRecords_AreDeletedWhereNothingKeepsThem) {
  RunningBroker broker(keeping_a_second(), archive());
  Client client = broker.client();
  // Topics are looked at in the order of their names.
  const std::map<std::string, Configs> topics{{"a-for-ever", {{"retention.ms", "-1"}}},
                                              {"b-compacted", {{"cleanup.policy", "compact"}}},
                                              {"b-kept-by-topic", {{"retention.ms", "999999999999"}}},
                                              {"c-deleted-compacted", {{"cleanup.policy", "compact"}}},
                                              {"d-old", {{"retention.ms", "1000"}}},
                                              {"e-deleted", {{"retention.ms", "-1"}}}};
  for (const auto& [name, configs] : topics) {
    const Topic topic = create_topic(client, name, 1, configs);
    wire::BatchBuilder keyed({});
    keyed.append(1'700'000'000'000, as_bytes("key"), as_bytes("value"));
    ASSERT_EQ(produce(client, topic, keyed.build(), 0).error, ErrorCode::kNone);
    const bool goes_at_once = name == "d-old";
    ASSERT_TRUE(goes_at_once || eventually([&] { return !stored(name).empty(); })) << name;
  }
  for (const char* name : {"c-deleted-compacted", "e-deleted"})
    ASSERT_TRUE(client.call<wire::DeleteTopicsResponse>(delete_request(name), 6));
  // A segment of the old one; a segment, the settings and at least four marks of the deleted one.
  EXPECT_TRUE(eventually(
      [&] { return broker.metric("kafka_server_brokertopicmetrics_remotedeleterequests_total") >= 7; }));
  EXPECT_TRUE(eventually([&] { return stored("d-old").empty() && stored("e-deleted").empty(); }));
  for (const char* name : {"a-for-ever", "b-compacted", "b-kept-by-topic", "c-deleted-compacted"})
    EXPECT_EQ(stored(name).size(), 1u) << name;
}

// Its older manifest does not tell whether it was compacted in the end.
TEST_P(ArchiveRetentionTest, DeletedTopicWithADamagedManifest_IsKept) {
  RunningBroker broker(keeping_a_second(), archive());
  Client client = broker.client();
  for (const std::string name : {"a-damaged", "b-whole"}) {
    const Topic topic = create_topic(client, name, 1, {{"retention.ms", "-1"}});
    ASSERT_EQ(produce(client, topic).error, ErrorCode::kNone);
    ASSERT_TRUE(reaches(1, name));
    const std::string newest =
        archive::manifest_key(cluster_of(client), name, topic.id, 9'000'000'000'000, 0);
    ASSERT_TRUE(name == "b-whole" || store_.put(newest, as_bytes("{")));
    ASSERT_TRUE(client.call<wire::DeleteTopicsResponse>(delete_request(name), 6));
  }
  ASSERT_TRUE(eventually([&] { return stored("b-whole").empty(); }));
  EXPECT_EQ(stored("a-damaged").size(), 1u);
}

}  // namespace
}  // namespace tributary::broker::test
