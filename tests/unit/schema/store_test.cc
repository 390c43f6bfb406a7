// Topics that other registries have written, compaction, and the copies that links bring.
#include <fmt/format.h>

#include <random>

#include "registry_in_memory.h"
#include "tributary/schema/names.h"

namespace tributary::schema {
namespace {

class StoreTest : public testing::Test {
 protected:
  using Json = nlohmann::json;

  static Record foreign(const std::string& key, const std::string& subject, int id, Json body) {
    body.update({{"subject", subject}, {"version", 1}, {"id", id}});
    return {key, json_text(body)};
  }
  static std::string key_of(const std::string& subject) { return Key{Key::Kind::kSchema, subject, 1}.text(); }
  std::string first_field(const std::string& id_and_query) {
    const Json schema = call("GET /schemas/ids/" + id_and_query);
    return schema.is_object() ? read_json(schema["schema"].get<std::string>())["fields"][0]["name"]
                              : "refused";
  }

  RegistryInMemory call, eu, us;
};

TEST_F(StoreTest, Records_HaveConfluentsFormat) {
  call.add("a", {{"schema", "\"int\""}});
  call("PUT /config", {{"compatibility", "FULL"}});
  EXPECT_EQ(call.log.at(1).key, R"({"keytype":"SCHEMA","subject":"a","version":1,"magic":1})");
  EXPECT_EQ(call.log.at(1).value, R"({"subject":"a","version":1,"id":1,"schema":"\"int\"","deleted":false})");
  EXPECT_EQ(call.log.at(2).key, R"({"keytype":"CONFIG","subject":null,"magic":0})");
}

TEST_F(StoreTest, TakenOverText_IsServedUnchangedAndFound) {
  ASSERT_TRUE(call.append(foreign(key_of("a"), "a", 41, record_with({"x"}))));
  EXPECT_EQ(call("GET /schemas/ids/41")["schema"], record_with({"x"})["schema"]);
  EXPECT_EQ(
      call.add("a", {{"schema", R"({"type":"record","name":"R","fields":[{"name":"x","type":"int"}]})"}}),
      41);
  EXPECT_EQ(call.add("b", record_with({"x"})), 41);
  EXPECT_EQ(call.add("c", record_with({"y"})), 42);
}

TEST_F(StoreTest, InvalidSchemaThatWasTakenOver_IsFoundButNotAdded) {
  const Json body{
      {"schema",
       R"({"type":"record","name":"R","namespace":"my-db","fields":[{"name":"x","type":"int","default":null}]})"}};
  ASSERT_TRUE(call.append(foreign(key_of("a"), "a", 50, body)));
  EXPECT_EQ(call.add("a", body), 50);
  EXPECT_EQ(call("POST /subjects/a", body)["id"], 50);
  EXPECT_EQ(call.add("b", body), 42201);
  EXPECT_EQ(call.add("a", record_with({"x"})), 51);
}

TEST_F(StoreTest, SubjectOfAMirror_GoesOnFromTheVersionsOfItsSource) {
  eu.site.id_range = 1;
  const Json id = eu.add("bids-value", record_with({"x"}));
  call.copy_from("eu", eu);
  call.site.origins_of = [](std::string_view) { return std::vector<Origin>{{"eu", "bids"}, {}}; };
  EXPECT_EQ(call.add("eu.bids-value", record_with({"x", "y"})), 409);
  EXPECT_EQ(call("DELETE /subjects/eu.bids-value"), 42205);
  EXPECT_EQ(call("POST /subjects/eu.bids-value/versions", record_with({"x", "y?"}))["version"], 2);
  EXPECT_EQ(call.add("eu.bids-value", record_with({"x"})), id);
  EXPECT_EQ(call("DELETE /subjects/eu.bids-value/versions/1"), 42205);
  EXPECT_EQ(call("DELETE /subjects/eu.bids-value"), Json({2}));
  EXPECT_EQ(call("GET /subjects/eu.bids-value/versions"), Json({1}));
}

TEST_F(StoreTest, PermanentDelete_RemovesEverySpellingAndKeepsTheHighestId) {
  ASSERT_TRUE(call.append(
      foreign(R"({"subject":"a","version":1,"magic":0,"keytype":"SCHEMA"})", "a", 9, record_with({"x"}))));
  call("DELETE /subjects/a/versions/1");
  call("DELETE /subjects/a?permanent=true");
  call.compact();
  EXPECT_EQ(call("GET /subjects?deleted=true"), Json::array());
  EXPECT_EQ(call.add("a", record_with({"y"})), 10);
}

TEST_F(StoreTest, RedpandasWriterThatLostARace_IsIgnored) {
  const auto key = [](int seq) {
    return fmt::format(R"({{"keytype":"SCHEMA","subject":"a","version":1,"magic":1,"seq":{},"node":0}})",
                       seq);
  };
  ASSERT_TRUE(call.append(foreign(key(0), "a", 1, record_with({"x"}))));
  ASSERT_TRUE(call.append(foreign(key(0), "a", 1, record_with({"y"}))));
  EXPECT_EQ(first_field("1"), "x");
}

TEST_F(StoreTest, ForeignAndBrokenRecords_StopNothingElse) {
  EXPECT_FALSE(call.append({"hello", "world"}));
  EXPECT_FALSE(call.append({key_of("a"), std::string(10'000, '[') + std::string(10'000, ']')}));
  EXPECT_FALSE(call.append(foreign(key_of("a"), "a", -1, record_with({"x"}))));
  EXPECT_FALSE(call.append({Key{Key::Kind::kConfig, ""}.text(), R"({"compatibilityLevel":"SOME"})"}));
  EXPECT_TRUE(call.append({R"({"keytype":"NOOP","magic":0})", std::nullopt}));
  EXPECT_TRUE(call.append({R"({"keytype":"ASSOC","magic":0})", "?"}));
  EXPECT_TRUE(call.append(foreign(key_of("broken"), "broken", 1, {{"schema", "{"}})));
  EXPECT_TRUE(call.append(foreign(key_of("part"), "part", 2, whole_with_part(1))));  // its own reference
  EXPECT_EQ(call.add("broken", record_with({"x"})), 42201);
  EXPECT_EQ(call("GET /schemas/ids/2?format=resolved"), 42201);
  EXPECT_THAT(call.message, testing::HasSubstr("cycle"));
  EXPECT_EQ(call.add("a", record_with({"x"})), 3);
}

TEST_F(StoreTest, RestoredTopic_DoesNotRepeatTheIdsThatItHasLost) {
  call.add("a", record_with({"x"}));
  const std::vector<Record> archived = call.log;
  std::set<int> given = {1, call.add("b", record_with({"y"})).get<int>()};
  for (const char* topic_id : {"second", "third"}) {
    call.log = archived;
    call.topic_id = topic_id;
    call.compact();
    const int id = call.add("b", record_with({"z"}));
    EXPECT_TRUE(given.insert(id).second);
    EXPECT_EQ(call.add("c", record_with({"w"})), id + 1);
    EXPECT_TRUE(given.insert(id + 1).second);
  }
}

TEST_F(StoreTest, LinkedContext_IsReadOnlyAndKeepsWhatItsSourceLoses) {
  eu.site.id_range = 1;
  eu.add("part", record_with({"x"}, "Part"));
  const std::string id = eu.add("bids-value", whole_with_part(1)).dump();
  EXPECT_EQ(std::stoi(id) / kIdsInRange, 1);
  call.copy_from("eu", eu);
  EXPECT_EQ(call("GET /schemas/ids/" + id)["references"][0]["subject"], ":.eu:part");
  EXPECT_EQ(call.add(":.eu:new", record_with({"x"})), 42205);
  EXPECT_EQ(call("PUT /mode/:.eu:", {{"mode", "READWRITE"}}), 42205);
  us.site.id_range = 1;  // the region starts again with nothing
  us.topic_id = "second";
  us.add("part", record_with({"other"}, "Part"));
  us.add("bids-value", record_with({"y"}));
  us("DELETE /subjects/part");
  us("DELETE /subjects/part?permanent=true");
  call.copy_from("eu", us);
  EXPECT_EQ(call("GET /subjects"), Json({":.eu:bids-value"}));
  EXPECT_EQ(
      call("GET /schemas/ids/" + id + "/schema?format=resolved")["fields"][0]["type"]["fields"][0]["name"],
      "x");
  EXPECT_EQ(call.store->totals().overlap, "");
}

TEST_F(StoreTest, OverlappingIds_AreChosenByTheTopicOrRefused) {
  eu.add("bids-value", record_with({"eu"}));
  us.add("bids-value", record_with({"us"}));
  call.add("own-value", record_with({"own"}));
  call.copy_from("eu", eu);
  call.copy_from("us", us);
  call.site.origins_of = [](std::string_view topic) -> std::vector<Origin> {
    if (topic == "us.bids") return {{"us", "bids"}};
    if (topic == "bids") return {{"eu", ""}, {"us", ""}, {}};
    return {};
  };
  EXPECT_EQ(first_field("1"), "own");
  EXPECT_EQ(first_field("1?subject=own-value"), "own");
  EXPECT_EQ(first_field("1?subject=us.bids-value"), "us");
  EXPECT_EQ(call("GET /subjects/us.bids-value/versions/latest")["subject"], ":.us:bids-value");
  EXPECT_EQ(first_field("1?subject=bids-value"), "refused");
  EXPECT_THAT(call.message, testing::HasSubstr("schema.registry.id.range"));
  EXPECT_THAT(call.store->totals().overlap, testing::HasSubstr("_schemas.eu"));
}

TEST_F(StoreTest, WithoutRanges_NoKnownIdIsGivenAndNoRepeatedOneIsGuessed) {
  eu.add("bids-value", record_with({"old"}));
  call.copy_from("eu", eu);
  EXPECT_EQ(call.add("own-value", record_with({"own"})), 2);
  us.add("bids-value", record_with({"new"}));  // the region starts again with nothing
  call.copy_from("eu", us);
  for (const char* query : {"1", "1?subject=bids-value", "1?subject=:.eu:bids-value"})
    EXPECT_EQ(first_field(query), "refused");
  EXPECT_THAT(call.store->totals().overlap, testing::HasSubstr("its successor"));
}

TEST_F(StoreTest, RandomCalls_SurviveCompactionAndNeverRepeatAnId) {
  for (unsigned seed = 0; seed < 30; ++seed) {
    std::mt19937 random(seed);
    RegistryInMemory one;
    std::map<Json, Json> schema_of_id;
    one("PUT /config", {{"compatibility", "NONE"}});
    for (int step = 0; step < 60; ++step) {
      const std::string subject = fmt::format("/subjects/s{}", random() % 3),
                        permanent = random() % 2 ? "?permanent=true" : "";
      if (const unsigned kind = random() % 4; kind < 2) {
        const Json version =
            one("POST " + subject + "/versions", record_with({fmt::format("f{}", random() % 8)}));
        ASSERT_EQ(schema_of_id.emplace(version["id"], version["schema"]).first->second, version["schema"])
            << seed;
      } else {
        one(fmt::format("DELETE {}{}{}", subject,
                        kind == 2 ? "" : fmt::format("/versions/{}", 1 + random() % 4), permanent));
      }
      if (random() % 5 > 0) continue;
      const Json before = one("GET /schemas?deleted=true");
      one.compact();
      ASSERT_EQ(one("GET /schemas?deleted=true"), before) << seed;
    }
  }
}

}  // namespace
}  // namespace tributary::schema
