#include "controller/founding_listener.h"

#include "tributary/net/executors.h"

#include "tributary/security/authorizer.h"
#include "tributary/wire/api_versions_table.h"
#include "tributary/wire/messages/api_versions.h"
#include "tributary/wire/messages/header.h"
#include "tributary/wire/messages/sasl_authenticate.h"
#include "tributary/wire/messages/sasl_handshake.h"

namespace tributary::broker {
namespace {

constexpr size_t kLargestFoundersFrame = 64 << 10;

template <typename Response>
std::vector<uint8_t> founders_frame(const wire::RequestHeader& header, int16_t version,
                                    const Response& response) {
  wire::Writer out;
  out.write_int32(0);
  wire::ResponseHeader head;
  head.correlation_id = header.correlation_id;
  head.encode(out, wire::response_header_version(header.api_key, header.api_version));
  response.encode(out, version);
  out.patch_int32(0, static_cast<int32_t>(out.size() - sizeof(int32_t)));
  return out.to_vector();
}

template <typename... Requests>
std::vector<uint8_t> founders_versions(const wire::RequestHeader& header) {
  wire::ApiVersionsResponse response;
  response.api_keys = {
      {static_cast<int16_t>(Requests::kKey), Requests::kMinVersion, Requests::kMaxVersion, {}}...};
  const bool known = header.api_version <= wire::ApiVersionsRequest::kMaxVersion;
  if (!known) response.error_code = wire::ErrorCode::kUnsupportedVersion;
  return founders_frame(header, known ? header.api_version : int16_t{0}, response);
}

void send_frame(net::Connection& connection, uint64_t sequence, ByteView frame) {
  net::Outgoing out;
  out.writer.write_raw(frame);
  connection.complete(sequence, std::move(out));
}

}  // namespace

FoundingListener::FoundingListener(net::NetContext& context, const config::Values& values,
                                   net::BoundListener listener, boost::asio::io_context& loop, Serve serve)
    : IoThread(context),
      values_(values),
      listener_(std::move(listener)),
      host_loop_(loop),
      serve_(std::move(serve)),
      acceptor_(*this, listener_,
                {[] { return net::Acceptor::ConnectionLimits{SIZE_MAX, SIZE_MAX, INT32_MAX}; },
                 [this](Descriptor socket, const auto& peer, net::ConnectionCounts::Place place) {
                   adopt(std::move(socket), peer, listener_, std::move(place));
                 }}) {}

FoundingListener::~FoundingListener() {
  acceptor_.stop();
  post([this] {
    flush_connections();
    close_connections();
    loop().stop();
  });
  thread_.join();
  if (listener_.workers) listener_.workers->drop_handlers();
  release_connections();
}

Status FoundingListener::start() {
  TRIBUTARY_TRY(thread_.open());
  TRIBUTARY_TRY(acceptor_.bind(listener_.host, listener_.port));
  TRIBUTARY_TRY(acceptor_.start());
  post([this] { reap_idle(); });
  thread_.start();
  return {};
}

bool FoundingListener::may_found(const security::Principal& principal) const {
  if (values_.get_string("authorizer.class.name").empty()) return true;
  return security::Authorizer(values_.get_string("super.users"), false).is_super_user(principal);
}

// Other nodes send all kinds of requests until they learn that this one has no cluster. That is no fault.
void FoundingListener::dispatch(std::shared_ptr<net::Connection> connection, uint64_t sequence,
                                ByteView frame, const net::BufferPtr&, net::MemoryShare) {
  if (frame.size() < 8 || frame.size() > kLargestFoundersFrame)
    return connection->close("the request has an invalid size for a node that is forming a cluster");
  wire::Reader in(frame);
  wire::RequestHeader header;
  const auto key = static_cast<wire::ApiKey>(load_be<int16_t>(frame.data()));
  if (!header.decode(
          in, wire::request_header_version(static_cast<int16_t>(key), load_be<int16_t>(frame.data() + 2))))
    return connection->reject("malformed request header");
  if (key == wire::ApiKey::kApiVersions)
    return send_frame(*connection, sequence,
                      founders_versions<wire::SaslHandshakeRequest, wire::ApiVersionsRequest,
                                        wire::SaslAuthenticateRequest, wire::FindFoundersRequest>(header));
  if (key != wire::ApiKey::kFindFounders) return connection->close("this node has no cluster yet");
  if (const auto& principal = connection->caller().principal; !may_found(principal))
    return connection->refuse_login(fmt::format(
        "nodes authenticate as {:?}, which is not in super.users; only super users can form a cluster",
        std::string_view(principal.text).substr(0, 200)));
  const ByteView body = frame.last(in.remaining());
  net::post(host_loop_, [this, weak = std::weak_ptr(connection), sequence, header,
                         body = std::vector(body.begin(), body.end())] {
    wire::Reader reader(body);
    wire::FindFoundersRequest request;
    std::vector<uint8_t> answer;
    if (request.decode(reader, header.api_version))
      serve_(request,
             [&](const auto& response) { answer = founders_frame(header, header.api_version, response); });
    post([weak, sequence, answer = std::move(answer)] {
      const auto asking = weak.lock();
      if (asking)
        answer.empty() ? asking->reject("malformed FindFounders request")
                       : send_frame(*asking, sequence, answer);
    });
  });
}

void FoundingListener::refuse(std::shared_ptr<net::Connection> connection, uint64_t, ByteView,
                              wire::ErrorCode error) {
  connection->close(wire::error_name(error));
}

}  // namespace tributary::broker
