#include "coordinators/batch_sender.h"

#include "shard/endpoint.h"
#include "tributary/wire/request_frame.h"

namespace tributary::broker {

void BatchSender::pump(NodeId broker) {
  Peer& peer = peers_.at(broker);
  if (broker == shard_.node().node_id) {
    for (const auto& batch : std::exchange(peer.queue, {})) batch->run_here(shard_);
    return;
  }
  peer.lanes.resize(protocol_.connections);
  for (Lane& lane : peer.lanes) {
    if (lane.batch || peer.queue.empty()) continue;
    lane.batch = std::move(peer.queue.front());
    peer.queue.pop_front();
    send(broker, lane);
  }
}

void BatchSender::send(NodeId broker, Lane& lane) {
  const auto known = shard_.image()->find_broker(broker);
  const auto* at =
      known && !known->fenced ? endpoint_on(*known, shard_.node().inter_broker_listener) : nullptr;
  if (at == nullptr) return finish(broker, lane, fail(Errc::kNotFound, "it is not running"));
  const Endpoint address{at->listener, at->host, at->port};
  if (!lane.socket) {
    lane.socket = std::make_shared<net::PeerSocket>(
        shard_, client::ChannelOptions{.client_id = std::string(protocol_.client_id),
                                       .security = shard_.node().to_brokers,
                                       .asks_versions = true});
  }
  if (lane.version < 0) {
    return lane.socket->greet(
        address, protocol_.timeout_ms, [this, broker, &lane](const Result<ByteView>& greeted) {
          const Status chosen = greeted ? choose_version(lane) : tl::unexpected(greeted.error());
          if (!chosen) return finish(broker, lane, chosen);
          peers_.at(broker).queue.push_front(std::move(lane.batch));
          shard_.schedule([this, broker] { pump(broker); });
        });
  }
  const int32_t correlation = correlation_ = correlation_ % (1 << 30) + 1;
  auto frame = wire::frame_request(protocol_.key, lane.version, correlation, protocol_.client_id,
                                   [&](wire::Writer& out) { lane.batch->encode(out, lane.version); });
  lane.socket->exchange(address, std::move(frame), protocol_.timeout_ms,
                        [this, broker, &lane, correlation](Result<ByteView> response) {
                          finish(broker, lane, lane.batch->take(response, lane.version, correlation));
                        });
}

Status BatchSender::choose_version(Lane& lane) const {
  const auto& apis = lane.socket->greeting().apis;
  const auto theirs = apis.find(static_cast<int16_t>(protocol_.key));
  if (theirs == apis.end() || theirs->second.max < protocol_.min_version ||
      theirs->second.min > protocol_.max_version)
    return fail(Errc::kUnsupported,
                "the two brokers have no version of this API in common; upgrade the older broker");
  lane.version = std::min(protocol_.max_version, theirs->second.max);
  return {};
}

void BatchSender::finish(NodeId broker, Lane& lane, const Status& status) {
  if (!status) lane.version = -1;
  // The next connection may have a mended certificate or login.
  if (!status && status.error().code == Errc::kDenied && lane.socket) lane.socket->close();
  if (!status && broker != kNoNode && failures_log_.allow(shard_.now_ns()))
    spdlog::warn("cannot send {} to broker {}: {}", wire::api_name(protocol_.key), raw(broker),
                 status.error().message);
  std::exchange(lane.batch, nullptr)->fail(wire::ErrorCode::kNetworkException);
  if (!peers_.at(broker).queue.empty()) shard_.schedule([this, broker] { pump(broker); });
}

void BatchSender::abandon_fenced(const control::Image& image) {
  for (auto& [id, peer] : peers_) {
    if (const auto broker = image.find_broker(id); broker && !broker->fenced) continue;
    for (Lane& lane : peer.lanes) {
      if (lane.socket) lane.socket->close();
      lane.version = -1;
      if (lane.batch) finish(id, lane, fail(Errc::kNotFound, "it has been fenced"));
    }
  }
}

void BatchSender::stop() {
  stopped_ = true;
  for (auto& [id, peer] : peers_) {
    peer.queue.clear();
    for (Lane& lane : peer.lanes) {
      if (lane.socket) lane.socket->close();
      lane.batch.reset();
    }
  }
}

}  // namespace tributary::broker
