#include "records/kafka_handle.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <future>
#include <thread>
#include <utility>

#include "tributary/base/streams.h"
#include "tributary/client/kafka_error.h"

namespace tributary::cli {
namespace {

// librdkafka asks for a token again after most of this time. sasl::Client renews it before it expires.
constexpr std::chrono::seconds kTokenLoan{20};
constexpr int kFirstWithPlainNonce = 0x020601ff;
constexpr std::chrono::seconds kLoginCheck{2};

bool cannot_use_scram(const KafkaContext& context, const std::vector<client::Feature>& features) {
  return context.sasl != nullptr && context.sasl->mechanism().starts_with("SCRAM") &&
         rd_kafka_version() < kFirstWithPlainNonce &&
         std::ranges::count(features, "tributary.version", &client::Feature::name) == 0;
}

// librdkafka has the same codes for a refusal and for a connection that breaks during a handshake. So this
// logs in at each broker with our own client, which tells them apart.
Status check_login(const KafkaContext& context, int error, std::string_view reason) {
  client::Cluster cluster =
      client::Cluster(context.cluster).until(std::chrono::steady_clock::now() + kLoginCheck);
  const auto metadata = cluster.metadata(std::vector<std::string>{});
  if (!metadata) return metadata.error().code == Errc::kDenied ? tl::unexpected(metadata.error()) : Status{};
  for (const auto& broker : metadata->brokers) {
    const auto features = cluster.features(broker.id);
    if (!features && features.error().code == Errc::kDenied) return tl::unexpected(features.error());
    if (features && error == RD_KAFKA_RESP_ERR__AUTHENTICATION && cannot_use_scram(context, *features))
      return fail(
          Errc::kDenied,
          fmt::format(
              "{}; note that Apache Kafka 4 rejects SCRAM from librdkafka before 2.6.1, and this is {}",
              reason, rd_kafka_version_str()));
  }
  return {};
}

// librdkafka retries without telling the user, so this does.
void on_client_error(rd_kafka_t* client, int error, const char* reason, void* opaque) {
  KafkaContext& context = *static_cast<KafkaContext*>(opaque);
  if (!context.refusal) return;
  if (error == RD_KAFKA_RESP_ERR__AUTHENTICATION || error == RD_KAFKA_RESP_ERR__SSL) {
    context.refusal = check_login(context, error, reason);
    if (context.refusal) print_error(fmt::format("tributary: {}; trying to reconnect\n", reason));
  } else if (const auto fatal = rd_kafka_fatal_error(client, nullptr, 0); is_denial(fatal)) {
    context.refusal = fail(Errc::kDenied, describe(fatal));
  } else if (error == RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN) {
    rd_kafka_brokers_add(client, std::exchange(context.fallback_addresses, {}).c_str());
    print_error(fmt::format("tributary: {}; trying to reconnect\n", reason));
  }
}

Status lend_token(rd_kafka_t* client, const sasl::Client& sasl) {
  TRIBUTARY_ASSIGN(const auto exchange, sasl.begin("", true));
  TRIBUTARY_ASSIGN(const auto message, exchange->step({}));
  const BearerToken token = to_bearer_token(as_text(message.value_or(std::vector<uint8_t>())));
  std::vector<const char*> extensions(token.extensions.size());
  std::ranges::transform(token.extensions, extensions.begin(), [](const auto& text) { return text.c_str(); });
  const auto end = std::chrono::duration_cast<std::chrono::milliseconds>(
      (std::chrono::system_clock::now() + kTokenLoan).time_since_epoch());
  char reason[512] = "";
  if (rd_kafka_oauthbearer_set_token(client, token.value.c_str(), end.count(), "tributary-cli",
                                     extensions.data(), extensions.size(), reason,
                                     sizeof reason) != RD_KAFKA_RESP_ERR_NO_ERROR)
    return fail(Errc::kInvalidArgument, reason);
  return {};
}

void on_token_needed(rd_kafka_t* client, const char*, void* opaque) {
  if (const Status lent = lend_token(client, *static_cast<const KafkaContext*>(opaque)->sasl); !lent)
    rd_kafka_oauthbearer_set_token_failure(client, lent.error().message.c_str());
}

// librdkafka would choose among the addresses at random, and wait long at one that does not work. So it gets
// the one that has answered, and the brokers that run.
Result<std::vector<client::Address>> working_addresses(client::Cluster& cluster) {
  TRIBUTARY_ASSIGN(const auto metadata, cluster.metadata(std::vector<std::string>{}));
  std::vector addresses{cluster.until(cluster.deadline()).bootstrap().front()};
  if (cluster.bootstrap().size() == 1) return addresses;
  for (const auto& broker : metadata.brokers) {
    if (broker.address.to_string() != addresses.front().to_string()) addresses.push_back(broker.address);
  }
  return addresses;
}

// The other exit handlers would free OpenSSL while threads of librdkafka still use it.
void end_at_once(int status, void*) {
  std::fflush(nullptr);
  std::_Exit(status);
}

bool needs_tokens(const KafkaContext& context) {
  return context.sasl != nullptr && context.sasl->mechanism() == "OAUTHBEARER";
}

}  // namespace

Result<KafkaConfig> make_config(Session& session,
                                const std::vector<std::pair<std::string, std::string>>& settings) {
  KafkaConfig config{{rd_kafka_conf_new(), {}}, std::make_shared<KafkaContext>()};
  rd_kafka_conf_t* conf = config.conf.get();
  KafkaContext& context = *config.context;
  TRIBUTARY_ASSIGN(context.security, to_kafka_security(session.login.settings));
  context.cluster = session.cluster().options();
  TRIBUTARY_ASSIGN(const auto working, working_addresses(session.cluster()));
  context.fallback_addresses = join(context.cluster.bootstrap);
  context.cluster.bootstrap.insert(context.cluster.bootstrap.begin(), working.begin(), working.end());
  context.sasl = session.login.to_brokers.sasl;
  rd_kafka_conf_set_opaque(conf, &context);
  if (!session.options.verbose)
    rd_kafka_conf_set_log_cb(conf, [](const rd_kafka_t*, int, const char*, const char*) {});
  rd_kafka_conf_set_error_cb(conf, on_client_error);
  if (needs_tokens(context)) {
    rd_kafka_conf_set_oauthbearer_token_refresh_cb(conf, on_token_needed);
    rd_kafka_conf_enable_sasl_queue(conf, 1);
  }
  std::vector<std::pair<std::string, std::string>> all = {{"bootstrap.servers", join(working)},
                                                          {"client.id", "tributary-cli"},
                                                          {"reconnect.backoff.max.ms", "1000"}};
  // librdkafka triples its buffer for a zstd batch up to this size. A larger one would hide a TLS alert.
  all.emplace_back("receive.message.max.bytes", "340000000");
  all.insert(all.end(), context.security.settings.begin(), context.security.settings.end());
  all.insert(all.end(), settings.begin(), settings.end());
  char reason[512] = "";
  for (const auto& [name, value] : all) {
    if (rd_kafka_conf_set(conf, name.c_str(), value.c_str(), reason, sizeof reason) != RD_KAFKA_CONF_OK)
      return fail(Errc::kInvalidArgument, reason);
  }
  return config;
}

void DestroyClient::operator()(rd_kafka_t* client) const {
  constexpr std::chrono::seconds kDestroyTimeout{5};
  std::promise<void> destroyed;
  const auto done = destroyed.get_future();
  std::thread([client, kept = context, destroyed = std::move(destroyed)]() mutable {
    // A member has left its group by now, if it could.
    rd_kafka_destroy_flags(client, RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE);
    destroyed.set_value();
  }).detach();
  if (done.wait_for(kDestroyTimeout) == std::future_status::timeout) on_exit(end_at_once, nullptr);
}

Result<KafkaHandle> make_handle(rd_kafka_type_t type, KafkaConfig config) {
  char reason[512] = "";
  KafkaHandle handle(rd_kafka_new(type, config.conf.get(), reason, sizeof reason), {config.context});
  if (!handle) return fail(Errc::kInvalidArgument, reason);
  [[maybe_unused]] const auto* owned_by_handle = config.conf.release();
  if (!needs_tokens(*config.context)) return handle;
  const KafkaError error(rd_kafka_sasl_background_callbacks_enable(handle.get()));
  if (error) return fail(Errc::kInvalidArgument, rd_kafka_error_string(error.get()));
  return handle;
}

bool is_denial(rd_kafka_resp_err_t code) {
  return code == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED ||
         code == RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED;
}

std::string_view name_of(rd_kafka_resp_err_t code) {
  return code > RD_KAFKA_RESP_ERR_UNKNOWN ? wire::error_name(static_cast<wire::ErrorCode>(code))
                                          : rd_kafka_err2name(code);
}

std::string describe(rd_kafka_resp_err_t code) {
  if (code > RD_KAFKA_RESP_ERR_UNKNOWN) return client::describe(static_cast<wire::ErrorCode>(code), {});
  std::string_view text = rd_kafka_err2str(code);
  constexpr std::string_view kPrefix = "Local: ";
  if (text.starts_with(kPrefix)) text.remove_prefix(kPrefix.size());
  return fmt::format("{}: {}", name_of(code), text);
}

}  // namespace tributary::cli
