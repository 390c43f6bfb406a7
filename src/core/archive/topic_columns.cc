#include "tributary/archive/topic_columns.h"

#include <fmt/format.h>

#include "tributary/archive/hourly_group.h"
#include "tributary/base/parse_number.h"

namespace tributary::archive {
namespace {

using ValueKind = TopicColumns::Value;

constexpr std::string_view kValueKinds[] = {"", "typed", "bytes", "positional"};
constexpr int64_t kMostRevisions = 999'999'999;

// Returns kUndecided if the topic has no list.
Result<TopicColumns> read_own_columns(ObjectStore& store, const HourlyTopic& topic) {
  const std::string folder = topic.prefix() + "columns/";
  TRIBUTARY_ASSIGN(const Listing newest, store.list({folder, "", ""}));
  if (newest.objects.empty()) return TopicColumns();
  const std::string& key = newest.objects[0].key;
  TRIBUTARY_ASSIGN(const auto content, store.get(key, 0, UINT64_MAX));
  const std::string_view text = as_text(content), kind = text.substr(0, text.find('\n'));
  const std::string_view rest = text.substr(std::min(text.size(), kind.size() + 1));
  TopicColumns columns{static_cast<ValueKind>(std::ranges::find(kValueKinds, kind) - kValueKinds)};
  columns.revision =
      kMostRevisions - parse_number<int64_t>(key.substr(folder.size())).value_or(kMostRevisions);
  auto names = formats::ColumnNames::parse(columns.value == ValueKind::kPositional ? "[]" : rest);
  if (!names || kind.empty() || columns.value > ValueKind::kPositional || columns.revision <= 0)
    return fail(
        Errc::kCorruption,
        fmt::format(
            "{} is not a valid list of columns; restore it, or delete it to continue with the previous list",
            key));
  columns.names = std::move(*names);
  if (columns.value == ValueKind::kPositional) columns.first_schema = rest;
  return columns;
}

// Earlier versions noted the first typed columns of each partition in columns-PARTITION.
Result<TopicColumns> columns_of_older_files(ObjectStore& store, const HourlyTopic& topic) {
  TRIBUTARY_ASSIGN(const Listing notes, store.list({topic.prefix() + "columns-", "", ""}));
  if (!notes.objects.empty()) {
    TRIBUTARY_ASSIGN(const auto text, store.get(notes.objects[0].key, 0, UINT64_MAX));
    return TopicColumns{ValueKind::kPositional, {}, std::string(as_text(text))};
  }
  for (ListRequest request{topic.prefix() + "hourly-", "", ""};;) {
    TRIBUTARY_ASSIGN(Listing part, store.list(request));
    if (std::ranges::any_of(part.objects, [](const Listing::Object& one) {
          return one.key.ends_with(".done") && !one.key.ends_with(kStyleSuffix);
        }))
      return TopicColumns{ValueKind::kBytes};
    if (part.next.empty()) return TopicColumns();
    request.after = std::move(part.next);
  }
}

}  // namespace

// Of several earlier topics, the one with the most columns has taken over those of the others.
Result<TopicColumns> read_topic_columns(const HourlyTarget& target, const HourlyTopic& topic) {
  TRIBUTARY_ASSIGN(TopicColumns found, read_own_columns(target.store, topic));
  if (found.revision > 0) return found;
  TRIBUTARY_ASSIGN(std::vector<HourlyTopic> topics,
                   list_namesakes(target.store, topic.cluster_id, topic.name));
  TRIBUTARY_ASSIGN(const auto predecessors, find_predecessors(target, topic, std::nullopt));
  topics.insert(topics.end(), predecessors.begin(), predecessors.end());
  const auto rank = [](const TopicColumns& one) {
    return std::tuple(one.revision > 0, one.value == ValueKind::kTyped, one.names.count(), one.value);
  };
  for (const HourlyTopic& other : topics) {
    TRIBUTARY_ASSIGN(TopicColumns theirs,
                     other == topic ? TopicColumns() : read_own_columns(target.store, other));
    if (theirs.revision == 0) {
      TRIBUTARY_ASSIGN(theirs, columns_of_older_files(target.store, other));
    }
    if (rank(theirs) > rank(found)) found = std::move(theirs);
  }
  found.revision = 0;
  return found;
}

Result<bool> store_topic_columns(ObjectStore& store, const HourlyTopic& topic, const TopicColumns& columns) {
  const std::string text =
      fmt::format("{}\n{}", kValueKinds[static_cast<size_t>(columns.value)],
                  columns.value == ValueKind::kPositional ? columns.first_schema : columns.names.to_json());
  const Status stored = store.put_new(
      fmt::format("{}columns/{:09}", topic.prefix(), kMostRevisions - columns.revision - 1), as_bytes(text));
  if (!stored && stored.error().code != Errc::kExists) return tl::unexpected(stored.error());
  return stored.has_value();
}

}  // namespace tributary::archive
