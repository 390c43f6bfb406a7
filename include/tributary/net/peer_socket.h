// A connection from a shard to another node, with one request at a time. It is opened when it is first
// needed, kept, and opened again after a failure. It runs on its shard. The loop may have events for it until
// the turn ends, so release it with Shard::schedule().
#pragma once
#include <netdb.h>

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/base/descriptor.h"
#include "tributary/base/endpoint.h"
#include "tributary/base/result.h"
#include "tributary/client/channel.h"
#include "tributary/net/shard_loop.h"

namespace tributary::net {

class IoThread;

class PeerSocket final : public ShardLoop::Watcher, public std::enable_shared_from_this<PeerSocket> {
 public:
  // Gets the response without its length prefix, valid during the call, or the reason why there is none. In
  // that case the connection is closed.
  using Done = std::function<void(Result<ByteView>)>;

  // Brokers of this cluster go before clients.
  enum class Peer : bool { kOfThisCluster, kOfOtherCluster };

  PeerSocket(IoThread& thread, client::ChannelOptions options, Peer peer = Peer::kOfThisCluster)
      : thread_(thread), options_(std::move(options)), peer_(peer) {}

  // Sends `frame`, which has its length prefix. No other exchange may be in progress. `done` runs once,
  // later, unless close() is called before. The timeout begins anew whenever bytes travel.
  void exchange(const Endpoint& to, std::vector<uint8_t> frame, int64_t timeout_ms, Done done);
  // Like exchange(), without a request. After a success, greeting() is valid during `done`.
  void greet(const Endpoint& to, int64_t timeout_ms, Done done) {
    exchange(to, {}, timeout_ms, std::move(done));
  }
  const client::Greeting& greeting() const { return channel_->greeting(); }
  bool busy() const { return done_ != nullptr; }
  bool is_receiving() const {
    return channel_ && channel_->is_receiving();
  }  // a response has arrived in part
  // These two are for `done`. The response stays valid as long as the pointer exists, until the next
  // exchange.
  std::shared_ptr<const void> keep_answer() const { return channel_; }
  int64_t arrival_ms() const {
    return (progressed_ns_ - first_part_ns_) / 1'000'000;
  }  // from first to last byte
  void close();
  int handle() const { return channel_ ? channel_->descriptor() : -1; }  // -1: there is no connection

  void on_ready(uint32_t events) override;

 private:
  using Addresses = std::shared_ptr<struct addrinfo>;

  void watch_progress(std::chrono::milliseconds timeout);
  void resolve();
  void connect_next();
  Status try_connect(const struct addrinfo& address);
  void take_connection();
  void want(uint32_t events);
  void send();
  void advance();
  void finish(Result<ByteView> outcome);
  void drop_connection();

  IoThread& thread_;
  const client::ChannelOptions options_;
  const Peer peer_;
  Descriptor connecting_;
  std::shared_ptr<client::Channel> channel_;  // once it is connected
  uint32_t wanted_ = 0;                       // events that the loop watches for
  std::optional<Endpoint> connected_to_;
  Addresses addresses_;
  const struct addrinfo* next_address_ = nullptr;
  uint64_t exchange_ = 0;  // the number of the current one
  Done done_;
  TimerQueue::Handle deadline_;
  int64_t progressed_ns_ = 0, first_part_ns_ = 0;
  std::vector<uint8_t> outgoing_;  // until there is a connection
};

}  // namespace tributary::net
