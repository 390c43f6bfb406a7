#include "avro_samples.h"

namespace tributary::schema::avro_samples {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

std::string refusal_of(const std::string& text, std::vector<Import> imports = {}) {
  const auto schema = try_avro(text, std::move(imports));
  return schema ? "accepted" : schema.error().message;
}

std::vector<std::string> reasons_of(const std::string& reader, const std::string& writer) {
  return avro_of(reader)->why_cannot_read(*avro_of(writer)).value();
}

TEST(AvroSchema, IsPrintedAsJavaPrintsIt) {
  const SchemaPtr schema =
      avro_of(R"({'z':1.5e10, 'aliases':['y', 'other.X'], 'name':'shop.Order', // a comment
      'doc':'d', 'type':'record', 'a':null, 'fields':[
        {'p':1, 'order':'IGNORE', 'default':'2', 'type':{'type':'double'}, 'name':'price', 'aliases':['b', 'a']},
        {'name':'kind', 'type':{'type':'enum', 'name':'Kind', 'namespace':'shop', 'symbols':['A']}},
        {'name':'next', 'type':['shop.Order', 'null'], 'default':null}]})");
  EXPECT_EQ(
      schema->print(Form::kPlain),
      in_json("{'type':'record','name':'Order','namespace':'shop','doc':'d','fields':["
              "{'name':'price','type':'double','default':2.0,'order':'ignore','aliases':['b','a'],'p':1},"
              "{'name':'kind','type':{'type':'enum','name':'Kind','symbols':['A']}},"
              "{'name':'next','type':['Order','null'],'default':null}],"
              "'z':1.5E10,'a':null,'aliases':['y','other.X']}"));
  EXPECT_EQ(
      schema->print(Form::kNormalized),
      in_json("{'type':'record','name':'shop.Order','doc':'d','fields':["
              "{'name':'price','type':'double','default':2.0,'order':'ignore','aliases':['a','b'],'p':1},"
              "{'name':'kind','type':{'type':'enum','name':'shop.Kind','symbols':['A']}},"
              "{'name':'next','type':['shop.Order','null'],'default':null}],"
              "'a':null,'z':1.5E10,'aliases':['other.X','shop.y']}"));
}

TEST(AvroSchema, ARefusalNamesThePlaceAndTheRule) {
  const std::pair<std::string, const char*> cases[] = {
      {"{'type':", "is not JSON: parse error at line 1, column 9"},
      {"'Order'", "the type 'Order' is not one of Avro's"},
      {record_of("A", "{'name':'a','type':" + record_of("B", "{'name':'b','type':['int','int']}") + "}"),
       "field /a/b: the union has the type 'int' twice"},
      {record_of("A", "{'name':'a','type':'int'},{'name':'a','type':'int'}"),
       "field /a: the record has it twice"},
      {record_of("A", "{'name':'a-b','type':'int'}"), "'a-b' cannot be the name of a field"},
      {record_of("a..B", ""), "a part of a namespace"},
      {record_of("int", ""), "the name of a primitive type"},
      {record_of("A", "{'name':'a','type':['null','int'],'default':'x'}"),
       "the default of the field 'a' of 'A' is \"x\", which does not fit its type [null, int]"},
      {record_of("A", "{'name':'a','type':'A','default':{}}"), "a record within which the field is defined"},
      {"[" + record_of("A", "{'name':'b','type':'B','default':{}}") + "," +
           record_of("B", "{'name':'b','type':'B','default':{}}") + "]",
       "more than 200 levels"},
      {"{'type':'enum','name':'E','symbols':['A'],'default':'B'}", "'B' is not a symbol"},
      {"[" + record_of("A", "{'name':'x','type':'n.X'}") + "," +
           record_of("n.X", "{'name':'a','type':['null','A']}") + "]",
       "when each type is defined where it is first used"},
      {"{'type':'fixed','name':'F','size':-1}", "the 'size' of a fixed"},
      {std::string(10'000, '['), "more than 200 levels"},
  };
  for (const auto& [text, reason] : cases)
    EXPECT_THAT(refusal_of(text), HasSubstr(reason)) << text.substr(0, 200);
}

TEST(AvroSchema, UsesTheTypesOfReferencesAlsoInADiamond) {
  const std::string money = "{'type':'fixed','name':'Money','size':8}";
  const auto base = [&] { return Import{"Money", avro_of(money)}; };
  const SchemaPtr left = avro_of(record_of("Left", "{'name':'m','type':'Money'}"), {base()});
  const SchemaPtr right = avro_of(record_of("Right", "{'name':'m','type':'Money'}"), {base()});
  const SchemaPtr top = avro_of("['Left','Right','Money']", {{"Left", left}, {"Right", right}});
  EXPECT_EQ(top->print(Form::kPlain), in_json("['Left','Right','Money']"));
  const SchemaPtr written_inline =
      avro_of("[" + record_of("Left", "{'name':'m','type':" + money + "}") + "," +
              record_of("Right", "{'name':'m','type':'Money'}") + ",'Money']");
  EXPECT_EQ(top->print(Form::kResolved), written_inline->print(Form::kResolved));
  EXPECT_THAT(
      refusal_of("'Left'", {{"Left", left}, {"Money", avro_of("{'type':'fixed','name':'Money','size':4}")}}),
      HasSubstr("two different definitions of the type 'Money'"));
}

TEST(AvroSchema, AChainOfNamesCannotBeDeeperThanAText) {
  const auto chain = [](int length) {
    std::string text = "[";
    for (int i = 0; i < length; ++i)
      text += record_of(fmt::format("R{}", i), fmt::format("{{'name':'n','type':'R{}'}}", i + 1)) + ",";
    return text + record_of(fmt::format("R{}", length), "") + "]";
  };
  EXPECT_TRUE(try_avro(avro_of(chain(65))->print(Form::kPlain)));
  EXPECT_THAT(refusal_of(chain(66)), HasSubstr("more than 200 levels"));
  EXPECT_THAT(refusal_of(chain(10'000)), HasSubstr("more than 200 levels"));
}

TEST(AvroSchema, SaysWhyItCannotReadAnother) {
  const auto order = [](const std::string& fields) {
    return record_of("Order", "{'name':'lines','type':['null',{'type':'array','items':" +
                                  record_of("Line", fields) + "}]}");
  };
  const std::string old = order("{'name':'count','type':'long'}");
  EXPECT_THAT(reasons_of(order("{'name':'n','aliases':['count'],'type':['null','double']}"), old), IsEmpty());
  EXPECT_THAT(
      reasons_of(order("{'name':'count','type':'int'},{'name':'note','type':['null','string']}"), old),
      ElementsAre("/lines/*/count: the writer's long cannot be read as int",
                  "/lines/*/note: the writer lacks this field, and the reader has no default for it"));
  EXPECT_THAT(reasons_of("['null','int']", "['null','string']"),
              ElementsAre("/: the reader's union [null, int] has no branch for the writer's string"));
  const std::string two = "{'type':'enum','name':'E','symbols':['A','B']}";
  EXPECT_THAT(reasons_of("{'type':'enum','name':'E','symbols':['A']}", two),
              ElementsAre(HasSubstr("symbol B")));
  EXPECT_THAT(reasons_of("{'type':'enum','name':'x.E','symbols':['A'],'default':'A'}", two), IsEmpty());
  EXPECT_THAT(reasons_of(record_of("A", ""), record_of("B", "")), ElementsAre(HasSubstr("no alias")));
}

TEST(AvroSchema, CannotReadNumbersInAnotherUnit) {
  const auto decimal = [](int precision, int scale, std::string_view type = "'bytes'") {
    return fmt::format("{{'type':{},'logicalType':'decimal','precision':{},'scale':{}}}", type, precision,
                       scale);
  };
  const auto time = [](std::string_view name, std::string_view type = "long") {
    return fmt::format("{{'type':'{}','logicalType':'{}'}}", type, name);
  };
  EXPECT_THAT(reasons_of(decimal(9, 4), decimal(9, 2)),
              ElementsAre("/: the writer's decimal with scale 2 would be misread as decimal with scale 4"));
  const std::string fixed = "'fixed','name':'F','size':8";
  EXPECT_THAT(reasons_of(decimal(9, 0, fixed), decimal(9, 2, fixed)), ElementsAre(HasSubstr("misread")));
  EXPECT_THAT(reasons_of("['null','double'," + time("timestamp-micros") + "]", time("timestamp-millis")),
              ElementsAre("/: the writer's timestamp-millis would be misread as timestamp-micros"));
  EXPECT_THAT(reasons_of("['null'," + time("timestamp-millis") + "]", time("date", "int")),
              ElementsAre("/: the writer's date would be misread as timestamp-millis"));
  for (const std::string& unknown_or_invalid :
       {time("big-decimal", "bytes"), decimal(9, 12), decimal(100'000, 4),
        std::string("{'type':'bytes','logicalType':'decimal','precision':9,'scale':'4'}")})
    EXPECT_THAT(reasons_of(unknown_or_invalid, decimal(9, 2)), ElementsAre(HasSubstr("misread")));
  EXPECT_THAT(reasons_of(time("timestamp-micro"), time("timestamp-millis")),
              ElementsAre(HasSubstr("misread")));
  EXPECT_THAT(reasons_of(decimal(12, 2), decimal(9, 2)), IsEmpty());
  EXPECT_THAT(reasons_of(time("local-timestamp-millis"), time("timestamp-millis")), IsEmpty());
  EXPECT_THAT(reasons_of(time("timestamp-millis"), "'long'"), IsEmpty());
  EXPECT_THAT(reasons_of("'bytes'", decimal(9, 2)), IsEmpty());
}

TEST(AvroSchema, ComparesEachPairOfTypesOnce) {
  const auto doubling = [](std::string text) {
    text = record_of("R0", "{'name':'a','type':" + text + "}");
    for (int i = 1; i < 60; ++i)
      text = record_of(fmt::format("R{}", i),
                       fmt::format("{{'name':'a','type':{}}},{{'name':'b','type':'R{}'}}", text, i - 1));
    return text;
  };
  EXPECT_THAT(reasons_of(doubling("'long'"), doubling("'int'")), IsEmpty());
  EXPECT_EQ(reasons_of(doubling("'int'"), doubling("'long'")).size(), 1);
}

TEST(AvroSchema, GivesUpALongComparison) {
  std::string text = "['null'";
  for (int i = 0; i < 10'000; ++i) text += fmt::format(",{{'type':'fixed','name':'F{}','size':1}}", i);
  const SchemaPtr schema = avro_of(text + "]");
  EXPECT_EQ(schema->why_cannot_read(*schema).error().code, Errc::kTooLarge);
}

TEST(AvroSchema, WhatItPrintsIsTheSameSchemaEvenAfterDamage) {
  Random random(1);
  for (int round = 0; round < 3000; ++round) {
    std::string text = RandomAvro(random).type;
    if (round % 2 == 1) text[random.below(text.size())] = text[random.below(text.size())];
    const auto schema = try_avro(text);
    ASSERT_TRUE(schema || round % 2 == 1) << text;
    if (!schema) continue;
    for (const Form form : {Form::kPlain, Form::kNormalized}) {
      const SchemaPtr again = avro_of((*schema)->print(form));
      ASSERT_EQ(again->print(form), (*schema)->print(form));
      ASSERT_THAT(again->why_cannot_read(**schema).value(), IsEmpty()) << text;
    }
  }
}

}  // namespace
}  // namespace tributary::schema::avro_samples
