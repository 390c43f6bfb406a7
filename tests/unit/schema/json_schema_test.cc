#include "tributary/base/json.h"
#include "tributary/base/random.h"
#include "tributary/schema/columns.h"
#include "tributary/schema/schema.h"

namespace tributary::schema::json_schema_test {
namespace {

using Json = nlohmann::json;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

// The tests write ' for ".
std::string json(std::string text) {
  std::ranges::replace(text, '\'', '"');
  return text;
}
SchemaPtr parsed(const std::string& text, std::vector<Import> imports = {}) {
  auto schema = parse(Type::kJson, json(text), std::move(imports));
  if (!schema) throw std::runtime_error(schema.error().message);
  return *schema;
}
std::string refusal(const std::string& text) {
  const auto schema = parse(Type::kJson, json(text), {});
  return schema ? "accepted" : schema.error().message;
}
std::string fault(const SchemaPtr& schema, const std::string& document) {
  std::vector<uint8_t> data;
  const Status status = schema->from_json(json(document), "", data);
  return status ? "" : status.error().message;
}
std::vector<std::string> reasons(const std::string& writer, const std::string& reader) {
  return parsed(reader)->why_cannot_read(*parsed(writer)).value();
}
const std::string kNewest = "'$schema':'https://json-schema.org/draft/2020-12/schema',";

TEST(JsonSchema, PrintsWithoutWhiteSpace) {
  const SchemaPtr schema = parsed(R"({ 'type' : 'number', 'title': 'a \' b', 'maximum': 1.50 })");
  EXPECT_EQ(schema->print(Form::kPlain), json(R"({'type':'number','title':'a \' b','maximum':1.50})"));
  EXPECT_EQ(schema->print(Form::kNormalized), json(R"({'maximum':1.5,'title':'a \' b','type':'number'})"));
}

TEST(JsonSchema, NamesThePlaceOfAFault) {
  EXPECT_THAT(refusal("{'properties':{'a':{'type':'text'}}}"),
              HasSubstr("#/properties/a/type: it must be object,"));
  EXPECT_EQ(refusal("{'anyOf':[{},3]}"), "#/anyOf/1: a schema is an object, true or false, not 3");
  EXPECT_EQ(refusal("{'required':true}"), "#/required: it must be a list of strings");
  EXPECT_EQ(refusal("{'minLength':-1}"), "#/minLength: it must be a non-negative integer");
  EXPECT_THAT(refusal("{'type':"), HasSubstr("invalid JSON: line 1"));
  EXPECT_THAT(refusal(std::string(10000, '[')), HasSubstr("more than 200 levels"));
  EXPECT_THAT(refusal("{'$ref':'http://schemas.example/a.json'}"), HasSubstr("URLs are never fetched"));
  EXPECT_EQ(refusal("{'$ref':'#/definitions/a'}"), "$ref '#/definitions/a': the schema has no such place");
  EXPECT_THAT(refusal("{'anyOf':[{'$ref':'#/$defs/a'}],'$defs':{'a':{'not':{'$ref':'#'}}}}"),
              HasSubstr("cycle"));
}

TEST(JsonSchema, FollowsPointersIdsAnchorsAndImports) {
  const SchemaPtr base =
      parsed("{'$id':'http://x.example/base','parts':{'a/b':{'type':'integer'}},'type':'null'}");
  const SchemaPtr schema = parsed(
      "{" + kNewest +
          "'$id':'http://x.example/v1/top','$defs':{'n':{'$id':'in/n','$anchor':'n','type':'boolean'}},"
          "'prefixItems':[{'$ref':'b.json#/parts/a~1%62'},{'$ref':'../base'},{'$ref':'./in/"
          "n#n'},{'$ref':'#'}]}",
      {{"b.json", base}});
  EXPECT_EQ(fault(schema, "[1,null,true,[2]]"), "");
  EXPECT_EQ(fault(schema, "[1,null,true,[1.5]]"), "#/3/0: 1.5 is not of the type integer");
  EXPECT_EQ(fault(schema, "[1,1]"), "#/1: 1 is not of the type null");
  EXPECT_EQ(fault(schema, "[1,null,1]"), "#/2: 1 is not of the type boolean");
}

// Stored schemas have such names. By RFC 3986, the first two would be the same, and the third no URI.
TEST(JsonSchema, KeepsReferencesThatAreNoAbsoluteUris) {
  const SchemaPtr schema = parsed(
      "{" + kNewest + "'prefixItems':[{'$ref':'../a'},{'$ref':'a'},{'$ref':'my schema#/$defs/100% ü'}]}",
      {{"../a", parsed("{'type':'null'}")},
       {"a", parsed("{'type':'integer'}")},
       {"my schema", parsed("{'$defs':{'100% ü':{'type':'boolean'}}}")}});
  EXPECT_EQ(fault(schema, "[null,1,true]"), "");
  EXPECT_EQ(fault(schema, "[1]"), "#/0: 1 is not of the type null");
  EXPECT_EQ(fault(schema, "[null,1,1]"), "#/2: 1 is not of the type boolean");
}

TEST(JsonSchema, ValidatesByTheRulesOfEachDraft) {
  for (const auto& [schema, good, bad] : std::vector<std::array<std::string, 3>>{
           {"'$schema':'http://json-schema.org/draft-04/schema#','minimum':1,'exclusiveMinimum':true", "2",
            "1"},
           {"'exclusiveMaximum':18446744073709551615", "18446744073709551614", "18446744073709551615"},
           {"'multipleOf':0.01", "19.99", "19.999"},
           {"'enum':[1,'a',[2]]", "1.0", "2"},
           {"'const':[{'a':18446744073709551615}]", "[{'a':18446744073709551615}]", "[{'a':-1}]"},
           {"'maxLength':1,'pattern':'^\\\\u00e9'", "'é'", "'e'"},
           {"'items':[{}],'additionalItems':false", "[1]", "[1,2]"},
           {"'uniqueItems':true,'contains':{'const':1}", "[2,1]", "[1,1]"},
           {"'patternProperties':{'^x':{}},'additionalProperties':false", "{'xa':1}", "{'a':1}"},
           {"'dependencies':{'a':['b']},'propertyNames':{'maxLength':1}", "{'a':1,'b':1}", "{'a':1}"},
           {"'oneOf':[{'minimum':1},{'maximum':3}]", "0", "2"},
           {"'if':{'type':'string'},'then':{'minLength':1},'else':{'not':{'const':0}}", "1", "0"},
           {"'$ref':'#/definitions/a','maximum':1,'definitions':{'a':{'maximum':5}}", "3", "6"},
           {kNewest + "'anyOf':[{'properties':{'a':{}}}],'unevaluatedProperties':false", "{'a':1}",
            "{'b':1}"},
           {kNewest + "'contains':{'const':1},'unevaluatedItems':false", "[1,1]", "[1,2]"}}) {
    EXPECT_EQ(fault(parsed('{' + schema + '}'), good), "") << schema;
    EXPECT_NE(fault(parsed('{' + schema + '}'), bad), "") << schema;
    EXPECT_THAT(reasons('{' + schema + '}', '{' + schema + '}'), IsEmpty()) << schema;
  }
  EXPECT_THAT(fault(parsed("{'pattern':'(?=a)'}"), "'a'"), HasSubstr("cannot be checked"));
}

TEST(JsonSchema, PassesRecordsThatAreJson) {
  std::string out;
  EXPECT_TRUE(parsed("false")->to_json(as_bytes("{ \"a\":\n \" \" }"), out));
  for (const std::string& bad :
       {std::string(), std::string("{\"a\":"), std::string(10000, '[') + std::string(10000, ']')})
    EXPECT_FALSE(parsed("true")->to_json(as_bytes(bad), out));
  EXPECT_EQ(out, R"({"a":" "})");
}

TEST(JsonSchema, AcceptsReadersThatAcceptNoLess) {
  for (const auto& [writer, reader] : std::vector<std::pair<std::string, std::string>>{
           {"{'type':'integer','minimum':2,'multipleOf':4}",
            "{'type':'number','exclusiveMinimum':1,'multipleOf':2}"},
           {"{'enum':['a']}", "{'type':'string','enum':['a','b']}"},
           {"{'type':['string','null'],'pattern':'a'}", "{'oneOf':[{'type':'null'},{'type':'string'}]}"},
           {"{'oneOf':[{'required':['a']}]}", "{'oneOf':[{'required':['b']},{'required':['a']}]}"},
           {"{'additionalProperties':false}",
            "{'properties':{'a':{'default':1,'type':'integer'}},'required':['a']}"},
           {"{'properties':{'a':{'type':'string'}},'required':['a']}", "{}"},
           {"{'patternProperties':{'^a':{'type':'integer'}}}", "{'properties':{'ab':{'type':'number'}}}"},
           {"{'properties':{'a':{'$ref':'#'}},'maxProperties':1}",
            "{'properties':{'a':{'$ref':'#'}},'maxProperties':2}"}})
    EXPECT_THAT(reasons(writer, reader), IsEmpty()) << writer;
}

TEST(JsonSchema, NamesPathAndRuleOfIncompatibleChanges) {
  const auto says = [](const char* text) { return ElementsAre(HasSubstr(text)); };
  EXPECT_THAT(reasons("{'properties':{'a':{'items':{'type':'number'}}}}",
                      "{'properties':{'a':{'items':{'type':'integer'}}}}"),
              ElementsAre("#/a/*: the writer allows number, but the reader only integer"));
  EXPECT_THAT(reasons("{'type':'object'}", "{'properties':{'a':{'type':'string'}}}"),
              says("adds the property 'a' to an open object"));
  EXPECT_THAT(
      reasons("{'properties':{'a':{}},'additionalProperties':false}", "{'additionalProperties':false}"),
      says("'a', but the reader's object is closed"));
  EXPECT_THAT(reasons("{}", "{'additionalProperties':false}"), says("additionalProperties"));
  EXPECT_THAT(reasons("{}", "{'required':['a']}"), says("give it a default"));
  EXPECT_THAT(reasons("{'enum':[1,2]}", "{'enum':[1]}"), says("the writer allows 2"));
  EXPECT_THAT(reasons("{'pattern':'a'}", "{'pattern':'b'}"), says("a pattern may only be removed"));
  EXPECT_THAT(
      reasons("{'type':['null','string']}", "{'anyOf':[{'type':'null'},{'type':'string','maxLength':3}]}"),
      says("maxLength of 3"));
}

// Each level has two ways to the next one.
std::string ladder(const std::string& keyword, const std::string& end) {
  std::string text = "{'$ref':'#/$defs/0','$defs':{";
  for (int i = 0; i < 60; ++i)
    text += fmt::format("'{0}':{{'{2}':[{{'$ref':'#/$defs/{1}'}},{{'$ref':'#/$defs/{1}'}}]}},", i, i + 1,
                        keyword);
  return text + "'60':" + end + "}}";
}

TEST(JsonSchema, BoundsExponentialWork) {
  EXPECT_THAT(reasons(ladder("allOf", "{'maximum':1}"), ladder("allOf", "{'maximum':2}")), IsEmpty());
  const SchemaPtr schema = parsed(ladder("oneOf", "{'maximum':1}"));
  EXPECT_EQ(parsed("{'maximum':2}")->why_cannot_read(*schema).error().code, Errc::kTooLarge);
  EXPECT_THAT(fault(schema, "1"), HasSubstr("steps"));
}

// Returns a schema that applies `part` 2,000 times to the same value.
std::string often(const std::string& part) {
  return fmt::format("{{'allOf':[{}],'$defs':{{'p':{}}}}}",
                     fmt::join(std::vector<std::string>(2000, "{'$ref':'#/$defs/p'}"), ","), part);
}

TEST(JsonSchema, LongValuesAndNamesCountAsManySteps) {
  std::string numbers = "[0";
  for (int i = 1; i < 3000; ++i) numbers += fmt::format(",{}", i);
  numbers += ']';
  const std::string name = "'" + std::string(500'000, 'n') + "'";
  EXPECT_THAT(fault(parsed(often("{'const':" + numbers + "}")), numbers), HasSubstr("steps"));
  EXPECT_THAT(fault(parsed(often("{'uniqueItems':true}")), '[' + numbers + ",0]"), HasSubstr("steps"));
  EXPECT_THAT(fault(parsed(often("{'propertyNames':{}}")), '{' + name + ":0}"), HasSubstr("steps"));
  EXPECT_THAT(fault(parsed(often("{'dependencies':{" + name + ":['a']}}")), "{}"), HasSubstr("steps"));
  EXPECT_THAT(refusal("{'$ref':'#/$defs/a','$defs':{'a':{}},'$id':" + name + "}"), HasSubstr("2000 bytes"));
  std::string uses = "'p':{}";
  for (int i = 0; i < 100; ++i) uses += fmt::format(",'p{}':{{'$ref':'#/$defs/p'}}", i);
  EXPECT_FALSE(
      parsed("{'properties':{" + uses + "},'$defs':{'p':{'type':'object','properties':{" + name + ":{}}}}}")
          ->columns({}, ColumnStyle::kStable)
          .has_value());
}

TEST(JsonSchema, HasColumnsThatTakeItsDocuments) {
  const SchemaPtr schema = parsed(
      "{'required':['id'],'properties':{'id':{'type':'integer'},'e':{'enum':['a',null]},"
      "'o':{'oneOf':[{'type':'null'},{'$ref':'#/$defs/"
      "o'}]},'m':{'type':'object','additionalProperties':{'type':'number'}}},"
      "'$defs':{'o':{'type':'object','properties':{'l':{'type':'array','items':{'type':['boolean','string']}}"
      "}}}}");
  const auto columns = schema->columns({}, ColumnStyle::kStable);
  ASSERT_TRUE(columns) << columns.error().message;
  Columns::Scratch scratch;
  for (const char* document : {"{'id':1}", "{'id':1,'e':'a','o':{'l':[true,'x']},'m':{'a':1}}"})
    EXPECT_TRUE((*columns)->fits(as_bytes(json(document)), scratch)) << document;
  for (const char* shapeless :
       {"{'type':'string'}", "{'type':'object'}", "{'additionalProperties':{'type':'string'}}"})
    EXPECT_EQ(parsed(shapeless)->columns({}, ColumnStyle::kStable).error().code, Errc::kUnsupported)
        << shapeless;
}

TEST(JsonSchema, OlderFoldersKeepTheRowsToWhichAConditionDoesNotApply) {
  const SchemaPtr schema = parsed(
      "{'type':'object','properties':{'kind':{'type':'string'}},'if':{'properties':{'kind':{'const':'a'}}},"
      "'then':{'properties':{'x':{'type':'integer'}}}}");
  Columns::Scratch scratch;
  EXPECT_TRUE(schema->columns({}, ColumnStyle::kPositional)
                  .value()
                  ->fits(as_bytes(json("{'kind':'b','x':'n/a'}")), scratch));
}

TEST(JsonSchema, AdditionalPropertiesWithoutATypeHaveAColumn) {
  const auto columns =
      parsed("{'type':'object','properties':{'a':{}},'additionalProperties':{'maxLength':5}}")
          ->columns({}, ColumnStyle::kStable);
  const formats::ValueSchema& types = (*columns)->types();
  EXPECT_EQ(types.types[types.root].fields.back().name, "additionalProperties");
}

TEST(JsonSchema, DecodesIntegersBeyond64Bits) {
  std::string out;
  EXPECT_TRUE(parsed("{}")->to_json(as_bytes(json("{'a': 25000000000000000000}")), out));
  EXPECT_EQ(out, json("{'a':25000000000000000000}"));
  EXPECT_TRUE(parsed("{}")->to_json(as_bytes(json("{'a': 123456789012345678901234567890}")), out));
  EXPECT_FALSE(parsed("{}")->to_json(as_bytes(json("{'a': 025000000000000000000}")), out));
}

Json random_value(Random& random, int depth = 0) {
  const Json plain[] = {nullptr, true, 0, 1, 2, 3, 1.5, "", "a", "ab", "b"};
  if (depth == 3 || random.one_in(2)) return plain[random.below(std::size(plain))];
  Json value = random.one_in(3) ? Json::array() : Json::object();
  for (uint64_t left = random.below(4); left > 0; --left) {
    Json& part = value.is_array() ? value.emplace_back() : value[std::string(1, "abc"[random.below(3)])];
    part = random_value(random, depth + 1);
  }
  return value;
}

// Without the two leniencies: it has no defaults and no oneOf.
Json random_schema(Random& random, int depth = 0);

void add_keyword(Json& schema, Random& random, int depth) {
  const auto pick = [&](std::initializer_list<const char*> words) {
    return words.begin()[random.below(words.size())];
  };
  const auto part = [&] { return random_schema(random, depth + 1); };
  const auto type = [&] {
    return pick({"null", "boolean", "integer", "number", "string", "array", "object"});
  };
  const auto name = [&] { return pick({"a", "b", "c"}); };
  const std::function<void()> ways[] = {
      [&] { schema["type"] = random.one_in(2) ? Json(type()) : Json::array({type(), type()}); },
      [&] { schema["enum"] = Json::array({random_value(random, 2), random_value(random, 3)}); },
      [&] {
        schema[pick({"minimum", "maximum", "exclusiveMinimum", "multipleOf", "minLength", "maxLength",
                     "minItems", "maxItems", "maxContains", "maxProperties"})] = 1 + random.below(2);
      },
      [&] { schema["pattern"] = name(); },
      [&] { schema["uniqueItems"] = true; },
      [&] { schema["required"] = Json::array({name()}); },
      [&] { schema["dependentRequired"][name()] = Json::array({name()}); },
      [&] { schema["properties"][name()] = part(); },
      [&] { schema["patternProperties"][pick({"a", "[ab]"})] = part(); },
      [&] { schema["dependentSchemas"][name()] = part(); },
      [&] { schema[pick({"items", "contains", "additionalProperties", "propertyNames", "not"})] = part(); },
      [&] { schema[pick({"anyOf", "allOf", "prefixItems"})].push_back(part()); },
      [&] { schema["if"] = part(), schema[pick({"then", "else"})] = part(); },
      [&] { schema["properties"][name()] = {{"$ref", "#"}}; }};
  ways[random.below(std::size(ways))]();
}

Json random_schema(Random& random, int depth) {
  if (depth > 0 && random.one_in(6)) return random.one_in(2);
  Json schema = Json::object();
  for (uint64_t left = random.below(5 - std::min(4, depth * 3 / 2)); left > 0; --left)
    add_keyword(schema, random, depth);
  return schema;
}

void change(Json& schema, Random& random) {
  if (schema.empty() || random.one_in(3)) return add_keyword(schema, random, 1);
  const auto keyword = std::next(schema.begin(), static_cast<ptrdiff_t>(random.below(schema.size())));
  Json& inner =
      keyword->is_structured() && !keyword->empty() && keyword.key() != "enum" ? keyword->front() : *keyword;
  if (inner.is_object()) return change(inner, random);
  schema.erase(keyword);
}

TEST(JsonSchemaProperties, DocumentsStayValidUnderACompatibleReader) {
  size_t compatible = 0, incompatible = 0;
  for (uint64_t seed = 0; seed < 3000; ++seed) {
    Random random(seed);
    Json before = random_schema(random), after = before;
    change(after, random);
    if (random.one_in(2)) std::swap(before, after);
    before["$schema"] = after["$schema"] = "https://json-schema.org/draft/2020-12/schema";
    SCOPED_TRACE(fmt::format("seed {}\nwriter {}\nreader {}", seed, json_text(before), json_text(after)));
    const auto writer = parse(Type::kJson, json_text(before), {}),
               reader = parse(Type::kJson, json_text(after), {});
    if (!writer || !reader) continue;
    ASSERT_THAT(parsed((*writer)->print(Form::kPlain))->why_cannot_read(**writer).value(), IsEmpty());
    const bool is_compatible = (*reader)->why_cannot_read(**writer).value().empty();
    ++(is_compatible ? compatible : incompatible);
    for (int i = 0; is_compatible && i < 40; ++i) {
      const std::string document = json_text(random_value(random));
      if (fault(*writer, document).empty()) ASSERT_EQ(fault(*reader, document), "") << document;
    }
  }
  EXPECT_GT(compatible, 1000);
  EXPECT_GT(incompatible, 500);
}

}  // namespace
}  // namespace tributary::schema::json_schema_test
