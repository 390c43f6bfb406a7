// The applications of scenarios: librdkafka with its defaults, and a connection that sends what it is told
// to.
#pragma once
#include "scenarios/site.h"
#include "tributary/client/socket.h"
#include "world/kafka.h"
#include "world/requests.h"

namespace tributary::sim::daemon {

// It knows only this node at first.
Handle open_client(rd_kafka_type_t type, const Site& site, int via, Settings settings = {},
                   const std::function<void(rd_kafka_conf_t*)>& configure = nullptr);
void send_record(const Handle& producer, const Partition& partition, std::string_view key,
                 std::string_view value, TimestampMs timestamp = 0);

// A new consumer for each call.
struct Consumer {
  // Up to the end of the partition, or up to a failed reset of the offset, which is the last "value" then.
  Words read_from(Offset offset) const;
  std::optional<Offset> offset_at(TimestampMs time, Nanos timeout = 30 * kSecond) const;

  const Site& site;
  int via;
  Partition partition;
  std::string offset_reset = "latest";
};

// A transactional producer for partition 0. Its values are <value-N>. The first record or offset begins a
// transaction, and the end of the producer does not end it.
class Teller {
 public:
  Teller(const Site& site, const std::string& name, int via = 1);
  Teller& send(const std::string& topic, int number, std::string_view key = "key", int hours_ago = 0);
  Teller& send_in_vain(const std::string& topic, int number);  // the topic must refuse it for two seconds
  Teller& send_offset(const std::string& group, const std::string& topic, Offset offset);
  void commit();
  void abort();

 private:
  void begin();

  const Handle handle_;
  bool is_open_ = false;
};

// One record for each of these partitions, with acks=all.
struct Write {
  std::vector<Partition> partitions;
  int value = 0;
  ProducerId producer = kNoProducer;
  int32_t sequence = value;
  int16_t epoch = 0;
  TimestampMs timestamp = -1;
};

class Line {
 public:
  Line(const Site& site, int node, uint16_t port = kClientPort);

  // Sends all at once. Of each response that comes before the line is closed, returns the first error.
  std::vector<ErrorCode> produce(const std::vector<Write>& writes);
  ErrorCode produce_one(const Write& write) { return produce(std::vector{write}).at(0); }
  void greet();  // then a shard has the connection
  // Both in partition 0, and in old versions.
  ErrorCode fetch(std::string_view topic, Offset offset);
  // Takes each record of each batch for a message, as some clients do. Reads up to the end of the log.
  Words read_naively(std::string_view topic, int32_t max_bytes = 1 << 20);
  Offset look_up(std::string_view topic, TimestampMs time);

  void send(std::string_view bytes);
  std::string receive(size_t size);  // less if the line is closed

 private:
  std::string receive_response();
  template <typename Response, typename Request>
  Response ask(const Request& request, int16_t version);

  Descriptor socket_;
  std::string received_;  // the views of the last response point into it
};

// The status must be 200. Returns the body.
std::string ask_admin_port(const Site& site, int node, std::string_view method, const std::string& path,
                           const Json& body = Json::object());

}  // namespace tributary::sim::daemon
