#include "tributary/config/providers.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

#include "surroundings.h"

namespace tributary::config {
namespace {

constexpr std::string_view kDeclarations =
    "config.providers=f,d,e\n"
    "config.providers.f.class=org.apache.kafka.common.config.provider.FileConfigProvider\n"
    "config.providers.d.class=org.apache.kafka.common.config.provider.DirectoryConfigProvider\n"
    "config.providers.e.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider\n";

LoadResult load_with_providers(const std::string& line) {
  FakeMachine machine;
  machine.files = {{"/secrets.properties", "a=old\na=from-file\n"}, {"/secrets/b", "from-directory"}};
  machine.environment = {{"C", "${e:C}"}, {"N", "7"}};
  return machine.properties(std::string(kDeclarations) + line);
}

TEST(Providers, References_AreReplacedBeforeValuesAreChecked) {
  const auto result = load_with_providers(
      "ssl.key.password=${f:/secrets.properties:a} ${d:/secrets:b} ${x}\nnum.partitions=${e:N}");
  EXPECT_EQ(errors_of(result), "");
  EXPECT_THAT(result.warnings, testing::IsEmpty());
  EXPECT_EQ(result.values.get_string("ssl.key.password"), "from-file from-directory ${x}");
  EXPECT_EQ(result.values.get_int("num.partitions"), 7);
}

TEST(Providers, UnresolvedReference_EndsTheStartAndShowsNoValue) {
  for (const std::string reference :
       {"${f:/secrets.properties:z}", "${f:/none:a}", "${d:/secrets:z}", "${e:Z}", "${other:a}", "${e:C}"}) {
    const std::string errors = errors_of(load_with_providers("ssl.key.password=s3cr3t" + reference));
    EXPECT_THAT(errors, testing::HasSubstr("ssl.key.password")) << reference;
    EXPECT_THAT(errors, testing::Not(testing::HasSubstr("s3cr3t"))) << reference;
  }
}

TEST(Providers, TextWithoutTheirNames_StaysAsItIs) {
  std::mt19937 random(3);
  for (int i = 0; i < 5000; ++i) {
    std::string value;
    while (random() % 12 != 0) value += "${}:x"[random() % 5];
    auto properties = parse_properties(kDeclarations);
    properties.push_back({"key", value});
    ASSERT_TRUE(resolve_providers(properties, FakeMachine().surroundings()));
    EXPECT_EQ(properties.back().value, value);
  }
}

}  // namespace
}  // namespace tributary::config
