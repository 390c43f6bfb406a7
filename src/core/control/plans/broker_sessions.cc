#include "plans/broker_sessions.h"

#include <fmt/format.h>

#include <set>

#include "plans/broker_changes.h"
#include "plans/full_disks.h"
#include "plans/partition_changes.h"
#include "plans/registration.h"
#include "tributary/base/assert.h"
#include "tributary/base/parse_number.h"
#include "tributary/base/text.h"
#include "tributary/control/process_id.h"
#include "tributary/control/supported_features.h"
#include "tributary/wire/own_tags.h"

namespace tributary::control {
namespace {

using wire::BrokerHeartbeatRequest;
using wire::BrokerHeartbeatResponse;
using wire::BrokerRegistrationRequest;
using wire::BrokerRegistrationResponse;
using wire::ErrorCode;

constexpr size_t kMostExamples = 10;  // of partitions in a log line
// How long a broker that wants to stop waits for another broker that is stopping, and for replicas that must
// catch up so that its partitions keep min.insync.replicas.
constexpr int64_t kHandOverTimeoutMs = 3000;
constexpr int64_t kSuspectAfterMs = 500;
// Heartbeats share a thread with the metadata log, so they wait when its disk is slow.
constexpr int64_t kBusySessionMs = 2000;
// Brokers find a new controller only after their requests to the old one have timed out.
constexpr int64_t kSearchSessionMs = 8000;
constexpr int64_t kSuspectAgainMs = 300;
constexpr int64_t kLookAgainMs = 100;
constexpr int64_t kLateMs = 50;

// Ids with only the last byte set are reserved: they say why no directory is known (KIP-858).
bool is_reserved(const Uuid& id) {
  constexpr uint8_t kFirstReal = 100;
  const auto front = std::span(id.bytes).first<15>();
  return std::ranges::all_of(front, [](uint8_t byte) { return byte == 0; }) && id.bytes.back() < kFirstReal;
}

bool has_valid_directories(const Image& image, const BrokerRegistrationRequest& request) {
  const std::set<Uuid> distinct(request.log_dirs.begin(), request.log_dirs.end());
  if (distinct.empty() || distinct.size() != request.log_dirs.size()) return false;
  if (std::ranges::any_of(distinct, is_reserved)) return false;
  return std::ranges::none_of(image.brokers(), [&](const auto& entry) {
    return raw(entry.first) != request.broker_id &&
           std::ranges::any_of(entry.second->log_directories,
                               [&](const Uuid& id) { return distinct.contains(id); });
  });
}

// A broker that does not name a feature supports level 0 only.
bool supports_levels(const Image& image, const BrokerRegistrationRequest& request) {
  return std::ranges::all_of(image.features(), [&](const auto& feature) {
    const auto& [name, level] = feature;
    const auto range = std::ranges::find(request.features, std::string_view(name),
                                         &BrokerRegistrationRequest::Feature::name);
    if (range == request.features.end()) return level == 0;
    return range->min_supported_version <= level && level <= range->max_supported_version;
  });
}

bool is_outdated(const BrokerRegistrationRequest& request) {
  return std::ranges::any_of(request.features, [](const auto& feature) {
    return feature.name == kTributaryFeature && feature.max_supported_version < kOldestPeerLevel;
  });
}

// A failed disk may come back with its records. Only a broker without any old directory has lost everything.
ProcessEnd end_of_last_process(const BrokerImage& known, const BrokerRegistrationRequest& request) {
  const auto is_there = [&](const Uuid& directory) {
    return std::ranges::find(request.log_dirs, directory) != request.log_dirs.end();
  };
  if (!known.log_directories.empty() && !request.log_dirs.empty() &&
      std::ranges::none_of(known.log_directories, is_there))
    return ProcessEnd::kEmptyDisk;
  return request.previous_broker_epoch == known.epoch ? ProcessEnd::kClean : ProcessEnd::kCrash;
}

std::vector<EndpointImage> endpoints_of(const BrokerRegistrationRequest& request) {
  std::vector<EndpointImage> endpoints;
  endpoints.reserve(request.listeners.size());
  for (const auto& listener : request.listeners) {
    endpoints.push_back(
        {std::string(listener.name), std::string(listener.host), listener.port, listener.security_protocol});
  }
  return endpoints;
}

DiskUse disk_use_in(const wire::BrokerHeartbeatRequest& request) {
  const auto text = [&](uint32_t tag) {
    return as_text(wire::find_own_tag(request.unknown_tags, tag).value_or(ByteView()));
  };
  DiskUse disk{parse_number<int64_t>(text(wire::kOwnTag)).value_or(0),
               parse_number<uint64_t>(text(wire::kInodesTag)).value_or(UINT64_MAX),
               full_directories_in(request)};
  if (const auto space = split(text(wire::kSpaceTag), ' '); space.size() == 2) {
    disk.capacity = std::max<int64_t>(parse_number<int64_t>(space[0]).value_or(0), 0);
    disk.free = std::clamp<int64_t>(parse_number<int64_t>(space[1]).value_or(0), 0, disk.capacity);
  }
  return disk;
}

}  // namespace

void BrokerSessions::begin(const Image& image, int64_t now_ms) {
  sessions_.clear();
  quiet_until_ms_ = 0;
  for (const auto& [id, broker] : image.brokers()) {
    Session& session = sessions_[id];
    session.heard_ms = now_ms;
    if (broker->fenced) session.fenced_at = image.offset();
    if (is_tributary(broker->features)) session.suspect_ms = now_ms;
    logs_.note_running(id);
  }
}

// ---- how long a session lasts

// Tributary's brokers send heartbeats more often than Apache Kafka's.
int64_t BrokerSessions::timeout_of(const BrokerImage& broker, const Session& session) const {
  if (!is_tributary(broker.features)) return times_.session_ms;
  if (!session.is_busy) return times_.silence_ms;
  return std::max(times_.silence_ms, session.has_beaten ? kBusySessionMs : kSearchSessionMs);
}

int64_t BrokerSessions::end_of(const BrokerImage& broker) const {
  const auto session = sessions_.find(broker.id);
  if (session == sessions_.end()) return 0;
  return session->second.heard_ms + timeout_of(broker, session->second) + allowance_of(session->second);
}

// The broker's own disk may be as slow. Each fencing is a write, which would delay the next heartbeats.
int64_t BrokerSessions::allowance_of(const Session& session) const {
  constexpr int64_t kSyncsOfHeartbeat = 4, kLongestAllowanceMs = 10'000;
  return std::min(std::max({kSyncsOfHeartbeat * slow_sync_ms_, allowance_ms_, session.allowance_ms}),
                  kLongestAllowanceMs);
}

// Extends all sessions, because this thread was delayed and has not read the heartbeats that came meanwhile.
void BrokerSessions::prolong(int64_t by_ms) {
  for (auto& [id, session] : sessions_) {
    session.heard_ms += by_ms;
    if (session.suspect_ms != INT64_MAX) session.suspect_ms += by_ms;
  }
}

bool BrokerSessions::is_quiet(const Image& image, int64_t now_ms) {
  if (now_ms < quiet_until_ms_ && now_ms - looked_ms_ < kLookAgainMs) return true;
  const int64_t late_ms = now_ms - std::max(quiet_until_ms_, looked_ms_);
  if (quiet_until_ms_ > 0 && late_ms > kLateMs) prolong(late_ms);
  looked_ms_ = now_ms;
  quiet_until_ms_ = doubts_until_ms_.value_or(INT64_MAX);
  for (const auto& [id, broker] : image.brokers()) {
    const bool waits_to_be_fenced = doubts_until_ms_ && !is_alive(*broker, now_ms);
    if (broker->fenced || waits_to_be_fenced) continue;
    quiet_until_ms_ = std::min(quiet_until_ms_, end_of(*broker));
    const auto session = sessions_.find(id);
    if (session != sessions_.end()) quiet_until_ms_ = std::min(quiet_until_ms_, session->second.suspect_ms);
  }
  return now_ms < quiet_until_ms_;
}

// The wait has a limit, because a broker of Apache Kafka has a long session.
std::vector<NodeId> BrokerSessions::find_lost(const Image& image, int64_t now_ms) {
  if (is_quiet(image, now_ms) && !doubts_until_ms_) return {};
  std::vector<NodeId> lost;
  for (const auto& [id, broker] : image.brokers()) {
    if (!broker->fenced && !is_alive(*broker, now_ms)) lost.push_back(id);
  }
  if (!lost.empty() && !doubts_until_ms_) doubt_all(image, now_ms);
  const bool has_doubts = !lost.empty() && std::ranges::any_of(image.brokers(), [&](const auto& entry) {
    return !entry.second->fenced && is_alive(*entry.second, now_ms) && sessions_.at(entry.first).is_doubted;
  });
  if (has_doubts && now_ms < *doubts_until_ms_) return {};
  if (std::exchange(doubts_until_ms_, std::nullopt)) quiet_until_ms_ = 0;
  return lost;
}

void BrokerSessions::doubt_all(const Image& image, int64_t now_ms) {
  doubts_until_ms_ = now_ms + times_.silence_ms;
  quiet_until_ms_ = 0;
  for (const auto& [id, broker] : image.brokers()) {
    if (broker->fenced || !is_alive(*broker, now_ms)) continue;
    Session& session = sessions_.at(id);
    session.is_doubted = true;
    session.suspect_ms = now_ms;
  }
}

void BrokerSessions::end_doubt(Session& session) {
  if (std::exchange(session.is_doubted, false) && doubts_until_ms_) quiet_until_ms_ = 0;
}

std::vector<std::shared_ptr<const BrokerImage>> BrokerSessions::take_suspects(const Image& image,
                                                                              int64_t now_ms) {
  std::vector<std::shared_ptr<const BrokerImage>> suspects;
  if (is_quiet(image, now_ms)) return suspects;
  for (const auto& [id, broker] : image.brokers()) {
    const auto session = sessions_.find(id);
    if (broker->fenced || session == sessions_.end() || session->second.suspect_ms > now_ms) continue;
    session->second.suspect_ms = now_ms + kSuspectAgainMs;
    suspects.push_back(broker);
  }
  is_quiet(image, now_ms);
  return suspects;
}

void BrokerSessions::expire(NodeId broker) {
  sessions_.erase(broker);
  quiet_until_ms_ = 0;
}

bool BrokerSessions::has_just_beaten(NodeId broker, int64_t now_ms) const {
  constexpr int64_t kJustMs = 2500;  // Apache Kafka's brokers send a heartbeat every two seconds
  const auto session = sessions_.find(broker);
  return session != sessions_.end() && session->second.applied >= 0 &&
         now_ms - session->second.heard_ms < kJustMs;
}

void BrokerSessions::note_fenced(NodeId broker, Offset last) {
  sessions_[broker].fenced_at = last;
  logs_.forget(broker);
}

const ReplicaLogs& BrokerSessions::logs(const Image& image, int64_t now_ms) {
  for (const auto& [id, session] : sessions_) {
    const auto broker = image.find_broker(id);
    if (!broker || !is_alive(*broker, now_ms)) logs_.forget(id);
  }
  return logs_;
}

void BrokerSessions::note_busy(NodeId broker) {
  const auto session = sessions_.find(broker);
  if (session == sessions_.end()) return;
  session->second.is_busy = true;
  end_doubt(session->second);
}

// ---- registration

// A process locks its directories while it lives, so a new process that has all of them is its successor.
// But the network can deliver the registration of a killed process after that of its successor.
bool BrokerSessions::is_other_process_alive(const BrokerImage& known,
                                            const BrokerRegistrationRequest& request, int64_t now_ms) const {
  if (known.incarnation == request.incarnation_id) return false;
  // A process at another address may be a clone, and the original may only have paused.
  const bool has_moved = known.endpoints != endpoints_of(request);
  const auto session = sessions_.find(known.id);
  const bool may_have_paused = session != sessions_.end() && session->second.has_beaten &&
                               now_ms - session->second.heard_ms < times_.session_ms;
  if (!is_alive(known, now_ms)) return has_moved && may_have_paused;
  const bool is_successor = !known.log_directories.empty() && !has_moved &&
                            std::ranges::is_permutation(known.log_directories, request.log_dirs);
  return !is_successor || has_started_before(request.incarnation_id, known.incarnation);
}

ErrorCode BrokerSessions::check(const Image& image, const BrokerRegistrationRequest& request,
                                std::string_view cluster_id, int64_t now_ms) const {
  if (request.cluster_id != cluster_id) return ErrorCode::kInconsistentClusterId;
  if (request.broker_id < 0 || request.is_migrating_zk_broker) return ErrorCode::kBrokerIdNotRegistered;
  const auto known = image.find_broker(NodeId{request.broker_id});
  if (known && is_other_process_alive(*known, request, now_ms))
    return ErrorCode::kDuplicateBrokerRegistration;
  if (record_versions(metadata_version(image)).directories && !has_valid_directories(image, request))
    return ErrorCode::kInvalidRegistration;
  if (!supports_levels(image, request) || is_outdated(request)) return ErrorCode::kUnsupportedVersion;
  return ErrorCode::kNone;
}

bool BrokerSessions::succeeds_unfenced(const Image& image, const BrokerRegistrationRequest& request,
                                       std::string_view cluster_id, int64_t now_ms) const {
  const auto known = image.find_broker(NodeId{request.broker_id});
  return known && !known->fenced && known->incarnation != request.incarnation_id &&
         check(image, request, cluster_id, now_ms) == ErrorCode::kNone;
}

Planned<BrokerRegistrationResponse> BrokerSessions::register_broker(const OperationContext& context,
                                                                    const BrokerRegistrationRequest& request,
                                                                    std::string_view cluster_id, Offset next,
                                                                    int64_t now_ms) {
  Planned<BrokerRegistrationResponse> planned;
  planned.response.error_code = check(context.image, request, cluster_id, now_ms);
  if (planned.response.error_code != ErrorCode::kNone) return planned;
  const NodeId id{request.broker_id};
  const auto known = context.image.find_broker(id);
  const RecordVersions versions = record_versions(metadata_version(context.image));
  auto record = registration_record(request, versions);
  if (known && known->incarnation == request.incarnation_id) {
    record.broker_epoch = known->epoch;
    record.fenced = known->fenced;
    record.in_controlled_shutdown = known->in_controlled_shutdown;
  } else {
    record.broker_epoch = next;
    if (known)
      planned.records =
          end_process(context, id, end_of_last_process(*known, request), is_tributary(request.features));
    sessions_[id] = {};
    logs_.forget(id);
  }
  logs_.note_running(id);
  planned.records.add(record, versions.register_broker);
  planned.response.broker_epoch = record.broker_epoch;
  sessions_[id].heard_ms = now_ms;
  return planned;
}

// ---- heartbeats

Planned<BrokerHeartbeatResponse> BrokerSessions::heartbeat(const OperationContext& context,
                                                           const BrokerHeartbeatRequest& request, Offset next,
                                                           int64_t now_ms) {
  Planned<BrokerHeartbeatResponse> planned;
  const auto broker = context.image.find_broker(NodeId{request.broker_id});
  if (!broker || broker->epoch != request.broker_epoch) {
    planned.response.error_code = ErrorCode::kStaleBrokerEpoch;
    return planned;
  }
  Session& session = sessions_[broker->id];
  session.heard_ms = now_ms;
  session.is_busy = false;
  session.has_beaten = true;
  end_doubt(session);
  const auto allowance = wire::find_own_tag(request.unknown_tags, wire::kAllowanceTag);
  session.allowance_ms = allowance ? parse_number<int64_t>(as_text(*allowance)).value_or(0) : 0;
  session.suspect_ms =
      is_tributary(broker->features) ? now_ms + kSuspectAfterMs + allowance_of(session) / 2 : INT64_MAX;
  quiet_until_ms_ = std::min({quiet_until_ms_, end_of(*broker), session.suspect_ms});
  session.applied = request.current_metadata_offset;
  disks_[broker->id] = disk_use_in(request);
  // The broker's lease begins when it has this offset: see ClusterMember::take_lease().
  if (is_tributary(broker->features))
    planned.response.unknown_tags.add(wire::kOwnTag,
                                      as_bytes(context.arena.keep(std::to_string(context.image.offset()))));
  take_logs(context, request, planned.response);
  planned.response.is_caught_up = session.applied >= broker->epoch;
  planned.response.is_fenced = broker->fenced;
  if (broker->fenced && request.want_shut_down) {
    planned.response.should_shut_down = true;
  } else if (broker->in_controlled_shutdown && broker->fenced) {
    // The process has stopped, and this heartbeat is late. The next process registers.
  } else if (broker->fenced && !request.want_fence && planned.response.is_caught_up &&
             knows_its_roles(*broker, session)) {
    planned.records = unfence_broker(context, *broker);
    planned.response.is_fenced = false;
  } else if (!broker->fenced && request.want_fence) {
    planned.records = fence_brokers(context, {broker->id});
    planned.response.is_fenced = true;
    planned.response.should_shut_down = request.want_shut_down;
  } else if (!broker->fenced && request.want_shut_down) {
    stop_broker(context, *broker, next, now_ms, planned);
  }
  if (planned.records.empty() && record_versions(metadata_version(context.image)).directories)
    planned.records = lose_directories(context, *broker, request.offline_log_dirs);
  if (planned.records.empty() && request.cordoned_log_dirs)
    planned.records = cordon_directories(context, *broker, *request.cordoned_log_dirs);
  if (planned.records.empty()) planned.records = leave_full_disks(context, broker->id);
  TRIBUTARY_ASSERT(planned.response.is_fenced || !planned.response.should_shut_down,
                   "it would stop while it leads");
  TRIBUTARY_ASSERT(planned.response.is_fenced || !request.want_fence, "it would lead before it is ready");
  // The session ends as soon as the broker may stop, so that its next process can register at once.
  if (planned.response.should_shut_down) {
    sessions_.erase(broker->id);
    logs_.forget(broker->id);
  }
  return planned;
}

void BrokerSessions::note_unanswered(const Image& image, const BrokerHeartbeatRequest& request,
                                     int64_t now_ms) {
  const auto broker = image.find_broker(NodeId{request.broker_id});
  const auto session = sessions_.find(NodeId{request.broker_id});
  if (broker && broker->epoch == request.broker_epoch && session != sessions_.end())
    session->second.heard_ms = now_ms;
}

// The response says which report this controller has, so that the broker knows when to send it again.
void BrokerSessions::take_logs(const OperationContext& context, const BrokerHeartbeatRequest& request,
                               BrokerHeartbeatResponse& response) {
  const NodeId id{request.broker_id};
  logs_.note_running(id);
  const auto report =
      decode_tag<wire::recovery::LogEnds>(wire::find_own_tag(request.unknown_tags, wire::kLogEndsTag));
  if (report) has_news_of_logs_ |= logs_.take(id, *report);
  if (!is_tributary(context.image, id)) return;
  response.unknown_tags.add(wire::kLogEndsTag,
                            as_bytes(context.arena.keep(std::to_string(logs_.number_of(id)))));
}

// A Tributary broker that is not fenced answers as the leader of what its metadata says. After a cut, its
// heartbeats can get through before the metadata does.
bool BrokerSessions::knows_its_roles(const BrokerImage& broker, const Session& session) const {
  return !is_tributary(broker.features) || session.applied >= session.fenced_at;
}

// First the broker's partitions get other leaders. It may stop when all other brokers know them.
void BrokerSessions::stop_broker(const OperationContext& context, const BrokerImage& broker, Offset next,
                                 int64_t now_ms, Planned<BrokerHeartbeatResponse>& planned) {
  Session& session = sessions_[broker.id];
  if (!session.stopping_since) session.stopping_since = now_ms;
  if (!broker.in_controlled_shutdown) {
    if (must_wait(context, broker, now_ms)) return;
    planned.records = begin_controlled_shutdown(context, broker);
    session.handed_over = next + static_cast<Offset>(planned.records.size()) - 1;
    return;
  }
  if (session.handed_over < 0) session.handed_over = next - 1;  // another controller began this
  const bool is_late = now_ms - *session.stopping_since > 2 * kHandOverTimeoutMs;
  if (!is_late && !all_know(context.image, broker.id, session.handed_over)) return;
  planned.records = fence_brokers(context, {broker.id});
  planned.response.is_fenced = true;
  planned.response.should_shut_down = true;
}

bool BrokerSessions::all_know(const Image& image, NodeId leaving, Offset offset) const {
  return std::ranges::all_of(image.brokers(), [&](const auto& entry) {
    const auto& [id, broker] = entry;
    const auto session = sessions_.find(id);
    return id == leaving || !broker->active() ||
           (session != sessions_.end() && session->second.applied >= offset);
  });
}

// Brokers stop one after another. If partitions would have fewer than min.insync.replicas without this one,
// it waits for a while for replicas that can still catch up.
bool BrokerSessions::must_wait(const OperationContext& context, const BrokerImage& broker, int64_t now_ms) {
  TRIBUTARY_ASSERT(sessions_.at(broker.id).stopping_since);
  const bool is_late = now_ms - *sessions_[broker.id].stopping_since > kHandOverTimeoutMs;
  const auto stays = [&](NodeId id) {
    const auto other = context.image.find_broker(id);
    const auto session = sessions_.find(id);
    return id != broker.id && other && other->active() &&
           (session == sessions_.end() || !session->second.stopping_since);
  };
  size_t suffering = 0;
  std::vector<std::string> examples;
  bool can_improve = false;
  PartitionRules rules(context);
  for_each_partition(context.image, [&](const TopicImage& topic, size_t i, const PartitionImage& partition) {
    if (!contains(partition.isr, broker.id) || partition.isr.size() > rules.min_insync(topic, partition))
      return;
    can_improve |= std::ranges::any_of(partition.replicas, [&](NodeId replica) {
      return !contains(partition.isr, replica) && stays(replica);
    });
    if (suffering++ < kMostExamples) examples.push_back(fmt::format("{}-{}", topic.name, i));
  });
  const bool other_stops = std::ranges::any_of(context.image.brokers(), [&](const auto& entry) {
    return entry.first != broker.id && entry.second->in_controlled_shutdown && !entry.second->fenced;
  });
  if (!is_late && (other_stops || can_improve)) return true;
  if (suffering > 0) {
    note_ = fmt::format(
        "broker {} is stopping and leaves partitions below min.insync.replicas: {} in all, for example {}",
        raw(broker.id), suffering, fmt::join(examples, ", "));
  }
  return false;
}

}  // namespace tributary::control
