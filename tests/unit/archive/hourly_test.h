// A bucket with hourly files, and topics whose records are numbers.
#pragma once
#include <fmt/format.h>
#include <gmock/gmock.h>

#include <map>
#include <set>

#include "memory_store.h"
#include "tributary/archive/hourly_partition.h"
#include "tributary/archive/topic_manifest.h"
#include "tributary/wire/record_batch.h"

namespace tributary::archive::test {

inline constexpr TimestampMs kMidnight = 1'700'006'400'000;  // 2023-11-15 00:00 UTC
constexpr TimestampMs oclock(int hour, int minute = 0) {
  return kMidnight + hour * kMsPerHour + minute * 60'000;
}

class HourlyTest : public testing::Test {
 protected:
  HourlyTest() {
    target_.options.codec = formats::AvroCodec::kNull;
    target_.grace_ms = 600'000;
    target_.on_gap = [this](const auto&, const OffsetRange& gap, std::string_view) { gaps_.push_back(gap); };
  }

  // Stores the manifest of a new topic.
  HourlyTopic create(const std::optional<HourlyTopic>& origin = {}, const std::string& cluster = "c",
                     const std::string& name = "t") {
    HourlyTopic topic{cluster, name, {}};
    topic.id.bytes[0] = ++topics_;
    TopicManifest manifest{1, {}};
    if (origin)
      manifest.restored_from =
          fmt::format("{}/{}/{}", origin->cluster_id, origin->name, origin->id.to_string());
    EXPECT_TRUE(store_.put(manifest_key(cluster, name, topic.id, topics_, 0), as_bytes(to_json(manifest))));
    return topic;
  }

  // Stores an object with a batch for each offset. The values are <`first_value`>, and so on.
  SegmentObject upload(const HourlyTopic& topic, OffsetRange offsets, TimestampMs time,
                       int64_t first_value = -1, int32_t partition = 0) {
    std::vector<uint8_t> batches;
    for (Offset offset = offsets.from; offset < offsets.until; ++offset) {
      wire::BatchBuilder builder({.base_offset = offset, .leader_epoch = LeaderEpoch{0}});
      const int64_t value = first_value < 0 ? offset : first_value + offset - offsets.from;
      builder.append(time, std::nullopt, as_bytes(fmt::format("<value {}>", value)));
      std::ranges::copy(builder.build(), std::back_inserter(batches));
    }
    return upload(topic.partition(partition), offsets, batches);
  }
  SegmentObject upload(const PartitionAddress& address, OffsetRange offsets, ByteView batches) {
    SegmentObject object = describe(batches, offsets.from, offsets.until, ++uploads_).value();
    EXPECT_TRUE(store_.put(address.prefix() + object.name(), batches));
    object.size = batches.size();
    return object;
  }
  void lose(const HourlyTopic& topic, const SegmentObject& object) {
    EXPECT_TRUE(store_.remove(topic.partition(0).prefix() + object.name()));
  }
  void remove_keys_with(std::string_view part) {
    for (const auto& [key, content] : store_.objects())
      if (key.find(part) != std::string::npos) EXPECT_TRUE(store_.remove(key));
  }

  // Gives a turn to a new leader of the partition.
  Status write(const HourlyTopic& topic, TimestampMs now, int32_t partition = 0) {
    return HourlyPartition(target_, topic.partition(partition)).advance({}, now).status;
  }

  // The values in all files, in order and as often as they occur.
  std::vector<int64_t> rows(std::string_view folder = "files/") const {
    constexpr std::string_view kStart = "<value ";
    std::vector<int64_t> values;
    for (const auto& [key, content] : store_.objects()) {
      const std::string text(as_text(content));
      for (size_t at = text.find(kStart); key.starts_with(folder) && at != std::string::npos;
           at = text.find(kStart, at + 1))
        values.push_back(std::stoll(text.substr(at + kStart.size(), 20)));
    }
    std::ranges::sort(values);
    return values;
  }
  static std::vector<int64_t> values_in(std::initializer_list<OffsetRange> ranges) {
    std::vector<int64_t> values;
    for (const OffsetRange& range : ranges)
      for (int64_t value = range.from; value < range.until; ++value) values.push_back(value);
    return values;
  }
  // The hours with _SUCCESS. Those of 2023-11-15 have only their number.
  std::vector<std::string> marked() const {
    std::vector<std::string> hours;
    for (const auto& [key, content] : store_.objects()) {
      if (!key.ends_with("/_SUCCESS")) continue;
      const std::string hour = key.substr(key.find("/hourly/") + 8, 13);
      hours.push_back(hour.starts_with("2023/11/15/") ? hour.substr(11) : hour);
    }
    return hours;
  }

  MemoryStore store_;
  HourlyTarget target_{store_, store_, "files/"};
  std::vector<OffsetRange> gaps_;  // those that were reported

 private:
  uint8_t topics_ = 0;
  uint64_t uploads_ = 0;
};

}  // namespace tributary::archive::test
