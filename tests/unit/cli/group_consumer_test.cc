// The member of a group, against the mock cluster of librdkafka, which can fail single requests.
#include <gtest/gtest.h>
#include <librdkafka/rdkafka.h>
#include <librdkafka/rdkafka_mock.h>

#include "records/consumer.h"

namespace tributary::cli {
namespace {

using wire::ApiKey;

KafkaConfig config_with(const std::vector<std::pair<const char*, const char*>>& settings) {
  KafkaConfig config{{rd_kafka_conf_new(), {}}, std::make_shared<KafkaContext>()};
  rd_kafka_conf_set_opaque(config.conf.get(), config.context.get());
  for (const auto& [name, value] : settings)
    EXPECT_EQ(rd_kafka_conf_set(config.conf.get(), name, value, nullptr, 0), RD_KAFKA_CONF_OK) << name;
  return config;
}

// Returns the first event of a member whose first request of that API fails. The topic is empty.
rd_kafka_resp_err_t first_event_after(ApiKey api, rd_kafka_resp_err_t error) {
  const auto owner =
      make_handle(RD_KAFKA_PRODUCER, config_with({{"test.mock.num.brokers", "1"}, {"log_level", "0"}}));
  rd_kafka_mock_cluster_t* cluster = rd_kafka_handle_mock_cluster(owner->get());
  rd_kafka_mock_topic_create(cluster, "orders", 1, 1);
  rd_kafka_mock_push_request_errors(cluster, static_cast<int16_t>(api), 1, error);
  const auto wakeup = Wakeup::create();
  const auto consumer =
      open_group(config_with({{"bootstrap.servers", rd_kafka_mock_cluster_bootstraps(cluster)},
                              {"group.id", "billing"},
                              {"session.timeout.ms", "3000"},
                              {"heartbeat.interval.ms", "500"},
                              {"enable.partition.eof", "true"},
                              {"log_level", "0"}}),
                 **wakeup, {"orders"});
  for (int waits = 0; waits < 120; ++waits) {
    if (const KafkaMessage event = (*consumer)->poll()) return event->err;
    (*wakeup)->wait(std::chrono::seconds(1));
  }
  return RD_KAFKA_RESP_ERR__TIMED_OUT;
}

TEST(GroupConsumer, CoordinatorMovesWhileItJoins_ReadsAfterwards) {
  EXPECT_EQ(first_event_after(ApiKey::kOffsetFetch, RD_KAFKA_RESP_ERR_NOT_COORDINATOR),
            RD_KAFKA_RESP_ERR__PARTITION_EOF);
}

TEST(GroupConsumer, Denial_IsReturned) {
  EXPECT_EQ(first_event_after(ApiKey::kJoinGroup, RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED),
            RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED);
}

}  // namespace
}  // namespace tributary::cli
