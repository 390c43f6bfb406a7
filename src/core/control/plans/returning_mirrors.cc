#include "plans/returning_mirrors.h"

#include "image/record_versions.h"
#include "tributary/base/json.h"
#include "tributary/control/metadata_version.h"
#include "tributary/wire/records/metadata.h"

namespace tributary::control {
namespace {

constexpr std::string_view kMirrorSetting = "tributary.mirror.";

bool is_returning(const std::string& mirror) {
  const nlohmann::json record = read_json(mirror);
  return record.is_object() && record.value("state", nlohmann::json()) == "returning";
}

// A partition without a leader gets its new epoch from the next election.
void raise_epochs(const TopicImage& topic, int16_t version, RecordList& records) {
  for (size_t i = 0; i < topic.partitions.size(); ++i) {
    if (topic.partitions[i].leader == kNoNode) continue;
    wire::metadata::PartitionChangeRecord change;
    change.topic_id = topic.id;
    change.partition_id = static_cast<int32_t>(i);
    change.leader = raw(topic.partitions[i].leader);
    records.add(change, version);
  }
}

}  // namespace

RecordList epochs_after_failback(const Image& image, const ConfigMap& present, const ConfigMap& next) {
  RecordList records;
  ConfigMap::for_each_change(
      &present, &next, [&](std::string_view name, const std::string* was, const std::string* is) {
        if (!name.starts_with(kMirrorSetting) || was == nullptr || (is != nullptr && is_returning(*is)))
          return;
        const TopicPtr topic = image.find_topic(name.substr(kMirrorSetting.size()));
        if (topic && is_returning(*was))
          raise_epochs(*topic, record_versions(metadata_version(image)).partition, records);
      });
  return records;
}

}  // namespace tributary::control
