#include "world/replica.h"

#include "tributary/wire/control_record.h"
#include "world/kafka.h"

namespace tributary::sim::daemon {

std::vector<Seen> records_of(const wire::BatchView& batch) {
  std::vector<uint8_t> scratch;
  const auto plain = wire::plain_records(batch, scratch, SIZE_MAX);
  if (!plain || !batch.crc_matches())
    found("changed", "the batch at offset {} is damaged", batch.base_offset());
  std::vector<Seen> all;
  for (wire::RecordIterator records(*plain, batch.record_count()); const auto record = records.next();) {
    Seen& seen = all.emplace_back(
        Seen{batch.base_offset() + record->offset_delta, UINT64_MAX, {}, {}, timestamp_of(batch, *record)});
    if (record->key) seen.key = as_text(*record->key);
    if (record->value) seen.value = as_text(*record->value);
    for (const auto headers = wire::decode_headers(*record); const wire::Header& header : headers.value()) {
      if (header.key == "id") seen.id = id_in(header.value.value());
    }
  }
  return all;
}

Replica read_replica(const Node& node, const Partition& partition, Offset from) {
  Replica replica;
  std::map<Offset, std::string> segments;
  for (const std::string& path : node.files_of(partition)) {
    replica.is_changing |= path.ends_with(".swap") || path.ends_with(".cleaned");
    if (path.ends_with(".log")) segments[std::stoll(path.substr(path.rfind('/') + 1))] = path;
  }
  if (segments.empty()) return replica;
  replica.start = segments.begin()->first;
  for (auto at = std::prev(segments.upper_bound(std::max(from, replica.start))); at != segments.end(); ++at) {
    replica.end = std::max(replica.end, at->first);
    const std::string content = node.read(at->second);
    for (ByteView rest = as_bytes(content); const auto batch = wire::BatchView::parse(rest);
         rest = rest.subspan(batch->size())) {
      replica.end = batch->next_offset();
      if (replica.end > from) replica.batches[batch->base_offset()] = as_text(batch->bytes());
    }
  }
  return replica;
}

std::optional<uint64_t> Replica::id_at(Offset offset) const {
  const auto behind = batches.upper_bound(offset);
  if (behind == batches.begin()) return std::nullopt;
  const std::vector<Seen> records = records_of(*wire::BatchView::parse(as_bytes(std::prev(behind)->second)));
  const auto seen = std::ranges::find(records, offset, &Seen::offset);
  return seen == records.end() ? std::nullopt : std::optional(seen->id);
}

std::vector<Seen> Replica::committed_records() const {
  std::vector<Seen> committed;
  std::map<ProducerId, std::vector<Seen>> open;
  for (const auto& [base, bytes] : batches) {
    const auto batch = wire::BatchView::parse(as_bytes(bytes)).value();
    const std::vector<Seen> records = records_of(batch);
    if (!batch.is_control()) {
      std::ranges::copy(records,
                        std::back_inserter(batch.is_transactional() ? open[batch.producer_id()] : committed));
      continue;
    }
    if (records.empty()) continue;  // the cleaner has taken the marker
    if (wire::parse_control_key(as_bytes(records[0].key)) == wire::ControlType::kCommit)
      std::ranges::copy(open[batch.producer_id()], std::back_inserter(committed));
    open.erase(batch.producer_id());
  }
  std::ranges::sort(committed, {}, &Seen::offset);
  return committed;
}

}  // namespace tributary::sim::daemon
