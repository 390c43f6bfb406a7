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
         error == errors::connection_refused || error == errors::invalid_argument ||
         error == errors::access_denied || error == errors::no_permission;
}

class CutCheck : public std::enable_shared_from_this<CutCheck> {
 public:
  CutCheck(boost::asio::io_context& context, std::function<void(Reach)> done)
      : resolver_(context), socket_(context), timer_(context), done_(std::move(done)) {}

  void begin(const Endpoint& to, std::chrono::milliseconds patience) {
    resolver_.async_resolve(
        to.host, std::to_string(to.port),
        [self = shared_from_this(), patience](const error_code& error, const auto& addresses) {
          error ? self->end(Reach::kOwnFault) : self->connect(addresses, patience);
        });
  }

 private:
  void connect(const tcp::resolver::results_type& addresses, std::chrono::milliseconds patience) {
    boost::asio::async_connect(socket_, addresses,
                               [self = shared_from_this()](const error_code& error, const auto&) {
                                 if (!error) return self->end(Reach::kConnected);
                                 self->end(blames_the_network(error) ? Reach::kCut : Reach::kOwnFault);
                               });
    timer_.expires_after(patience);
    // If this thread was held up, the connection may be there although its handler has not run yet.
    timer_.async_wait([self = shared_from_this()](const error_code&) {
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
  std::function<void(Reach)> done_;
};

}  // namespace

void check_connection(boost::asio::io_context& context, const Endpoint& to,
                      std::chrono::milliseconds patience, std::function<void(Reach)> done) {
  std::make_shared<CutCheck>(context, std::move(done))->begin(to, patience);
}

void check_for_cut(boost::asio::io_context& context, const Endpoint& to, std::chrono::milliseconds patience,
                   std::function<void(bool is_cut)> done) {
  check_connection(context, to, patience,
                   [done = std::move(done)](Reach reach) { done(reach == Reach::kCut); });
}

}  // namespace tributary::net
