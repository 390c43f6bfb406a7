#include "cluster/observer_source.h"

#include <fmt/format.h>

#include "security/lockout.h"

namespace tributary::broker {
namespace {

// Longer than the half second for which a controller may hold back a fetch.
constexpr int64_t kFetchTimeoutMs = 2000;  // controller.quorum.fetch.timeout.ms
constexpr int16_t kOldestFetch = 17;

}  // namespace

ObserverSource::ObserverSource(const net::Peers& controllers, quorum::ObserverOptions options,
                               control::ReplayOptions replay, const Clock& clock)
    : options_(std::move(options)),
      clock_(clock),
      follower_(replay, clock.wall_ms()),
      channel_(controllers.channel("metadata")),
      timer_(controllers.context) {
  introduction_.node_id = raw(options_.self);
  introduction_.directory_id = options_.directory_id;
  introduction_.cluster_id = options_.cluster_id;
  introduction_.is_member = true;
  channel_->on_greeting([this](const net::PeerChannel::Served& apis) {
    talks_to_founder_ = !apis.contains(static_cast<int16_t>(wire::ApiKey::kFetch)) &&
                        apis.contains(static_cast<int16_t>(wire::ApiKey::kFindFounders));
  });
}

Status ObserverSource::open() {
  TRIBUTARY_ASSIGN(observer_, quorum::open_observer(options_, follower_));
  events_.on_log_fault(observer_->take_fault());
  return {};
}

Status ObserverSource::close() {
  ended_ = true;
  timer_.cancel();
  channel_->close();
  return observer_ ? observer_->close() : Status{};
}

void ObserverSource::follow() {
  if (ended_) return;
  sent_ = observer_->next(now_ms());
  if (!sent_) {
    return timer_.after(std::chrono::milliseconds(std::max<int64_t>(observer_->wake_time() - now_ms(), 0)),
                        [this] { follow(); });
  }
  if (const auto* fetch = std::get_if<wire::FetchRequest>(&sent_->request)) {
    channel_->call<wire::FetchResponse>(
        sent_->to, *fetch, kFetchTimeoutMs, [this](const wire::FetchResponse* response) { take(response); },
        kOldestFetch);
  } else {
    channel_->call<wire::FetchSnapshotResponse>(
        sent_->to, std::get<wire::FetchSnapshotRequest>(sent_->request), kFetchTimeoutMs,
        [this](const wire::FetchSnapshotResponse* response) { take(response); });
  }
}

template <typename Response>
void ObserverSource::take(const Response* response) {
  if (ended_) return;
  look_for_lockout(response);
  if (response != nullptr) {
    if (Status taken = observer_->on_answer(*response, now_ms()); !taken) {
      ended_ = true;
      return events_.on_end(std::move(taken));
    }
  } else {
    observer_->on_failure(now_ms());
    events_.on_connection_fault(channel_->fault());
    if (std::exchange(talks_to_founder_, false) && observer_->end_offset() > 0) introduce_cluster();
  }
  events_.on_log_fault(observer_->take_fault());
  // Without this node's vote there may be no controller to catch up with.
  if (response == nullptr || observer_->caught_up()) check_role();
  events_.on_progress();
  follow();
}

// Keeps controllers that have all lost their disks from forming a second cluster.
void ObserverSource::introduce_cluster() {
  channel_->call<wire::FindFoundersResponse>(sent_->to, introduction_, kFetchTimeoutMs, [](const auto*) {});
}

void ObserverSource::check_role() {
  const std::vector<quorum::Voter> voters = observer_->describe(clock_.wall_ms()).nodes;
  const bool is_listed = std::ranges::find(voters, options_.self, &quorum::Voter::id) != voters.end();
  health_.set(QuorumHealth::Kind::kNoControllerRole,
              is_listed
                  ? fmt::format("node {0} is listed as a voter, but cannot vote without the controller role. "
                                "Set process.roles=broker,controller, or run: tributary quorum remove {0}",
                                raw(options_.self))
                  : "");
}

}  // namespace tributary::broker
