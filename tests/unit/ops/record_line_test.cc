// Records as lines of JSON.
#include <gmock/gmock.h>

#include <random>

#include "tributary/ops/record.h"

namespace tributary::ops {
namespace {

TEST(RecordLine, AnyRecord_IsReadAsItWasWritten) {
  std::mt19937 random(3);
  const auto field = [&] {
    std::string bytes(random() % 6, '\0');
    const unsigned range = random() % 2 == 0 ? 128 : 256;
    for (char& c : bytes) c = static_cast<char>(random() % range);
    return Field{bytes, bytes.size()};
  };
  const auto nullable = [&] { return random() % 4 == 0 ? std::nullopt : std::optional(field()); };
  for (int round = 0; round < 2000; ++round) {
    Record record{round % 7, round, round - 1, nullable(), nullable()};
    for (size_t count = random() % 3; count > 0; --count) record.headers.emplace_back(field(), nullable());
    const std::string line = to_json_line("orders", record);
    const auto read = from_json_line(line);
    ASSERT_TRUE(read) << line << read.error().message;
    ASSERT_EQ(to_json_line(read->topic, read->record), line);
  }
}

TEST(RecordLine, OtherJson_IsRefusedWithTheReason) {
  for (const auto& [line, reason] : std::initializer_list<std::pair<const char*, const char*>>{
           {"[1]", "not a JSON object"},
           {R"({"value": "a")", "not a JSON object"},
           {R"({"price": 5})", "no 'value'"},
           {R"({"value": "a", "price": 5})", "'price' is unknown"},
           {R"({"value": {"price": 5}})", "'value' must be a string"},
           {R"({"value": "a", "value_base64": "YQ=="})", "'value_base64' is unknown or repeated"},
           {R"({"value_base64": "*"})", "not valid base64"},
           {R"({"value": "a", "partition": 2147483648})", "'partition' must be"},
           {R"({"value": "a", "timestamp": 18446744073709551615})", "'timestamp' must be"},
           {R"({"value": "a", "headers": {"a": "b"}})", "'headers' must be"},
           {R"({"value": "a", "headers": ["a"]})", "'headers' must be"}}) {
    const auto read = from_json_line(line);
    ASSERT_FALSE(read) << line;
    EXPECT_THAT(read.error().message, testing::HasSubstr(reason));
  }
}

}  // namespace
}  // namespace tributary::ops
