#include "archive/archived_starts.h"

#include "tributary/ops/batches.h"
#include "tributary/wire/records/share_group.h"
#include "tributary/wire/records/share_state.h"

namespace tributary::ops {
namespace {

Status visit_keyed_records(const wire::BatchView& batch, const auto& visit) {
  if (batch.is_control()) return {};
  std::vector<uint8_t> scratch;
  TRIBUTARY_ASSIGN(const ByteView plain, wire::plain_records(batch, scratch, kInflatedLimit));
  wire::RecordIterator records(plain, batch.record_count());
  while (const auto record = records.next())
    if (record->key) visit(*record);
  return {};
}

template <typename Value>
std::optional<Value> decode_share_value(ByteView bytes) {
  wire::Reader in(bytes);
  Value value;
  if (in.read_int16() != 0 || !value.decode(in, 0)) return std::nullopt;
  return value;
}

}  // namespace

Status ArchivedStarts::take_states(const wire::BatchView& batch) {
  return visit_keyed_records(
      batch, [&](const wire::RecordView& record) { take_state(record, wire::timestamp_of(batch, record)); });
}

Status ArchivedStarts::take_groups(const wire::BatchView& batch) {
  return visit_keyed_records(batch, [&](const wire::RecordView& record) { take_group(record); });
}

// An undecided start in an update changes nothing.
void ArchivedStarts::take_state(const wire::RecordView& record, TimestampMs time) {
  constexpr int16_t kSnapshot = 0, kUpdate = 1;
  wire::Reader in(*record.key);
  const int16_t type = in.read_int16();
  wire::share_state::ShareSnapshotKey key;
  if ((type != kSnapshot && type != kUpdate) || !key.decode(in, 0)) return;
  Start& start = groups_[std::string(key.group_id)].starts[{key.topic_id, key.partition}];
  if (!record.value) {
    start.has_tombstone = true;
  } else if (type == kSnapshot) {
    if (const auto snapshot = decode_share_value<wire::share_state::ShareSnapshotValue>(*record.value))
      start = {{snapshot->start_offset, time}};
  } else if (const auto update = decode_share_value<wire::share_state::ShareUpdateValue>(*record.value);
             update && update->start_offset >= 0) {
    start = {{update->start_offset, time}};
  }
}

void ArchivedStarts::take_group(const wire::RecordView& record) {
  using Topics = wire::share_group::ShareGroupStatePartitionMetadataValue;
  wire::Reader key(*record.key);
  if (key.read_int16() != Topics::kType) return;
  const std::string name(key.read_string(false));
  if (!key.ok()) return;
  Group& group = groups_[name];
  if (!record.value) {
    group.has_deleted.clear();
    group.was_deleted = true;
    return;
  }
  const auto note = [&](const auto& topics, bool is_deleted) {
    for (const auto& topic : topics) {
      group.has_deleted[topic.topic_id] = is_deleted;
      if (!topic.topic_name.empty()) names_[topic.topic_id] = topic.topic_name;
    }
  };
  if (const auto topics = decode_share_value<Topics>(*record.value)) {
    note(topics->initialized_topics, false);
    note(topics->deleting_topics, true);
  }
}

std::map<std::string, ArchivedOffsets::Group> ArchivedStarts::groups(TopicNames names) const {
  names.insert(names_.begin(), names_.end());
  std::map<std::string, ArchivedOffsets::Group> all;
  for (const auto& [name, group] : groups_) {
    for (const auto& [place, start] : group.starts) {
      const auto& [topic, partition] = place;
      const auto noted = group.has_deleted.find(topic);
      const bool is_deleted = noted != group.has_deleted.end() ? noted->second : group.was_deleted;
      if (start.commit.offset < 0 || (start.has_tombstone && is_deleted)) continue;
      all[name][{names.try_emplace(topic, topic.to_string()).first->second, partition}][topic] = start.commit;
    }
  }
  return all;
}

}  // namespace tributary::ops
