// A schema keeps its id, its GUID and its meaning, whoever has stored it and wherever it is asked for.
#include "registry_in_memory.h"
#include "tributary/schema/adoption.h"

namespace tributary::schema {
namespace {

using testing::HasSubstr;

class SchemaIdentity : public testing::Test {
 protected:
  using Json = nlohmann::json;

  static Json typed(const char* type, const std::string& text) {
    return {{"schemaType", type}, {"schema", text}};
  }
  static Json proto(const std::string& text) { return typed("PROTOBUF", "syntax = \"proto3\"; " + text); }

  // As another registry has written it.
  void take_over(const std::string& subject, int id, Json value) {
    const Json key{{"keytype", "SCHEMA"}, {"subject", subject}, {"version", 1}, {"magic", 1}};
    value.update({{"subject", subject}, {"version", 1}, {"id", id}, {"deleted", false}});
    ASSERT_TRUE(call.append({json_text(key), json_text(value)}));
  }
  std::string decoded(int id, const std::string& data) {
    ParseCache cache;
    const auto schema =
        cache.parsed(*call.store, *choose(*call.store, id, "", call.site.origins_of).value().version);
    std::string json;
    const Status status = schema ? (*schema)->to_json(as_bytes(data), json) : tl::unexpected(schema.error());
    return status ? json : status.error().message;
  }
  void promote(const Promotion& promotion) {
    int rounds = 0;
    for (std::vector<Record> next; !(next = adopt(promotion, *call.store)).empty();) {
      ASSERT_LT(++rounds, 100) << "the adoption does not end";
      for (const Record& record : next) ASSERT_TRUE(call.append(record));
    }
  }

  RegistryInMemory call, region;
};

TEST_F(SchemaIdentity, AStoredGuid_StaysAfterATakeover) {
  const std::string guid = "123e4567-e89b-12d3-a456-426614174000";
  take_over("a", 1,
            {{"schema", "\"int\""}, {"guid", guid}, {"metadata", {{"properties", {{"owner", "ads"}}}}}});
  EXPECT_EQ(call("GET /subjects/a/versions/1")["guid"], guid);
  EXPECT_EQ(call("GET /schemas/guids/" + guid)["schema"], "\"int\"");
}

TEST_F(SchemaIdentity, SchemasThatKarapaceHasRespelled_AreFound) {
  take_over("a", 1, typed("JSON", R"({"properties":{"page":{"type":"string"}},"type":"object"})"));
  EXPECT_EQ(call("POST /subjects/a",
                 typed("JSON", R"({"type":"object","properties":{"page":{"type":"string"}}})"))["id"],
            1);
  take_over("b", 2,
            proto("message V { repeated .V.TagsEntry tags = 1; message TagsEntry { string key = 1; string "
                  "value = 2; } }"));
  EXPECT_LT(call.add("b", proto("message V { map<string, string> tags = 1; }")), 10);
}

TEST_F(SchemaIdentity, TheEntryTypeOfAMap_KeepsItsMessageIndex) {
  ASSERT_EQ(call.add("a", proto("message L { repeated .L.TagsEntry tags = 1; message TagsEntry { option "
                                "map_entry = true; string key = 1; "
                                "string value = 2; } message Charge { int32 charged = 1; } message Refund { "
                                "int32 refunded = 1; } }")),
            1);
  EXPECT_THAT(call("GET /schemas/ids/1")["schema"].get<std::string>(),
              testing::ContainsRegex("message TagsEntry.*message Charge"));
  EXPECT_EQ(decoded(1, std::string("\4\0\2\x08\7", 5)), R"({"charged":7})");
}

TEST_F(SchemaIdentity, ASchemaAsJavaPrintsIt_IsFound) {
  const std::string entry = "{ option map_entry = true; string key = 1; string value = 2; }";
  const std::pair<std::string, std::string> spellings[] = {
      {"message M { oneof o { string a = 1; } int32 b = 2; }",
       "message M { int32 b = 2; oneof o { string a = 1; } }"},
      {"message M { message N { int32 n = 1; } map<string, N> m = 1; }",
       "message M { map<string, N> m = 1; message N { int32 n = 1; } }"},
      {"import public 'google/protobuf/any.proto'; import 'google/protobuf/empty.proto'; message M {}",
       "import 'google/protobuf/empty.proto'; import public 'google/protobuf/any.proto'; message M {}"},
      {"message M { map<string, string> tags = 1; }",
       "message M { repeated tagsEntry tags = 1; message tagsEntry " + entry + " }"},
      {"message M { map<string, string> my_ID = 1; }",
       "message M { repeated .M.MyIdEntry my_ID = 1; message MyIdEntry " + entry + " }"}};
  for (int subjects = 0; const auto& [registered, printed] : spellings) {
    const std::string subject = std::to_string(++subjects);
    const int id = call.add(subject, proto(registered));
    EXPECT_EQ(call("POST /subjects/" + subject, proto(printed))["id"], id) << printed << call.message;
  }
}

TEST_F(SchemaIdentity, AnotherOrderOfFieldsOrMessages_IsAnotherSchema) {
  call.add("a", proto("message M { int32 a = 1; int32 b = 2; message X {} message Y {} }"));
  EXPECT_FALSE(
      call("POST /subjects/a", proto("message M { int32 b = 2; int32 a = 1; message X {} message Y {} }"))
          .is_object());
  EXPECT_FALSE(
      call("POST /subjects/a", proto("message M { int32 a = 1; int32 b = 2; message Y {} message X {} }"))
          .is_object());
}

TEST_F(SchemaIdentity, TextBeyondAscii_IsServedWithoutEscapes) {
  const std::string fields = R"(optional string a = 1 [default = "Zürich 😀"];
  optional bytes b = 2 [default = "\377"];
  optional string c = 3 [default = "\\303\\274"];)";
  const int id = call.add("a", typed("PROTOBUF", "message M { " + fields + " }"));
  const std::string served = call(fmt::format("GET /schemas/ids/{}", id))["schema"];
  EXPECT_THAT(served, HasSubstr(fields));
  EXPECT_EQ(call("POST /subjects/a", typed("PROTOBUF", served))["id"], id);
}

TEST_F(SchemaIdentity, WhatOtherRegistriesAccept_IsDecoded) {
  int id = 0;
  for (const char* fields :
       {"int32 user_id = 1 [debug_redact = true];", "int32 user_id = 1 [(shop.personal) = true];",
        "int32 user_id = 1; optional int32 userid = 2;"}) {
    ++id;
    take_over(std::to_string(id), id, proto(fmt::format("message A {{ {} }}", fields)));
    EXPECT_THAT(decoded(id, std::string("\0\x08\7", 3)), HasSubstr(":7")) << fields;
  }
  take_over("json", 9, typed("JSON", R"({"required":["a","a"]})"));
  EXPECT_EQ(decoded(9, R"({"a":1})"), R"({"a":1})");
  EXPECT_EQ(call.add("new", proto("message A { string s = 1 [debug_redact = true]; }")), 10);
  EXPECT_EQ(
      call.add("avro",
               typed("AVRO",
                     R"({"type":"record","name":"N","fields":[{"name":"n","type":["null",{"type":"N"}]}]})")),
      11);
}

TEST_F(SchemaIdentity, AnImportedMessage_MayMoveToAnotherPackage) {
  const auto order = [&](const std::string& package, const char* type) {
    call.add(package, proto(fmt::format("package {}; message Money {{ {} cents = 1; }}", package, type)));
    Json body =
        proto(fmt::format("import \"{0}.proto\"; message Order {{ .{0}.Money total = 1; }}", package));
    body["references"] = {{{"name", package + ".proto"}, {"subject", package}, {"version", 1}}};
    return call.add("orders", body);
  };
  EXPECT_EQ(order("shop", "int64"), 2);
  EXPECT_EQ(order("other", "string"), 409);
  EXPECT_EQ(order("common", "int64"), 5);
}

TEST_F(SchemaIdentity, AMemberOfAConfig_IsAppliedOrRefused) {
  const Json rules = Json::parse(
      R"({"domainRules":[{"name":"hide","kind":"TRANSFORM","mode":"WRITEREAD","type":"ENCRYPT"}]})");
  ASSERT_TRUE(
      call("PUT /config/a", {{"overrideRuleSet", rules}, {"compatibilityPolicy", "LENIENT"}}).is_object());
  EXPECT_EQ(call.add("a", typed("JSON", R"({"type":"object","properties":{"p":{"type":"string"}}})")), 1);
  EXPECT_EQ(
      call.add("a", typed("JSON",
                          R"({"type":"object","properties":{"p":{"type":"string"},"q":{"type":"string"}}})")),
      2);
  EXPECT_EQ(call("GET /subjects/a/versions/2")["ruleSet"]["domainRules"][0]["name"], "hide");
  EXPECT_FALSE(call("PUT /config/a", {{"noSuchMember", true}}).is_object());
  EXPECT_THAT(call.message, HasSubstr("noSuchMember"));
}

TEST_F(SchemaIdentity, MetadataAlone_MakesANewVersion) {
  call.add("a", record_with({"x"}));
  EXPECT_EQ(call.add("a", {{"metadata", {{"properties", {{"owner", "ads"}}}}}}), 2);
  EXPECT_EQ(call("GET /schemas/ids/2")["schema"], call("GET /schemas/ids/1")["schema"]);
  EXPECT_EQ(call("GET /schemas/ids/2?fetchMaxId=true")["maxId"], 2);
}

TEST_F(SchemaIdentity, ALookup_SearchesTheContextsOfLinks) {
  region.add("bids-value", record_with({"x"}));
  call.copy_from("eu", region);
  EXPECT_EQ(call("POST /subjects/bids-value?deleted=true", record_with({"x"}))["id"], 1);
}

TEST_F(SchemaIdentity, TheRightToAGatheredTopic_OpensOnlyTheSchemasOfItsSources) {
  region.add("bids-value", record_with({"x"}));
  region.add("salaries-value", record_with({"secret"}));
  call.copy_from("eu", region);
  call.site.origins_of = [](std::string_view) {
    return std::vector<Origin>{{"eu", "", [](std::string_view source) { return source == "bids"; }}, {}};
  };
  call.rights.allows = [](Right, std::string_view subject) { return subject == "all-bids-value"; };
  EXPECT_TRUE(call("GET /schemas/ids/1?subject=all-bids-value").is_object());
  EXPECT_TRUE(call("POST /subjects/all-bids-value", record_with({"x"})).is_object());
  EXPECT_FALSE(call("GET /schemas/ids/2?subject=all-bids-value").is_object());
  EXPECT_FALSE(call("POST /subjects/all-bids-value", record_with({"secret"})).is_object());
}

TEST_F(SchemaIdentity, TheSubjectOfAMirror_FollowsItsSourceWhateverItHasOfItsOwn) {
  call.site.id_range = 1;
  call.site.origins_of = [](std::string_view) { return std::vector<Origin>{{"eu", "orders"}}; };
  region.add("orders-value", record_with({"x"}));
  region("PUT /config/orders-value", {{"compatibility", "FULL"}});
  call.copy_from("eu", region);
  promote({"eu", "orders", "orders", "before a failback"});
  call("DELETE /config/orders-value");
  EXPECT_EQ(call("GET /config/orders-value?defaultToGlobal=true")["compatibilityLevel"], "FULL");
  EXPECT_EQ(call.add("orders-value", record_with({})), 409);
  EXPECT_GT(call.add("orders-value", record_with({"x", "early?"})), 100'000);
  region.add("orders-value", record_with({"x", "y?"}));
  call.copy_from("eu", region);
  EXPECT_EQ(call("GET /subjects/orders-value/versions"), Json({1, 2, 3}));
  EXPECT_EQ(call("GET /subjects/orders-value/versions/latest")["id"], 2);
}

// The region has registered a version that the failover did not see. After the failback, it has both.
TEST_F(SchemaIdentity, AfterAFailback_TheMirrorHasTheLatestVersionOfItsSource) {
  call.site.id_range = 1;
  region.add("orders-value", record_with({"x"}));
  call.copy_from("eu", region);
  promote({"eu", "orders", "orders", "first"});
  region.add("orders-value", record_with({"x", "unseen?"}));
  const Json in_use = call.add("orders-value", record_with({"x", "y?"}));
  region.copy_from("centre", call);
  for (const Record& record : adopt({"centre", "orders", "orders", "first"}, *region.store))
    ASSERT_TRUE(region.append(record));
  ASSERT_EQ(region("GET /subjects/orders-value/versions/latest")["id"], in_use);
  const auto expect_same_latest = [&] {
    EXPECT_EQ(call("GET /subjects/orders-value/versions"), Json({1, 2, 3, 4}));
    for (const Json& latest : {call("GET /subjects/orders-value/versions/latest"),
                               call("GET /schemas?latestOnly=true&subjectPrefix=orders").at(0)})
      EXPECT_EQ(Json({latest["subject"], latest["version"], latest["id"]}),
                Json({"orders-value", 4, in_use}));
  };
  call.copy_from("eu", region);
  call.site.origins_of = [](std::string_view) { return std::vector<Origin>{{"eu", "orders"}}; };
  expect_same_latest();
  promote({"eu", "orders", "orders", "second"});
  call.compact();  // without the link
  expect_same_latest();
}

TEST_F(SchemaIdentity, ASecondFailover_KeepsTheLatestVersionOfASharedSubject) {
  call.site.id_range = 1;
  for (RegistryInMemory* cluster : {&region, &call}) cluster->add("shop.Tax", record_with({"x"}));
  region.add("shop.Tax", record_with({"x", "unseen?"}));
  const Json in_use = call.add("shop.Tax", record_with({"x", "y?"}));
  region.add("shop.Tax", record_with({"x", "y?"}));
  call.copy_from("eu", region);
  promote({"eu", "", "", "second"});
  EXPECT_EQ(call("GET /subjects/shop.Tax/versions/latest")["id"], in_use);
  for (const char* version : {"2", "4"}) call(std::string("DELETE /subjects/shop.Tax/versions/") + version);
  promote({"eu", "", "", "third"});
  EXPECT_EQ(call("GET /subjects/shop.Tax/versions"), Json({1, 3})) << "what was deleted here stays deleted";
}

TEST_F(SchemaIdentity, APromotedSubject_IsAdoptedBesideOtherDefaults_AndStaysDeleted) {
  call.site.origins_of = [](std::string_view) {
    return std::vector<Origin>{{"eu", "orders"}, {"", "orders"}};
  };
  call("PUT /config", {{"normalize", true}});
  region.add("orders-value", record_with({"x"}));
  call.copy_from("eu", region);
  promote({"eu", "orders", "orders", "first"});
  EXPECT_EQ(call("DELETE /subjects/orders-value"), Json({1}));
  EXPECT_EQ(call("GET /subjects/orders-value/versions/latest"), 40401);
  EXPECT_EQ(call("POST /subjects/orders-value", record_with({"x"})), 40401);
}

TEST_F(SchemaIdentity, APromotedSubject_BringsItsReferencesAndSettings) {
  region.add("part", record_with({"x"}, "Part"));
  region.add("orders-value", whole_with_part(1));
  region("PUT /config/orders-value", {{"compatibility", "FULL"}});
  call.copy_from("eu", region);
  promote({"eu", "orders", "orders", "first"});
  call.compact();  // without the link
  EXPECT_EQ(call("POST /subjects/part", record_with({"x"}, "Part"))["id"], 1);
  EXPECT_EQ(call("POST /subjects/orders-value", whole_with_part(1))["id"], 2);
  EXPECT_EQ(call("GET /config/orders-value")["compatibilityLevel"], "FULL");
}

}  // namespace
}  // namespace tributary::schema
