#include "tributary/admin/http_server.h"

#include <fmt/format.h>

#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <list>
#include <ranges>
#include <thread>

#include <boost/asio/buffer.hpp>
#include <boost/asio/ip/v6_only.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>

#include "tributary/base/assert.h"
#include "tributary/base/endpoint.h"
#include "tributary/base/json.h"
#include "tributary/base/text.h"
#include "workers.h"

namespace tributary::admin {
namespace {

namespace http = boost::beast::http;
using boost::asio::ip::tcp;
using boost::system::error_code;

constexpr size_t kMaxConnections = 256;  // that wait for their peers
constexpr size_t kMaxHead = 64 * 1024;
constexpr int kScanNiceness = 15;
constexpr std::chrono::seconds kPeerTimeout{30};

// Gives `parser` the bytes in `received`, and removes those that it took. If it is not done after that, it
// needs more bytes. Beast's own read and write operations take half a minute to compile.
error_code parse(http::basic_parser<true>& parser, std::string& received) {
  error_code error;
  if (!received.empty()) received.erase(0, parser.put(boost::asio::buffer(received), error));
  return error == http::error::need_more ? error_code() : error;
}

// With IPv6, if the machine has it.
std::string_view every_interface(boost::asio::io_context& io) {
  error_code error;
  tcp::acceptor trial(io);
  trial.open(tcp::v6(), error);
  return error ? "0.0.0.0" : "::";
}

// A socket for both kinds gives IPv4 addresses in IPv6 form. Rules and logs need them in IPv4 form.
boost::asio::ip::address without_mapping(const boost::asio::ip::address& address) {
  if (!address.is_v6() || !address.to_v6().is_v4_mapped()) return address;
  return make_address_v4(boost::asio::ip::v4_mapped, address.to_v6());
}

struct SlowRoute {
  HttpServer::Handler handler;
  HttpServer::Sorter sorter;
};

struct LaneState {
  Workers workers;
  size_t requests = 0;  // that run or wait there
};

struct Routes {
  std::map<std::pair<std::string, std::string>, HttpServer::Handler> whole;  // by method and path
  std::map<std::string, SlowRoute> below;                                    // by how the path begins
  // By Lane. Most reads and tails only wait, so there are more threads than cores.
  std::array<LaneState, 4> lanes{{{{1, 0}}, {{32, 0}}, {{16, kScanNiceness}}, {{4, 0}}}};
  HttpServer::Guard guard = [](HttpRequest&) { return std::nullopt; };
  std::shared_ptr<const transport::TlsServer> tls;
  HttpServer::HandshakeFailed on_failed_handshake;
  std::array<char, 16 * 1024> scratch{};  // for the reads of all sessions
};

HttpRequest to_request(const http::request<http::string_body>& request) {
  const std::string target(request.target());
  const size_t mark = target.find('?');
  HttpRequest asked{target.substr(0, mark), mark == std::string::npos ? "" : target.substr(mark + 1), "",
                    std::string(request.method_string())};
  if (asked.method == "HEAD") asked.method = "GET";
  for (const auto& field : request) {
    const auto [entry, is_first] = asked.headers.try_emplace(to_lower(std::string_view(field.name_string())));
    entry->second.append(is_first ? "" : ",").append(std::string_view(field.value()));
  }
  return asked;
}

std::string head_of(HttpResponse& response, const HttpRequest& request, bool keep_alive) {
  auto& headers = response.headers;
  headers.try_emplace("Cache-Control", "no-store");
  headers.try_emplace("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'");
  // The console asks for the login itself. With this header, the browser would do so.
  if (response.status == 401 && !request.header(kBrowserHeader))
    headers.try_emplace("WWW-Authenticate", "Basic realm=\"tributary\", charset=\"UTF-8\"");
  std::string head = fmt::format(
      "HTTP/1.1 {} {}\r\nContent-Type: {}\r\nContent-Length: {}\r\nConnection: {}\r\n"
      "X-Content-Type-Options: nosniff\r\n",
      response.status, std::string_view(http::obsolete_reason(http::int_to_status(response.status))),
      response.content_type, response.body.size(), keep_alive ? "keep-alive" : "close");
  for (const auto& [name, value] : headers) {
    TRIBUTARY_ASSERT(value.find_first_of("\r\n") == std::string::npos, "a header has a line break");
    head += fmt::format("{}: {}\r\n", name, value);
  }
  return head + "\r\n";
}

// A connection, which handles one request after another. It is in `waiting` while it depends on its peer. The
// session that has waited longest is in front.
class Session : public std::enable_shared_from_this<Session> {
 public:
  using List = std::list<Session*>;

  Session(tcp::socket socket, Routes& routes, List& waiting)
      : socket_(std::move(socket)), timer_(socket_.get_executor()), routes_(routes), waiting_(waiting) {
    error_code ignored;
    socket_.non_blocking(true, ignored);
    socket_.set_option(tcp::no_delay(true), ignored);
    const tcp::endpoint peer = socket_.remote_endpoint(ignored);
    peer_ = join_address(without_mapping(peer.address()).to_string(), peer.port());
    Descriptor owned(socket_.native_handle());
    transport_ = routes_.tls ? routes_.tls->accept(std::move(owned)) : transport::plaintext(std::move(owned));
  }
  ~Session() { end(); }

  void begin() {
    start_deadline();
    watch_deadline();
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
  using Clock = std::chrono::steady_clock;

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
    deadline_ = Clock::now() + kPeerTimeout;
  }

  // A request moves the deadline twice, and to set the timer would be a system call each time.
  void watch_deadline() {
    if (place_ && Clock::now() >= deadline_) return end();
    timer_.expires_at(place_ ? deadline_ : Clock::now() + kPeerTimeout);
    timer_.async_wait([session = weak_from_this()](error_code error) {
      if (const auto self = session.lock(); self && !error) self->watch_deadline();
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
    parser_->header_limit(kMaxHead);
    parser_->body_limit(UINT64_MAX);  // the head decides it
    asked_ = {};
    start_deadline();
    read_head();
  }

  // Runs `step` when more bytes have arrived.
  void receive(Step step) {
    after_read_ = step;
    transport_->has_input() ? soon(&Session::take_bytes) : when(tcp::socket::wait_read, &Session::take_bytes);
  }

  void take_bytes() {
    iovec piece{routes_.scratch.data(), routes_.scratch.size()};
    const auto size = transport_->receive({&piece, 1}).value_or(std::nullopt);
    if (!size) return;
    received_.append(routes_.scratch.data(), *size);
    (this->*after_read_)();
  }

  void read_head() {
    const error_code error = parse(*parser_, received_);
    if (error == http::error::header_limit)
      return answer(
          error_response(431, fmt::format("the URL and the headers have more than {} bytes", kMaxHead)));
    if (error) return;  // this is not HTTP; the connection ends
    if (!parser_->is_header_done()) return receive(&Session::read_head);
    asked_ = to_request(parser_->get());
    asked_.peer = peer_;
    asked_.by_tls = routes_.tls != nullptr;
    if (auto refusal = routes_.guard(asked_)) return answer(std::move(*refusal));
    find_route();
    if (parser_->content_length().value_or(0) > treatment_.body_limit) return refuse_body();
    parser_->body_limit(treatment_.body_limit);
    parser_->eager(true);
    if (parser_->is_done() || asked_.header("expect") != "100-continue") return read_body();
    write("HTTP/1.1 100 Continue\r\n\r\n", &Session::read_body);
  }

  void find_route() {
    const auto below = std::views::reverse(routes_.below);  // the longest path first
    const auto found =
        std::ranges::find_if(below, [&](const auto& route) { return asked_.path.starts_with(route.first); });
    slow_ = found == below.end() ? nullptr : &found->second;
    treatment_ = slow_ != nullptr && slow_->sorter ? slow_->sorter(asked_) : Treatment{};
  }

  void read_body() {
    const error_code error = parser_->is_done() ? error_code() : parse(*parser_, received_);
    if (error == http::error::body_limit) return refuse_body();
    if (error) return;
    if (parser_->is_done()) return handle();
    // The parser puts no limit on the lines between chunks.
    if (received_.size() <= kMaxHead) receive(&Session::read_body);
  }

  void refuse_body() {
    answer(error_response(413, fmt::format("the request is larger than the {} bytes that this route accepts",
                                           treatment_.body_limit)));
  }

  void handle() {
    asked_.body = std::move(parser_->get().body());
    if (slow_ == nullptr) return answer(respond_to(asked_));
    LaneState& lane = routes_.lanes.at(static_cast<size_t>(treatment_.lane));
    if (lane.requests >= treatment_.most_waiting)
      return answer(error_response(503, "too many requests are waiting"));
    ++lane.requests;
    stop_deadline();
    // A session may be changed and destroyed only on the server's thread, so the response is passed back to
    // it.
    lane.workers.post([self = shared_from_this(), home = socket_.get_executor(), &lane]() mutable {
      HttpResponse made = self->slow_->handler(self->asked_);
      boost::asio::post(home, [self = std::move(self), made = std::move(made), &lane]() mutable {
        --lane.requests;
        self->answer(std::move(made));
      });
    });
  }

  void answer(HttpResponse made) {
    const auto& request = parser_->get();
    const bool is_whole = parser_->is_done();
    const bool keep_alive = is_whole && request.keep_alive();
    std::string bytes = head_of(made, asked_, keep_alive);
    if (request.method() != http::verb::head) bytes += made.body;
    if (!is_whole) return write(std::move(bytes), &Session::discard);
    write(std::move(bytes), keep_alive ? &Session::read : &Session::end);
  }

  // A socket that is closed with unread bytes is reset, and the peer might never see the response. So the
  // rest of a refused request is read, until the peer closes or the deadline passes.
  void discard() {
    received_.clear();
    if (!routes_.tls && !std::exchange(is_half_closed_, true)) ::shutdown(socket_.native_handle(), SHUT_WR);
    receive(&Session::discard);
  }

  void write(std::string bytes, Step then) {
    response_ = std::move(bytes);
    sent_ = 0;
    after_write_ = then;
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
    std::string().swap(response_);
    received_.empty() ? (this->*after_write_)() : soon(after_write_);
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
  boost::asio::steady_timer timer_;
  Clock::time_point deadline_;  // counts while it has a place
  Routes& routes_;
  List& waiting_;
  std::optional<List::iterator> place_;
  std::string peer_;
  std::string received_;  // received, but not parsed yet
  std::optional<http::request_parser<http::string_body>> parser_;
  HttpRequest asked_;
  const SlowRoute* slow_ = nullptr;
  Treatment treatment_;
  std::string response_;
  size_t sent_ = 0;
  Step after_read_ = nullptr, after_write_ = nullptr;
  bool is_half_closed_ = false;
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

HttpResponse error_response(unsigned status, std::string_view why, std::string_view code) {
  nlohmann::json body{{"error", why}};
  if (!code.empty()) body["code"] = code;
  return {status, "application/json", json_text(body) + "\n"};
}

HttpServer::HttpServer() : impl_(std::make_unique<Impl>()) {}
HttpServer::~HttpServer() { stop(); }

void HttpServer::route(const std::string& method, const std::string& path, Handler handler) {
  impl_->routes.whole[{method, path}] = std::move(handler);
}

void HttpServer::route_below(const std::string& path, Handler handler, Sorter sorter) {
  impl_->routes.below[path] = {std::move(handler), std::move(sorter)};
}

void HttpServer::guard(Guard guard) { impl_->routes.guard = std::move(guard); }

void HttpServer::use_tls(std::shared_ptr<const transport::TlsServer> tls, HandshakeFailed on_failure) {
  impl_->routes.tls = std::move(tls);
  impl_->routes.on_failed_handshake = std::move(on_failure);
}

Status HttpServer::start(const std::string& address, const std::string& setting) {
  const AddressParts parts = split_address(address);
  if (!parts.port) return fail(Errc::kInvalidArgument, setting + ": expected host:port, got " + address);
  const std::string_view host = parts.host.empty() ? every_interface(impl_->io) : parts.host;
  error_code error;
  tcp::resolver resolver(impl_->io);
  const auto found = resolver.resolve(host, *parts.port, tcp::resolver::passive, error);
  const auto complain = [&](bool lasts) {
    return fail(lasts ? Errc::kInvalidArgument : Errc::kIo,
                setting + ": " + address + ": " + error.message() +
                    "; stop the process that is using this port, or choose another address");
  };
  if (error) return complain(error != boost::asio::error::host_not_found_try_again);
  const tcp::endpoint endpoint = found.begin()->endpoint();
  impl_->acceptor.open(endpoint.protocol(), error);
  if (!error && endpoint.protocol() == tcp::v6())
    impl_->acceptor.set_option(boost::asio::ip::v6_only(false), error);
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
  for (LaneState& lane : impl_->routes.lanes) lane.workers.stop();
}

}  // namespace tributary::admin
