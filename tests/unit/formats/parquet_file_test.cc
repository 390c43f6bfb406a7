// What Parquet files have of typed values, and how they are divided.
#include <gtest/gtest.h>

#include "parquet_reader.h"
#include "tributary/base/random.h"
#include "tributary/formats/row_format.h"
#include "tributary/formats/row_writer.h"
#include "tributary/schema/columns.h"
#include "tributary/wire/record_batch.h"

namespace tributary::formats {
namespace {

using test::ParquetContent;
using test::Thrift;
using testing::HasSubstr;

constexpr AvroCodec kAllCodecs[] = {AvroCodec::kNull, AvroCodec::kDeflate, AvroCodec::kSnappy,
                                    AvroCodec::kZstandard};

struct Options {
  std::optional<ValueSchema> schema;
  AvroCodec codec = AvroCodec::kSnappy;

  const ValueSchema* values() const { return schema ? &*schema : nullptr; }
};

// Options for values with one field, `f`.
Options options_for(const std::string& type) {
  return {*schema::read_schema_file(R"({"type": "record", "name": "V", "fields": [{"name": "f", "type": )" +
                                    type + "}]}")};
}

Result<std::unique_ptr<RowFormat>> format_of(const Options& options) {
  return RowFormat::make(FileFormat::kParquet, options.codec, options.values());
}

std::vector<uint8_t> file_of(const std::vector<std::string>& values, const Options& options) {
  wire::BatchBuilder builder({});
  for (const std::string& value : values) builder.append(7, std::nullopt, as_bytes(value));
  const std::vector<uint8_t> bytes = builder.build();
  const wire::BatchView batch = wire::BatchView::parse(bytes).value();
  const auto format = format_of(options).value();
  const std::unique_ptr<RowFile> file = format->open("t");
  RowWriter rows("t", 1, options.values());
  std::vector<uint8_t> inflated, row;
  wire::RecordIterator records(wire::plain_records(batch, inflated, SIZE_MAX).value(), batch.record_count());
  while (const auto record = records.next()) {
    row.clear();
    rows.write(batch, *record, row);
    file->add_row(row);
  }
  return std::move(*file).finish();
}

// Returns the field `f` of each row.
std::vector<std::string> fields_of(const ParquetContent& content) {
  std::vector<std::string> fields;
  for (const std::string& row : content.rows) {
    const size_t begin = row.find(R"("value":{"f":)") + 13,
                 end = row.rfind(R"(},"headers":[],"unparsed":null,)");
    fields.push_back(end == std::string::npos ? row : row.substr(begin, end - begin));
  }
  return fields;
}

TEST(ParquetFile, Values_AreWhatTheJsonSays) {
  const std::string record =
      R"({"type": "record", "name": "R", "fields": [{"name": "a", "type": ["null", "int"]},
          {"name": "b", "type": {"type": "array", "items": "string"}}]})";
  const std::pair<std::string, std::vector<std::string>> cases[] = {
      {R"("boolean")", {"true", "false", "true", "true", "false", "false", "false", "true", "true"}},
      {R"("int")", {"-1", "2147483647", "-2147483648"}},
      {R"("long")", {"-1", "9223372036854775807"}},
      {R"("float")", {"0.5", "-2.25"}},
      {R"("double")", {"0.1", "-1e+300"}},
      {R"("bytes")", {R"("")", R"("a")"}},
      {R"("string")", {R"("ä")", R"("")"}},
      {R"("null")", {"null", "null"}},
      {R"({"type": "enum", "name": "E", "symbols": ["x", "y"]})", {R"("y")", R"("x")", R"("y")"}},
      {R"({"type": "int", "logicalType": "date"})", {"-3", "19000"}},
      {R"({"type": "long", "logicalType": "timestamp-micros"})", {"-3", "1700000000000001"}},
      {R"(["null", "int"])", {"null", "1", "null"}},
      {R"(["int", "null"])", {"null", "1", "null"}},
      {R"({"type": "array", "items": "int"})", {"[]", "[1,2,3]", "[4]", "[]"}},
      {R"(["null", {"type": "array", "items": ["null", "int"]}])", {"null", "[null]", "[]", "[1,null,2]"}},
      {R"({"type": "array", "items": {"type": "array", "items": "int"}})", {"[[],[1,2],[3]]", "[]", "[[]]"}},
      {R"({"type": "map", "values": ["null", "int"]})", {"{}", R"({"a":1,"b":null})", R"({"":2})"}},
      {record, {R"({"a":null,"b":[]})", R"({"a":1,"b":["x","y"]})"}},
      {R"({"type": "array", "items": ["null", )" + record + "]}",
       {R"([null,{"a":1,"b":["x","y"]},{"a":null,"b":[]}])", "[]", R"([{"a":2,"b":["z"]}])"}},
      {R"({"type": "map", "values": {"type": "map", "values": )" + record + "}}",
       {R"({"k":{},"l":{"m":{"a":null,"b":["x"]},"n":{"a":1,"b":[]}}})", "{}"}},
  };
  for (const auto& [type, values] : cases) {
    std::vector<std::string> objects;
    for (const std::string& value : values) objects.push_back(R"({"f": )" + value + "}");
    const std::vector<uint8_t> file = file_of(objects, options_for(type));
    EXPECT_EQ(fields_of(ParquetContent(file)), values) << type;
  }
}

TEST(ParquetFile, Unions_HaveAMemberForEachType) {
  const auto file = file_of({R"({"f": [1, null, ["a"]]})"}, options_for(R"({"type": "array", "items":
      ["null", "int", {"type": "array", "items": {"type": "fixed", "name": "F", "size": 1}}]})"));
  EXPECT_EQ(fields_of(ParquetContent(file)).at(0),
            R"([{"member0":null,"member1":1,"member2":null},{"member0":null,"member1":null,"member2":null},)"
            R"({"member0":null,"member1":null,"member2":["a"]}])");
}

TEST(ParquetFile, OtherValues_AreNullWithTheirBytes) {
  const std::vector<uint8_t> file = file_of({"no JSON", R"({"f": 1})"}, options_for(R"("int")"));
  const std::string place = R"({"topic":"t","partition":1,"offset":)";
  EXPECT_THAT(ParquetContent(file).rows,
              testing::ElementsAre(
                  place + R"(0,"timestamp":7,"key":null,"value":null,"headers":[],"unparsed":"no JSON",)"
                          R"("original":null})",
                  place + R"(1,"timestamp":7,"key":null,"value":{"f":1},"headers":[],"unparsed":null,)"
                          R"("original":null})"));
}

TEST(ParquetFile, LogicalTypes_AreThereForReadersOfAnyAge) {
  constexpr int kNone = -1;
  const std::tuple<const char*, int, int> cases[] = {
      {R"("bytes")", kNone, kNone},
      {R"("string")", 0, 1},
      {R"({"type": "map", "values": "int"})", 1, 2},
      {R"({"type": "array", "items": "int"})", 3, 3},
      {R"({"type": "int", "logicalType": "date"})", 6, 6},
      {R"({"type": "string", "logicalType": "date"})", 0, 1},
      {R"({"type": "long", "logicalType": "unknown"})", kNone, kNone},
      {R"({"type": "long", "logicalType": "timestamp-nanos"})", kNone, kNone},
      {R"({"type": "long", "logicalType": "local-timestamp-millis"})", kNone, 8},
      {R"({"type": "bytes", "logicalType": "decimal", "precision": 38})", 5, 5},
      {R"({"type": "bytes", "logicalType": "decimal", "precision": 39})", kNone, kNone},
      {R"({"type": "long", "logicalType": "timestamp-millis"})", 9, 8},
      {R"({"type": "long", "logicalType": "timestamp-micros"})", 10, 8},
  };
  for (const auto& [type, converted, logical] : cases) {
    const std::vector<uint8_t> file = file_of({"{}"}, options_for(type));
    const Thrift metadata = ParquetContent(file).metadata;
    const auto field = std::ranges::find(metadata.at(2).items, "f",
                                         [](const Thrift& element) { return element.at(4).text; });
    EXPECT_EQ(field->has(6) ? field->at(6).number : kNone, converted) << type;
    EXPECT_EQ(field->has(10) ? field->at(10).fields.begin()->first : kNone, logical) << type;
  }
}

TEST(ParquetFile, Decimals_HaveTheTypesThatSparkWrites) {
  const std::tuple<size_t, int, int> forms[] = {{1, 1, 0},  {9, 1, 0},  {10, 2, 0},  {18, 2, 0},
                                                {19, 7, 9}, {21, 7, 9}, {22, 7, 10}, {38, 7, 16}};
  for (const auto& [digits, physical, size] : forms) {
    for (const char* base : {R"("bytes")", R"("fixed", "name": "F", "size": 20)"}) {
      const std::string largest(digits, '9');
      const std::vector<std::string> numbers = {"0", "-1", largest, "-" + largest};
      std::vector<std::string> values;
      for (const std::string& number : numbers) values.push_back(fmt::format(R"({{"f": "{}"}})", number));
      const std::vector<uint8_t> file =
          file_of(values, options_for(fmt::format(
                              R"({{"type": {}, "logicalType": "decimal", "precision": {}}})", base, digits)));
      const ParquetContent content(file);
      EXPECT_EQ(fields_of(content), numbers);
      const auto field = std::ranges::find(content.metadata.at(2).items, "f",
                                           [](const Thrift& element) { return element.at(4).text; });
      EXPECT_EQ(field->at(1).number, physical) << digits;
      EXPECT_EQ(field->has(2) ? field->at(2).number : 0, size) << digits;
    }
  }
}

TEST(ParquetFile, NamesThatDifferOnlyInCase_GetANumber) {
  const Options options =
      options_for(R"({"type": "record", "name": "R", "fields": [{"name": "e", "type": "int"},
      {"name": "E", "type": "int"}, {"name": "e_2", "type": "int"}]})");
  EXPECT_THAT(fields_of(ParquetContent(file_of({R"({"f": {"E": 2, "e": 1, "e_2": 3}})"}, options))),
              testing::ElementsAre(R"({"e":1,"E_3":2,"e_2":3})"));
  EXPECT_THAT(options.schema->text, HasSubstr(R"("name":"E_3")"));
}

TEST(ParquetFile, TimesBeyondTheYear9999_AreKeptAsBytes) {
  const std::string time = R"({"type": "long", "logicalType": "timestamp-millis"})";
  for (const std::string far :
       {"9223372036854775807", "253402300800000", "-62135596800001", R"("9999-12-31T23:00:00-05:00")"}) {
    const std::string value = R"({"f": )" + far + "}";
    EXPECT_THAT(ParquetContent(file_of({value}, options_for(R"(["null", )" + time + "]"))).rows.at(0),
                HasSubstr(R"("value":{"f":null},"headers":[],"unparsed":null,"original":")" + value));
    EXPECT_THAT(ParquetContent(file_of({value}, options_for(time))).rows.at(0),
                HasSubstr(R"("unparsed":")" + value));
  }
  EXPECT_THAT(fields_of(ParquetContent(file_of({R"({"f": 253402300799999})", R"({"f": "0001-01-01"})", "{}"},
                                               options_for(time + R"(, "default": 9223372036854775807)")))),
              testing::ElementsAre("253402300799999", "-62135596800000", "253402300799999"));
}

TEST(ParquetFile, RowGroups_AreBoundedAndSayWhatTheyHave) {
  const Options options;
  std::vector<std::string> values;
  for (char c = 'A'; c < 'A' + 50; ++c) values.emplace_back(3 << 20, c);
  const std::vector<uint8_t> file = file_of(values, options);
  const ParquetContent content(file);
  ASSERT_EQ(content.rows.size(), values.size());
  for (size_t i = 0; i < values.size(); ++i)
    EXPECT_NE(content.rows[i].find('"' + values[i] + '"'), std::string::npos) << i;
  const std::vector<Thrift>& groups = content.metadata.at(4).items;
  ASSERT_EQ(groups.size(), 3);
  int64_t first = 0;
  for (const Thrift& group : groups) {
    const Thrift& statistics = group.at(1).items.at(2).at(3).at(12);  // of the offsets
    int64_t least = 0, most = 0;
    std::memcpy(&least, statistics.at(6).text.data(), sizeof least);
    std::memcpy(&most, statistics.at(5).text.data(), sizeof most);
    EXPECT_EQ(least, first);
    EXPECT_EQ(most, first + group.at(3).number - 1);
    first += group.at(3).number;
  }
}

TEST(ParquetFile, ValuesThatRepeat_GoIntoADictionary) {
  std::vector<std::string> few, many, changing;
  for (int i = 0; i < 50'000; ++i) {
    few.push_back(fmt::format(R"({{"f": "country {}"}})", i % 200));
    many.push_back(fmt::format(R"({{"f": "user {}"}})", i));
    changing.push_back(i < 20'000 ? few.back() : many.back());
  }
  const Options options = options_for(R"("string")");
  const std::vector<uint8_t> small = file_of(few, options), large = file_of(many, options),
                             mixed = file_of(changing, options);
  const ParquetContent repeated(small), different(large), both(mixed);
  EXPECT_EQ(repeated.dictionaries, 4) << "topic, partition, timestamp and value";
  EXPECT_EQ(different.dictionaries, 3);
  EXPECT_EQ(both.dictionaries, 4);
  EXPECT_THAT(repeated.rows.at(49'999), HasSubstr("country 199"));
  EXPECT_THAT(both.rows.at(19'999), HasSubstr("country 199"));
  for (size_t i = 20'000; i < 50'000; ++i)
    ASSERT_THAT(both.rows[i], HasSubstr(fmt::format("\"user {}\"", i)));
  EXPECT_LT(small.size() * 2, large.size());
}

TEST(ParquetFile, TypesThatParquetDoesNotHave_AreNamed) {
  std::string doubled = R"({"type": "record", "name": "R0", "fields": [{"name": "x", "type": "int"}]})";
  for (int i = 1; i < 40; ++i)
    doubled = fmt::format(
        R"({{"type":"record","name":"R{}","fields":[{{"name":"a","type":{}}},{{"name":"b","type":"R{}"}}]}})",
        i, doubled, i - 1);
  const std::pair<std::string, const char*> cases[] = {
      {R"(["null", "V"])", "Parquet cannot have the field 'value.f': a record that contains itself"},
      {R"({"type": "array", "items": {"type": "map", "values": "V"}})",
       "'value.f.list.element.key_value.value'"},
      {R"({"type": "record", "name": "R", "fields": []})", "'value.f': a record without fields"},
      {doubled, "more than 10000 columns"},
  };
  for (const auto& [type, fault] : cases) {
    const auto made = format_of(options_for(type));
    ASSERT_FALSE(made) << type;
    EXPECT_EQ(made.error().code, Errc::kUnsupported);
    EXPECT_THAT(made.error().message, HasSubstr(fault));
  }
}

// Makes schemas, and values as ParquetContent writes them.
class RandomValues {
 public:
  explicit RandomValues(uint64_t seed) : random_(seed) { type_ = make_type(0); }

  const std::string& type() const { return type_.text; }
  std::string value() { return value_of(type_); }

 private:
  struct Type {
    std::string text;
    bool is_nullable = false;
    int kind = 0;
    std::vector<Type> parts;
  };

  Type make_type(int depth) {
    constexpr const char* kLeaves[] = {R"("int")", R"("string")", R"("boolean")", R"("double")"};
    Type type;
    type.kind = static_cast<int>(random_.below(depth < 4 ? 7 : 4));
    if (type.kind < 4) type.text = kLeaves[type.kind];
    if (type.kind >= 4) type.parts.push_back(make_type(depth + 1));
    if (type.kind == 4) type.text = R"({"type":"array","items":)" + type.parts[0].text + "}";
    if (type.kind == 5) type.text = R"({"type":"map","values":)" + type.parts[0].text + "}";
    if (type.kind == 6) {
      while (random_.one_in(2)) type.parts.push_back(make_type(depth + 1));
      std::string fields;
      for (size_t i = 0; i < type.parts.size(); ++i)
        fields += fmt::format(R"({}{{"name":"p{}","type":{}}})", i > 0 ? "," : "", i, type.parts[i].text);
      type.text = fmt::format(R"({{"type":"record","name":"R{}","fields":[{}]}})", ++records_, fields);
    }
    type.is_nullable = random_.one_in(2);
    if (type.is_nullable) type.text = fmt::format(R"(["null",{}])", type.text);
    return type;
  }

  std::string value_of(const Type& type) {
    if (type.is_nullable && random_.one_in(3)) return "null";
    switch (type.kind) {
      case 0:
        return fmt::format("{}", random_.below(100));
      case 1:
        return fmt::format("\"s{}\"", random_.below(random_.one_in(9) ? 10'000 : 3));
      case 2:
        return random_.one_in(2) ? "true" : "false";
      case 3:
        return fmt::format("{}.5", random_.below(1000));
      default:
        return parts_of(type);
    }
  }

  std::string parts_of(const Type& type) {
    const size_t count = type.kind == 6 ? type.parts.size() : random_.below(4);
    std::string text;
    for (size_t i = 0; i < count; ++i) {
      if (i > 0) text += ",";
      if (type.kind > 4) text += fmt::format("\"{}{}\":", type.kind == 6 ? "p" : "k", i);
      text += value_of(type.parts[type.kind == 6 ? i : 0]);
    }
    return type.kind == 4 ? "[" + text + "]" : "{" + text + "}";
  }

  Random random_;
  int records_ = 0;
  Type type_;
};

class RandomParquetFile : public testing::TestWithParam<uint64_t> {};

TEST_P(RandomParquetFile, Values_AreWhatTheJsonSays) {
  RandomValues random(GetParam());
  std::vector<std::string> values, objects;
  for (int i = 0; i < 3000; ++i) {
    values.push_back(random.value());
    objects.push_back(R"({"f": )" + values.back() + "}");
  }
  Options options = options_for(random.type());
  options.codec = kAllCodecs[GetParam() % 4];
  const std::vector<uint8_t> file = file_of(objects, options);
  EXPECT_EQ(fields_of(ParquetContent(file)), values) << random.type();
  EXPECT_EQ(file_of(objects, options), file) << "the same records";
}

INSTANTIATE_TEST_SUITE_P(Seeds, RandomParquetFile, testing::Range<uint64_t>(0, 60));

}  // namespace
}  // namespace tributary::formats
