// librdkafka's consumer in a classic group.
#include "features/group.h"

namespace tributary::sim::daemon {
namespace {

class ClassicMember {
 public:
  ClassicMember(Group& group, const std::string& assignor) : group_(group) {
    const Settings settings = {{"group.id", group.name},
                               {"enable.auto.commit", "false"},
                               {"auto.offset.reset", "earliest"},
                               {"session.timeout.ms", "10000"},
                               {"max.poll.interval.ms", "30000"},
                               {"partition.assignment.strategy", assignor},
                               {"check.crcs", "true"}};
    handle_ = open_handle(RD_KAFKA_CONSUMER, group.day.region, settings, [this](rd_kafka_conf_t* conf) {
      rd_kafka_conf_set_opaque(conf, this);
      rd_kafka_conf_set_rebalance_cb(conf, [](rd_kafka_t*, rd_kafka_resp_err_t event,
                                              rd_kafka_topic_partition_list_t* list, void* self) {
        static_cast<ClassicMember*>(self)->rebalance(event == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS, *list);
      });
    });
    rd_kafka_poll_set_consumer(handle_.get());
    const PartitionList topics(rd_kafka_topic_partition_list_new(0));
    for (const std::string& topic : topic_names(group.day))
      rd_kafka_topic_partition_list_add(topics.get(), topic.c_str(), RD_KAFKA_PARTITION_UA);
    rd_kafka_subscribe(handle_.get(), topics.get());
  }

  void run() {
    for (Nanos next_commit = 0; group_.is_running;) {
      const Message message(rd_kafka_consumer_poll(handle_.get(), 1000));
      if (message && message->err == 0) {
        group_.process(*message);
        uncommitted_[partition_of(*message)] = message->offset + 1;
      }
      // librdkafka never starts these partitions. The manual says to restart such a consumer.
      if (message && message->err != 0 &&
          std::string_view(rd_kafka_message_errstr(message.get()))
              .starts_with("Failed to fetch committed offsets")) {
        say("librdkafka gives up: {}", rd_kafka_message_errstr(message.get()));
        os::kill(os::current_process());
      }
      if (os::now() < next_commit || uncommitted_.empty()) continue;
      commit(std::exchange(uncommitted_, {}));
      next_commit = os::after(2 * kSecond);
    }
    rd_kafka_consumer_close(handle_.get());
  }

 private:
  static std::span<rd_kafka_topic_partition_t> entries(const rd_kafka_topic_partition_list_t& list) {
    return {list.elems, static_cast<size_t>(list.cnt)};
  }

  void commit(const Ends& offsets) {
    group_.commit(offsets, [&] {
      const PartitionList list(rd_kafka_topic_partition_list_new(0));
      for (const auto& [partition, offset] : offsets)
        rd_kafka_topic_partition_list_add(list.get(), partition.first.c_str(), partition.second)->offset =
            offset;
      std::set<Partition> done;
      if (rd_kafka_commit(handle_.get(), list.get(), 0) != 0) return done;
      for (const auto& one : entries(*list)) {
        if (one.err == 0) done.emplace(one.topic, one.partition);
      }
      return done;
    });
  }

  void rebalance(bool gets, rd_kafka_topic_partition_list_t& list) {
    say("{} {} partitions", gets ? "gets" : "gives up", list.cnt);
    for (const auto& one : entries(list)) uncommitted_.erase({one.topic, one.partition});
    const auto check = group_.expect_offsets();
    const PartitionList committed(rd_kafka_topic_partition_list_copy(&list));
    if (gets && list.cnt > 0 && rd_kafka_committed(handle_.get(), committed.get(), 3000) == 0) {
      for (const auto& one : entries(*committed)) {
        if (one.err == 0) check({one.topic, one.partition}, one.offset);
      }
    }
    if (std::string_view(rd_kafka_rebalance_protocol(handle_.get())) == "COOPERATIVE") {
      const KafkaError error(
          (gets ? rd_kafka_incremental_assign : rd_kafka_incremental_unassign)(handle_.get(), &list));
    } else {
      rd_kafka_assign(handle_.get(), gets ? &list : nullptr);
    }
  }

  Group& group_;
  Handle handle_;
  Ends uncommitted_;
};

}  // namespace

Work run_classic_group(Day& day) {
  const std::string assignor = day.dice.pick({"range", "roundrobin"});
  return std::make_unique<Group>(day, "classic",
                                 [assignor](Group& group) { (new ClassicMember(group, assignor))->run(); });
}

}  // namespace tributary::sim::daemon
