#include <algorithm>

#include "merged_graph.h"

namespace tributary::formats {
namespace {

constexpr size_t kWidestSlot = 10'000;

// A slot that contains itself counts as one column there.
size_t measure_slot(MergedGraph& graph, size_t index, size_t depth) {
  MergedGraph::Slot& slot = graph.slots[index];
  if (slot.width > 0 || depth > kDeepestMerge) return std::max<size_t>(slot.width, 1);
  size_t width = slot.width = 1;
  for (const size_t column : slot.columns) {
    ++width;
    for (const size_t part : graph.columns[column].slots) width += measure_slot(graph, part, depth + 1);
  }
  return slot.width = std::min(width, kWidestSlot);
}

}  // namespace

MergedColumns::MergedColumns() : graph_(std::make_unique<MergedGraph>()) {}
MergedColumns::MergedColumns(MergedColumns&&) noexcept = default;
MergedColumns& MergedColumns::operator=(MergedColumns&&) noexcept = default;
MergedColumns::~MergedColumns() = default;

Result<MergedColumns> MergedColumns::widened(const Merge& merge) const {
  MergedColumns wider;
  *wider.graph_ = *graph_;
  TRIBUTARY_TRY(merge(*wider.graph_));
  for (MergedGraph::Slot& slot : wider.graph_->slots) slot.width = 0;
  for (size_t slot = 0; slot < wider.graph_->slots.size(); ++slot) measure_slot(*wider.graph_, slot, 0);
  return wider;
}

Result<MergedColumns> MergedColumns::with(std::shared_ptr<const ValueSchema> source) const {
  return widened([&](MergedGraph& graph) { return merge_by_position(graph, std::move(source)); });
}

Result<MergedColumns> MergedColumns::with(std::shared_ptr<const ValueSchema> source,
                                          ColumnNames& names) const {
  return widened([&](MergedGraph& graph) { return merge_by_names(graph, std::move(source), names); });
}

MergedColumns MergedColumns::all_of(const ColumnNames& names) {
  MergedColumns all;
  *all.graph_ = graph_of(names);
  return all;
}

size_t MergedColumns::sources() const { return graph_->sources.size(); }

Result<ValueSchema> MergedColumns::schema() const { return schema_of(*graph_); }

}  // namespace tributary::formats
