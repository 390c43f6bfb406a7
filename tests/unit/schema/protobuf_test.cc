#include "tributary/base/hex.h"
#include "tributary/base/json.h"
#include "tributary/base/text.h"
#include "tributary/schema/columns.h"
#include "tributary/schema/schema.h"

namespace tributary::schema::protobuf_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

SchemaPtr parsed(std::string_view text, std::vector<Import> imports = {}) {
  auto schema = parse(Type::kProtobuf, text, std::move(imports));
  if (!schema) throw std::runtime_error(schema.error().message);
  return *schema;
}
SchemaPtr proto3(const std::string& text, std::vector<Import> imports = {}) {
  return parsed("syntax = 'proto3'; " + text, std::move(imports));
}
std::string refusal(std::string_view text, std::vector<Import> imports = {}) {
  const auto schema = parse(Type::kProtobuf, text, std::move(imports));
  return schema ? "accepted" : schema.error().message;
}
std::string times(size_t count, std::string_view text) {
  return fmt::to_string(fmt::join(std::vector(count, text), ""));
}
std::string decoded(const SchemaPtr& schema, std::string_view hex) {
  std::string json;
  const Status status = schema->to_json(as_bytes(from_hex(hex).value()), json);
  EXPECT_TRUE(status || json.empty());
  return status ? json : status.error().message;
}
std::string encoded(const SchemaPtr& schema, std::string_view json, std::string_view message = "") {
  std::vector<uint8_t> data;
  const Status status = schema->from_json(json, message, data);
  return status ? to_hex(as_text(data)) : status.error().message;
}

constexpr std::string_view kEverything = R"(syntax = "proto2";
package io.confluent.shop;

import "google/protobuf/descriptor.proto";
import public "confluent/meta.proto";

option java_package = "com.example";

message Order {
  option deprecated = true;
  reserved 20 to 29, 17;
  reserved "old";
  required int64 id = 3 [default = -1, json_name = "ID"];
  map<string, .io.confluent.shop.Order.Line> lines = 1;
  message Line {
    optional bytes code = 1 [default = "\000\"", (.confluent.field_meta) = { doc: "d" tags: "a" tags: "b" }];
  }
  repeated group Part = 2 {
    optional double weight = 1 [default = inf, (io.confluent.shop.unit) = "kg"];
  }
  oneof payment {
    string card = 9;
    .io.confluent.shop.State state = 8 [default = DONE];
  }
  extensions 100 to max;
}

extend .google.protobuf.FieldOptions {
  optional string unit = 5000;
}

enum State {
  reserved 7 to max;
  NEW = 1;
  DONE = 3 [deprecated = true];
  GONE = -1;
}

service Shop {
  rpc Buy(stream .io.confluent.shop.Order) returns (.io.confluent.shop.Order) {
    option deprecated = true;
  }
}
)";

TEST(Protobuf, PrintsEveryKindOfDeclaration) {
  const SchemaPtr schema = parsed(kEverything);
  for (const Form form : {Form::kPlain, Form::kSerialized})
    EXPECT_EQ(parsed(schema->print(form))->print(Form::kEntriesCounted), kEverything);
  const std::string normalized = schema->print(Form::kNormalized);
  EXPECT_EQ(parsed(normalized)->print(Form::kNormalized), normalized);
}

TEST(Protobuf, ComparesWithoutCommentsAndSpelling) {
  EXPECT_EQ(proto3("package p; /* c */ message A { B my_b = 1 [json_name='myB']; } message B {}")
                ->print(Form::kPlain),
            proto3("package p;message A{.p.B my_b=0x1;}message B{};")->print(Form::kPlain));
  const SchemaPtr a = proto3(
      "message A { int32 x = 1; oneof o { bool z = 3; bool y = 2; } } enum E { N = 0; B = 2; C = 1; }");
  const SchemaPtr b = proto3(
      "enum E { N = 0; C = 1; B = 2; } message A { oneof o { bool y = 2; bool z = 3; } int32 x = 1; }");
  EXPECT_NE(a->print(Form::kPlain), b->print(Form::kPlain));
  EXPECT_EQ(a->print(Form::kNormalized), b->print(Form::kNormalized));
}

TEST(Protobuf, KeepsTheIndexesOfMessagesBesideMaps) {
  const SchemaPtr written =
      proto3("message A { map<int32,bool> z = 9; message B {} map<int32,bool> y = 1; message C {} }");
  // Earlier versions have stored this text, and have counted the entry types.
  const SchemaPtr stored = parsed(written->print(Form::kEntriesCounted));
  for (const Form form : {Form::kPlain, Form::kNormalized, Form::kSerialized}) {
    EXPECT_EQ(encoded(parsed(written->print(form)), "{}", "A.B"), "040000");
    EXPECT_EQ(encoded(parsed(written->print(form)), "{}", "A.C"), "040002");
    EXPECT_EQ(encoded(parsed(stored->print(form)), "{}", "A.B"), "040002");
    EXPECT_EQ(encoded(parsed(stored->print(form)), "{}", "A.C"), "040006");
  }
}

TEST(Protobuf, ReadsMapsAsJavaClientsWriteThem) {
  EXPECT_EQ(proto3("message A { repeated MEntry m = 1; message MEntry { option map_entry = true; "
                   "string key = 1; int32 value = 2; } }")
                ->print(Form::kPlain),
            proto3("message A { map<string, int32> m = 1; }")->print(Form::kPlain));
}

TEST(Protobuf, ImportsThroughReferencesAndDiamonds) {
  const SchemaPtr base =
      proto3("import 'google/type/money.proto'; message Base { google.type.Money price = 1; }");
  const SchemaPtr left = proto3("import 'base.proto'; message L { Base b = 1; }", {{"base.proto", base}});
  const SchemaPtr right = proto3("import 'base.proto'; message R { Base b = 1; }", {{"base.proto", base}});
  const SchemaPtr top =
      proto3("import 'l'; import 'r'; message T { L l = 1; R r = 2; }", {{"l", left}, {"r", right}});
  EXPECT_EQ(decoded(top, encoded(top, R"({"r":{"b":{"price":{"units":"5"}}}})")),
            R"({"r":{"b":{"price":{"currency_code":"","units":5,"nanos":0}}}})");
  EXPECT_THAT(refusal("import '/etc/x.proto';"),
              HasSubstr("imports '/etc/x.proto', but no reference has this name"));
  EXPECT_THAT(refusal("import 'base.proto';", {{"base.proto", left}}), HasSubstr("cycle"));
}

TEST(Protobuf, RefusesBadSchemasWithoutLogging) {
  testing::internal::CaptureStderr();
  EXPECT_EQ(refusal("message A {}"), "accepted");
  EXPECT_EQ(refusal("syntax = 'proto3';\nmessage A { B b = 1; }"), "line 2, column 13: \"B\" is not defined");
  EXPECT_THAT(refusal("message A {"), HasSubstr("line 1"));
  EXPECT_THAT(refusal("edition = '2023';"), HasSubstr("editions are not supported"));
  EXPECT_THAT(refusal(" "), HasSubstr("empty"));
  EXPECT_THAT(refusal("AAAA"), HasSubstr("neither"));
  EXPECT_THAT(refusal(times(10000, "message A {")), HasSubstr("32 levels"));
  EXPECT_THAT(refusal("option (a) = {" + times(10000, "a <")), HasSubstr("32 levels"));
  EXPECT_THAT(refusal("option (a)" + times(10000, ".(a)") + " = 1;"), HasSubstr("100 parts"));
  EXPECT_THAT(refusal("message " + times(1000, "A") + " {}"), HasSubstr("512 characters"));
  EXPECT_THAT(refusal("message A { reserved " + times(10000, "1,") + "1; }"), HasSubstr("too many numbers"));
  std::string wide = "import 'google/protobuf/descriptor.proto'; message W { repeated W w = 1;";
  for (int i = 2; i < 5000; ++i) wide += fmt::format("optional W w{0} = {0};", i);
  wide += "} extend google.protobuf.FileOptions { optional W w = 5000; } option (w) = {";
  EXPECT_EQ(refusal(wide + "w {} };"), "accepted");
  EXPECT_THAT(refusal(wide + times(100'000, "w {}") + "};"), HasSubstr("too many custom options"));
  EXPECT_EQ(testing::internal::GetCapturedStderr(), "");
}

std::vector<std::string> reasons(const std::string& writer, const std::string& reader,
                                 const std::string& syntax = "proto3") {
  const auto file = [&](const std::string& body) {
    return parsed(fmt::format(
        "syntax = '{}'; message A {{ {} }} message B {{}} message C {{}} enum E {{ N = 0; }}", syntax, body));
  };
  return file(reader)->why_cannot_read(*file(writer)).value();
}

TEST(Protobuf, AcceptsCompatibleChanges) {
  for (const auto& [writer, reader] : std::vector<std::pair<std::string, std::string>>{
           {"int32 a = 1;", "E b = 1; string c = 2;"},
           {"string a = 1; map<int32, B> m = 2;", "repeated bytes a = 1;"},
           {"sint32 a = 1; fixed64 b = 2;", "sint64 a = 1; sfixed64 b = 2;"},
           {"optional string a = 1;", "repeated string a = 1;"},
           {"map<int32, string> m = 1;", "map<int64, bytes> n = 1;"},
           {"int32 a = 1;", "oneof o { int32 a = 1; int32 b = 2; }"},
           {"oneof o { int32 a = 1; int32 b = 2; }", "oneof p { int32 a = 1; int32 b = 2; }"},
           {"oneof o { int32 a = 1; } enum F { X = 0; }", ""}})
    EXPECT_THAT(reasons(writer, reader), IsEmpty()) << writer;
}

TEST(Protobuf, NamesPathAndRuleOfIncompatibleChanges) {
  const auto says = [](const char* text) { return ElementsAre(HasSubstr(text)); };
  EXPECT_THAT(reasons("int32 a = 1;", "sint32 a = 1;"),
              ElementsAre("A.a: field 1 is written as int32, which cannot be read as sint32"));
  EXPECT_THAT(reasons("B a = 1;", "C a = 1;"), says("written as .B"));
  EXPECT_THAT(reasons("B a = 1;", "bytes a = 1;"), says("read as bytes"));
  EXPECT_THAT(reasons("map<int32, B> a = 1;", "map<int32, C> a = 1;"), says("map<int32, .C>"));
  EXPECT_THAT(reasons("message I {}", ""), says("A.I: the reader lacks this message"));
  EXPECT_THAT(reasons("optional int32 a = 1;", "repeated int32 a = 1;"), says("label"));
  EXPECT_THAT(reasons("oneof o { int32 a = 1; int32 b = 2; }", "oneof o { int32 a = 1; }"), says("A.b: "));
  EXPECT_THAT(reasons("int32 a = 1; int32 b = 2;", "oneof o { int32 a = 1; int32 b = 2; }"),
              says("both 'a' and 'b'"));
  EXPECT_THAT(reasons("", "required int32 a = 1;", "proto2"), says("requires"));
  EXPECT_THAT(reasons("required int32 a = 1;", "", "proto2"), says("must stay"));
  EXPECT_THAT(proto3("package a;")->why_cannot_read(*proto3("package b;")).value(), says("package"));
  const auto with = [](const std::string& base) {
    return proto3("import 'b'; message A { B b = 1; }", {{"b", proto3(base)}});
  };
  EXPECT_THAT(
      with("message B { float x = 1; }")->why_cannot_read(*with("message B { double x = 1; }")).value(),
      says("B.x: "));
}

TEST(Protobuf, WritesJsonForFilters) {
  const SchemaPtr schema = proto3(
      "message A { int64 big_count = 1; E e = 2; optional int32 o = 3; repeated sint32 r = 4; bytes b = 5; }"
      "enum E { LOSS = 0; WIN = 1; } message B { uint64 u = 1; }");
  EXPECT_EQ(decoded(schema, "00"), R"({"big_count":0,"e":"LOSS","r":[],"b":""})");
  EXPECT_EQ(decoded(schema,
                    "00"
                    "2001"
                    "1001"
                    "1800"
                    "22020203"
                    "2a01ff"
                    "7801"),
            R"({"big_count":0,"e":"WIN","o":0,"r":[-1,1,-2],"b":"/w=="})");
  EXPECT_EQ(decoded(schema,
                    "0202"
                    "08ffffffffffffffffff01"),
            R"({"u":18446744073709551615})");
  EXPECT_EQ(decoded(schema, "0807"), decoded(schema, "000807"));  // as KafkaJS writes it
  EXPECT_EQ(encoded(schema, R"({"bigCount":"7","e":1,"o":null,"r":[1],"b":"_w"})"), "00080710012201022a01ff");
}

TEST(Protobuf, NamesThePlaceOfWhatDoesNotFit) {
  const SchemaPtr schema = proto3(
      "message A { A a = 1; string s = 2; repeated uint32 n = 3; oneof o { bool x = 4; bool y = 5; } }");
  EXPECT_EQ(decoded(schema, "000a031201ff"), "A.a.s: the string is not UTF-8");
  EXPECT_EQ(decoded(schema, "001001"), "A.s: field 2 is not encoded as string");
  EXPECT_THAT(decoded(schema, "0012808080808080808040"), HasSubstr("cut short"));
  EXPECT_THAT(decoded(schema, "0204"), HasSubstr("no message with the indexes 2"));
  EXPECT_THAT(decoded(schema, ""), HasSubstr("indexes"));
  EXPECT_THAT(decoded(schema, "00" + times(10000, "7b")), HasSubstr("malformed"));
  EXPECT_EQ(encoded(schema, R"({"a":{"n":[1,-1]}})"), "A.a.n.1: -1 is not a valid uint32");
  EXPECT_EQ(encoded(schema, R"({"t":1})"), "A.t: A has no such field");
  EXPECT_THAT(encoded(schema, R"({"x":true,"y":true})"), HasSubstr("oneof 'o'"));
  EXPECT_THAT(encoded(schema, "{}", "B"), HasSubstr("no message 'B'"));
  EXPECT_THAT(encoded(schema, times(10000, R"({"a":)") + "{}" + times(10000, "}")), HasSubstr("100 levels"));
}

TEST(Protobuf, KeepsGroupsExtensionsAndSpecialForms) {
  const SchemaPtr old = parsed(
      "message A { optional group G = 1 { required int32 x = 2; } extensions 9; }"
      "extend A { repeated int32 more = 9; }");
  EXPECT_EQ(decoded(old, encoded(old, R"({"[more]":[1],"g":{"x":0}})")), R"({"g":{"x":0},"[more]":[1]})");
  EXPECT_EQ(decoded(old, "000b0c"), "A.g.x: this required field is missing");
  const SchemaPtr schema = proto3(
      "import 'google/protobuf/any.proto'; import 'google/protobuf/struct.proto';"
      "import 'google/protobuf/field_mask.proto'; message A { repeated google.protobuf.Any any = 1;"
      "google.protobuf.Struct s = 2; google.protobuf.FieldMask m = 3; } message B { int32 x = 1; }");
  const std::string json =
      R"({"any":[{"@type":"t/B","x":1},{"@type":"t/google.protobuf.Duration","value":"-1.500s"},)"
      R"({"@type":"t/Other","value":"CAE="}],"s":{"a":[null,1.5,"x",{},true]},"m":"aB,c"})";
  EXPECT_EQ(decoded(schema, encoded(schema, json)), json);
}

TEST(Protobuf, HasColumnsThatTakeItsRecords) {
  const SchemaPtr schema = proto3(
      "import 'google/protobuf/timestamp.proto'; import 'google/protobuf/wrappers.proto'; message A { uint64 "
      "u = 1;"
      "B x = 2; repeated B y = 3; map<int32, bytes> m = 4; google.protobuf.Timestamp t = 5;"
      "google.protobuf.Int32Value w = 6; } message B { float f = 1; } message E {}");
  const std::vector<uint8_t> first = {0}, third = {2, 4};
  const auto columns = schema->columns(first, ColumnStyle::kStable);
  ASSERT_TRUE(columns) << columns.error().message;
  for (const char* json : {"{}", R"({"u":18446744073709551615,"x":{},"y":[{"f":1}],"m":{"1":"AA=="},)"
                                 R"("t":"2024-05-01T10:00:00.123456789Z","w":0})"}) {
    Columns::Scratch scratch;
    EXPECT_TRUE((*columns)->fits(as_bytes(from_hex(encoded(schema, json)).value()), scratch)) << json;
  }
  EXPECT_EQ(schema->columns(third, ColumnStyle::kStable).error().message,
            "E cannot become columns: it has no fields");
}

TEST(Protobuf, AFewBytesDoNotBecomeMegabytes) {
  std::string fields;
  for (int i = 2; i < 1000; ++i) fields += fmt::format("int32 {}{} = {};", std::string(100, 'n'), i, i);
  const SchemaPtr schema = proto3("message A { repeated A a = 1; " + fields + "}");
  EXPECT_THAT(decoded(schema, "00" + times(100, "0a00")).substr(0, 200), HasSubstr("too large to decode"));
}

TEST(Protobuf, ADurationThatCannotBeReadIsNotWritten) {
  const SchemaPtr schema =
      proto3("import 'google/protobuf/duration.proto'; message A { google.protobuf.Duration d = 1; }");
  EXPECT_EQ(encoded(schema, R"({"d":"1.000000001s"})"), "000a0408011001");
  for (const char* json : {R"({"d":"999999999999s"})", R"({"d":"1.0000000001s"})"})
    EXPECT_THAT(encoded(schema, json), HasSubstr("not a valid Duration"));
}

}  // namespace
}  // namespace tributary::schema::protobuf_test
