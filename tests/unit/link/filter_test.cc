#include "tributary/link/filter.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <random>

namespace tributary::link {
namespace {

using wire::Header;

ByteView bytes_of(std::string_view text) {
  return {reinterpret_cast<const uint8_t*>(text.data()), text.size()};
}

// A record as a source would have it.
struct Given {
  std::optional<std::string> key = "k1";
  std::optional<std::string> value = R"({"event":"win","price":5.25,"count":7,"big":18446744073709551615,
      "ok":true,"none":null,"geo":{"country":"US"},"list":[1,"two"]})";
  std::vector<std::pair<std::string, std::string>> headers = {};
  TimestampMs timestamp = 1000;
  int32_t partition = 3;
  Offset offset = 0;
};

class FilterTest : public testing::Test {
 protected:
  static std::optional<ByteView> optional_bytes(const std::optional<std::string>& text) {
    return text ? std::optional(bytes_of(*text)) : std::nullopt;
  }
  Verdict verdict(std::string_view expression, const Given& given = {}) {
    const auto filter = Filter::compile(expression);
    EXPECT_TRUE(filter) << expression << ": " << filter.error().message;
    if (!filter) return Verdict::kDrop;
    std::vector<Header> headers;
    for (const auto& [name, value] : given.headers) headers.push_back({name, bytes_of(value)});
    wire::BatchBuilder builder({});
    builder.append(given.timestamp, optional_bytes(given.key), optional_bytes(given.value), headers);
    const std::vector<uint8_t> batch = builder.build();
    wire::RecordIterator records(wire::BatchView::parse(batch)->payload(), 1);
    const auto record = records.next();
    return filter->evaluate({&*record, given.timestamp, given.partition, given.offset}, scratch_);
  }
  bool keeps(std::string_view expression, const Given& given = {}) {
    return verdict(expression, given) == Verdict::kKeep;
  }
  Filter::Scratch scratch_;
};

std::string filter_error(std::string_view expression) {
  const auto filter = Filter::compile(expression);
  return filter ? "" : filter.error().message;
}

TEST_F(FilterTest, IsSimple_OnlyWithFewConditionsAndNoRegularExpression) {
  const auto is_simple = [](const std::string& text) { return Filter::compile(text)->is_simple(); };
  EXPECT_TRUE(is_simple(R"(json("/event") in ("win", "click") and not key exists)"));
  EXPECT_FALSE(is_simple(R"(key exists and not value =~ "a")"));
  EXPECT_FALSE(is_simple(R"(contains("a"))"));
  EXPECT_FALSE(is_simple(fmt::format("offset in ({})", fmt::join(std::vector(100, 1), ", "))));
  EXPECT_FALSE(is_simple(fmt::format("{}", fmt::join(std::vector<std::string>(100, "key exists"), " or "))));
}

TEST_F(FilterTest, Contains_LooksAtKeyValueAndHeadersInAnyCase) {
  const Given given{.key = "Order-4711", .value = "\xff\xfe MÜNCHEN (a.b)", .headers = {{"trace", "abc"}}};
  for (const char* text : {"order-47", "münchen", "(a.b)", "TRACE", "bc"})
    EXPECT_TRUE(keeps(fmt::format("contains(\"{}\")", text), given)) << text;
  for (const char* text : {"4712", "a.c", "o.der", "traceabc"})
    EXPECT_EQ(verdict(fmt::format("contains(\"{}\")", text), given), Verdict::kDrop) << text;
  EXPECT_FALSE(keeps(R"(contains(""))", {.key = std::nullopt, .value = std::nullopt}));
}

TEST_F(FilterTest, Contains_FindsWhatJsonHasEscaped) {
  const Given given{.value = R"({"a": "M\u00FCller \ud83d\ude00", "b": "a:\/\/b\u0026c", "c": "C:\\temp"})"};
  for (const char* text : {"müller 😀", "a://b&c", R"(C:\temp)"})
    EXPECT_TRUE(keeps(fmt::format("contains(\"{}\")", text), given)) << text;
  EXPECT_FALSE(keeps(R"(contains("möller"))", given));
}

TEST_F(FilterTest, Contains_FindsNumbersAsJavaWritesThem) {
  using namespace std::string_literals;
  EXPECT_TRUE(keeps(R"(contains("4711"))", {.key = "\0\0\0\0\0\0\x12\x67"s}));
  EXPECT_TRUE(keeps(R"(contains("-2"))", {.headers = {{"n", "\xff\xff\xff\xfe"}}}));
  EXPECT_FALSE(keeps(R"(contains("4711"))", {.key = "\0\x12\x67"s}));
  EXPECT_FALSE(keeps(R"(contains("zero"))", {.key = "\0\0\0\0"s}));
}

TEST_F(FilterTest, NumbersAboveInt64_StayExact) {
  EXPECT_TRUE(keeps(R"(json("/big") == 18446744073709551615)"));
  EXPECT_TRUE(keeps(R"(json("/big") > 18446744073709551614)"));
  EXPECT_TRUE(keeps(R"(json("/big") < 18446744073709551616)"));
}

TEST_F(FilterTest, PointerOfOneStep_FindsMembersAndElements) {
  EXPECT_TRUE(keeps(R"(json("/0") == 5)", {.value = "[5]"}));
  EXPECT_TRUE(keeps(R"(json("/0") == 5 and json("/") == 6)", {.value = R"({"0": 5, "": 6})"}));
  EXPECT_TRUE(keeps(R"(json("/a~1b") == 5)", {.value = R"({"a~1b": 4, "a/b": 5})"}));
  EXPECT_TRUE(keeps(R"(json("/a") == 1)", {.value = R"({"a": 1, "a": 2})"}));
}

TEST_F(FilterTest, BytesBehindAValue_DoNotChangeItsVerdict) {
  constexpr std::string_view kFilter =
      R"(json("") in (12, true, "ab") or json("/a") == 12 or json("/0") == 12)";
  const auto filter = Filter::compile(kFilter);
  for (const std::string whole : {"123", "12.5e3", "true", "null", R"("ab")", R"({"a":123})", "[12,true]"}) {
    for (const char filling : std::string(R"( 3"}]e\)")) {
      const std::string memory = whole + std::string(100, filling);
      for (size_t size = 0; size <= whole.size(); ++size) {
        wire::RecordView record;
        record.value = bytes_of(memory).first(size);
        EXPECT_EQ(filter->evaluate({.record = &record, .surroundings = bytes_of(memory)}, scratch_),
                  verdict(kFilter, {.value = whole.substr(0, size)}))
            << whole.substr(0, size);
      }
    }
  }
}

TEST_F(FilterTest, JsonFields_AreFoundByPointer) {
  EXPECT_TRUE(keeps(R"(json("/event") == "win")"));
  EXPECT_TRUE(keeps(R"(json("/geo/country") == "US")"));
  EXPECT_TRUE(keeps(R"(json("/list/1") == "two")"));
  EXPECT_FALSE(keeps(R"(json("/event") == "loss")"));
  EXPECT_TRUE(keeps(R"(json("/ok"))"));
  EXPECT_TRUE(keeps(R"(json("/ok") == true and json("/ok") != false)"));
  EXPECT_FALSE(keeps(R"(json("/event"))")) << "no truth";
}

TEST_F(FilterTest, Numbers_AreComparedByTheirExactValue) {
  EXPECT_TRUE(keeps(R"(json("/price") > 4.9 and json("/price") <= 5.25 and json("/price") < 6)"));
  EXPECT_TRUE(keeps(R"(json("/count") == 7.0 and json("/count") >= 7 and json("/count") != 8)"));
  EXPECT_TRUE(keeps(R"(json("/big") > 9223372036854775807)"));
  EXPECT_FALSE(keeps(R"(json("/big") < -1)"));
  EXPECT_TRUE(keeps("timestamp == 1000 and partition < 4"));
  EXPECT_TRUE(keeps(R"(json("/count") > -1.5e3)"));
}

TEST_F(FilterTest, WhatIsNotThereOrOfAnotherKind_IsUnlikeAll) {
  EXPECT_FALSE(keeps(R"(json("/nothing") == "a")"));
  EXPECT_TRUE(keeps(R"(json("/nothing") != "a")"));
  EXPECT_FALSE(keeps(R"(json("/nothing") < 1 or json("/nothing") >= 1)"));
  EXPECT_FALSE(keeps(R"(json("/event") > 1)"));
  EXPECT_FALSE(keeps(R"(json("/geo") == json("/geo"))")) << "objects are like nothing";
  EXPECT_TRUE(keeps(R"(json("/geo") exists and not json("/none") exists and not json("/nothing") exists)"));
  EXPECT_FALSE(keeps(R"(key == "k1")", {.key = std::nullopt}));
  EXPECT_FALSE(keeps("key exists", {.key = std::nullopt}));
}

TEST_F(FilterTest, Texts_AreMatchedAndBegin) {
  EXPECT_TRUE(keeps(R"(key starts_with "k" and value =~ "\"event\":\"w[a-z]+\"")"));
  EXPECT_TRUE(keeps(R"(json("/event") =~ "^win$")"));
  EXPECT_FALSE(keeps(R"(json("/count") =~ "7")")) << "a number is no text";
  EXPECT_TRUE(keeps(R"(key in ("a", "k1"))"));
  EXPECT_TRUE(keeps(R"(json("/count") in (1, "7", 7))"));
  EXPECT_FALSE(keeps(R"(json("/count") in ("7"))"));
  EXPECT_TRUE(keeps(R"(key =~ "^\w\d$")")) << "a backslash before anything else is one";
}

TEST_F(FilterTest, Headers_TheLastOfANameCounts) {
  const Given given{.headers = {{"trace", "a"}, {"trace", "b"}, {"other", "c"}}};
  EXPECT_TRUE(keeps(R"(header("trace") == "b")", given));
  EXPECT_TRUE(keeps(R"(header("trace") exists and not header("absent") exists)", given));
}

TEST_F(FilterTest, Strength_NotBeforeAndBeforeOr) {
  EXPECT_TRUE(keeps(R"(true or true and false)"));
  EXPECT_FALSE(keeps(R"((true or true) and false)"));
  EXPECT_TRUE(keeps("not false and true"));
  EXPECT_FALSE(keeps("not (false or true)"));
  EXPECT_TRUE(keeps("not not true"));
}

TEST_F(FilterTest, ValueThatIsNoJson_IsUnparsableOnlyWhereAFieldOfItIsNeeded) {
  const Given given{.value = "{\"event\":\"win\""};
  EXPECT_EQ(verdict(R"(json("/event") == "win")", given), Verdict::kUnparsable);
  EXPECT_EQ(verdict(R"(not json("/event") exists)", given), Verdict::kUnparsable);
  EXPECT_EQ(verdict(R"(json("/event") exists or true)", given), Verdict::kUnparsable);
  EXPECT_EQ(verdict(R"(true or json("/event") exists)", given), Verdict::kKeep);
  EXPECT_EQ(verdict(R"(key == "no" and json("/event") exists)", given), Verdict::kDrop);
  EXPECT_EQ(verdict(R"(json("/event") == "win")", {.value = "{\"event\":\"win\"} x"}), Verdict::kUnparsable);
  EXPECT_EQ(verdict(R"(json("/a") exists)", {.value = ""}), Verdict::kUnparsable);
  EXPECT_EQ(verdict(R"(json("/a") exists)", {.value = std::nullopt}), Verdict::kDrop) << "a tombstone";
  EXPECT_EQ(verdict(R"(json("/a") exists)", {.value = std::string(2000, '[')}), Verdict::kUnparsable);
}

TEST_F(FilterTest, Sample_KeepsItsShareAndTheSameOnes) {
  int kept = 0;
  for (Offset offset = 0; offset < 10'000; ++offset) {
    const bool once = keeps("sample(10)", {.offset = offset});
    EXPECT_EQ(once, keeps("sample(10)", {.offset = offset}));
    kept += once;
  }
  EXPECT_NEAR(kept, 1000, 150);
  EXPECT_TRUE(keeps("sample(1)"));
}

TEST(FilterCompile, Mistakes_AreNamedWithTheirColumn) {
  EXPECT_EQ(filter_error(""), "filter, column 1: expected a field or a constant, not the end of the filter");
  EXPECT_EQ(filter_error("key =="),
            "filter, column 7: expected a field or a constant, not the end of the filter");
  EXPECT_EQ(filter_error("key"), "filter, column 4: expected a comparison, not the end of the filter");
  EXPECT_EQ(filter_error("key == \"a\" key"),
            "filter, column 12: expected 'and', 'or' or the end of the filter, not 'key'");
  EXPECT_EQ(filter_error("key == \"a"), "filter, column 8: the closing \" is missing");
  EXPECT_EQ(filter_error("key # 1"), "filter, column 5: unexpected character '#'");
  EXPECT_EQ(filter_error("key == 1"), "filter, column 8: cannot compare values of different types");
  EXPECT_EQ(filter_error("true < true"),
            "filter, column 8: true and false can only be compared with == and !=");
  EXPECT_EQ(filter_error("timestamp =~ \"1\""), "filter, column 11: =~ works on strings only");
  EXPECT_EQ(filter_error("key =~ \"(\""), "filter, column 8: invalid regular expression: missing ): (");
  EXPECT_EQ(filter_error("json(\"a\") exists"), "filter, column 6: a JSON path must begin with /");
  EXPECT_EQ(filter_error("sample(0)"), "filter, column 8: sample() needs a whole number of at least 1");
  EXPECT_EQ(filter_error("key in (key)"), "filter, column 9: 'in' needs constants");
  EXPECT_EQ(filter_error("timestamp > 1x"), "filter, column 13: '1x' is not a number");
}

TEST(FilterCompile, HostileExpressions_AreRefused) {
  EXPECT_NE(filter_error(std::string(10'000, '(')), "");
  std::string negations;
  for (int i = 0; i < 3000; ++i) negations += "not ";
  EXPECT_NE(filter_error(negations + "true"), "");
  EXPECT_NE(filter_error(std::string(20'000, ' ') + "true"), "");
  std::string many = "true";
  for (int i = 0; i < 1500; ++i) many += " or true";
  EXPECT_NE(filter_error(many), "");
  EXPECT_NE(filter_error("value =~ \"((a{1000}){1000}){1000}\""), "");
}

TEST_F(FilterTest, NumbersOfAnyLength_CompareExactly) {
  const Given given{
      .value = R"({"state":"failed","tokens":25000000000000000001,"cents":99999999999999.99,"n":1e400,
                                 "near":1.000000000000000001,"printed":4.9000000000000004,"text":"1e400 \"2"})"};
  for (const char* filter :
       {R"(json("/state") == "failed")", R"(json("/tokens") == 25000000000000000001)",
        R"(json("/tokens") > 25000000000000000000)", R"(json("/cents") == 99999999999999.99)",
        R"(json("/cents") != 99999999999999.98)", R"(json("/n") > 1e399)", R"(json("/near") > 1)",
        R"(json("/printed") == 4.9)", R"(json("/text") == "1e400 \"2")"})
    EXPECT_TRUE(keeps(filter, given)) << filter;
  EXPECT_TRUE(keeps(R"(json("/a") > 1e29)", {.value = R"({"a":123456789012345678901234567890})"}));
  // The parser takes this record at once, and rounds it.
  EXPECT_TRUE(keeps(R"(json("/a") > 99999999999999.98 and json("/b") > 1)",
                    {.value = R"({"a":99999999999999.99,"b":1.000000000000000001})"}));
  EXPECT_EQ(verdict(R"(json("/a") exists)", {.value = R"({"a":025000000000000000000})"}),
            Verdict::kUnparsable);
}

TEST_F(FilterTest, RandomDecimals_CompareAsTheirDigitsDo) {
  std::mt19937_64 random(1);
  for (int round = 0; round < 2000; ++round) {
    const std::string head = std::to_string(random() >> (random() % 64)) + "." + std::string(18, '7');
    const uint64_t a = random() % 3, b = random() % 3;
    const Given given{.value = fmt::format(R"({{"n":{}{}}})", head, a)};
    EXPECT_EQ(keeps(fmt::format(R"(json("/n") < {}{})", head, b), given), a < b) << head;
    EXPECT_EQ(keeps(fmt::format(R"(json("/n") == {}{}00)", head, b), given), a == b) << head;
  }
}

TEST_F(FilterTest, Number_AlsoReadsStrings) {
  for (const char* value : {R"({"delay":"101"})", R"({"delay":100.5})"})
    EXPECT_TRUE(keeps(R"(number(json("/delay")) > 100)", {.value = value})) << value;
  for (const char* value : {R"({"delay":"99"})", R"({"delay":"NA"})", R"({"delay":true})", "{}"})
    EXPECT_FALSE(keeps(R"(number(json("/delay")) > 100)", {.value = value})) << value;
}

TEST_F(FilterTest, WhatAListShows_IsFound) {
  const Given given{std::string("\0\0\0\0\0\0\x12\x67", 8),
                    R"({"name":"M\u00fcller \ud83d\ude00","id":12345})",
                    {{"tries", std::string("\0\3", 2)}},
                    0,
                    0,
                    7};
  for (const char* filter :
       {R"(key == "4711")", R"(key in ("1", "4711"))", R"(not key != "4711")", R"(header("tries") == "3")",
        "offset == 7", "number(key) > 4000", R"(contains("MÜLLER 😀"))", R"(value contains "müller")",
        R"(json("/name") contains "Ü")", R"(json("/id") contains "234")", R"(key contains "4711")"})
    EXPECT_TRUE(keeps(filter, given)) << filter;
  for (const char* filter : {R"(key == "4712")", R"(key contains "Müller")", R"(contains("Möller"))"})
    EXPECT_FALSE(keeps(filter, given)) << filter;
}

}  // namespace
}  // namespace tributary::link
