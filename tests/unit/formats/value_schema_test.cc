// Which Avro schemas are accepted, and how JSON is written with them.
#include "tributary/formats/value_schema.h"

#include <gtest/gtest.h>

#include "avro_reader.h"
#include "tributary/base/random.h"
#include "tributary/formats/json_encoder.h"
#include "tributary/schema/columns.h"

namespace tributary::formats {
namespace {

// A schema of a record with the given fields.
std::string record_of(const std::string& fields) {
  return R"({"type": "record", "name": "Order", "fields": [)" + fields + "]}";
}
std::string field_of(const std::string& type) { return record_of(R"({"name": "f", "type": )" + type + "}"); }

std::string fault_in(const std::string& schema) {
  const auto read = schema::read_schema_file(schema);
  return read ? "" : read.error().message;
}

// Returns the bytes in hex, or "-" if the value does not fit.
std::string encoded(const std::string& schema_text, std::string_view json) {
  const auto schema = schema::read_schema_file(schema_text);
  if (!schema) return schema.error().message;
  std::vector<uint8_t> out = {0xee};
  const bool fits = JsonEncoder().encode(as_bytes(json), *schema, out);
  EXPECT_EQ(out[0], 0xee);
  if (!fits) EXPECT_EQ(out.size(), 1) << "nothing may be left of " << json;
  std::string hex;
  for (const uint8_t byte : std::span(out).subspan(1)) hex += fmt::format("{:02x}", byte);
  return fits ? hex : "-";
}

struct Case {
  const char* type;
  const char* value;
  const char* bytes;
};

TEST(JsonEncoder, EachType_HasTheBytesOfTheSpecification) {
  for (const Case& one : std::initializer_list<Case>{
           {R"("null")", "null", ""},
           {R"("boolean")", "true", "01"},
           {R"("int")", "-64", "7f"},
           {R"("int")", "2147483648", "-"},
           {R"("long")", "2147483648", "8080808010"},
           {R"("long")", "1.5", "-"},
           {R"("float")", "1.5", "0000c03f"},
           {R"("float")", "1e300", "-"},
           {R"("double")", "1", "000000000000f03f"},
           {R"("string")", R"("zwölf")", "0c7a77c3b66c66"},
           {R"("string")", "12", "-"},
           {R"("bytes")", R"("a\u00ff\u0080")", "0661ff80"},
           {R"("bytes")", R"("\u0100")", "-"},
           {R"({"type": "int", "logicalType": "date"})", R"("1970-01-03")", "04"},
           {R"({"type": "int", "logicalType": "date"})", R"("1970-01-03T01:00:00Z")", "-"},
           {R"({"type": "int", "logicalType": "date"})", "2", "04"},
           {R"({"type": "long", "logicalType": "timestamp-millis"})", R"("1970-01-01T00:00:00.064Z")",
            "8001"},
           {R"({"type": "long", "logicalType": "timestamp-millis"})", R"("now")", "-"},
           {R"({"type": "long", "logicalType": "timestamp-micros"})", "64", "8001"},
           {R"({"type": "enum", "name": "E", "symbols": ["a", "b"]})", R"("b")", "02"},
           {R"({"type": "enum", "name": "E", "symbols": ["a", "b"]})", R"("c")", "-"},
           {R"({"type": "array", "items": "int"})", "[1, 2]", "04020400"},
           {R"({"type": "array", "items": "int"})", "[]", "00"},
           {R"({"type": "array", "items": "int"})", R"([1, "2"])", "-"},
           {R"({"type": "map", "values": "int"})", R"({"a": 1})", "0202610200"},
           {R"(["null", "int"])", "1", "0202"},
           {R"(["null", "int"])", "null", "00"},
           {R"(["int", "null"])", "1", "0002"},
           {R"(["int", "null"])", "null", "02"},
           {R"([{"type": "null"}, "int"])", "null", "00"},
           {R"(["int"])", "1", "0002"},
           {R"(["null", "int", "string"])", R"("a")", "040261"},
           {R"(["int", "double"])", "1.5", "02000000000000f83f"},
           {R"(["int", "string"])", "true", "-"},
           {R"({"type": "fixed", "name": "F", "size": 2})", R"("a\u00ff")", "61ff"},
           {R"({"type": "fixed", "name": "F", "size": 2})", R"("a")", "-"},
       })
    EXPECT_EQ(encoded(field_of(one.type), fmt::format(R"({{"f": {}}})", one.value)), one.bytes)
        << one.type << " " << one.value;
}

std::string logical(const char* type, const char* name, const char* more = "") {
  return fmt::format(R"({{"type": "{}", "name": "F", "logicalType": "{}"{}}})", type, name, more);
}

TEST(JsonEncoder, LogicalTypes_TakeOnlyWhatReadersAccept) {
  const std::string money = logical("bytes", "decimal", R"(, "precision": 22, "scale": 2)");
  const std::string fixed = logical("fixed", "decimal", R"(, "size": 3, "precision": 6)");
  const std::tuple<std::string, const char*, const char*> cases[] = {
      {money, "1.28", "040080"},
      {money, R"("-1.28")", "0280"},
      {money, "0", "0200"},
      {money, "1e-2", "0201"},
      {money, R"("1.2300")", "027b"},
      {money, "1.234", "-"},
      {money, R"("184467440737095516.16")", "12010000000000000000"},
      {money, "184467440737095516.16", "12010000000000000000"},
      {money, "1.0000000000000000001", "-"},
      {money, R"("1e20")", "-"},
      {money, R"("")", "-"},
      {fixed, "-2", "fffffe"},
      {fixed, "999999", "0f423f"},
      {logical("string", "uuid"), R"("no uuid")", "-"},
      {logical("fixed", "uuid", R"(, "size": 16)"), R"("123e4567-e89b-12d3-A456-426614174000")",
       "123e4567e89b12d3a456426614174000"},
      {logical("int", "time-millis"), R"("00:00:00.064")", "8001"},
      {logical("int", "time-millis"), "86400000", "-"},
      {logical("long", "time-micros"), "-1", "-"},
      {logical("long", "timestamp-micros"), R"("1970-01-01T01:00:00.0000649+01:00")", "8001"},
      {logical("long", "timestamp-nanos"), R"("9999-01-01")", "-"},
      {logical("long", "timestamp-millis"), R"("2023-02-29")", "-"},
      {logical("long", "local-timestamp-millis"), R"("1970-01-01 00:00:00.001+01:00")", "02"},
      {logical("string", "iban"), R"("a")", "0261"},
      {logical("string", "date"), R"("a")", "0261"},
      {logical("bytes", "decimal"), R"("a")", "0261"},
  };
  for (const auto& [type, value, bytes] : cases)
    EXPECT_EQ(encoded(field_of(type), fmt::format(R"({{"f": {}}})", value)), bytes) << type << " " << value;
}

TEST(JsonEncoder, RandomDecimals_KeepTheirValue) {
  const std::string schema =
      field_of(logical("fixed", "decimal", R"(, "size": 8, "precision": 18, "scale": 3)"));
  Random random(1);
  for (int i = 0; i < 1000; ++i) {
    const auto size = static_cast<int64_t>(random.below(uint64_t{1} << (1 + random.below(59))));
    const char* sign = random.one_in(2) ? "-" : "";
    EXPECT_EQ(encoded(schema, fmt::format(R"({{"f": "{}{}.{:03}"}})", sign, size / 1000, size % 1000)),
              fmt::format("{:016x}", static_cast<uint64_t>(*sign == '-' ? -size : size)));
  }
}

TEST(JsonEncoder, UnionsWithinUnions_AreNotTriedForever) {
  const std::string schema = record_of(R"({"name": "f", "type": ["Order", {"type": "map", "values": ["Order",
      {"type": "map", "values": "Order"}]}]})");
  std::string deep = "1";
  for (int i = 0; i < 200; ++i) deep.insert(0, R"({"f":)").append("}");
  EXPECT_EQ(encoded(schema, deep), "-");
}

TEST(ValueSchema, WhatReadersCouldRefuse_IsLeftOutOfTheFile) {
  const auto has = [](const std::string& schema, std::string_view word) {
    return schema::read_schema_file(schema).value().text.find(word) != std::string::npos;
  };
  for (const std::string& type :
       {logical("string", "date"), logical("bytes", "decimal", R"(, "precision": 2, "scale": 3)"),
        logical("fixed", "decimal", R"(, "size": 1, "precision": 3)"),
        logical("fixed", "duration", R"(, "size": 4)"), logical("bytes", "big-decimal"),
        std::string(R"({"type": "int", "logicalType": 1})")})
    EXPECT_FALSE(has(field_of(type), "logicalType")) << type;
  for (const std::string& type : {logical("string", "iban"), logical("fixed", "duration", R"(, "size": 12)")})
    EXPECT_TRUE(has(field_of(type), "logicalType")) << type;
  const std::string late_null = record_of(R"({"name": "f", "type": ["int", "null"], "default": null, "doc": 1,
                                              "aliases": "g", "order": "up"})");
  EXPECT_EQ(encoded(late_null, "{}"), "02");
  for (const char* word : {"default", "doc", "aliases", "order"}) EXPECT_FALSE(has(late_null, word)) << word;
  const std::string valid = record_of(R"({"name": "f", "type": ["int", "null"], "default": 1, "doc": "d",
                                          "aliases": ["g"], "order": "ignore"})");
  for (const char* word : {"default", "doc", "aliases", "order"}) EXPECT_TRUE(has(valid, word)) << word;
}

TEST(ValueSchema, FilesAsEditorsSaveThem_AreRead) {
  const std::string latin1 =
      "{\"type\": \"record\",\r\n\"name\": \"V\", \"doc\": \"\xe4\", \"fields\": []}\r\n";
  std::string utf8 = latin1, little = "\xff\xfe", big = "\xfe\xff";
  utf8.replace(utf8.find('\xe4'), 1, "ä");
  for (const char c : latin1) {
    little += {c, '\0'};
    big += {'\0', c};
  }
  for (const std::string& file : {utf8, "\xef\xbb\xbf" + utf8, little, big})
    EXPECT_EQ(schema::read_schema_file(file).value().text,
              R"({"type":"record","name":"V","doc":"ä","fields":[]})");
  EXPECT_THAT(schema::read_schema_file(latin1).error().message,
              testing::HasSubstr("line 2 is not valid UTF-8"));
}

TEST(JsonEncoder, MissingFields_GetTheirDefaultOrNull) {
  EXPECT_EQ(encoded(field_of(R"("int")"), "{}"), "-");
  EXPECT_EQ(encoded(field_of(R"(["int", "null"])"), "{}"), "02");
  EXPECT_EQ(encoded(record_of(R"({"name": "f", "type": "int", "default": 5})"), "{}"), "0a");
  EXPECT_EQ(encoded(record_of(R"({"name": "f", "type": ["int", "null"], "default": 5})"), "{}"), "000a");
  EXPECT_EQ(encoded(record_of(R"({"name": "f", "type": {"type": "record", "name": "P", "fields": [
                                 {"name": "x", "type": "int"}, {"name": "y", "type": "int", "default": 1}]},
                                  "default": {"x": 2}})"),
                    R"({"other": 1})"),
            "0402");
}

TEST(JsonEncoder, Members_CanHaveAnyOrder) {
  const std::string three = record_of(
      R"({"name": "a", "type": "int"}, {"name": "b", "type": "int"}, {"name": "c", "type": ["null", "int"]})");
  for (const char* text : {R"({"a": 1, "b": 2, "c": 3})", R"({"c": 3, "x": {"a": 9}, "b": 2, "a": 1})",
                           R"({"b": 2, "x": 9, "c": 3, "a": 1, "y": 9})"})
    EXPECT_EQ(encoded(three, text), "02040206") << text;
  EXPECT_EQ(encoded(three, R"({"b": 2, "a": 1})"), "020400");
  EXPECT_EQ(encoded(three, R"({"b": 2, "c": 3})"), "-");
}

TEST(JsonEncoder, OnlyObjects_AreRecords) {
  for (const char* text : {"", "1", "[1]", "{", R"({"f": 1} x)", "\xff\xfe", R"({"f": 1, "g": "\ud800"})"})
    EXPECT_EQ(encoded(field_of(R"("int")"), text), "-") << text;
  EXPECT_EQ(encoded(field_of(R"("int")"), R"( {"g": {}, "f": 1} )"), "02");
}

TEST(JsonEncoder, RecordsInThemselves_CanBeNested) {
  const std::string tree = record_of(R"({"name": "next", "type": ["null", "Order"], "default": null})");
  EXPECT_EQ(encoded(tree, R"({"next": {"next": {}}})"), "020200");
  std::string deep;
  for (int i = 0; i < 100'000; ++i) deep += R"({"next":)";
  EXPECT_EQ(encoded(tree, deep), "-");
}

TEST(ValueSchema, Names_AreFoundInTheirNamespace) {
  EXPECT_EQ(fault_in(R"({"type": "record", "name": "a.b.Order", "fields": [
                           {"name": "e", "type": {"type": "enum", "name": "E", "symbols": ["x"]}},
                           {"name": "f", "type": "E"}, {"name": "g", "type": "a.b.E"}]})"),
            "");
  EXPECT_THAT(fault_in(R"({"type": "record", "name": "Order", "namespace": "a", "fields": [
                             {"name": "e", "type": {"type": "enum", "name": "b.E", "symbols": ["x"]}},
                             {"name": "f", "type": "E"}]})"),
              testing::HasSubstr("field /f: the type 'a.E' is not one of Avro's"));
}

TEST(ValueSchema, SchemaFile_CannotAskForJsonText) {
  EXPECT_EQ(encoded(field_of(R"({"type": "string", "jsonForm": "text"})"), R"({"f": 1})"), "-");
  EXPECT_EQ(encoded(field_of(R"({"type": "float", "jsonForm": "ieee"})"), R"({"f": "NaN"})"), "-");
}

TEST(ValueSchema, WhatCannotBeUsed_IsNamed) {
  const std::pair<std::string, const char*> cases[] = {
      {"{\n,", "not JSON: parse error at line 2"},
      {R"({"a": 1e999})", "number overflow"},
      {R"("string")", "is not one of a record"},
      {field_of(R"({"type": "fixed", "name": "F"})"), "field /f: the 'size' of a fixed"},
      {field_of(R"({"type": "fixed", "name": "int", "size": 1})"), "'int' is the name of a primitive type"},
      {field_of(R"({"type": {"type": "int"}})"), "a type must be a name"},
      {field_of(R"(["null", "null"])"), "the type 'null' twice"},
      {field_of(R"(["int", {"type": "int", "logicalType": "date"}])"), "the type 'int' twice"},
      {field_of(R"(["null", ["int"]])"), "cannot contain a union"},
      {field_of("[]"), "a union has no types"},
      {record_of(R"({"name": "f"})"), "it has no 'type'"},
      {record_of(R"({"name": "f-g", "type": "int"})"), "'f-g' cannot be the name of a field"},
      {record_of(R"({"name": "f", "type": "int"}, {"name": "f", "type": "int"})"),
       "field /f: the record has it twice"},
      {record_of(R"({"name": "f", "type": "int", "default": "x"})"), "the default does not fit the type"},
      {record_of(R"({"name": "f", "type": "Order", "default": {}})"), "the default does not fit the type"},
      {field_of(R"({"type": "record", "name": "Order", "fields": []})"), "'Order' is defined within itself"},
      {field_of(R"({"type": "record", "name": "KafkaRecord", "fields": []})"), "'KafkaRecord' is used twice"},
      {R"({"type": "record", "name": "Order"})", "has no array 'fields'"},
      {std::string(100'000, '[') + std::string(100'000, ']'), "more than 400 levels"},
  };
  for (const auto& [schema, fault] : cases)
    EXPECT_THAT(fault_in(schema), testing::HasSubstr(fault)) << schema;
}

}  // namespace
}  // namespace tributary::formats
