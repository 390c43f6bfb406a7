// DeleteRecords. The response waits until all replicas have deleted the records.
#include "api/archive_notes.h"
#include "api/ask_partitions.h"
#include "api/handlers.h"
#include "api/services.h"
#include "shard/within.h"
#include "tributary/control/protected_topics.h"
#include "tributary/control/topic_names.h"
#include "tributary/wire/schema_topics.h"

namespace tributary::broker {
namespace {

using wire::ErrorCode;
using Deleted = std::function<void(ErrorCode, Offset low_watermark)>;

// Waits until the other replicas have deleted the records too. Otherwise a new leader might still have them.
void wait_for_deletion(Shard& here, replica::Partition& partition, int32_t timeout_ms, const Deleted& done) {
  const Offset start = partition.asked_log_start();
  if (partition.low_watermark() >= start) return done(ErrorCode::kNone, start);
  struct Waiting : replica::Partition::DeletionWait {
    net::TimerQueue::Handle timer;
  };
  auto wait = std::make_shared<Waiting>();
  wait->offset = start;
  wait->done = [weak = std::weak_ptr(wait), start, done](ErrorCode error) {
    if (const auto self = weak.lock()) self->timer.cancel();
    done(error, start);
  };
  wait->timer = here.timers().after(std::chrono::milliseconds(std::max(timeout_ms, 0)), [wait] {
    if (!std::exchange(wait->ended, true)) wait->done(ErrorCode::kRequestTimedOut);
  });
  partition.when_deleted(wait);
}

void delete_here(Shard& here, replica::Partition& partition, Offset before, int32_t timeout_ms,
                 const Deleted& done) {
  const ErrorCode error = partition.delete_records_before(before);
  if (error != ErrorCode::kNone) return done(error, -1);
  partition.note_deleted(before);
  here.archive().skip_until(partition, before);
  wait_for_deletion(here, partition, timeout_ms, done);
}

// A backup keeps what DeleteRecords removes, so the records that wait for their upload go first. If they
// cannot, nothing is deleted.
void after_backup(Shard& here, replica::Partition& partition, Offset before, int32_t timeout_ms,
                  const std::shared_ptr<ArchiveNoteWriter>& notes, wire::UnknownTags& answer_tags,
                  const Deleted& done, const std::function<void(replica::Partition&, Offset)>& then) {
  constexpr int32_t kLeastWaitMs = 1'000;
  if (before == -1) before = partition.high_watermark();
  if (before < 0 || before > partition.high_watermark()) return done(ErrorCode::kOffsetOutOfRange, -1);
  const auto resume = [=, &here, &answer_tags, topic = partition.topic_id(),
                       index = partition.name().partition,
                       epoch = partition.leader_epoch()](const Status& is_deletable) {
    replica::Partition* still_here = here.find_partition(topic, index);
    if (still_here == nullptr || !still_here->is_leader() || still_here->leader_epoch() != epoch)
      return done(ErrorCode::kNotLeaderOrFollower, -1);
    if (is_deletable) return then(*still_here, before);
    notes->add(answer_tags, is_deletable.error());
    done(ErrorCode::kKafkaStorageError, -1);
  };
  here.archive().when_deletable(partition, before,
                                std::chrono::milliseconds(std::max(timeout_ms / 2, kLeastWaitMs)), resume);
}

// Tells the archive first that consumers must not read the records: the next leader will ask the archive.
void delete_everywhere(Shard& here, replica::Partition& partition, Offset before, int32_t timeout_ms,
                       const std::shared_ptr<ArchiveNoteWriter>& notes, wire::UnknownTags& answer_tags,
                       const Deleted& done) {
  const auto find = [&here, topic = partition.topic_id(), index = partition.name().partition] {
    replica::Partition* found = here.find_partition(topic, index);
    return found != nullptr && found->is_leader() ? found : nullptr;
  };
  const auto fault = std::make_shared<std::optional<Error>>();
  const Deleted with_fault = [fault, notes, &answer_tags, done](ErrorCode error, Offset start) {
    if (*fault) notes->add(answer_tags, **fault);
    done(error, start);
  };
  const Deleted in_time = within(here, std::chrono::milliseconds(std::max(timeout_ms, 0)), with_fault,
                                 ErrorCode::kRequestTimedOut, Offset{-1});
  const auto answer = [&here, find, before, done = in_time](ErrorCode error, Offset) {
    const replica::Partition* still_here = find();
    if (error != ErrorCode::kNone || still_here == nullptr) return done(error, before);
    OldRecords& old_records = here.archive().old_records();
    if (!old_records.has_some(*still_here, OldRecords::Reach::kRetained))
      return done(error, std::max(before, still_here->log().start_offset()));
    old_records.find_start(
        *still_here, OldRecords::Reach::kRetained,
        [before, done](const Result<Offset>& start) { done(ErrorCode::kNone, start.value_or(before)); });
  };
  const auto on_marked = [=, &here](const Status& marked) {
    replica::Partition* still_here = find();
    if (!marked) {
      *fault = marked.error();
      return answer(ErrorCode::kKafkaStorageError, -1);
    }
    if (still_here == nullptr) return answer(ErrorCode::kNotLeaderOrFollower, -1);
    here.archive().skip_until(*still_here, before);
    delete_here(here, *still_here, before, timeout_ms, answer);
  };
  here.archive().old_records().delete_before(partition, before,
                                             notes->in_time<Status>(here, partition, on_marked));
}

ErrorCode check(const control::Image& image, const replica::Partition& partition) {
  const std::string& topic = partition.name().topic;
  if (control::is_internal_topic(topic)) return ErrorCode::kInvalidTopicException;
  if (control::is_protected(topic, image.find_config(control::ResourceType::kTopic, topic)))
    return ErrorCode::kPolicyViolation;
  const storage::LogConfig& config = partition.log().config();
  const bool keeps_all = config.compact_policy || wire::holds_schemas(topic);
  return keeps_all && !config.delete_policy ? ErrorCode::kPolicyViolation : ErrorCode::kNone;
}

}  // namespace

void delete_records(RequestPtr request, const wire::DeleteRecordsRequest& message) {
  const bool has_archive = request->services().archive.archiver != nullptr;
  const Access access = request->access();
  ask_partitions<wire::DeleteRecordsResponse>(
      std::move(request), message,
      [has_archive, timeout_ms = message.timeout_ms,
       notes = std::make_shared<ArchiveNoteWriter>(message.unknown_tags, message.timeout_ms)](
          Shard& here, replica::Partition& partition, const auto& asked, auto& answer,
          const FanOut::Done& done) {
        const auto respond = [&answer, done](ErrorCode error, Offset low_watermark) {
          answer.error_code = error;
          answer.low_watermark = error == ErrorCode::kNone ? low_watermark : -1;
          done();
        };
        if (const ErrorCode error = check(*here.image(), partition); error != ErrorCode::kNone)
          return respond(error, -1);
        const auto then = [=, &here, &answer](replica::Partition& led, Offset before) {
          const bool is_tiered = has_archive && led.log().config().remote_storage;
          if (!is_tiered) return delete_here(here, led, before, timeout_ms, respond);
          delete_everywhere(here, led, before, timeout_ms, notes, answer.unknown_tags, respond);
        };
        after_backup(here, partition, asked.offset, timeout_ms, notes, answer.unknown_tags, respond, then);
      },
      [&](const auto& topic, const auto&) { return access.topic_error(AclOperation::kDelete, topic.name); });
}

}  // namespace tributary::broker
