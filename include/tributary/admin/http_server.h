// The operator's HTTP port. It has a thread of its own, so it answers while shards recover logs or are busy.
// It has limits for bodies and connections. It sends no CORS headers, so web pages of other origins can read
// nothing from it. Set the routes, the guard and TLS before start().
// Handlers run on the server's thread. Those of route_below() may take long, so they run on other threads.
#pragma once
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tributary/base/result.h"
#include "tributary/transport/tls.h"

namespace tributary::admin {

// A browser sends it to another site only if that site agrees by CORS, which this one never does.
inline constexpr std::string_view kBrowserHeader = "x-tributary-request";

// Who has sent a request, and what the port's settings allow them.
struct Caller {
  std::string user = {};  // empty without a login
  bool may_operate = false;
  bool may_read_records = false;  // if the topic's access rules agree
  bool may_export = false;
  std::vector<std::string> logins = {};  // the ways that the port offers: "password", "sign-on"
};

struct HttpRequest {
  std::string path;   // without the query
  std::string query;  // undecoded
  std::string body;
  std::string method = "GET";
  // By name in lower case. The values of a repeated header are joined by commas.
  std::map<std::string, std::string, std::less<>> headers = {};
  std::string peer = {};  // host:port
  bool by_tls = false;
  Caller caller = {};  // the guard sets it

  std::optional<std::string_view> header(std::string_view name) const;
};

struct HttpResponse {
  unsigned status = 200;
  std::string content_type = "text/plain; charset=utf-8";
  std::string body;
  // Cache-Control and Content-Security-Policy replace the defaults, which allow nothing.
  std::map<std::string, std::string> headers = {};
};

// Returns {"error": why}.
HttpResponse error_response(unsigned status, std::string_view why, std::string_view code = {});

// Each lane has threads of its own, so its requests wait for no other lane.
enum class Lane : uint8_t {
  kInOrder,  // one request after another
  kReads,
  kScans,    // with low priority
  kSignOns,  // strangers can ask for them, and they wait for an identity provider
};

struct Treatment {
  Lane lane = Lane::kInOrder;
  size_t body_limit = 1 << 20;
  size_t most_waiting = 64;  // it is refused if its lane has so many requests
};

class HttpServer {
 public:
  using Handler = std::function<HttpResponse(const HttpRequest&)>;
  // These two see each request before its body has arrived.
  using Sorter = std::function<Treatment(const HttpRequest&)>;
  // If it returns a response, the handler does not run.
  using Guard = std::function<std::optional<HttpResponse>(HttpRequest&)>;
  using HandshakeFailed = std::function<void(const std::string& peer, const Error&)>;

  HttpServer();
  ~HttpServer();  // stops

  // `method` is "GET", "PUT" or "POST". The whole path must match.
  void route(const std::string& method, const std::string& path, Handler handler);
  // Handles all methods and all paths with this prefix, unless another route has a longer one. The handler
  // may take long.
  void route_below(const std::string& path, Handler handler, Sorter sorter = nullptr);
  void guard(Guard guard);
  // Null means plaintext.
  void use_tls(std::shared_ptr<const transport::TlsServer> tls, HandshakeFailed on_failure);
  // `address` is "host:port"; port 0 picks a free one. Fails if the port cannot be bound, with
  // kInvalidArgument if another attempt fails the same way. The error names `setting`.
  Status start(const std::string& address, const std::string& setting = "admin.listen");
  uint16_t port() const;
  void stop();

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace tributary::admin
