// ListOffsets, OffsetForLeaderEpoch and DescribeProducers. The shard that owns a partition answers the
// questions about it.
#include <set>

#include "api/archive_notes.h"
#include "api/ask_partitions.h"
#include "api/cut_off.h"
#include "api/handlers.h"
#include "api/services.h"
#include "replication/filter_tag.h"
#include "replication/shard_replicas.h"
#include "shard/within.h"
#include "tributary/control/topic_names.h"
#include "tributary/storage/log.h"

namespace tributary::broker {
namespace {

using wire::ErrorCode;

constexpr int64_t kLatest = -1;
constexpr int64_t kEarliest = -2;
constexpr int64_t kMaxTimestamp = -3;
constexpr int64_t kEarliestLocal = -4;
constexpr int64_t kLatestTiered = -5;
constexpr int64_t kEarliestPendingUpload = -6;
constexpr int16_t kFirstVersionOfNotAvailable = 5;
// After a change of leader, consumers of new records wait for such an answer, too. The log's answer is safe:
// it never makes a consumer go back.
constexpr std::chrono::milliseconds kEpochsTimeout{2'000};
constexpr std::chrono::milliseconds kTimesTimeout{3'000};

using ListedPartition = wire::ListOffsetsResponse::ListOffsetsPartitionResponse;

// Returns the first version that supports a special timestamp, or 0 for a real timestamp (KIP-734, KIP-405,
// KIP-1005, KIP-1023).
int16_t first_version_of(int64_t timestamp) {
  switch (timestamp) {
    case kMaxTimestamp:
      return 7;
    case kEarliestLocal:
      return 8;
    case kLatestTiered:
      return 9;
    case kEarliestPendingUpload:
      return 11;
    default:
      return timestamp < kEarliestPendingUpload ? INT16_MAX : 0;
  }
}

// The offsets that the client may see.
struct Visible {
  Offset end;
  ErrorCode beyond;  // the error for an offset that is not below `end`
};

// Runs a lookup that reads the log: first from the page cache, then on the disk pool.
void look_up(Shard& here, storage::TimestampLookup lookup, Visible visible, ListedPartition& answer,
             FanOut::Done done) {
  const auto take = [visible](ListedPartition& into, const Result<storage::OffsetAndTimestamp>& found) {
    if (!found) {
      into.error_code = found.error().code == Errc::kCorruption ? ErrorCode::kCorruptMessage
                                                                : ErrorCode::kKafkaStorageError;
      return;
    }
    if (found->offset < 0 || found->offset >= visible.end) {
      into.error_code = visible.beyond;
      return;
    }
    into.offset = found->offset;
    into.timestamp = found->timestamp;
    into.leader_epoch = raw(found->leader_epoch);
  };
  const auto cached = lookup.execute(storage::ReadMode::kCached);
  if (cached || cached.error().code != Errc::kWouldBlock) {
    take(answer, cached);
    return done();
  }
  net::post(here.node().disk_pool, [lookup, &answer, take, done = std::move(done)]() mutable {
    take(answer, lookup.execute(storage::ReadMode::kBlocking));
    done();
  });
}

using TopicPartitionSet = std::set<std::pair<std::string_view, int32_t>>;

template <typename Message>
TopicPartitionSet asked_twice(const Message& message) {
  TopicPartitionSet seen;
  TopicPartitionSet repeated;
  for (const auto& topic : message.topics) {
    for (const auto& asked : asked_partitions(topic)) {
      const std::pair<std::string_view, int32_t> one{topic_name(topic), partition_number(asked)};
      if (!seen.insert(one).second) repeated.insert(one);
    }
  }
  return repeated;
}

struct Question {
  int64_t timestamp;
  int32_t current_leader_epoch;
  bool committed;
  bool from_follower;
  ErrorCode not_available;  // depends on the version
  OldRecords::Reach reach;
  bool may_be_outdated;  // another broker may lead the partition by now, and have more records
  ArchiveNoteWriter& notes;
  OldRecords::Consumer consumer;
};

bool asks_for_start(int64_t timestamp) { return timestamp == kEarliest || timestamp == kEarliestLocal; }

bool may_be_outdated(Shard& here, const replica::Partition& partition, bool has_lease) {
  return has_lease ? here.replicas().is_replaced() : !here.replicas().is_confirmed(partition);
}

Visible visible_to(const Question& question, const replica::Partition& partition) {
  const Offset end = question.from_follower ? partition.log().end_offset()
                     : question.committed   ? partition.last_stable_offset()
                                            : partition.high_watermark();
  if (question.may_be_outdated) return {end, ErrorCode::kNotLeaderOrFollower};
  // The high watermark of a new leader may be lower than the one that clients got from the previous leader,
  // until it reaches the start of the new leader's epoch (KIP-207).
  const bool lags = !question.from_follower && partition.high_watermark_below_epoch_start();
  return {end, lags ? question.not_available : ErrorCode::kNone};
}

void look_up_here(Shard& here, const replica::Partition& partition, const Question& question,
                  ListedPartition& answer, FanOut::Done done) {
  const storage::Log& log = partition.log();
  const Visible visible = visible_to(question, partition);
  auto lookup = question.timestamp == kMaxTimestamp
                    ? log.plan_max_timestamp_lookup()
                    : log.plan_timestamp_lookup(question.timestamp, visible.end);
  if (lookup) return look_up(here, std::move(*lookup), visible, answer, std::move(done));
  answer.error_code = ErrorCode::kKafkaStorageError;
  done();
}

void answer_start(const replica::Partition& partition, ListedPartition& answer) {
  answer.offset = partition.log().start_offset();
  const LeaderEpoch epoch = partition.log().epoch_for_offset(answer.offset);
  answer.leader_epoch = raw(epoch == kNoLeaderEpoch ? partition.leader_epoch() : epoch);
}

void answer_archived(Shard& here, const replica::Partition& partition, int64_t question,
                     ListedPartition& answer) {
  const auto next = here.archive().next_of(partition);
  if (!next) return;  // there is no such offset
  answer.offset = question == kLatestTiered ? *next - 1 : *next;
  const LeaderEpoch epoch = partition.log().epoch_for_offset(answer.offset);
  answer.leader_epoch = raw(epoch == kNoLeaderEpoch ? partition.leader_epoch() : epoch);
}

void answer_store_fault(const Question& question, const Error& error, ListedPartition& answer) {
  answer.error_code = question.not_available;
  if (error.code != Errc::kNotFound) question.notes.add(answer.unknown_tags, error);
}

void find_start(Shard& here, const replica::Partition& partition, const Question& question,
                ListedPartition& answer, FanOut::Done done) {
  const auto take = [&here, &answer, question, topic = partition.topic_id(),
                     index = partition.name().partition,
                     done = std::move(done)](const Result<Offset>& start) {
    if (start) {
      answer.offset = *start;
      const replica::Partition* still_here = here.find_partition(topic, index);
      if (still_here != nullptr && question.notes.is_wanted())
        question.notes.add(answer.unknown_tags,
                           here.archive().old_records().notes_of(*still_here, question.reach));
    } else {
      answer_store_fault(question, start.error(), answer);
    }
    done();
  };
  here.archive().old_records().find_start(partition, question.reach,
                                          question.notes.in_time<Result<Offset>>(here, partition, take));
}

// `found` is the offset of the first record from a timestamp on, or -1.
bool has_older(const storage::Log& log, Offset found) {
  return found < 0 ? log.start_offset() < log.end_offset() : found > log.start_offset();
}

// The archive may have an earlier match, whatever the log has, because timestamps are in no order. That is
// rare if the log has a record before its own match. So the log's answer then counts if the store fails or is
// slow, and our own tools get a note.
void look_up_across(Shard& here, replica::Partition& partition, const Question& question,
                    ListedPartition& answer, const FanOut::Done& done) {
  const auto look_further = [&here, &answer, done, question, topic = partition.topic_id(),
                             index = partition.name().partition] {
    const replica::Partition* still_here = here.find_partition(topic, index);
    if (still_here == nullptr) answer.error_code = ErrorCode::kNotLeaderOrFollower;
    if (answer.error_code != ErrorCode::kNone) return done();
    const bool wants_latest = question.timestamp == kMaxTimestamp;
    const bool log_will_do = !wants_latest && has_older(still_here->log(), answer.offset);
    const std::function take = [&answer, question, done, log_will_do](OldRecords::Found found) {
      if (!found && log_will_do) question.notes.add(answer.unknown_tags, found.error());
      if (!found && !log_will_do) answer_store_fault(question, found.error(), answer);
      if (found && found->offset >= 0) {
        answer.offset = found->offset;
        answer.timestamp = found->timestamp;
        answer.leader_epoch = raw(found->leader_epoch);
      }
      done();
    };
    OldRecords& old_records = here.archive().old_records();
    const auto once =
        log_will_do ? within(here, kTimesTimeout, take,
                             tl::unexpected<Error>(old_records.silence(old_records.address_of(*still_here))))
                    : question.notes.in_time<OldRecords::Found>(here, *still_here, take);
    if (wants_latest) return old_records.look_up_latest(*still_here, question.reach, answer.timestamp, once);
    old_records.look_up(*still_here, question.reach, question.timestamp, once);
  };
  look_up_here(here, partition, question, answer, [&here, look_further] { here.post(look_further); });
}

// Returns where a consumer goes on that resets its offset because of a gap in the archive.
std::optional<Offset> reset_behind_gap(Shard& here, const replica::Partition& partition,
                                       const Question& question) {
  if (question.timestamp != kEarliest && question.timestamp != kLatest) return std::nullopt;
  return here.archive().old_records().gap_notices().take_reset(
      question.consumer.connection, {partition.topic_id(), partition.name().partition}, here.now_ns());
}

// Such a consumer may also ask for a time, or over another connection. Our own tools get the true offsets.
FanOut::Done with_gap_notices(Shard& here, const replica::Partition& partition, const Question& question,
                              ListedPartition& answer, FanOut::Done done) {
  archive::GapNotices& notices = here.archive().old_records().gap_notices();
  const bool may_go_back = question.timestamp == kEarliest || question.timestamp >= 0;
  if (notices.empty() || !may_go_back || question.notes.is_wanted()) return done;
  return [&here, &notices, &answer, client = question.consumer.client, done = std::move(done),
          key = archive::GapNotices::Partition{partition.topic_id(), partition.name().partition}] {
    if (answer.error_code == ErrorCode::kNone && answer.offset >= 0)
      answer.offset = notices.answer_lookup(client, key, answer.offset, here.now_ns());
    done();
  };
}

void answer_offset(Shard& here, replica::Partition& partition, const Question& question,
                   ListedPartition& answer, FanOut::Done done) {
  answer.error_code = partition.check_epoch(question.current_leader_epoch);
  if (answer.error_code != ErrorCode::kNone) return done();
  // The start of the log and committed records are the same on the next leader.
  const bool holds_anyway = asks_for_start(question.timestamp) || question.timestamp >= 0;
  if (question.may_be_outdated && (!holds_anyway || here.replicas().is_replaced())) {
    answer.error_code = ErrorCode::kNotLeaderOrFollower;
    return done();
  }
  const Visible visible = visible_to(question, partition);
  const bool reads_archive =
      !question.from_follower && here.archive().old_records().has_some(partition, question.reach);
  if (const auto behind = reads_archive ? reset_behind_gap(here, partition, question) : std::nullopt) {
    answer.offset = *behind;
    return done();
  }
  if (reads_archive) done = with_gap_notices(here, partition, question, answer, std::move(done));
  switch (question.timestamp) {
    case kLatest:
      answer.error_code = visible.beyond;
      if (visible.beyond != ErrorCode::kNone) return done();
      answer.offset = visible.end;
      answer.leader_epoch = raw(partition.leader_epoch());
      if (const auto* restored = here.links().find_restored(partition))
        question.notes.add(answer.unknown_tags, restored->notes);
      return done();
    case kEarliest:
      question.notes.add_deleted(answer.unknown_tags, partition.deleted_until(),
                                 partition.log().purged_until());
      if (reads_archive) return find_start(here, partition, question, answer, std::move(done));
      [[fallthrough]];
    case kEarliestLocal:
      answer_start(partition, answer);
      return done();
    case kLatestTiered:
    case kEarliestPendingUpload:
      answer_archived(here, partition, question.timestamp, answer);
      return done();
    default:
      break;
  }
  if (reads_archive && (question.timestamp >= 0 || question.timestamp == kMaxTimestamp))
    return look_up_across(here, partition, question, answer, done);
  look_up_here(here, partition, question, answer, std::move(done));
}

using EpochAnswer = wire::OffsetForLeaderEpochResponse::EpochEndOffset;

void answer_epoch_end(Shard& here, const replica::Partition& partition, LeaderEpoch asked,
                      EpochAnswer& answer, const FanOut::Done& done) {
  const storage::Log& log = partition.log();
  const auto take = [&answer](storage::EpochEndOffset end) {
    answer.leader_epoch = raw(end.epoch);
    answer.end_offset = end.end_offset;
  };
  take(asked == partition.leader_epoch() ? storage::EpochEndOffset{asked, log.end_offset()}
                                         : log.end_offset_for_epoch(asked));
  // For the log, all epochs end at its start that have no records in it.
  OldRecords& old_records = here.archive().old_records();
  if (asked == partition.leader_epoch() || answer.end_offset != log.start_offset() ||
      !old_records.has_some(partition, OldRecords::Reach::kRetained))
    return done();
  const std::function respond = [&answer, take, done](const OldRecords::EpochEnd& found) {
    if (found && *found && (*found)->end_offset <= answer.end_offset) take(**found);
    done();
  };
  old_records.find_epoch_end(partition, asked, within(here, kEpochsTimeout, respond, std::nullopt));
}

void answer_offsets(RequestPtr request, const wire::ListOffsetsRequest& message, bool has_lease) {
  const int16_t version = request->version();
  const Access access = request->access();
  const TopicPartitionSet repeated = asked_twice(message);
  const OldRecords::Consumer consumer{request->connection().weak_from_this(),
                                      archive::GapNotices::client_of(request->client_id())};
  ask_partitions<wire::ListOffsetsResponse>(
      std::move(request), message,
      [committed = message.isolation_level == 1, from_follower = message.replica_id >= 0,
       reach = reach_in(message.unknown_tags), has_lease, consumer,
       notes = std::make_shared<ArchiveNoteWriter>(message.unknown_tags, message.timeout_ms),
       not_available = version >= kFirstVersionOfNotAvailable ? ErrorCode::kOffsetNotAvailable
                                                              : ErrorCode::kLeaderNotAvailable](
          Shard& here, replica::Partition& partition, const auto& asked, ListedPartition& answer,
          FanOut::Done done) {
        answer_offset(here, partition,
                      {asked.timestamp, asked.current_leader_epoch, committed, from_follower, not_available,
                       reach, may_be_outdated(here, partition, has_lease), *notes, consumer},
                      answer, std::move(done));
      },
      [&](const auto& topic, const auto& asked) {
        ErrorCode denial = access.topic_error(AclOperation::kDescribe, topic.name);
        if (denial == ErrorCode::kNone && reach_in(message.unknown_tags) == OldRecords::Reach::kWhole)
          denial = access.whole_archive_error(topic.name);
        if (denial != ErrorCode::kNone) return denial;
        if (repeated.contains({topic.name, asked.partition_index})) return ErrorCode::kInvalidRequest;
        return version < first_version_of(asked.timestamp) ? ErrorCode::kUnsupportedVersion
                                                           : ErrorCode::kNone;
      });
}

// A leader that may have been replaced does not know where its own epoch has ended. A consumer would go back
// to that offset.
void answer_epochs(RequestPtr request, const wire::OffsetForLeaderEpochRequest& message, bool has_lease) {
  const Access access = request->access();
  ask_partitions<wire::OffsetForLeaderEpochResponse>(
      std::move(request), message,
      [has_lease, from_follower = message.replica_id >= 0](Shard& here, replica::Partition& partition,
                                                           const auto& asked, auto& answer,
                                                           const FanOut::Done& done) {
        const bool may_answer = from_follower || !may_be_outdated(here, partition, has_lease);
        answer.error_code =
            may_answer ? partition.check_epoch(asked.current_leader_epoch) : ErrorCode::kNotLeaderOrFollower;
        if (answer.error_code != ErrorCode::kNone) return done();
        const LeaderEpoch epoch{asked.leader_epoch};
        const auto cut = from_follower ? std::nullopt : partition.end_after_failback(epoch);
        if (!cut) return answer_epoch_end(here, partition, epoch, answer, done);
        answer.leader_epoch = asked.leader_epoch;
        answer.end_offset = *cut;
        done();
      },
      [&](const auto& topic, const auto&) {
        return access.authorize_either(AclOperation::kClusterAction, AclOperation::kDescribe,
                                       AclResource::topic(topic.topic))
                   ? ErrorCode::kNone
                   : ErrorCode::kTopicAuthorizationFailed;
      });
}

// A client that gets only denials must not make this broker ask all others.
template <typename Message>
bool may_see_some(const Request& request, const Message& message) {
  return std::ranges::any_of(message.topics, [access = request.access()](const auto& topic) {
    return access.allows(AclOperation::kDescribe, AclResource::topic(topic_name(topic)));
  });
}

}  // namespace

void list_offsets(RequestPtr request, const wire::ListOffsetsRequest& message) {
  const bool has_lease = request->services().cluster.may_lead(request->shard().now_ns());
  const auto only_starts = [](const auto& topic) {
    return std::ranges::all_of(topic.partitions,
                               [](const auto& one) { return asks_for_start(one.timestamp); });
  };
  if (has_lease || std::ranges::all_of(message.topics, only_starts) || !may_see_some(*request, message))
    return answer_offsets(std::move(request), message, has_lease);
  after_survey(std::move(request),
               [message](RequestPtr now) { answer_offsets(std::move(now), message, false); });
}

void offset_for_leader_epoch(RequestPtr request, const wire::OffsetForLeaderEpochRequest& message) {
  const bool has_lease = request->services().cluster.may_lead(request->shard().now_ns());
  if (has_lease || message.replica_id >= 0 || !may_see_some(*request, message))
    return answer_epochs(std::move(request), message, has_lease);
  after_survey(std::move(request),
               [message](RequestPtr now) { answer_epochs(std::move(now), message, false); });
}

void describe_producers(RequestPtr request, const wire::DescribeProducersRequest& message) {
  // A partition may have many producers. If it could be named repeatedly, a small request could cause a
  // response of any size. Every replica knows the producers, so any replica may answer.
  const TopicPartitionSet repeated = asked_twice(message);
  const Access access = request->access();
  ask_partitions<wire::DescribeProducersResponse>(
      std::move(request), message,
      [](Shard&, replica::Partition& partition, int32_t, auto& answer, const FanOut::Done& done) {
        for (const auto& producer : partition.log().active_producers()) {
          auto& shown = answer.active_producers.emplace_back();
          shown.producer_id = raw(producer.producer_id);
          shown.producer_epoch = producer.producer_epoch;
          shown.last_sequence = producer.last_sequence;
          shown.last_timestamp = producer.last_timestamp;
          shown.coordinator_epoch = producer.coordinator_epoch;
          shown.current_txn_start_offset = producer.current_transaction_start;
        }
        done();
      },
      [&](const auto& topic, int32_t partition) {
        if (!access.authorize(AclOperation::kRead, AclResource::topic(topic.name)))
          return ErrorCode::kTopicAuthorizationFailed;
        if (repeated.contains({topic.name, partition})) return ErrorCode::kInvalidRequest;
        return control::topic_name_fault(topic.name) ? ErrorCode::kInvalidTopicException : ErrorCode::kNone;
      },
      FanOut::Who::kAnyReplica);
}

}  // namespace tributary::broker
