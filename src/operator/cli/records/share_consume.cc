#include "records/share_consume.h"

#include <fmt/format.h>

#include "records/record_output.h"
#include "records/share_member.h"
#include "records/wakeup.h"
#include "tributary/client/interrupt.h"
#include "tributary/client/kafka_error.h"
#include "tributary/ops/batches.h"
#include "tributary/wire/messages/share_acknowledge.h"
#include "tributary/wire/messages/share_fetch.h"

namespace tributary::cli {
namespace {

using SharePartitions = std::set<ShareMember::Partition>;
using FetchedShare = wire::ShareFetchResponse::PartitionData;
using AckBatch = wire::ShareAcknowledgeRequest::AcknowledgementBatch;

constexpr int32_t kRecordsPerShareFetch = 500, kBytesPerShareFetch = 16 << 20, kWaitOfRoundMs = 500;
constexpr int32_t kOpeningShareEpoch = 0, kClosingShareEpoch = -1;
constexpr int8_t kExactlyMaxRecords = 1;
constexpr int8_t kAckGap = 0, kAckAccept = 1, kAckRelease = 2;

RecordView view_of_share_record(const wire::BatchView& batch, const wire::RecordView& record) {
  const auto text = [](const std::optional<ByteView>& bytes) {
    return bytes ? std::optional(as_text(*bytes)) : std::nullopt;
  };
  RecordView view;
  view.offset = batch.base_offset() + record.offset_delta;
  view.timestamp = wire::timestamp_of(batch, record);
  view.key = text(record.key);
  view.value = text(record.value);
  for (const wire::Header& header : wire::decode_headers(record).value_or(std::vector<wire::Header>()))
    view.headers.emplace_back(header.key, text(header.value));
  return view;
}

// The offsets of one partition that a fetch has acquired, and what has become of each.
class Acknowledgements {
 public:
  explicit Acknowledgements(const FetchedShare& fetched) {
    for (const auto& range : fetched.acquired_records)
      for (Offset offset = range.first_offset; offset <= range.last_offset; ++offset)
        types_[offset] = kAckGap;
  }

  bool has(Offset offset) const { return types_.contains(offset); }
  void set(Offset offset, int8_t type) { types_.at(offset) = type; }
  void release_from(Offset first) {
    for (auto at = types_.lower_bound(first); at != types_.end(); ++at) at->second = kAckRelease;
  }

  std::vector<AckBatch> batches() const {
    std::vector<AckBatch> all;
    for (const auto& [offset, type] : types_) {
      if (all.empty() || all.back().last_offset + 1 != offset || all.back().acknowledge_types.front() != type)
        all.push_back({offset, offset, {type}});
      all.back().last_offset = offset;
    }
    return all;
  }

 private:
  std::map<Offset, int8_t> types_;  // an offset without a record is a gap
};

class ShareReading {
 public:
  ShareReading(Session& session, ShareMember& member, RecordOutput& output, Wakeup& wakeup)
      : session_(session), member_(member), output_(output), wakeup_(wakeup) {}

  Status run() {
    session_.out.make_stream();
    Status status;
    while (status && !is_finished()) status = read_round();
    Interrupt::acknowledge();
    // A signal may have left a request on the old connections.
    Cluster farewell = session_.cluster().until(std::chrono::steady_clock::now() + kTimeToLeave);
    for (const auto& [broker, open] : sessions_) close(farewell, broker);
    member_.leave(farewell);
    if (is_interrupted_ || !status || session_.report.failed())
      session_.report.close_with(fmt::format("{}; records read: {}",
                                             is_interrupted_ ? "interrupted" : "stopped", output_.printed()));
    return is_interrupted_ ? Status() : status;
  }

 private:
  struct BrokerSession {
    int32_t epoch = kOpeningShareEpoch;
    SharePartitions partitions;
  };

  bool is_finished() {
    is_interrupted_ |= Interrupt::count() > 0;
    return is_interrupted_ || is_reader_gone_ || !session_.out.writable() || session_.report.failed() ||
           output_.left() <= 0;
  }

  // Asks each leader once. It waits only if the last round has brought nothing.
  Status read_round() {
    const int64_t before = output_.printed();
    Status status = member_.keep_alive();
    const auto leaders = status ? member_.partitions_by_leader() : tl::unexpected(status.error());
    if (!leaders) return is_finished() ? Status() : outlast(leaders.error());
    if (std::exchange(is_cut_off_, false)) session_.report.note("the brokers are responding again");
    const int32_t wait_ms =
        is_idle_ && !leaders->empty() ? kWaitOfRoundMs / static_cast<int32_t>(leaders->size()) : 0;
    pause_ms_ = leaders->empty() ? kPauseMs : 0;
    for (const auto& [broker, partitions] : *leaders) {
      if (!is_finished()) TRIBUTARY_TRY(read_from(broker, partitions, wait_ms));
    }
    is_idle_ = output_.printed() == before;
    is_reader_gone_ =
        wakeup_.wait(STDOUT_FILENO, Wakeup::Watch::kReaderGone, std::chrono::milliseconds(pause_ms_));
    return {};
  }

  // Once it has joined, a member waits for brokers that are down.
  Status outlast(const Error& error) {
    const bool may_pass = error.code == Errc::kIo || error.code == Errc::kNotFound;
    if (!may_pass || !member_.has_joined()) return tl::unexpected(error);
    if (!std::exchange(is_cut_off_, true)) session_.report.note("trying again: " + error.message);
    is_reader_gone_ =
        wakeup_.wait(STDOUT_FILENO, Wakeup::Watch::kReaderGone, std::chrono::milliseconds(kPauseMs));
    return {};
  }

  wire::ShareFetchRequest fetch_request(BrokerSession& open, const SharePartitions& partitions,
                                        int32_t wait_ms) const {
    const auto records = static_cast<int32_t>(std::min<int64_t>(output_.left(), kRecordsPerShareFetch));
    wire::ShareFetchRequest request{.group_id = member_.group(),
                                    .member_id = member_.id(),
                                    .share_session_epoch = open.epoch++,
                                    .max_wait_ms = wait_ms,
                                    .min_bytes = 1,
                                    .max_bytes = kBytesPerShareFetch,
                                    .max_records = records,
                                    .batch_size = records,
                                    .share_acquire_mode = kExactlyMaxRecords};
    for (const auto& one : partitions)
      if (!open.partitions.contains(one)) request.topics.push_back({one.topic, {{one.index}}});
    for (const auto& one : open.partitions)
      if (!partitions.contains(one)) request.forgotten_topics_data.push_back({one.topic, {one.index}});
    open.partitions = partitions;
    return request;
  }

  Status read_from(int32_t broker, const SharePartitions& partitions, int32_t wait_ms) {
    const auto answer = session_.cluster().ask<wire::ShareFetchResponse>(
        broker, fetch_request(sessions_[broker], partitions, wait_ms));
    if (!answer || (*answer)->error_code != wire::ErrorCode::kNone) {
      if (!is_finished()) sessions_.erase(broker);
      if (answer)
        return survive("share group '" + member_.group() + "'", (*answer)->error_code,
                       (*answer)->error_message);
      try_again();
      return client::is_final(answer.error()) && !is_finished() ? Status(tl::unexpected(answer.error()))
                                                                : Status();
    }
    pause_ms_ = std::max(pause_ms_, (*answer)->throttle_time_ms);
    wire::ShareAcknowledgeRequest acks{.group_id = member_.group(), .member_id = member_.id()};
    Status status;
    for (const auto& topic : (*answer)->responses) {
      for (const FetchedShare& fetched : topic.partitions) {
        if (status)
          status = survive(place_of(topic.topic_id, fetched.partition_index), fetched.error_code,
                           fetched.error_message);
        if (!fetched.acquired_records.empty())
          acks.topics.push_back(
              {topic.topic_id, {{fetched.partition_index, print(topic.topic_id, fetched).batches()}}});
      }
    }
    if (!acks.topics.empty()) acknowledge(broker, std::move(acks));
    return status;
  }

  Acknowledgements print(const Uuid& topic, const FetchedShare& fetched) {
    Acknowledgements acks(fetched);
    Offset next = 0;
    for (ByteView rest = fetched.records.value_or(ByteView()); !rest.empty();) {
      const auto batch = wire::BatchView::parse(rest);
      const Status printed = batch ? print_batch(topic, fetched.partition_index, *batch, acks)
                                   : Status(tl::unexpected(batch.error()));
      if (!printed) {
        session_.report.failure(place_of(topic, fetched.partition_index), printed.error().message);
        acks.release_from(next);
        break;
      }
      next = batch->next_offset();
      rest = rest.subspan(batch->size());
    }
    session_.out.flush();
    if (!session_.out.writable()) acks.release_from(0);
    return acks;
  }

  Status print_batch(const Uuid& topic, int32_t partition, const wire::BatchView& batch,
                     Acknowledgements& acks) {
    if (batch.is_control()) return {};
    if (!batch.crc_matches())
      return fail(Errc::kCorruption,
                  fmt::format("the batch at offset {} has a wrong CRC", batch.base_offset()));
    TRIBUTARY_ASSIGN(const ByteView plain, wire::plain_records(batch, inflated_, ops::kInflatedLimit));
    wire::RecordIterator records(plain, batch.record_count());
    while (const auto record = records.next()) {
      if (!acks.has(batch.base_offset() + record->offset_delta)) continue;
      RecordView view = view_of_share_record(batch, *record);
      view.topic = member_.name_of(topic);
      view.partition = partition;
      acks.set(view.offset, output_.left() > 0 ? kAckAccept : kAckRelease);
      if (output_.left() > 0) output_.print(view);
    }
    if (records.at_end()) return {};
    return fail(Errc::kCorruption, fmt::format("the batch at offset {} is malformed", batch.base_offset()));
  }

  // A signal must not keep the broker from hearing of records that have been printed.
  void acknowledge(int32_t broker, wire::ShareAcknowledgeRequest request) {
    if (is_finished()) Interrupt::acknowledge();
    request.share_session_epoch = sessions_.at(broker).epoch++;
    const auto answer = session_.cluster().ask<wire::ShareAcknowledgeResponse>(broker, request);
    const auto warn = [&](const std::string& place, const std::string& why) {
      session_.report.note(fmt::format(
          "{}: the acknowledgement was not confirmed, so printed records may be delivered again: {}", place,
          why));
    };
    if (!answer || (*answer)->error_code != wire::ErrorCode::kNone) {
      sessions_.erase(broker);
      return warn(fmt::format("broker {}", broker),
                  answer ? client::describe((*answer)->error_code, (*answer)->error_message.value_or(""))
                         : answer.error().message);
    }
    for (const auto& topic : (*answer)->responses) {
      for (const auto& one : topic.partitions) {
        if (one.error_code != wire::ErrorCode::kNone)
          warn(place_of(topic.topic_id, one.partition_index),
               client::describe(one.error_code, one.error_message.value_or("")));
      }
    }
  }

  // If this fails, the session ends with its connection.
  void close(Cluster& cluster, int32_t broker) {
    (void)cluster.ask<wire::ShareAcknowledgeResponse>(
        broker, wire::ShareAcknowledgeRequest{.group_id = member_.group(),
                                              .member_id = member_.id(),
                                              .share_session_epoch = kClosingShareEpoch});
  }

  // Fails unless the next round may succeed.
  Status survive(const std::string& place, wire::ErrorCode error, std::optional<std::string_view> message) {
    using enum wire::ErrorCode;
    constexpr std::array kPassing{
        kNotLeaderOrFollower,      kFencedLeaderEpoch,        kUnknownTopicId,
        kUnknownTopicOrPartition,  kKafkaStorageError,        kShareSessionNotFound,
        kInvalidShareSessionEpoch, kShareSessionLimitReached, kCoordinatorNotAvailable};
    if (error == kNone) return {};
    if (std::ranges::count(kPassing, error) == 0)
      return fail(Errc::kUnsupported,
                  fmt::format("{}: {}", place, client::describe(error, message.value_or(""))));
    try_again();
    return {};
  }

  void try_again() {
    member_.forget_leaders();
    pause_ms_ = std::max(pause_ms_, kPauseMs);
  }

  std::string place_of(const Uuid& topic, int32_t partition) const {
    return fmt::format("{} partition {}", member_.name_of(topic), partition);
  }

  static constexpr int32_t kPauseMs = 200;
  static constexpr std::chrono::seconds kTimeToLeave{3};

  Session& session_;
  ShareMember& member_;
  RecordOutput& output_;
  Wakeup& wakeup_;
  std::map<int32_t, BrokerSession> sessions_;
  std::vector<uint8_t> inflated_;
  int32_t pause_ms_ = 0;  // after this round
  bool is_idle_ = false, is_cut_off_ = false, is_interrupted_ = false, is_reader_gone_ = false;
};

}  // namespace

Status consume_as_share_member(Session& session, const ConsumeOptions& options, const Metadata& topics,
                               Format format) {
  std::vector<std::string> names;
  names.reserve(topics.topics.size());
  for (const TopicInfo& topic : topics.topics) names.push_back(topic.name);
  TRIBUTARY_ASSIGN(const auto wakeup, Wakeup::create());
  ShareMember member(session.cluster(), options.group, std::move(names));
  RecordOutput output(session, options, std::move(format));
  return ShareReading(session, member, output, *wakeup).run();
}

}  // namespace tributary::cli
