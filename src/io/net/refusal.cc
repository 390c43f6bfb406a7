#include "tributary/net/refusal.h"

#include <boost/asio/connect.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <memory>

namespace tributary::net {
namespace {

using boost::asio::ip::tcp;
using boost::system::error_code;

constexpr auto kLongestEnd = std::chrono::seconds(1);
constexpr int kMostCalls = 5;  // a process with too many connections closes them, too

class Caller : public std::enable_shared_from_this<Caller> {
 public:
  Caller(boost::asio::io_context& context, std::function<void()> done)
      : resolver_(context), socket_(context), timer_(context), done_(std::move(done)) {}

  void resolve(const Endpoint& to) {
    resolver_.async_resolve(to.host, std::to_string(to.port),
                            [self = shared_from_this()](const error_code& error, const auto& addresses) {
                              self->addresses_ = addresses;
                              if (!error) self->connect();
                            });
  }

 private:
  void connect() {
    if (attempts_++ == kMostCalls) return;
    socket_ = tcp::socket(socket_.get_executor());
    boost::asio::async_connect(socket_, addresses_,
                               [self = shared_from_this()](const error_code& error, const auto&) {
                                 if (error == boost::asio::error::connection_refused) self->done_();
                                 if (error == boost::asio::error::connection_reset) self->connect();
                                 if (!error) self->await_reset();
                               });
  }

  void await_reset() {
    timer_.expires_after(kLongestEnd);
    timer_.async_wait([self = shared_from_this(), attempt = attempts_](const error_code& error) {
      if (!error && attempt == self->attempts_) self->socket_.cancel();
    });
    socket_.async_wait(tcp::socket::wait_read, [self = shared_from_this()](const error_code& error) {
      self->timer_.cancel();
      if (!error) self->connect();
    });
  }

  tcp::resolver resolver_;
  tcp::socket socket_;
  boost::asio::steady_timer timer_;
  const std::function<void()> done_;
  tcp::resolver::results_type addresses_;
  int attempts_ = 0;
};

}  // namespace

void when_refused(boost::asio::io_context& context, const Endpoint& to, std::function<void()> done) {
  std::make_shared<Caller>(context, std::move(done))->resolve(to);
}

}  // namespace tributary::net
