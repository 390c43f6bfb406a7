// failover --bootstrap HOST:PORT,... --topic NAME [--interval-us U] [--label TEXT] [--set NAME=VALUE]...:
// writes to every partition with acks=all, one record after another, until standard input ends. Then prints
// how many records were acknowledged, how many failed, and the longest time that any partition took none, in
// milliseconds. For each line of input it does so as soon as every partition has taken another record, and
// measures anew from there. The value of a record is the label and its number.
#include <librdkafka/rdkafka.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

namespace {

using Clock = std::chrono::steady_clock;

constexpr int kGaveUp = 3;  // the exit code after a fatal error of the idempotent producer

struct Partition {
  Clock::time_point last = Clock::now();
  Clock::duration longest{};
  bool awaited = false;  // before the next report
};

struct Counts {
  std::vector<Partition> partitions;
  long acknowledged = 0;
  long failed = 0;

  void fail(rd_kafka_resp_err_t error) {
    if (failed++ == 0)
      std::fprintf(stderr, "failover: the first record that fails: %s\n", rd_kafka_err2str(error));
  }

  void report_when_all_write() {
    for (Partition& partition : partitions) partition.awaited = true;
  }

  void report() {
    Clock::duration longest{};
    for (Partition& partition : partitions) longest = std::max(longest, std::exchange(partition.longest, {}));
    std::printf("%ld %ld %.1f\n", acknowledged, failed,
                std::chrono::duration<double, std::milli>(longest).count());
    std::fflush(stdout);
  }
};

void on_delivery(rd_kafka_t*, const rd_kafka_message_t* message, void* opaque) {
  Counts& counts = *static_cast<Counts*>(opaque);
  if (message->err != RD_KAFKA_RESP_ERR_NO_ERROR) {
    counts.fail(message->err);
    return;
  }
  ++counts.acknowledged;
  Partition& partition = counts.partitions.at(static_cast<size_t>(message->partition));
  const auto now = Clock::now();
  partition.longest = std::max(partition.longest, now - partition.last);
  partition.last = now;
  if (!std::exchange(partition.awaited, false)) return;
  if (std::ranges::none_of(counts.partitions, &Partition::awaited)) counts.report();
}

void set(rd_kafka_conf_t* conf, const char* name, const char* value) {
  char error[256];
  if (rd_kafka_conf_set(conf, name, value, error, sizeof error) != RD_KAFKA_CONF_OK)
    throw std::runtime_error(error);
}

size_t count_partitions(rd_kafka_t* client, rd_kafka_topic_t* handle) {
  const struct rd_kafka_metadata* metadata = nullptr;
  const auto error = rd_kafka_metadata(client, 0, handle, &metadata, 10'000);
  if (error != RD_KAFKA_RESP_ERR_NO_ERROR) throw std::runtime_error(rd_kafka_err2str(error));
  const auto count = static_cast<size_t>(metadata->topics[0].partition_cnt);
  rd_kafka_metadata_destroy(metadata);
  return count;
}

// False at its end.
bool take_input(Counts& counts) {
  pollfd input{STDIN_FILENO, POLLIN, 0};
  char byte = 0;
  if (poll(&input, 1, 0) <= 0) return true;
  if (read(STDIN_FILENO, &byte, 1) <= 0) return false;
  counts.report_when_all_write();
  return true;
}

int run(const std::string& bootstrap, const std::string& topic, const std::string& label, int interval_us,
        const std::vector<std::string>& settings) {
  Counts counts;
  rd_kafka_conf_t* conf = rd_kafka_conf_new();
  set(conf, "bootstrap.servers", bootstrap.c_str());
  set(conf, "enable.idempotence", "true");
  set(conf, "linger.ms", "0");
  set(conf, "retry.backoff.ms", "10");
  set(conf, "reconnect.backoff.ms", "10");
  set(conf, "topic.metadata.refresh.fast.interval.ms", "10");
  set(conf, "message.timeout.ms", "60000");
  set(conf, "log_level", "0");
  for (const std::string& setting : settings) {
    const size_t equals = setting.find('=');
    set(conf, setting.substr(0, equals).c_str(), setting.substr(equals + 1).c_str());
  }
  rd_kafka_conf_set_dr_msg_cb(conf, on_delivery);
  rd_kafka_conf_set_opaque(conf, &counts);
  char error[256];
  rd_kafka_t* client = rd_kafka_new(RD_KAFKA_PRODUCER, conf, error, sizeof error);
  if (client == nullptr) throw std::runtime_error(error);
  rd_kafka_topic_t* topic_handle = rd_kafka_topic_new(client, topic.c_str(), nullptr);
  counts.partitions.resize(count_partitions(client, topic_handle));
  auto next = Clock::now();
  char why[512];
  const auto has_given_up = [&] {
    return rd_kafka_fatal_error(client, why, sizeof why) != RD_KAFKA_RESP_ERR_NO_ERROR;
  };
  for (long i = 0; take_input(counts) && !has_given_up(); ++i) {
    const auto partition = static_cast<int32_t>(i % static_cast<long>(counts.partitions.size()));
    std::string value = label + std::to_string(i);
    if (rd_kafka_produce(topic_handle, partition, RD_KAFKA_MSG_F_COPY, value.data(), value.size(), nullptr, 0,
                         nullptr) != 0)
      counts.fail(rd_kafka_last_error());
    rd_kafka_poll(client, 0);
    next += std::chrono::microseconds(interval_us);
    while (Clock::now() < next) rd_kafka_poll(client, 1);
  }
  rd_kafka_flush(client, 60'000);
  const bool gave_up = has_given_up();
  if (gave_up) std::fprintf(stderr, "failover: the producer gave up: %s\n", why);
  rd_kafka_topic_destroy(topic_handle);
  rd_kafka_destroy(client);
  counts.report();
  return gave_up ? kGaveUp : 0;
}

}  // namespace

int main(int argc, char** argv) {
  std::string bootstrap = "127.0.0.1:9092", topic = "failover", label;
  int interval_us = 1000;
  std::vector<std::string> settings;
  for (int i = 1; i + 1 < argc; i += 2) {
    if (std::strcmp(argv[i], "--bootstrap") == 0) bootstrap = argv[i + 1];
    if (std::strcmp(argv[i], "--topic") == 0) topic = argv[i + 1];
    if (std::strcmp(argv[i], "--label") == 0) label = argv[i + 1];
    if (std::strcmp(argv[i], "--interval-us") == 0) interval_us = std::atoi(argv[i + 1]);
    if (std::strcmp(argv[i], "--set") == 0) settings.emplace_back(argv[i + 1]);
  }
  try {
    return run(bootstrap, topic, label, interval_us, settings);
  } catch (const std::exception& error) {
    std::fprintf(stderr, "failover: %s\n", error.what());
    return 1;
  }
}
