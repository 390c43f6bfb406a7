#include "world/ledger.h"

namespace tributary::sim::daemon {
namespace {

using Fate = Transaction::Fate;

// Keys are written for a while and then never again, so that a lost tombstone shows.
constexpr uint64_t kRecordsOfAKeyRange = 40, kLiveKeys = 6;

bool is_in_order(const Record& earlier, const Record& later) {
  return earlier.session != later.session || !later.session->is_idempotent || earlier.id < later.id;
}

}  // namespace

TimestampMs wall_ms() {
  return (os::now() + os::thread_with_id(1).process.machine.wall_offset) / kMillisecond;
}

const Topic& Ledger::topic(std::string_view name) const {
  return *std::ranges::find(topics_, name, &Topic::name);
}

Record& Ledger::new_record(const Topic& topic, const Session& session, Transaction* transaction) {
  Random& chance = os::chance();
  Record& record = records_.emplace_back();
  record.id = records_.size() - 1;
  record.partition = {topic.name,
                      static_cast<int32_t>(chance.below(static_cast<uint64_t>(topic.partitions)))};
  record.key = fmt::format("k{}", record.id / kRecordsOfAKeyRange + chance.below(kLiveKeys));
  const size_t padding = chance.below(chance.one_in(100) ? 100'000 : 100);
  if (!topic.is_compacted || !chance.one_in(3))
    record.value = fmt::format(R"({{"odd":{},"text":"{}"}})", record.id % 2, std::string(padding, 'x'));
  record.timestamp = wall_ms();
  if (topic.retention == os::kNever && !topic.is_compacted && chance.one_in(50))
    record.timestamp += os::between(chance.one_in(2) ? -3 * kHour : 0, 30 * kMinute) / kMillisecond;
  record.session = &session;
  record.transaction = transaction;
  if (topic.is_compacted) by_key_[{record.partition, record.key}].push_back(&record);
  return record;
}

void Ledger::place(Record& record, Offset offset) {
  const auto [at, is_new] = placed_[record.partition].emplace(offset, &record);
  if (at->second != &record)
    found("changed", "offset {} had {}, and now has {}", offset, *at->second, record);
  if (is_new && record.offset >= 0 && record.session->is_idempotent)
    found("doubled", "{} is at the offsets {} and {}", record, record.offset, offset);
  if (is_new) say("{} is at offset {}", record, offset);
  record.offset = std::max(record.offset, offset);
}

Ends Ledger::ends() const {
  Ends ends;
  for (const auto& [partition, records] : placed_) {
    const auto last = std::find_if(records.rbegin(), records.rend(),
                                   [](const auto& one) { return one.second->is_committed(); });
    if (last != records.rend()) ends[partition] = last->first + 1;
  }
  return ends;
}

Record& Ledger::recognize(std::string_view reader, const Seen& seen) {
  if (seen.id >= records_.size())
    found("changed", "{} has a record at offset {} that nobody has sent", reader, seen.offset);
  Record& record = records_[seen.id];
  if (seen.key != record.key || seen.value != record.value)
    found("changed", "{} has other bytes for {}", reader, record);
  if (record.transaction == nullptr) return record;
  Fate& fate = record.transaction->fate;
  if (fate == Fate::kOpen || fate == Fate::kAborted)
    found("uncommitted", "{} has {} at offset {}, which is {}", reader, record, seen.offset,
          fate == Fate::kOpen ? "open" : "aborted");
  fate = Fate::kCommitted;
  return record;
}

void Ledger::observe(std::string_view reader, const Partition& partition, const Seen& seen) {
  Record& record = recognize(reader, seen);
  if (record.partition != partition) found("changed", "{} has {} in partition {}", reader, record, partition);
  if (record.timestamp != seen.timestamp) found("changed", "{} has another timestamp for {}", reader, record);
  place(record, seen.offset);
}

// A tombstone that nobody has seen may have come and gone.
bool Ledger::is_replaced(Offset offset, const Record& record) const {
  const auto replaces = [&](const Record* other) {
    if (other->transaction != nullptr && other->transaction->fate != Fate::kInDoubt && !other->is_committed())
      return false;
    const bool may_be_elsewhere = other->offset < 0 || !other->session->is_idempotent;
    return other->offset > offset || (may_be_elsewhere && !other->value);
  };
  const auto& others = by_key_.at({record.partition, record.key});
  return std::ranges::any_of(others, replaces);
}

bool Ledger::may_be_gone(Offset offset, const Record& record) const {
  const Topic& own = topic(record.partition.first);
  const auto trimmed = trimmed_.find(record.partition);
  if (trimmed != trimmed_.end() && offset < trimmed->second) return true;
  if (own.retention != os::kNever)
    return (wall_ms() - record.timestamp) * kMillisecond > own.retention - kLargestClockShift;
  return own.is_compacted && (!record.value || is_replaced(offset, record));
}

Complaint Ledger::check_skips(std::string_view reader, const Ends& ends,
                              const std::function<bool(Offset, const Record&)>& has) const {
  for (const auto& [partition, end] : ends) {
    if (!placed_.contains(partition)) continue;
    for (const auto& [offset, record] : placed_.at(partition)) {
      if (offset >= end) break;
      if (record->is_committed() && !has(offset, *record) && !may_be_gone(offset, *record))
        return fmt::format("{} lacks {} at offset {}", reader, *record, offset);
    }
  }
  return {};
}

Complaint Ledger::check_log(const Log& log) {
  std::set<Offset> offsets;
  std::map<const Session*, const Record*> last;
  for (const Seen& seen : log.records) {
    observe(log.reader, log.partition, seen);
    const Record& record = records_[seen.id];
    const Record* before = std::exchange(last[record.session], &record);
    if ((!offsets.empty() && *offsets.rbegin() >= seen.offset) ||
        (before != nullptr && !is_in_order(*before, record)))
      found("reordered", "{} has {} at offset {}, behind later ones", log.reader, record, seen.offset);
    offsets.insert(offsets.end(), seen.offset);
  }
  // Retention and DeleteRecords leave no holes.
  const Offset first = topic(log.partition.first).is_compacted
                           ? INT64_MAX
                           : std::min(log.kept_from, offsets.empty() ? INT64_MAX : *offsets.begin());
  const auto has = [&](Offset offset, const Record& record) {
    return offset < log.start || offsets.contains(offset) || (log.may_lack && log.may_lack(record));
  };
  for (const auto& [offset, record] : placed_[log.partition]) {
    if (offset >= first && offset < log.end && record->is_committed() && !has(offset, *record))
      return fmt::format("{} lacks {} at offset {}", log.reader, *record, offset);
  }
  Complaint complaint = check_skips(log.reader, {{log.partition, log.end}}, has);
  return complaint.empty() && topic(log.partition.first).is_compacted ? check_keys(log) : complaint;
}

// If a tombstone is gone, so are the values before it.
Complaint Ledger::check_keys(const Log& log) const {
  std::map<std::string, Offset> newest;
  for (const Seen& seen : log.records) {
    seen.value ? static_cast<void>(newest[seen.key] = seen.offset)
               : static_cast<void>(newest.erase(seen.key));
  }
  for (const auto& [offset, record] : placed_.at(log.partition)) {
    const auto has = newest.find(record->key);
    if (offset >= log.end || !record->is_committed() || has == newest.end() || has->second >= offset)
      continue;
    if (log.may_lack && log.may_lack(*record)) continue;
    if (!record->value || !is_replaced(offset, *record))
      return fmt::format("{} has the value of offset {} for a key that {} has replaced at {}", log.reader,
                         has->second, *record, offset);
  }
  return {};
}

Complaint Ledger::check_gathered(std::string_view reader, const std::vector<std::vector<Seen>>& partitions,
                                 const Ends& ends, const std::function<bool(const Record&)>& is_wanted) {
  std::set<uint64_t> ids;
  for (const std::vector<Seen>& records : partitions) {
    std::map<Partition, Offset> last;
    for (const Seen& seen : records) {
      const Record& record = recognize(reader, seen);
      if (!is_wanted(record)) found("changed", "{} has {}, which it was not to copy", reader, record);
      const bool is_first = ids.insert(record.id).second;
      if (!record.session->is_idempotent) continue;
      if (!is_first) found("doubled", "{} has {} twice", reader, record);
      if (record.offset >= 0 && std::exchange(last[record.partition], record.offset) > record.offset)
        found("reordered", "{} has {} behind later ones", reader, record);
    }
  }
  return check_skips(reader, ends, [&](Offset, const Record& record) {
    return !is_wanted(record) || ids.contains(record.id);
  });
}

}  // namespace tributary::sim::daemon
