// Sends requests of one API from a shard to the brokers of the cluster. What a turn has for one broker goes
// in one request. Each broker gets a few connections, so that one slow partition does not hold up all others.
#pragma once
#include <deque>
#include <map>
#include <vector>

#include "shard/shard.h"
#include "tributary/net/peer_socket.h"

namespace tributary::broker {

// The items of one request. Exactly one of run_here(), take() and fail() ends each of them.
class Batch {
 public:
  virtual ~Batch() = default;
  virtual void run_here(Shard& shard) = 0;  // the request is for this broker
  virtual void encode(wire::Writer& out, int16_t version) const = 0;
  virtual Status take(Result<ByteView>& response, int16_t version, int32_t correlation) = 0;
  virtual void fail(wire::ErrorCode error) = 0;  // for the items that have not ended
};

class BatchSender {
 public:
  struct Protocol {
    wire::ApiKey key;
    int16_t min_version, max_version;
    int64_t timeout_ms;
    std::string_view client_id = "broker-transactions";
    size_t connections = 4;    // to each broker, at most
    size_t open_requests = 1;  // an item may join so many of the newest waiting requests
  };
  BatchSender(Shard& shard, Protocol protocol) : shard_(shard), protocol_(protocol) {}

  // All calls must name the same Kind. Its add() returns false if the item needs another request.
  template <typename Kind, typename... Item>
  void add(NodeId broker, Item&... item) {
    if (stopped_) return;
    auto& queue = peers_[broker].queue;
    for (size_t age = 0; age < std::min(queue.size(), protocol_.open_requests); ++age) {
      if (static_cast<Kind&>(*queue[queue.size() - 1 - age]).add(item...)) return;
    }
    auto batch = std::make_unique<Kind>();
    batch->add(item...);
    queue.push_back(std::move(batch));
    shard_.schedule([this, broker] { pump(broker); });
  }
  // Fails the requests to fenced brokers. Such a broker may never answer, and others lead in its place.
  void abandon_fenced(const control::Image& image);
  void stop();

 private:
  struct Lane {
    std::shared_ptr<net::PeerSocket> socket;
    int16_t version = -1;  // -1: the broker has not been asked
    std::unique_ptr<Batch> batch;
  };
  struct Peer {
    std::deque<std::unique_ptr<Batch>> queue;
    std::vector<Lane> lanes;  // gets its size once
  };

  void pump(NodeId broker);
  void send(NodeId broker, Lane& lane);
  Status choose_version(Lane& lane) const;
  void finish(NodeId broker, Lane& lane, const Status& status);

  Shard& shard_;
  const Protocol protocol_;
  std::map<NodeId, Peer> peers_;
  int32_t correlation_ = 0;
  net::RateLimit failures_log_;
  bool stopped_ = false;
};

}  // namespace tributary::broker
