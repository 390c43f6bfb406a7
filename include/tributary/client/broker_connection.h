// A BrokerConnection talks to one broker. It greets it and logs in, then sends one request at a time, each in
// the newest version that both sides know. Transport errors are Errc::kIo; after one the connection cannot be
// used any more. Errc::kDenied means that a certificate or the login was refused, Errc::kCancelled that a
// signal ended a wait, Errc::kUnsupported that the broker does not serve the API, Errc::kCorruption that
// bytes do not decode. Only one thread may use it.
#pragma once
#include <vector>

#include "tributary/client/channel.h"
#include "tributary/client/socket.h"
#include "tributary/wire/api_key.h"
#include "tributary/wire/long_string_watch.h"
#include "tributary/wire/reader.h"
#include "tributary/wire/writer.h"

namespace tributary::client {

// Holds a decoded response and the bytes that its views point into. The views stay valid when it moves.
template <typename Message>
struct Answer {
  Answer() = default;
  Answer(Answer&&) noexcept = default;
  Answer& operator=(Answer&&) noexcept = default;
  ~Answer() = default;

  const Message* operator->() const { return &message; }
  const Message& operator*() const { return message; }

  std::vector<uint8_t> bytes;
  Message message;
  int16_t version = 0;
};

// For how long the views of an Answer are valid.
enum class Views {
  kOwned,
  kUntilNextRequest,  // they point into the connection, which saves a copy of the response
};

using client::Feature;
using client::VersionRange;

struct ConnectionOptions {
  client::Security security;
  bool trace = false;  // prints requests to stderr
  Deadline last;       // after a failure, it finds out what the port speaks until then
};

class BrokerConnection {
 public:
  static Result<BrokerConnection> open(const Address& address, Deadline deadline,
                                       const ConnectionOptions& options);
  // Also accepts the listener of a controller.
  static Result<BrokerConnection> open_any(const Address& address, Deadline deadline,
                                           const ConnectionOptions& options);

  template <typename Response, typename Request>
  Result<Answer<Response>> call(const Request& request, Deadline deadline,
                                int16_t max_version = Request::kMaxVersion, Views views = Views::kOwned) {
    TRIBUTARY_ASSIGN(const int16_t version, negotiate(Request::kKey, {Request::kMinVersion, max_version}));
    return call_at<Response>(request, version, deadline, views);
  }

  bool serves(wire::ApiKey key) const {
    return channel_->greeting().apis.contains(static_cast<int16_t>(key));
  }
  const Address& address() const { return address_; }
  const std::vector<Feature>& features() const { return channel_->greeting().features; }

  // A request has failed or was interrupted, so its response may still arrive. Further requests fail.
  bool is_broken() const { return is_broken_; }

 private:
  BrokerConnection(Descriptor socket, Address address, const ConnectionOptions& options);

  template <typename Response, typename Request>
  Result<Answer<Response>> call_at(const Request& request, int16_t version, Deadline deadline, Views views) {
    wire::Writer body;
    wire::LongStringWatch strings;
    request.encode(body, version);
    if (strings.too_long() > 0) return too_long(strings.too_long());
    Answer<Response> answer;
    answer.version = version;
    TRIBUTARY_ASSIGN(const ByteView received, exchange(Request::kKey, version, body, deadline));
    if (views == Views::kOwned) answer.bytes.assign(received.begin(), received.end());
    wire::Reader in(views == Views::kOwned ? ByteView(answer.bytes) : received);
    if (!decode_header(in, Request::kKey, version) || !answer.message.decode(in, version)) {
      return undecodable(Request::kKey, version);
    }
    return answer;
  }

  Status advance(Deadline deadline);
  Error explain_failed_greeting(Error error, const ConnectionOptions& options) const;
  Result<int16_t> negotiate(wire::ApiKey key, VersionRange ours) const;
  // Sends the frame and returns what follows the size of its answer, which is valid until the next one.
  Result<ByteView> exchange(wire::ApiKey key, int16_t version, wire::Writer& body, Deadline deadline);
  bool decode_header(wire::Reader& in, wire::ApiKey key, int16_t version) const;
  tl::unexpected<Error> undecodable(wire::ApiKey key, int16_t version) const;
  static tl::unexpected<Error> too_long(size_t bytes);

  Address address_;
  std::unique_ptr<client::Channel> channel_;
  bool trace_;
  bool is_broken_ = false;
  int32_t correlation_ = 0;
};

}  // namespace tributary::client
