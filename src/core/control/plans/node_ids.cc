#include "plans/node_ids.h"

#include <algorithm>

#include "image/config_view.h"
#include "image/kept_records.h"
#include "tributary/base/parse_number.h"
#include "tributary/wire/records/metadata.h"

namespace tributary::control {

int32_t last_node_id(const Image& image) {
  int32_t last = image.brokers().empty() ? 0 : raw(image.brokers().rbegin()->first);
  // Leaving the voters does not unregister a controller.
  for_each_kept<wire::metadata::RegisterControllerRecord>(
      image, [&](const auto& controller) { last = std::max(last, controller.controller_id); });
  const std::string* written = find_value(image.find_config(ResourceType::kBroker, ""), kLastNodeId);
  return written == nullptr ? last : std::max(last, parse_number<int32_t>(*written).value_or(0));
}

void keep_node_id(int32_t id, RecordList& records) {
  const std::string text = std::to_string(id);
  wire::metadata::ConfigRecord record;
  record.resource_type = static_cast<int8_t>(ResourceType::kBroker);
  record.name = kLastNodeId;
  record.value = text;
  records.add(record);
}

}  // namespace tributary::control
