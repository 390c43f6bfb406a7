// Sends requests to another node, one at a time. The connection is opened when it is needed, and then kept.
// If a response does not arrive in time, the connection is closed, because a late response could be mistaken
// for the next one. That time begins anew with each step of a handshake or login and whenever bytes travel,
// and grows with the node's delays. One thread: that of the io_context.
#pragma once
#include <boost/asio/ip/tcp.hpp>
#include <deque>
#include <functional>
#include <memory>
#include <optional>

#include "tributary/base/endpoint.h"
#include "tributary/client/channel.h"
#include "tributary/net/delays.h"
#include "tributary/net/timer.h"
#include "tributary/wire/api_key.h"
#include "tributary/wire/reader.h"
#include "tributary/wire/writer.h"

namespace tributary::net {

class PeerChannel : public std::enable_shared_from_this<PeerChannel> {
 public:
  using Served = client::Served;

  // A peer on this thread. Calls to its address need no socket, and no listener there.
  struct LocalPeer {
    using Respond = std::function<void(ByteView frame)>;
    Endpoint address;
    // Both frames lack their length. The request is valid as long as `respond` exists.
    std::function<void(ByteView frame, Respond respond)> serve;
  };

  // See Peers::channel().
  PeerChannel(boost::asio::io_context& context, client::ChannelOptions options,
              std::optional<LocalPeer> local);
  ~PeerChannel();

  // The listener is called for each new connection, with the APIs that the peer supports.
  void on_greeting(std::function<void(const Served&)> listener) { on_greeting_ = std::move(listener); }

  // Sends a request in the newest version that both sides support within the given range. `done` is
  // called once, later: with the response, whose views are valid during the call, or with null if there is
  // none. Until then, `request` and the data behind its views must live.
  template <typename Response, typename Request>
  void call(const Endpoint& to, const Request& request, int64_t timeout_ms,
            std::function<void(const Response*)> done, int16_t min_version = Request::kMinVersion,
            int16_t max_version = Request::kMaxVersion) {
    Call made{to, Request::kKey, min_version, max_version, timeout_ms, {}, {}};
    made.encode = [&request](wire::Writer& out, int16_t version) { request.encode(out, version); };
    made.done = [this, done = std::move(done)](wire::Reader* in, int16_t version) {
      Response response;
      const bool whole = in != nullptr && response.decode(*in, version);
      // A connection keeps its principal. A new one may have a mended certificate or login.
      if constexpr (requires { response.error_code; }) {
        if (whole && response.error_code == decltype(response.error_code)::kClusterAuthorizationFailed)
          connected_to_.reset();
      }
      done(whole ? &response : nullptr);
      return whole || in == nullptr;
    };
    enqueue(std::move(made));
  }

  // Ends the current call without a response.
  void abandon(std::string why) {
    if (busy_) fail_call(std::move(why));
  }
  // Ends the current call and the waiting ones without a response, and accepts no more.
  void close();
  // Returns why the last call got no response.
  const std::string& fault() const { return fault_; }
  // Returns true if the last call failed because nothing listens at the peer's address: its process has
  // ended.
  bool was_refused() const { return was_refused_; }
  // Returns true if the last call failed because of a certificate or the login.
  bool was_denied() const { return was_denied_; }
  // Returns true if the last call failed while the peer was checking the SASL credentials.
  bool failed_authentication() const { return failed_authentication_; }
  // Returns how long the last response took, without the time to connect.
  Delays::Clock::duration round_trip() const { return round_trip_; }

 private:
  struct Call {
    Endpoint to;
    wire::ApiKey key;
    int16_t min_version, max_version;
    int64_t timeout_ms;
    std::function<void(wire::Writer&, int16_t)> encode;
    std::function<bool(wire::Reader*, int16_t)> done;  // false: the bytes were no valid response
  };
  using Next = std::function<void(ByteView answer)>;

  void enqueue(Call call);
  void begin();
  void set_deadline();
  void connect();
  void take_connection();
  void greet_locally(const std::shared_ptr<client::Handshake>& handshake, client::Frame frame);
  void take_greeting(const client::Greeting& greeting);
  void send();
  void advance(Next then);
  bool is_local() const { return local_ && local_->address == calls_.front().to; }
  void exchange_locally(client::Frame frame, Next then);
  // Returns null if the header does not belong to the expected response.
  std::optional<wire::Reader> open_answer(ByteView answer, int16_t version) const;
  void finish(wire::Reader* answer, int16_t version);
  void fail_call(std::string why);
  void disconnect();
  // Wraps a handler for the present connection. Results of earlier connections are ignored.
  template <typename Then>
  auto guarded(std::string_view what, Then then);

  boost::asio::ip::tcp::resolver resolver_;
  boost::asio::ip::tcp::socket socket_;  // connects, and then waits for the descriptor that the channel owns
  std::shared_ptr<client::Channel> channel_;
  Timer deadline_;
  const Delays& delays_;
  Delays::Clock::time_point sent_;
  Delays::Clock::duration round_trip_{};
  const client::ChannelOptions options_;
  const std::optional<LocalPeer> local_;
  std::deque<Call> calls_;  // the first one is in progress
  bool busy_ = false;
  bool closed_ = false;
  uint64_t generation_ = 0;  // of the connection
  std::optional<Endpoint> connected_to_;
  Served served_;
  std::function<void(const Served&)> on_greeting_;
  int32_t correlation_ = 0;
  std::string fault_;
  bool was_refused_ = false;
  bool was_denied_ = false;
  bool failed_authentication_ = false;
};

// The way to one kind of peer: this cluster's brokers, its controllers, or the source of a link.
struct Peers {
  boost::asio::io_context& context;
  client::Security security;

  std::shared_ptr<PeerChannel> channel(std::string client_id,
                                       std::optional<PeerChannel::LocalPeer> local = {}) const;
};

}  // namespace tributary::net
