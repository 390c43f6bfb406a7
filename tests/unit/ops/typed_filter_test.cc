#include "tributary/ops/typed_filter.h"

#include <gmock/gmock.h>

#include <random>

namespace tributary::ops {
namespace {

std::string reading_of(std::string_view typed) {
  const auto parsed = parse_typed_filter(typed);
  return parsed ? parsed->text : parsed.error().message;
}

void expect_readings(std::initializer_list<std::pair<const char*, const char*>> cases) {
  for (const auto& [typed, expected] : cases) EXPECT_EQ(reading_of(typed), expected) << typed;
}

TEST(TypedFilter, TheLanguageOfLinks_StaysAsItIs) {
  for (const char* text : {R"(json("/a")==1)", R"( key  exists or sample(3))", "true"})
    EXPECT_EQ(reading_of(text), text);
}

TEST(TypedFilter, Words_MustAllBeInTheRecord) {
  expect_readings({{"4711", R"(contains("4711"))"},
                   {"order-4711", R"(contains("order-4711"))"},
                   {"not found", R"(contains("not") and contains("found"))"},
                   {R"("not found" 'a "b"')", R"(contains("not found") and contains("a \"b\""))"},
                   {"a OR b NOT c", R"(contains("a") or contains("b") and not contains("c"))"},
                   {"OR", R"(contains("OR"))"},
                   {R"("id":5 O'Brien f(x),y)",
                    R"x(contains("\"id\":5") and contains("O'Brien") and contains("f(x),y"))x"},
                   {R"(C:\temp)", R"(contains("C:\\temp"))"},
                   {R"("a = b")", R"(contains("a = b"))"},
                   {"key", R"(contains("key"))"}});
}

TEST(TypedFilter, PastedText_IsNoCondition) {
  expect_readings({{"https://a.b/c?d=1&e=2", R"(contains("https://a.b/c?d=1&e=2"))"},
                   {"YWJjZA==", R"(contains("YWJjZA=="))"},
                   {"List<String>", R"(contains("List<String>"))"},
                   {"a -> b", R"(contains("a") and contains("->") and contains("b"))"},
                   {"\u201ca b\u201d\u00a0", R"(contains("a b"))"},
                   {"level=error", R"((contains("level=error") or json("/level") == "error"))"},
                   {"url = https://a.b", R"(json("/url") == "https://a.b")"}});
}

TEST(TypedFilter, Negations_AreTheOpposite) {
  expect_readings({{"status NOT IN ('ok')", R"(not json("/status") in ("ok"))"},
                   {"a status not contains ok", R"(contains("a") and not json("/status") contains "ok")"},
                   {"id != 7", R"(not json("/id") in (7, "7"))"},
                   {"value = null or user !== null", R"(not value exists or json("/user") exists)"}});
}

TEST(TypedFilter, Conditions_TakeTheSpellingsOfOtherLanguages) {
  expect_readings(
      {{"orderId == 4711", R"(json("/orderId") in (4711, "4711"))"},
       {R"(key = "a")", R"(key == "a")"},
       {"key=4711", R"(key == "4711")"},
       {"zip = 01234", R"(json("/zip") == "01234")"},
       {"a.b[0].c >= -1.5 AND paid = true", R"(number(json("/a/b/0/c")) >= -1.5 and json("/paid") == true)"},
       {"value.event <> 'win' || !(partition < 2)", R"(json("/event") != "win" or not (partition < 2))"},
       {"value contains a.b", R"(value contains "a.b")"},
       {"headers.trace-id === a", R"(header("trace-id") == "a")"},
       {R"("paid" = True)", R"(json("/paid") == true)"},
       {"header('trace') = 7", R"(header("trace") == "7")"},
       {"country IN (DE, 'F R', 3)", R"(json("/country") in ("DE", "F R", 3))"},
       {"4711 and coupon exists", R"(contains("4711") and json("/coupon") exists)"},
       {"error sample(10)", R"(contains("error") and sample(10))"}});
}

TEST(TypedFilter, Mistakes_AreNamedWithExamples) {
  EXPECT_THAT(reading_of("key  =="), testing::StartsWith("filter, column 8: expected a field or a constant"));
  EXPECT_THAT(reading_of("price >"),
              testing::HasSubstr(R"(not the end of the filter, in: json("/price") >.)"));
  for (const char* text : {"price >", "= 5", "(a = 1", "a in (1, 2", "timestamp > noon", "items[*].sku = a",
                           "total > 1,000", "\xff"})
    EXPECT_THAT(reading_of(text), testing::HasSubstr("a condition such as")) << text;
}

TEST(TypedFilter, AnyText_IsRefusedOrGivesAFilterOfLinks) {
  const std::vector<std::string> parts = {
      "key", "a.b", "json", "header", "contains", "in", "exists", "NOT", "and", "OR", "(", ")", ",", "=",
      "<",   "=~",  "!",    "&&",     "'",        "\"", "\\",     "1",   "-",   " ",  " ", " ", "ü"};
  std::mt19937 random(7);
  int accepted = 0;
  for (int round = 0; round < 5000; ++round) {
    std::string typed;
    for (size_t count = 1 + random() % 8; count > 0; --count) typed += parts[random() % parts.size()];
    const auto parsed = parse_typed_filter(typed);
    if (!parsed) continue;
    ++accepted;
    EXPECT_TRUE(link::Filter::compile(parsed->text)) << typed;
    EXPECT_EQ(reading_of(parsed->text), parsed->text) << typed;
  }
  EXPECT_GT(accepted, 1000);
}

TEST(TypedFilter, OffsetsAndNumbersInStrings_CanBeCompared) {
  expect_readings({{"offset = 1", "offset == 1"},
                   {"dep_delay > 100", R"(number(json("/dep_delay")) > 100)"},
                   {"key > 4000", "number(key) > 4000"},
                   {"value contains Müller", R"(value contains "Müller")"}});
}

}  // namespace
}  // namespace tributary::ops
