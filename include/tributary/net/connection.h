// A client connection. Reads requests and sends the responses in the order of the requests. It lives on the
// shard that owns its socket. It stops reading while too many of its requests are in progress or too little
// memory is free, and TCP flow control then slows the client down. An idle connection holds no buffer.
// Nothing but ApiVersions reaches the thread before TLS and the login have succeeded (connection_login.cc).
#pragma once
#include <boost/asio/ip/tcp.hpp>
#include <boost/intrusive/list.hpp>
#include <functional>
#include <list>
#include <memory>
#include <string>
#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/base/descriptor.h"
#include "tributary/net/bound_listener.h"
#include "tributary/net/buffer.h"
#include "tributary/net/connection_counts.h"
#include "tributary/net/shard_loop.h"
#include "tributary/storage/file_system.h"
#include "tributary/wire/writer.h"

namespace tributary::net {

class IoThread;

// A part of a response that is sent from a file.
struct FilePart {
  std::shared_ptr<const storage::File> file;
  uint64_t position = 0;
  int64_t cached_until_ns = 0;  // it was just seen in the page cache, so nobody asks again until then
};

// An encoded response with its length prefix. `owners` keep data alive that the writer only refers to.
// `files` are for its bytes_to_add(), in their order.
struct Outgoing {
  wire::Writer writer;
  std::vector<std::shared_ptr<const void>> owners;
  std::vector<FilePart> files;
  MemoryShare share;  // of the response memory, for the writer's bytes and a response encoded elsewhere
};

class Connection final
    : public ShardLoop::Watcher,
      public std::enable_shared_from_this<Connection>,
      public boost::intrusive::list_base_hook<boost::intrusive::link_mode<boost::intrusive::auto_unlink>> {
 public:
  Connection(IoThread& thread, Descriptor socket, const boost::asio::ip::tcp::endpoint& peer,
             const BoundListener& listener, ConnectionCounts::Place place);
  ~Connection() override;

  void start();
  // Closes the connection at once. Unsent responses are lost. Idempotent.
  void close(std::string_view why);
  // The peer sent bytes that cannot be Kafka's protocol. Counts this, logs it at most once a second for all
  // connections, and closes the connection.
  void reject(std::string_view why);

  void complete(uint64_t sequence, Outgoing answer);
  void complete_silently(uint64_t sequence);
  // `cancel` runs if the client stops sending, or the connection closes, before the request is answered.
  void on_close(uint64_t sequence, std::function<void()> cancel);
  // Sends the responses that are ready. The shard calls this at the end of a turn.
  void flush();
  void memory_available();
  // Takes no request for that long. Responses are still sent.
  void mute_for(std::chrono::nanoseconds time);
  // Takes no request any more, and closes the connection after that time.
  void close_after(std::chrono::nanoseconds time, std::string why);
  // Takes no request any more, and ends the connection when all requests in progress are answered. So every
  // request that gets no response has had no effect, and the client can repeat it.
  void drain();
  // Closes a connection that has not logged in, counts it, and logs it at most once a second.
  void refuse_login(std::string_view why);
  bool has_revoked_login() const { return session_ && session_->is_revoked(); }
  // The peer is another node. While the thread has more to do than fits into a turn, it goes before clients.
  void put_before_clients();

  IoThread& thread() { return thread_; }
  const BoundListener& listener() const { return listener_; }
  const security::Caller& caller() const { return caller_; }
  const std::string& host() const { return host_; }  // of the peer, as Kafka writes it: "/127.0.0.1"
  const std::string& peer() const { return peer_; }  // its address and port
  int64_t opened_ns() const { return opened_ns_; }
  int64_t last_active_ns() const { return last_active_ns_; }
  bool closed() const { return closed_; }
  bool input_ended() const { return input_ended_; }  // the client will send no more

  // The thread keeps the client's quotas here.
  struct Note {
    virtual ~Note() = default;
  };
  std::shared_ptr<const Note> quotas;
  std::shared_ptr<const Note> software;  // what the client has named in ApiVersions
  std::shared_ptr<const void> counted_as_anonymous;
  std::function<void()> after_close;  // for what the client holds as long as it is connected
  // What a producer is told because a leader has gone silent.
  std::shared_ptr<const Note> leader_notice;
  std::unique_ptr<Note> last_fetch;

 private:
  enum class Stage : uint8_t { kHandshake, kLogin, kOpen };
  struct Slot {
    bool done = false;
    std::function<void()> cancel;
    std::unique_ptr<Outgoing> answer;  // null if there is nothing to send
  };
  struct Unsent {
    std::unique_ptr<Outgoing> answer;
    std::vector<ByteView> pieces;
    size_t files_sent = 0;
  };

  void on_ready(uint32_t events) override;
  void close_loudly(std::string_view why);
  void wait_for_memory();
  void want(uint32_t events);
  void want_input();
  bool can_read() const;
  void on_readable();
  void await_rest_of_frame();
  void on_end_of_input();
  void close_if_finished();
  // `to_partial` bytes have arrived in the incomplete frame's buffer; `bytes` are in `chunk`.
  void take_input(size_t to_partial, const BufferPtr& chunk, ByteView bytes);
  // Dispatches the complete frames in `bytes` and keeps the rest.
  void consume(const BufferPtr& owner, ByteView bytes);
  void keep_waiting(const BufferPtr& owner, ByteView bytes);
  bool reserve_memory(size_t bytes);
  void keep_partial(const BufferPtr& owner, ByteView rest, size_t whole);
  bool partial_is_full() const {
    return partial_ && partial_wanted_ > partial_->size() && partial_filled_ == partial_->size();
  }
  bool grow_partial();
  void append_to_backlog(ByteView more);
  // Accounts for a buffer of this size, which replaces the previous one.
  bool hold_incoming(size_t capacity);
  void release_incoming();
  void dispatch(ByteView frame, const BufferPtr& owner);
  bool paused() const;
  bool must_wait_its_turn(ByteView frame) const;
  void resume();
  void mark_done(uint64_t sequence, std::unique_ptr<Outgoing> answer);
  void schedule_flush();
  bool send_once();
  bool send_from_memory();
  bool send_from_file();
  Result<size_t> send_copy(const FilePart& part, size_t size);
  bool note_sent(const Result<size_t>& sent);
  void read_ahead(const FilePart& part, size_t size);
  void forget_sent(size_t sent);

  // connection_login.cc
  void begin_login();
  // Runs `work` on the listener's workers, and then `then` with its result here, unless the connection
  // closes.
  template <typename Compute, typename Then>
  void compute(Compute work, Then then);
  void shake_hands();
  void take_handshake(const Result<transport::Wait>& wait);
  // Returns false if the frame is not for the thread to serve, and takes care of it.
  bool passes_login(uint64_t sequence, ByteView frame, const BufferPtr& owner);
  void take_login_step(uint64_t sequence, sasl::ServerSession::Step step);
  void answer_login(uint64_t sequence, const std::optional<std::vector<uint8_t>>& response);
  void admit(security::Principal principal);
  void note_refusal(std::string_view why);
  void end_input();
  void wait_for_stranger();
  void stop_waiting_for_stranger();
  MemoryBudget& incoming_budget() const;

  IoThread& thread_;
  const ConnectionCounts::Place place_;
  const int socket_;                                 // the transport owns it
  std::unique_ptr<transport::Transport> transport_;  // null while a worker has it, and after close()
  std::shared_ptr<Connection> self_;                 // while it is open
  uint32_t wanted_ = 0;                              // events that the loop watches for
  const BoundListener& listener_;
  std::string peer_;
  std::string host_;
  int64_t last_active_ns_;
  const int64_t opened_ns_ = last_active_ns_;

  Stage stage_ = Stage::kOpen;
  bool is_of_crowd_ = false;  // see LoginWorkers
  security::Caller caller_;
  std::shared_ptr<sasl::ServerSession> session_;  // null without SASL
  std::optional<std::list<Connection*>::iterator> among_strangers_;
  TimerQueue::Handle login_deadline_;
  TimerQueue::Handle pause_;  // ends a mute, or the delay before a refusal
  bool muted_ = false;
  TimerQueue::TimePoint muted_until_;

  // Input is either one incomplete frame, in a buffer of its own, or complete frames in a chunk that wait
  // because the connection is paused.
  BufferPtr partial_;
  size_t partial_filled_ = 0;
  size_t partial_wanted_ = 0;  // prefix included; 0 while the prefix itself is incomplete
  int low_water_ = 1;          // SO_RCVLOWAT
  BufferPtr backlog_;
  ByteView backlog_bytes_;
  size_t incoming_held_ = 0;  // of the partial frame memory, until the frame is dispatched
  MemoryShare reserved_;      // for the frame about to be dispatched

  // Output.
  std::vector<Slot> slots_;      // requests in progress, oldest first
  uint64_t first_sequence_ = 0;  // of slots_.front()
  int lane_ = 0;                 // the lane of the requests in progress
  std::vector<Unsent> outbox_;
  size_t unsent_bytes_ = 0;   // of all finished responses, also those that wait for their turn
  bool input_ended_ = false;  // requests in progress are answered, then the connection closes
  bool draining_ = false;     // until the last response is sent
  bool flush_scheduled_ = false;
  bool reading_ahead_ = false;  // nothing can be sent until the next part of a file is in the page cache
  bool read_ahead_ = false;     // it is there now
  bool waits_for_memory_ = false;
  std::atomic<bool> closed_ = false;  // workers read it too
};

}  // namespace tributary::net
