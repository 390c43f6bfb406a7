// The texts have the form that version 0.3.0 sends. Other versions must go on reading and writing them.
#include <gtest/gtest.h>

#include "tributary/reports/activity.h"
#include "tributary/reports/archive.h"
#include "tributary/reports/links.h"
#include "tributary/reports/node.h"

namespace tributary::reports {
namespace {

const Uuid kTopicId = *Uuid::parse("6-br2xvzT8KZIc7uDyolYg");

template <typename Report>
void expect_text(const Report& report, const std::string& text) {
  EXPECT_EQ(to_text(report), text);
  const auto read = read_parts<Report>({text});
  ASSERT_TRUE(read) << text << ": " << read.error().message;
  EXPECT_EQ(to_text(*read), text);
}

template <typename Question>
void expect_key(Question question, const typename Question::Arguments& arguments, const std::string& key) {
  EXPECT_EQ(question.key(arguments), key);
  EXPECT_EQ(question.key(question.read(key.substr(question.report.size()))), key);
}

TEST(Golden, Names) {
  EXPECT_EQ(
      std::vector({kHealth, kCuts, kReach, kOwnLogins, kOpenUses, kLinks, kArchiveStatus, kArchiveContents}),
      std::vector<std::string_view>({"tributary.health", "tributary.cuts", "tributary.reach.",
                                     "tributary.own.logins", "tributary.open.uses", "tributary.links",
                                     "tributary.archive.status", "tributary.archive.contents/"}));
}

TEST(Golden, Node) {
  expect_text(HealthEntry{.version = "0.2.1", .metadata_offset = 26},
              R"({"metadata_offset":26,"version":"0.2.1"})");
  expect_text(HealthEntry{.quorum_size = 3}, R"({"quorum_size":3})");
  expect_text(HealthEntry{.kind = "k", .severity = "warning", .text = "a \"b\"\n"},
              R"({"kind":"k","severity":"warning","subject":"","text":"a \"b\"\n"})");
  expect_text(Cut{2, "controller", "b:9093", ""},
              R"({"address":"b:9093","cause":"","node":2,"role":"controller"})");
  expect_text(OwnLogin{"User:ANONYMOUS", "brokers"}, R"({"at":"brokers","principal":"User:ANONYMOUS"})");
  expect_text(OwnLogin{"User:n", "controllers", "PLAIN", "refused"},
              R"({"at":"controllers","mechanism":"PLAIN","principal":"User:n","state":"refused"})");
  using namespace security;
  expect_text(AccessRule{{AclResourceType::kTopic, "t", AclPattern::kLiteral, "User:a", "::1",
                          AclOperation::kRead, AclPermission::kAllow}},
              R"({"host":"::1","operation":"READ","pattern_type":"LITERAL","permission":"ALLOW",)"
              R"("principal":"User:a","resource_name":"t","resource_type":"TOPIC"})");
}

TEST(Golden, Links) {
  const LinkPartition copy{"0", "gather", "again", "orders", 1, 2, "done", "why", true,
                           5,   {},       {},      0.5,      9, 6, 3,      101,   4};
  expect_text(
      copy,
      R"({"bytes":101,"dropped":3,"flow":"0","is_promoting":true,"kept":6,"lag":null,"lag_seconds":0.5,)"
      R"("lost_offsets":4,"mode":"gather","partition":1,"position":5,"reason":"why","records":9,)"
      R"("source_end":null,"source_partition":2,"source_topic":"orders","state":"done","topic":"again"})");
  expect_text(
      Links{1, {{"eu", "running", "", "c", {R"({"paused": false, "flows": []})"}, true, 7, 8}}},
      R"({"broker":1,"links":[{"cluster_id":"c","coordinator":true,"definition":{"flows":[],"paused":false},)"
      R"("flows":[],"group_errors":8,"group_offsets":7,"name":"eu","reason":"","returns":[],)"
      R"("state":"running","topics":[]}]})");
  expect_text(
      Link{.name = "eu", .topics = {{"t", "why"}}, .returns = {{"a", "no"}, {"b", "", {R"({"ends":[1]})"}}}},
      R"({"name":"eu","returns":[{"reason":"no","topic":"a"},{"reason":"","record":{"ends":[1]},"topic":"b"}],)"
      R"("topics":[{"reason":"why","topic":"t"}]})");
}

TEST(Golden, ArchiveStatus) {
  expect_text(
      ArchiveStatus{1, "c", "s3://b/", "", 2, 3, 4, {{"t", 1, 2, 3, 4, 5, 0, {}, 0, 0, {}}}, {}},
      R"({"broker":1,"cluster_id":"c","fault":"","last_uploads":2,"store":"s3://b/","stored_bytes":3,)"
      R"("stored_objects":4,"topics":[{"index_sum":2,"lag":4,"lag_bytes":5,"lag_seconds":0.0,)"
      R"("partitions":1,"topic":"t","unknown":3}]})");
  expect_text(ArchiveStatus{1, "c", "s", "slow", 0, 0, 0, {}, {{"late", "slow"}}},
              R"({"broker":1,"cluster_id":"c","fault":"slow","last_uploads":0,"problems":[{"kind":"late",)"
              R"("reason":"slow"}],"store":"s","stored_bytes":0,"stored_objects":0})");
  expect_text(ArchiveTopicLag{"t", 1, 0, 0, 0, 0, 0, 6, 7, INT64_MAX, 9},
              R"({"archived_until_ms":7,"hourly_complete_ms":6,"hourly_notes_version":9,)"
              R"("hourly_oldest_waiting_ms":9223372036854775807,"index_sum":0,"lag":0,"lag_bytes":0,)"
              R"("lag_seconds":0.0,"partitions":1,"topic":"t","unknown":0})");
  EXPECT_EQ(as_fault("no"), Parts{R"({"fault":"no"})"});
  EXPECT_EQ(as_fault("no", true), Parts{R"({"fault":"no","may_pass":true})"});
}

TEST(Golden, ArchiveContents) {
  expect_text(
      StoredTopic{"id", 1, 2, 3, 4, false, "u", "d", "r", "l", {{"retention.ms", "5"}}},
      R"({"configs":{"retention.ms":"5"},"damage":"d","deleted_ms":3,"has_manifest":false,"layout":"l",)"
      R"("partitions":1,"record":"r","stored_until_ms":4,"topic_id":"id","unfinished_copy_of":"u","written_ms":2})");
  expect_text(
      List<SpanFinding>{{{.damage = "d"},
                         {.gap = Range{1, 2}},
                         {.open_end = true},
                         {.partition = 1, .offsets = Range{0, 5}, .latest = 7}}},
      R"({"items":[{"damage":"d","partition":0},{"gap":[1,2],"partition":0},{"open_end":true,"partition":0},)"
      R"({"latest_ms":7,"offsets":[0,5],"partition":1}]})");
}

TEST(Golden, ArchiveQuestions) {
  const std::string ask = R"(tributary.archive.ask/{"ask":)";
  const Address address{"c", "t", kTopicId, 3};
  const std::string place = R"("cluster":"c","topic":"t","topic_id":"6-br2xvzT8KZIc7uDyolYg","partition":3)";
  expect_key(kCheckStore, {}, ask + R"("check"})");
  expect_key(kChosenTopics, {}, ask + R"("chosen"})");
  expect_key(kLeaderLogs, {}, ask + R"("partitions"})");
  expect_key(kHourlyTopics, {}, ask + R"("hourly"})");
  expect_key(kListObjects, {"p", "a"}, ask + R"("list","prefix":"p","after":"a"})");
  expect_key(kRecordedEnds, {"c"}, ask + R"("ends","cluster":"c"})");
  expect_key(kFiled, address, ask + R"("filed",)" + place + "}");
  expect_key(kAcceptGap, {address, 1, 2}, ask + R"("accept",)" + place + R"(,"from":1,"until":2})");
  expect_key(kRepair, {{kTopicId}}, ask + R"("repair","topic_ids":["6-br2xvzT8KZIc7uDyolYg"]})");
  expect_key(kReadObjects, {{{"x"}, {"k", address, "n", 9, 1}}},
             ask + R"("read","objects":[{"key":"x"},{"key":"k",)" + place +
                 R"(,"name":"n","size":9,"txn_index":1}]})");
  expect_key(kFileRows, {"k", 9, 1, 2, 3},
             ask + R"("rows","key":"k","size":9,"partition":1,"from":2,"until":3})");
}

TEST(Golden, ArchiveAnswers) {
  expect_text(StoreCheck{{{{"write", ""}}}, "s"}, R"({"items":[["write",""]],"store":"s"})");
  expect_text(ChosenTopic{"t", kTopicId, 1}, R"(["t","6-br2xvzT8KZIc7uDyolYg",1])");
  expect_text(LeaderLog{kTopicId, 1, {2, 3}, 4, 5, false, 6},
              R"(["6-br2xvzT8KZIc7uDyolYg",1,2,3,4,5,false,6])");
  expect_text(Page{{{{"k", 9}}}, "n"}, R"({"items":[["k",9]],"next":"n"})");
  expect_text(ReadObject{"k", "f", true}, R"(["k","f",true])");
  expect_text(RecordedEnd{kTopicId, 1, 2, 3, true}, R"(["6-br2xvzT8KZIc7uDyolYg",1,2,3,true])");
  expect_text(HourlyTopics{{{"t"}}, "f/", "UTC", true},
              R"({"folder":"f/","is_in_bucket":true,"items":["t"],"zone":"UTC"})");
  expect_text(HourlyTopics{}, R"({"items":[]})");
  expect_text(Filed{{}, 5, 1}, R"({"epoch":1,"items":[],"until":5})");
  expect_text(Filed{{{"f/"}}, 5, 1}, R"({"epoch":1,"items":["f/"],"until":5})");
  expect_text(FileRows{{{{0, 7, 1, -2}}}, "", {{3, {0, 1}}}},
              R"({"items":[[0,7,1,-2]],"spans":[[3,[0,1]]]})");
  expect_text(FileRows{{}, "d", {}}, R"({"damage":"d","items":[]})");
}

TEST(Golden, Activity) {
  const std::string ask = R"(tributary.activity/{"ask":)";
  expect_key(kSamples, {1}, ask + R"("samples","minutes":1})");
  expect_key(kTopicTallies, {}, ask + R"("topics"})");
  expect_key(kTopicTallies, {std::vector<std::string>{"t"}}, ask + R"("topics","topics":["t"]})");
  expect_key(kLeaderFacts, {}, ask + R"("partitions"})");
  expect_key(kLeaderFacts, {"t", {1}, {2}},
             ask + R"("partitions","topic":"t","partitions":[1],"times":[2]})");
  expect_key(kGroupLags, {{"g"}, 2}, ask + R"("lag","groups":["g"],"points":2})");
  expect_text(Activity<Sample>{.connections = 5, .size_bytes = 9, .items = {{1, 2, 3, 4, 5, 6, -1}}},
              R"({"connections":5,"size_bytes":9,"items":[[1,2,3,4,5,6,-1]]})");
  expect_text(Activity<TopicTally>{.items = {{"t", 1, 2, 3, 4, 5, 6, 7}}},
              R"({"items":[["t",1,2,3,4,5,6,7]]})");
  expect_text(
      Activity<LeaderFacts>{.has_archive = true, .items = {{9, 101, 2, 5, 7, 1, 4, 0, 3, 8, {{2, 6}}}}},
      R"({"has_archive":true,"items":[[9,101,2,5,7,1,4,0,3,8,2,6]]})");
  expect_text(Activity<GroupLags>{.is_off = true, .items = {{1, {{2, 3, 4}, {5, 6, 7}}, 8}}},
              R"({"is_off":true,"items":[[1,2,3,4,5,6,7,8]]})");
}

TEST(Golden, ClientsAndProgress) {
  expect_key(kTopicWriters, {"t"}, R"(tributary.activity/{"ask":"writers","topic":"t"})");
  expect_text(Activity<TopicWriter>{.is_partial = true, .items = {{"c", "User:u", "h", 1, 2, 3}}},
              R"({"is_partial":true,"items":[["c","User:u","h",1,2,3]]})");
  expect_text(Activity<TopicReader>{.items = {{"g", 1, 2}}}, R"({"items":[["g",1,2]]})");
  expect_text(
      GroupProgress{1, 2, {3, 4, 5}, {6, 7, 8}, 9, 10, Standstill{"t", 1, 2, 3, 4, true}},
      R"({"place":1,"age_ms":2,"last":[3,4,5],"earlier":[6,7,8],"deleted_unread":9,"moved":10,)"
      R"("standstill":{"topic":"t","partition":1,"committed":2,"next":3,"since":4,"is_unread":true}})");
}

TEST(OtherVersions, WhatTheyLack_StaysUnknown) {
  const auto copy = read_parts<LinkPartition>({R"({"topic":"t","lag":null})"}).value();
  EXPECT_FALSE(copy.lag || copy.kept || copy.lag_seconds);
  EXPECT_EQ(read_parts<StoredTopic>({"{}"})->stored_until, -1);
  EXPECT_EQ(read_parts<GroupLags>({"[0,1,2,3]"})->deleted_unread, std::nullopt);
}

TEST(OtherVersions, WhatTheyAdd_IsIgnored) {
  EXPECT_EQ(read_parts<Page>({R"({"later":[{}],"items":[["k",9,"later"]]})"})->items.at(0).size, 9U);
}

TEST(Reader, ValueOfAnotherType_IsAnError_AndKeepsTheDefault) {
  const std::string text = R"({"topic":1,"partitions":[1,"2",4294967296,3],"times":{}})";
  EXPECT_EQ(read_parts<SomePartitions>({text}).error().message, "topic is not as expected");
  EXPECT_EQ(understood<SomePartitions>(text).partitions, std::vector({1, 3}));
  for (const char* wrong : {R"({"items":[["k"]]})", R"({"items":[["k",-1]]})", "[]", "{", ""})
    EXPECT_FALSE(read_parts<Page>({wrong})) << wrong;
}

TEST(InParts, LongList_FitsIntoEntries_AndIsJoinedAgain) {
  const Page page{{std::vector<ListedObject>(1000, {std::string(100, 'k'), 1})}, "n"};
  const Parts parts = in_parts(page);
  EXPECT_EQ(parts.size(), 7U);
  for (const std::string& part : parts) EXPECT_EQ(understood<Page>(part).next, "n");
  EXPECT_EQ(to_text(read_parts<Page>(parts).value()), to_text(page));
}

TEST(InParts, ItemThatFitsNoEntry_IsAFault) {
  const Parts parts = in_parts(List<std::string>{{"a", std::string(INT16_MAX, 'b')}});
  EXPECT_TRUE(understood<Fault>(parts.at(0)).fault.starts_with("an item exceeds the limit of 32 KiB"));
}

}  // namespace
}  // namespace tributary::reports
