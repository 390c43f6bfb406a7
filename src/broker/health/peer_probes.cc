#include "health/peer_probes.h"

#include "cluster/metadata_source.h"
#include "security/node_security.h"
#include "shard/endpoint.h"
#include "tributary/wire/own_tags.h"

namespace tributary::broker {
namespace {

constexpr int64_t kProbeTimeoutMs = 8000;
constexpr ptrdiff_t kMostProbesAtOnce = 12;
constexpr int64_t kSlowProbeMs = 500, kProbeRestMs = 40'000;

// The request has a view of the text.
struct SentProbe {
  std::string text;
  wire::ApiVersionsRequest request{"tributary", TRIBUTARY_VERSION};
};

}  // namespace

PeerProbes::PeerProbes(ClusterService& cluster, PeerRoutes routes, bool is_rehearsal,
                       std::function<void()> on_outcome)
    : cluster_(cluster),
      routes_(std::move(routes)),
      is_rehearsal_(is_rehearsal),
      on_outcome_(std::move(on_outcome)) {}

bool PeerProbes::is_settled() const {
  return std::ranges::all_of(peers_, [](const auto& peer) { return peer.second.is_settled(); });
}

// Voters that are fixed in the files have only one address, whatever listeners they have.
std::map<PeerId, Endpoint> PeerProbes::find_peers() const {
  std::map<PeerId, Endpoint> found;
  MetadataSource& source = *cluster_.metadata_source;
  if (routes_.to_controllers) {
    for (const quorum::Voter& voter : source.quorum().describe(node_.clock.wall_ms()).nodes) {
      const auto named =
          std::ranges::find(voter.endpoints, routes_.to_controllers->listener, &Endpoint::name);
      if (named != voter.endpoints.end()) {
        found[{false, voter.id}] = *named;
      } else if (!is_rehearsal_ && !voter.endpoints.empty()) {
        found[{false, voter.id}] = voter.endpoints.front();
      }
    }
    const size_t seeds = found.empty() || is_rehearsal_ ? routes_.seeds.size() : 0;
    for (size_t i = 0; i < seeds; ++i)
      found[{false, NodeId{-2 - static_cast<int32_t>(i)}}] = routes_.seeds[i];
  }
  if (const control::ImagePtr image = source.follower().image(); image && routes_.to_brokers) {
    for (const auto& [id, broker] : image->brokers()) {
      const auto* at = endpoint_on(*broker, routes_.to_brokers->listener);
      if (!broker->fenced) found[{true, id}] = at != nullptr ? Endpoint{"", at->host, at->port} : Endpoint{};
    }
  }
  std::erase_if(found, [&](const auto& peer) { return peer.first.node == node_.node_id; });
  return found;
}

void PeerProbes::follow_cluster() {
  const std::map<PeerId, Endpoint> found = find_peers();
  std::erase_if(peers_, [&](const auto& peer) {
    const auto same = found.find(peer.first);
    return same == found.end() || same->second != peer.second.address;
  });
  for (const auto& [id, address] : found) peers_.try_emplace(id, ProbedPeer{address});
}

void PeerProbes::make_all_due() {
  for (auto& [id, peer] : peers_) peer.is_due = peer.wants_probe = true;
}

void PeerProbes::make_due(const std::function<bool(PeerId, const ProbedPeer&)>& is_meant) {
  for (auto& [id, peer] : peers_) peer.is_due = peer.is_due || is_meant(id, peer);
}

void PeerProbes::make_oldest_due(size_t count) {
  std::vector<ProbedPeer*> waiting;
  for (auto& [id, peer] : peers_) {
    if (!peer.is_due && !rests(peer)) waiting.push_back(&peer);
  }
  std::ranges::sort(waiting, {}, &ProbedPeer::tried_ms);
  waiting.resize(std::min(count, waiting.size()));
  for (ProbedPeer* peer : waiting) peer->is_due = true;
}

bool PeerProbes::rests(const ProbedPeer& peer) const {
  const int64_t age_ms = node_.clock.monotonic_ns() / 1'000'000 - peer.tried_ms;
  return peer.outcome == ProbedPeer::Outcome::kAdmitted && age_ms < kProbeRestMs &&
         (peer.channel ? age_ms : peer.took_ms) > kSlowProbeMs;
}

void PeerProbes::run() {
  auto under_way =
      std::ranges::count_if(peers_, [](const auto& peer) { return peer.second.channel != nullptr; });
  for (auto& [id, peer] : peers_) {
    if (!peer.is_due || peer.channel || under_way == kMostProbesAtOnce) continue;
    begin(id, peer);
    under_way += peer.channel ? 1 : 0;
  }
}

void PeerProbes::begin(PeerId id, ProbedPeer& peer) {
  const std::optional<PeerRoute>& route = id.is_broker ? routes_.to_brokers : routes_.to_controllers;
  TRIBUTARY_ASSERT(route.has_value(), "there is no way to {} {}", id.role(), raw(id.node));
  peer.is_due = false;
  peer.tried_ms = node_.clock.monotonic_ns() / 1'000'000;
  if (peer.address.host.empty()) {
    peer.outcome = ProbedPeer::Outcome::kRefused;
    peer.cause = fmt::format("it has no listener {}", route->listener);
    return;
  }
  const auto sent = std::make_shared<SentProbe>();
  sent->text = to_text(
      ProbeQuestion{node_.node_id, std::string(route->security.sasl ? route->security.sasl->mechanism() : ""),
                    peer.wants_probe && !is_rehearsal_, is_rehearsal_, route->chain, route->host,
                    node_.security->tls().own_subject(route->listener)});
  sent->request.unknown_tags.add(wire::kOwnTag, as_bytes(sent->text));
  peer.wants_probe = false;
  peer.channel = net::Peers{node_.control, route->security}.channel("probe");
  peer.channel->call<wire::ApiVersionsResponse>(peer.address, sent->request, kProbeTimeoutMs,
                                                [weak = weak_from_this(), id, sent, &channel = *peer.channel](
                                                    const wire::ApiVersionsResponse* response) {
                                                  if (const auto self = weak.lock())
                                                    self->take(id, channel, response);
                                                });
}

void PeerProbes::take(PeerId id, const net::PeerChannel& channel, const wire::ApiVersionsResponse* response) {
  using enum ProbedPeer::Outcome;
  const auto found = peers_.find(id);
  if (found != peers_.end() && found->second.channel.get() == &channel) {
    ProbedPeer& peer = found->second;
    const auto told = response != nullptr ? wire::find_own_tag(response->unknown_tags) : std::nullopt;
    peer.answer = read_probe_answer(as_text(told.value_or(ByteView()))).value_or(ProbeAnswer{});
    peer.cause = response != nullptr ? peer.answer.refusal : channel.fault();
    peer.failed_authentication = response == nullptr && channel.failed_authentication();
    const bool is_unanswered = response == nullptr && !channel.was_denied();
    peer.outcome = peer.cause.empty() ? kAdmitted : is_unanswered ? kUnanswered : kRefused;
    peer.wants_probe = peer.wants_probe || response == nullptr;
    peer.took_ms = node_.clock.monotonic_ns() / 1'000'000 - peer.tried_ms;
    peer.channel.reset();
  }
  run();
  on_outcome_();
}

}  // namespace tributary::broker
