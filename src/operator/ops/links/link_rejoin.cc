#include "links/link_rejoin.h"

#include <fmt/format.h>

#include "tributary/link/mirror_topic.h"
#include "tributary/ops/links.h"
#include "tributary/ops/wait_notes.h"

namespace tributary::ops {
namespace {

// Returns the offsets up to which the partitions have the source's records; null if some are not known yet.
std::optional<std::vector<Offset>> forks_in(const LinkStatus& link, const std::string& topic) {
  std::vector<Offset> forks;
  for (const LinkPartition& one : link.partitions) {
    if (one.topic != topic) continue;
    const bool is_sound = !one.fork && (one.state == "mirroring" || one.state == "failed");
    if (one.partition != std::ssize(forks) || (!is_sound && one.fork.value_or(-1) < 0)) return std::nullopt;
    forks.push_back(one.fork.value_or(link::kAllOffsets));
  }
  return forks.empty() ? std::nullopt : std::optional(forks);
}

Result<bool> rejoin(Session& session, const LinkTopicsOptions& options, const std::string& topic,
                    const std::vector<Offset>& forks) {
  TRIBUTARY_ASSIGN(const std::string text,
                   read_config(session.cluster(), {ConfigResource::Type::kBroker, ""}, mirror_key(topic)));
  TRIBUTARY_ASSIGN(link::MirrorTopic record, link::parse_mirror_topic(text));
  record.state = link::MirrorTopicState::kRejoining;
  record.ends = forks;
  const std::string next = to_json(record);
  if (link::parse_mirror_topic(next) != record)
    return fail(Errc::kUnsupported, fmt::format("{0} has too many partitions to continue mirroring; stop "
                                                "mirroring it with 'tributary link failover {1} --topic {0}'",
                                                topic, options.name));
  for (size_t i = 0; i < forks.size(); ++i) {
    if (forks[i] != link::kAllOffsets)
      session.report.warn(
          fmt::format("{} partition {} {} the records that its source has lost from offset {} onward. The "
                      "source's new records follow them, at higher offsets than in the source",
                      topic, i, options.dry_run ? "would keep" : "keeps", forks[i]));
  }
  return change_records(session, options.name,
                        changes_of({{mirror_key(topic), next}}, {{mirror_key(topic), text}}),
                        options.dry_run);
}

}  // namespace

// A link that cannot be read has no known forks, and the caller reports why.
Result<std::set<std::string>> find_forked_mirrors(Session& session, const LinkTopicsOptions& options) {
  std::optional<Error> unreached;
  const auto link = find_link(session, options.name, &unreached);
  if (!link && link.error().code == Errc::kCancelled) return tl::unexpected(link.error());
  std::set<std::string> topics;
  for (const LinkPartition& one : link ? link->partitions : std::vector<LinkPartition>{}) {
    if (one.fork && (options.topics.empty() || std::ranges::count(options.topics, one.topic) > 0))
      topics.insert(one.topic);
  }
  return topics;
}

Result<std::vector<MirrorChange>> rejoin_mirrors(Session& session, const LinkTopicsOptions& options,
                                                 std::set<std::string> topics) {
  std::vector<MirrorChange> changes;
  const Deadline end = options.dry_run ? std::chrono::steady_clock::now() : session.cluster().deadline();
  for (WaitNotes notes(session.report); !topics.empty();) {
    TRIBUTARY_ASSIGN(const LinkStatus link, find_link(session, options.name));
    for (const std::string& topic : std::set(topics)) {
      const auto forks = forks_in(link, topic);
      if (forks) topics.erase(topic);
      if (!forks || std::ranges::min(*forks) == link::kAllOffsets) continue;
      TRIBUTARY_ASSIGN(const bool is_changed,
                       until_current([&] { return rejoin(session, options, topic, *forks); }));
      if (is_changed) changes.push_back({topic, "rejoining"});
    }
    if (topics.empty() || !Cluster::pause(end)) break;
    notes.say(fmt::format("the brokers are comparing {} with its source", *topics.begin()));
  }
  for (const std::string& topic : topics) {
    if (options.dry_run) {
      session.report.note(
          fmt::format("{} would be compared with its source, and mirroring would continue after the point "
                      "where they diverge",
                      topic));
    } else {
      session.report.failure(topic,
                             "the brokers have not yet found where the topic diverges from its source; see "
                             "'tributary link describe', and repeat the command");
    }
  }
  return changes;
}

}  // namespace tributary::ops
