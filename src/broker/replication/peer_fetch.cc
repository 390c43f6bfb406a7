#include "replication/peer_fetch.h"
#include "cluster/cluster_service.h"

#include <algorithm>

#include "replication/filter_tag.h"
#include "replication/shard_replicas.h"
#include "security/lockout.h"
#include "shard/endpoint.h"
#include "shard/shard.h"
#include "tributary/base/assert.h"
#include "tributary/control/supported_features.h"
#include "tributary/net/peer_frame.h"
#include "tributary/wire/archive_notes.h"
#include "tributary/wire/own_tags.h"

namespace tributary::broker {

using replica::FetchAction;
using wire::ErrorCode;
using Kind = FetchAction::Kind;

namespace {

constexpr int64_t kFaultEveryMs = 10'000;
constexpr int64_t kLongestReconnectMs = 500;
constexpr size_t kMostAnswerBytes = 512 << 20;
constexpr int64_t kLogStart = -2, kLogEnd = -1;
constexpr int16_t kLastFetchByName = 12;

replica::FetcherOptions with_clock(replica::FetcherOptions options, const Clock& clock) {
  options.clock = &clock;
  return options;
}

}  // namespace

PeerFetch::PeerFetch(Shard& shard, PeerFetchOptions options, FetchProbe& probe)
    : shard_(shard),
      options_(std::move(options)),
      probe_(probe),
      fetcher_(with_clock(options_.fetcher, shard.node().clock),
               [this](const Key& key) {
                 const auto at = members_.find(key);
                 return at == members_.end() ? 0 : held_back_ms(key, *at->second.partition);
               }),
      socket_(std::make_shared<net::PeerSocket>(
          shard,
          client::ChannelOptions{options_.client_id, options_.security.value_or(shard.node().to_brokers),
                                 kMostAnswerBytes, options_.asks_versions},
          options_.security ? net::PeerSocket::Peer::kOfOtherCluster
                            : net::PeerSocket::Peer::kOfThisCluster)),
      answered_ms_(now_ms()) {}

// The event loop may still hold an event of the connection, so the socket is destroyed later.
PeerFetch::~PeerFetch() {
  socket_->close();
  shard_.schedule([socket = std::move(socket_)] {});
}

int64_t PeerFetch::now_ms() const { return shard_.now_ns() / 1'000'000; }

Result<Endpoint> PeerFetch::address_of_broker(NodeId id) const {
  // Another shard of this thread may get its first partition before this one gets its first image.
  const auto broker = shard_.image() ? shard_.image()->find_broker(id) : nullptr;
  const auto* found = broker ? endpoint_on(*broker, shard_.node().inter_broker_listener) : nullptr;
  if (found == nullptr) return fail(Errc::kNotFound, "the metadata has no address for this broker");
  return Endpoint{found->listener, found->host, found->port};
}

void PeerFetch::add(const Key& key, std::string topic, replica::Partition& partition,
                    replica::FetchTarget& target, int64_t copy) {
  topics_[topic] = key.topic_id;
  names_[key.topic_id] = std::move(topic);
  members_.insert_or_assign(key, Member{&partition, &target, ++last_number_});
  carry_out(key, fetcher_.add(key, target, copy));
  pump_later();
}

void PeerFetch::remove(const Key& key) {
  if (members_.erase(key) == 0) return;
  if (left_.empty() || left_.back() != key.topic_id) left_.push_back(key.topic_id);
  lookups_.erase(key);
  fetcher_.remove(key);
}

bool PeerFetch::is_here(const Key& key, uint64_t number) const {
  const auto at = members_.find(key);
  return at != members_.end() && at->second.number == number;
}

// Schedules one pump() for everything that happens in this turn.
void PeerFetch::pump_later() {
  if (std::exchange(pump_scheduled_, true)) return;
  shard_.schedule(while_alive_([this] { pump(); }));
}

void PeerFetch::pump() {
  pump_scheduled_ = false;
  if (members_.empty() || in_preparation_) return;
  wake_.cancel();
  if (socket_->busy() && !give_up()) return;
  for (const auto& task : fetcher_.due(now_ms())) carry_out(task.key, task.action);
  if (!lookups_.empty() || now_ms() >= std::max(fetcher_.wake_time(), held_until_ms_)) ask();
  if (socket_->busy() || fetcher_.wake_time() == INT64_MAX) return;
  const int64_t wait = std::max(fetcher_.wake_time(), held_until_ms_) - now_ms();
  wake_ = shard_.timers().after(std::chrono::milliseconds(std::max<int64_t>(wait, 1)), [this] { pump(); });
}

// Ends a waiting fetch, so that the next one includes new partitions. Writes to a partition that has just
// moved wait for its followers, and the leader may hold back a fetch for half a second. On a busy machine a
// new connection takes longer than that.
bool PeerFetch::give_up() {
  if (!options_.gives_up || socket_->is_receiving() || fetcher_.give_up_time() == INT64_MAX) return false;
  if (shard_.node().delays.allowance_ms() > kLongestReconnectMs) return false;
  if (const int64_t wait = fetcher_.give_up_time() - now_ms(); wait > 0) {
    wake_ = shard_.timers().after(std::chrono::milliseconds(wait), [this] { pump(); });
    return false;
  }
  socket_->close();
  fetcher_.give_up(now_ms());
  return true;
}

void PeerFetch::ask() {
  auto peer = where();
  if (!peer) return failed(peer.error().message);
  peer_ = std::move(*peer);
  if (!options_.asks_versions) versions_ = {options_.newest_fetch, options_.newest_list_offsets};
  if (!versions_) return ask_versions();
  lookups_.empty() ? ask_fetch() : look_up_offsets();
}

template <typename Response, typename Message>
void PeerFetch::exchange(const Message& message, int16_t version, void (PeerFetch::*take)(Response&)) {
  socket_->exchange(peer_, net::frame_of(message, version, ++correlation_, options_.client_id),
                    options_.timeout_ms, while_alive_([this, version, take](Result<ByteView> answer) {
                      Response response;
                      if (answer) size_.note_response(std::ssize(*answer), socket_->arrival_ms());
                      const Status whole = net::decode_answer(answer, response, version, correlation_);
                      whole ? (this->*take)(response) : failed(whole.error().message);
                      pump_later();
                    }));
}

void PeerFetch::failed(const std::string& why) {
  probe_.failures.add_unshared();
  versions_.reset();
  fetcher_.on_failure(now_ms());
  if (!failing_since_ms_) {
    failing_since_ms_ = now_ms();
    on_lost_peer();
  }
  for (OffsetLookups* questions : {&lookups_, &asked_}) {
    for (const auto& [key, question] : std::exchange(*questions, {})) back_off(key);
  }
  say(why);
}

void PeerFetch::ask_versions() {
  socket_->greet(peer_, options_.timeout_ms, while_alive_([this](const Result<ByteView>& greeted) {
                   greeted ? take_versions(socket_->greeting()) : failed(greeted.error().message);
                   pump_later();
                 }));
}

void PeerFetch::take_versions(const client::Greeting& greeting) {
  const auto newest = [&](wire::ApiKey key, int16_t min, int16_t max) {
    const auto theirs = greeting.apis.find(static_cast<int16_t>(key));
    if (theirs == greeting.apis.end()) return int16_t{-1};
    max = std::min(max, theirs->second.max);
    return max < std::max(min, theirs->second.min) ? int16_t{-1} : max;
  };
  Versions common;
  common.fetch = newest(wire::ApiKey::kFetch, wire::FetchRequest::kMinVersion, options_.newest_fetch);
  common.list_offsets =
      newest(wire::ApiKey::kListOffsets, wire::ListOffsetsRequest::kMinVersion, options_.newest_list_offsets);
  common.filters =
      !options_.filter.empty() &&
      std::ranges::count(greeting.features, control::kTributaryFeature, &client::Feature::name) > 0;
  if (common.fetch < 0 || common.list_offsets < 0)
    return failed("it supports no version of Fetch and ListOffsets that this broker supports");
  versions_ = common;
}

// ---- fetching

void PeerFetch::ask_fetch() {
  fetcher_.set_broker_epoch(shard_.replicas().cluster().broker_epoch);
  auto request = fetcher_.next(now_ms());
  if (!request) return;
  request->replica_id = raw(options_.fetcher.self);  // the field for versions before 15
  request->max_bytes = size_.bytes();
  name_topics(*request);
  if (versions_->filters) add_own_text(request->unknown_tags, options_.filter);
  add_reach(request->unknown_tags, options_.reach);
  if (options_.fetcher.self == kNoNode) wire::ask_for_archive_notes(request->unknown_tags);  // a link
  probe_.requests.add_unshared();
  exchange(*request, versions_->fetch, &PeerFetch::take_fetch);
  forget_names();
}

void PeerFetch::name_topics(wire::FetchRequest& request) {
  for (auto& topic : request.topics) topic.topic = names_.at(topic.topic_id);
  for (auto& topic : request.forgotten_topics_data) topic.topic = names_.at(topic.topic_id);
}

// Only after the request is encoded: it has views of the names.
void PeerFetch::forget_names() {
  for (const Uuid& id : std::exchange(left_, {})) {
    const auto next = members_.lower_bound({id, INT32_MIN});
    if (next != members_.end() && next->first.topic_id == id) continue;
    const auto named = names_.extract(id);
    // Another topic may have the name by now.
    if (named && topics_.at(named.mapped()) == id) topics_.erase(named.mapped());
  }
}

void PeerFetch::take_fetch(wire::FetchResponse& answer) {
  answered_ms_ = now_ms();
  failing_since_ms_.reset();
  auto bytes = socket_->keep_answer();
  if (wire::find_own_tag(answer.unknown_tags, wire::kRefusalTag)) {
    warn_of_lockout(answer.unknown_tags);
    socket_->close();  // the next connection may have a mended certificate or login
  }
  const std::string_view why = own_text(answer.unknown_tags);
  if (answer.error_code != ErrorCode::kNone)
    say(fmt::format("Fetch failed with {}{}{}", wire::error_name(answer.error_code), why.empty() ? "" : ": ",
                    why));
  // A peer with another version may not understand the filter. It then has to send all records.
  if (answer.error_code == ErrorCode::kInvalidRequest) versions_->filters = false;
  if (versions_->fetch <= kLastFetchByName) {
    for (auto& topic : answer.responses) {
      const auto named = topics_.find(topic.topic);
      if (named != topics_.end()) topic.topic_id = named->second;
    }
  }
  auto work = preparation_for(answer);
  work ? prepare(std::move(answer), std::move(work), std::move(bytes)) : take_partitions(answer);
}

// For the fetcher, the response merely arrives later.
void PeerFetch::prepare(wire::FetchResponse answer, std::function<void()> work,
                        std::shared_ptr<const void> bytes) {
  in_preparation_ = std::move(answer);
  auto then = while_alive_([this] {
    take_partitions(*std::exchange(in_preparation_, std::nullopt));
    pump_later();
  });
  net::post_at_low_priority(
      shard_.node().inflation_pool,
      [&shard = shard_, work = std::move(work), bytes = std::move(bytes), then = std::move(then)]() mutable {
        work();
        shard.post([bytes = std::move(bytes), then = std::move(then)]() mutable { then(); });
      });
}

void PeerFetch::take_partitions(const wire::FetchResponse& answer) {
  told_ms_ = answered_ms_ - socket_->arrival_ms();
  const auto tasks = fetcher_.on_answer(answer, now_ms());
  for (const auto& topic : answer.responses) {
    for (const auto& part : topic.partitions) {
      const Key key{topic.topic_id, part.partition_index};
      const auto at = members_.find(key);
      if (at == members_.end()) continue;
      probe_.bytes.add_unshared(part.records ? part.records->size() : 0);
      fetched(key, *at->second.partition, part);
    }
  }
  for (const auto& task : tasks) carry_out(task.key, task.action);
}

void PeerFetch::carry_out(const Key& key, const FetchAction& action) {
  const auto at = members_.find(key);
  if (at == members_.end() || action.kind == Kind::kFetch) return;
  action.kind == Kind::kBackOff ? say(key, action.why) : act(key, *at->second.partition, action);
}

void PeerFetch::finish(const Key& key, const Status& done) {
  if (done) {
    fetcher_.resume(key);
  } else {
    say(key, done.error().message);
    back_off(key);
  }
  pump_later();
}

// ---- where logs begin and end

void PeerFetch::ask_offsets(const Key& key, std::optional<TimestampMs> time) {
  OffsetLookup question{members_.at(key).number, {kLogEnd, kLogStart}, {}};
  if (time) question.timestamps.insert(question.timestamps.begin(), *time);
  lookups_.insert_or_assign(key, std::move(question));
  pump_later();
}

void PeerFetch::look_up_offsets() {
  asked_ = std::exchange(lookups_, {});
  wire::ListOffsetsRequest request;
  request.replica_id = raw(options_.fetcher.self);
  add_reach(request.unknown_tags, options_.reach);
  for (const auto& [key, question] : asked_) {
    const std::string& topic = names_.at(key.topic_id);
    if (request.topics.empty() || request.topics.back().name != topic)
      request.topics.emplace_back().name = topic;
    auto& asked = request.topics.back().partitions.emplace_back();
    asked.partition_index = key.partition;
    asked.current_leader_epoch = raw(members_.at(key).target->position().leader_epoch);
    asked.timestamp = question.timestamps.back();
  }
  exchange(request, versions_->list_offsets, &PeerFetch::take_list_offsets);
}

void PeerFetch::take_list_offsets(wire::ListOffsetsResponse& answer) {
  for (const auto& topic : answer.topics) {
    const auto named = topics_.find(topic.name);
    for (const auto& part : topic.partitions) {
      if (named == topics_.end()) continue;
      const Key key{named->second, part.partition_index};
      const auto question = asked_.extract(key);
      if (question && is_here(key, question.mapped().number))
        take_offset(key, std::move(question.mapped()), part);
    }
  }
  for (const auto& [key, question] : std::exchange(asked_, {})) {
    if (is_here(key, question.number))
      finish(key, fail(Errc::kCorruption, "the ListOffsets response does not include the partition"));
  }
}

void PeerFetch::take_offset(const Key& key, OffsetLookup question,
                            const wire::ListOffsetsResponse::ListOffsetsPartitionResponse& part) {
  TRIBUTARY_ASSERT(!question.timestamps.empty() && question.answers.size() < 3);
  const bool may_be_none = question.answers.size() == 2;  // the answer for a timestamp
  if (part.error_code != ErrorCode::kNone || (part.offset < 0 && !may_be_none))
    return finish(
        key, fail(Errc::kBusy, fmt::format("ListOffsets failed with {}", wire::error_name(part.error_code))));
  question.timestamps.pop_back();
  question.answers.push_back(part.offset);
  if (!question.timestamps.empty()) {
    lookups_.insert_or_assign(key, std::move(question));
    return;
  }
  question.answers.resize(3, -1);
  take_offsets(key, *members_.at(key).partition,
               {question.answers[0], question.answers[1], question.answers[2]});
}

void PeerFetch::say(const Key& key, const std::string& what) {
  const replica::Partition& partition = *members_.at(key).partition;
  log_fault(fmt::format("{}-{}: {}", partition.name().topic, partition.name().partition, what));
}

void PeerFetch::say(const std::string& what) { log_fault(what); }

void PeerFetch::log_fault(const std::string& what) {
  if (now_ms() - said_ms_ < kFaultEveryMs) return;
  said_ms_ = now_ms();
  spdlog::warn("{}: {}", options_.role, what);
}

}  // namespace tributary::broker
