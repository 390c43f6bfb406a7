#include "world/kafka.h"

#include <charconv>

#include "tributary/base/assert.h"

namespace tributary::sim::daemon {

Handle open_handle(rd_kafka_type_t type, const Cluster& cluster, const Settings& settings,
                   const std::function<void(rd_kafka_conf_t*)>& configure) {
  Settings all = settings;
  all.merge(cluster.client_settings());
  all.insert({{"client.id", os::current_process().name},
              {"socket.keepalive.enable", "true"},
              {"reconnect.backoff.max.ms", "2000"},
              {"topic.metadata.refresh.interval.ms", "30000"}});
  rd_kafka_conf_t* conf = rd_kafka_conf_new();
  std::array<char, 512> error{};
  for (const auto& [key, value] : all) {
    const auto set = rd_kafka_conf_set(conf, key.c_str(), value.c_str(), error.data(), error.size());
    TRIBUTARY_ASSERT(set == RD_KAFKA_CONF_OK, "{}", error.data());
  }
  rd_kafka_conf_set_log_cb(
      conf, [](const rd_kafka_t*, int, const char* kind, const char* text) { say("{} {}", kind, text); });
  rd_kafka_conf_set_error_cb(conf, [](rd_kafka_t*, int, const char*, void*) {});
  if (configure) configure(conf);
  Handle handle(rd_kafka_new(type, conf, error.data(), error.size()));
  TRIBUTARY_ASSERT(handle, "{}", error.data());
  return handle;
}

Partition partition_of(const rd_kafka_message_t& message) {
  return {rd_kafka_topic_name(message.rkt), message.partition};
}

uint64_t id_in(ByteView header) {
  uint64_t id = UINT64_MAX;
  std::from_chars(as_text(header).begin(), as_text(header).end(), id);
  return id;
}

Seen seen_in(const rd_kafka_message_t& message) {
  Seen seen{message.offset, UINT64_MAX, {}, {}, rd_kafka_message_timestamp(&message, nullptr)};
  if (message.key != nullptr) seen.key.assign(static_cast<const char*>(message.key), message.key_len);
  if (message.payload != nullptr) seen.value.emplace(static_cast<const char*>(message.payload), message.len);
  rd_kafka_headers_t* headers = nullptr;
  const void* id = nullptr;
  size_t size = 0;
  if (rd_kafka_message_headers(&message, &headers) == 0 &&
      rd_kafka_header_get_last(headers, "id", &id, &size) == 0)
    seen.id = id_in({static_cast<const uint8_t*>(id), size});
  return seen;
}

Reader::Reader(const Cluster& cluster, const std::string& offset_reset)
    : handle_(open_handle(
          RD_KAFKA_CONSUMER, cluster,
          {{"enable.partition.eof", "true"}, {"auto.offset.reset", offset_reset}, {"check.crcs", "true"}})),
      queue_(rd_kafka_queue_new(handle_.get())) {}

Reader::~Reader() {
  while (!reading_.empty()) end(Partition(*reading_.begin()));
}

void Reader::begin(const Partition& partition, Offset offset) {
  auto& topic = topics_[partition.first];
  if (!topic) topic.reset(rd_kafka_topic_new(handle_.get(), partition.first.c_str(), nullptr));
  rd_kafka_consume_start_queue(topic.get(), partition.second, offset, queue_.get());
  reading_.insert(partition);
}

void Reader::end(const Partition& partition) {
  rd_kafka_consume_stop(topics_.at(partition.first).get(), partition.second);
  reading_.erase(partition);
}

Message Reader::poll(Nanos timeout) {
  return Message(rd_kafka_consume_queue(queue_.get(), static_cast<int>(timeout / kMillisecond)));
}

Handle write_in_transaction(const Cluster& cluster, const std::string& topic) {
  Handle producer = open_handle(RD_KAFKA_PRODUCER, cluster,
                                {{"transactional.id", "odd"}, {"transaction.timeout.ms", "900000"}});
  if (const KafkaError failed(rd_kafka_init_transactions(producer.get(), 60'000)); failed)
    found("stalled", "{}", rd_kafka_error_string(failed.get()));
  const KafkaError begun(rd_kafka_begin_transaction(producer.get()));
  const std::array<rd_kafka_vu_t, 2> fields = {
      {{RD_KAFKA_VTYPE_TOPIC, {.cstr = topic.c_str()}}, {RD_KAFKA_VTYPE_PARTITION, {.i32 = 0}}}};
  const KafkaError sent(rd_kafka_produceva(producer.get(), fields.data(), fields.size()));
  rd_kafka_flush(producer.get(), 10'000);
  return producer;
}

namespace {

Status read_to_the_ends(const Cluster& cluster, Contents& contents) {
  Reader& reader = *new Reader(cluster);  // the end of the process closes it, which is quicker
  std::set<Partition> left;
  for (const auto& [topic, partitions] : contents) {
    for (int32_t index = 0; index < std::ssize(partitions); ++index)
      reader.begin(*left.emplace(topic, index).first);
  }
  // Each record gives it more time: a thread that never has to wait passes for one that spins, and is slowed
  // down.
  for (Nanos end = os::after(30 * kSecond); !left.empty() && os::now() < end;) {
    const Message message = reader.poll(kSecond);
    if (!message || message->rkt == nullptr || !left.contains(partition_of(*message))) continue;
    const auto [topic, index] = partition_of(*message);
    if (message->err == RD_KAFKA_RESP_ERR__PARTITION_EOF) left.erase({topic, index});
    if (message->err == RD_KAFKA_RESP_ERR__BAD_MSG)
      found("changed", "a consumer gets a damaged batch from {}-{}", topic, index);
    if (message->err != RD_KAFKA_RESP_ERR_NO_ERROR) continue;
    contents[topic][static_cast<size_t>(index)].push_back(seen_in(*message));
    end += 5 * kMillisecond;
  }
  if (!left.empty()) return fail(Errc::kIo, fmt::format("a consumer does not come to the end of {}", left));
  return {};
}

}  // namespace

Result<Contents> read_topics(const Cluster& cluster, const Words& topics) {
  TRIBUTARY_ASSIGN(const client::Metadata metadata, cluster.metadata());
  Contents contents;
  for (const std::string& name : topics) {
    const client::TopicInfo* topic = metadata.find(name);
    if (topic == nullptr) return fail(Errc::kNotFound, fmt::format("{} has no topic {}", cluster.name, name));
    contents[name].resize(topic->partitions.size());
  }
  Status read;
  os::wait_for_end(os::start_process(os::current_process().machine, "reader", [&] {
    read = read_to_the_ends(cluster, contents);
    return 0;
  }));
  TRIBUTARY_TRY(read);
  return contents;
}

}  // namespace tributary::sim::daemon
