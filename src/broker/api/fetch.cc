// Fetch. Reads the visible records. If there are fewer bytes than min_bytes, the request waits until the
// partitions report new data. It never polls.
#include <algorithm>

#include "api/cut_off.h"
#include "api/fetch_list.h"
#include "api/fetch_part.h"
#include "api/fetch_session.h"
#include "api/handlers.h"
#include "api/services.h"
#include "replication/filter_tag.h"
#include "replication/leader_hints.h"
#include "tributary/base/assert.h"
#include "tributary/base/countdown.h"
#include "tributary/wire/archive_notes.h"
#include "tributary/wire/own_tags.h"

namespace tributary::broker {
namespace {

using wire::ErrorCode;

constexpr int16_t kFetchTopicIdsSince = 13;
constexpr int16_t kFirstVersionOfRacks = 11;
constexpr int16_t kFetchHintsSince = 16;
constexpr int32_t kFinalEpoch = -1;

// Returns kNoNode if a client sent the request. The version determines which of the two fields is used.
NodeId follower_of(const wire::FetchRequest& message) {
  return NodeId{std::max({message.replica_id, message.replica_state.replica_id, raw(kNoNode)})};
}

replica::FetchTerms terms_of(const wire::FetchRequest& message, int16_t version) {
  using storage::Isolation;
  replica::FetchTerms terms;
  terms.by_id = version >= kFetchTopicIdsSince;
  terms.follower = follower_of(message);
  terms.follower_epoch = message.replica_state.replica_epoch;
  terms.isolation = terms.from_follower()          ? Isolation::kLogEnd
                    : message.isolation_level == 1 ? Isolation::kCommitted
                                                   : Isolation::kHighWatermark;
  if (version >= kFirstVersionOfRacks) terms.rack = message.rack_id;
  terms.only_leader = terms.from_follower() || version < kFirstVersionOfRacks;
  terms.reach = reach_in(message.unknown_tags);
  terms.wants_archive_notes = wire::asks_for_archive_notes(message.unknown_tags);
  // Newer clients skip control batches, and librdkafka commits the end of the log only if it gets them.
  terms.hides_positions = version < kFirstVersionOfRacks && !terms.from_follower();
  return terms;
}

class FetchOperation final : public FetchPart::Reader, public std::enable_shared_from_this<FetchOperation> {
 public:
  FetchOperation(RequestPtr request, const wire::FetchRequest& message);
  ~FetchOperation() override;

  void start(const wire::FetchRequest& message);

 private:
  bool resolve_session(const wire::FetchRequest& message);
  bool resolve_filter(const wire::FetchRequest& message);
  void take_parts_of_session();
  void divide_into_parts(const wire::FetchRequest& message);
  FetchList::Setting setting() const { return {terms_, max_bytes_, request_->shard().image()->offset()}; }
  bool repeats_last_fetch(const wire::FetchRequest& message);
  bool is_likely_repeated() const;
  FetchPart& part_on(size_t shard);
  std::optional<Uuid> id_of(const wire::FetchRequest::FetchTopic& topic) const;
  void read_all();
  void read_next_part();
  void on_read(const FetchPart& part) override;
  void all_parts_read();
  void keep_within_limits();
  void keep_within_quota();
  void wait();
  void on_gain() override;
  void wait_no_longer();
  void respond();
  void give_up();
  bool keep_session();
  void answer_in_session(wire::FetchResponse& response, std::vector<net::FilePart>& files);
  void add_leader_hints(wire::FetchResponse& response, const control::Image& image) const;
  void refuse(ErrorCode error, std::string_view message = {});
  void deny(const wire::FetchRequest& message);

  RequestPtr request_;
  const replica::FetchTerms terms_;
  const size_t max_bytes_;
  const size_t min_bytes_;
  const std::chrono::milliseconds max_wait_;
  const net::TimerQueue::TimePoint deadline_;
  std::shared_ptr<FetchSession> session_;
  std::unique_ptr<FetchList> list_;            // without a session
  std::shared_ptr<const FetchFilter> filter_;  // null: the client wants all records
  bool full_ = true;                           // the answer names every partition
  FetchParts parts_;
  size_t usual_part_ = 1;  // few parts have more of the request's partitions
  bool in_turn_ = false;   // reads the parts one after another, because they compete for max_bytes
  size_t next_part_ = 0;
  Countdown parts_reading_;
  size_t bytes_ = 0;
  bool waiting_ = false;
  bool are_watching_ = false;  // the parts have been read, for this fetch or the last one
  bool answered_ = false;
  net::TimerQueue::Handle timer_;
};

bool is_news(const FetchItem& item) {
  return !item.answer.records->empty() || item.answer.error_code != ErrorCode::kNone ||
         item.of->seen != item.of->told || item.answer.diverging_epoch.end_offset >= 0 ||
         item.answer.preferred_read_replica >= 0;
}

size_t bytes_wanted_by(const wire::FetchRequest& message) {
  size_t bytes = 0;
  for (const auto& topic : message.topics) {
    for (const auto& asked : topic.partitions)
      bytes += static_cast<size_t>(std::max(0, asked.partition_max_bytes));
  }
  return bytes;
}

// `expected` is the number of partitions that the first topic may get.
void add_to(wire::FetchResponse& response, std::vector<net::FilePart>& files, FetchItem& item,
            size_t expected) {
  const replica::FetchKey& key = *item.of->key;
  const bool same_topic = !response.responses.empty() && response.responses.back().topic == key.topic &&
                          response.responses.back().topic_id == key.topic_id;
  if (!same_topic) {
    auto& topic = response.responses.emplace_back();
    topic.topic = key.topic;
    topic.topic_id = key.topic_id;
    if (response.responses.size() == 1) topic.partitions.reserve(expected);
  }
  response.responses.back().partitions.push_back(item.take_answer(files));
}

FetchOperation::FetchOperation(RequestPtr request, const wire::FetchRequest& message)
    : request_(std::move(request)),
      terms_(terms_of(message, request_->version())),
      max_bytes_(std::min({static_cast<size_t>(std::max(0, message.max_bytes)),
                           request_->node().network.limits.fetch_max_bytes,
                           terms_.from_follower() ? SIZE_MAX : request_->quota().largest_fetch()})),
      min_bytes_(std::min(static_cast<size_t>(std::max(0, message.min_bytes)), max_bytes_)),
      max_wait_(std::max(0, message.max_wait_ms)),
      deadline_(std::chrono::steady_clock::now() + max_wait_) {}

FetchOperation::~FetchOperation() {
  for (auto& part : parts_) part->release();
  if (session_) request_->services().apis.fetch_sessions->give_back(*session_);
}

// Returns false if the request was refused. The response has then been sent.
bool FetchOperation::resolve_session(const wire::FetchRequest& message) {
  FetchSessionCache& cache = *request_->services().apis.fetch_sessions;
  const int64_t now_ms = request_->shard().now_ns() / 1'000'000;
  if (message.session_epoch == kFinalEpoch) {
    cache.close(message.session_id);
    return true;
  }
  if (message.session_epoch == 0) {
    cache.close(message.session_id);
    const auto owner = terms_.from_follower() ? SessionOwner::kFollower : SessionOwner::kClient;
    if (!message.topics.empty()) session_ = cache.create(owner, terms_.by_id, now_ms);
    return true;
  }
  auto found = cache.take(message.session_id, message.session_epoch, terms_.by_id, now_ms);
  if (!found.session) {
    refuse(found.error);
    return false;
  }
  session_ = std::move(found.session);
  full_ = false;
  return true;
}

// Compiles the filter, unless the session has it already. Returns false if the request was refused.
bool FetchOperation::resolve_filter(const wire::FetchRequest& message) {
  const std::string_view text = own_text(message.unknown_tags);
  if (text.empty()) return true;
  if (session_ && session_->filter && session_->filter->text() == text) {
    filter_ = session_->filter;
    return true;
  }
  const Access access = request_->access();
  const auto is_readable = [&](const auto& topic) {
    return reading_error(access, terms_, topic.topic, topic.topic_id) == ErrorCode::kNone;
  };
  if (!access.is_unlimited() && std::ranges::none_of(message.topics, is_readable)) {
    deny(message);
    return false;
  }
  auto compiled = FetchFilter::compile(text);
  if (!compiled) {
    refuse(ErrorCode::kInvalidRequest, compiled.error().message);
    return false;
  }
  filter_ = std::move(*compiled);
  if (session_) session_->filter = filter_;
  return true;
}

void FetchOperation::refuse(ErrorCode error, std::string_view message) {
  wire::FetchResponse response;
  response.error_code = error;
  add_own_text(response.unknown_tags, message);
  request_->count_error();
  request_->respond(response);
}

// The caller may read none of the partitions. The session ends.
void FetchOperation::deny(const wire::FetchRequest& message) {
  const Access access = request_->access();
  wire::FetchResponse response;
  for (const auto& topic : message.topics) {
    const bool is_unknown =
        terms_.by_id && !terms_.from_follower() && !access.image()->find_topic(topic.topic_id);
    response.responses.push_back({.topic = topic.topic, .topic_id = topic.topic_id});
    for (const auto& asked : topic.partitions) {
      response.responses.back().partitions.push_back(
          {.partition_index = asked.partition,
           .error_code = is_unknown ? ErrorCode::kUnknownTopicId : ErrorCode::kTopicAuthorizationFailed,
           .high_watermark = -1});
    }
  }
  if (terms_.from_follower() && wire::FetchResponse::is_flexible(request_->version()))
    response.unknown_tags.add(wire::kRefusalTag,
                              as_bytes(request_->arena().keep(access.lack_of(AclOperation::kClusterAction))));
  if (session_) request_->services().apis.fetch_sessions->close(session_->id());
  request_->count_error();
  request_->respond(response);
}

// The shard of a partition follows from the topic's id. A topic's name has to be looked up first.
std::optional<Uuid> FetchOperation::id_of(const wire::FetchRequest::FetchTopic& topic) const {
  if (terms_.by_id) return topic.topic_id;
  const control::TopicPtr known = request_->shard().image()->find_topic(topic.topic);
  return known ? std::optional(known->id) : std::nullopt;
}

// A session's watch must be destroyed on the shard that uses it, whichever thread releases the session.
FetchPart& FetchOperation::part_on(size_t shard) {
  const auto known = std::ranges::find(parts_, shard, &FetchPart::shard);
  if (known != parts_.end()) return **known;
  if (!session_)
    return *parts_.emplace_back(std::make_shared<FetchPart>(*request_, shard, terms_, usual_part_, filter_));
  FetchPart::Watch watch(new replica::FetchWatch,
                         [&there = *request_->node().shards[shard]](replica::FetchWatch* own) {
                           there.post([gone = std::unique_ptr<replica::FetchWatch>(own)] {});
                         });
  session_->watches.emplace(shard, watch);
  return *parts_.emplace_back(
      std::make_shared<FetchPart>(*request_, shard, terms_, std::move(watch), filter_));
}

// Each fetch of a session begins with another part, so that every part is the first one at times.
void FetchOperation::take_parts_of_session() {
  for (const auto& [shard, watch] : session_->watches)
    parts_.push_back(std::make_shared<FetchPart>(*request_, shard, terms_, watch, filter_));
  if (!parts_.empty())
    std::ranges::rotate(parts_, parts_.begin() + session_->epoch() % static_cast<int>(parts_.size()));
}

void FetchOperation::divide_into_parts(const wire::FetchRequest& message) {
  const size_t shards = request_->node().shards.size();
  size_t asked_for = 0;
  for (const auto& topic : message.topics) asked_for += topic.partitions.size();
  usual_part_ = std::min(asked_for, asked_for / shards + 2);
  parts_.reserve(shards);
  if (session_) take_parts_of_session();
  if (!session_) list_ = std::make_unique<FetchList>(setting(), asked_for);
  for (const auto& topic : message.topics) {
    const std::optional<Uuid> id = id_of(topic);
    for (const auto& asked : topic.partitions) {
      FetchPart& part =
          part_on(id ? request_->node().shard_of(*id, asked.partition) : request_->shard().index());
      part.ask({std::string(topic.topic), topic.topic_id, asked.partition}, ask_of(asked));
      if (list_) list_->add(topic, asked, part);
    }
  }
  if (!session_) return;
  for (const auto& topic : message.forgotten_topics_data) {
    for (const int32_t partition : topic.partitions) {
      for (const auto& part : parts_) part->forget({std::string(topic.topic), topic.topic_id, partition});
    }
  }
}

bool FetchOperation::repeats_last_fetch(const wire::FetchRequest& message) {
  std::unique_ptr<FetchList> last(static_cast<FetchList*>(request_->connection().last_fetch.release()));
  if (!last || session_ || filter_ || !last->repeat(setting(), message)) return false;
  parts_ = std::exchange(last->parts, {});
  list_ = std::move(last);
  return are_watching_ = true;
}

// After an error or a full response the next fetch begins anew, so that the order of its partitions counts.
// Followers and links need notes also for partitions without news.
bool FetchOperation::is_likely_repeated() const {
  if (!list_ || !list_->is_worth_keeping() || parts_.empty() || filter_ || terms_.from_follower() ||
      terms_.wants_archive_notes)
    return false;
  return max_wait_.count() > 0 && !request_->connection().closed() && bytes_ < max_bytes_ / 2 &&
         std::ranges::none_of(
             parts_, [](const auto& part) { return part->answer_now() || part->waits_in_vain(); });
}

void FetchOperation::start(const wire::FetchRequest& message) {
  if (terms_.from_follower() && !request_->authorize(AclOperation::kClusterAction, AclResource::cluster()))
    return deny(message);
  if (terms_.from_follower()) {
    request_->quota().exempt();
    request_->connection().put_before_clients();
  }
  if (!resolve_session(message) || !resolve_filter(message)) return;
  if (!repeats_last_fetch(message)) divide_into_parts(message);
  if (parts_.empty()) return respond();
  for (const auto& part : parts_) part->begin_fetch(*request_, weak_from_this());
  in_turn_ =
      parts_.size() > 1 && bytes_wanted_by(message) + (session_ ? session_->wanted_bytes : 0) > max_bytes_;
  if (!terms_.from_follower()) return read_all();
  // Producers wait for the follower, so its response should have the records of this turn, too.
  request_->shard().schedule([self = shared_from_this()] { self->read_all(); });
}

void FetchOperation::read_all() {
  TRIBUTARY_ASSERT(!parts_.empty(), "nothing would answer the fetch");
  waiting_ = false;
  bytes_ = 0;
  parts_reading_ = Countdown(parts_.size());
  next_part_ = 0;
  for (size_t left = in_turn_ ? 1 : parts_.size(); left > 0; --left) read_next_part();
}

// A wait ends with news from few shards, and the others are left alone.
void FetchOperation::read_next_part() {
  FetchPart& part = *parts_[next_part_++];
  if (are_watching_ && part.is_at_rest()) return on_read(part);
  const size_t left = in_turn_ ? max_bytes_ - std::min(max_bytes_, bytes_) : max_bytes_;
  part.read(left, !in_turn_ || bytes_ == 0, shared_from_this());
}

void FetchOperation::on_read(const FetchPart& part) {
  if (answered_) return;
  bytes_ += part.bytes_read();
  if (parts_reading_.finish_one()) return all_parts_read();
  if (in_turn_) read_next_part();
}

void FetchOperation::all_parts_read() {
  bool now = max_wait_.count() == 0 || std::chrono::steady_clock::now() >= deadline_;
  bytes_ = 0;
  size_t partitions = 0;
  for (const auto& part : parts_) {
    bytes_ += part->bytes_there();
    partitions += part->partitions();
    now |= part->answer_now();
  }
  if (now || partitions == 0 || bytes_ >= min_bytes_) return respond();
  wait();
}

// Parts that were read at the same time each returned their first batch whole. But only the first batch of
// the whole response may be larger than its partition's limit, so this removes the others.
void FetchOperation::keep_within_limits() {
  if (in_turn_ || parts_.size() < 2) return;
  bool first = true;
  for (const auto& part : parts_) {
    for (FetchItem& item : part->items()) {
      ByteView& records = *item.answer.records;
      if (records.empty()) continue;
      if (!first && records.size() > item.of->ask.max_bytes) records = {};
      first = false;
    }
  }
}

// A filter has done its work by now, so its records are sent in any case, and all that it has read is
// charged.
void FetchOperation::keep_within_quota() {
  RequestQuota& quota = request_->quota();
  size_t bytes = 0;
  for (const auto& part : parts_) {
    bytes += part->scan().bytes;
    quota.charge_time(part->scan().ns);
    for (const FetchItem& item : part->items()) bytes += filter_ ? 0 : item.answer.records->size();
  }
  if (filter_) return quota.charge_scan(bytes);
  if (quota.try_charge_fetch(bytes)) return;
  for (const auto& part : parts_) {
    for (FetchItem& item : part->items()) item.answer.records = ByteView{};
  }
}

void FetchOperation::wait() {
  if (request_->connection().closed()) return give_up();
  if (request_->connection().input_ended()) return respond();  // the client has stopped sending: do not wait
  waiting_ = are_watching_ = true;
  if (!timer_.armed()) {
    timer_ = request_->shard().timers().after(deadline_ - std::chrono::steady_clock::now(),
                                              [self = shared_from_this()] {
                                                if (self->waiting_) self->wait_no_longer();
                                              });
    request_->on_close([weak = weak_from_this()] {
      const auto self = weak.lock();
      if (!self || !self->waiting_) return;
      self->request_->connection().closed() ? self->give_up() : self->wait_no_longer();
    });
  }
  on_gain();  // another shard may have reported new data while the parts were read
}

void FetchOperation::on_gain() {
  if (!waiting_) return;
  uint64_t total = bytes_;
  for (const auto& part : parts_) total += part->gained();
  if (total >= min_bytes_) read_all();
}

// The response includes new records and high watermarks, even if the bytes are fewer than min_bytes.
void FetchOperation::wait_no_longer() {
  std::ranges::any_of(parts_, &FetchPart::has_news) ? read_all() : respond();
}

void FetchOperation::give_up() {
  if (session_ && full_) request_->services().apis.fetch_sessions->close(session_->id());
  answered_ = true;
  waiting_ = false;
  timer_.cancel();
  request_->finish_silently();
}

// Returns false if the session ends, because it is empty, has too many partitions, or has a partition that
// now belongs to another shard, or because the client has gone before it has learnt the id. The response then
// has the session id 0, which tells the client.
bool FetchOperation::keep_session() {
  size_t partitions = 0;
  bool all_found = true;
  session_->wanted_bytes = 0;
  for (const auto& part : parts_) {
    partitions += part->partitions();
    all_found &= !part->has_strays();
    session_->wanted_bytes += part->wanted_bytes();
  }
  FetchSessionCache& cache = *request_->services().apis.fetch_sessions;
  const bool is_abandoned = full_ && request_->connection().input_ended();
  if (partitions > 0 && all_found && !is_abandoned && cache.has_room(*session_, partitions)) return true;
  cache.close(session_->id());
  return false;
}

void FetchOperation::add_leader_hints(wire::FetchResponse& response, const control::Image& image) const {
  for (auto& topic : response.responses) {
    for (auto& answer : topic.partitions) {
      if (!wants_hint(answer.error_code)) continue;
      add_leader_hint(response, answer, image,
                      terms_.by_id ? image.find_topic(topic.topic_id) : image.find_topic(topic.topic),
                      answer.partition_index, request_->connection().listener().name);
    }
  }
}

void FetchOperation::answer_in_session(wire::FetchResponse& response, std::vector<net::FilePart>& files) {
  response.session_id = keep_session() ? session_->id() : 0;
  size_t items = 0;
  for (const auto& part : parts_) items += part->items().size();
  for (const auto& part : parts_) {
    for (FetchItem& item : part->items()) {
      if (full_ || is_news(item)) add_to(response, files, item, items);
    }
  }
}

void FetchOperation::respond() {
  answered_ = true;
  waiting_ = false;
  timer_.cancel();
  keep_within_limits();
  if (request_->quota().applies()) keep_within_quota();
  wire::FetchResponse response;
  const bool failed = std::ranges::any_of(parts_, [](const auto& part) {
    return std::ranges::any_of(
        part->items(), [](const FetchItem& item) { return item.answer.error_code != ErrorCode::kNone; });
  });
  std::vector<net::FilePart> files;
  session_ ? answer_in_session(response, files) : list_->answer(response, files);
  if (failed) request_->count_error();
  const control::ImagePtr image = request_->shard().image();  // the hints have views into it
  if (failed && request_->version() >= kFetchHintsSince && can_give_hints(request_->shard()))
    add_leader_hints(response, *image);
  if (bytes_ == 0 && std::ranges::any_of(parts_, &FetchPart::waits_in_vain)) send_away(*request_);
  std::vector<std::shared_ptr<const void>> owners;
  for (const auto& part : parts_) {
    if (auto buffers = part->take_buffers()) owners.push_back(std::move(buffers));
  }
  request_->respond(response, std::move(owners), std::move(files));
  if (!is_likely_repeated()) return;
  list_->parts = std::exchange(parts_, {});
  request_->connection().last_fetch = std::move(list_);
}

}  // namespace

void fetch(RequestPtr request, const wire::FetchRequest& message) {
  std::make_shared<FetchOperation>(std::move(request), message)->start(message);
}

}  // namespace tributary::broker
