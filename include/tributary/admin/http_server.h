// The operator's HTTP port. It has a thread of its own, so it answers while shards recover logs or are busy.
// It has few routes, small bodies and a limited number of connections. It sends no CORS headers, so web
// pages of other origins can read nothing from it. Set the routes, the guard and TLS before start().
// Handlers run on the server's thread. Those of route_below() may take long, so they run one after the other
// on a second thread.
#pragma once
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "tributary/base/result.h"
#include "tributary/transport/tls.h"

namespace tributary::admin {

struct HttpRequest {
  std::string path;   // without the query
  std::string query;  // undecoded
  std::string body;
  std::string method = "GET";
  // By name in lower case. The values of a repeated header are joined by commas.
  std::map<std::string, std::string, std::less<>> headers = {};
  std::string peer = {};  // host:port
  bool by_tls = false;
  std::string user = {};  // the guard sets it

  std::optional<std::string_view> header(std::string_view name) const;
};

struct HttpResponse {
  unsigned status = 200;
  std::string content_type = "text/plain; charset=utf-8";
  std::string body;
};

class HttpServer {
 public:
  using Handler = std::function<HttpResponse(const HttpRequest&)>;
  // Sees each request before its handler. If it returns a response, the handler does not run.
  using Guard = std::function<std::optional<HttpResponse>(HttpRequest&)>;
  using HandshakeFailed = std::function<void(const std::string& peer, const Error&)>;

  HttpServer();
  ~HttpServer();  // stops

  // `method` is "GET", "PUT" or "POST". The whole path must match.
  void route(const std::string& method, const std::string& path, Handler handler);
  // Handles all methods and all paths with this prefix, unless another route has a longer one. The handler
  // may take long.
  void route_below(const std::string& path, Handler handler);
  void guard(Guard guard);
  // Null means plaintext.
  void use_tls(std::shared_ptr<const transport::TlsServer> tls, HandshakeFailed on_failure);
  // `address` is "host:port"; port 0 picks a free one. Fails if the port cannot be bound, with
  // kInvalidArgument if another attempt fails the same way.
  Status start(const std::string& address);
  uint16_t port() const;
  void stop();

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace tributary::admin
