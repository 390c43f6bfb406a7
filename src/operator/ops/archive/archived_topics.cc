#include "archive/archived_topics.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "tributary/base/time_text.h"
#include "tributary/link/mirror_topic.h"
#include "tributary/ops/archives.h"

namespace tributary::ops {
namespace {

using Names = std::vector<std::string>;

std::string offer_clusters(const Names& clusters) {
  if (clusters.empty())
    return "it contains no clusters. If 'archive status' shows records waiting to be uploaded, try again "
           "after the upload; otherwise check the bucket and the prefix in the broker configuration";
  return fmt::format("use --cluster=ID with one of the clusters in the archive: {}",
                     fmt::join(clusters, ", "));
}

// `found` has the topics of this name, the oldest first.
void note_others(Session& session, const std::string& topic, const std::vector<StoredTopic>& found,
                 const std::string& chosen) {
  const char* age = "an older";
  for (const StoredTopic& one : found) {
    if (one.id == chosen) {
      age = "a newer";
      continue;
    }
    const TimestampMs until = one.stored_until;
    std::string records = until > 0 ? ", with records until " + to_rfc3339(until) : "";
    if (until == 0) records = ", without archived records";
    if (!one.unfinished_copy_of.empty()) records = ", an unfinished restore";
    session.report.warn(
        fmt::format("{}: the archive also has {} topic with this name{}; --topic-id {} selects it", topic,
                    age, records, one.id));
  }
}

void note_lost_settings(Session& session, const ArchivedTopic& topic, const std::string& damage) {
  if (!damage.empty())
    session.report.warn(
        fmt::format("{}: {}{}", topic.name, damage,
                    topic.has_settings ? "; the topic gets older settings, so check them" : ""));
  if (!topic.has_settings)
    session.report.warn(fmt::format(
        "{}: the archive has no settings for this topic. The topic gets the defaults, except that its "
        "records do not expire; set retention.ms and cleanup.policy to their original values",
        topic.name));
}

void add_finding(const reports::SpanFinding& found, ArchivedTopic& topic) {
  if (found.gap) topic.gaps[found.partition].insert({found.gap->from, found.gap->until});
  if (found.compacted) topic.compacted[found.partition] = *found.compacted;
  if (found.diverged) topic.diverged[found.partition] = *found.diverged;
  if (found.open_end) topic.open_ends.push_back(found.partition);
  if (!found.damage.empty()) topic.damage.push_back(found.damage);
  if (!found.offsets) return;
  topic.ends.push_back(found.offsets->until);
  topic.trimmed += found.trimmed;
  topic.trimmed_until.push_back(found.trimmed_until);
  topic.end_times.push_back(found.latest);
  topic.offsets += found.offsets->until - found.offsets->from;
}

// Each answer covers as many partitions as the broker can list in a few seconds.
Status inspect_span(Session& session, const ArchiveSource& source, ArchivedTopic& topic) {
  while (std::ssize(topic.ends) < topic.partitions) {
    const size_t first = topic.ends.size();
    TRIBUTARY_ASSIGN(
        const auto items,
        read_archive_contents<reports::SpanFinding>(
            session, fmt::format("{}/{}/{}/{}/{}/{}/{}{}", source.cluster, topic.name, topic.id, first,
                                 topic.partitions, source.lost_ms > 0 ? reports::kFromLogStart : source.from,
                                 source.until, source.includes_deleted ? "/deleted" : "")));
    for (const auto& item : items) add_finding(item, topic);
    if (topic.ends.size() == first)
      return fail(Errc::kCorruption, fmt::format("the broker has not reported what the archive has of {}-{}",
                                                 topic.name, first));
  }
  return {};
}

}  // namespace

// A client may have created a deleted topic again, just by asking for it, and a restore may have been given
// up. So the newest topic counts that has records and is no such copy, if there is one.
const StoredTopic& choose_archived(const std::vector<StoredTopic>& found) {
  return *std::ranges::max_element(found.rbegin(), found.rend(), {}, [](const StoredTopic& topic) {
    return std::pair(topic.stored_until != 0, topic.unfinished_copy_of.empty());
  });
}

// `found` has the topics of one name, the oldest first. Those before a deleted one were gone by then, too.
std::optional<std::string> last_living(const std::vector<StoredTopic>& found, TimestampMs until) {
  std::vector<StoredTopic> living;
  for (const StoredTopic& one : found) {
    if (one.deleted == 0 || one.deleted >= until) {
      living.push_back(one);
    } else if (one.unfinished_copy_of.empty()) {
      living.clear();
    }
  }
  if (living.empty()) return std::nullopt;
  // A restored topic takes the place of its source, also if retention has left it no record to archive.
  const auto record = link::parse_mirror_topic(living.back().record);
  const bool is_restored = record && (record->link == link::kArchiveLink || record->is_restored) &&
                           living.back().unfinished_copy_of.empty();
  return is_restored ? living.back().id : choose_archived(living).id;
}

// A deletion may have no mark yet.
const StoredTopic* find_displaced(const std::vector<StoredTopic>& found, const std::string& present,
                                  TimestampMs now) {
  constexpr TimestampMs kWeek = 7LL * 24 * 3600 * 1000;
  const auto last = std::ranges::find_if(found.rbegin(), found.rend(), [&](const StoredTopic& one) {
    return one.id != present && one.stored_until != 0 && one.unfinished_copy_of.empty();
  });
  return last != found.rend() && (last->deleted == 0 || now - last->deleted < kWeek) ? &*last : nullptr;
}

Result<ArchivedTopic> find_archived_topic(Session& session, const ArchiveSource& source,
                                          const std::string& name, const std::string& id) {
  TRIBUTARY_ASSIGN(const auto found,
                   read_archive_contents<StoredTopic>(session, fmt::format("{}/{}", source.cluster, name)));
  const auto chosen =
      std::ranges::find(found.rbegin(), found.rend(),
                        id.empty() && !found.empty() ? choose_archived(found).id : id, &StoredTopic::id);
  if (chosen == found.rend()) {
    TRIBUTARY_TRY(list_archived_topics(session, source.cluster));
    return fail(Errc::kNotFound,
                fmt::format("cluster {} has archived no topic {}{}; 'archive list' shows its topics, and "
                            "'archive list --clusters' the clusters that you can select with --cluster",
                            source.cluster, name, id.empty() ? "" : " with this ID"));
  }
  ArchivedTopic topic{name,
                      chosen->id,
                      chosen->partitions,
                      std::max<TimestampMs>(chosen->stored_until, 0),
                      chosen->deleted,
                      source.names_namesakes && chosen != found.rbegin(),
                      chosen->has_manifest,
                      chosen->configs,
                      chosen->record,
                      chosen->layout,
                      chosen->replicas};
  if (source.names_namesakes) note_others(session, name, found, topic.id);
  if (!chosen->unfinished_copy_of.empty())
    session.report.failure(
        name, fmt::format("the archive has only an unfinished restore of this topic, which may lack records. "
                          "Restore its source instead: {} (CLUSTER/TOPIC/TOPIC-ID)",
                          chosen->unfinished_copy_of));
  note_lost_settings(session, topic, chosen->damage);
  TRIBUTARY_TRY(inspect_span(session, source, topic));
  return topic;
}

Result<Names> list_archived_topics(Session& session, const std::string& cluster) {
  TRIBUTARY_ASSIGN(Names topics, read_archive_contents<std::string>(session, cluster + "/"));
  if (!topics.empty()) return topics;
  TRIBUTARY_ASSIGN(Names clusters, read_archive_contents<std::string>(session, ""));
  const bool is_known = std::erase(clusters, cluster) > 0;
  return fail(Errc::kNotFound,
              fmt::format("the archive has no topics of cluster {}{}", cluster,
                          is_known && clusters.empty() ? "" : "; " + offer_clusters(clusters)));
}

Status check_archiving_cluster(Session& session, const std::string& cluster) {
  if (cluster.find('/') == std::string::npos) {
    TRIBUTARY_ASSIGN(const Names topics, read_archive_contents<std::string>(session, cluster + "/"));
    if (!topics.empty()) return {};
  }
  TRIBUTARY_ASSIGN(const Names clusters, read_archive_contents<std::string>(session, ""));
  if (std::ranges::find(clusters, cluster) != clusters.end()) return {};
  return fail(Errc::kNotFound,
              fmt::format("the archive has no data of cluster {}; {}", cluster, offer_clusters(clusters)));
}

}  // namespace tributary::ops
