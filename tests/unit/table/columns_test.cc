// Typed values in tables, across changes of their schemas, and the files that are read again.
#include "tributary/schema/columns.h"
#include "rows.h"
#include "table_test.h"
#include "unit/schema/avro_samples.h"
#include "unit/schema/listed_catalog.h"

namespace tributary::table::test {
namespace {

using schema::avro_samples::in_json;
using schema::avro_samples::record_of;

class TableColumns : public TableTest {
 protected:
  TableColumns() {
    options_.catalog = &catalog_;
    create(Kind::kRecords);
  }

  void add(int32_t id, const std::string& fields) {
    catalog_.add(id, schema::Type::kAvro, in_json(record_of("shop.Bid", fields)));
  }
  std::string value(int32_t id, const std::string& json) { return catalog_.value(id, in_json(json)); }
  // Merges all files, so that the first are read by later columns.
  std::vector<Json> merged_values() {
    must_settle();
    must_settle(2 * kHourMs);
    EXPECT_EQ(content().files, 1);
    return column("value");
  }
  static Json typed(const std::string& json) { return Json::parse(in_json(json)); }
  std::vector<std::pair<std::string, int32_t>> value_fields() const {
    std::vector<std::pair<std::string, int32_t>> fields;
    for (const formats::TableField& field : writer_->table().metadata().fields().back().fields)
      fields.emplace_back(field.name, field.id);
    return fields;
  }

  schema::ListedCatalog catalog_;
};

TEST_F(TableColumns, OfAllTypes_SurviveAMerge) {
  const std::string first =
      "{'name':'tags','type':{'type':'map','values':{'type':'array','items':['null','boolean']}}},"
      "{'name':'price','type':{'type':'bytes','logicalType':'decimal','precision':5,'scale':2}},"
      "{'name':'at','type':{'type':'long','logicalType':'timestamp-millis'}},"
      "{'name':'nulls','type':{'type':'array','items':'null'}}";
  add(1, first + ",{'name':'one','type':['null','int','string']}");
  add(2, first + ",{'name':'one','type':['null','int','string','double']},{'name':'more','type':" +
             record_of("More", "{'name':'x','type':'float'}") + "}");
  upload_values(
      {"plain",
       value(1,
             "{'tags':{'a':[{'boolean':true},null],'b':[]},'price':-0.01,'at':7,'nulls':[null],'one':{'"
             "string':'s'}}"),
       value(2, "{'tags':{},'price':0.01,'at':-7,'nulls':[],'one':{'double':0.5},'more':{'x':1.5}}")});
  EXPECT_THAT(merged_values(),
              testing::ElementsAre(nullptr,
                                   typed("{'tags':{'a':[true,null],'b':[]},'price':-1,'at':7000,'nulls':["
                                         "null],'one':{'long':null,'string':'s','double':null},'more':null}"),
                                   typed("{'tags':{},'price':1,'at':-7000,'nulls':[],'one':{'long':null,'"
                                         "string':null,'double':0.5},'more':{'x':1.5}}")));
}

TEST_F(TableColumns, RenamedAvroField_KeepsItsId) {
  add(1, "{'name':'a','type':'int'}");
  add(2, "{'name':'b','type':'long','aliases':['a']},{'name':'a','type':'string'}");
  upload_values({value(1, "{'a':1}")});
  must_settle();
  const int32_t id = value_fields().at(0).second;
  upload_values({value(2, "{'b':2,'a':'new'}"), value(1, "{'a':3}")});
  EXPECT_THAT(merged_values(), testing::ElementsAre(typed("{'b':1,'a':null}"), typed("{'b':2,'a':'new'}"),
                                                    typed("{'b':3,'a':null}")));
  EXPECT_THAT(value_fields(), testing::ElementsAre(std::pair("b", id), std::pair("a", id + 1)));
}

TEST_F(TableColumns, ProtobufFields_AreKnownByTheirNumbers) {
  catalog_.add(1, schema::Type::kProtobuf, R"(syntax = "proto3"; message Bid { int32 a = 1; })");
  catalog_.add(2, schema::Type::kProtobuf,
               R"(syntax = "proto3"; message Bid { string a = 2; int32 b = 1; })");
  upload_values({value(1, "{'a':1}"), value(2, "{'b':2,'a':'new'}"), value(1, "{'a':3}")});
  EXPECT_THAT(merged_values(), testing::ElementsAre(typed("{'b':1,'a':null}"), typed("{'b':2,'a':'new'}"),
                                                    typed("{'b':3,'a':null}")));
}

TEST_F(TableColumns, FieldsThatSwapNames_SwapThemInTheTable) {
  catalog_.add(1, schema::Type::kProtobuf, R"(syntax = "proto3"; message Bid { int32 a = 1; int32 b = 2; })");
  catalog_.add(2, schema::Type::kProtobuf, R"(syntax = "proto3"; message Bid { int32 b = 1; int32 a = 2; })");
  upload_values({value(1, "{'a':1,'b':2}"), value(2, "{'b':3,'a':4}"), value(1, "{'a':5,'b':6}")});
  EXPECT_THAT(merged_values(),
              testing::ElementsAre(typed("{'b':1,'a':2}"), typed("{'b':3,'a':4}"), typed("{'b':5,'a':6}")));
}

TEST_F(TableColumns, ValueThatFitsNoSchema_KeepsItsBytesAndTheReason) {
  add(1, "{'name':'a','type':'string'}");
  catalog_.add(2, schema::Type::kAvro, R"("string")");
  options_.schema_of = [](const std::string&) {
    return schema::read_schema_file(in_json(record_of("Bid", "{'name':'a','type':'string'}")));
  };
  const std::string cut_short = value(1, "{'a':'text'}").substr(0, 7), unknown("\0\0\0\0\x09", 5);
  upload_values({cut_short, unknown, value(2, "'text'"), R"({"a":"x","b":1})", "[]", R"({"a":"y"})"});
  must_settle();
  using testing::HasSubstr;
  std::vector<std::string> errors;
  for (const Json& error : column("value_error")) errors.push_back(error.dump());
  EXPECT_THAT(errors,
              testing::ElementsAre(HasSubstr("does not fit"), HasSubstr("no schema with this ID"),
                                   HasSubstr("not a record"), HasSubstr("fields that its schema lacks"),
                                   HasSubstr("does not fit"), "null"));
  EXPECT_EQ(bytes_in(column("value_bytes").at(0)), cut_short);
  EXPECT_THAT(column("value_text"),
              testing::ElementsAre(nullptr, nullptr, R"("text")", R"({"a":"x","b":1})", "[]", nullptr));
  EXPECT_EQ(column("value").at(3), typed("{'a':'x'}"));
  EXPECT_EQ(writer_->table().metadata().unparsed, 5);
}

TEST_F(TableColumns, LargeRowGroups_AreCopied) {
  Random random(1);
  for (int file = 0; file < 2; ++file) {
    std::vector<std::string> values(60'000);
    for (std::string& one : values) one = std::to_string(random.below(50));
    upload_values(values);
    must_settle();
  }
  must_settle(2 * kHourMs);
  const auto file = store_.get(keys_with(".parquet").back(), 0, UINT64_MAX).value();
  const formats::test::ParquetContent merged(file);
  EXPECT_EQ(merged.metadata.at(4).items.size(), 2);
  EXPECT_EQ(merged.rows.size(), 120'000);
  EXPECT_EQ(verify_table(place_, 1 << 20, [] { return true; }).value().matched, 120'000);
}

// What a writer has stored is read as it was. With any byte changed, it is read or refused.
TEST_F(TableColumns, StoredFiles_AreReadAgain) {
  add(1, "{'name':'tags','type':{'type':'map','values':['null','double','string']}}");
  upload({{"key", value(1, "{'tags':{'a':{'double':1},'b':null}}")}, {"key", "text", kDayMs}});
  must_settle();
  const Metadata& table = writer_->table().metadata();
  const std::string text = read_head(place_).value().text;
  EXPECT_EQ(to_json(parse_metadata(text).value(), "store://" + place_.versions_folder()), text);
  formats::TableFormat other = format_of(table.names, table.fields()).value();
  Random random(1);
  int refused = 0;
  for (const std::string& key : keys_with("tables/c/t/")) {
    for (int round = 0; round < 200; ++round) {
      std::vector<uint8_t> bytes = store_.get(key, 0, UINT64_MAX).value();
      bytes[random.below(bytes.size())] = static_cast<uint8_t>(random.next());
      const bool is_read = key.ends_with(".json")   ? parse_metadata(as_text(bytes)).has_value()
                           : key.ends_with(".avro") ? read_manifest(bytes) || read_manifest_list(bytes)
                                                    : other.open()->add_file(bytes).has_value();
      refused += is_read ? 0 : 1;
    }
  }
  EXPECT_GT(refused, 100);
}

}  // namespace
}  // namespace tributary::table::test
