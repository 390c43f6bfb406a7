#include "records/consumer.h"

#include <span>

namespace tributary::cli {
namespace {

class PartitionConsumer final : public Consumer {
 public:
  explicit PartitionConsumer(KafkaHandle handle)
      : handle_(std::move(handle)),
        queue_(rd_kafka_queue_new(handle_.get())),
        events_(rd_kafka_queue_get_main(handle_.get())) {}
  PartitionConsumer(const PartitionConsumer&) = delete;
  PartitionConsumer& operator=(const PartitionConsumer&) = delete;
  ~PartitionConsumer() override {
    for (const PartitionId& id : started_) rd_kafka_consume_stop(topics_.at(id.first).get(), id.second);
  }

  Status start(const Positions& from, Wakeup& wakeup) {
    rd_kafka_queue_io_event_enable(queue_.get(), wakeup.write_end(), "r", 1);
    rd_kafka_queue_io_event_enable(events_.get(), wakeup.write_end(), "r", 1);
    for (const auto& [id, offset] : from) {
      auto& topic = topics_[id.first];
      if (!topic) topic.reset(rd_kafka_topic_new(handle_.get(), id.first.c_str(), nullptr));
      if (!topic || rd_kafka_consume_start_queue(topic.get(), id.second, offset, queue_.get()) != 0) {
        return fail(Errc::kInvalidArgument, describe(rd_kafka_last_error()));
      }
      started_.push_back(id);
    }
    return {};
  }

  KafkaMessage poll() override {
    rd_kafka_poll(handle_.get(), 0);
    return KafkaMessage(rd_kafka_consume_queue(queue_.get(), 0));
  }
  Status status() override { return refusal_of(handle_); }
  void done_with(const Positions&) override {}
  std::optional<rd_kafka_resp_err_t> close(std::chrono::milliseconds) override {
    return RD_KAFKA_RESP_ERR_NO_ERROR;
  }

 private:
  KafkaHandle handle_;
  KafkaQueue queue_, events_;
  std::map<std::string, KafkaTopic> topics_;
  std::vector<PartitionId> started_;
};

// librdkafka's result of a call is an error only if it has failed for all partitions.
rd_kafka_resp_err_t first_error(rd_kafka_resp_err_t of_call, const rd_kafka_topic_partition_list_t* list) {
  if (of_call != RD_KAFKA_RESP_ERR_NO_ERROR || list == nullptr) return of_call;
  for (const auto& partition : std::span(list->elems, static_cast<size_t>(list->cnt))) {
    if (partition.err != RD_KAFKA_RESP_ERR_NO_ERROR) return partition.err;
  }
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}

void on_commit(rd_kafka_t*, rd_kafka_resp_err_t error, rd_kafka_topic_partition_list_t* list, void* opaque) {
  if (error != RD_KAFKA_RESP_ERR__NO_OFFSET)
    static_cast<KafkaContext*>(opaque)->last_commit = first_error(error, list);
}

class GroupConsumer final : public Consumer {
 public:
  explicit GroupConsumer(KafkaHandle handle) : handle_(std::move(handle)) {
    rd_kafka_poll_set_consumer(handle_.get());
    queue_.reset(rd_kafka_queue_get_consumer(handle_.get()));
  }

  Status subscribe(const std::vector<std::string>& topics, Wakeup& wakeup) {
    rd_kafka_queue_io_event_enable(queue_.get(), wakeup.write_end(), "r", 1);
    rd_kafka_topic_partition_list_t* list =
        rd_kafka_topic_partition_list_new(static_cast<int>(topics.size()));
    for (const std::string& topic : topics) {
      rd_kafka_topic_partition_list_add(list, topic.c_str(), RD_KAFKA_PARTITION_UA);
    }
    const auto error = rd_kafka_subscribe(handle_.get(), list);
    rd_kafka_topic_partition_list_destroy(list);
    if (error != RD_KAFKA_RESP_ERR_NO_ERROR) return fail(Errc::kInvalidArgument, describe(error));
    return {};
  }

  KafkaMessage poll() override { return KafkaMessage(rd_kafka_consumer_poll(handle_.get(), 0)); }
  Status status() override { return refusal_of(handle_); }
  void done_with(const Positions& next) override {
    rd_kafka_topic_partition_list_t* list = rd_kafka_topic_partition_list_new(static_cast<int>(next.size()));
    for (const auto& [id, offset] : next)
      rd_kafka_topic_partition_list_add(list, id.first.c_str(), id.second)->offset = offset;
    if (first_error(rd_kafka_offsets_store(handle_.get(), list), list) != RD_KAFKA_RESP_ERR_NO_ERROR)
      last_commit() = RD_KAFKA_RESP_ERR__ASSIGNMENT_LOST;
    rd_kafka_topic_partition_list_destroy(list);
  }
  std::optional<rd_kafka_resp_err_t> close(std::chrono::milliseconds timeout) override {
    if (!closing_) {
      closing_.reset(rd_kafka_queue_new(handle_.get()));
      const KafkaError error(rd_kafka_consumer_close_queue(handle_.get(), closing_.get()));
      if (error) return rd_kafka_error_code(error.get());
    }
    constexpr int kPollMs = 5;
    const auto deadline = std::chrono::steady_clock::now() + timeout;
    while (true) {
      // The result of the commit may be in the queue still when the consumer is closed.
      const bool is_closed = rd_kafka_consumer_closed(handle_.get()) != 0;
      const KafkaMessage unread(rd_kafka_consume_queue(closing_.get(), is_closed ? 0 : kPollMs));
      if (is_closed && !unread) return last_commit();
      if (std::chrono::steady_clock::now() >= deadline) return std::nullopt;
    }
  }

 private:
  rd_kafka_resp_err_t& last_commit() { return handle_.get_deleter().context->last_commit; }

  KafkaHandle handle_;
  KafkaQueue queue_, closing_;
};

}  // namespace

Result<std::unique_ptr<Consumer>> open_partitions(KafkaConfig config, Wakeup& wakeup, const Positions& from) {
  TRIBUTARY_ASSIGN(KafkaHandle handle, make_handle(RD_KAFKA_CONSUMER, std::move(config)));
  auto consumer = std::make_unique<PartitionConsumer>(std::move(handle));
  TRIBUTARY_TRY(consumer->start(from, wakeup));
  return consumer;
}

Result<std::unique_ptr<Consumer>> open_group(KafkaConfig config, Wakeup& wakeup,
                                             const std::vector<std::string>& topics) {
  rd_kafka_conf_set_offset_commit_cb(config.conf.get(), on_commit);
  TRIBUTARY_ASSIGN(KafkaHandle handle, make_handle(RD_KAFKA_CONSUMER, std::move(config)));
  auto consumer = std::make_unique<GroupConsumer>(std::move(handle));
  TRIBUTARY_TRY(consumer->subscribe(topics, wakeup));
  return consumer;
}

}  // namespace tributary::cli
