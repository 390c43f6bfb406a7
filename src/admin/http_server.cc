#include "tributary/admin/http_server.h"

#include <fmt/format.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>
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

constexpr size_t kMaxConnections = 256;  // that wait for their peers
constexpr size_t kMaxSlowRequests = 64;
constexpr size_t kMaxBody = 64 * 1024;
constexpr std::chrono::seconds kPatience{30};

struct Routes {
  std::map<std::pair<std::string, std::string>, HttpServer::Handler> whole;  // by method and path
  std::map<std::string, HttpServer::Handler> below;                          // by how the path begins
  boost::asio::thread_pool slow{1};                                          // for those
  size_t slow_requests = 0;                                                  // that run or wait there
  HttpServer::Guard guard = [](HttpRequest&) { return std::nullopt; };
  std::shared_ptr<const transport::TlsServer> tls;
  HttpServer::HandshakeFailed on_failed_handshake;
};

HttpRequest to_request(const http::request<http::string_body>& request) {
  const std::string target(request.target());
  const size_t mark = target.find('?');
  HttpRequest asked{target.substr(0, mark), mark == std::string::npos ? "" : target.substr(mark + 1),
                    request.body(), std::string(request.method_string())};
  if (asked.method == "HEAD") asked.method = "GET";
  for (const auto& field : request) {
    std::string name(field.name_string());
    for (char& c : name) c = static_cast<char>(std::tolower(static_cast<uint8_t>(c)));
    const auto [entry, is_first] = asked.headers.try_emplace(std::move(name));
    entry->second.append(is_first ? "" : ",").append(std::string_view(field.value()));
  }
  return asked;
}

std::string head_of(const HttpResponse& response, bool keep_alive) {
  return fmt::format(
      "HTTP/1.1 {} {}\r\nContent-Type: {}\r\nContent-Length: {}\r\nConnection: {}\r\n{}"
      "X-Content-Type-Options: nosniff\r\nCache-Control: no-store\r\n"
      "Content-Security-Policy: default-src 'none'; frame-ancestors 'none'\r\n\r\n",
      response.status, std::string_view(http::obsolete_reason(http::int_to_status(response.status))),
      response.content_type, response.body.size(), keep_alive ? "keep-alive" : "close",
      response.status == 401 ? "WWW-Authenticate: Basic realm=\"tributary\", charset=\"UTF-8\"\r\n" : "");
}

// A connection, which handles one request after another. It is in `waiting` while it depends on its peer. The
// session that has waited longest is in front.
class Session : public std::enable_shared_from_this<Session> {
 public:
  using List = std::list<Session*>;

  Session(tcp::socket socket, Routes& routes, List& waiting)
      : socket_(std::move(socket)), deadline_(socket_.get_executor()), routes_(routes), waiting_(waiting) {
    error_code ignored;
    socket_.non_blocking(true, ignored);
    socket_.set_option(tcp::no_delay(true), ignored);
    const tcp::endpoint peer = socket_.remote_endpoint(ignored);
    peer_ = join_address(peer.address().to_string(), peer.port());
    Descriptor owned(socket_.native_handle());
    transport_ = routes_.tls ? routes_.tls->accept(std::move(owned)) : transport::plaintext(std::move(owned));
  }
  ~Session() { end(); }

  void begin() {
    start_deadline();
    shake_hands();
  }

  void end() {
    stop_deadline();
    error_code ignored;
    if (socket_.is_open()) socket_.release(ignored);  // the transport closes it
    transport_.reset();
  }

 private:
  using Step = void (Session::*)();

  void when(tcp::socket::wait_type event, Step step) {
    socket_.async_wait(event, [self = shared_from_this(), step](error_code error) {
      if (!error && self->transport_) (*self.*step)();
    });
  }

  // Lets other sessions have their turn first.
  void soon(Step step) {
    boost::asio::post(socket_.get_executor(), [self = shared_from_this(), step] {
      if (self->transport_) (*self.*step)();
    });
  }

  void start_deadline() {
    stop_deadline();
    place_ = waiting_.insert(waiting_.end(), this);
    deadline_.expires_after(kPatience);
    deadline_.async_wait([session = weak_from_this()](error_code error) {
      if (const auto self = session.lock(); self && !error && self->place_) self->end();
    });
  }

  void stop_deadline() {
    if (place_) waiting_.erase(*std::exchange(place_, std::nullopt));
  }

  void shake_hands() {
    const auto wait = transport_->handshake();
    if (!wait && wait.error().code != Errc::kCancelled) routes_.on_failed_handshake(peer_, wait.error());
    if (!wait) return;
    if (*wait == transport::Wait::kNothing) return read();
    when(*wait == transport::Wait::kReadable ? tcp::socket::wait_read : tcp::socket::wait_write,
         &Session::shake_hands);
  }

  void read() {
    parser_.emplace();
    parser_->eager(true);
    parser_->body_limit(kMaxBody);
    start_deadline();
    read_more();
  }

  void read_more() {
    if (parse(*parser_, received_)) return;  // this is not HTTP, or too long; the connection ends
    if (parser_->is_done()) return answer();
    if (received_.size() > kMaxBody) return;  // the parser puts no limit on the lines between chunks
    std::array<char, 4096> bytes{};
    iovec piece{bytes.data(), bytes.size()};
    const auto size = transport_->receive({&piece, 1}).value_or(std::nullopt);
    if (!size) return;
    received_.append(bytes.data(), *size);
    if (*size > 0 || transport_->has_input()) return soon(&Session::read_more);
    when(tcp::socket::wait_read, &Session::read_more);
  }

  void answer() {
    HttpRequest asked = to_request(parser_->get());
    asked.peer = peer_;
    asked.by_tls = routes_.tls != nullptr;
    if (const auto refusal = routes_.guard(asked)) return answer(*refusal);
    const auto below = std::views::reverse(routes_.below);  // the longest path first
    const auto slow =
        std::ranges::find_if(below, [&](const auto& route) { return asked.path.starts_with(route.first); });
    if (slow == below.end()) return answer(respond_to(asked));
    if (routes_.slow_requests == kMaxSlowRequests)
      return answer({503, "application/json", "{\"error\":\"too many requests are waiting\"}\n"});
    ++routes_.slow_requests;
    stop_deadline();
    // A session may be used and destroyed only on the server's thread, so the response is passed back to it.
    boost::asio::post(routes_.slow, [self = shared_from_this(), asked = std::move(asked),
                                     &handler = slow->second]() mutable {
      HttpResponse made = handler(asked);
      const auto home = self->socket_.get_executor();
      boost::asio::post(home, [self = std::move(self), made = std::move(made)] {
        --self->routes_.slow_requests;
        self->answer(made);
      });
    });
  }

  void answer(const HttpResponse& made) {
    const auto& request = parser_->get();
    response_ = head_of(made, request.keep_alive());
    if (request.method() != http::verb::head) response_ += made.body;
    sent_ = 0;
    start_deadline();
    write_more();
  }

  void write_more() {
    while (sent_ < response_.size()) {
      iovec piece{response_.data() + sent_, response_.size() - sent_};
      const auto size = transport_->send({&piece, 1}, false);
      if (!size) return;
      if (*size == 0) return when(tcp::socket::wait_write, &Session::write_more);
      sent_ += *size;
    }
    response_ = std::string();
    if (parser_->get().keep_alive()) soon(&Session::read);
  }

  HttpResponse respond_to(const HttpRequest& asked) const {
    const auto found = routes_.whole.find({asked.method, asked.path});
    if (found != routes_.whole.end()) return found->second(asked);
    const bool other_method = std::ranges::any_of(
        routes_.whole, [&](const auto& route) { return route.first.second == asked.path; });
    if (other_method) return {405, "text/plain; charset=utf-8", "method not allowed\n"};
    return {404, "text/plain; charset=utf-8", "not found\n"};
  }

  tcp::socket socket_;                               // only for waiting
  std::unique_ptr<transport::Transport> transport_;  // null after end()
  boost::asio::steady_timer deadline_;
  Routes& routes_;
  List& waiting_;
  std::optional<List::iterator> place_;
  std::string peer_;
  std::string received_;  // received, but not parsed yet
  std::optional<http::request_parser<http::string_body>> parser_;
  std::string response_;
  size_t sent_ = 0;
};

}  // namespace

struct HttpServer::Impl {
  Routes routes;
  Session::List waiting;  // declared before io, whose handlers own the sessions
  boost::asio::io_context io{1};
  tcp::acceptor acceptor{io};
  std::thread thread;

  void accept() {
    acceptor.async_accept([this](error_code error, tcp::socket socket) {
      if (error == boost::asio::error::operation_aborted) return;
      // At the limit, the session that was silent longest is closed, so that nobody can block a health check.
      if (!error && waiting.size() >= kMaxConnections) waiting.front()->end();
      if (!error) std::make_shared<Session>(std::move(socket), routes, waiting)->begin();
      accept();
    });
  }
};

std::optional<std::string_view> HttpRequest::header(std::string_view name) const {
  const auto found = headers.find(name);
  if (found == headers.end()) return std::nullopt;
  return found->second;
}

HttpServer::HttpServer() : impl_(std::make_unique<Impl>()) {}
HttpServer::~HttpServer() { stop(); }

void HttpServer::route(const std::string& method, const std::string& path, Handler handler) {
  impl_->routes.whole[{method, path}] = std::move(handler);
}

void HttpServer::route_below(const std::string& path, Handler handler) {
  impl_->routes.below[path] = std::move(handler);
}

void HttpServer::guard(Guard guard) { impl_->routes.guard = std::move(guard); }

void HttpServer::use_tls(std::shared_ptr<const transport::TlsServer> tls, HandshakeFailed on_failure) {
  impl_->routes.tls = std::move(tls);
  impl_->routes.on_failed_handshake = std::move(on_failure);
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
