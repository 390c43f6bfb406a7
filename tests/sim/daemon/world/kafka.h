// librdkafka, as applications use it.
#pragma once
#include <librdkafka/rdkafka.h>

#include "world/cluster.h"
#include "world/ledger.h"

namespace tributary::sim::daemon {

template <auto kDestroy>
struct Destroy {
  void operator()(auto* object) const { kDestroy(object); }
};
using Handle = std::unique_ptr<rd_kafka_t, Destroy<rd_kafka_destroy>>;
using Message = std::unique_ptr<rd_kafka_message_t, Destroy<rd_kafka_message_destroy>>;
using PartitionList =
    std::unique_ptr<rd_kafka_topic_partition_list_t, Destroy<rd_kafka_topic_partition_list_destroy>>;
using KafkaError = std::unique_ptr<rd_kafka_error_t, Destroy<rd_kafka_error_destroy>>;

// It logs into the journal.
Handle open_handle(rd_kafka_type_t type, const Cluster& cluster, const Settings& settings,
                   const std::function<void(rd_kafka_conf_t*)>& configure = nullptr);
Partition partition_of(const rd_kafka_message_t& message);
Seen seen_in(const rd_kafka_message_t& message);
uint64_t id_in(ByteView header);

// Reads with read_committed, outside of any group.
class Reader {
 public:
  explicit Reader(const Cluster& cluster, const std::string& offset_reset = "earliest");
  ~Reader();
  void begin(const Partition& partition, Offset offset = RD_KAFKA_OFFSET_BEGINNING);
  void end(const Partition& partition);
  Message poll(Nanos timeout);

 private:
  const Handle handle_;
  const std::unique_ptr<rd_kafka_queue_t, Destroy<rd_kafka_queue_destroy>> queue_;
  std::map<std::string, std::unique_ptr<rd_kafka_topic_t, Destroy<rd_kafka_topic_destroy>>> topics_;
  std::set<Partition> reading_;
};

// Begins a transaction, and tries to write one record that no ledger knows. The transaction stays open.
Handle write_in_transaction(const Cluster& cluster, const std::string& topic);

// All that a new consumer gets from these topics, by partition.
using Contents = std::map<std::string, std::vector<std::vector<Seen>>>;
Result<Contents> read_topics(const Cluster& cluster, const Words& topics);

}  // namespace tributary::sim::daemon
