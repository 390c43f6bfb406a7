#include "archive/archived_offsets.h"

#include "tributary/ops/batches.h"
#include "tributary/wire/control_record.h"
#include "tributary/wire/deleted_topic_offsets.h"
#include "tributary/wire/records/group.h"

namespace tributary::ops {
namespace {

constexpr int16_t kOffsetCommitKeys = 1;  // of higher types are the groups' members

}  // namespace

void ArchivedOffsets::begin_log(TimestampMs complete_ms) {
  complete_ms_ = complete_ms;
  newest_.clear();
  open_.clear();
}

Status ArchivedOffsets::take(const wire::BatchView& batch) {
  std::vector<uint8_t> scratch;
  TRIBUTARY_ASSIGN(const ByteView plain, wire::plain_records(batch, scratch, kInflatedLimit));
  wire::RecordIterator records(plain, batch.record_count());
  while (const auto record = records.next()) {
    if (batch.is_control()) {
      end_transaction(batch, *record);
    } else if (auto change = read(batch, *record); change && batch.is_transactional()) {
      open_[raw(batch.producer_id())].push_back(std::move(*change));
    } else if (change) {
      apply(*change);
    }
  }
  return {};
}

std::optional<ArchivedOffsets::Change> ArchivedOffsets::read(const wire::BatchView& batch,
                                                             const wire::RecordView& record) {
  if (!record.key) return std::nullopt;
  wire::Reader key(*record.key);
  if (key.read_int16() > kOffsetCommitKeys) return std::nullopt;
  wire::group::OffsetCommitKey of;
  if (!of.decode(key, 0)) return std::nullopt;
  Change change{std::string(of.group), {std::string(of.topic), of.partition}, batch.base_offset()};
  if (!record.value) return change;
  wire::Reader value(*record.value);
  const int16_t version = value.read_int16();
  wire::group::OffsetCommitValue committed;
  if (version > wire::group::OffsetCommitValue::kMaxVersion || !committed.decode(value, version))
    return std::nullopt;
  change.commit = {committed.offset, committed.commit_timestamp};
  change.topic_id = committed.topic_id;
  change.is_of_deleted_topic = committed.metadata == wire::kOffsetOfDeletedTopic;
  return change;
}

void ArchivedOffsets::end_transaction(const wire::BatchView& batch, const wire::RecordView& marker) {
  const auto changes = open_.extract(raw(batch.producer_id()));
  if (!changes || !marker.key || wire::parse_control_key(*marker.key) != wire::ControlType::kCommit) return;
  for (const Change& change : changes.mapped())
    batch.max_timestamp() > complete_ms_ ? void(withheld_.insert(change.group)) : apply(change);
}

void ArchivedOffsets::apply(const Change& change) {
  Newest& newest = newest_[{change.group, change.partition}];
  if (change.written_at < newest.written_at) return;
  newest.written_at = change.written_at;
  Group& group = groups_[change.group];
  if (change.commit) {
    newest.is_of_deleted_topic = change.is_of_deleted_topic;
    if (change.commit->offset >= 0) group[change.partition][change.topic_id] = *change.commit;
  } else if (!newest.is_of_deleted_topic) {
    group.erase(change.partition);
  }
}

}  // namespace tributary::ops
