// Merged columns, judged by the decoder of Avro.
#include <simdjson.h>

#include "avro_samples.h"
#include "tributary/formats/json_encoder.h"
#include "tributary/formats/merged_columns.h"
#include "tributary/schema/columns.h"

namespace tributary::schema::avro_samples {
namespace {

// Merging changes which branches of a union look alike. The samples' fields and keys begin with f or v.
simdjson::dom::element without_wrapper(simdjson::dom::element value) {
  if (!value.is_object() || value.get_object().size() != 1) return value;
  const auto [name, member] = *value.get_object().begin();
  return name.starts_with('f') || name.starts_with('v') ? value : member;
}

// Numbers may have become doubles and strings bytes, and objects may have further members that are null.
void expect_kept(simdjson::dom::element before, simdjson::dom::element after) {
  before = without_wrapper(before);
  after = without_wrapper(after);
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
      const RandomAvro sample(random, 46);                             // times within the years 1 to 9999
      if (sample.type.find("decimal") != std::string::npos) continue;  // beside bytes, it becomes bytes
      const SchemaPtr schema = avro_of(record_of("KafkaRecord", "{'name':'v','type':" + sample.type + "}"));
      merged = merged.with(schema->columns({}, ColumnStyle::kPositional).value()->shared_types()).value();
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
    return std::make_shared<formats::ValueSchema>(read_file_head(in_json(record_of("Top", all))).value());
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
  const auto columns = read_schema_file(
      in_json(record_of("Top", "{'name':'a','type':{'type':'array','items':" + item + "}}")));
  const std::string json =
      fmt::format(R"({{"a":[{}]}})", fmt::join(std::vector<std::string>(1000, "{}"), ","));
  std::vector<uint8_t> row;
  EXPECT_FALSE(formats::JsonEncoder().encode(as_bytes(json), columns.value(), row));
}

TEST(AvroMerge, UnionMembersWithTheSameColumnTypeGetColumnsOfTheirOwn) {
  const std::string markers = record_of("Started", "") + "," + record_of("Stopped", "");
  for (const std::string& members :
       {markers, std::string("'int',{'type':'long','logicalType':'timestamp-millis'}")}) {
    const SchemaPtr schema = avro_of(record_of("Top", "{'name':'v','type':['null'," + members + "]}"));
    formats::ColumnNames names;
    const auto merged = formats::MergedColumns().with(
        schema->columns({}, ColumnStyle::kStable).value()->shared_types(), names);
    const auto columns = merged.value().schema();
    ASSERT_TRUE(columns) << columns.error().message;
    EXPECT_THAT(columns->text, testing::HasSubstr(R"("name":"v__)"));
    EXPECT_TRUE(formats::MergedColumns::all_of(names).schema());
  }
}

// Files of earlier hours stay readable with later ones only if the list never changes what it has.
TEST(AvroMerge, StableColumnsOnlyGrowAndSurviveBeingStored) {
  Random random(4);
  for (int round = 0; round < 300 && !HasFailure(); ++round) {
    formats::ColumnNames names;
    for (int version = 0; version < 4; ++version) {
      const RandomAvro sample(random);
      SCOPED_TRACE(sample.type);
      const SchemaPtr schema = avro_of(record_of("Top", "{'name':'v','type':" + sample.type + "}"));
      const auto source = schema->columns({}, ColumnStyle::kStable).value()->shared_types();
      formats::ColumnNames more = formats::ColumnNames::parse(names.to_json()).value();
      const auto merged = formats::MergedColumns().with(source, more);
      if (!merged) continue;
      std::vector<uint8_t> data;
      ASSERT_TRUE(merged->convert(0, sample.data, data));
      std::string json;
      ASSERT_TRUE(avro_of(merged->schema().value().text)->to_json(data, json));
      for (size_t node = 0; node < names.nodes.size(); ++node) {
        EXPECT_EQ(more.nodes.at(node).type.kind, names.nodes[node].type.kind);
        for (size_t i = 0; i < names.nodes[node].columns.size(); ++i) {
          const auto &before = names.nodes[node].columns[i], &after = more.nodes[node].columns.at(i);
          EXPECT_EQ(std::tie(after.name, after.label, after.node),
                    std::tie(before.name, before.label, before.node));
        }
      }
      names = more;
    }
    std::string damaged = names.to_json();
    damaged[random.below(damaged.size())] = static_cast<char>('0' + random.below(10));
    if (const auto read = formats::ColumnNames::parse(damaged))
      std::ignore = formats::MergedColumns::all_of(*read).schema();
  }
}

}  // namespace
}  // namespace tributary::schema::avro_samples
