#include "succession.h"

#include <fmt/format.h>

#include "rows.h"
#include "tributary/archive/hourly_topic.h"
#include "tributary/archive/timeline.h"

namespace tributary::table {
namespace {

constexpr size_t kMostRelatives = 16;

void remember(std::vector<Uuid>& ids, const Uuid& id) {
  std::erase(ids, id);
  ids.insert(ids.begin(), id);
  ids.resize(std::min(ids.size(), kMostRelatives));
}

std::string new_table_uuid(Random& random) {
  const uint64_t high = random.next(), low = random.next();
  return fmt::format("{:08x}-{:04x}-4{:03x}-8{:03x}-{:012x}", high >> 32, high >> 16 & 0xffff, high & 0xfff,
                     low >> 48 & 0xfff, low & 0xffff'ffff'ffff);
}

// A table revives no record that was deleted before it began.
Result<std::vector<Position>> first_positions(const Place& place, const Descent& topic) {
  std::vector<Position> positions;
  for (int32_t partition = 0; partition < topic.manifest.partitions; ++partition) {
    TRIBUTARY_ASSIGN(const auto marks,
                     archive::list_marks(place.store, {place.cluster_id, place.topic, topic.id, partition}));
    const Offset start = archive::Timeline::of(marks).trimmed_until();
    positions.push_back({.start = start, .next = start, .epoch = archive::Lineage(marks.epochs).leader()});
  }
  return positions;
}

// Records need not be compared as far as the restore went, if that is known and it was of the table's topic.
void continue_positions(const Metadata& before, const Descent& topic, std::vector<Position>& positions) {
  const auto origin = archive::HourlyTopic::parse(topic.manifest.restored_from);
  positions.resize(std::max(positions.size(), before.positions.size()));
  for (size_t i = 0; i < before.positions.size(); ++i) {
    const Position& was = before.positions[i];
    positions[i].earlier_end = std::max(was.earlier_end, was.next);
    const Offset restored = topic.manifest.restored_until(static_cast<int32_t>(i));
    if (origin && origin->id == before.topic_id && restored != INT64_MAX)
      positions[i].next = std::max(positions[i].next, std::min(was.next, restored));
  }
}

Metadata new_table(Kind kind, Random& random) {
  Metadata table;
  table.uuid = new_table_uuid(random);
  table.kind = kind;
  table.schemas[0] = format_of({}, {}).value().fields();
  return table;
}

// The former table stays readable by the path of this file.
Status retire(const Table& table) {
  const Place& place = table.place();
  TRIBUTARY_ASSIGN(const auto content, place.store.get(place.version_key(table.version()), 0, UINT64_MAX));
  return place.store.put(table.key_of("metadata/" + version_name(table.version())), content);
}

}  // namespace

bool Descent::continues(const Metadata& table) const {
  return id == table.topic_id || std::ranges::any_of(ancestors, [&](const Uuid& ancestor) {
           return ancestor == table.topic_id || std::ranges::count(table.ancestors, ancestor) > 0;
         });
}

Result<std::optional<Descent>> read_descent(const Place& place, const Uuid& topic_id) {
  TRIBUTARY_ASSIGN(archive::ArchivedTopic topic,
                   archive::read_topic(place.store, place.cluster_id, place.topic, topic_id));
  if (!topic.has_manifest || topic.manifest.is_restoring) return std::nullopt;
  Descent descent{topic_id, topic.manifest};
  while (descent.ancestors.size() < kMostRelatives) {
    const auto origin = archive::HourlyTopic::parse(topic.manifest.restored_from);
    if (!origin || origin->cluster_id != place.cluster_id || origin->name != place.topic) break;
    descent.ancestors.push_back(origin->id);
    TRIBUTARY_ASSIGN(topic, archive::read_topic(place.store, place.cluster_id, place.topic, origin->id));
  }
  return descent;
}

Status begin_table(Table& table, const Descent& topic, Kind kind, const CommitTerms& terms) {
  const Place& place = table.place();
  const Metadata* before = table.exists() ? &table.metadata() : nullptr;
  const bool continues = before != nullptr && before->kind == kind && topic.continues(*before);
  Metadata next = continues ? *before : new_table(kind, terms.random);
  next.is_stopped = false;
  if (next.topic_id != topic.id) {
    TRIBUTARY_ASSIGN(next.positions, first_positions(place, topic));
    if (continues && kind == Kind::kRecords) continue_positions(*before, topic, next.positions);
    if (continues) remember(next.ancestors, before->topic_id);
    for (const Uuid& ancestor : topic.ancestors) remember(next.ancestors, ancestor);
  }
  if (before != nullptr) next.former_topics = before->former_topics;
  if (before != nullptr && before->topic_id != topic.id) remember(next.former_topics, before->topic_id);
  next.topic_id = topic.id;
  // Keys may have been deleted meanwhile, and their tombstones too.
  std::vector<DataFile> outdated;
  if (continues && kind == Kind::kLatest) {
    for (Position& position : next.positions) position = {position.start, position.start, 0, position.epoch};
    next.written_until = next.complete_until = 0;
    TRIBUTARY_ASSIGN(outdated, table.files([](const Manifest&) { return true; }));
  }
  if (before != nullptr && !continues) TRIBUTARY_TRY(retire(table));
  Commit commit(table, std::move(next), terms);
  for (const DataFile& file : outdated) commit.remove(file);
  return std::move(commit).finish();
}

}  // namespace tributary::table
