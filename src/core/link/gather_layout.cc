#include "tributary/link/gather_layout.h"

#include "json_fields.h"
#include "tributary/base/json.h"

namespace tributary::link {

std::optional<size_t> GatherLayout::reader_of(size_t source_partition) const {
  for (const Step& step : steps) {
    if (source_partition < step.until) return source_partition % step.partitions;
  }
  return std::nullopt;
}

void GatherLayout::extend(size_t sources, size_t partitions_here) {
  if (sources == 0 || reader_of(sources - 1)) return;
  if (by_key && !steps.empty()) partitions_here = partitions();
  if (partitions() == partitions_here) steps.pop_back();
  steps.push_back({sources, partitions_here});
}

GatherLayout parse_layout(std::string_view text) {
  const nlohmann::json object = read_json(text);
  if (!object.is_object()) return {};
  Fields fields(object, "");
  std::string id;
  std::vector<int64_t> numbers;
  if (!fields.read("topic_id", id) || !fields.read("steps", numbers) || numbers.size() % 2 != 0) return {};
  GatherLayout layout{Uuid::parse(id).value_or(Uuid{})};
  if (!fields.read("by_key", layout.by_key)) return {};
  for (size_t i = 0; i < numbers.size(); i += 2) {
    const GatherLayout::Step step{static_cast<size_t>(numbers[i]), static_cast<size_t>(numbers[i + 1])};
    if (numbers[i] < 1 || numbers[i + 1] < 1 || step.partitions > INT32_MAX ||
        step.partitions < layout.partitions())
      return {};
    layout.steps.push_back(step);
  }
  return layout;
}

std::string to_json(const GatherLayout& layout) {
  std::vector<size_t> numbers;
  for (const GatherLayout::Step& step : layout.steps)
    numbers.insert(numbers.end(), {step.until, step.partitions});
  nlohmann::json object{{"topic_id", layout.topic_id.to_string()}, {"steps", numbers}};
  if (layout.by_key) object["by_key"] = true;
  return json_text(object);
}

}  // namespace tributary::link
