// What the tests of this room share: records by the short way, and images from them.
#pragma once
#include <gtest/gtest.h>

#include "core/control/image/record_codec.h"
#include "core/control/plans/operation.h"
#include "tributary/control/image_builder.h"
#include "tributary/control/supported_features.h"
#include "tributary/storage/memory_file_system.h"
#include "tributary/wire/messages/create_topics.h"
#include "tributary/wire/records/metadata.h"

namespace tributary::control {

namespace md = wire::metadata;

inline Uuid test_id(uint8_t number) {
  Uuid id;
  id.bytes.fill(number);
  return id;
}

inline Uuid directory_of(int32_t broker) { return test_id(static_cast<uint8_t>(200 + broker)); }

// Applies records one after another.
class Replay {
 public:
  explicit Replay(ReplayOptions options = {}) : builder_(options) {}

  template <typename Record>
  Status apply(const Record& record, int16_t version = Record::kMaxVersion) {
    ++offset_;
    return builder_.apply(encode_record(record, version));
  }
  Status apply(const RecordList& records) {
    for (const ByteView value : records.views()) {
      ++offset_;
      if (Status applied = builder_.apply(value); !applied) return applied;
    }
    return {};
  }
  ImagePtr image() {
    auto image = builder_.publish(offset_, LeaderEpoch{1});
    EXPECT_TRUE(image) << (image ? "" : image.error().message);
    return image ? *image : nullptr;
  }
  ImageBuilder& builder() { return builder_; }

 private:
  ImageBuilder builder_;
  Offset offset_ = -1;
};

inline md::RegisterBrokerRecord broker_record(int32_t id, std::optional<std::string_view> rack = std::nullopt,
                                              bool fenced = false) {
  md::RegisterBrokerRecord record;
  record.broker_id = id;
  record.incarnation_id = test_id(static_cast<uint8_t>(100 + id));
  record.broker_epoch = id * 10;
  record.rack = rack;
  record.fenced = fenced;
  record.log_dirs = {directory_of(id)};
  for (const SupportedFeature& feature : supported_features())
    record.features.push_back({feature.name, feature.min_level, feature.max_level, {}});
  return record;
}

// Of one that is not Tributary's.
inline md::RegisterBrokerRecord other_broker_record(int32_t id) {
  md::RegisterBrokerRecord record = broker_record(id);
  std::erase_if(record.features, [](const auto& feature) { return feature.name == kTributaryFeature; });
  return record;
}

inline md::TopicRecord topic_record(std::string_view name, const Uuid& id) {
  md::TopicRecord record;
  record.name = name;
  record.topic_id = id;
  return record;
}

inline md::PartitionRecord partition(const Uuid& topic, int32_t index, std::vector<int32_t> replicas) {
  md::PartitionRecord record;
  record.topic_id = topic;
  record.partition_id = index;
  record.isr = replicas;
  record.leader = replicas.empty() ? -1 : replicas.front();
  record.leader_epoch = 0;
  record.partition_epoch = 0;
  for (const int32_t replica : replicas) record.directories.push_back(directory_of(replica));
  record.replicas = std::move(replicas);
  return record;
}

inline md::ConfigRecord config_record(ResourceType type, std::string_view resource, std::string_view name,
                                      std::optional<std::string_view> value) {
  md::ConfigRecord record;
  record.resource_type = static_cast<int8_t>(type);
  record.resource_name = resource;
  record.name = name;
  record.value = value;
  return record;
}

inline wire::CreateTopicsRequest create_request(std::string_view name, int32_t partitions = 1,
                                                int16_t factor = 1) {
  wire::CreateTopicsRequest request;
  wire::CreateTopicsRequest::CreatableTopic topic;
  topic.name = name;
  topic.num_partitions = partitions;
  topic.replication_factor = factor;
  request.topics.push_back(topic);
  return request;
}

}  // namespace tributary::control
