#include "records/producer.h"

#include <fmt/format.h>

#include <algorithm>

#include "tributary/client/interrupt.h"

namespace tributary::cli {
namespace {

constexpr std::chrono::milliseconds kLongestWait{1000};

RecordView delivered_record(const rd_kafka_message_t& message) {
  RecordView record;
  if (message.rkt != nullptr) record.topic = rd_kafka_topic_name(message.rkt);
  record.partition = message.partition;
  record.offset = message.offset;
  record.number = reinterpret_cast<uintptr_t>(message._private);
  rd_kafka_timestamp_type_t type{};
  record.timestamp = rd_kafka_message_timestamp(&message, &type);
  if (message.key != nullptr)
    record.key = std::string_view(static_cast<const char*>(message.key), message.key_len);
  if (message.payload != nullptr) {
    record.value = std::string_view(static_cast<const char*>(message.payload), message.len);
  }
  return record;
}

}  // namespace

Result<std::unique_ptr<Producer>> Producer::create(
    Session& session, const std::vector<std::pair<std::string, std::string>>& settings, Wakeup& wakeup,
    Report report) {
  TRIBUTARY_ASSIGN(KafkaConfig config, make_config(session, settings));
  std::unique_ptr<Producer> producer(new Producer(wakeup, std::move(report)));
  config.context->owner = producer.get();
  rd_kafka_conf_set_dr_msg_cb(config.conf.get(), &Producer::on_delivery);
  TRIBUTARY_ASSIGN(producer->handle_, make_handle(RD_KAFKA_PRODUCER, std::move(config)));
  producer->events_.reset(rd_kafka_queue_get_main(producer->handle_.get()));
  rd_kafka_queue_io_event_enable(producer->events_.get(), wakeup.write_end(), "r", 1);
  return producer;
}

void Producer::on_delivery(rd_kafka_t*, const rd_kafka_message_t* message, void* context) {
  static_cast<Producer*>(static_cast<KafkaContext*>(context)->owner)
      ->report(delivered_record(*message), message->err);
}

void Producer::report(const RecordView& record, rd_kafka_resp_err_t error) {
  ++reported_;
  if (is_denial(error) && status())
    refusal_of(handle_) = fail(Errc::kDenied, fmt::format("{}: {}", record.topic, describe(error)));
  report_(record, error);
}

rd_kafka_resp_err_t Producer::enqueue(const OutgoingRecord& record) {
  std::vector<rd_kafka_vu_t> parts;
  const auto part = [&](rd_kafka_vtype_t type) -> auto& {
    parts.emplace_back().vtype = type;
    return parts.back().u;
  };
  const auto bytes_part = [&](rd_kafka_vtype_t type, const std::optional<std::string>& bytes) {
    // librdkafka never writes to keys and values, although its interface takes void*.
    if (bytes) part(type).mem = {const_cast<char*>(bytes->data()), bytes->size()};
  };
  part(RD_KAFKA_VTYPE_TOPIC).cstr = record.topic.c_str();
  part(RD_KAFKA_VTYPE_PARTITION).i32 = record.partition;
  part(RD_KAFKA_VTYPE_MSGFLAGS).i = RD_KAFKA_MSG_F_COPY;
  part(RD_KAFKA_VTYPE_OPAQUE).ptr = reinterpret_cast<void*>(record.number);
  bytes_part(RD_KAFKA_VTYPE_KEY, record.key);
  bytes_part(RD_KAFKA_VTYPE_VALUE, record.value);
  if (record.timestamp) part(RD_KAFKA_VTYPE_TIMESTAMP).i64 = *record.timestamp;
  for (const auto& [name, value] : record.headers) {
    part(RD_KAFKA_VTYPE_HEADER).header = {name.c_str(), value ? value->data() : nullptr,
                                          value ? std::ssize(*value) : 0};
  }
  const KafkaError error(rd_kafka_produceva(handle_.get(), parts.data(), parts.size()));
  return error ? rd_kafka_error_code(error.get()) : RD_KAFKA_RESP_ERR_NO_ERROR;
}

void Producer::send(const OutgoingRecord& record) {
  ++sent_;
  auto error = enqueue(record);
  while (error == RD_KAFKA_RESP_ERR__QUEUE_FULL) {
    wait(kLongestWait);
    error = enqueue(record);
  }
  if (error != RD_KAFKA_RESP_ERR_NO_ERROR) {
    RecordView view;
    view.topic = record.topic;
    view.number = record.number;
    report(view, error);
  }
  poll();
}

void Producer::poll() { rd_kafka_poll(handle_.get(), 0); }

void Producer::wait(std::chrono::milliseconds at_most) {
  if (Interrupt::count() > 1 || !status())
    rd_kafka_purge(handle_.get(), RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT);
  if (rd_kafka_poll(handle_.get(), 0) == 0 && pending() > 0) wakeup_.wait(at_most);
}

bool Producer::flush(std::chrono::milliseconds at_most) {
  const auto end = std::chrono::steady_clock::now() + at_most;
  while (pending() > 0 && std::chrono::steady_clock::now() < end) wait(std::min(at_most, kLongestWait));
  return pending() == 0;
}

}  // namespace tributary::cli
