#include "tributary/link/gather_stage.h"

#include <fmt/format.h>

#include <algorithm>

namespace tributary::link {
namespace {

constexpr size_t kSharedBatch = 256 << 10;  // uncompressed bytes
constexpr size_t kWorthItsOwn = 8 << 10;    // of a batch that could stay as it is

void add_run(std::vector<KeptRun>& kept, Offset offset) {
  if (!kept.empty() && kept.back().first + kept.back().count == offset) {
    ++kept.back().count;
  } else {
    kept.push_back({offset, 1});
  }
}

// If a record is copied again, the header keeps the first timestamp.
void append(wire::BatchBuilder& builder, const wire::BatchView& batch, const wire::RecordView& record,
            Timestamps timestamps) {
  const TimestampMs time = wire::timestamp_of(batch, record);
  if (timestamps == Timestamps::kKeep) return builder.append(time, record);
  auto headers = wire::decode_headers(record).value_or(std::vector<wire::Header>{});
  const std::string text = std::to_string(time);
  if (std::ranges::find(headers, kTimestampHeader, &wire::Header::key) == headers.end())
    headers.push_back({kTimestampHeader, as_bytes(text)});
  builder.append(time, record.key, record.value, headers);
}

}  // namespace

// Half of the topic's limit for a batch: no codec adds that much to data that it cannot compress.
size_t GatherStage::shared_limit() const {
  return std::min(kSharedBatch, static_cast<size_t>(log_.config().max_message_bytes) / 2);
}

wire::BatchOptions GatherStage::options_for(const wire::BatchView& batch) const {
  const storage::LogConfig& config = log_.config();
  return {.codec = config.codec.value_or(wire::Codec(batch.codec_id())),
          .compression_level = config.compression_level};
}

bool GatherStage::takes_whole(const wire::BatchView& batch, size_t plain_bytes) const {
  const storage::LogConfig& config = log_.config();
  return (batch.size() >= kWorthItsOwn || plain_bytes >= kSharedBatch) &&
         static_cast<int64_t>(batch.size()) <= config.max_message_bytes &&
         batch.record_count() == batch.last_offset_delta() + 1 &&
         (!config.codec || *config.codec == wire::Codec(batch.codec_id()));
}

std::optional<std::string> GatherStage::objection(const wire::BatchView& batch,
                                                  const wire::RecordView& record,
                                                  Timestamps timestamps) const {
  if (log_.config().compact_policy && !record.key) return std::string(kKeyIsMissing);
  if (static_cast<size_t>(record.size) <= shared_limit() || alone(batch, record, timestamps))
    return std::nullopt;
  return fmt::format("it has {} bytes, more than the topic's max.message.bytes of {}", record.size,
                     log_.config().max_message_bytes);
}

std::optional<std::vector<uint8_t>> GatherStage::alone(const wire::BatchView& batch,
                                                       const wire::RecordView& record,
                                                       Timestamps timestamps) const {
  wire::BatchBuilder builder(options_for(batch));
  append(builder, batch, record, timestamps);
  auto data = builder.build();
  if (static_cast<int64_t>(data.size()) > log_.config().max_message_bytes) return std::nullopt;
  return data;
}

void GatherStage::push(PositionBatch position, std::vector<uint8_t> data, Timestamps timestamps) {
  const auto batch = wire::BatchView::parse(data);
  position.data_records = batch->last_offset_delta() + 1;
  pairs_.push_back({std::move(position), std::move(data), timestamps});
}

void GatherStage::seal() {
  if (!open_) return;
  push(std::exchange(position_, {}), open_->build(), timestamps_);
  open_.reset();
}

void GatherStage::add_unchanged(SourcePosition from, const wire::BatchView& batch) {
  seal();
  std::vector<uint8_t> data = buffers_.take();
  data.assign(batch.bytes().begin(), batch.bytes().end());
  if (batch.is_control()) {
    pairs_.push_back({.position = {}, .data = std::move(data)});
  } else {
    from.first = batch.base_offset();
    from.kept = {{batch.base_offset(), batch.last_offset_delta() + 1}};
    push({.sources = {std::move(from)}}, std::move(data), Timestamps::kKeep);
  }
  pairs_.back().is_spare = true;
}

void GatherStage::add_whole(SourcePosition from, const wire::BatchView& batch) {
  add_unchanged(std::move(from), batch);
  wire::stamp_no_producer(pairs_.back().data);
}

// Continues the last part if it has the same source and origins, and the source has not gone back.
SourcePosition& GatherStage::part_for(const SourcePosition& from, Offset offset) {
  auto& parts = position_.sources;
  if (parts.empty() || parts.back().source != from.source || parts.back().filter != from.filter ||
      parts.back().origins != from.origins || parts.back().rewind != from.rewind ||
      parts.back().omitted != from.omitted || parts.back().next > offset)
    parts.push_back(from);
  parts.back().witnesses = from.witnesses;
  return parts.back();
}

void GatherStage::add(const SourcePosition& from, const wire::BatchView& batch,
                      std::span<const wire::RecordView> records, Timestamps timestamps) {
  const wire::BatchOptions options = options_for(batch);
  SourcePosition* part = nullptr;
  for (const wire::RecordView& record : records) {
    if (objection(batch, record, timestamps)) continue;
    if (open_ && (codec_ != options.codec || timestamps_ != timestamps ||
                  open_->size_so_far() + static_cast<size_t>(record.size) > shared_limit())) {
      seal();
      part = nullptr;
    }
    if (!open_) open_.emplace(options);
    codec_ = options.codec;
    timestamps_ = timestamps;
    const Offset offset = batch.base_offset() + record.offset_delta;
    if (part == nullptr) part = &part_for(from, offset);
    if (part->kept.empty()) part->first = offset;
    append(*open_, batch, record, timestamps);
    add_run(part->kept, offset);
    part->next = offset + 1;
    part->epoch = from.epoch;
  }
  if (part != nullptr) part->next = from.next;
}

const SourcePosition* GatherStage::last_of(const SourceKey& source) const {
  const auto in = [&](const PositionBatch& position) -> const SourcePosition* {
    const auto found = std::ranges::find(position.sources.rbegin(), position.sources.rend(), source,
                                         &SourcePosition::source);
    return found == position.sources.rend() ? nullptr : &*found;
  };
  if (const auto* open = in(position_)) return open;
  for (auto pair = pairs_.rbegin(); pair != pairs_.rend(); ++pair) {
    if (const auto* found = in(pair->position)) return found;
  }
  return nullptr;
}

std::vector<GatherStage::Pair> GatherStage::take() {
  seal();
  return std::exchange(pairs_, {});
}

}  // namespace tributary::link
