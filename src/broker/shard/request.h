// A request, from the arrival of its complete frame until its response is passed to the connection. It lives
// on the connection's shard. Code on other threads holds the pointer and posts back. A request is answered
// exactly once: by respond() or, for acks=0, by finish_silently(). If it is destroyed without either, the
// connection is closed, so that no client waits forever.
#pragma once
#include <functional>
#include <memory>
#include <vector>

#include "shard/access.h"
#include "shard/api.h"
#include "shard/request_quota.h"
#include "shard/shard.h"
#include "tributary/base/bytes.h"
#include "tributary/net/connection.h"
#include "tributary/wire/arena.h"
#include "tributary/wire/messages/header.h"
#include "tributary/wire/writer.h"

namespace tributary::broker {

class Request {
 public:
  Request(std::shared_ptr<net::Connection> connection, uint64_t sequence, const Api& api,
          wire::RequestHeader header, ByteView body, net::BufferPtr frame, net::MemoryShare memory);
  ~Request();
  Request(const Request&) = delete;
  Request& operator=(const Request&) = delete;

  const Api& api() const { return api_; }
  int16_t version() const { return header_.api_version; }
  const wire::RequestHeader& header() const { return header_; }
  std::string_view client_id() const { return header_.client_id.value_or(""); }
  // Only this request refers to these bytes, so batches are stamped in place.
  ByteView body() const { return body_; }
  // Copies the used parts of the frame and releases the input chunk that holds it. For requests that may wait
  // for a long time. Call it before the body is decoded.
  void copy_out_of_input_chunk();
  // The frame and a share of its memory, for code that appends `batch` of the frame elsewhere.
  struct HeldFrame {
    net::BufferPtr bytes;
    net::MemoryShare memory;
  };
  HeldFrame hold(ByteView batch) { return {frame_, memory_.split(batch.size())}; }
  // After this call, only code that holds the frame may read what was decoded from it.
  void release_frame();
  net::Connection& connection() const { return *connection_; }
  const security::Caller& caller() const { return connection_->caller(); }
  // What the caller may do by the rules that a shard has now. For the brokers' listeners: on the others,
  // shards may have no image yet. Call access_on() on that shard.
  Access access_on(const Shard& here) const {
    const Node& shared = here.node();
    return shared.has_authorizer ? Access(*shared.access_control, here.image().get(), caller(), api_.key)
                                 : Access();
  }
  Access access() const { return access_on(shard()); }
  bool authorize(AclOperation operation, AclResource resource) const {
    return access().authorize(operation, resource);
  }
  RequestQuota& quota() { return quota_; }
  Shard& shard() const { return static_cast<Shard&>(connection_->thread()); }
  Node& node() const { return shard().node(); }
  Services& services() const { return shard().services(); }
  wire::Arena& arena() { return arena_; }
  int64_t received_ns() const { return received_ns_; }

  // Encodes the response and passes it to the connection. Call it on the connection's shard. `owners` live
  // until the response is sent. `files` have the records that are sent from files.
  template <typename Response>
  void respond(const Response& response, std::vector<std::shared_ptr<const void>> owners = {},
               std::vector<net::FilePart> files = {}) {
    respond_as(response, version(), std::move(owners), std::move(files));
  }
  template <typename Response>
  void respond_as(const Response& response, int16_t body_version,
                  std::vector<std::shared_ptr<const void>> owners = {},
                  std::vector<net::FilePart> files = {}) {
    net::Outgoing out{begin_answer(), std::move(owners), std::move(files), {}};
    encode_with_pause(response, out.writer, body_version);
    finish(std::move(out));
  }
  // For responses that were encoded elsewhere. `body` is sent unchanged after the header.
  void respond_encoded(ByteView body, std::shared_ptr<const void> owner);
  // Refuses the whole request, in the form of its API. The body must still be there.
  void refuse(const WholeRefusal& refusal);
  void refuse(wire::ErrorCode error, std::string_view message = {}) { refuse(WholeRefusal{error, message}); }
  void finish_silently();
  void close_connection(std::string_view why);
  // `cancel` runs on the shard if the client stops sending or the connection closes before the request is
  // answered. A client that has only stopped sending may still want the response.
  void on_close(std::function<void()> cancel);
  void count_error();
  // The body cannot be decoded. Counts and logs this and closes the connection, as Kafka does.
  void reject_malformed();

 private:
  template <typename Response>
  void encode_with_pause(const Response& response, wire::Writer& out, int16_t body_version) {
    if constexpr (requires { response.throttle_time_ms; }) {
      if (const int32_t pause_ms = quota_.finish(response.throttle_time_ms); pause_ms > 0) {
        Response told = response;
        told.throttle_time_ms = pause_ms;
        return told.encode(out, body_version);
      }
    }
    response.encode(out, body_version);
  }
  wire::Writer begin_answer() const;
  ApiProbe& probe() const;
  void audit(const wire::Writer& answer) const;
  void mark_answered();
  void finish(net::Outgoing out, size_t kept_alive = 0);

  std::shared_ptr<net::Connection> connection_;
  uint64_t sequence_;
  const Api& api_;
  wire::RequestHeader header_;
  ByteView body_;
  net::BufferPtr frame_;
  net::MemoryShare memory_;
  wire::Arena arena_;
  int64_t received_ns_;
  RequestQuota quota_;
  bool answered_ = false;
};
using RequestPtr = std::shared_ptr<Request>;

}  // namespace tributary::broker
