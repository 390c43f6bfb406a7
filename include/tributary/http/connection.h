// Sends HTTP requests with libcurl and waits for the answers.
#pragma once
#include <curl/curl.h>

#include <atomic>
#include <chrono>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/base/result.h"

namespace tributary::http {

using Headers = std::map<std::string, std::string>;  // names in lower case
using Deadline = std::chrono::steady_clock::time_point;

struct Request {
  std::string method = "GET";
  std::string origin{};  // http(s)://host[:port]
  std::string path{};    // encoded, as it is sent
  std::string query{};   // likewise
  Headers headers{};
  ByteView content{};  // of a PUT or POST
  uint64_t largest_answer = 64 << 10;
  bool negotiates = false;  // logs in with Kerberos
};

struct Answer {
  long status = 0;
  Headers headers;
  std::vector<uint8_t> body;  // the first 64 KiB if the status is an error

  bool is_success() const { return status / 100 == 2; }
  std::string header(const std::string& name) const {
    const auto found = headers.find(name);
    return found == headers.end() ? "" : found->second;
  }
};

struct ConnectionOptions {
  std::chrono::milliseconds connect_timeout;
  std::chrono::milliseconds stall_timeout;  // the longest time with less than 1 KiB per second
  std::string ca_file = "";                 // empty: the system's
  bool use_proxy = true;                    // the one that the environment names, if any
  const std::atomic<bool>* cancelled = nullptr;
  bool has_transfers = false;  // a large exchange outlasts its deadline for as long as it makes progress
};

// Keeps the network connection between requests. One thread at a time.
class Connection {
 public:
  explicit Connection(ConnectionOptions options);

  // An answer with any status is a success. Fails with kIo if another attempt may succeed, with
  // kInvalidArgument if something has to be changed first, or with kCancelled.
  Result<Answer> exchange(const Request& request, Deadline deadline);
  // Bytes of the contents in the last exchange.
  uint64_t sent_bytes() const { return static_cast<uint64_t>(number(CURLINFO_SIZE_UPLOAD_T)); }
  uint64_t received_bytes() const { return static_cast<uint64_t>(number(CURLINFO_SIZE_DOWNLOAD_T)); }

 private:
  template <auto close>
  struct Closer {
    void operator()(void* handle) const { close(handle); }
  };

  void prepare(const Request& request);
  Result<CURLcode> run(Deadline deadline, size_t content_bytes);
  curl_off_t unacknowledged_bytes() const;
  curl_off_t number(CURLINFO what) const;

  const ConnectionOptions options_;
  const std::unique_ptr<CURLM, Closer<curl_multi_cleanup>> multi_;
  const std::unique_ptr<CURL, Closer<curl_easy_cleanup>> easy_;
  curl_socket_t socket_ = CURL_SOCKET_BAD;  // the newest one
};

// Makes one attempt at a server nearby, without a proxy or redirects. `header` is "Name: value" or empty.
Result<Answer> ask_nearby(const std::string& method, const std::string& url, std::string_view header,
                          std::chrono::milliseconds timeout);

}  // namespace tributary::http
