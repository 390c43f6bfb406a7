#include "tributary/admin/http_server.h"

#include <fmt/format.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/asio/write.hpp>
#include <list>
#include <ranges>
#include <thread>

#include "http_parts.h"
#include "tributary/base/assert.h"
#include "tributary/base/endpoint.h"

namespace tributary::admin {
namespace {

namespace http = boost::beast::http;
using boost::asio::ip::tcp;
using boost::system::error_code;

constexpr size_t kMaxConnections = 64;
constexpr size_t kMaxBody = 64 * 1024;
constexpr std::chrono::seconds kPatience{30};

struct Routes {
  std::map<std::pair<std::string, std::string>, HttpServer::Handler> whole;  // by method and path
  std::map<std::string, HttpServer::Handler> below;                          // by how the path begins
  boost::asio::thread_pool slow{1};                                          // for those
};

// A connection, which handles one request after another. It is in `sessions` until it ends. The session that
// has waited longest for a request is in front.
class Session : public std::enable_shared_from_this<Session> {
 public:
  using List = std::list<Session*>;

  Session(tcp::socket socket, Routes& routes, List& sessions)
      : socket_(std::move(socket)),
        deadline_(socket_.get_executor()),
        routes_(routes),
        sessions_(sessions),
        place_(sessions.insert(sessions.end(), this)) {}
  ~Session() { sessions_.erase(place_); }

  void end() {
    error_code ignored;
    socket_.close(ignored);
  }

  void read() {
    sessions_.splice(sessions_.end(), sessions_, place_);
    parser_.emplace();
    parser_->eager(true);
    parser_->body_limit(kMaxBody);
    start_deadline();
    read_more();
  }

 private:
  void read_more() {
    if (parse(*parser_, received_)) return;  // this is not HTTP, or too long; the connection ends
    if (parser_->is_done()) return answer();
    socket_.async_read_some(boost::asio::buffer(piece_),
                            [self = shared_from_this()](error_code error, size_t size) {
                              if (error) return;
                              self->received_.append(self->piece_.data(), size);
                              self->read_more();
                            });
  }

  void start_deadline() {
    deadline_.expires_after(kPatience);
    deadline_.async_wait([session = weak_from_this()](error_code error) {
      if (const auto self = session.lock(); self && !error) self->end();
    });
  }

  void answer() {
    deadline_.cancel();
    const auto& request = parser_->get();
    const std::string target(request.target());
    const size_t mark = target.find('?');
    HttpRequest asked{target.substr(0, mark), mark == std::string::npos ? "" : target.substr(mark + 1),
                      request.body(), std::string(request.method_string())};
    if (asked.method == "HEAD") asked.method = "GET";
    // Browsers add an Origin header to requests that change something. Those of web pages are refused here.
    if (asked.method != "GET" && request.count(http::field::origin) > 0)
      return answer({403, "text/plain; charset=utf-8", "web pages may not change anything\n"});
    const auto below = std::views::reverse(routes_.below);  // the longest path first
    const auto slow =
        std::ranges::find_if(below, [&](const auto& route) { return asked.path.starts_with(route.first); });
    if (slow == below.end()) return answer(respond_to(asked));
    // A session may be used and destroyed only on the server's thread, so the response is passed back to it.
    boost::asio::post(routes_.slow, [self = shared_from_this(), asked = std::move(asked),
                                     &handler = slow->second]() mutable {
      HttpResponse made = handler(asked);
      const auto home = self->socket_.get_executor();
      boost::asio::post(home, [self = std::move(self), made = std::move(made)] { self->answer(made); });
    });
  }

  void answer(const HttpResponse& made) {
    const auto& request = parser_->get();
    response_ =
        fmt::format("HTTP/1.1 {} {}\r\nContent-Type: {}\r\nContent-Length: {}\r\nConnection: {}\r\n\r\n",
                    made.status, std::string_view(http::obsolete_reason(http::int_to_status(made.status))),
                    made.content_type, made.body.size(), request.keep_alive() ? "keep-alive" : "close");
    if (request.method() != http::verb::head) response_ += made.body;
    start_deadline();
    boost::asio::async_write(socket_, boost::asio::buffer(response_),
                             [self = shared_from_this()](error_code error, size_t) {
                               if (!error && self->parser_->get().keep_alive()) self->read();
                             });
  }

  HttpResponse respond_to(const HttpRequest& asked) const {
    const auto found = routes_.whole.find({asked.method, asked.path});
    if (found != routes_.whole.end()) return found->second(asked);
    const bool other_method = std::ranges::any_of(
        routes_.whole, [&](const auto& route) { return route.first.second == asked.path; });
    if (other_method) return {405, "text/plain; charset=utf-8", "method not allowed\n"};
    return {404, "text/plain; charset=utf-8", "not found\n"};
  }

  tcp::socket socket_;
  boost::asio::steady_timer deadline_;
  Routes& routes_;
  List& sessions_;
  const List::iterator place_;
  std::array<char, 4096> piece_;
  std::string received_;  // received, but not parsed yet
  std::optional<http::request_parser<http::string_body>> parser_;
  std::string response_;
};

}  // namespace

struct HttpServer::Impl {
  Routes routes;
  Session::List sessions;  // declared before io, whose handlers own the sessions
  boost::asio::io_context io{1};
  tcp::acceptor acceptor{io};
  std::thread thread;

  void accept() {
    acceptor.async_accept([this](error_code error, tcp::socket socket) {
      if (error == boost::asio::error::operation_aborted) return;
      // At the limit, the session that was silent longest is closed, so that nobody can block a health check.
      if (!error && sessions.size() >= kMaxConnections) sessions.front()->end();
      if (!error) std::make_shared<Session>(std::move(socket), routes, sessions)->read();
      accept();
    });
  }
};

HttpServer::HttpServer() : impl_(std::make_unique<Impl>()) {}
HttpServer::~HttpServer() { stop(); }

void HttpServer::route(const std::string& method, const std::string& path, Handler handler) {
  impl_->routes.whole[{method, path}] = std::move(handler);
}

void HttpServer::route_below(const std::string& path, Handler handler) {
  impl_->routes.below[path] = std::move(handler);
}

Status HttpServer::start(const std::string& address) {
  const AddressParts parts = split_address(address);
  if (!parts.port) return fail(Errc::kInvalidArgument, "admin.listen: expected host:port, got " + address);
  const std::string_view host = parts.host.empty() ? "0.0.0.0" : parts.host;
  error_code error;
  tcp::resolver resolver(impl_->io);
  const auto found = resolver.resolve(host, *parts.port, tcp::resolver::passive, error);
  const auto complain = [&](bool lasts) {
    return fail(lasts ? Errc::kInvalidArgument : Errc::kIo,
                "admin.listen: " + address + ": " + error.message() +
                    "; stop the process that has this port, or choose another address");
  };
  if (error) return complain(error != boost::asio::error::host_not_found_try_again);
  const tcp::endpoint endpoint = found.begin()->endpoint();
  impl_->acceptor.open(endpoint.protocol(), error);
  if (!error) impl_->acceptor.set_option(tcp::acceptor::reuse_address(true), error);
  if (!error) impl_->acceptor.bind(endpoint, error);
  if (!error) impl_->acceptor.listen(boost::asio::socket_base::max_listen_connections, error);
  if (error) return complain(error == boost::asio::error::access_denied);
  impl_->accept();
  impl_->thread = std::thread([this] { impl_->io.run(); });
  return {};
}

uint16_t HttpServer::port() const { return impl_->acceptor.local_endpoint().port(); }

void HttpServer::stop() {
  if (!impl_->thread.joinable()) return;
  impl_->io.stop();
  impl_->thread.join();
  impl_->routes.slow.join();
}

}  // namespace tributary::admin
