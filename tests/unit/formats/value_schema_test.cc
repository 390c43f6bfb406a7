// Which Avro schemas are accepted, and how JSON is written with them.
#include "tributary/formats/value_schema.h"

#include <gtest/gtest.h>

#include "avro_reader.h"
#include "tributary/formats/json_encoder.h"

namespace tributary::formats {
namespace {

// A schema of a record with the given fields.
std::string record_of(const std::string& fields) {
  return R"({"type": "record", "name": "Order", "fields": [)" + fields + "]}";
}
std::string field_of(const std::string& type) { return record_of(R"({"name": "f", "type": )" + type + "}"); }

std::string fault_in(const std::string& schema) {
  const auto read = ValueSchema::read(schema);
  return read ? "" : read.error().message;
}

// Returns the bytes in hex, or "-" if the value does not fit.
std::string encoded(const std::string& schema_text, std::string_view json) {
  const auto schema = ValueSchema::read(schema_text);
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
       })
    EXPECT_EQ(encoded(field_of(one.type), fmt::format(R"({{"f": {}}})", one.value)), one.bytes)
        << one.type << " " << one.value;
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
              testing::HasSubstr("field 'f': the type 'E' is not supported"));
}

TEST(ValueSchema, WhatCannotBeUsed_IsNamed) {
  const std::pair<std::string, const char*> cases[] = {
      {"{", "is not JSON"},
      {R"("string")", "is not one of a record"},
      {field_of(R"({"type": "fixed", "name": "F", "size": 4})"),
       "field 'f': the type 'fixed' is not supported"},
      {field_of(R"({"type": "bytes", "logicalType": "decimal", "precision": 4})"), "'bytes decimal'"},
      {field_of(R"(["int", "string"])"), "only unions of null and one other type"},
      {field_of(R"(["null", "int", "string"])"), "only unions of null and one other type"},
      {field_of(R"(["null", "null"])"), "only unions of null and one other type"},
      {field_of("[]"), "only unions of null and one other type"},
      {record_of(R"({"name": "f"})"), "the type is missing"},
      {record_of(R"({"name": "f-g", "type": "int"})"), "'f-g' cannot be a name"},
      {record_of(R"({"name": "f", "type": "int"}, {"name": "f", "type": "int"})"), "'f' is used twice"},
      {record_of(R"({"name": "f", "type": "int", "default": "x"})"), "the default does not fit the type"},
      {record_of(R"({"name": "f", "type": ["int", "null"], "default": null})"),
       "must come first in the union"},
      {record_of(R"({"name": "f", "type": "Order", "default": {}})"), "the default does not fit the type"},
      {field_of(R"({"type": "record", "name": "Order", "fields": []})"), "'Order' is used twice"},
      {field_of(R"({"type": "record", "name": "KafkaRecord", "fields": []})"), "'KafkaRecord' is used twice"},
      {R"({"type": "record", "name": "Order"})", "a record has no fields"},
      {std::string(100'000, '['), "is not JSON"},
  };
  for (const auto& [schema, fault] : cases)
    EXPECT_THAT(fault_in(schema), testing::HasSubstr(fault)) << schema;
}

}  // namespace
}  // namespace tributary::formats
