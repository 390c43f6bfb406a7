#include "tributary/control/broker_lifecycle.h"

#include <fmt/format.h>

#include <algorithm>

#include "tributary/base/assert.h"
#include "tributary/base/backoff.h"
#include "tributary/control/supported_features.h"
#include "tributary/wire/error_code.h"
#include "tributary/wire/own_tags.h"

namespace tributary::control {
namespace {

using wire::ErrorCode;

constexpr int64_t kRegistrationRetryMs = 500;
constexpr int64_t kFirstRetryMs = 50;
constexpr int64_t kShutdownBeatMs = 100;
constexpr int kDoublings = 6;
constexpr int64_t kCaughtUpDelayMs = 10;

std::string refused(std::string_view what, ErrorCode code) {
  return fmt::format("the controller rejected the {}: {}", what, wire::error_name(code));
}

}  // namespace

BrokerLifecycle::BrokerLifecycle(BrokerLifecycleOptions options) : options_(std::move(options)) {}

std::optional<BrokerLifecycle::OutgoingRequest> BrokerLifecycle::next(int64_t now_ms) {
  const bool shuts_down = state_ == BrokerLife::kShuttingDown;
  TRIBUTARY_ASSERT(!shuts_down || shutting_down_since_);
  if (shuts_down && now_ms - *shutting_down_since_ >= options_.shutdown_timeout_ms) {
    fault_ = fmt::format("no controller confirmed the shutdown within {} ms; stopping anyway",
                         options_.shutdown_timeout_ms);
    state_ = BrokerLife::kGone;
  }
  if (shuts_down && now_ms - answered_ms_ - allowance_ms_ >= options_.shutdown_silence_ms) {
    fault_ = "no controller answers, because most of them have stopped; stopping without a handover";
    state_ = BrokerLife::kGone;
  }
  if (state_ == BrokerLife::kGone || awaiting_ || now_ms < next_at_) return std::nullopt;
  awaiting_ = true;
  asked_ms_ = now_ms;
  changed_ = false;
  if (epoch_ >= 0 && (!amends_ || shuts_down)) return heartbeat();
  if (!registering_since_) registering_since_ = now_ms;
  return registration();
}

wire::BrokerRegistrationRequest BrokerLifecycle::registration() const {
  wire::BrokerRegistrationRequest request;
  request.broker_id = raw(options_.node);
  request.cluster_id = options_.cluster_id;
  request.incarnation_id = options_.incarnation;
  for (const EndpointImage& endpoint : options_.endpoints)
    request.listeners.push_back(
        {endpoint.listener, endpoint.host, endpoint.port, endpoint.security_protocol, {}});
  for (const SupportedFeature& feature : registered_features(options_.has_authorizer))
    request.features.push_back({feature.name, feature.min_level, feature.max_level, {}});
  request.rack = options_.rack;
  request.log_dirs = options_.log_directories;
  request.previous_broker_epoch = options_.previous_epoch;
  return request;
}

wire::BrokerHeartbeatRequest BrokerLifecycle::heartbeat() {
  TRIBUTARY_ASSERT(was_registered_);
  wire::BrokerHeartbeatRequest request;
  request.broker_id = raw(options_.node);
  request.broker_epoch = epoch_;
  request.current_metadata_offset = applied_;
  request.want_fence = !ready_;
  request.want_shut_down = state_ == BrokerLife::kShuttingDown;
  request.offline_log_dirs = offline_;
  // The controller keeps the previous list until the broker reports its cordoned directories.
  if (state_ != BrokerLife::kStarting) request.cordoned_log_dirs = cordoned_;  // null until they are known
  told_bytes_ = std::to_string(bytes_);
  request.unknown_tags.add(wire::kOwnTag, as_bytes(told_bytes_));
  told_inodes_ = std::to_string(inodes_);
  request.unknown_tags.add(wire::kInodesTag, as_bytes(told_inodes_));
  told_allowance_ = std::to_string(allowance_ms_);
  if (allowance_ms_ > 0) request.unknown_tags.add(wire::kAllowanceTag, as_bytes(told_allowance_));
  told_space_ = space_;
  if (!told_space_.empty()) request.unknown_tags.add(wire::kSpaceTag, as_bytes(told_space_));
  told_log_ends_ = owes_log_ends_ ? log_ends_ : std::vector<uint8_t>();
  if (owes_log_ends_) request.unknown_tags.add(wire::kLogEndsTag, told_log_ends_);
  told_full_ = full_;
  if (!told_full_.empty()) request.unknown_tags.add(wire::kFullDirectoriesTag, told_full_);
  return request;
}

Status BrokerLifecycle::on_answer(const wire::BrokerRegistrationResponse& response, int64_t now_ms) {
  awaiting_ = false;
  switch (response.error_code) {
    case ErrorCode::kNone:
      epoch_ = response.broker_epoch;
      amends_ = false;
      was_registered_ = true;
      registering_since_.reset();
      hurry(now_ms);
      return {};
    case ErrorCode::kInconsistentClusterId:
      return cannot_register(Errc::kUnsupported,
                             fmt::format("the controllers belong to another cluster; the data directory of "
                                         "this node belongs to cluster {}; correct "
                                         "controller.quorum.bootstrap.servers, or mount the right disk",
                                         options_.cluster_id),
                             now_ms);
    case ErrorCode::kUnsupportedVersion:
      return cannot_register(
          Errc::kUnsupported,
          "the cluster uses a feature level that this version does not support; start a newer version",
          now_ms);
    case ErrorCode::kInvalidRegistration:
      return cannot_register(Errc::kInvalidArgument,
                             "the controller rejected the registration: another broker has registered the "
                             "same log directory; if this directory is a copy, start with an empty directory",
                             now_ms);
    case ErrorCode::kDuplicateBrokerRegistration:
      // If two live processes have the same id, the one that registered last stays.
      if (was_registered_) {
        return fail(Errc::kBusy,
                    fmt::format("another process has registered as broker {}; stopping this process",
                                raw(options_.node)));
      }
      return registration_failed(
          fmt::format("another process is registered as broker {}, or was until recently",
                      raw(options_.node)),
          true, now_ms);
    default:
      return registration_failed(refused("registration", response.error_code), !was_registered_, now_ms);
  }
}

// Stops a broker that was never registered. A broker that already serves reports the fault and keeps serving.
Status BrokerLifecycle::cannot_register(Errc code, std::string why, int64_t now_ms) {
  if (!was_registered_) return fail(code, std::move(why));
  return registration_failed(std::move(why), false, now_ms);
}

// Retries, because the controller forgets the previous process after broker.session.timeout.ms.
Status BrokerLifecycle::registration_failed(std::string why, bool limited, int64_t now_ms) {
  if (limited && registering_since_ && now_ms - *registering_since_ >= options_.registration_timeout_ms) {
    return fail(Errc::kBusy, fmt::format("the broker could not register within {} ms: {}",
                                         options_.registration_timeout_ms, why));
  }
  fault_ = std::move(why);
  amends_ = false;  // heartbeats go on; the next image requests the change again
  const auto spread = static_cast<int64_t>(options_.random->below(kRegistrationRetryMs / 2));
  next_at_ = now_ms + kRegistrationRetryMs / 2 + spread;
  return {};
}

Status BrokerLifecycle::on_answer(const wire::BrokerHeartbeatResponse& response, int64_t now_ms) {
  awaiting_ = false;
  if (response.error_code == ErrorCode::kStaleBrokerEpoch && state_ != BrokerLife::kShuttingDown) {
    fault_ = "the controller does not know this broker's epoch; registering again";
    epoch_ = -1;
    fenced_ = true;
    change_state(BrokerLife::kStarting, now_ms);
    return {};
  }
  if (response.error_code == ErrorCode::kStaleBrokerEpoch) {
    state_ = BrokerLife::kGone;  // another process has already registered with this id
    return {};
  }
  if (response.error_code != ErrorCode::kNone) {
    fault_ = refused("heartbeat", response.error_code);
    back_off(now_ms);
    return {};
  }
  failures_ = 0;
  answered_ms_ = now_ms;
  take_heartbeat(response, now_ms);
  return {};
}

void BrokerLifecycle::take_heartbeat(const wire::BrokerHeartbeatResponse& response, int64_t now_ms) {
  fenced_ = response.is_fenced;
  // Controllers that do not compare logs send no number.
  const auto known = wire::find_own_tag(response.unknown_tags, wire::kLogEndsTag);
  owes_log_ends_ = known && log_ends_number_ > 0 && as_text(*known) != std::to_string(log_ends_number_);
  changed_ |= owes_log_ends_ && told_log_ends_.empty();
  // A slow answer does not put the next heartbeat off.
  next_at_ =
      asked_ms_ + (state_ == BrokerLife::kShuttingDown ? kShutdownBeatMs : options_.heartbeat_interval_ms);
  if (changed_) next_at_ = now_ms;
  switch (state_) {
    case BrokerLife::kStarting:
      if (!response.is_caught_up) break;
      state_ = BrokerLife::kRecovery;
      next_at_ = now_ms + kCaughtUpDelayMs;
      break;
    case BrokerLife::kRecovery:
      if (!response.is_fenced) state_ = BrokerLife::kRunning;
      break;
    case BrokerLife::kShuttingDown:
      if (response.should_shut_down) state_ = BrokerLife::kGone;
      break;
    case BrokerLife::kRunning:
    case BrokerLife::kGone:
      break;
  }
}

Status BrokerLifecycle::on_failure(int64_t now_ms) {
  awaiting_ = false;
  if (epoch_ < 0) return registration_failed("no controller answered", !was_registered_, now_ms);
  back_off(now_ms);
  return {};
}

void BrokerLifecycle::back_off(int64_t now_ms) {
  next_at_ =
      now_ms + std::min(doubled(kFirstRetryMs, failures_++, kDoublings), options_.heartbeat_interval_ms);
}

std::string BrokerLifecycle::take_fault() { return std::exchange(fault_, {}); }

// The controller waits until this broker has replayed its own registration. A heartbeat reports that at once.
void BrokerLifecycle::set_applied(Offset offset, int64_t now_ms) {
  const bool sees_registration = epoch_ >= 0 && applied_ < epoch_ && offset >= epoch_;
  applied_ = offset;
  if (state_ == BrokerLife::kStarting && sees_registration) hurry(now_ms);
}

void BrokerLifecycle::amend_registration(int64_t now_ms) {
  amends_ = true;
  hurry(now_ms);
}

void BrokerLifecycle::note_leaver(int64_t now_ms) {
  if (state_ == BrokerLife::kRunning) hurry(now_ms);
}

void BrokerLifecycle::hurry(int64_t now_ms) {
  next_at_ = std::min(next_at_, now_ms);
  changed_ = true;
}

void BrokerLifecycle::change_state(BrokerLife state, int64_t now_ms) {
  state_ = state;
  hurry(now_ms);
}

void BrokerLifecycle::set_ready(int64_t now_ms) {
  ready_ = true;
  hurry(now_ms);
}

void BrokerLifecycle::set_offline_directories(std::vector<Uuid> ids, int64_t now_ms) {
  offline_ = std::move(ids);
  hurry(now_ms);
}

void BrokerLifecycle::set_cordoned_directories(std::vector<Uuid> ids, int64_t now_ms) {
  cordoned_ = std::move(ids);
  hurry(now_ms);
}

void BrokerLifecycle::set_full_directories(const std::vector<Uuid>& ids, int64_t now_ms) {
  full_.clear();
  for (const Uuid& id : ids) full_.insert(full_.end(), id.bytes.begin(), id.bytes.end());
  hurry(now_ms);
}

void BrokerLifecycle::set_log_ends(std::vector<LogEnd> logs, int64_t now_ms) {
  log_ends_ = encode_tag(wire::recovery::LogEnds{++log_ends_number_, std::move(logs), {}});
  owes_log_ends_ = true;
  hurry(now_ms);
}

void BrokerLifecycle::begin_shutdown(int64_t now_ms) {
  if (shutting_down_since_) return;
  shutting_down_since_ = answered_ms_ = now_ms;
  // A broker without a registration leads no partitions, so it can stop at once.
  const bool at_once = epoch_ < 0 || options_.shutdown_timeout_ms == 0;
  change_state(at_once ? BrokerLife::kGone : BrokerLife::kShuttingDown, now_ms);
}

}  // namespace tributary::control
