// Serves sockets: an event loop, its buffers and its connections, on one thread at a time. broker::Shard
// derives from it and handles the content of the frames. Only post() may be called from other threads.
//
// Work is done in turns. Handlers may answer requests at any time. At the end of the turn, each connection
// with responses sends them in one go.
#pragma once
#include <boost/asio/ip/tcp.hpp>
#include <boost/intrusive/list.hpp>
#include <list>
#include <memory>
#include <vector>

#include "tributary/base/metrics.h"
#include "tributary/net/buffer.h"
#include "tributary/net/connection.h"
#include "tributary/net/net_context.h"
#include "tributary/net/shard_loop.h"
#include "tributary/net/turn_list.h"
#include "tributary/wire/error_code.h"

namespace tributary::net {

struct NetProbe {
  Gauge connections;
  Counter connections_accepted;
  Counter connections_refused;  // a limit on their number was reached
  Counter bytes_received;
  Counter bytes_sent;
  Counter sendfile_bytes;
  Counter readahead_bytes;  // had left the page cache before they were sent
  Counter sendfile_stalls;  // the thread waited for the disk
  Counter rejected_frames;
  Counter idle_closed;
  Counter tls_handshakes;
  Counter refused_logins;  // including TLS handshakes
};

class IoThread : public ShardLoop::Owner {
 public:
  explicit IoThread(NetContext& context);
  ~IoThread() override;

  NetContext& net_context() { return context_; }
  ShardLoop& loop() { return loop_; }
  TimerQueue& timers() { return loop_.timers(); }
  InputSpace& input_space() { return input_space_; }
  NetProbe& net_probe() { return probe_; }
  void assert_owner() const { loop_.assert_owner(); }
  int64_t now_ns() const { return context_.clock.monotonic_ns(); }

  void post(Work work) { loop_.post(std::move(work)); }

  std::shared_ptr<Connection> adopt(Descriptor socket, const boost::asio::ip::tcp::endpoint& peer,
                                    const BoundListener& listener, ConnectionCounts::Place place);
  void close_connections();
  // `visit` must not close them.
  void for_each_connection(const auto& visit) {
    for (auto& connection : connections_) visit(connection);
  }
  void memory_released();

  // Called by connections.
  // Returns the lane of a request; 0 means none. The requests of a connection run one after another. Only
  // successive requests in the same lane run concurrently, because their effects are applied in order anyway.
  virtual int lane_of(ByteView frame) const = 0;
  // Answers a complete frame, which comes without its length, or rejects the connection.
  virtual void dispatch(std::shared_ptr<Connection> connection, uint64_t sequence, ByteView frame,
                        const BufferPtr& owner, MemoryShare memory) = 0;
  // Answers a frame with this error, and does nothing else for it. It may close the connection instead.
  virtual void refuse(std::shared_ptr<Connection> connection, uint64_t sequence, ByteView frame,
                      wire::ErrorCode error) = 0;
  // The connections that have not logged in and whose client has to speak next, the longest silent first.
  std::list<Connection*>& strangers() { return strangers_; }
  MutableBytes file_window();  // for bytes on their way from a file to a transport
  // The connection is closed. It is kept until the end of the turn, because the loop may still have events
  // for it.
  void retire(std::shared_ptr<Connection> connection);
  void touch(Connection& connection);  // marks it as not idle
  void wait_for_memory(std::shared_ptr<Connection> connection);
  void schedule_flush(std::shared_ptr<Connection> connection);

 protected:
  void flush_connections() final;
  void reap_idle();
  // Drops the remaining work. To be called when the threads of all shards have ended.
  void release_connections();

 private:
  // Ordered so that work left in the loop is destroyed while the objects that it refers to still exist.
  NetContext& context_;
  NetProbe probe_;
  InputSpace input_space_;
  BufferPtr file_window_;
  std::list<Connection*> strangers_;
  boost::intrusive::list<Connection, boost::intrusive::constant_time_size<false>>
      connections_;  // longest idle first
  ShardLoop loop_;
  TimerQueue::Handle reaper_;
  std::vector<std::shared_ptr<Connection>> waiting_for_memory_;
  TurnList<std::shared_ptr<Connection>> to_flush_;
  std::vector<std::shared_ptr<Connection>> retired_;
};

}  // namespace tributary::net
