#include "tributary/config/validate.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>

#include "tributary/base/random.h"

namespace tributary::config {
namespace {

std::string plain(std::string_view name, std::string_view value) {
  const auto normal = normalize(*find_setting(name), value, Syntax::kUnits);
  return normal ? *normal : "! " + normal.error().message;
}

std::string fault(const Result<std::string>& result) { return result ? "" : result.error().message; }

TEST(Normalize, Sizes_BecomeBytes) {
  EXPECT_EQ(plain("log.segment.bytes", "64MiB"), "67108864");
  EXPECT_EQ(plain("log.segment.bytes", "64 MB"), "64000000");
  EXPECT_EQ(plain("log.retention.bytes", "2TiB"), "2199023255552");
  EXPECT_EQ(plain("log.retention.bytes", "-1"), "-1");
  EXPECT_EQ(plain("message.max.bytes", "512B"), "512");
}

TEST(Normalize, Durations_BecomeTheRowsUnit) {
  EXPECT_EQ(plain("log.retention.ms", "7d"), "604800000");
  EXPECT_EQ(plain("log.retention.ms", "250ms"), "250");
  EXPECT_EQ(plain("log.retention.hours", "7d"), "168");
  EXPECT_EQ(plain("log.retention.minutes", "2h"), "120");
  EXPECT_EQ(plain("leader.imbalance.check.interval.seconds", "5m"), "300");
}

TEST(Normalize, PartOfAnHour_IsRefused) {
  EXPECT_EQ(plain("log.retention.hours", "90m"),
            "! Invalid value 90m for configuration log.retention.hours: expected a duration in whole hours "
            "like 12h");
}

TEST(Normalize, WrongUnit_IsRefusedWithAnExample) {
  EXPECT_EQ(plain("log.segment.bytes", "50 gigs"),
            "! Invalid value 50 gigs for configuration log.segment.bytes: expected a size like 64MiB");
  EXPECT_EQ(plain("log.segment.bytes", "5h"),
            "! Invalid value 5h for configuration log.segment.bytes: expected a size like 64MiB");
  EXPECT_EQ(plain("num.partitions", "3KiB"),
            "! Invalid value 3KiB for configuration num.partitions: Not a number of type INT");
}

TEST(Normalize, NumbersThatAreNone_AreRefused) {
  for (const char* text : {"010", "0x10", "1e3", "", "-", "+", "1.5", "--1", "+-1", "9223372036854775808",
                           "9223372036854775807KiB"})
    EXPECT_TRUE(plain("log.retention.bytes", text).starts_with("! ")) << text;
}

TEST(Normalize, NumberTooLargeForItsType_IsRefused) {
  EXPECT_EQ(plain("num.partitions", "2147483647"), "2147483647");
  EXPECT_TRUE(plain("num.partitions", "2147483648").starts_with("! "));
  EXPECT_EQ(plain("offsets.topic.replication.factor", "32767"), "32767");
  EXPECT_TRUE(plain("offsets.topic.replication.factor", "32768").starts_with("! "));
}

TEST(Normalize, OutOfRange_SaysTheBound) {
  EXPECT_EQ(plain("num.partitions", "0"),
            "! Invalid value 0 for configuration num.partitions: Value must be at least 1");
  EXPECT_EQ(plain("compression.lz4.level", "18"),
            "! Invalid value 18 for configuration compression.lz4.level: Value must be no more than 17");
  EXPECT_EQ(
      plain("log.cleaner.min.cleanable.ratio", "1.5"),
      "! Invalid value 1.5 for configuration log.cleaner.min.cleanable.ratio: Value must be no more than 1");
}

TEST(Normalize, Booleans_AreTrueAndFalseInAnyCase) {
  for (const char* text : {"true", "True", " TRUE "}) EXPECT_EQ(plain("log.preallocate", text), "true");
  for (const char* text : {"yes", "on", "1", ""})
    EXPECT_TRUE(plain("log.preallocate", text).starts_with("! ")) << text;
}

TEST(Normalize, UnitInKafkasSyntax_IsRefused) {
  const auto normal = normalize(*find_setting("log.segment.bytes"), "64MiB", Syntax::kPlain);
  ASSERT_FALSE(normal);
  EXPECT_EQ(normal.error().message,
            "Invalid value 64MiB for configuration log.segment.bytes: Not a number of type INT");
}

TEST(Normalize, Lists_AreTrimmedAndChecked) {
  EXPECT_EQ(plain("log.cleanup.policy", " compact , delete "), "compact,delete");
  EXPECT_EQ(plain("log.cleanup.policy", ""), "");
  EXPECT_EQ(plain("log.cleanup.policy", "delete,compact, delete"), "delete,compact");
  EXPECT_TRUE(plain("log.cleanup.policy", "compact,,delete").starts_with("! "));
  EXPECT_TRUE(plain("log.cleanup.policy", "shrink").starts_with("! "));
  EXPECT_TRUE(plain("listeners", "").starts_with("! "));
}

TEST(Normalize, Choices_MindTheirCaseUnlessTheRowSaysOtherwise) {
  EXPECT_EQ(plain("compression.type", "zstd"), "zstd");
  EXPECT_EQ(plain("compression.type", "ZSTD"),
            "! Invalid value ZSTD for configuration compression.type: String must be one of: uncompressed, "
            "zstd, lz4, snappy, gzip, producer");
  EXPECT_EQ(plain("group.consumer.migration.policy", "Upgrade"), "Upgrade");
}

TEST(Normalize, Rates_TakeSizes) {
  EXPECT_EQ(plain("log.cleaner.io.max.bytes.per.second", "10MiB/s"), "1.048576E7");
  EXPECT_EQ(plain("log.cleaner.io.max.bytes.per.second", "1.5e6"), "1500000.0");
}

TEST(Normalize, Doubles_AreWrittenAsJavaDoes) {
  const std::pair<const char*, const char*> kCases[] = {
      {"0", "0.0"},       {".5", "0.5"},
      {"+1", "1.0"},      {"9999999.5", "9999999.5"},
      {"1e7", "1.0E7"},   {"0.001", "0.001"},
      {"5e-4", "5.0E-4"}, {"123456789012", "1.23456789012E11"},
      {"-2.50", "-2.5"},  {"1.7976931348623157E308", "1.7976931348623157E308"}};
  for (const auto& [typed, normal] : kCases)
    EXPECT_EQ(plain("log.cleaner.io.max.bytes.per.second", typed), normal);
}

// What is written back means the same: a setting that was read and set again does not change.
TEST(Normalize, NormalForm_IsItsOwn) {
  for (uint64_t seed = 0; seed < 2000; ++seed) {
    Random random(seed);
    const double number =
        std::ldexp(static_cast<double>(random.next() >> 11), static_cast<int>(random.below(200)) - 150);
    const std::string typed = fmt::format("{}", number);
    const std::string normal = plain("log.cleaner.io.max.bytes.per.second", typed);
    EXPECT_EQ(plain("log.cleaner.io.max.bytes.per.second", normal), normal) << typed;
    EXPECT_EQ(std::stod(normal), number);
  }
}

TEST(NormalizeTopicConfig, GoodValues_PassAndBadOnesAreNamed) {
  EXPECT_EQ(normalize_topic_config("retention.ms", "-1"), "-1");
  EXPECT_EQ(fault(normalize_topic_config("retention.ms", "-2")),
            "Invalid value -2 for configuration retention.ms: Value must be at least -1");
  EXPECT_EQ(fault(normalize_topic_config("retention.ms", "7d")),
            "Invalid value 7d for configuration retention.ms: Not a number of type LONG");
  EXPECT_EQ(fault(normalize_topic_config("retention.mss", "1")), "Unknown topic config name: retention.mss");
  EXPECT_EQ(fault(normalize_topic_config("segment.bytes", "1048575")),
            "Invalid value 1048575 for configuration segment.bytes: Value must be at least 1048576");
  EXPECT_FALSE(normalize_topic_config("compression.gzip.level", "0"));
}

TEST(NormalizeTopicConfig, ThrottledReplicas_ArePairsOrAStar) {
  constexpr std::string_view kName = "leader.replication.throttled.replicas";
  for (const char* good : {"", "*", "0:1", "0:1, 1:2", "0:1,"})
    EXPECT_EQ(fault(normalize_topic_config(kName, good)), "") << good;
  for (const char* bad : {"0", "a:1", "0:1:2", "*,*", "0:", "*,0:1"})
    EXPECT_FALSE(normalize_topic_config(kName, bad)) << bad;
}

TEST(NormalizeBrokerConfig, UnknownName_IsTaken) {
  EXPECT_EQ(normalize_broker_config("my.plugin.setting", "x"), "x");
  EXPECT_FALSE(normalize_broker_config("num.partitions", "x"));
}

TEST(NormalizeBrokerConfig, Security_IsRefused) {
  EXPECT_EQ(fault(normalize_broker_config("listener.name.a.ssl.provider", "x")),
            "listener.name.a.ssl.provider is not supported, so it would not protect anything");
  EXPECT_EQ(normalize_broker_config("ssl.client.auth", "none"), "none");
}

TEST(CheckDynamicUpdate, SecuritySetting_IsRefusedUnlessItHasNoEffect) {
  for (const char* name :
       {"listener.security.protocol.map", "listener.name.a.sasl.enabled.mechanisms", "tributary.source.hosts",
        "tributary.credentials.a.hosts", "tributary.credentials.a.ssl.keystore.location"})
    EXPECT_NE(check_dynamic_update(name, false), std::nullopt) << name;
  EXPECT_EQ(check_dynamic_update("sasl.kerberos.min.time.before.relogin", false), std::nullopt);
}

TEST(CheckDynamicUpdate, ReadOnlySetting_IsRefused) {
  EXPECT_EQ(check_dynamic_update("node.id", false), "Cannot update these configs dynamically: [node.id]");
  EXPECT_EQ(check_dynamic_update("listeners", false), "Cannot update these configs dynamically: [listeners]");
  EXPECT_EQ(check_dynamic_update("log.segment.bytes", true), std::nullopt);
  EXPECT_EQ(check_dynamic_update("log.segment.bytes", false), std::nullopt);
  EXPECT_EQ(check_dynamic_update("unknown.thing", true), std::nullopt);
}

TEST(CheckDynamicUpdate, PerBrokerSetting_NeedsABroker) {
  EXPECT_EQ(check_dynamic_update("cordoned.log.dirs", true),
            "Cannot update these configs at default cluster level, broker id must be specified: "
            "[cordoned.log.dirs]");
  EXPECT_EQ(check_dynamic_update("cordoned.log.dirs", false), std::nullopt);
}

TEST(CheckDynamicUpdate, SettingReadAtTheStart_IsTakenWithAWarning) {
  for (const char* name : {"remote.log.reader.threads", "remote.log.manager.copier.thread.pool.size"}) {
    EXPECT_EQ(check_dynamic_update(name, true), std::nullopt);
    EXPECT_EQ(
        dynamic_update_warning(name, "20"),
        fmt::format(
            "brokers read {} only from their configuration file, at startup; set it there and restart the "
            "brokers",
            name));
  }
  EXPECT_NE(dynamic_update_warning("num.io.threads", "20"), std::nullopt);
  EXPECT_EQ(dynamic_update_warning("log.segment.bytes", "2000000"), std::nullopt);
}

TEST(CheckDynamicUpdate, KeystoreWithoutListener_IsRefused) {
  EXPECT_NE(check_dynamic_update("ssl.keystore.location", false), std::nullopt);
  EXPECT_EQ(check_dynamic_update("listener.name.a.ssl.keystore.location", false), std::nullopt);
}

TEST(CheckDynamicUpdate, TlsSettingThatOnlyAStartApplies_IsRefused) {
  EXPECT_NE(check_dynamic_update("ssl.client.auth", false), std::nullopt);
  EXPECT_NE(check_dynamic_update("listener.name.a.ssl.principal.mapping.rules", false), std::nullopt);
}

}  // namespace
}  // namespace tributary::config
