#include "tributary/schema/decoder.h"

#include "listed_catalog.h"
#include "tributary/base/hex.h"
#include "tributary/base/json.h"
#include "tributary/base/random.h"

namespace tributary::schema::decoder_test {
namespace {

// Returns "BY ID JSON WHY_NOT", or "" if there is nothing to add.
std::string summary(const std::optional<Decoded>& decoded) {
  if (!decoded) return "";
  const char* const ways[] = {"nothing", "schema", "fields", "integer"};
  return fmt::format("{}|{}|{}|{}", ways[static_cast<int>(decoded->by)],
                     decoded->name ? to_text(*decoded->name) : "", decoded->json, decoded->why_not);
}

std::optional<Decoded> decoded(const std::string& bytes, Part part, Catalog* catalog) {
  wire::RecordView record;
  record.key = record.value = as_bytes(bytes);
  return decode(record, part, "orders", catalog);
}

std::string shown(std::string_view hex, Part part = Part::kValue, Catalog* catalog = nullptr) {
  return summary(decoded(from_hex(hex).value(), part, catalog));
}

TEST(Decoder, ReadsByTheSchemaOrSaysWhyNot) {
  ListedCatalog catalog;
  catalog.add(7, Type::kProtobuf, "syntax = 'proto3'; message A { int32 n = 1; }");
  catalog.add(8, Type::kAvro, R"("int")");
  EXPECT_EQ(shown("0000000007"
                  "000805",
                  Part::kValue, &catalog),
            R"(schema|7|{"n":5}|)");
  EXPECT_EQ(shown("0000000008"
                  "0a",
                  Part::kKey, &catalog),
            "schema|8|5|");
  EXPECT_THAT(catalog.asked, testing::ElementsAre("orders-value", "orders-key"));
  EXPECT_EQ(shown("0000000009"
                  "000805",
                  Part::kValue, &catalog),
            R"(fields|9|{"1":5}|there is no schema 9)");
  EXPECT_THAT(shown("0000000008"
                    "000805",
                    Part::kValue, &catalog),
              testing::StartsWith("nothing|8||"));
  EXPECT_EQ(shown("0000000009"
                  "0a"),
            "nothing|9||there is no schema registry to ask");
}

TEST(Decoder, GuessesOnlyAtWhatIsNoText) {
  EXPECT_EQ(shown(to_hex("4711"), Part::kKey), "");
  EXPECT_EQ(shown(""), "");
  EXPECT_EQ(shown("ffff00"), "");
  EXPECT_EQ(shown("0000000000001267", Part::kKey), "integer||4711|");
  EXPECT_THAT(shown("0000018bcfe56800", Part::kKey), testing::StartsWith("integer|101327|1700000000000|"));
  EXPECT_EQ(shown("0801"
                  "0802"
                  "12026869"
                  "1a030a0178"
                  "250000803f"
                  "2a01ff"),
            R"(fields||{"1":[1,2],"2":"hi","3":{"1":"x"},"4":"0x3f800000","5":"base64:/w=="}|)");
  const auto header = [](std::string_view name, std::string_view hex) {
    return summary(decode({name, as_bytes(from_hex(hex).value())}));
  };
  EXPECT_EQ(header("tries", "fffffffe"), "integer||-2|");
  EXPECT_EQ(header("tries", "3132"), "");
  EXPECT_EQ(header("__value_schema_id", "0000000007"), "nothing|7||");
}

TEST(Decoder, AnyBytesGiveJsonOrNothing) {
  Random random(1);
  for (int i = 0; i < 20'000; ++i) {
    std::string bytes(random.below(12), 0);
    for (char& byte : bytes) byte = static_cast<char>(random.below(random.one_in(4) ? 256 : 16));
    const auto result = decoded(bytes, Part::kValue, nullptr);
    if (result && result->by != Decoded::By::kNothing)
      ASSERT_FALSE(read_json(result->json).is_discarded()) << to_hex(bytes);
  }
}

}  // namespace
}  // namespace tributary::schema::decoder_test
