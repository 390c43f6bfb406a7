#include "erased_keys.h"

#include <unordered_map>

#include "tributary/link/key_ids.h"

namespace tributary::audit {
namespace {

constexpr size_t kMostServedKeys = 5'000'000;  // about 300 MB

// The last record of a key in the target, if it has a value and came from the source.
struct ServedKey {
  Offset here = 0, there = 0;
  enum class AtSource : uint8_t { kAbsent, kAlive, kDeleted } at_source = AtSource::kAbsent;
};
using ServedKeys = std::unordered_map<size_t, ServedKey>;  // by the key's hash; a collision hides a key

size_t hash_of_key(const wire::RecordView& record) {
  return std::hash<std::string_view>{}(as_text(link::key_without_id(record)));
}

// Returns the source's offset of a record in the entry's batch, or -1 if it is not from the source.
Offset source_offset(const ErasureCheck& check, const PositionReader::Entry& entry, int64_t delta) {
  for (const link::SourcePosition& position : entry.sources) {
    for (const link::KeptRun& run : position.kept) {
      if (delta < run.count)
        return run.first + delta < check.shared_with(position.source) ? run.first + delta : -1;
      delta -= run.count;
    }
  }
  return -1;
}

Result<ServedKeys> read_served_keys(const ErasureCheck& check) {
  ServedKeys served;
  link::Filter::Scratch scratch;
  std::vector<uint8_t> inflated;
  std::vector<wire::RecordView> records;
  PositionReader reader = check.target.read(check.target.range().from);
  while (served.size() <= kMostServedKeys) {
    TRIBUTARY_ASSIGN(const auto entry, reader.next());
    if (!entry) return served;
    if (!entry->data) continue;
    TRIBUTARY_TRY(read_records(*entry->data, inflated, records));
    for (wire::RecordView record : records) {
      if (!record.key) continue;
      served.erase(hash_of_key(record));
      const Offset there = record.value ? source_offset(check, *entry, record.offset_delta) : -1;
      record.value.reset();
      const link::FilteredRecord tombstone{&record, wire::timestamp_of(*entry->data, record),
                                           check.partition.second, there};
      if (there >= 0 && (check.filter == nullptr || check.filter->may_concern(tombstone, scratch)))
        served[hash_of_key(record)] = {entry->data->base_offset() + record.offset_delta, there};
    }
  }
  return fail(Errc::kTooLarge,
              fmt::format("the target has more than {} keys of the partition, so deletions are not compared",
                          kMostServedKeys));
}

}  // namespace

// The source is read after the target and up to its present end, so it has a later record of each living key.
Result<std::vector<Offset>> find_erased_keys(const ErasureCheck& check) {
  using enum ServedKey::AtSource;
  TRIBUTARY_ASSIGN(ServedKeys served, read_served_keys(check));
  TRIBUTARY_ASSIGN(const Log log,
                   Result<Log>(check.source.logs({check.partition.first}).at(check.partition)));
  RecordReader reader(check.source, check.partition, log.stable);
  TRIBUTARY_TRY(reader.for_each({log.start, log.stable}, [&](const Record& record) -> Status {
    const auto found = record.view.key ? served.find(hash_of_key(record.view)) : served.end();
    if (found != served.end() && record.offset >= found->second.there)
      found->second.at_source = record.view.value || record.offset >= check.reached ? kAlive : kDeleted;
    return {};
  }));
  std::vector<Offset> erased;
  for (const auto& [hash, key] : served) {
    const bool was_cleaned =
        key.at_source == kAbsent && check.keeps_all_keys && key.there >= log.start && key.there < log.stable;
    if (key.at_source == kDeleted || was_cleaned) erased.push_back(key.here);
  }
  std::ranges::sort(erased);
  return erased;
}

}  // namespace tributary::audit
