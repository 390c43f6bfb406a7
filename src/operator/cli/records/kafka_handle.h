// Wraps librdkafka for produce and consume: handles free themselves, and a wrong setting is an Error.
#pragma once
#include <librdkafka/rdkafka.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/session.h"
#include "records/kafka_security.h"
#include "tributary/base/result.h"

namespace tributary::cli {

template <auto Free>
struct FreeWith {
  template <typename T>
  void operator()(T* handle) const {
    Free(handle);
  }
};

// What librdkafka's callbacks get. It lives as long as the client.
struct KafkaContext {
  KafkaSecurity security;
  client::ClusterOptions cluster;
  // The addresses that the user gave. librdkafka gets them once all brokers that it knows are down.
  std::string fallback_addresses;
  std::shared_ptr<const sasl::Client> sasl;  // gives the tokens of OAUTHBEARER, on a thread of librdkafka
  // A broker has refused the login or a certificate. librdkafka would try again for ever.
  Status refusal;
  void* owner = nullptr;
};

// librdkafka 2.0 sometimes waits for one of its threads without end. This gives up after a few seconds, since
// the program ends soon.
struct DestroyClient {
  void operator()(rd_kafka_t* client) const;
  std::shared_ptr<KafkaContext> context;
};

struct KafkaConfig {
  std::unique_ptr<rd_kafka_conf_t, FreeWith<rd_kafka_conf_destroy>> conf;
  std::shared_ptr<KafkaContext> context;
};
using KafkaHandle = std::unique_ptr<rd_kafka_t, DestroyClient>;
using KafkaError = std::unique_ptr<rd_kafka_error_t, FreeWith<rd_kafka_error_destroy>>;
using KafkaQueue = std::unique_ptr<rd_kafka_queue_t, FreeWith<rd_kafka_queue_destroy>>;
using KafkaTopic = std::unique_ptr<rd_kafka_topic_t, FreeWith<rd_kafka_topic_destroy>>;
using KafkaMessage = std::unique_ptr<rd_kafka_message_t, FreeWith<rd_kafka_message_destroy>>;

// Sets the brokers, the login, the client id and `settings`. librdkafka logs to stderr only with --verbose.
Result<KafkaConfig> make_config(Session& session,
                                const std::vector<std::pair<std::string, std::string>>& settings);
Result<KafkaHandle> make_handle(rd_kafka_type_t type, KafkaConfig config);
// Polling the handle finds a refusal.
inline Status& refusal_of(KafkaHandle& handle) { return handle.get_deleter().context->refusal; }

// Returns whether the error means that the login lacks a right to write.
bool is_denial(rd_kafka_resp_err_t code);
// Returns Kafka's name of an error, or librdkafka's name if it is one of its own.
std::string_view name_of(rd_kafka_resp_err_t code);
// Returns "NAME: text".
std::string describe(rd_kafka_resp_err_t code);

}  // namespace tributary::cli
