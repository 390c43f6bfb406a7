// Merged columns, judged by the decoder of Avro.
#include <simdjson.h>

#include "avro_samples.h"
#include "tributary/formats/json_encoder.h"
#include "tributary/formats/merged_columns.h"

namespace tributary::schema::avro_samples {
namespace {

// Numbers may have become doubles and strings bytes, and objects may have further members that are null.
void expect_kept(simdjson::dom::element before, simdjson::dom::element after) {
  if (before.is_number()) {
    EXPECT_FLOAT_EQ(static_cast<float>(before.get_double().value()),
                    static_cast<float>(after.get_double().value()));
  } else if (before.is_array()) {
    ASSERT_EQ(before.get_array().size(), after.get_array().size());
    for (size_t i = 0; i < before.get_array().size(); ++i) expect_kept(before.at(i), after.at(i));
  } else if (before.is_object()) {
    for (const auto [name, member] : before.get_object()) expect_kept(member, after[name]);
    for (const auto [name, member] : after.get_object())
      EXPECT_TRUE(member.is_null() || before[name].error() == 0);
  } else if (before.is_string() && simdjson::minify(before).find("€") != std::string::npos) {
    EXPECT_TRUE(after.is_string());
  } else {
    EXPECT_EQ(simdjson::minify(before), simdjson::minify(after));
  }
}

TEST(AvroMerge, RandomSchemasKeepTheirValuesInMergedColumns) {
  Random random(3);
  simdjson::dom::parser one, other;
  int converted = 0;
  for (int round = 0; round < 1000 && !HasFailure(); ++round) {
    formats::MergedColumns merged;
    std::vector<std::pair<SchemaPtr, std::vector<uint8_t>>> sources;
    while (sources.size() < 3) {
      const RandomAvro sample(random);
      if (sample.type.find("decimal") != std::string::npos) continue;  // beside bytes, it becomes bytes
      const SchemaPtr schema = avro_of(record_of("KafkaRecord", "{'name':'v','type':" + sample.type + "}"));
      const auto columns = formats::ValueSchema::read_rows(schema->columns({}).value());
      merged = merged.with(std::make_shared<formats::ValueSchema>(columns.value())).value();
      sources.emplace_back(schema, sample.data);
    }
    const auto columns = merged.schema();
    ASSERT_TRUE(columns) << columns.error().message;
    SCOPED_TRACE(columns->text);
    for (size_t i = 0; i < sources.size(); ++i, ++converted) {
      std::vector<uint8_t> data;
      std::string before, after;
      ASSERT_TRUE(merged.convert(i, sources[i].second, data));
      ASSERT_TRUE(sources[i].first->to_json(sources[i].second, before) &&
                  avro_of(columns->text)->to_json(data, after));
      expect_kept(one.parse(before), other.parse(after));
    }
  }
  EXPECT_EQ(converted, 3000);
}

// The second schema has one record where the first has a thousand different ones.
std::string refusal_of_spread(const std::string& fields) {
  std::string many = "{'name':'f','type':" + record_of("R", "") + "}",
              one = "{'name':'f','type':" + record_of("R", fields) + "}";
  for (int i = 0; i < 1000; ++i) {
    many += fmt::format(",{{'name':'f{}','type':{}}}", i, record_of(fmt::format("R{}", i), ""));
    one += fmt::format(",{{'name':'f{}','type':'R'}}", i);
  }
  const auto source = [](const std::string& all) {
    return std::make_shared<formats::ValueSchema>(
        formats::ValueSchema::read_rows(in_json(record_of("Top", all))).value());
  };
  const auto columns = formats::MergedColumns()
                           .with(source(many))
                           ->with(source(one))
                           .and_then(&formats::MergedColumns::schema);
  return columns ? "accepted" : columns.error().message;
}

TEST(AvroMerge, APartThatIsUsedInManyPlacesCannotFillTheMemory) {
  const std::string name(100'000, 'n');
  EXPECT_EQ(refusal_of_spread("{'name':'n','type':'int'}"), "accepted");
  EXPECT_THAT(refusal_of_spread("{'name':'" + name + "','type':'int'}"),
              testing::HasSubstr("too many types"));
  EXPECT_THAT(refusal_of_spread("{'name':'n','type':" + record_of(name, "") + "}"),
              testing::HasSubstr("4194304 bytes"));
}

TEST(AvroMerge, MissingFieldsCannotFillTheMemory) {
  const std::string item =
      record_of("Item", "{'name':'s','type':'string','default':'" + std::string(100'000, 's') + "'}");
  const auto columns = formats::ValueSchema::read_rows(
      in_json(record_of("Top", "{'name':'a','type':{'type':'array','items':" + item + "}}")));
  const std::string json =
      fmt::format(R"({{"a":[{}]}})", fmt::join(std::vector<std::string>(1000, "{}"), ","));
  std::vector<uint8_t> row;
  EXPECT_FALSE(formats::JsonEncoder().encode(as_bytes(json), columns.value(), row));
}

}  // namespace
}  // namespace tributary::schema::avro_samples
