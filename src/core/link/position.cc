#include "tributary/link/position.h"

#include <array>

#include "tributary/base/varint.h"
#include "tributary/wire/control_record.h"
#include "tributary/wire/records/link.h"

namespace tributary::link {
namespace {

using Wire = wire::link::LinkPosition;

constexpr int16_t kVersion = 0;

void put_varint(std::vector<uint8_t>& out, int64_t value) {
  std::array<uint8_t, kMaxVarint64> bytes;
  out.insert(out.end(), bytes.data(),
             bytes.data() + write_varint(bytes.data(), static_cast<uint64_t>(value)));
}

std::vector<uint8_t> encode_runs(const SourcePosition& position) {
  std::vector<uint8_t> out;
  Offset at = position.first;
  for (const KeptRun& run : position.kept) {
    put_varint(out, run.first - at);
    put_varint(out, run.count);
    at = run.first + run.count;
  }
  return out;
}

// Returns null if the runs are not within the range.
std::optional<std::vector<KeptRun>> decode_runs(ByteView bytes, Offset first, Offset next) {
  std::vector<KeptRun> runs;
  auto left = static_cast<uint64_t>(next - first);
  const auto take = [&](uint64_t& value) {
    const size_t read = read_varint64(bytes, value);
    bytes = bytes.subspan(read);
    if (read == 0 || value > left) return false;
    left -= value;
    return true;
  };
  while (!bytes.empty()) {
    uint64_t gap = 0, count = 0;
    if (!take(gap) || !take(count) || count == 0) return std::nullopt;
    const Offset run = next - static_cast<Offset>(left) - static_cast<Offset>(count);
    runs.push_back({run, static_cast<int64_t>(count)});
  }
  return runs;
}

void write_spans(const std::vector<OffsetSpan>& spans, auto& numbers) {
  for (const OffsetSpan& span : spans) {
    numbers.push_back(span.from);
    numbers.push_back(span.until);
  }
}

std::vector<OffsetSpan> read_spans(const auto& numbers) {
  std::vector<OffsetSpan> spans;
  for (size_t i = 1; i < numbers.size(); i += 2) spans.push_back({numbers[i - 1], numbers[i]});
  return spans;
}

std::optional<SourcePosition> read_source(const Wire::SourcePosition& from) {
  SourcePosition position;
  position.source = {std::string(from.cluster_id), std::string(from.topic), from.topic_id, from.partition};
  position.first = from.first_offset;
  position.next = from.next_offset;
  position.epoch = LeaderEpoch{from.leader_epoch};
  position.filter = from.filter;
  if (position.first < 0 || position.next < position.first) return std::nullopt;
  auto runs = decode_runs(from.kept, position.first, position.next);
  if (!runs) return std::nullopt;
  position.kept = std::move(*runs);
  position.origins.assign(from.origins.begin(), from.origins.end());
  position.rewind = from.rewind;
  position.done_until = from.done_until;
  position.omitted = {from.lost_offsets, from.older_than,         from.older_until,
                      from.began,        read_spans(from.missed), read_spans(from.repeated)};
  for (size_t i = 1; i < from.forks.size(); i += 2)
    position.omitted.forks.push_back({from.forks[i - 1], from.forks[i]});
  position.omitted.unparsable = from.unparsable;
  position.omitted.key_partitions = from.key_partitions;
  position.omitted.complete_at = from.complete_at;
  position.omitted.cut_epoch = LeaderEpoch{from.cut_epoch};
  position.kept_before = from.kept_before;
  for (auto rest = std::span(from.witnesses); rest.size() >= 4; rest = rest.subspan(4))
    position.witnesses.push_back({rest[0], LeaderEpoch{static_cast<int32_t>(rest[1])}, rest[2], rest[3]});
  return position;
}

std::optional<PositionBatch> read_value(ByteView value) {
  wire::Reader in(value);
  const int16_t version = in.read_int16();
  Wire from;
  if (!in.ok() || version < kVersion || !from.decode(in, kVersion)) return std::nullopt;
  PositionBatch position{from.data_records, from.data_crc, {}};
  for (size_t i = 1; i < from.key_schemas.size(); i += 2)
    position.key_schemas.push_back(
        {static_cast<uint32_t>(from.key_schemas[i - 1]), static_cast<int32_t>(from.key_schemas[i])});
  int64_t kept = 0;
  for (const auto& source : from.sources) {
    auto read = read_source(source);
    if (!read) return std::nullopt;
    kept += read->kept_count();
    position.sources.push_back(std::move(*read));
  }
  if (kept != position.data_records) return std::nullopt;
  return position;
}

}  // namespace

void add_span(std::vector<OffsetSpan>& spans, OffsetSpan span) {
  constexpr size_t kMostSpans = 8;  // each position has them
  if (span.from >= span.until) return;
  if (!spans.empty() && span.from <= spans.back().until && span.until >= spans.back().from) {
    spans.back() = {std::min(span.from, spans.back().from), std::max(span.until, spans.back().until)};
    return;
  }
  if (spans.size() >= kMostSpans) spans.erase(spans.begin());
  spans.push_back(span);
}

void add_fork(std::vector<Fork>& forks, Offset offset) {
  constexpr size_t kMostForks = 8;  // each position has them
  forks.push_back({forks.empty() ? 1 : forks.back().number + 1, offset});
  if (forks.size() > kMostForks) forks.erase(forks.begin());
}

int64_t SourcePosition::kept_count() const {
  int64_t count = 0;
  for (const KeptRun& run : kept) count += run.count;
  return count;
}

std::vector<uint8_t> encode_position(const PositionBatch& position, Offset base_offset, LeaderEpoch epoch,
                                     TimestampMs timestamp) {
  Wire to;
  to.data_records = position.data_records;
  to.data_crc = position.data_crc;
  for (const KeySchema& one : position.key_schemas) {
    to.key_schemas.push_back(one.checksum);
    to.key_schemas.push_back(one.id);
  }
  std::vector<std::vector<uint8_t>> runs;  // what `kept` points into
  runs.reserve(position.sources.size());
  for (const SourcePosition& source : position.sources) {
    auto& out = to.sources.emplace_back();
    out.cluster_id = source.source.cluster_id;
    out.topic = source.source.topic;
    out.topic_id = source.source.topic_id;
    out.partition = source.source.partition;
    out.first_offset = source.first;
    out.next_offset = source.next;
    out.leader_epoch = raw(source.epoch);
    out.filter = source.filter;
    out.kept = runs.emplace_back(encode_runs(source));
    out.origins.assign(source.origins.begin(), source.origins.end());
    out.rewind = source.rewind;
    out.done_until = source.done_until;
    out.lost_offsets = source.omitted.lost_offsets;
    out.unparsable = source.omitted.unparsable;
    out.key_partitions = source.omitted.key_partitions;
    out.complete_at = source.omitted.complete_at;
    out.cut_epoch = raw(source.omitted.cut_epoch);
    out.older_than = source.omitted.older_than;
    out.older_until = source.omitted.older_until;
    out.began = source.omitted.began;
    write_spans(source.omitted.missed, out.missed);
    write_spans(source.omitted.repeated, out.repeated);
    for (const Fork& fork : source.omitted.forks) {
      out.forks.push_back(fork.number);
      out.forks.push_back(fork.offset);
    }
    out.kept_before = source.kept_before;
    for (const Witness& one : source.witnesses) {
      for (const int64_t number :
           {one.offset, int64_t{raw(one.epoch)}, one.base_timestamp, one.max_timestamp})
        out.witnesses.push_back(number);
    }
  }
  wire::Writer value;
  value.write_int16(kVersion);
  to.encode(value, kVersion);
  const std::vector<uint8_t> bytes = value.to_vector();
  wire::BatchBuilder builder({.base_offset = base_offset, .leader_epoch = epoch, .control = true});
  builder.append(timestamp, wire::control_key(wire::ControlType::kLinkPosition), bytes);
  return builder.build();
}

Result<std::optional<PositionBatch>> decode_position(const wire::BatchView& batch) {
  if (!batch.is_control() || batch.has_producer()) return std::nullopt;
  wire::RecordIterator records(batch.payload(), batch.record_count());
  const auto record = records.next();
  if (!record || !record->key || wire::parse_control_key(*record->key) != wire::ControlType::kLinkPosition)
    return std::nullopt;
  auto position = record->value ? read_value(*record->value) : std::nullopt;
  if (!position) return fail(Errc::kCorruption, "the position of a link is malformed");
  return position;
}

}  // namespace tributary::link
