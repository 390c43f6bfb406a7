// Hourly Avro files come into being while records are archived, each record in one of them.
#include <gmock/gmock.h>

#include "archive_test.h"
#include "tributary/archive/hour_folder.h"
#include "tributary/wire/messages/describe_configs.h"

namespace tributary::broker::test {
namespace {

constexpr TimestampMs kHour = 3'600'000, kFirstHour = 1'699'999'200'000;  // 2023-11-14 22:00 UTC

class HourlyWriterTest : public ArchiveTest {
 protected:
  RunningBroker::Overrides hourly() const {
    auto all = settings("");
    all.insert(all.end(), {"tributary.archive.hourly.topics=t", "tributary.archive.hourly.codec=uncompressed",
                           "tributary.archive.hourly.prefix=files/"});
    return all;
  }
  static bool is_mark(const std::string& key) { return key.ends_with("/_SUCCESS"); }
  // The hour that has just ended may be marked at any moment, so marks do not count.
  std::map<std::string, std::vector<uint8_t>> files() const {
    std::map<std::string, std::vector<uint8_t>> found;
    for (const auto& [key, content] : store_.objects())
      if (key.starts_with("files/") && !is_mark(key)) found.emplace(key, content);
    return found;
  }
  // Where the object is in the store.
  std::string folder_of(const archive::SegmentObject& object) const {
    for (const auto& [key, content] : store_.objects())
      if (key.ends_with(object.name())) return key.substr(0, key.rfind('/') + 1);
    return "";
  }
  // How often this stands in all files.
  size_t count(std::string_view text) const {
    size_t times = 0;
    for (const auto& [key, content] : files()) {
      const std::string_view all(reinterpret_cast<const char*>(content.data()), content.size());
      for (size_t at = all.find(text); at != std::string_view::npos; at = all.find(text, at + 1)) ++times;
    }
    return times;
  }
};
TRIBUTARY_ON_SHARDS(HourlyWriterTest);

TEST_P(HourlyWriterTest, EachHour_GetsAFile) {
  RunningBroker broker(hourly(), archive());
  Client client = broker.client();
  const Topic topic = create_topic(client, "t");
  for (int hour = 0; hour < 3; ++hour) {
    ASSERT_EQ(produce(client, topic, {.records = 2, .value_size = 20, .timestamp = kFirstHour + hour * kHour})
                  .error,
              ErrorCode::kNone);
  }
  const std::string value(20, 'v');
  ASSERT_TRUE(eventually([&] { return count(value) == 6; }));
  EXPECT_TRUE(files().begin()->first.starts_with("files/t/hourly/2023/11/14/22/t.0.0."))
      << files().begin()->first;
  EXPECT_TRUE(files().rbegin()->first.starts_with("files/t/hourly/2023/11/15/00/t.0."))
      << files().rbegin()->first;
}

TEST_P(HourlyWriterTest, FormatAndLayout_FollowTheSettings) {
  auto all = hourly();
  all.insert(all.end(), {"tributary.archive.hourly.format=parquet", "tributary.archive.hourly.layout=hive"});
  RunningBroker broker(all, archive());
  Client client = broker.client();
  ASSERT_EQ(produce(client, create_topic(client, "t"), {.timestamp = kFirstHour}).error, ErrorCode::kNone);
  ASSERT_TRUE(eventually([&] { return !files().empty(); }));
  const auto [name, content] = *files().begin();
  EXPECT_TRUE(name.starts_with("files/t/dt=2023-11-14/hr=22/t.0.0.") && name.ends_with(".parquet")) << name;
  EXPECT_TRUE(as_text(content).starts_with("PAR1") && as_text(content).ends_with("PAR1"));
}

TEST_P(HourlyWriterTest, SchemaInTheDirectory_MakesTypedFields) {
  const TempDirectory schemas;
  std::ofstream(schemas.path() + "/t.avsc")
      << R"({"type": "record", "name": "Flight", "fields": [{"name": "origin", "type": "string"}]})";
  auto all = hourly();
  all.push_back("tributary.archive.hourly.schema.dir=" + schemas.path());
  RunningBroker broker(all, archive());
  Client client = broker.client();
  wire::BatchBuilder builder({});
  for (const char* value : {R"({"origin": "Kennedy"})", "no object"})
    builder.append(kFirstHour, std::nullopt, as_bytes(value));
  ASSERT_EQ(produce(client, create_topic(client, "t"), builder.build()).error, ErrorCode::kNone);
  ASSERT_TRUE(eventually([&] { return count("Kennedy") == 1; }));
  EXPECT_EQ(count(R"("Kennedy")"), 0u) << "it is a field, and no JSON";
  EXPECT_EQ(count("no object"), 1u);
  EXPECT_TRUE(eventually([&] { return broker.metric("tributary_archive_hourly_unparsed_total") == 1; }));
}

TEST_P(HourlyWriterTest, RegisteredSchema_MakesTypedFieldsUnlessThatIsOff) {
  constexpr const char* kFlight =
      R"({"schema": "{\"type\":\"record\",\"name\":\"F\",\"fields\":[{\"name\":\"origin\",\"type\":\"string\"}]}"})";
  const std::string value = std::string("\0\0\0\0\1\x0e", 6) + "Kennedy";
  size_t rows = 0;
  for (const std::string is_on : {"false", "true"}) {
    auto all = hourly();
    all.insert(all.end(), {"schema.registry.listen=127.0.0.1:0", "schema.registry.id.range=0",
                           "tributary.archive.hourly.topics=true,false",
                           "tributary.archive.hourly.registered.schemas=" + is_on});
    RunningBroker broker(all, archive());
    const schema::Call call{"POST", "/subjects/" + is_on + "-value/versions", kFlight};
    schema::Reply reply;
    // The registry of a new cluster refuses while the broker looks for an earlier cluster in the archive.
    ASSERT_TRUE(eventually([&] {
      reply = broker.broker().call_registry(call, {{}, "127.0.0.1", true});
      return reply.status == 200;
    })) << reply.body;
    Client client = broker.client();
    wire::BatchBuilder builder({});
    builder.append(kFirstHour, std::nullopt, as_bytes(value));
    ASSERT_EQ(produce(client, create_topic(client, is_on), builder.build()).error, ErrorCode::kNone);
    ++rows;
    ASSERT_TRUE(eventually([&] { return count("Kennedy") == rows; }));
    EXPECT_EQ(count(R"("name":"origin")"), rows - 1);
    EXPECT_EQ(count(value), 1u);
  }
}

TEST_P(HourlyWriterTest, SchemaThatCannotBeLookedFor_HoldsTheFilesBack) {
  for (const bool is_loop : {false, true}) {
    const TempDirectory root;
    const std::string schemas = root.path() + "/schemas", topic = is_loop ? "t" : "u";
    if (is_loop) std::filesystem::create_symlink("schemas", schemas);
    auto all = hourly();
    all.insert(all.end(),
               {"tributary.archive.hourly.schema.dir=" + schemas, "tributary.archive.hourly.topics=t,u"});
    const size_t written = files().size();
    RunningBroker broker(all, archive());
    Client client = broker.client();
    ASSERT_EQ(produce(client, create_topic(client, topic), {.timestamp = kFirstHour}).error,
              ErrorCode::kNone);
    ASSERT_TRUE(eventually([&] { return broker.metric("tributary_archive_hourly_errors_total") > 0; }));
    EXPECT_EQ(files().size(), written);
    std::filesystem::remove(schemas);
    std::filesystem::create_directory(schemas);
    EXPECT_TRUE(eventually([&] { return files().size() == written + 1; }));
  }
}

// Brokers ask each other for the status before they mark an hour.
TEST_P(HourlyWriterTest, Stop_WhileTheStatusIsAskedFor_Ends) {
  wire::DescribeConfigsRequest request;
  request.resources.push_back({4, "1", {{"tributary.archive.status"}}, {}});
  for (int round = 0; round < 5; ++round) {
    RunningBroker broker(hourly(), archive());
    const auto answer = broker.client().call<wire::DescribeConfigsResponse>(request, 4);
    ASSERT_FALSE(answer->results.at(0).configs.empty());
    Client clients[] = {broker.client(), broker.client(), broker.client(), broker.client()};
    for (int i = 0; i < 1000; ++i) clients[i % 4].send(request, 4);
    broker.stop();
  }
}

TEST_P(HourlyWriterTest, Restart_WritesNoRecordTwice) {
  RunningBroker broker(hourly(), archive());
  const std::string value(20, 'v');
  for (int round = 0; round < 3; ++round) {
    Client client = broker.client();
    if (round == 0) create_topic(client, "t");
    for (int hour = 0; hour < 3; ++hour) {
      const TimestampMs time = kFirstHour + (3 * round + hour) * kHour;
      ASSERT_EQ(
          produce(client, Topic{"t", {}}, make_batch({.value_size = 20, .timestamp = time}), 0, -1, 9).error,
          ErrorCode::kNone);
    }
    if (round == 1) ASSERT_TRUE(eventually([&] { return count(value) >= 4; }));
    broker.kill_and_restart();
  }
  ASSERT_TRUE(eventually([&] { return count(value) == 9; })) << count(value);
}

TEST_P(HourlyWriterTest, RecordsOfNow_WaitForTheEndOfTheHour) {
  RunningBroker broker(hourly(), archive());
  Client client = broker.client();
  const Topic topic = create_topic(client, "t");
  const TimestampMs now = SystemClock().wall_ms();
  ASSERT_EQ(produce(client, topic, {.value_size = 20, .timestamp = now}).error, ErrorCode::kNone);
  ASSERT_TRUE(reaches(1));
  const TimestampMs end = (now / kHour + 1) * kHour;
  if (end - SystemClock().wall_ms() > 60'000) EXPECT_TRUE(files().empty());
}

TEST_P(HourlyWriterTest, CompleteHour_IsMarked) {
  RunningBroker broker(hourly(), archive());
  const TimestampMs before = SystemClock().wall_ms();
  {
    Client client = broker.client();
    const Topic topic = create_topic(client, "t", 3);
    ASSERT_EQ(produce(client, topic, {.value_size = 20, .timestamp = before - kHour}, 2).error,
              ErrorCode::kNone);
    ASSERT_EQ(produce(client, topic, {.value_size = 20, .timestamp = before - kHour}, 0).error,
              ErrorCode::kNone);
    ASSERT_TRUE(eventually([&] { return count(std::string(20, 'v')) == 2; }));
  }
  broker.kill_and_restart();  // takes up what the leader before has left
  const auto marks = [&] {
    std::vector<std::string> found;
    for (const auto& [name, content] : store_.objects())
      if (is_mark(name) && content.empty()) found.push_back(name);
    return found;
  };
  const auto folder = [](TimestampMs time) {
    return "files/" + archive::hour_folder("t", archive::hour_of(time, {}), archive::HourlyLayout::kCamus) +
           "/_SUCCESS";
  };
  ASSERT_TRUE(eventually([&] { return !marks().empty(); }));
  const TimestampMs after = SystemClock().wall_ms();
  for (const std::string& mark : marks())
    EXPECT_TRUE(mark == folder(before - kHour) || mark == folder(after - kHour)) << mark;
}

TEST_P(HourlyWriterTest, TopicThatIsChosenLater_GetsFilesOfWhatItHas) {
  auto settings = hourly();
  settings.push_back("tributary.archive.hourly.topics=other");
  settings.push_back("tributary.archive.topics=t");
  RunningBroker broker(settings, archive());
  Client client = broker.client();
  const Topic topic = create_topic(client, "t");
  ASSERT_EQ(produce(client, topic, {.value_size = 20, .timestamp = kFirstHour}).error, ErrorCode::kNone);
  ASSERT_TRUE(reaches(1));
  EXPECT_TRUE(files().empty());
  set_configs(client, kBrokerConfigs, "", {{"tributary.archive.hourly.topics", "t"}});
  EXPECT_TRUE(eventually([&] { return count(std::string(20, 'v')) == 1; }));
}

// What was archived before is still written, and the next topic of that name has files of its own.
TEST_P(HourlyWriterTest, DeletedTopic_KeepsItsRecordsApart) {
  RunningBroker broker(hourly(), archive());
  Client client = broker.client();
  for (int round = 1; round <= 2; ++round) {
    const Topic topic = create_topic(client, "t");
    ASSERT_EQ(produce(client, topic, {.value_size = 20, .timestamp = kFirstHour}).error, ErrorCode::kNone);
    ASSERT_TRUE(eventually([&] { return segments().size() == static_cast<size_t>(round); }));
    ASSERT_TRUE(eventually(
        [&] { return keys_with("/topic-").size() == static_cast<size_t>(round); }));  // its manifest
    ASSERT_TRUE(client.call<wire::DeleteTopicsResponse>(delete_request("t"), 6));
    EXPECT_TRUE(eventually([&] { return count(std::string(20, 'v')) == static_cast<size_t>(round); }));
  }
}

// A leader with a shorter log has stored other records from offset 1 on.
TEST_P(HourlyWriterTest, AfterAnUncleanElection_NewRecordsGetFiles) {
  RunningBroker broker(hourly(), archive());
  Client client = broker.client();
  const Topic topic = create_topic(client, "t");
  ASSERT_EQ(produce(client, topic, {.records = 1, .value_size = 20, .timestamp = kFirstHour}).error,
            ErrorCode::kNone);
  ASSERT_EQ(produce(client, topic, {.records = 2, .value_size = 20, .timestamp = kFirstHour}).error,
            ErrorCode::kNone);
  ASSERT_TRUE(eventually([&] { return count(std::string(20, 'v')) == 3; }));
  const auto before = files();
  broker.stop();
  wire::BatchOptions options;
  options.base_offset = 1;
  options.leader_epoch = LeaderEpoch{1};  // a broker refuses an archive with higher epochs than its own
  wire::BatchBuilder builder(options);
  for (int i = 0; i < 2; ++i) builder.append(kFirstHour, std::nullopt, as_bytes("of the new leader"));
  const auto batch = builder.build();
  const auto object = archive::describe(batch, 1, 3, 7);
  const std::string folder = folder_of(stored("t").front());
  ASSERT_TRUE(object && store_.put(folder + object->name(), batch));
  // The other leader is not among the replicas, so nobody would read that it has replaced this progress.
  for (const std::string& key : keys_with("/progress-")) ASSERT_TRUE(store_.remove(key));
  broker.restart();
  EXPECT_TRUE(eventually([&] { return count("of the new leader") == 2; }));
  EXPECT_EQ(count(std::string(20, 'v')), 3u) << "what was written stays";
  for (const auto& [name, content] : before) EXPECT_TRUE(files().contains(name)) << name;
}

}  // namespace
}  // namespace tributary::broker::test
