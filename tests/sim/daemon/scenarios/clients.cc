#include "scenarios/clients.h"

#include <poll.h>
#include <unistd.h>

#include "tributary/wire/messages/api_versions.h"
#include "tributary/wire/messages/fetch.h"
#include "tributary/wire/messages/list_offsets.h"
#include "tributary/wire/messages/produce.h"

namespace tributary::sim::daemon {
namespace {

constexpr int kPatienceMs = kPatience / kMillisecond;
constexpr int16_t kProduceVersion = 11;

void expect_done(rd_kafka_error_t* error) {
  if (const KafkaError failed(error); failed) unmet(rd_kafka_error_string(error));
}

// As a process, whose end closes the clients.
void run_application(const std::function<void()>& work) {
  os::Process& process = os::start_process(os::current_process().machine, "consumer", [&] {
    work();
    return 0;
  });
  EXPECT(os::wait_for_end(process, os::after(40 * kSecond)));
}

std::string frame_of(wire::ApiKey key, int16_t version, bool is_flexible, ByteView body) {
  wire::Writer frame;
  frame.write_int32(static_cast<int32_t>(body.size()) + (is_flexible ? 11 : 10));
  frame.write_int16(static_cast<int16_t>(key));
  frame.write_int16(version);
  frame.write_int32(1);
  frame.write_int16(-1);
  if (is_flexible) frame.write_int8(0);
  frame.write_raw(body);
  return std::string(as_text(frame.buffer()));
}

std::string frame_of(const Write& write) {
  wire::BatchBuilder builder(
      {.producer_id = write.producer, .producer_epoch = write.epoch, .base_sequence = write.sequence});
  builder.append(write.timestamp, std::nullopt, as_bytes(std::to_string(write.value)));
  const std::vector<uint8_t> batch = builder.build();
  wire::ProduceRequest request;
  request.acks = -1;
  request.timeout_ms = 30'000;
  for (const auto& [topic, index] : write.partitions) {
    request.topic_data.emplace_back().name = topic;
    request.topic_data.back().partition_data.emplace_back().index = index;
    request.topic_data.back().partition_data[0].records = ByteView(batch);
  }
  wire::Writer body;
  request.encode(body, kProduceVersion);
  return frame_of(wire::ProduceRequest::kKey, kProduceVersion, true, body.buffer());
}

}  // namespace

Handle open_client(rd_kafka_type_t type, const Site& site, int via, Settings settings,
                   const std::function<void(rd_kafka_conf_t*)>& configure) {
  settings.insert({{"bootstrap.servers", site.address(via)},
                   {"socket.keepalive.enable", "false"},
                   {"reconnect.backoff.max.ms", "10000"},
                   {"topic.metadata.refresh.interval.ms", "300000"}});
  return open_handle(type, site.cluster, settings, configure);
}

void send_record(const Handle& producer, const Partition& partition, std::string_view key,
                 std::string_view value, TimestampMs timestamp) {
  const std::array<rd_kafka_vu_t, 6> fields = {
      {{RD_KAFKA_VTYPE_TOPIC, {.cstr = partition.first.c_str()}},
       {RD_KAFKA_VTYPE_PARTITION, {.i32 = partition.second}},
       {RD_KAFKA_VTYPE_MSGFLAGS, {.i = RD_KAFKA_MSG_F_COPY}},
       {RD_KAFKA_VTYPE_KEY, {.mem = {const_cast<char*>(key.data()), key.size()}}},
       {RD_KAFKA_VTYPE_VALUE, {.mem = {const_cast<char*>(value.data()), value.size()}}},
       {RD_KAFKA_VTYPE_TIMESTAMP, {.i64 = timestamp}}}};
  expect_done(rd_kafka_produceva(producer.get(), fields.data(), fields.size()));
}

Words Consumer::read_from(Offset offset) const {
  Words values;
  run_application([&] {
    const Settings settings = {{"enable.partition.eof", "true"}, {"auto.offset.reset", offset_reset}};
    rd_kafka_t* handle = open_client(RD_KAFKA_CONSUMER, site, via, settings).release();
    rd_kafka_topic_t* topic = rd_kafka_topic_new(handle, partition.first.c_str(), nullptr);
    rd_kafka_consume_start(topic, partition.second, offset);
    for (;;) {
      const Message message(rd_kafka_consume(topic, partition.second, kPatienceMs));
      if (!message) continue;
      if (message->err == RD_KAFKA_RESP_ERR__PARTITION_EOF) return;
      if (message->err != 0) return values.push_back(rd_kafka_message_errstr(message.get()));
      values.push_back(seen_in(*message).value.value());
    }
  });
  return values;
}

std::optional<Offset> Consumer::offset_at(TimestampMs time, Nanos timeout) const {
  std::optional<Offset> offset;
  run_application([&] {
    rd_kafka_t* handle = open_client(RD_KAFKA_CONSUMER, site, via).release();
    const PartitionList asked(rd_kafka_topic_partition_list_new(1));
    auto* one = rd_kafka_topic_partition_list_add(asked.get(), partition.first.c_str(), partition.second);
    one->offset = time;
    if (rd_kafka_offsets_for_times(handle, asked.get(), static_cast<int>(timeout / kMillisecond)) == 0 &&
        one->err == 0)
      offset = one->offset;
  });
  return offset;
}

Teller::Teller(const Site& site, const std::string& name, int via)
    : handle_(open_client(RD_KAFKA_PRODUCER, site, via,
                          {{"transactional.id", name},
                           {"transaction.timeout.ms", "600000"},
                           {"socket.timeout.ms", "10000"}})) {
  expect_done(rd_kafka_init_transactions(handle_.get(), kPatienceMs));
}

void Teller::begin() {
  if (!std::exchange(is_open_, true)) expect_done(rd_kafka_begin_transaction(handle_.get()));
}

Teller& Teller::send(const std::string& topic, int number, std::string_view key, int hours_ago) {
  begin();
  send_record(handle_, {topic, 0}, key, fmt::format("<value-{}>", number),
              wall_ms() - hours_ago * (kHour / kMillisecond));
  EXPECT(rd_kafka_flush(handle_.get(), kPatienceMs) == 0);
  return *this;
}

Teller& Teller::send_in_vain(const std::string& topic, int number) {
  begin();
  send_record(handle_, {topic, 0}, "key", fmt::format("<value-{}>", number));
  EXPECT(rd_kafka_flush(handle_.get(), 2'000) == RD_KAFKA_RESP_ERR__TIMED_OUT);
  return *this;
}

Teller& Teller::send_offset(const std::string& group, const std::string& topic, Offset offset) {
  begin();
  const PartitionList offsets(rd_kafka_topic_partition_list_new(1));
  rd_kafka_topic_partition_list_add(offsets.get(), topic.c_str(), 0)->offset = offset;
  const std::unique_ptr<rd_kafka_consumer_group_metadata_t, Destroy<rd_kafka_consumer_group_metadata_destroy>>
      member(rd_kafka_consumer_group_metadata_new(group.c_str()));
  expect_done(rd_kafka_send_offsets_to_transaction(handle_.get(), offsets.get(), member.get(), kPatienceMs));
  return *this;
}

void Teller::commit() {
  is_open_ = false;
  expect_done(rd_kafka_commit_transaction(handle_.get(), kPatienceMs));
}

void Teller::abort() {
  is_open_ = false;
  expect_done(rd_kafka_abort_transaction(handle_.get(), kPatienceMs));
}

Line::Line(const Site& site, int node, uint16_t port)
    : socket_(client::connect_to({site[node].name(), port},
                                 client::Deadline::clock::now() + std::chrono::minutes(1))
                  .value()) {}

void Line::send(std::string_view bytes) {
  for (ssize_t count = 0; !bytes.empty(); bytes.remove_prefix(static_cast<size_t>(count))) {
    pollfd ready{socket_.get(), POLLOUT, 0};
    EXPECT(poll(&ready, 1, kPatienceMs) == 1 &&
           (count = write(socket_.get(), bytes.data(), bytes.size())) > 0);
  }
}

std::string Line::receive(size_t size) {
  std::string bytes;
  for (std::array<char, 4096> part{}; bytes.size() < size;) {
    pollfd ready{socket_.get(), POLLIN, 0};
    EXPECT(poll(&ready, 1, kPatienceMs) == 1);
    const ssize_t count = read(socket_.get(), part.data(), std::min(part.size(), size - bytes.size()));
    if (count <= 0) break;
    bytes.append(part.data(), static_cast<size_t>(count));
  }
  return bytes;
}

// What follows the correlation id. Empty: the line is closed.
std::string Line::receive_response() {
  size_t size = 0;
  for (const char byte : receive(4)) size = size << 8 | static_cast<uint8_t>(byte);
  return size == 0 ? "" : receive(size).substr(4);
}

// In a version without tagged fields.
template <typename Response, typename Request>
Response Line::ask(const Request& request, int16_t version) {
  wire::Writer body;
  request.encode(body, version);
  send(frame_of(Request::kKey, version, false, body.buffer()));
  received_ = receive_response();
  wire::Reader in(as_bytes(received_));
  Response response;
  EXPECT(response.decode(in, version));
  return response;
}

void Line::greet() { ask<wire::ApiVersionsResponse>(wire::ApiVersionsRequest(), 0); }

ErrorCode Line::fetch(std::string_view topic, Offset offset) {
  wire::FetchRequest request;
  request.max_wait_ms = 10'000;
  request.min_bytes = 1;
  request.topics.emplace_back().topic = topic;
  request.topics[0].partitions.emplace_back().fetch_offset = offset;
  request.max_bytes = request.topics[0].partitions[0].partition_max_bytes = 1 << 20;
  return ask<wire::FetchResponse>(request, 4).responses.at(0).partitions.at(0).error_code;
}

Words Line::read_naively(std::string_view topic, int32_t max_bytes) {
  wire::FetchRequest request;
  request.topics.emplace_back().topic = topic;
  auto& asked = request.topics[0].partitions.emplace_back();
  request.max_bytes = asked.partition_max_bytes = max_bytes;
  Words values;
  for (std::vector<uint8_t> inflated;;) {
    const auto answer = ask<wire::FetchResponse>(request, 10).responses.at(0).partitions.at(0);
    if (asked.fetch_offset == answer.high_watermark) return values;
    EXPECT(answer.error_code == ErrorCode::kNone && !answer.records->empty());
    for (ByteView rest = *answer.records; !rest.empty();) {
      const auto batch = wire::BatchView::parse(rest);
      EXPECT(batch && batch->crc_matches());
      wire::RecordIterator records(*wire::plain_records(*batch, inflated, SIZE_MAX), batch->record_count());
      while (const auto record = records.next()) values.emplace_back(as_text(*record->value));
      asked.fetch_offset = batch->next_offset();
      rest = rest.subspan(batch->size());
    }
  }
}

Offset Line::look_up(std::string_view topic, TimestampMs time) {
  wire::ListOffsetsRequest request;
  request.replica_id = -1;
  request.topics.emplace_back().name = topic;
  request.topics[0].partitions.emplace_back().timestamp = time;
  const auto answer = ask<wire::ListOffsetsResponse>(request, 1).topics.at(0).partitions.at(0);
  EXPECT(answer.error_code == ErrorCode::kNone);
  return answer.offset;
}

std::vector<ErrorCode> Line::produce(const std::vector<Write>& writes) {
  std::string frames, bytes;
  for (const Write& write : writes) frames += frame_of(write);
  send(frames);
  std::vector<ErrorCode> errors;
  while (errors.size() < writes.size() && !(bytes = receive_response()).empty()) {
    wire::Reader in(as_bytes(bytes).subspan(1));
    wire::ProduceResponse response;
    EXPECT(response.decode(in, kProduceVersion));
    errors.push_back(response.responses.at(0).partition_responses.at(0).error_code);
    say("a write gets the error {}", static_cast<int>(errors.back()));
  }
  return errors;
}

std::string ask_admin_port(const Site& site, int node, std::string_view method, const std::string& path,
                           const Json& body) {
  constexpr std::string_view kLogin = "Authorization: Basic YWRtaW46YWRtaW4tc2VjcmV0";  // admin:admin-secret
  Line line(site, node, kAdminPort);
  line.send(fmt::format("{} {} HTTP/1.0\r\nHost: {}\r\n{}\r\nContent-Length: {}\r\n\r\n{}", method, path,
                        site[node].address(kAdminPort), kLogin, body.dump().size(), body.dump()));
  const std::string answer = line.receive(SIZE_MAX);
  say("{} {} {}\n{}", method, path, body.dump(), answer);
  if (!has(answer.substr(0, answer.find('\r')), " 200 ")) unmet(answer);
  return answer.substr(answer.find("\r\n\r\n") + 4);
}

}  // namespace tributary::sim::daemon
