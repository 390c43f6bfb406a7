#include <simdjson.h>

#include "avro_samples.h"
#include "tributary/schema/seeker.h"

namespace tributary::schema::avro_samples {
namespace {

using testing::HasSubstr;

std::string decoded(const Schema& schema, const std::vector<uint8_t>& data) {
  std::string out = "kept";
  const Status status = schema.to_json(data, out);
  EXPECT_EQ(schema.seeker()->fits(data), status.has_value());
  EXPECT_TRUE(status || out == "kept");
  return status ? out.substr(4) : status.error().message;
}

// Returns the JSON of the encoded value, or why it does not fit.
std::string round_trip(const std::string& type, const std::string& json) {
  const SchemaPtr schema = avro_of(type);
  std::vector<uint8_t> data;
  const Status status = schema->from_json(in_json(json), "", data);
  EXPECT_TRUE(status || data.empty());
  return status ? decoded(*schema, data) : status.error().message;
}

std::vector<uint8_t> longs(std::initializer_list<int64_t> numbers) {
  std::vector<uint8_t> data;
  for (const int64_t number : numbers) formats::put_long(data, number);
  return data;
}

TEST(AvroValues, AreReadAsTheyWereWritten) {
  const std::string money = "{'type':'bytes','logicalType':'decimal','precision':38,'scale':18}";
  const std::array<std::string, 3> cases[] = {
      {"'float'", "4.9", "4.9"},
      {"'double'", "'-Infinity'", "'-Infinity'"},
      {"'bytes'", "'a\\u0000ÿ'", "'a\\u0000ÿ'"},
      {money, "-12345678901234567890.123456789012345678", "-12345678901234567890.123456789012345678"},
      {money, "'0.5'", "0.500000000000000000"},
      {"{'type':'fixed','name':'F','size':4,'logicalType':'decimal','precision':9}", "-128", "-128"},
      {"{'type':'long','logicalType':'timestamp-millis'}", "'1970-01-01T00:00:01Z'", "1000"},
      {"['float','double']", "0.123456789012", "0.123456789012"},
      {"['double','long']", "9007199254740993", "9007199254740993"},
      {"['float','long']", "64498470", "64498470"},
      {"['double'," + money + "]", "0.123456789012345678", "0.123456789012345678"},
      {"[" + record_of("A", "{'name':'a','type':'null'}") + "," + record_of("B", "") + "]", "{}", "{}"},
      {"['null','string']", "{'string':'a'}", "'a'"},
      {record_of("A", "{'name':'a','type':['int','null']},{'name':'b','type':['null','int'],'default':7}"),
       "{}", "{'a':null,'b':7}"},
  };
  for (const auto& [type, written, read] : cases) EXPECT_EQ(round_trip(type, written), in_json(read));
}

TEST(AvroValues, BranchesThatLookAlikeAreNamed) {
  const std::string x = "{'name':'x','type':'int'}", map = "{'type':'map','values':'int'}";
  const std::string events =
      "['null'," + record_of("Pay", x) + "," + record_of("Refund", x) + "," + record_of("Other", "") + "]";
  for (const char* json : {"{'Pay':{'x':1}}", "{'Refund':{'x':1}}", "{}", "null"})
    EXPECT_EQ(round_trip(events, json), in_json(json));
  for (const char* json : {"{'Pay':{'x':1}}", "{'map':{'x':1}}"})
    EXPECT_EQ(round_trip("[" + map + "," + record_of("Pay", x) + "]", json), in_json(json));

  const SchemaPtr schema = avro_of(events);
  const auto found = [&](const std::vector<std::string>& path) {
    std::forward_list<std::string> texts;
    return schema->seeker()->seek(longs({2, 7}), path, texts);
  };
  EXPECT_EQ(found({"Refund", "x"}), FieldValue(int64_t{7}));
  EXPECT_EQ(found({"x"}), FieldValue(int64_t{7})) << "filters that were written without the name";
  EXPECT_EQ(found({"Pay"}), FieldValue());
}

TEST(AvroValues, JsonThatDoesNotFitIsRefusedWithItsPlace) {
  const std::string type = record_of("A", "{'name':'b','type':['null',{'type':'array','items':" +
                                              record_of("B", "{'name':'n','type':'int'}") + "}]}");
  EXPECT_EQ(round_trip(type, "{'b':[{'n':1},{'n':1.5}]}"), "/b/1/n: 1.5 does not fit the type int");
  EXPECT_EQ(round_trip(type, "{'b':[{}]}"), "/b/0/n: this field is missing, and has no default");
  EXPECT_EQ(round_trip(type, "{'bb':null}"), "/bb: the record A has no such field");
  EXPECT_EQ(round_trip(type, "{'b':true}"), "/b: true does not fit the type [null, array]");
  EXPECT_THAT(round_trip(type, "{"), HasSubstr("the value is not JSON"));
  EXPECT_THAT(round_trip("{'type':'bytes','logicalType':'decimal','precision':4,'scale':1}", "1.25"),
              HasSubstr("decimal(4, 1)"));
}

TEST(AvroValues, UnionsWithinUnionsDoNotTakeExponentialTime) {
  const std::string next = "{'name':'n','type':['A','B']}";
  std::string json = "1";
  for (int i = 0; i < 100; ++i) json.insert(0, "{'n':").append("}");
  EXPECT_THAT(round_trip("[" + record_of("A", next) + "," + record_of("B", next) + "]", json),
              HasSubstr("too many steps"));
}

TEST(AvroValues, BadDataIsRefusedWithItsPlace) {
  const SchemaPtr text = avro_of(record_of("A", "{'name':'s','type':'string'}"));
  EXPECT_EQ(decoded(*text, longs({int64_t{1} << 62})), "/s: the data ends too early");
  EXPECT_EQ(decoded(*text, longs({-1})), "/s: a length is negative");
  EXPECT_EQ(decoded(*text, longs({0, 0})), "/: more bytes follow the value");
  EXPECT_EQ(decoded(*text, {4, 0xc3, 'a'}),
            "{\"s\":\"\xef\xbf\xbd"
            "a\"}");
  const SchemaPtr nulls = avro_of("{'type':'array','items':'null'}");
  EXPECT_EQ(decoded(*nulls, longs({-2, 0, 1, 0})), "[null,null,null]");
  EXPECT_THAT(decoded(*nulls, longs({int64_t{1} << 62, 0})), HasSubstr("too many values"));
  EXPECT_THAT(decoded(*nulls, longs({INT64_MIN, 0, 0})), HasSubstr("too many values"));
  EXPECT_THAT(decoded(*avro_of(record_of("A", "{'name':'a','type':'A'}")), {}),
              HasSubstr("more than 200 levels"));
}

TEST(AvroValues, AFewBytesDoNotBecomeMegabytes) {
  const std::string text(100'000, 'n');
  const auto array_of = [](const std::string& field) {
    return "{'type':'array','items':" + record_of("A", field) + "}";
  };
  std::string json;
  EXPECT_FALSE(avro_of(array_of("{'name':'" + text + "','type':'null'}"))->to_json(longs({100, 0}), json));
  EXPECT_THAT(round_trip(array_of("{'name':'a','type':'string','default':'" + text + "'}"),
                         fmt::format("[{}]", fmt::join(std::vector<std::string>(50, "{}"), ",")))
                  .substr(0, 100),
              HasSubstr("too many steps, levels or bytes"));
}

TEST(AvroValues, BranchesThatArePassedOverCountAsSteps) {
  std::string branches = "'null'";
  for (int i = 0; i < 3000; ++i)
    branches += ',' + record_of(fmt::format("R{}", i), "{'name':'a','type':'null'}");
  EXPECT_THAT(round_trip("{'type':'array','items':[" + branches + "]}",
                         fmt::format("[{}]", fmt::join(std::vector<std::string>(1000, "{}"), ",")))
                  .substr(0, 100),
              HasSubstr("too many steps"));
}

// Expects that the seeker finds `json` at `path`, and all that it contains below.
void expect_found(const Schema& schema, ByteView data, std::vector<std::string> path,
                  simdjson::dom::element json) {
  std::forward_list<std::string> texts;
  const FieldValue found = schema.seeker()->seek(data, path, texts);
  if (json.is_null()) EXPECT_EQ(found, FieldValue());
  if (json.is_bool()) EXPECT_EQ(found, FieldValue(json.get_bool().value()));
  if (json.is_string()) EXPECT_EQ(found, FieldValue(json.get_string().value()));
  if (const auto* number = std::get_if<LongNumber>(&found)) {
    EXPECT_EQ(std::stod(std::string(number->text)), json.get_double().value());
  } else if (json.is_number()) {
    EXPECT_EQ(found, json.is_int64() ? FieldValue(json.get_int64().value()) : json.get_double().value());
  }
  EXPECT_EQ(std::holds_alternative<Composite>(found), json.is_object() || json.is_array());
  path.emplace_back();
  for (const char* step : {"f0", "f1", "f2", "0", "1", "01", "-", ""}) {
    path.back() = step;
    if (const auto part = json.at_pointer("/" + path.back()); part.error() == simdjson::SUCCESS) {
      expect_found(schema, data, path, part.value_unsafe());
    } else {
      EXPECT_EQ(schema.seeker()->seek(data, path, texts), FieldValue());
    }
  }
}

TEST(AvroValues, TheSeekerFindsWhatTheJsonHasEvenAfterDamage) {
  Random random(2);
  simdjson::dom::parser parser;
  for (int round = 0; round < 6000 && !HasFailure(); ++round) {
    RandomAvro sample(random);
    SCOPED_TRACE(sample.type);
    const SchemaPtr schema = avro_of(sample.type);
    std::vector<uint8_t>& data = sample.data;
    const bool is_damaged = round % 2 == 1 && !data.empty();
    if (is_damaged) data[random.below(data.size())] = static_cast<uint8_t>(random.next());
    if (is_damaged && random.one_in(4)) data.pop_back();
    const std::string json = decoded(*schema, data);
    if (is_damaged && json[0] == '/') continue;
    SCOPED_TRACE(json);
    expect_found(*schema, data, {}, parser.parse(json).value());
    if (is_damaged) continue;
    std::vector<uint8_t> again;
    ASSERT_TRUE(schema->from_json(json, "", again));
    EXPECT_EQ(decoded(*schema, again), json);
  }
}

}  // namespace
}  // namespace tributary::schema::avro_samples
