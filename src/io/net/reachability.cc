#include "tributary/net/reachability.h"

#include <boost/asio/connect.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <memory>

namespace tributary::net {
namespace {

using boost::asio::ip::tcp;
using boost::system::error_code;

// Routes and firewalls that reject packets cause these errors.
bool blames_the_network(const error_code& error) {
  namespace errors = boost::asio::error;
  return error == errors::host_unreachable || error == errors::network_unreachable ||
         error == errors::invalid_argument || error == errors::access_denied ||
         error == errors::no_permission;
}

// Connects to an address. With `awaits_end`, it then waits for a reset, and connects again after one.
class Probe : public std::enable_shared_from_this<Probe> {
 public:
  Probe(boost::asio::io_context& context, std::chrono::milliseconds timeout, bool awaits_end,
        std::function<void(Reach)> done)
      : resolver_(context),
        socket_(context),
        timer_(context),
        timeout_(timeout),
        awaits_end_(awaits_end),
        done_(std::move(done)) {}

  void begin(const Endpoint& to) {
    resolver_.async_resolve(to.host, std::to_string(to.port),
                            [self = shared_from_this()](const error_code& error, const auto& addresses) {
                              self->addresses_ = addresses;
                              error ? self->end(Reach::kOwnFault) : self->connect();
                            });
  }

 private:
  static constexpr int kMostCalls = 5;  // a process with too many connections closes them, too

  void connect() {
    if (calls_++ == kMostCalls) return end(Reach::kConnected);
    socket_ = tcp::socket(socket_.get_executor());
    boost::asio::async_connect(
        socket_, addresses_,
        [self = shared_from_this()](const error_code& error, const auto&) { self->connected(error); });
    if (!awaits_end_) start_timer();
  }

  void connected(const error_code& error) {
    if (awaits_end_ && error == boost::asio::error::connection_reset) return connect();
    if (error == boost::asio::error::connection_refused) return end(Reach::kRefused);
    if (error) return end(blames_the_network(error) ? Reach::kCut : Reach::kOwnFault);
    if (!awaits_end_) return end(Reach::kConnected);
    start_timer();
    socket_.async_wait(tcp::socket::wait_read, [self = shared_from_this()](const error_code& aborted) {
      self->timer_.cancel();
      if (!aborted && self->done_) self->connect();
    });
  }

  void start_timer() {
    timer_.expires_after(timeout_);
    timer_.async_wait([self = shared_from_this(), call = calls_](const error_code& cancelled) {
      if (cancelled || call != self->calls_) return;
      if (self->awaits_end_) return self->socket_.cancel();
      // If this thread was held up, the connection may be there although its handler has not run yet.
      error_code unconnected;
      (void)self->socket_.remote_endpoint(unconnected);
      self->end(unconnected ? Reach::kCut : Reach::kConnected);
    });
  }

  void end(Reach reach) {
    const auto done = std::exchange(done_, nullptr);
    if (!done) return;
    timer_.cancel();
    error_code ignored;
    socket_.close(ignored);
    done(reach);
  }

  tcp::resolver resolver_;
  tcp::socket socket_;
  boost::asio::steady_timer timer_;
  const std::chrono::milliseconds timeout_;
  const bool awaits_end_;
  std::function<void(Reach)> done_;
  tcp::resolver::results_type addresses_;
  int calls_ = 0;
};

}  // namespace

void check_connection(boost::asio::io_context& context, const Endpoint& to, std::chrono::milliseconds timeout,
                      std::function<void(Reach)> done) {
  std::make_shared<Probe>(context, timeout, false, std::move(done))->begin(to);
}

void check_for_cut(boost::asio::io_context& context, const Endpoint& to, std::chrono::milliseconds timeout,
                   std::function<void(bool is_cut)> done) {
  check_connection(context, to, timeout, [done = std::move(done)](Reach reach) {
    done(reach == Reach::kCut || reach == Reach::kRefused);
  });
}

void when_refused(boost::asio::io_context& context, const Endpoint& to, std::function<void()> done) {
  constexpr auto kLongestEnd = std::chrono::seconds(1);
  std::make_shared<Probe>(context, kLongestEnd, true, [done = std::move(done)](Reach reach) {
    if (reach == Reach::kRefused) done();
  })->begin(to);
}

}  // namespace tributary::net
