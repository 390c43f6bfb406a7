#include "topics/local_records.h"

#include <algorithm>

#include "tributary/ops/configs.h"
#include "tributary/ops/topics.h"
#include "tributary/wire/own_tags.h"

namespace tributary::ops {
namespace {

// The second answer is the later one, so a log start that moves in between makes them differ.
Result<bool> has_all_records_on_disk(Cluster& cluster, std::string_view topic) {
  TRIBUTARY_ASSIGN(const Metadata found, cluster.metadata(std::vector{std::string(topic)}));
  TRIBUTARY_ASSIGN(const OffsetList readable, list_offsets(cluster, found, kEarliest));
  TRIBUTARY_ASSIGN(const OffsetList local, list_offsets(cluster, found, kEarliestLocal));
  return !local.empty() && std::ranges::all_of(local, [&](const auto& one) {
    const ListedOffset &on_disk = one.second, &first = readable.at(one.first);
    return on_disk.error == wire::ErrorCode::kNone && first.error == wire::ErrorCode::kNone &&
           first.offset >= on_disk.offset;
  });
}

}  // namespace

void vouch_for_local_records(Cluster& cluster, wire::IncrementalAlterConfigsRequest& request) {
  for (auto& resource : request.resources) {
    const bool may_turn_off = std::ranges::any_of(resource.configs, [](const auto& config) {
      return config.name == "remote.storage.enable" && config.value != "true";
    });
    if (ConfigResource::Type{resource.resource_type} == ConfigResource::Type::kTopic && may_turn_off &&
        has_all_records_on_disk(cluster, resource.resource_name).value_or(false))
      resource.unknown_tags.add(wire::kAllRecordsLocalTag, {});
  }
}

}  // namespace tributary::ops
