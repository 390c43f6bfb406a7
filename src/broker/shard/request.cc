#include "shard/request.h"

#include "shard/audit_log.h"
#include "shard/audited_changes.h"
#include "tributary/base/assert.h"
#include "tributary/wire/api_versions_table.h"

namespace tributary::broker {

namespace {
constexpr size_t kSizePrefix = 4;
}

Request::Request(std::shared_ptr<net::Connection> connection, uint64_t sequence, const Api& api,
                 wire::RequestHeader header, ByteView body, net::BufferPtr frame, net::MemoryShare memory)
    : connection_(std::move(connection)),
      sequence_(sequence),
      api_(api),
      header_(std::move(header)),
      body_(body),
      frame_(std::move(frame)),
      memory_(std::move(memory)),
      received_ns_(shard().now_ns()),
      quota_(shard(), *connection_, client_id()) {}

Request::~Request() {
  if (answered_) return;
  // Any thread may destroy the request, together with work that could not be finished.
  Shard& home = shard();
  home.post([connection = std::move(connection_)] {
    connection->close("the broker dropped a request without a response");
  });
}

void Request::copy_out_of_input_chunk() {
  const std::string_view client = client_id();
  net::BufferPtr own = net::make_buffer(client.size() + body_.size());
  if (!client.empty()) std::memcpy(own->data(), client.data(), client.size());
  if (!body_.empty()) std::memcpy(own->data() + client.size(), body_.data(), body_.size());
  const ByteView bytes = own->bytes();
  header_.client_id = as_text(bytes.first(client.size()));
  body_ = bytes.subspan(client.size());
  frame_ = std::move(own);
}

void Request::release_frame() {
  header_.client_id.reset();
  header_.unknown_tags = {};
  body_ = {};
  frame_.reset();
  memory_ = {};
}

wire::Writer Request::begin_answer() const {
  wire::Writer writer(256);
  writer.write_int32(0);  // size, patched in finish
  const int16_t header_version = wire::response_header_version(static_cast<int16_t>(api_.key), version());
  wire::ResponseHeader header;
  header.correlation_id = header_.correlation_id;
  header.encode(writer, header_version);
  return writer;
}

void Request::respond_encoded(ByteView body, std::shared_ptr<const void> owner) {
  net::Outgoing out{begin_answer(), {std::move(owner)}, {}, {}};
  if (body.size() >= sizeof(int32_t) && begins_with_throttle_time(api_.key, version())) {
    out.writer.write_int32(quota_.finish(load_be<int32_t>(body.data())));
    body = body.subspan(sizeof(int32_t));
  } else {
    quota_.finish();
  }
  out.writer.write_raw_by_reference(body);
  finish(std::move(out), body.size());
}

void Request::refuse(const WholeRefusal& refusal) {
  count_error();
  auto body = error_response(api_.key, version(), body_, refusal);
  if (!body) return close_connection(wire::error_name(refusal.code));
  const auto owner = std::make_shared<const std::vector<uint8_t>>(std::move(*body));
  respond_encoded(*owner, owner);
}

void Request::audit(const wire::Writer& answer) const {
  const std::vector<uint8_t> frame = answer.to_vector();
  AuditLog::note_changes(
      &caller(), client_id(),
      changes_made(api_.key, version(), body_, ByteView(frame).subspan(begin_answer().size())));
}

void Request::mark_answered() {
  shard().assert_owner();
  TRIBUTARY_ASSERT(!answered_, "a {} request was answered twice", wire::api_name(api_.key));
  answered_ = true;
}

void Request::finish(net::Outgoing out, size_t kept_alive) {
  mark_answered();
  if (api_.audited) audit(out.writer);
  const size_t size = out.writer.size() - kSizePrefix;
  if (size > INT32_MAX) return connection_->reject("the response would be larger than 2 GiB");
  out.writer.patch_int32(0, static_cast<int32_t>(size));
  const size_t own = out.writer.buffer().size() + kept_alive;
  node().network.response_memory.take_anyway(own);
  out.share = net::MemoryShare(node().network.response_memory, own);
  probe().total_us.record_unshared(static_cast<uint64_t>(shard().now_ns() - received_ns_) / 1000);
  connection_->complete(sequence_, std::move(out));
}

void Request::finish_silently() {
  mark_answered();
  connection_->complete_silently(sequence_);
}

void Request::close_connection(std::string_view why) {
  answered_ = true;
  connection_->close(why);
}

void Request::on_close(std::function<void()> cancel) { connection_->on_close(sequence_, std::move(cancel)); }

void Request::count_error() { probe().errors.add_unshared(); }

ApiProbe& Request::probe() const { return shard().probe().of(api_, connection_->listener().for_controllers); }

void Request::reject_malformed() {
  answered_ = true;
  shard().probe().malformed_requests.add_unshared();
  connection_->reject(fmt::format("malformed {} request, version {}", wire::api_name(api_.key), version()));
}

}  // namespace tributary::broker
