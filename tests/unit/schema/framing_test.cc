#include "tributary/schema/framing.h"

#include <gtest/gtest.h>

namespace tributary::schema {
namespace {

TEST(FramingTest, Id_IsReadAsItWasWritten) {
  std::vector<uint8_t> bytes;
  append_id(100'000'007, bytes);
  bytes.push_back(42);
  const auto framed = unframe(bytes);
  ASSERT_TRUE(framed);
  EXPECT_EQ(to_text(framed->schema), "100000007");
  EXPECT_EQ(as_text(framed->rest), "*");
}

TEST(FramingTest, OtherBytes_NameNoSchema) {
  using Bytes = std::vector<uint8_t>;
  for (const Bytes& bytes : {Bytes{}, Bytes{0, 0, 0, 7}, Bytes{1, 0, 0, 0, 7}, Bytes{0, 0, 0, 0, 0, 0, 0, 7}})
    EXPECT_FALSE(unframe(bytes));
}

TEST(FramingTest, Header_HasGuidAndIndexes) {
  std::vector<uint8_t> header(17, 0xab), joined;
  header[0] = 1;
  header.push_back('i');
  const auto framed = unframe(header, as_bytes(std::string_view("data")));
  ASSERT_TRUE(framed);
  EXPECT_EQ(to_text(framed->schema), "abababab-abab-abab-abab-abababababab");
  EXPECT_EQ(parse_guid(to_text(framed->schema)), std::get<Guid>(framed->schema));
  EXPECT_EQ(as_text(framed->data(joined)), "idata");
}

}  // namespace
}  // namespace tributary::schema
