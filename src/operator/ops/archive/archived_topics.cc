#include "archive/archived_topics.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "tributary/base/time_text.h"
#include "tributary/ops/archives.h"

namespace tributary::ops {
namespace {

using Names = std::vector<std::string>;

Result<Names> read_archived_names(Session& session, const std::string& path) {
  return read_archive_contents(session, path).map([](const Json& names) { return names.get<Names>(); });
}

std::string offer_clusters(const Names& clusters) {
  if (clusters.empty())
    return "it has no cluster at all. If 'archive status' shows records that wait, try again after their "
           "upload; otherwise check the bucket and the prefix in the brokers' settings";
  return fmt::format("give --cluster=ID with one of the clusters that it has: {}", fmt::join(clusters, ", "));
}

// `found` has the topics of this name, the oldest first.
void note_others(Session& session, const std::string& topic, const Json& found, const std::string& chosen) {
  const char* age = "an older";
  for (const Json& one : found) {
    const std::string id = one.value("topic_id", "");
    if (id == chosen) {
      age = "a newer";
      continue;
    }
    const TimestampMs until = one.value("stored_until_ms", TimestampMs{-1});  // earlier brokers do not tell
    std::string records = until > 0 ? ", with records until " + to_rfc3339(until) : "";
    if (until == 0) records = ", without records";
    if (!text_in(one, "unfinished_copy_of").empty()) records = ", an unfinished restore";
    session.report.note(
        fmt::format("{}: the archive also has {} topic of this name{}; --topic-id {} chooses it", topic, age,
                    records, id));
  }
}

void note_lost_settings(Session& session, const ArchivedTopic& topic, const std::string& damage) {
  if (!damage.empty())
    session.report.note(
        fmt::format("{}: {}{}", topic.name, damage,
                    topic.has_settings ? "; the topic gets older settings, so check them" : ""));
  if (!topic.has_settings)
    session.report.note(
        fmt::format("{}: the archive has no settings of this topic. It gets the defaults, but its records "
                    "do not expire; set retention.ms and cleanup.policy as it had them",
                    topic.name));
}

// A client may have created a deleted topic again, just by asking for it, and a restore may have been given
// up. So the newest topic counts that has records and is no such copy, if there is one.
Json::const_reverse_iterator choose(const Json& found, const std::string& topic_id) {
  if (!topic_id.empty())
    return std::find_if(found.rbegin(), found.rend(),
                        [&](const Json& one) { return text_in(one, "topic_id") == topic_id; });
  return std::max_element(found.rbegin(), found.rend(), [](const Json& one, const Json& other) {
    const auto rank = [](const Json& topic) {
      return std::pair(topic.value("stored_until_ms", TimestampMs{-1}) != 0,
                       text_in(topic, "unfinished_copy_of").empty());
    };
    return rank(one) < rank(other);
  });
}

void add_finding(const Json& item, ArchivedTopic& topic) {
  if (const auto gap = item.find("gap"); gap != item.end())
    topic.gaps[item.value("partition", 0)].insert({gap->at(0).get<Offset>(), gap->at(1).get<Offset>()});
  if (item.contains("open_end")) topic.open_ends.push_back(item.value("partition", 0));
  if (item.contains("damage")) topic.damage.emplace_back(text_in(item, "damage"));
  if (const auto offsets = item.find("offsets"); offsets != item.end()) {
    topic.ends.push_back(offsets->at(1).get<Offset>());
    topic.end_times.push_back(item.value("latest_ms", TimestampMs{0}));
    topic.offsets += topic.ends.back() - offsets->at(0).get<Offset>();
  }
}

// Each answer covers as many partitions as the broker can list in a few seconds.
Status inspect_span(Session& session, const ArchiveSource& source, ArchivedTopic& topic) {
  while (std::ssize(topic.ends) < topic.partitions) {
    const size_t first = topic.ends.size();
    TRIBUTARY_ASSIGN(const Json items,
                     read_archive_contents(
                         session, fmt::format("{}/{}/{}/{}/{}/{}/{}", source.cluster, topic.name, topic.id,
                                              first, topic.partitions, source.from, source.until)));
    for (const Json& item : items) add_finding(item, topic);
    if (topic.ends.size() > first) continue;
    topic.ends.clear();
    session.report.note(
        fmt::format("{}: this broker's version cannot check the archive for gaps", topic.name));
    break;
  }
  return {};
}

}  // namespace

std::string choose_archived(const Json& found) {
  return std::string(text_in(*choose(found, ""), "topic_id"));
}

Result<ArchivedTopic> find_archived_topic(Session& session, const ArchiveSource& source,
                                          const std::string& name, const std::string& id) {
  TRIBUTARY_ASSIGN(const Json found,
                   read_archive_contents(session, fmt::format("{}/{}", source.cluster, name)));
  const auto chosen = choose(found, id);
  if (chosen == found.rend()) {
    TRIBUTARY_TRY(list_archived_topics(session, source.cluster));
    return fail(
        Errc::kNotFound,
        fmt::format(
            "cluster {} has archived no topic {}{}; 'archive list' shows its topics, and 'archive list "
            "--clusters' the clusters that you can name with --cluster",
            source.cluster, name, id.empty() ? "" : " with this id"));
  }
  ArchivedTopic topic{name,
                      chosen->value("topic_id", ""),
                      chosen->value("partitions", 0),
                      chosen->value("stored_until_ms", TimestampMs{0}),
                      chosen->value("deleted_ms", TimestampMs{0}),
                      source.names_namesakes && chosen != found.rbegin(),
                      chosen->value("has_manifest", true)};
  topic.record = text_in(*chosen, "record");
  topic.layout = text_in(*chosen, "layout");
  if (source.names_namesakes) note_others(session, name, found, topic.id);
  if (const std::string_view origin = text_in(*chosen, "unfinished_copy_of"); !origin.empty())
    session.report.failure(
        name, fmt::format("the archive has only an unfinished restore of it, which may lack records. Restore "
                          "its source instead, which is {} as CLUSTER/TOPIC/TOPIC-ID",
                          origin));
  note_lost_settings(session, topic, chosen->value("damage", ""));
  const Json configs = chosen->value("configs", Json::object());
  for (const auto& [setting, value] : configs.items())
    topic.configs.emplace(setting, value.get<std::string>());
  TRIBUTARY_TRY(inspect_span(session, source, topic));
  return topic;
}

Result<Names> list_archived_topics(Session& session, const std::string& cluster) {
  TRIBUTARY_ASSIGN(Names topics, read_archived_names(session, cluster + "/"));
  if (!topics.empty()) return topics;
  TRIBUTARY_ASSIGN(Names clusters, read_archived_names(session, ""));
  const bool is_known = std::erase(clusters, cluster) > 0;
  return fail(Errc::kNotFound,
              fmt::format("the archive has no topics of cluster {}{}", cluster,
                          is_known && clusters.empty() ? "" : "; " + offer_clusters(clusters)));
}

Status check_archiving_cluster(Session& session, const std::string& cluster) {
  if (cluster.find('/') == std::string::npos) {
    TRIBUTARY_ASSIGN(const Names topics, read_archived_names(session, cluster + "/"));
    if (!topics.empty()) return {};
  }
  TRIBUTARY_ASSIGN(const Names clusters, read_archived_names(session, ""));
  if (std::ranges::find(clusters, cluster) != clusters.end()) return {};
  return fail(Errc::kNotFound,
              fmt::format("the archive has nothing of cluster {}; {}", cluster, offer_clusters(clusters)));
}

}  // namespace tributary::ops
