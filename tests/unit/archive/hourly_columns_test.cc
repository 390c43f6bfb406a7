// Hourly files of values that name registered schemas.
#include "hourly_test.h"
#include "tributary/schema/columns.h"
#include "unit/formats/parquet_reader.h"
#include "unit/schema/avro_samples.h"
#include "unit/schema/listed_catalog.h"

namespace tributary::archive {
namespace {

using schema::avro_samples::in_json;
using schema::avro_samples::record_of;

class HourlyColumns : public test::HourlyTest {
 protected:
  using Values = std::vector<std::optional<std::string>>;

  HourlyColumns() {
    target_.options.format = formats::FileFormat::kParquet;
    target_.options.catalog = &catalog_;
    target_.on_files = [this](const HourlyFiles& made) { made_ = made; };
    target_.on_untyped = [this](const PartitionAddress&, std::string_view why) {
      warnings_.emplace_back(why);
    };
  }

  void add(int32_t id, const std::string& fields) {
    catalog_.add(id, schema::Type::kAvro, in_json(record_of("shop.Bid", fields)));
  }
  std::string value(int32_t id, const std::string& json) { return catalog_.value(id, in_json(json)); }

  Status write_values(const Values& values, const Values& keys = {}, TimestampMs time = 0) {
    wire::BatchBuilder builder({.base_offset = next_, .leader_epoch = LeaderEpoch{0}});
    const auto bytes = [](const auto& text) { return text ? std::optional(as_bytes(*text)) : std::nullopt; };
    for (size_t i = 0; i < values.size(); ++i)
      builder.append(time, keys.empty() ? std::nullopt : bytes(keys[i]), bytes(values[i]));
    upload(topic_.partition(0), {next_, next_ + std::ssize(values)}, builder.build());
    next_ += std::ssize(values);
    return write(topic_, kLate);
  }

  // Returns what the file has in the column `value`.
  std::vector<std::string> written(const Values& values) {
    const Status status = write_values(values);
    EXPECT_TRUE(status) << status.error().message;
    std::vector<std::string> found;
    for (const std::string& row : formats::test::ParquetContent(made_.files.at(0).content).rows) {
      const size_t begin = row.find(R"("value":)") + 8;
      found.push_back(row.substr(begin, row.find(R"(,"headers":)") - begin));
      std::ranges::replace(found.back(), '"', '\'');
    }
    return found;
  }

  std::vector<std::string> last_rows() const {
    return formats::test::ParquetContent(made_.files.at(0).content).rows;
  }

  static constexpr TimestampMs kLate = 100'000'000;
  schema::ListedCatalog catalog_;
  HourlyTopic topic_ = create();
  Offset next_ = 0;
  HourlyFiles made_;
  std::vector<std::string> warnings_;
};

TEST_F(HourlyColumns, KeysWithASchema_AreAlsoThereAsJson) {
  add(1, "{'name':'id','type':'long'}");
  const std::string key = value(1, "{'id':4711}");
  for (const bool has_schema_file : {false, true}) {
    if (has_schema_file)
      target_.schema_of = [](const std::string&) {
        return schema::read_schema_file(in_json(record_of("V", "{'name':'n','type':'int'}")));
      };
    ASSERT_TRUE(write_values({std::nullopt, "x", "x"}, {key, "plain", key + "garbage"}));
    EXPECT_THAT(last_rows(), testing::ElementsAre(testing::EndsWith(R"("key_json":"{"id":4711}"})"),
                                                  testing::EndsWith(R"("key_json":null})"),
                                                  testing::EndsWith(R"("key_json":null})")));
  }
  catalog_.outage = "down";
  EXPECT_FALSE(write_values({std::nullopt}, {key}));
}

TEST_F(HourlyColumns, NumbersAsKeys_GetNoColumnAndCostFewQuestions) {
  Values keys;
  for (int64_t i = 1; i < 500; ++i)
    store_be(reinterpret_cast<uint8_t*>(keys.emplace_back("12345678")->data()), i << 30);
  ASSERT_TRUE(write_values(Values(keys.size(), "x"), keys));
  EXPECT_THAT(last_rows().at(0), testing::EndsWith(R"("headers":[]})"));
  EXPECT_LE(catalog_.asked.size(), 50);
}

TEST_F(HourlyColumns, TimesThatReadersRefuse_AreNotWritten) {
  add(1,
      "{'name':'n','type':'int'},{'name':'until','type':{'type':'long','logicalType':'timestamp-millis'}}");
  const std::string never = value(1, "{'n':7,'until':9223372036854775807}");
  ASSERT_TRUE(write_values({never}, {}, INT64_MIN / 2));
  EXPECT_THAT(last_rows().at(0),
              testing::HasSubstr(R"("timestamp":-62135596800000,"key":null,"value":{"n":7,"until":null},)"
                                 R"("headers":[],"unparsed":null,"original":")" +
                                 never));
}

TEST_F(HourlyColumns, VersionsShareAFileAndLoseNoField) {
  add(1,
      "{'name':'n','type':'int'},{'name':'old','type':'string'},{'name':'e','type':{'type':'enum','name':'E',"
      "'symbols':['a']}}");
  add(2,
      "{'name':'e','type':{'type':'enum','name':'E','symbols':['b','a']}},{'name':'new','type':{'type':'"
      "array','items':'int'}},"
      "{'name':'n','type':['long','null']}");
  EXPECT_THAT(written({value(2, "{'e':'b','new':[1,2],'n':5000000000}"),
                       value(1, "{'n':1,'old':'x','e':'a'}"), std::nullopt}),
              testing::ElementsAre("{'n':5000000000,'old':null,'e':'b','new':[1,2]}",
                                   "{'n':1,'old':'x','e':'a','new':null}", "null"));
  EXPECT_EQ(made_.unparsed, 0);
  EXPECT_THAT(catalog_.asked, testing::ElementsAre("t-value", "t-value"));
}

TEST_F(HourlyColumns, ANewTypeOfAFieldGetsAColumnOfItsOwn) {
  add(1, "{'name':'n','type':'int'}");
  add(2, "{'name':'n','type':['string','int']}");
  EXPECT_THAT(written({value(1, "{'n':1}")}), testing::ElementsAre("{'n':1}"));
  EXPECT_THAT(written({value(2, "{'n':2}"), value(2, "{'n':'x'}")}),
              testing::ElementsAre("{'n__string':null,'n':2}", "{'n__string':'x','n':null}"));
  EXPECT_THAT(warnings_, testing::ElementsAre(testing::EndsWith("the column n__string")));
}

TEST_F(HourlyColumns, TheMembersOfAUnionKeepTheirColumns) {
  const auto kind = [](const char* name) { return record_of(name, "{'name':'o','type':'int'}"); };
  add(1, "{'name':'e','type':[" + kind("Charge") + "," + kind("Refund") + "]}");
  add(2, "{'name':'e','type':[" + kind("Approval") + "," + kind("Charge") + "," + kind("Refund") + "]}");
  EXPECT_THAT(written({std::string("\0\0\0\0\1\2\2", 7)})[0], testing::HasSubstr("'Refund':{'o':1}"));
  EXPECT_THAT(written({std::string("\0\0\0\0\2\4\2", 7)})[0], testing::HasSubstr("'Refund':{'o':1}"));
}

TEST_F(HourlyColumns, TopicsWithOlderFilesKeepTheirColumnsUntilTheOperatorOptsIn) {
  add(1, "{'name':'n','type':['int','string']}");
  const std::string older = in_json(record_of("shop.Bid", "{'name':'n','type':['int','string']}"));
  ASSERT_TRUE(store_.put(topic_.prefix() + "columns-0", as_bytes(older)));
  EXPECT_THAT(written({value(1, "{'n':1}")}), testing::ElementsAre("{'n':{'member0':1,'member1':null}}"));
  target_.wants_stable_columns = [](const std::string&) { return true; };
  EXPECT_THAT(written({value(1, "{'n':1}")}), testing::ElementsAre("{'n':{'long':1,'string':null}}"));
  target_.wants_stable_columns = [](const std::string&) { return false; };
  EXPECT_THAT(written({value(1, "{'n':1}")}), testing::ElementsAre("{'n':{'long':1,'string':null}}"));
}

TEST_F(HourlyColumns, ExtensionsAndConditionalPropertiesReachTheFile) {
  catalog_.add(
      1, schema::Type::kProtobuf,
      R"(syntax = "proto2"; message A { optional int32 n = 1 [default = 7]; extensions 100 to 200; } extend A { optional string deal = 100; })");
  catalog_.add(2, schema::Type::kJson,
               in_json("{'type':'object','oneOf':[{'properties':{'card':{'type':'string'}}}],'if':{},'then':{"
                       "'properties':{'vat':{'type':'string'}}}}"));
  const auto rows = written({std::string("\0\0\0\0\1\0\xa2\x06\1x", 10), value(2, "{'card':'c','vat':'v'}")});
  EXPECT_THAT(rows[0], testing::AllOf(testing::HasSubstr("deal':'x'"), testing::HasSubstr("'n':7")));
  EXPECT_THAT(rows[1], testing::AllOf(testing::HasSubstr("'card':'c'"), testing::HasSubstr("'vat':'v'")));
}

TEST_F(HourlyColumns, AStrayFirstValueDoesNotMakeTheColumnBytes) {
  add(1, "{'name':'n','type':'int'}");
  catalog_.latest_id = 1;
  EXPECT_THAT(written({"text"}), testing::ElementsAre("null"));
  EXPECT_THAT(written({value(1, "{'n':1}")}), testing::ElementsAre("{'n':1}"));
}

TEST_F(HourlyColumns, ProtobufAndJsonSchemaGiveColumnsToo) {
  catalog_.add(1, schema::Type::kProtobuf,
               R"(syntax = "proto3"; message A { int64 n = 1; } message B { string s = 1; })");
  catalog_.add(2, schema::Type::kJson, in_json("{'type':'object','properties':{'n':{'type':'integer'}}}"));
  const std::string second_message("\0\0\0\0\1\2\2\x0a\1x", 10);
  EXPECT_THAT(written({value(1, "{'n':1}"), second_message, value(2, "{'n':3}")}),
              testing::ElementsAre("{'n':1,'s':null}", "{'n':null,'s':'x'}", "{'n':3,'s':null}"));
}

TEST_F(HourlyColumns, NamesAreCleanedAndStayApart) {
  catalog_.add(
      1, schema::Type::kJson,
      in_json("{'properties':{'1':{'type':'integer'},'@t':{'type':'integer'},'a-b':{'type':'integer'},"
              "'a.b':{'type':'integer'},'a_b':{'type':'integer'},'größe':{'type':'integer'}}}"));
  EXPECT_THAT(written({value(1, "{'1':1,'@t':2,'a-b':3,'a.b':4,'a_b':5,'größe':6}")}),
              testing::ElementsAre("{'_1':1,'_t':2,'a_b_2':3,'a_b_3':4,'a_b':5,'gr_u00f6_u00dfe':6}"));
}

TEST_F(HourlyColumns, PropertiesWithoutAShapeAreJsonText) {
  catalog_.add(
      1, schema::Type::kJson,
      in_json("{'type':'object','properties':{'any':{},'free':{'type':'object'},'n':{'type':'integer'},"
              "'self':{'$ref':'#'},'tuple':{'type':'array','items':[{'type':'integer'}]}}}"));
  EXPECT_THAT(
      written({value(1, "{'any':'x','free':{'a':[1]},'n':1,'self':{'n':2},'tuple':[1,true]}"),
               value(1, "{'any':null}")}),
      testing::ElementsAre(R"({'any':''x'','free':'{'a':[1]}','n':1,'self':'{'n':2}','tuple':'[1,true]'})",
                           "{'any':null,'free':null,'n':null,'self':null,'tuple':null}"));
}

TEST_F(HourlyColumns, JsonTextKeepsAllDigits) {
  catalog_.add(1, schema::Type::kJson,
               in_json("{'type':'object','properties':{'any':{},'n':{'type':'number'}}}"));
  EXPECT_THAT(written({value(1, "{'any':[12345678901234567.89,0.5]}"),
                       value(1, "{'any':123456789012345678901234567890}"),
                       value(1, "{'n':123456789012345678901234567890}")}),
              testing::ElementsAre("{'any':'[12345678901234567.89,0.5]','n':null}",
                                   "{'any':'123456789012345678901234567890','n':null}", "null"));
}

TEST_F(HourlyColumns, RecordsWithOneNameInTwoNamespacesKeepTheirColumns) {
  const std::string a = record_of("a.Ev", "{'name':'o','type':'int'}"),
                    b = record_of("b.Ev", "{'name':'o','type':'int'}");
  add(1, "{'name':'e','type':[" + a + ",'string']}");
  add(2, "{'name':'e','type':[" + a + ",'string'," + b + "]}");
  add(3, "{'name':'e','type':['string'," + b + "]}");
  for (const auto& [id, branch, column] :
       {std::tuple(1, 0, "'Ev'"), {2, 0, "'Ev'"}, {2, 2, "'b_Ev'"}, {3, 1, "'b_Ev'"}}) {
    const std::string record{0, 0, 0, 0, static_cast<char>(id), static_cast<char>(2 * branch), 2};
    EXPECT_THAT(written({record})[0], testing::HasSubstr(column + std::string(":{'o':1}"))) << id;
  }
}

TEST_F(HourlyColumns, MessagesWithoutAShapeAreJsonText) {
  catalog_.add(1, schema::Type::kProtobuf, R"(syntax = "proto3";
      import "google/protobuf/any.proto"; import "google/protobuf/struct.proto";
      message A { int32 n = 1; google.protobuf.Struct s = 2; google.protobuf.Value v = 3;
                  google.protobuf.Any any = 4; Empty e = 5; repeated A more = 6; }
      message Empty {})");
  EXPECT_THAT(
      written({value(1, "{'n':1,'s':{'a':true},'v':2,'any':{'@type':'t/Empty'},'e':{},'more':[{'n':2}]}"),
               value(1, "{}")}),
      testing::ElementsAre(R"({'n':1,'s':'{'a':true}','v':'2','any':'{'@type':'t/Empty'}','e':'{}',)"
                           R"('more':['{'n':2,'more':[]}']})",
                           "{'n':0,'s':null,'v':null,'any':null,'e':null,'more':[]}"));
}

TEST_F(HourlyColumns, ProtobufMayHaveUnknownEnumNumbersAndInfinity) {
  catalog_.add(1, schema::Type::kProtobuf,
               R"(syntax = "proto3"; message A { E e = 1; float f = 2; } enum E { ZERO = 0; })");
  const auto rows = written({value(1, "{}"), value(1, "{}") + "\x08\x07", value(1, "{'f':'-Infinity'}")});
  EXPECT_THAT(rows,
              testing::ElementsAre(testing::StartsWith("{'e':'ZERO',"), testing::StartsWith("{'e':'7',"),
                                   testing::StartsWith("{'e':'ZERO',")));
  EXPECT_EQ(made_.unparsed, 0);
}

TEST_F(HourlyColumns, WhatDoesNotFitIsUnparsed) {
  const auto fields = [](const std::string& unit) {
    return "{'name':'t','type':{'type':'long','logicalType':'timestamp-" + unit +
           "'}},{'name':'d','type':{'type':'bytes','logicalType':'decimal','precision':2}},{'name':'s','type'"
           ":'string'}";
  };
  add(1, fields("millis"));
  add(2, fields("micros"));
  const std::string json = "{'t':1,'d':-99,'s':'x'}", good = value(1, json);
  const auto changed = [&](size_t place, int byte) {
    return std::string(good).replace(place, 1, 1, static_cast<char>(byte));
  };
  const auto rows = written({good, value(2, json), changed(4, 9), changed(9, 0xff), good + "x", "{}"});
  EXPECT_NE(rows[0], "null");
  EXPECT_THAT(rows[1], testing::HasSubstr("'t__timestamp_micros':1"));
  EXPECT_EQ(std::ranges::count(rows, "null"), 4);
  EXPECT_EQ(made_.unparsed, 4);
}

TEST_F(HourlyColumns, AColumnOfBytesStaysSoBesideTypedValues) {
  add(1, "{'name':'n','type':'int'}");
  EXPECT_EQ(written({"text", value(1, "{'n':1}") + "more"})[0], "'text'");
  EXPECT_EQ(written({"text", value(1, "{'n':1}")})[0], "'text'");
  EXPECT_THAT(formats::test::ParquetContent(made_.files.at(0).content).rows.at(1),
              testing::HasSubstr(R"("typed_value":{"n":1})"));
}

TEST_F(HourlyColumns, ATypedColumnNeverBecomesBytes) {
  add(1, "{'name':'n','type':'int'}");
  EXPECT_THAT(written({value(1, "{'n':1}")}), testing::ElementsAre("{'n':1}"));
  EXPECT_THAT(written({"text"}), testing::ElementsAre("null"));
  EXPECT_EQ(made_.unparsed, 1);
}

TEST_F(HourlyColumns, FilesWaitWhileTheCatalogCannotTell) {
  add(1, "{'name':'n','type':'int'}");
  catalog_.outage = "_schemas has no leader";
  EXPECT_EQ(write_values({value(1, "{'n':1}")}).error().message,
            "waiting for the schema 1: _schemas has no leader");
  EXPECT_TRUE(made_.files.empty());
  catalog_.outage.clear();
  ASSERT_TRUE(write(topic_, kLate));
  const HourlyFiles first = made_;
  // A new version does not change files that are written again.
  add(2, "{'name':'other','type':'int'}");
  remove_keys_with(".done");
  made_ = {};
  ASSERT_TRUE(write(topic_, kLate));
  EXPECT_EQ(made_.files.at(0).name, first.files.at(0).name);
  EXPECT_EQ(made_.files.at(0).content, first.files.at(0).content);
}

TEST_F(HourlyColumns, ARecordThatContainsItselfIsTypedOnlyInAvro) {
  add(1, "{'name':'next','type':['null','Bid']}");
  const std::string chain = value(1, "{'next':{'next':null}}");
  EXPECT_NE(written({chain})[0], "null");
  target_.options.format = formats::FileFormat::kAvro;
  ASSERT_TRUE(write_values({chain}));
  EXPECT_THAT(std::string(as_text(made_.files.at(0).content)), testing::HasSubstr(R"("name":"next")"));
  EXPECT_THAT(warnings_,
              testing::ElementsAre(testing::EndsWith("'value.next': a record that contains itself"),
                                   testing::HasSubstr("typed_value")));
  EXPECT_EQ(made_.unparsed, 0);
}

TEST_F(HourlyColumns, ASchemaWithoutColumnsGetsAWarning) {
  add(1, "");
  catalog_.add(2, schema::Type::kAvro, in_json("'long'"));
  written({value(1, "{}")});
  written({value(2, "1")});
  EXPECT_THAT(warnings_, testing::ElementsAre(testing::EndsWith("a record without fields"),
                                              testing::EndsWith("not a record")));
}

TEST_F(HourlyColumns, ProtobufWithoutIndexesHasOneLayout) {
  catalog_.add(1, schema::Type::kProtobuf, R"(syntax = "proto3"; message A { int64 n = 1; })");
  Values values;
  for (int n = 1; n <= 1100; ++n) values.push_back(value(1, fmt::format("{{'n':{}}}", n)).erase(5, 1));
  EXPECT_EQ(written(values).back(), "{'n':1100}");
  EXPECT_EQ(made_.unparsed, 0);
}

TEST_F(HourlyColumns, ANameMeansTheSameTypeAsForTheDecoder) {
  const std::string inner = record_of("x.A", "{'name':'c','type':['null','A']}");
  catalog_.add(
      1, schema::Type::kAvro,
      in_json(record_of(
          "Top", "{'name':'a','type':{'type':'enum','name':'A','symbols':['p','q']}},{'name':'b','type':" +
                     inner + "}")));
  EXPECT_THAT(written({value(1, "{'a':'p','b':{'c':'q'}}")}),
              testing::ElementsAre("{'a':'p','b':{'c':'q'}}"));
}

// Returns the fields f0, f1 and so on. Only the first one has the type `first`.
std::string numbered_fields(int count, const std::string& first, const std::string& others) {
  std::string fields = "{'name':'f0','type':" + first + "}";
  for (int i = 1; i < count; ++i) fields += fmt::format(",{{'name':'f{}','type':{}}}", i, others);
  return fields;
}

TEST_F(HourlyColumns, AValueThatWouldGrowAThousandfoldIsUnparsed) {
  const std::string symbol(100'000, 's'), wide = record_of("Wide", numbered_fields(5000, "'int'", "'int'"));
  add(1, "{'name':'a','type':{'type':'array','items':['null'," + wide + "]}}");
  add(2,
      "{'name':'e','type':{'type':'array','items':{'type':'enum','name':'E','symbols':['" + symbol + "']}}}");
  const std::string items = "\xd0\x0f" + std::string(1001, '\0');  // 1,000 zeros, and the end
  ASSERT_TRUE(
      write_values({value(1, "{'a':[]}").substr(0, 5) + items, value(2, "{'e':[]}").substr(0, 5) + items,
                    value(1, "{'a':[null,null]}"), value(2, "{'e':['" + symbol + "']}")}));
  EXPECT_EQ(made_.unparsed, 2);
}

TEST_F(HourlyColumns, LongNamesAreNotCopiedForEachColumn) {
  const std::string wide = record_of("Wide", numbered_fields(1000, "'int'", "'int'"));
  add(1, "{'name':'" + std::string(100'000, 'n') + "','type':['null'," + wide + "]}");
  ASSERT_TRUE(write_values({value(1, "{}")}));
  EXPECT_THAT(warnings_, testing::ElementsAre(testing::EndsWith("such long paths")));
}

TEST_F(HourlyColumns, AChainOfNamedRecordsCannotFillTheStack) {
  std::string fields = "{'name':'f','type':" + record_of("R0", "{'name':'n','type':'int'}") + "}";
  for (int i = 1; i < 1100; ++i)
    fields +=
        fmt::format(",{{'name':'f{}','type':['null',{}]}}", i,
                    record_of(fmt::format("R{}", i), fmt::format("{{'name':'r','type':'R{}'}}", i - 1)));
  add(1, fields);
  ASSERT_TRUE(write_values({value(1, "{'f':{'n':1}}")}));
  EXPECT_THAT(warnings_, testing::ElementsAre(testing::EndsWith("more than 1000 levels")));
}

}  // namespace
}  // namespace tributary::archive
