#include "records/record_samples.h"

#include <fmt/format.h>

#include "tributary/link/placement.h"
#include "tributary/link/record_selector.h"

namespace tributary::ops {
namespace {

constexpr size_t kMostSampledPartitions = 32;
constexpr Offset kSampledOffsets = 200;
constexpr int32_t kSampledBytes = 1 << 20;

// Visits the records of one fetch. Returns false if it has brought none.
template <typename Visit>
bool sample_records(Cluster& cluster, const BatchRange& range, Visit visit) {
  const auto answer = fetch_once(cluster, range, kSampledBytes, client::Views::kOwned);
  if (!answer) return false;
  link::RecordSelector selector;
  bool has_read = false;
  ByteView rest = (*answer)->responses.front().partitions.front().records.value_or(ByteView{});
  while (const auto batch = wire::BatchView::parse(rest)) {
    rest = rest.subspan(batch->size());
    const link::RecordSelector::Selection all{
        .from = range.from, .inflation = {kInflatedLimit, wire::IfLarge::kOverdraw}, .until = range.until};
    if (batch->is_control() || !selector.select(*batch, all)) continue;
    for (const wire::RecordView& record : selector.kept()) visit(*batch, record);
    has_read = true;
  }
  return has_read;
}

BatchRange end_of_range(BatchRange range) {
  range.from = std::max(range.from, range.until - kSampledOffsets);
  return range;
}

// Looks at the first and the last records of the ranges. Returns null if none of them can be read now.
template <typename Matches>
std::optional<bool> has_sample(Cluster& cluster, const std::vector<BatchRange>& ranges, Matches matches) {
  bool has_found = false, has_read = false;
  const auto look = [&](const wire::BatchView& batch, const wire::RecordView& record) {
    has_found = has_found || matches(batch, record);
  };
  size_t sampled = 0;
  for (const BatchRange& range : ranges) {
    if (range.from == range.until) continue;
    has_read |= sample_records(cluster, end_of_range(range), look);
    if (!has_found && end_of_range(range).from > range.from) has_read |= sample_records(cluster, range, look);
    if (++sampled == kMostSampledPartitions || has_found) break;
  }
  return has_read || sampled == 0 ? std::optional(has_found) : std::nullopt;
}

}  // namespace

std::optional<bool> has_dead_letters(Cluster& cluster, const std::vector<BatchRange>& ranges) {
  return has_sample(cluster, ranges, [](const wire::BatchView&, const wire::RecordView& record) {
    return link::is_dead_letter(wire::decode_headers(record).value_or(std::vector<wire::Header>{}));
  });
}

bool has_untimed_records(Cluster& cluster, const std::vector<BatchRange>& ranges) {
  const auto is_untimed = [](const wire::BatchView& batch, const wire::RecordView& record) {
    return wire::timestamp_of(batch, record) == kNoTimestamp;
  };
  return has_sample(cluster, ranges, is_untimed).value_or(false);
}

KeyHash find_key_hash(Cluster& cluster, const TopicInfo& topic) {
  if (topic.partitions.size() < 2) return {};
  Metadata asked;
  TopicInfo& led = asked.topics.emplace_back(topic);
  std::erase_if(led.partitions, [](const PartitionInfo& partition) { return partition.leader < 0; });
  led.partitions.resize(std::min(led.partitions.size(), kMostSampledPartitions));
  const auto count = static_cast<int32_t>(topic.partitions.size());
  const auto starts = list_offsets(cluster, asked, kEarliestLocal).value_or(OffsetList{});
  // Only keys on which the two hashes disagree tell them apart.
  size_t telling = 0, fit_murmur2 = 0, fit_crc32 = 0;
  for (const auto& [id, end] : list_offsets(cluster, asked, kLatest).value_or(OffsetList{})) {
    const auto start = starts.find(id);
    if (start == starts.end() || start->second.offset < 0 || start->second.offset >= end.offset) continue;
    const int32_t index = id.second;
    const BatchRange range{id, topic.find(index)->leader, start->second.offset, end.offset};
    sample_records(cluster, end_of_range(range), [&](const wire::BatchView&, const wire::RecordView& record) {
      const auto murmur2 = link::partition_of_key(record.key, link::PartitionBy::kMurmur2, count),
                 crc32 = link::partition_of_key(record.key, link::PartitionBy::kCrc32, count);
      if (!crc32 || crc32 == murmur2) return;
      ++telling;
      fit_murmur2 += murmur2 == index;
      fit_crc32 += crc32 == index;
    });
  }
  const auto fits = [&](size_t keys) { return keys > 0 && keys * 4 >= telling * 3; };
  if (fits(fit_crc32)) return {link::PartitionBy::kCrc32, topic.name};
  if (fits(fit_murmur2)) return {link::PartitionBy::kMurmur2, topic.name};
  return {.unknown_in = telling > 0 ? topic.name : ""};
}

std::string describe_key_rule(const KeyHash& hash) {
  const std::string_view who = hash.hash == link::PartitionBy::kCrc32 ? "librdkafka" : "Kafka's Java clients";
  std::string evidence = hash.seen_in.empty() ? "" : "; this matches the newest records of " + hash.seen_in;
  if (!hash.unknown_in.empty())
    evidence += fmt::format(
        "; but no known hash matches the newest records of {}, so a key may go to a different partition than "
        "its existing records",
        hash.unknown_in);
  return fmt::format("the partition that its key hashes to (with {}, as in {}{})", name_of(hash.hash), who,
                     evidence);
}

std::optional<std::string> compare_key_hashes(Cluster& cluster, const TopicInfo& source,
                                              const TopicInfo& target) {
  const auto shown_in = [&](const TopicInfo& topic) -> std::string_view {
    const KeyHash found = find_key_hash(cluster, topic);
    if (!found.seen_in.empty()) return name_of(found.hash);
    return found.unknown_in.empty() ? "" : "no known hash";
  };
  const std::string_view of_target = shown_in(target), of_source = of_target.empty() ? "" : shown_in(source);
  if (of_source.empty() || of_source == of_target) return std::nullopt;
  return fmt::format(
      "{} matches the newest records of {}, but {} matches those of {}, so a key may go to a different "
      "partition than its existing records",
      of_source, source.name, of_target, target.name);
}

}  // namespace tributary::ops
