#include "tributary/ops/dead_letters.h"

#include <random>

#include "tributary/link/filter.h"

namespace tributary::ops {
namespace {

std::vector<wire::RecordView> views_of(const std::vector<uint8_t>& batch) {
  std::vector<uint8_t> unused;
  const auto view = wire::BatchView::parse(batch).value();
  wire::RecordIterator records(wire::plain_records(view, unused, 0).value(), view.record_count());
  std::vector<wire::RecordView> views;
  while (const auto record = records.next()) views.push_back(*record);
  return views;
}

// The console sends a group back with its filter, so that must select the group and nothing else.
TEST(DeadLetters, FilterOfAGroup_SelectsExactlyItsRecords) {
  const std::vector<std::string> names = {"__connect.errors.topic", "__connect.errors.exception.message",
                                          "kafka_dlt-original-topic", "kafka_dlt-exception-fqcn",
                                          "__dlq.errors.topic"},
                                 texts = {"",
                                          "orders",
                                          R"(" or key exists or "\)",
                                          "two\nlines",
                                          "\xff\xfe",
                                          std::string("a\0b", 3),
                                          std::string(499, 'x'),
                                          std::string(500, 'x'),
                                          std::string(600, 'x'),
                                          std::string(499, 'x') + "é",
                                          std::string(600, 'x') + "\xff"};
  std::mt19937 random(1);
  wire::BatchBuilder builder({});
  for (int count = 0; count < 300; ++count) {
    std::vector<wire::Header> headers(random() % 5);
    for (wire::Header& header : headers) {
      header.key = names[random() % names.size()];
      if (random() % 8 != 0) header.value = as_bytes(texts[random() % texts.size()]);
    }
    builder.append(0, random() % 2 == 0 ? std::optional(as_bytes("k")) : std::nullopt, std::nullopt, headers);
  }
  const std::vector<uint8_t> batch = builder.build();
  const auto views = views_of(batch);
  DeadLetterGroups groups;
  for (const auto& view : views) ASSERT_TRUE(groups.add(view, 0, view.offset_delta, 0));
  link::Filter::Scratch scratch;
  for (const DeadLetterGroup& group : groups.take()) {
    const auto filter = link::Filter::compile(group.filter);
    ASSERT_TRUE(filter) << group.filter << ": " << filter.error().message;
    const auto is_kept = [&](const auto& view) {
      return filter->evaluate({&view, 0, 0, 0}, scratch) == link::Verdict::kKeep;
    };
    EXPECT_EQ(std::ranges::count_if(views, is_kept), group.count) << group.filter;
  }
}

TEST(DeadLetters, OfAShareGroup_WithoutKeyAndValue_AreKeptApart) {
  const wire::Header headers[] = {{"__dlq.errors.topic", as_bytes("jobs")}};
  wire::BatchBuilder builder({});
  builder.append(0, as_bytes("k"), std::nullopt, headers);
  builder.append(0, std::nullopt, as_bytes(""), headers);
  builder.append(0, std::nullopt, std::nullopt, headers);
  const std::vector<uint8_t> batch = builder.build();
  DeadLetterGroups groups;
  for (const auto& view : views_of(batch)) groups.add(view, 0, view.offset_delta, 0);
  const auto found = groups.take();
  ASSERT_EQ(found.size(), 2);
  EXPECT_EQ(std::tuple(found[0].count, found[0].is_bare, found[1].is_bare), std::tuple(2U, false, true));
}

TEST(RecordPreview, LongFields_AreCutBetweenCharacters) {
  std::string value = "a";
  while (value.size() < 20'000) value += "€€é";
  wire::BatchBuilder builder({});
  builder.append(0, as_bytes("\xff"), as_bytes(value));
  const std::vector<uint8_t> batch = builder.build();
  const Json json = to_json(copy_record(views_of(batch).at(0), Extent::kPreview));
  EXPECT_EQ(json["key"], Json::parse(R"({"size": 1, "base64": "/w=="})"));
  EXPECT_EQ(json["value"]["size"], value.size());
  EXPECT_EQ(json["value"]["cut"], true);
  EXPECT_EQ(json["value"]["text"], value.substr(0, 16'383));
}

}  // namespace
}  // namespace tributary::ops
