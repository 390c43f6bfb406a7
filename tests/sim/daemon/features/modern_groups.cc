// Members of consumer groups (KIP-848) and streams groups (KIP-1071). Debian's librdkafka has neither
// protocol, so it only fetches the records.
#include "features/group.h"
#include "tributary/wire/messages/consumer_group_heartbeat.h"
#include "tributary/wire/messages/offset_commit.h"
#include "tributary/wire/messages/offset_fetch.h"
#include "tributary/wire/messages/streams_group_heartbeat.h"

namespace tributary::sim::daemon {
namespace {

using wire::ErrorCode;

constexpr int16_t kLastCommitWithNames = 9;
constexpr int32_t kRebalanceMs = 30'000;

class ModernMember {
 public:
  explicit ModernMember(Group& group)
      : group_(group),
        topics_(topic_names(group.day)),
        client_(group.day.region.connect(5 * kSecond)),
        reader_(group.day.region) {}
  virtual ~ModernMember() = default;

  void run() {
    while (group_.is_running) {
      keep_membership();
      for (const Nanos end = os::after(has_news_ ? 0 : 3 * kSecond); os::now() < end;) {
        const Message message = reader_.poll(kSecond);
        if (!message || message->err != 0 || !owned_.contains(partition_of(*message))) continue;
        group_.process(*message);
        uncommitted_[partition_of(*message)] = message->offset + 1;
      }
      if (!uncommitted_.empty()) commit(std::exchange(uncommitted_, {}));
    }
    epoch_ = -1;
    heartbeat();
  }

 protected:
  // Returns the error, and sets the epoch and what is assigned.
  virtual ErrorCode heartbeat() = 0;

  template <typename Response, typename Request>
  Result<client::Answer<Response>> ask(const Request& request, int16_t version = Request::kMaxVersion) {
    Result<client::Answer<Response>> answer = fail(Errc::kIo, "there is no coordinator");
    if (coordinator_ < 0) coordinator_ = client_.coordinator(group_.name).value_or(-1);
    if (coordinator_ >= 0) answer = client_.ask<Response>(coordinator_, request, version);
    if (!answer) start_over();
    return answer;
  }

  template <typename Request>
  Request begin_heartbeat() const {
    Request request;
    request.group_id = group_.name;
    request.member_id = id_;
    request.member_epoch = epoch_;
    // After an error a client sends all fields, and so gets an assignment again that it has missed.
    if (epoch_ == 0 || has_failed_) request.rebalance_timeout_ms = kRebalanceMs;
    return request;
  }

  Group& group_;
  const Words topics_;
  client::Cluster client_;
  const std::string id_ = Uuid::generate(os::chance()).to_string();
  int32_t epoch_ = 0;
  std::set<Partition> assigned_, owned_;

 private:
  void start_over() {
    client_ = group_.day.region.connect(5 * kSecond);
    coordinator_ = -1;
  }

  void keep_membership() {
    const ErrorCode error = heartbeat();
    has_failed_ = error != ErrorCode::kNone;
    if (has_failed_) say("heartbeat: error {}", static_cast<int>(error));
    if (error == ErrorCode::kFencedMemberEpoch || error == ErrorCode::kUnknownMemberId) {
      epoch_ = 0;
      assigned_.clear();
    } else if (error != ErrorCode::kNone) {
      start_over();
    }
    const std::set<Partition> before = owned_;
    for (const Partition& partition : before) {
      if (assigned_.contains(partition)) continue;
      reader_.end(partition);
      owned_.erase(partition);
    }
    if (owned_ != assigned_) take_partitions();
    has_news_ = owned_ != before;
    if (has_news_) say("owns {} in epoch {}", owned_, epoch_);
  }

  void take_partitions() {
    wire::OffsetFetchRequest request;
    request.require_stable = true;
    auto& wanted = request.groups.emplace_back();
    wanted.group_id = group_.name;
    for (const Partition& partition : assigned_) {
      if (owned_.contains(partition)) continue;
      if (wanted.topics->empty() || wanted.topics->back().name != partition.first)
        wanted.topics->emplace_back().name = partition.first;
      wanted.topics->back().partition_indexes.push_back(partition.second);
    }
    const auto check = group_.expect_offsets();
    const auto answer = ask<wire::OffsetFetchResponse>(request, kLastCommitWithNames);
    if (!answer || (*answer)->groups.at(0).error_code != ErrorCode::kNone) return;
    for (const auto& topic : (*answer)->groups[0].topics) {
      for (const auto& one : topic.partitions) {
        if (one.error_code != ErrorCode::kNone) continue;
        const Partition& partition = *owned_.emplace(topic.name, one.partition_index).first;
        check(partition, one.committed_offset);
        reader_.begin(partition, one.committed_offset < 0 ? RD_KAFKA_OFFSET_BEGINNING : one.committed_offset);
      }
    }
  }

  void commit(const Ends& offsets) {
    wire::OffsetCommitRequest request;
    request.group_id = group_.name;
    request.member_id = id_;
    request.generation_id_or_member_epoch = epoch_;
    for (const auto& [partition, offset] : offsets) {
      if (request.topics.empty() || request.topics.back().name != partition.first)
        request.topics.emplace_back().name = partition.first;
      auto& one = request.topics.back().partitions.emplace_back();
      one.partition_index = partition.second;
      one.committed_offset = offset;
    }
    group_.commit(offsets, [&] {
      std::set<Partition> done;
      const auto answer = ask<wire::OffsetCommitResponse>(request, kLastCommitWithNames);
      for (const auto& topic : answer ? (*answer)->topics : decltype((*answer)->topics)()) {
        for (const auto& one : topic.partitions) {
          if (one.error_code == ErrorCode::kNone) done.emplace(topic.name, one.partition_index);
        }
      }
      return done;
    });
  }

  Reader reader_;
  int32_t coordinator_ = -1;
  bool has_news_ = false, has_failed_ = false;
  Ends uncommitted_;
};

class ConsumerMember final : public ModernMember {
 public:
  using ModernMember::ModernMember;

 private:
  ErrorCode heartbeat() override {
    if (!knows_ids()) return ErrorCode::kUnknownTopicOrPartition;
    auto request = begin_heartbeat<wire::ConsumerGroupHeartbeatRequest>();
    request.subscribed_topic_names.emplace(topics_.begin(), topics_.end());
    auto& own = request.topic_partitions.emplace();
    for (const auto& [topic, index] : owned_) {
      if (own.empty() || own.back().topic_id != ids_.at(topic)) own.emplace_back().topic_id = ids_.at(topic);
      own.back().partitions.push_back(index);
    }
    const auto answer = ask<wire::ConsumerGroupHeartbeatResponse>(request);
    if (!answer || (*answer)->error_code != ErrorCode::kNone)
      return answer ? (*answer)->error_code : ErrorCode::kNetworkException;
    epoch_ = (*answer)->member_epoch;
    if (!(*answer)->assignment) return ErrorCode::kNone;
    assigned_.clear();
    for (const auto& topic : (*answer)->assignment->topic_partitions) {
      const auto named =
          std::ranges::find_if(ids_, [&](const auto& one) { return one.second == topic.topic_id; });
      for (const int32_t index : topic.partitions) assigned_.emplace(named->first, index);
    }
    return ErrorCode::kNone;
  }

  bool knows_ids() {
    if (ids_.size() == topics_.size()) return true;
    for (const client::Metadata known = client_.metadata(topics_).value_or(client::Metadata());
         const auto& topic : known.topics) {
      if (!topic.id.is_zero()) ids_[topic.name] = topic.id;
    }
    return ids_.size() == topics_.size();
  }

  std::map<std::string, Uuid> ids_;
};

// Each topic is the source of a subtopology of the same name.
class StreamsMember final : public ModernMember {
 public:
  using ModernMember::ModernMember;

 private:
  ErrorCode heartbeat() override {
    auto request = begin_heartbeat<wire::StreamsGroupHeartbeatRequest>();
    request.process_id = id_;
    if (epoch_ == 0) request.topology.emplace();
    for (const std::string& topic : epoch_ == 0 ? std::span(topics_) : std::span<const std::string>()) {
      request.topology->subtopologies.emplace_back().subtopology_id = topic;
      request.topology->subtopologies.back().source_topics = {topic};
    }
    request.standby_tasks.emplace();
    request.warmup_tasks.emplace();
    auto& own = request.active_tasks.emplace();
    for (const auto& [topic, index] : owned_) {
      if (own.empty() || own.back().subtopology_id != topic) own.emplace_back().subtopology_id = topic;
      own.back().partitions.push_back(index);
    }
    const auto answer = ask<wire::StreamsGroupHeartbeatResponse>(request);
    if (!answer || (*answer)->error_code != ErrorCode::kNone)
      return answer ? (*answer)->error_code : ErrorCode::kNetworkException;
    epoch_ = (*answer)->member_epoch;
    if (!(*answer)->active_tasks) return ErrorCode::kNone;
    assigned_.clear();
    for (const auto& tasks : *(*answer)->active_tasks) {
      for (const int32_t index : tasks.partitions) assigned_.emplace(tasks.subtopology_id, index);
    }
    return ErrorCode::kNone;
  }
};

}  // namespace

Work run_consumer_group(Day& day) {
  return std::make_unique<Group>(day, "consumer", [](Group& group) { (new ConsumerMember(group))->run(); });
}

Work run_streams_group(Day& day) {
  return std::make_unique<Group>(day, "streams", [](Group& group) { (new StreamsMember(group))->run(); });
}

}  // namespace tributary::sim::daemon
