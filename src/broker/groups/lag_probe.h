// Asks one leader what a round of GroupLag needs to know, as a consumer would. So the leader may be of any
// version, or Apache Kafka. Control thread.
#pragma once
#include "tributary/link/partition_lag.h"
#include "tributary/net/peer_channel.h"
#include "tributary/net/while_alive.h"
#include "tributary/wire/messages/list_offsets.h"

namespace tributary::broker {

class LagProbe {
 public:
  struct Partition {
    link::PartitionLag* lag;
    bool is_tiered;
    std::optional<Offset> local_start = {}, end = {};
    std::optional<link::PartitionLag::Read> read = {};  // in the present fetch

    // Only then is it worth a question that may go to the archive.
    bool needs_start() const { return is_tiered && end && lag->least_committed() < *local_start; }
  };
  using Partitions = std::map<std::pair<std::string_view, int32_t>, Partition>;

  explicit LagProbe(const net::Peers& brokers) : channel_(brokers.channel("tributary-group-lag")) {}
  ~LagProbe();

  // One run at a time. Names and lags must live until `done` is called, which is later.
  void run(Endpoint leader, Partitions partitions, TimestampMs now, std::function<void()> done);

 private:
  void list(int64_t timestamp);
  void take(const wire::ListOffsetsResponse* answer, int64_t timestamp);
  void take(Partition& partition, int64_t timestamp, Offset offset) const;
  void add_reads(bool are_urgent);
  void fetch();
  void take(const wire::FetchResponse* answer);
  void finish();

  const std::shared_ptr<net::PeerChannel> channel_;
  Endpoint leader_;
  Partitions partitions_;
  TimestampMs now_ = 0;
  std::function<void()> done_;
  size_t fetches_ = 0, bytes_ = 0;
  wire::ListOffsetsRequest list_request_;
  wire::FetchRequest fetch_request_;
  net::WhileAlive while_alive_;
};

}  // namespace tributary::broker
