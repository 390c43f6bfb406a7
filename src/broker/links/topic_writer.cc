#include "links/topic_writer.h"

#include "shard/endpoint.h"
#include "shard/shard.h"
#include "tributary/net/peer_frame.h"
#include "tributary/wire/single_produce.h"

namespace tributary::broker {

namespace {
// All brokers that can be in this cluster support this version, and no later feature is needed.
constexpr int16_t kVersion = 9;
constexpr int32_t kProduceTimeoutMs = 30'000;
constexpr size_t kMostAnswerBytes = 1 << 20;
constexpr int32_t kPartition = 0;
}  // namespace

TopicWriter::TopicWriter(Shard& shard, std::string client_id)
    : shard_(shard),
      client_id_(std::move(client_id)),
      socket_(std::make_shared<net::PeerSocket>(
          shard, client::ChannelOptions{client_id_, shard.node().to_brokers, kMostAnswerBytes, false})) {}

// The event loop may still hold an event of the connection, so the socket is destroyed later.
TopicWriter::~TopicWriter() {
  socket_->close();
  shard_.schedule([socket = std::move(socket_)] {});
}

void TopicWriter::write(std::string topic, std::vector<std::vector<uint8_t>> batches, Done done) {
  shard_.assert_owner();
  orders_.push_back({std::move(topic), std::move(batches), 0, std::move(done)});
  if (orders_.size() == 1) shard_.schedule(while_alive_([this] { next(); }));
}

void TopicWriter::next() {
  if (orders_.empty() || socket_->busy()) return;
  const Order& order = orders_.front();
  if (order.written == order.batches.size()) return finish({});
  const control::TopicPtr topic = shard_.image()->find_topic(order.topic);
  if (!topic) return finish(fail(Errc::kNotFound, fmt::format("topic {} does not exist yet", order.topic)));
  const auto leader = shard_.image()->find_broker(topic->partitions[kPartition].leader);
  const auto* address = leader ? endpoint_on(*leader, shard_.node().inter_broker_listener) : nullptr;
  if (address == nullptr) return finish(fail(Errc::kBusy, fmt::format("{} has no leader", order.topic)));
  const auto request =
      wire::single_produce(order.topic, kPartition, order.batches[order.written], kProduceTimeoutMs);
  socket_->exchange({address->listener, address->host, address->port},
                    net::frame_of(request, kVersion, ++correlation_, client_id_), 2 * kProduceTimeoutMs,
                    while_alive_([this](Result<ByteView> answer) { take(std::move(answer)); }));
}

void TopicWriter::take(Result<ByteView> answer) {
  wire::ProduceResponse response;
  if (Status whole = net::decode_answer(answer, response, kVersion, correlation_); !whole)
    return finish(whole);
  const auto outcome = wire::single_outcome(response);
  const auto error = outcome ? (*outcome)->error_code : wire::ErrorCode::kUnknownServerError;
  if (error != wire::ErrorCode::kNone)
    return finish(fail(
        Errc::kBusy, fmt::format("cannot write to {}: {}", orders_.front().topic, wire::error_name(error))));
  ++orders_.front().written;
  shard_.schedule(while_alive_([this] { next(); }));
}

void TopicWriter::finish(const Status& outcome) {
  const Order order = std::move(orders_.front());
  orders_.pop_front();
  if (!orders_.empty()) shard_.schedule(while_alive_([this] { next(); }));
  order.done(outcome);
}

}  // namespace tributary::broker
