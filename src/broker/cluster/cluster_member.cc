#include "cluster/cluster_member.h"

#include <fmt/ranges.h>
#include <spdlog/spdlog.h>

#include "security/lockout.h"
#include "tributary/base/parse_number.h"
#include "tributary/control/adoption.h"
#include "tributary/control/metadata_version.h"
#include "tributary/wire/own_tags.h"

namespace tributary::broker {
namespace {

constexpr int64_t kHeartbeatTimeoutMs =
    4500;  // half of the session, so that one lost response does not fence the broker
constexpr int64_t kFrequentBeatMs = 250;
// The controllers wait longer before they fence a broker that may still be alive: broker.silence.timeout.ms.
constexpr int64_t kLeaseMs = 800;
// How long the last brokers wait when a whole cluster stops and the others are gone.
constexpr int64_t kQuorumTimeoutMs = 2000;
constexpr int64_t kFaultEveryMs = 10'000;

bool somebody_leaves(const control::Image& image) {
  return std::ranges::any_of(image.brokers(), [](const auto& broker) {
    return broker.second->in_controlled_shutdown && !broker.second->fenced;
  });
}

}  // namespace

ClusterMember::ClusterMember(const net::Peers& controllers, ClusterMemberOptions options,
                             MetadataSource& source, Events events)
    : controllers_(controllers),
      options_(std::move(options)),
      events_(std::move(events)),
      source_(source),
      follower_(source.follower()),
      life_(options_.life),
      controller_channel_(make_channel("broker")),
      life_timer_(controllers.context) {
  controller_channel_->on_greeting([this](const net::PeerChannel::Served& apis) { greet(apis); });
  source_.set_events({[this] { take_progress(); },
                      [this](const std::string& fault) {
                        events_.on_connection_fault();
                        say(connection_faults_, fault);
                      },
                      [this](const std::string& fault) { say(metadata_faults_, fault); },
                      [this](Status why) { end(std::move(why)); }});
}

std::shared_ptr<net::PeerChannel> ClusterMember::make_channel(std::string client_id) const {
  return controllers_.channel(std::move(client_id), source_.local_controller());
}

Status ClusterMember::open() {
  TRIBUTARY_TRY(source_.open());
  probe_.beat_ms = now_ms();
  return {};
}

void ClusterMember::start() { source_.start(); }

void ClusterMember::set_ready() {
  if (!options_.is_broker) return events_.on_life(control::BrokerLife::kRunning);
  awaits_logs_ = false;
  life_.set_ready(now_ms());
  live();
}

void ClusterMember::register_fenced() {
  awaits_logs_ = false;
  live();
}

void ClusterMember::set_cordoned_directories(std::vector<Uuid> ids) {
  life_.set_cordoned_directories(std::move(ids), now_ms());
  live();
}

void ClusterMember::set_full_directories(const std::vector<Uuid>& ids) {
  life_.set_full_directories(ids, now_ms());
  live();
}

void ClusterMember::set_offline_directories(std::vector<Uuid> ids) {
  life_.set_offline_directories(std::move(ids), now_ms());
  live();
}

void ClusterMember::set_log_ends(std::vector<control::LogEnd> logs) {
  life_.set_log_ends(std::move(logs), now_ms());
  live();
}

void ClusterMember::begin_shutdown() {
  if (!options_.is_broker) return end({});
  life_.begin_shutdown(now_ms());
  note_life();  // the broker may be gone at once, even during a request
  live();
}

Status ClusterMember::close() {
  ended_ = true;
  life_timer_.cancel();
  controller_channel_->close();
  return source_.close();
}

// ---- the metadata log

void ClusterMember::take_progress() {
  if (ended_) return;
  note_controller();
  show();
}

void ClusterMember::note_controller() {
  const auto now = source_.controller();
  if (!now || now == controller_) return;
  controller_ = now;
  if (life_asked_) controller_channel_->abandon("another node has become the controller");
  events_.on_new_controller();
  life_.note_new_controller(now_ms());
  live();
}

// Shows the first image when it has everything that was committed before this node joined, so that no
// outdated role is used. The empty records that controllers write twice a second do not cause new images.
void ClusterMember::show() {
  if (!acted_on_ && !source_.caught_up()) return;
  if (acted_on_ && follower_.last_offset() == life_.applied()) return;
  if (!acted_on_ || follower_.has_news()) {
    if (Status published = follower_.publish(); !published) return end(std::move(published));
  }
  const bool news = follower_.image() != acted_on_;
  if (news) {
    if (Status taken = take_image(); !taken) return end(std::move(taken));
  }
  life_.set_applied(follower_.last_offset(), now_ms());
  const bool hurries = news && somebody_leaves(*acted_on_);
  if (hurries) life_.note_leaver(now_ms());
  if (news) events_.on_image(acted_on_);
  begin_leases();
  const Status kept = follower_.keep_snapshots(source_.quorum(), *options_.values, options_.clock->wall_ms());
  if (!kept) say(metadata_faults_, kept.error().message);
  if (hurries || life_.state() == control::BrokerLife::kStarting) live();
}

// Returns an error if this process must not use the image.
Status ClusterMember::take_image() {
  if (!std::exchange(acted_on_, follower_.image())) {
    const auto reasons = control::reasons_against_joining(*acted_on_);
    if (!reasons.empty()) return fail(Errc::kUnsupported, fmt::format("{}", fmt::join(reasons, "; ")));
  }
  return check_registration();
}

Status ClusterMember::check_registration() {
  const auto self = acted_on_->find_broker(options_.life.node);
  if (!self || life_.epoch() < 0) return {};
  const bool is_ours = self->incarnation == options_.life.incarnation;
  if (self->epoch > life_.epoch() && !is_ours)
    return fail(Errc::kBusy, fmt::format("another process has registered as broker {}; stopping this process",
                                         raw(options_.life.node)));
  // Below that metadata.version, the controllers do not store the directories.
  const bool nameless = is_ours && self->epoch == life_.epoch() && self->log_directories.empty();
  if (nameless && control::metadata_version(*acted_on_) >= control::kDirectoriesMetadataVersion)
    life_.amend_registration(now_ms());
  return {};
}

bool ClusterMember::is_registered_in(const control::Image& image) const {
  const auto self = image.find_broker(options_.life.node);
  return self && self->incarnation == options_.life.incarnation;
}

// ---- the broker's life

// Tributary's controllers end a broker's session sooner than Apache Kafka's, so they need more heartbeats.
void ClusterMember::greet(const net::PeerChannel::Served& apis) {
  // An empty node at the controller's address serves only what finds a cluster.
  if (!apis.contains(static_cast<int16_t>(wire::ApiKey::kBrokerHeartbeat))) return;
  const int64_t usual = options_.life.heartbeat_interval_ms;
  const bool is_ours = apis.contains(static_cast<int16_t>(wire::ApiKey::kFindFounders));
  life_.set_heartbeat_interval(is_ours && !options_.is_single_node ? std::min(usual, kFrequentBeatMs)
                                                                   : usual);
  life_.set_shutdown_silence(is_ours ? kQuorumTimeoutMs : INT64_MAX);
  grants_leases_ = is_ours;
  greeted_by_ = source_.controller();
  events_.on_controller(apis);
}

void ClusterMember::live() {
  if (ended_ || !options_.is_broker || !acted_on_ || awaits_logs_ || life_asked_) return;
  note_life();
  if (ended_) return;
  life_.set_allowance(delays_.allowance_ms());
  life_question_ = life_.next(now_ms());
  note_life();
  if (ended_) return;
  if (!life_question_) return wait_until(life_.wake_time());
  life_asked_ = true;
  asked_ms_ = now_ms();
  const auto controller = source_.controller();
  if (!controller) return take_life<wire::BrokerHeartbeatResponse>(nullptr);
  if (const auto* beat = std::get_if<wire::BrokerHeartbeatRequest>(&*life_question_)) {
    const auto take = [this](const wire::BrokerHeartbeatResponse* answer) { take_life(answer); };
    controller_channel_->call<wire::BrokerHeartbeatResponse>(*controller, *beat, kHeartbeatTimeoutMs, take);
  } else {
    controller_channel_->call<wire::BrokerRegistrationResponse>(
        *controller, std::get<wire::BrokerRegistrationRequest>(*life_question_), kHeartbeatTimeoutMs,
        [this](const wire::BrokerRegistrationResponse* answer) { take_life(answer); });
  }
}

template <typename Response>
void ClusterMember::take_life(const Response* answer) {
  if (ended_) return;
  life_asked_ = false;
  look_for_lockout(answer);
  if constexpr (std::is_same_v<Response, wire::BrokerHeartbeatResponse>) {
    if (answer != nullptr && answer->error_code == wire::ErrorCode::kNone && !options_.is_single_node) {
      if (wants_lease_) take_lease(*answer);
      // If the answer comes after the fencing, the cause is more likely a cut than a busy machine.
      if (!answer->is_fenced) delays_.note_answer(controller_channel_->round_trip());
    }
  }
  Status taken = answer != nullptr ? life_.on_answer(*answer, now_ms()) : life_.on_failure(now_ms());
  if (answer != nullptr) probe_.beat_ms = now_ms();
  if (answer == nullptr) say(connection_faults_, controller_channel_->fault());
  say(life_faults_, life_.take_fault());
  if (!taken) return end(std::move(taken));
  live();
}

// An election can move a partition from a broker that is not fenced. So a lease counts only once the broker
// has the metadata that the controller had when it responded.
void ClusterMember::take_lease(const wire::BrokerHeartbeatResponse& answer) {
  constexpr size_t kMostWaiting = 100;
  if (!grants_leases_ || answer.is_fenced) {
    leases_.clear();
    return events_.on_lease(grants_leases_ ? 0 : INT64_MAX);
  }
  const auto needed = wire::find_own_tag(answer.unknown_tags).value_or(ByteView());
  if (leases_.size() == kMostWaiting) leases_.pop_back();
  leases_.push_back({parse_number<Offset>(as_text(needed)).value_or(-1), asked_ms_ + kLeaseMs});
  begin_leases();
}

void ClusterMember::begin_leases() {
  const auto last = std::ranges::find_if(leases_.rbegin(), leases_.rend(),
                                         [this](const Lease& one) { return one.needed <= life_.applied(); });
  if (last == leases_.rend()) return;
  events_.on_lease(last->until_ms);
  leases_.erase(leases_.begin(), last.base());
}

void ClusterMember::give_up_lease() {
  wants_lease_ = false;
  leases_.clear();
  if (!options_.is_single_node) events_.on_lease(0);
}

void ClusterMember::note_life() {
  events_.on_epoch(life_.epoch());
  say_life();
  if (life_.state() == told_life_) return;
  told_life_ = life_.state();
  events_.on_life(told_life_);
  if (told_life_ == control::BrokerLife::kRunning) {
    const std::string note = control::overruled_min_insync(*acted_on_, *options_.values);
    if (!note.empty()) spdlog::warn("{}", note);
  }
  if (told_life_ != control::BrokerLife::kGone) return;
  if (const std::string why = life_.take_fault(); !why.empty()) spdlog::warn("controller: {}", why);
  end({});
}

void ClusterMember::say_life() {
  const bool registered = std::exchange(told_epoch_, life_.epoch()) != life_.epoch() && life_.epoch() >= 0;
  if (registered) spdlog::info("registered as broker {}, epoch {}", raw(options_.life.node), life_.epoch());
  if (std::exchange(told_fenced_, life_.fenced()) == life_.fenced()) return;
  if (!life_.fenced()) return spdlog::info("the controller has unfenced this broker");
  if (life_.state() < control::BrokerLife::kShuttingDown)
    spdlog::warn(
        "the controller has fenced this broker: it leads no partitions until its heartbeats reach the "
        "controller again");
}

// ----

void ClusterMember::wait_until(int64_t until_ms) {
  life_timer_.after(std::chrono::milliseconds(std::max<int64_t>(until_ms - now_ms(), 0)), [this] { live(); });
}

void ClusterMember::say(Faults& faults, const std::string& fault) {
  if (fault.empty()) return;
  probe_.faults.add();
  const int64_t now = now_ms();
  if (faults.said_ms != 0 && now - faults.said_ms < kFaultEveryMs) return;
  faults.said_ms = now;
  spdlog::warn("{}: {}", faults.of, fault);
}

void ClusterMember::end(Status why) {
  if (std::exchange(ended_, true)) return;
  events_.on_end(std::move(why));
}

}  // namespace tributary::broker
