#include "tributary/archive/last_upload.h"

#include <algorithm>

#include "tributary/archive/gaps.h"
#include "tributary/archive/succession.h"
#include "tributary/base/json.h"
#include "tributary/storage/last_reads.h"

namespace tributary::archive {
namespace {

// The listing lacks the objects that begin below the log start, so only holes between its objects count.
std::vector<OffsetRange> missing_of_log(const SegmentListing& stored, const TakeOverTask& task,
                                        Offset archived) {
  const Timeline timeline = Timeline::of_log(stored, task.marks.epochs);
  const Offset start = task.marks.log_start, next = std::max({end_of(stored, task).offset, archived, start});
  const Offset known_from = timeline.empty() ? INT64_MAX : std::max(timeline.start(), start);
  std::vector<OffsetRange> missing =
      without(find_gaps(stored, timeline), {{0, known_from}, {next, INT64_MAX}});
  if (next < task.log_end.offset) missing.push_back({next, task.log_end.offset});
  return missing;
}

// Reads up to the log's end, and names aborted transactions also behind an open one.
Result<UploadRecords> read_last_records(const storage::Log& log, UploadTask& task) {
  const Offset from = task.offsets.from;
  TRIBUTARY_ASSIGN(
      const storage::ReadPlan whole,
      log.plan_read({from, task.most_bytes, storage::Isolation::kLogEnd, true}, log.end_offset()));
  const auto plan = [&whole](const storage::ReadRequest& request) {
    return std::optional(storage::plan_next_read(whole, request));
  };
  task.first_read = plan({from, task.most_bytes, storage::Isolation::kCommitted, true});
  return read_records(task, plan);
}

}  // namespace

// No leader follows, so the log will not be truncated, and its open transactions will never end. The high
// watermark does not count: that of a new leader can be below acknowledged records.
Result<bool> finish_partition(ObjectStore& store, const PartitionAddress& address, const storage::Log& log,
                              const LastTerm& term, Random& random, TimestampMs now) {
  const Offset end = log.end_offset();
  const TakeOverTask first{
      {epochs_of(log), term.leader_epoch, term.first_expected, log.start_offset(), term.is_tiered},
      {end, log.epoch_for_offset(end - 1)},
      INT64_MAX,
      std::min(log.unarchived_removals_below(), end),
      end};
  const auto stored = take_over(store, address, first);
  if (!stored && stored.error().code == Errc::kCorruption) return false;
  if (!stored) return tl::unexpected<Error>(stored.error());
  UploadTask task;
  task.leader_epoch = term.leader_epoch;
  task.joins_segments = true;
  task.marks = first.marks;
  task.absent = term.absent;
  task.removals.trimmed = std::max(log.deleted_until(), log.purged_until());
  TRIBUTARY_TRY(upload(store, address, task, {}, 0, now));
  task.marks.reset();
  task.absent.clear();
  task.removals = {};
  for (const storage::ActiveProducer& producer : open_transactions_of(log)) {
    const Offset begin = producer.current_transaction_start;
    task.never_ended.push_back({producer.producer_id, begin, kNeverEnded, begin});
  }
  bool is_whole = true;
  for (const OffsetRange& offsets : missing_of_log(*stored, first, term.archived)) {
    for (task.offsets = offsets; is_whole && task.offsets.from < offsets.until;) {
      const auto records = read_last_records(log, task);
      is_whole = records.has_value();
      if (!records) break;
      TRIBUTARY_TRY(upload(store, address, task, *records, random.next(), now));
      task.offsets.from = records->next;
    }
  }
  if (term.is_complete) TRIBUTARY_TRY(mark_end(store, address, {std::max(end, term.end), term.leader_epoch}));
  return is_whole;
}

bool is_finished(const SegmentListing& marks, const LastTerm& term) {
  const bool has_gaps = marks.had_gap || !marks.accepted.empty();
  return marks.last_end && !has_gaps && (marks.last_end->offset >= term.end || !term.is_complete);
}

std::string to_json(const DeletedLog& log) {
  const LastTerm& term = log.term;
  nlohmann::json absent = nlohmann::json::array();
  for (const OffsetRange& offsets : term.absent)
    absent.push_back({{"from", offsets.from}, {"until", offsets.until}});
  return json_text(nlohmann::json{{"topic", log.topic},
                                  {"leader_epoch", raw(term.leader_epoch)},
                                  {"first_expected", term.first_expected},
                                  {"archived", term.archived},
                                  {"end", term.end},
                                  {"complete", term.is_complete},
                                  {"tiered", term.is_tiered},
                                  {"absent", absent},
                                  {"start", log.start},
                                  {"recovery_point", log.recovery_point},
                                  {"leader", raw(log.leader)},
                                  {"backup", log.is_backup},
                                  {"hourly", log.is_hourly},
                                  {"deleted_ms", log.deleted},
                                  {"manifest", to_json(log.manifest)}});
}

std::optional<DeletedLog> parse_deleted_log(std::string_view text) {
  using nlohmann::json;
  const json object = read_json(text);
  bool is_valid = true;
  const auto field = [&is_valid](const json& of, const char* name, bool (json::*has_type)() const noexcept,
                                 const json& otherwise) {
    const bool fits = of.is_object() && of.contains(name) && (of[name].*has_type)();
    is_valid = is_valid && fits;
    return fits ? of[name] : otherwise;
  };
  const auto number = [&](const json& of, const char* name) {
    return std::max<int64_t>(field(of, name, &json::is_number_unsigned, 0).get<int64_t>(), 0);
  };
  const auto flag = [&](const char* name) {
    return field(object, name, &json::is_boolean, false).get<bool>();
  };
  const auto id = [&](const char* name) {
    return field(object, name, &json::is_number_integer, 0).get<int32_t>();
  };
  const auto words = [&](const char* name) {
    return field(object, name, &json::is_string, "").get<std::string>();
  };
  DeletedLog log{words("topic"),
                 {LeaderEpoch{id("leader_epoch")}, number(object, "first_expected"),
                  number(object, "archived"), number(object, "end"), flag("complete"), flag("tiered")},
                 number(object, "start"),
                 number(object, "recovery_point"),
                 NodeId{id("leader")},
                 flag("backup"),
                 flag("hourly"),
                 number(object, "deleted_ms")};
  for (const json& offsets : field(object, "absent", &json::is_array, json::array()))
    log.term.absent.push_back({number(offsets, "from"), number(offsets, "until")});
  auto manifest = parse_manifest(words("manifest"));
  if (!is_valid || !manifest) return std::nullopt;
  log.manifest = std::move(*manifest);
  return log;
}

}  // namespace tributary::archive
