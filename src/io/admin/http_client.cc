#include "tributary/admin/http_client.h"

#include <fmt/format.h>

#include <boost/asio/connect.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/write.hpp>

#include "http_parts.h"
#include "tributary/base/endpoint.h"

namespace tributary::admin {
namespace {

namespace asio = boost::asio;
namespace http = boost::beast::http;
using asio::ip::tcp;
using boost::system::error_code;

constexpr size_t kMaxAnswer = 64 << 20;  // the state of a busy Mesos agent has megabytes

struct Target {
  std::string host, port, path;
  std::string authority;  // host and port as they are in the URL
};

Target target_of(std::string_view url) {
  url.remove_prefix(std::min(url.size(), url.find("//") + 2));
  const size_t slash = std::min(url.find('/'), url.size());
  const std::string_view authority = url.substr(0, slash);
  const AddressParts parts = split_address(authority);
  return {std::string(parts.host), std::string(parts.port.value_or("80")),
          slash == url.size() ? "/" : std::string(url.substr(slash)), std::string(authority)};
}

std::string request_of(const std::string& method, const Target& target, const std::string& header) {
  return fmt::format("{} {} HTTP/1.1\r\nHost: {}\r\nUser-Agent: tributary/" TRIBUTARY_VERSION
                     "\r\nAccept: */*\r\nConnection: close\r\n{}{}{}\r\n",
                     method, target.path, target.authority, method == "GET" ? "" : "Content-Length: 0\r\n",
                     header, header.empty() ? "" : "\r\n");
}

// One request and its response. The io_context must have stopped before this object is destroyed.
class Exchange {
  // Returns a handler that stores an error, or calls `next` if there is none.
  template <typename Next>
  auto then(Next next) {
    return [this, next = std::move(next)](const error_code& error, const auto& result) {
      error_ = error;
      if (!error) next(result);
    };
  }

 public:
  Exchange(asio::io_context& io, Target target, std::string request)
      : resolver_(io), socket_(io), target_(std::move(target)), request_(std::move(request)) {
    parser_.eager(true);
    parser_.body_limit(kMaxAnswer);
  }

  void start() {
    resolver_.async_resolve(target_.host, target_.port,
                            then([this](const tcp::resolver::results_type& found) {
                              asio::async_connect(socket_, found, then([this](const auto&) { send(); }));
                            }));
  }

  Result<HttpResponse> outcome() {
    if (error_) return fail(Errc::kIo, target_.host + ": " + error_.message());
    if (!parser_.is_done()) return fail(Errc::kIo, target_.host + " did not answer");
    auto& answer = parser_.get();
    return HttpResponse{answer.result_int(), std::string(answer[http::field::content_type]),
                        std::move(answer.body())};
  }

 private:
  void send() {
    asio::async_write(socket_, asio::buffer(request_), then([this](size_t) { read_more(); }));
  }
  void read_more() {
    error_ = parse(parser_, received_);
    if (error_ || parser_.is_done()) return;
    socket_.async_read_some(asio::buffer(piece_), [this](const error_code& error, size_t size) {
      received_.append(piece_.data(), size);
      error_ = error;
      // This ends a body without a stated length. The parser aborts if it has seen nothing.
      if (error == asio::error::eof && parser_.got_some()) parser_.put_eof(error_);
      if (!error) read_more();
    });
  }

  tcp::resolver resolver_;
  tcp::socket socket_;
  const Target target_;
  const std::string request_;
  std::array<char, 65'536> piece_;
  std::string received_;  // received, but not parsed yet
  http::response_parser<http::string_body> parser_;
  error_code error_;
};

}  // namespace

Result<HttpResponse> ask_http(const std::string& method, const std::string& url, const std::string& header,
                              std::chrono::milliseconds patience) {
  const Target target = target_of(url);
  asio::io_context io(1);
  Exchange exchange(io, target, request_of(method, target, header));
  exchange.start();
  io.run_for(patience);
  return exchange.outcome();
}

}  // namespace tributary::admin
