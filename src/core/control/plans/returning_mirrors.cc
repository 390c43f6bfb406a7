#include "plans/returning_mirrors.h"

#include "image/config_view.h"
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
  for (auto at = present.lower_bound(kMirrorSetting);
       at != present.end() && at->first.starts_with(kMirrorSetting); ++at) {
    const std::string* after = find_value(&next, at->first);
    if (after != nullptr && (*after == at->second || is_returning(*after))) continue;
    const TopicPtr topic = image.find_topic(std::string_view(at->first).substr(kMirrorSetting.size()));
    if (topic && is_returning(at->second))
      raise_epochs(*topic, record_versions(metadata_version(image)).partition, records);
  }
  return records;
}

}  // namespace tributary::control
