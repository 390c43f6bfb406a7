// Merged columns, judged by the decoder of Avro.
#include <simdjson.h>

#include "avro_samples.h"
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

}  // namespace
}  // namespace tributary::schema::avro_samples
