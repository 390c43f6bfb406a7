#include "registry_in_memory.h"

namespace tributary::schema {
namespace {

class RestTest : public testing::Test {
 protected:
  using Json = nlohmann::json;
  void set_level(const char* level) {
    ASSERT_EQ(call("PUT /config", {{"compatibility", level}})["compatibility"], level);
  }
  bool says(std::string_view part) const { return call.message.find(part) != std::string::npos; }
  RegistryInMemory call;
};

TEST_F(RestTest, EqualSchemas_HaveOneId) {
  EXPECT_EQ(call.add("a", record_with({"x"})), 1);
  const size_t written = call.log.size();
  EXPECT_EQ(
      call.add("a",
               {{"schema", R"({"name":"R","fields":[{"type":{"type":"int"},"name":"x"}],"type":"record"})"}}),
      1);
  EXPECT_EQ(call.log.size(), written);
  EXPECT_EQ(call.add("b", record_with({"x"})), 1);
  EXPECT_EQ(call.add("a", record_with({"x", "y?"})), 2);
  EXPECT_EQ(call("GET /subjects"), Json({"a", "b"}));
  EXPECT_EQ(call("GET /subjects?offset=1&limit=5"), Json({"b"}));
  EXPECT_EQ(call("GET /subjects/a/versions"), Json({1, 2}));
  EXPECT_EQ(call("GET /subjects/a/versions/latest")["id"], 2);
  EXPECT_EQ(call("GET /subjects/a/versions/1/schema")["name"], "R");
  EXPECT_EQ(call("GET /schemas/ids/1/subjects"), Json({"a", "b"}));
  EXPECT_EQ(call("GET /schemas/ids/2/versions")[0]["version"], 2);
  EXPECT_EQ(call("GET /schemas?latestOnly=True").size(), 2);
  EXPECT_EQ(call("POST /subjects/a", record_with({"x"}))["version"], 1);
  const Json first = call("GET /schemas/ids/1");
  EXPECT_EQ(first["subject"], "a");
  EXPECT_EQ(call("GET /schemas/guids/" + first["guid"].get<std::string>())["schema"], first["schema"]);
}

TEST_F(RestTest, WhatIsMissing_HasItsCode) {
  call.add("a", record_with({"x"}));
  EXPECT_EQ(call("GET /subjects/b/versions"), 40401);
  EXPECT_EQ(call("POST /subjects/b", record_with({"x"})), 40401);
  EXPECT_EQ(call("GET /subjects/a/versions/2"), 40402);
  EXPECT_EQ(call("GET /subjects/a/versions/0"), 42202);
  EXPECT_EQ(call("GET /schemas/ids/2"), 40403);
  EXPECT_EQ(call("POST /subjects/a", record_with({"y"})), 40403);
  EXPECT_EQ(call("GET /config/a"), 40408);
  EXPECT_EQ(call("GET /mode/a"), 40409);
  EXPECT_EQ(call("GET /associations/resources/-/a"), 404);
  EXPECT_EQ(call("PUT /subjects"), 405);
}

TEST_F(RestTest, BadRequests_AreRefusedWithTheCause) {
  EXPECT_EQ(call.add("a", "{"), 400);
  EXPECT_EQ(call.add("a", std::string(10'000, '[')), 400);
  EXPECT_EQ(call.add("a", Json::object()), 42201);
  EXPECT_EQ(call.add("a", {{"schema", 7}}), 42201);
  EXPECT_EQ(call.add("a", {{"schema", "{\"type\":\"nothing\"}"}}), 42201);
  EXPECT_TRUE(says("nothing")) << call.message;
  EXPECT_EQ(call.add("a", {{"schema", "\"int\""}, {"schemaType", "XML"}}), 42201);
  EXPECT_EQ(call.add("a", {{"schema", std::string(kLongestSchema + 1, 'x')}}), 42209);
  EXPECT_EQ(call.add("a\x01", record_with({})), 42208);
  EXPECT_EQ(call.add("a\xff", record_with({})), 400);
  EXPECT_EQ(call("PUT /config", {{"compatibility", "SOME"}}), 42203);
  EXPECT_EQ(call("PUT /config", {{"defaultRuleSet", {{"domainRules", {1}}}}}), 42205);
  EXPECT_EQ(call("PUT /mode", {{"mode", "SOME"}}), 42204);
  EXPECT_TRUE(call.log.empty());
}

TEST_F(RestTest, ListOfLargeSchemas_ComesInPages) {
  const Json large{
      {"schema",
       json_text(Json{{"type", "fixed"}, {"name", "F"}, {"size", 1}, {"doc", std::string(1'000'000, 'x')}})}};
  for (int i = 0; i < 34; ++i) ASSERT_EQ(call.add("s" + std::to_string(i), large), 1);
  call("GET /schemas");
  EXPECT_TRUE(says("ask with limit=33")) << call.message;
  EXPECT_EQ(call("GET /schemas?limit=33&offset=33").size(), 1);
}

TEST_F(RestTest, EachLevel_ChecksItsDirectionsAndVersions) {
  set_level("NONE");
  for (const Json& body : {record_with({"a"}), record_with({"a?", "b?"})}) call.add("s", body);
  // Version 1 lacks b and needs a. Version 2 needs nothing.
  const Json needs_b = record_with({"a", "b"}), lacks_a = record_with({"b?"}),
             needs_c = record_with({"a", "c"});
  const std::map<std::string, std::array<bool, 3>> verdicts = {{"NONE", {true, true, true}},
                                                               {"BACKWARD", {true, true, false}},
                                                               {"BACKWARD_TRANSITIVE", {false, true, false}},
                                                               {"FORWARD", {true, true, true}},
                                                               {"FORWARD_TRANSITIVE", {true, false, true}},
                                                               {"FULL", {true, true, false}},
                                                               {"FULL_TRANSITIVE", {false, false, false}}};
  for (const auto& [level, expected] : verdicts) {
    set_level(level.c_str());
    const auto fits = [&](const Json& body) {
      return call("POST /compatibility/subjects/s/versions", body)["is_compatible"] == true;
    };
    EXPECT_EQ((std::array{fits(needs_b), fits(lacks_a), fits(needs_c)}), expected) << level;
  }
  set_level("FULL_TRANSITIVE");
  EXPECT_EQ(call.add("s", needs_c), 409);
  EXPECT_TRUE(says("version 2") && says("/c") && says("FULL_TRANSITIVE")) << call.message;
  EXPECT_EQ(call.add("s", {{"schema", "{}"}, {"schemaType", "JSON"}}), 409);
  EXPECT_EQ(call("POST /compatibility/subjects/new/versions/latest", needs_c)["is_compatible"], true);
  EXPECT_EQ(call("POST /compatibility/subjects/s/versions/1?verbose=true", needs_b)["messages"].size(), 1);
}

TEST_F(RestTest, Config_ComesFromSubjectContextAndGlobal) {
  call("PUT /config/:.__GLOBAL:", {{"compatibility", "FULL"}});
  call("PUT /config", {{"compatibility", "none"}});
  call("PUT /config/a", {{"normalize", true}});
  EXPECT_EQ(call("GET /config/a"), Json({{"normalize", true}, {"compatibilityLevel", "NONE"}}));
  EXPECT_EQ(call("GET /config/:.eu:a?defaultToGlobal=true")["compatibilityLevel"], "FULL");
  call("DELETE /config");
  EXPECT_EQ(call("GET /config")["compatibilityLevel"], "FULL");
  call("PUT /config/other", {{"alias", "a"}});
  EXPECT_EQ(call("POST /subjects/other/versions", record_with({"x"}))["subject"], "a");
}

TEST_F(RestTest, OrderOfProperties_MakesNoOtherSchema) {
  const Json one{{"schema", R"({"type":"int","a":[{"x":1,"y":2}],"b":2})"}},
      other{{"schema", R"({"type":"int","b":2,"a":[{"y":2,"x":1}]})"}};
  call.add("s", other);
  EXPECT_EQ(call("POST /subjects/s", one)["id"], 1);
  EXPECT_EQ(call("POST /subjects/s?normalize=true", one)["id"], 1);
  EXPECT_EQ(call("POST /subjects/s", Json{{"schema", R"({"type":"int","b":2,"a":[{"y":1,"x":2}]})"}}), 40403);
}

TEST_F(RestTest, SoftDelete_HidesAVersionAndKeepsItsId) {
  call.add("a", record_with({"x"}));
  EXPECT_EQ(call("DELETE /subjects/a?permanent=true"), 40405);
  EXPECT_EQ(call("DELETE /subjects/a/versions/1?permanent=true"), 40407);
  EXPECT_EQ(call("DELETE /subjects/a"), Json({1}));
  EXPECT_EQ(call("DELETE /subjects/a"), 40404);
  EXPECT_EQ(call("DELETE /subjects/a/versions/1"), 40406);
  EXPECT_EQ(call("GET /subjects"), Json::array());
  EXPECT_EQ(call("GET /subjects?deleted=true"), Json({"a"}));
  EXPECT_TRUE(call("GET /schemas/ids/1").is_object());
  const Json again = call("POST /subjects/a/versions", record_with({"x"}));
  EXPECT_EQ(std::pair(again["version"], again["id"]), std::pair(Json(2), Json(1)));
  EXPECT_EQ(call("GET /subjects/a/versions?deletedOnly=true"), Json({1}));
}

TEST_F(RestTest, PermanentDelete_FreesNoId) {
  call.add("a", record_with({"x"}));
  call("PUT /config/a", {{"compatibility", "FULL"}});
  EXPECT_EQ(call("DELETE /subjects/a/versions/latest"), 1);
  EXPECT_EQ(call("DELETE /subjects/a/versions/1?permanent=true"), 1);
  call.compact();
  EXPECT_EQ(call("GET /schemas/ids/1"), 40403);
  EXPECT_EQ(call("GET /config/a"), 40408);
  EXPECT_EQ(call.add("a", record_with({"y"})), 2);
}

TEST_F(RestTest, References_AreResolvedAndProtected) {
  EXPECT_EQ(call.add("whole", whole_with_part(1)), 42201);
  call.add("part", record_with({"x"}, "Part"));
  EXPECT_EQ(call("POST /subjects/whole/versions", whole_with_part(-1))["references"][0]["version"], 1);
  EXPECT_EQ(call("GET /subjects/part/versions/1/referencedby"), Json({2}));
  const Json resolved = call("GET /schemas/ids/2?format=resolved");
  EXPECT_EQ(call("POST /subjects/whole", {{"schema", resolved["schema"]}})["id"], 2);
  EXPECT_EQ(call("DELETE /subjects/part"), 42206);
  call("DELETE /subjects/whole");
  EXPECT_EQ(call("DELETE /subjects/part"), Json({1}));
  EXPECT_EQ(call("DELETE /subjects/part?permanent=true"), 42206);  // the id 2 still needs it
}

TEST_F(RestTest, References_HaveTheSameLimitWhateverIsParsedAlready) {
  const auto add_link_of_chain = [&](size_t number) {
    Json body = record_with({}, "R" + std::to_string(number));
    if (number > 0)
      body["references"] = {{{"name", "before"}, {"subject", std::to_string(number - 1)}, {"version", 1}}};
    return call.add(std::to_string(number), body);
  };
  for (size_t number = 0; number <= kDeepestReference; ++number)
    ASSERT_EQ(add_link_of_chain(number), number + 1);
  EXPECT_EQ(add_link_of_chain(kDeepestReference + 1), 42201);
  EXPECT_TRUE(ParseCache().parsed(*call.store, *call.store->find(std::to_string(kDeepestReference), 1)));
}

TEST_F(RestTest, References_ToWhatAnotherClusterMayDelete_AreOnlyLookedUp) {
  RegistryInMemory region;
  region.add("part", record_with({"x"}, "Part"));
  region.add("whole", whole_with_part(1));
  call.copy_from("eu", region);
  Json body = whole_with_part(1);
  body["references"][0]["subject"] = ":.eu:part";
  EXPECT_EQ(call.add(":.eu:whole", body), 2);
  EXPECT_EQ(call.add("own", body), 42201);
  EXPECT_TRUE(says("a link copies")) << call.message;
}

TEST_F(RestTest, PermanentDelete_InATopicThatWasTakenOver_FreesNoIdBelowThoseOfALink) {
  RegistryInMemory region;
  for (const char* name : {"a", "b"}) region.add(name, record_with({name}));
  ASSERT_TRUE(call.append(record_of(*region.store->find("a", 1))));
  call.copy_from("eu", region);
  call("DELETE /subjects/a");
  call("DELETE /subjects/a?permanent=true");
  call.compact();  // and the link's topic is gone
  EXPECT_GT(call.add("c", record_with({"c"})), 1);
}

TEST_F(RestTest, Modes_RefuseChangesOrTakeIds) {
  Json with_id = record_with({"x"});
  with_id["id"] = 70;
  with_id["version"] = 4;
  EXPECT_EQ(call.add("a", with_id), 42205);
  call("PUT /mode", {{"mode", "IMPORT"}});
  EXPECT_EQ(call.add("a", record_with({"x"})), 42205);
  EXPECT_EQ(call("POST /subjects/a/versions", with_id)["version"], 4);
  with_id["schema"] = "\"int\"";
  EXPECT_EQ(call.add("b", with_id), 42205);
  call("PUT /mode", {{"mode", "READONLY"}});
  EXPECT_EQ(call.add("a", record_with({"x"})), 70);
  EXPECT_EQ(call.add("b", record_with({"y"})), 42205);
  EXPECT_EQ(call("DELETE /subjects/a"), 42205);
  EXPECT_EQ(call("PUT /mode", {{"mode", "IMPORT"}}), 42205);
  call("PUT /mode/b", {{"mode", "READWRITE"}});
  EXPECT_EQ(call.add("b", record_with({"y"})), 71);
  call("PUT /mode", {{"mode", "READONLY_OVERRIDE"}});
  EXPECT_EQ(call.add("b", record_with({"y", "z?"})), 42205);
}

TEST_F(RestTest, Contexts_MayHaveTheSameIdOnlyByImport) {
  EXPECT_EQ(call.add("a", record_with({"x"})), 1);
  EXPECT_EQ(call.add(":.test:b", record_with({"y?"})), 2);
  Json with_id = record_with({"y"});
  with_id["id"] = 1;
  call("PUT /contexts/.test/mode?force=true", {{"mode", "IMPORT"}});
  EXPECT_EQ(call("POST /contexts/.test/subjects/b/versions", with_id)["id"], 1);
  EXPECT_EQ(call("GET /contexts"), Json({".", ".test"}));
  EXPECT_EQ(call("GET /contexts/.test/subjects"), Json({":.test:b"}));
  EXPECT_EQ(call("GET /subjects?subjectPrefix=:.:"), Json({"a"}));
  for (const char* line : {"GET /schemas/ids/1/schema?subject=b", "GET /schemas/ids/1/schema?subject=:.test:",
                           "GET /contexts/.test/schemas/ids/1/schema"})
    EXPECT_EQ(call(line)["fields"][0]["name"], "y") << line;
  EXPECT_EQ(call("GET /schemas/ids/1/schema")["fields"][0]["name"], "x");
}

TEST_F(RestTest, Metadata_IsKeptAndInherited) {
  Json body = record_with({"x"});
  body["metadata"] = {{"properties", {{"major", "1"}}}};
  call.add("a", body);
  EXPECT_EQ(call.add("a", record_with({"x"})), 1);
  EXPECT_EQ(call("POST /subjects/a/versions", record_with({"x", "y?"}))["metadata"], body["metadata"]);
  EXPECT_EQ(call("GET /subjects/a/metadata?key=major&value=1")["version"], 2);
  call("PUT /config/a", {{"compatibilityGroup", "major"}});
  body = record_with({"z"});
  EXPECT_EQ(call.add("a", body), 409);
  body["metadata"] = {{"properties", {{"major", "2"}}}};
  EXPECT_EQ(call.add("a", body), 3);
}

TEST_F(RestTest, Rules_AreInheritedAlsoByASchemaThatComesBack) {
  call.add("a", record_with({"x"}));
  Json body = record_with({"x", "y?"});
  body["ruleSet"] = {{"domainRules", {"encrypt"}}};
  call.add("a", body);
  call("DELETE /subjects/a/versions/1");
  EXPECT_EQ(call("POST /subjects/a/versions", record_with({"x"}))["ruleSet"], body["ruleSet"]);
}

TEST_F(RestTest, Rights_ToOtherContexts_DoNotReachTheDefaultOne) {
  call.add(":.a:part", record_with({"x"}, "Part"));
  Json body = whole_with_part(1);
  body["references"][0]["subject"] = ":.a:part";
  call.add("secret", body);
  call.rights.allows = [](Right, std::string_view subject) { return subject.starts_with(":."); };
  EXPECT_EQ(call("PUT /mode/:.__GLOBAL:", {{"mode", "READONLY_OVERRIDE"}}), 40301);
  EXPECT_EQ(call("PUT /contexts/.__GLOBAL/config", {{"compatibility", "NONE"}}), 40301);
  EXPECT_EQ(call("DELETE /subjects/:.a:part"), 42206);
  EXPECT_FALSE(says("secret")) << call.message;
}

TEST_F(RestTest, Rights_ToASubject_DoNotResolveItsReferences) {
  call.add("part", record_with({"x"}, "Part"));
  call.add("whole", whole_with_part(1));
  call.rights.allows = [](Right, std::string_view subject) { return subject == "whole"; };
  EXPECT_TRUE(call("GET /schemas/ids/2").is_object());
  EXPECT_EQ(call("GET /schemas/ids/2?format=resolved"), 40301);
}

TEST_F(RestTest, CompleteList_IsDeniedIfItsContextHasAHiddenSubject) {
  call.add("open", record_with({"x"}));
  call.add(":.a:open", record_with({"x"}));
  call.add(":.a:secret", record_with({"y"}));
  call.rights.allows = [](Right, std::string_view subject) { return subject.ends_with("open"); };
  EXPECT_EQ(call("GET /subjects?complete=true&subjectPrefix=o"), Json({"open"}));
  // The answer does not depend on the rest of the prefix, so it cannot be used to guess names.
  for (const char* prefix : {"", ":*:o", ":.a:", ":.a:s", ":.a:x"}) {
    EXPECT_EQ(call(fmt::format("GET /subjects?complete=true&subjectPrefix={}", prefix)), 40301) << prefix;
    EXPECT_FALSE(says("secret")) << call.message;
  }
}

TEST_F(RestTest, Rights_HideAndProtectSubjects) {
  call.add("open", record_with({"x"}));
  call.add("part", record_with({"y"}, "Part"));
  call.rights.allows = [](Right right, std::string_view subject) {
    return subject == "open" && right <= Right::kWrite;
  };
  EXPECT_EQ(call("GET /subjects"), Json({"open"}));
  EXPECT_EQ(call("GET /schemas").size(), 1);
  EXPECT_TRUE(call("GET /schemas/ids/1").is_object());
  for (const char* line :
       {"GET /schemas/ids/2", "GET /schemas/ids/2?subject=open", "GET /subjects/part/versions",
        "GET /subjects/missing/versions", "DELETE /subjects/open", "PUT /config", "PUT /mode/open"})
    EXPECT_EQ(call(line), 40301) << line;
  EXPECT_EQ(call.add("open", whole_with_part(1)), 40301);
  call.rights.allows = [](Right right, std::string_view subject) {
    return subject == "open" && right != Right::kWrite;
  };
  EXPECT_EQ(call.add("open", record_with({"x"})), 1);
  EXPECT_EQ(call.add("open", record_with({"x", "y?"})), 40301);
  EXPECT_EQ(call("PUT /mode/open?force=true", {{"mode", "IMPORT"}}), 40301);
}

}  // namespace
}  // namespace tributary::schema
