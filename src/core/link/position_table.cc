#include "tributary/link/position_table.h"

#include <algorithm>

namespace tributary::link {
namespace {

constexpr size_t kMostRuns = 4096;  // for all sources of a partition
constexpr size_t kLeastRuns = 32;   // of each, however many there are
constexpr size_t kGenerations = 4;

}  // namespace

void KeptOffsets::add(std::span<const KeptRun> kept, Offset here, size_t most) {
  if (kept.empty()) return;
  // A source that lost records has used some of its offsets again. Only the later records count.
  while (!runs_.empty() && runs_.back().source_end() > kept.front().first) {
    Run& last = runs_.back();
    last.count = kept.front().first - last.source;
    if (last.count <= 0) runs_.pop_back();
  }
  since_ = std::min(since_, kept.front().first);
  for (const KeptRun& run : kept) {
    if (!runs_.empty() && runs_.back().source_end() == run.first &&
        runs_.back().here + runs_.back().count == here) {
      runs_.back().count += run.count;
    } else {
      runs_.push_back({run.first, here, run.count});
    }
    here += run.count;
  }
  if (runs_.size() <= most) return;
  const auto left = runs_.end() - static_cast<ptrdiff_t>(most / 2);
  since_ = std::prev(left)->source_end();
  runs_.erase(runs_.begin(), left);
}

std::optional<Offset> KeptOffsets::find(Offset source, Offset otherwise) const {
  if (source < since_) return std::nullopt;
  const auto run = std::ranges::upper_bound(runs_, source, {}, &Run::source_end);
  if (run == runs_.end()) return otherwise;
  return run->here + std::max<Offset>(source - run->source, 0);
}

std::optional<Offset> KeptOffsets::begins_here() const {
  return runs_.empty() ? std::nullopt : std::optional(runs_.front().here);
}

PositionTable::Stream& PositionTable::stream_of(const SourcePosition& position) {
  auto& known = streams_[name_of(position.source)];
  const auto found = std::ranges::find(known, position.source.topic_id, &Stream::topic_id);
  if (found != known.end()) return *found;
  if (known.size() == kGenerations) {
    const auto unused = std::ranges::find(known, 0, &Stream::next);
    known.erase(unused == known.end() ? known.begin() : unused);
  }
  const Offset since = position.kept.empty() ? position.next : position.kept.front().first;
  return known.emplace_back(Stream{position.source.topic_id, 0, kNoLeaderEpoch, KeptOffsets(since)});
}

void PositionTable::apply(const PositionBatch& position, Offset here) {
  if (!position.key_schemas.empty()) key_schemas_ = position.key_schemas;
  for (const SourcePosition& source : position.sources) {
    Stream& stream = stream_of(source);
    stream.next = source.next;
    stream.epoch = source.epoch;
    stream.rewind = source.rewind;
    stream.done_until = source.done_until;
    stream.omitted = source.omitted;
    if (position.is_complete() || !source.witnesses.empty()) stream.witnesses = source.witnesses;
    stream.kept_count =
        (source.kept_before < 0 ? stream.kept_count : source.kept_before) + source.kept_count();
    stream.kept.add(source.kept, here, std::max(kMostRuns / streams_.size(), kLeastRuns));
    here += source.kept_count();
  }
}

const PositionTable::Stream* PositionTable::find(const SourceKey& source) const {
  const auto known = streams_.find(name_of(source));
  if (known == streams_.end()) return nullptr;
  const auto found = std::ranges::find(known->second, source.topic_id, &Stream::topic_id);
  return found == known->second.end() ? nullptr : &*found;
}

PositionBatch PositionTable::complete() const {
  PositionBatch all;
  for (const auto& [name, known] : streams_) {
    for (const Stream& stream : known) {
      SourcePosition& position = all.sources.emplace_back();
      position.source = {name.cluster_id, name.topic, stream.topic_id, name.partition};
      position.first = position.next = stream.next;
      position.epoch = stream.epoch;
      position.rewind = stream.rewind;
      position.done_until = stream.done_until;
      position.omitted = stream.omitted;
      position.witnesses = stream.witnesses;
    }
  }
  return all;
}

}  // namespace tributary::link
