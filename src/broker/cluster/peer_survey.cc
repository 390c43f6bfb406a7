#include "cluster/peer_survey.h"

#include <fmt/ranges.h>

#include "cluster/node_numbers.h"
#include "cluster/standing.h"
#include "shard/endpoint.h"
#include "shard/shard.h"
#include "tributary/base/assert.h"
#include "tributary/wire/messages/api_versions.h"
#include "tributary/wire/messages/metadata.h"

namespace tributary::broker {
namespace {

constexpr std::chrono::milliseconds kSurveyEvery{500};
constexpr int64_t kSurveyTimeoutMs = 700;
// Apache Kafka's controllers grant no lease. They fence a broker after 9 s.
constexpr int64_t kLongestBeatPauseMs = 5000;

}  // namespace

void PeerSurvey::close() {
  closed_ = true;
  timer_.cancel();
  forget_peers();
}

bool PeerSurvey::has_controller() const {
  return cluster_.has_controller(node_.clock.monotonic_ns()) &&
         member_.now_ms() - member_.probe().beat_ms < kLongestBeatPauseMs + node_.delays.allowance_ms();
}

void PeerSurvey::look() {
  if (questions_.is_done() && !has_controller()) {
    begin_round();
  } else if (questions_.is_done() && !peers_.empty()) {
    forget_peers();
    publish();
  }
  timer_.after(kSurveyEvery, [this] {
    if (!closed_) look();
  });
}

void PeerSurvey::forget_peers() {
  for (auto& [id, peer] : std::exchange(peers_, {})) {
    survey_.forget(id);
    peer.survey->close();
    peer.relay->close();
  }
}

void PeerSurvey::when_renewed(std::function<void()> then) {
  node_.control.assert_owner();
  for_next_round_.push_back(std::move(then));
  if (questions_.is_done()) begin_round();
}

// Fenced brokers are asked too: they may have come back.
void PeerSurvey::begin_round() {
  TRIBUTARY_ASSERT(questions_.is_done(), "two rounds would run at a time");
  in_round_ = std::exchange(for_next_round_, {});
  const control::Image& image = *member_.image();
  std::erase_if(peers_, [&](const auto& peer) {
    if (image.find_broker(peer.first)) return false;
    survey_.forget(peer.first);
    return true;
  });
  questions_.add();
  for (const auto& [id, broker] : image.brokers()) {
    const auto* at = endpoint_on(*broker, node_.inter_broker_listener);
    if (id == node_.node_id || at == nullptr) continue;
    Peer& peer = peers_[id];
    peer.address = {"", at->host, at->port};
    for (auto* channel : {&peer.survey, &peer.relay}) {
      if (!*channel) *channel = node_.brokers().channel("survey");
    }
    questions_.add();
    ask_offset(id);
  }
  if (questions_.finish_one()) end_round();
}

// ApiVersions tells how far a broker has read the metadata log. A process that has ended leads nothing.
void PeerSurvey::ask_offset(NodeId id) {
  static const wire::ApiVersionsRequest kQuestion{"tributary", TRIBUTARY_VERSION};
  const Peer& peer = peers_.at(id);
  peer.survey->call<wire::ApiVersionsResponse>(
      peer.address, kQuestion, kSurveyTimeoutMs, [this, id](const wire::ApiVersionsResponse* answer) {
        if (closed_) return;
        const bool is_ahead =
            answer != nullptr && answer->finalized_features_epoch > member_.image()->offset();
        if (is_ahead) return ask_brokers(id, answer->finalized_features_epoch);
        survey_.note_no_news(id);
        end_question(id, answer != nullptr || peers_.at(id).survey->was_refused());
      });
}

// Metadata lists the brokers that are not fenced.
void PeerSurvey::ask_brokers(NodeId id, Offset offset) {
  static const auto kQuestion = [] {
    wire::MetadataRequest no_topics;
    no_topics.topics.emplace();
    return no_topics;
  }();
  const Peer& peer = peers_.at(id);
  peer.survey->call<wire::MetadataResponse>(
      peer.address, kQuestion, kSurveyTimeoutMs, [this, id, offset](const wire::MetadataResponse* answer) {
        if (closed_) return;
        const bool answered = answer != nullptr && answer->cluster_id == node_.cluster_id;
        const auto is_self = [this](const auto& broker) { return broker.node_id == raw(node_.node_id); };
        if (answered && std::ranges::none_of(answer->brokers, is_self) && survey_.note_fenced(id, offset))
          publish();  // at once: silent brokers delay the round
        end_question(id, answered);
      });
}

void PeerSurvey::end_question(NodeId id, bool answered) {
  survey_.note_answer(id, answered, member_.now_ms());
  if (questions_.finish_one()) end_round();
}

void PeerSurvey::end_round() {
  publish();
  for (auto& then : std::exchange(in_round_, {})) then();
  if (!for_next_round_.empty()) begin_round();
}

void PeerSurvey::publish() {
  const replica::Standing standing = survey_.standing(member_.now_ms());
  for (auto& shard : node_.shards)
    shard->post([&shard = *shard, standing] { shard.roles().set_standing(standing); });
  report(standing);
}

void PeerSurvey::report(const replica::Standing& standing) {
  // A broker that starts or stops has no lease either.
  if (member_.now_ms() - member_.probe().beat_ms < kSurveyTimeoutMs) return node_.problems.clear(kCutOff);
  std::string text;
  if (standing.fenced_at > member_.image()->offset() && !peers_.empty()) {
    text =
        "this broker cannot reach the active controller and has been fenced, so it redirects its clients to "
        "the other brokers; check the network between this broker and the controllers in both directions";
  } else if (!standing.silent.empty()) {
    text = fmt::format(
        "this broker cannot reach an active controller, and these brokers are unresponsive: {}; start them "
        "if they are down. If they are running, check their logs and the network",
        fmt::join(node_numbers(standing.silent), ", "));
  }
  if (text.empty()) return node_.problems.clear(kCutOff);
  node_.problems.raise({std::string(kCutOff), "", std::move(text)});
}

}  // namespace tributary::broker
