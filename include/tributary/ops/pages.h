// Lists that can be long, a page at a time. What costs more than the metadata is read for the page only.
#pragma once
#include "tributary/ops/activity.h"
#include "tributary/ops/groups.h"

namespace tributary::ops {

struct PageOptions {
  std::string search;  // a part of the name, in any case
  std::string sort = "name";
  bool descending = false;
  int32_t offset = 0, limit = 50;

  bool selects(std::string_view name) const;
};

template <typename Item>
struct Page {
  size_t total = 0, offset = 0;
  std::vector<Item> items;
};

// `all` must be in ascending order.
template <typename Item>
Page<Item> page_of(std::vector<Item> all, const PageOptions& options) {
  Page<Item> page{all.size(), std::min(static_cast<size_t>(options.offset), all.size()), {}};
  const size_t end = std::min(all.size(), page.offset + static_cast<size_t>(options.limit));
  for (size_t i = page.offset; i < end; ++i)
    page.items.push_back(std::move(all[options.descending ? all.size() - 1 - i : i]));
  return page;
}

struct TopicRow {
  std::string name;
  Uuid id;
  bool internal = false;
  size_t partitions = 0, replicas = 0, under_replicated = 0, leaderless = 0;
  std::optional<TopicActivity> activity = {};
};
struct TopicPageOptions : PageOptions {  // sorts by name, partitions or size
  bool internal = false;
  bool activity = false;
};
Result<Page<TopicRow>> topic_page(Session& session, const TopicPageOptions& options);

struct PartitionRow {
  PartitionInfo partition;
  ListedOffset start = {}, end = {};
  std::optional<int64_t> size_bytes = {};
};
struct PartitionPage {
  TopicRow topic;
  Page<PartitionRow> page;
  std::optional<bool> is_compacted = {};
  std::optional<bool> is_copy = {};  // a mirror, or a topic that is being restored: clients cannot write
};
struct PartitionPageOptions : PageOptions {  // sorts by number
  std::string topic;
  bool unhealthy = false;
};
Result<PartitionPage> partition_page(Session& session, const PartitionPageOptions& options);

struct GroupRow {
  ListedGroup group;
  std::optional<GroupActivity> activity = {};
};
struct GroupPageOptions : PageOptions {  // sorts by name, state, lag or lag_seconds
  std::string state;
  bool activity = false;
};
Result<Page<GroupRow>> group_page(Session& session, const GroupPageOptions& options);

Json to_json(const TopicRow& row);
Json to_json(const PartitionRow& row);
Json to_json(const GroupRow& row);
Json to_json(const PartitionPage& page);
template <typename Item>
Json to_json(const Page<Item>& page) {
  return {{"total", page.total}, {"offset", page.offset}, {"items", to_json(page.items)}};
}

}  // namespace tributary::ops
