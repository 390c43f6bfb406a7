#include "tributary/control/share_settings.h"

#include <gmock/gmock.h>

#include "core/control/plans/config_checks.h"
#include "test_cluster.h"

namespace tributary::control {
namespace {

class SettingsOfShareGroups : public ::testing::Test {
 protected:
  void store(ResourceType type, std::string_view resource, std::string_view name, std::string_view value) {
    ASSERT_TRUE(replay_.apply(md::ConfigRecord{.resource_type = static_cast<int8_t>(type),
                                               .resource_name = resource,
                                               .name = name,
                                               .value = value}));
  }
  bool accepts(const std::string& name, const std::string& value) {
    const ImagePtr image = replay_.image();
    return check_group_configs({{name, value}}, {name}, ConfigView(*image, values_, NodeId{1})).has_value();
  }
  ShareSettings settings() { return share_settings(*replay_.image(), values_, NodeId{1}, "g"); }
  std::string fault(std::string_view topic) {
    return dead_letter_fault(*replay_.image(), values_, NodeId{1}, topic);
  }

  Replay replay_;
  config::Values values_;
};

TEST_F(SettingsOfShareGroups, NoneSet_AreKafkasDefaults) {
  const ShareSettings found = settings();
  EXPECT_EQ(found.lock_ms, 30'000);
  EXPECT_EQ(found.delivery_limit, 5);
  EXPECT_EQ(found.most_locks, 2'000);
  EXPECT_EQ(found.reset, ShareSettings::Reset::kLatest);
  EXPECT_TRUE(found.may_renew);
  EXPECT_FALSE(found.reads_committed);
  EXPECT_TRUE(found.copies_records) << "unlike in Kafka";
  EXPECT_EQ(found.dead_letter_topic, "");
}

TEST_F(SettingsOfShareGroups, StoredAsTyped_CountWithinTheBrokersLimits) {
  store(ResourceType::kGroup, "g", "share.delivery.count.limit", "25");
  store(ResourceType::kGroup, "g", "share.auto.offset.reset", "by_duration:PT1M");
  store(ResourceType::kGroup, "g", "share.isolation.level", "read_committed");
  store(ResourceType::kGroup, "g", "share.renew.acknowledge.enable", "FALSE");
  store(ResourceType::kGroup, "g", "errors.deadletterqueue.topic.name", " dlq.jobs");
  const ShareSettings found = settings();
  EXPECT_EQ(found.delivery_limit, 10);
  EXPECT_EQ(found.reset, ShareSettings::Reset::kByDuration);
  EXPECT_EQ(found.reset_age_ms, 60'000);
  EXPECT_TRUE(found.reads_committed);
  EXPECT_FALSE(found.may_renew);
  EXPECT_EQ(found.dead_letter_topic, "dlq.jobs");
}

TEST_F(SettingsOfShareGroups, BadValues_AreRefused) {
  for (const auto value : {"latest", "earliest", "by_duration:P1D"})
    EXPECT_TRUE(accepts("share.auto.offset.reset", value)) << value;
  for (const auto value : {"none", "Latest", "by_duration", "by_duration:1h", "by_duration:-PT1H"})
    EXPECT_FALSE(accepts("share.auto.offset.reset", value)) << value;
  EXPECT_TRUE(accepts("share.record.lock.duration.ms", "15000"));
  EXPECT_FALSE(accepts("share.record.lock.duration.ms", "14999"));
  EXPECT_FALSE(accepts("share.isolation.level", "committed"));
  EXPECT_FALSE(accepts("share.renew.acknowledge.enable", "yes"));
  EXPECT_FALSE(accepts("errors.deadletterqueue.topic.name", "__mine"));
}

TEST_F(SettingsOfShareGroups, TopicForDeadLetters_NeedsThePrefixAndItsConsent) {
  EXPECT_THAT(fault("dlq.a b"), testing::HasSubstr("cannot be the name"));
  EXPECT_THAT(fault("jobs"), testing::HasSubstr("does not start with \"dlq.\""));
  EXPECT_THAT(fault("dlq.jobs"), testing::HasSubstr("does not exist"));
  store(ResourceType::kBroker, "", "errors.deadletterqueue.auto.create.topics.enable", "true");
  store(ResourceType::kBroker, "", "errors.deadletterqueue.topic.name.prefix", "");
  EXPECT_EQ(fault("jobs"), "");
  ASSERT_TRUE(replay_.apply(broker_record(1)));
  ASSERT_TRUE(replay_.apply(topic_record("jobs", test_id(1))));
  ASSERT_TRUE(replay_.apply(partition(test_id(1), 0, {1})));
  EXPECT_THAT(fault("jobs"), testing::HasSubstr("does not accept dead-letter records"));
  store(ResourceType::kTopic, "jobs", "errors.deadletterqueue.group.enable", "true");
  EXPECT_EQ(fault("jobs"), "");
}

}  // namespace
}  // namespace tributary::control
