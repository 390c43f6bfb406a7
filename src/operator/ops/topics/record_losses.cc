#include "topics/record_losses.h"

#include <cmath>
#include <set>

#include "cluster/replica_logs.h"
#include "common/wording.h"
#include "tributary/base/text.h"
#include "tributary/config/units.h"
#include "tributary/ops/groups.h"
#include "tributary/ops/spans.h"

namespace tributary::ops {
namespace losses {
namespace {

constexpr std::chrono::seconds kLossesTimeout{10};

// For questions whose failure is no failure of the command.
Session side_session(Session& session) {
  Session side;
  side.open(session.cluster().until(std::chrono::steady_clock::now() + kLossesTimeout).options());
  return side;
}

// ---- groups

struct Unread {
  int64_t doomed = 0, at_risk = 0;
};

// Returns the records by topic. A group reads the topics that it has offsets for, or that its members name.
Result<std::map<std::string, Unread>> unread_by(Cluster& cluster, const ListedGroup& group,
                                                const DoomedRecords& doomed) {
  TRIBUTARY_ASSIGN(const CommittedOffsets committed,
                   committed_offsets(cluster, group.name, offset_kind_of(group.type)));
  std::set<std::string> topics;
  for (const auto& [id, offset] : committed) topics.insert(id.first);
  if (group.state != "Empty") {
    TRIBUTARY_ASSIGN(const GroupInfo info, describe_group(cluster, group.name));
    for (const GroupMember& member : info.members) topics.insert(member.topics.begin(), member.topics.end());
  }
  std::map<std::string, Unread> unread;
  for (const auto& [id, offsets] : doomed) {
    const auto found = committed.find(id);
    const Offset next =
        found == committed.end() ? offsets.start : std::max(offsets.start, found->second.offset);
    if (!topics.contains(id.first) || next >= offsets.latest_end) continue;
    unread[id.first].doomed += std::max<Offset>(0, offsets.end - next);
    unread[id.first].at_risk += offsets.latest_end - next;
  }
  return unread;
}

std::string unread_text(const std::string& group, const std::string& topic, const Unread& records) {
  if (records.doomed == 0)
    return fmt::format(
        "group {} has {} unread in topic {}, and may lose some if old records are smaller than new ones",
        group, number_of(records.at_risk, "record"), topic);
  return fmt::format("group {} has not read {} of these records in topic {}, and would never receive them",
                     group, records.doomed, topic);
}

// ---- retention

// The limit that counts, or the largest number.
int64_t in_force(const Retention& retention, int64_t limit) {
  return retention.deletes && limit >= 0 ? limit : INT64_MAX;
}
bool is_shorter(const RetentionChange& change) {
  return in_force(change.after, change.after.ms) < in_force(change.before, change.before.ms);
}
bool is_smaller(const RetentionChange& change) {
  return in_force(change.after, change.after.bytes) < in_force(change.before, change.before.bytes);
}

using Sizes = std::map<PartitionId, int64_t>;

// Of the leaders' logs. Those of a leader that does not tell are missing.
Sizes sizes_of(Cluster& cluster, const Metadata& topics) {
  std::map<int32_t, std::vector<PartitionId>> by_leader;
  for (const TopicInfo& topic : topics.topics) {
    for (const PartitionInfo& partition : topic.partitions) {
      if (partition.leader >= 0) by_leader[partition.leader].emplace_back(topic.name, partition.index);
    }
  }
  Sizes sizes;
  for (const auto& [leader, partitions] : by_leader) {
    for (const ReplicaLog& log :
         ask_replica_logs(cluster, leader, partitions).value_or(std::vector<ReplicaLog>()))
      if (!log.is_copy) sizes[log.partition] = log.bytes;
  }
  return sizes;
}

struct Loss {
  int64_t held = 0, records = 0;
  std::optional<int64_t> bytes = 0;  // null: unknown
  int64_t uncounted = 0;             // partitions
};

// Records are taken to be of one size. `size` lacks those that only the archive has.
void add_loss(const RetentionChange& change, const PartitionId& id, const PartitionSpan& span,
              std::optional<int64_t> size, Loss& loss, DoomedRecords& doomed) {
  const int64_t held = std::max<int64_t>(0, span.end - span.start);
  const auto share = [](int64_t of, int64_t part, int64_t whole) {
    return part <= 0 ? 0
                     : std::llround(static_cast<double>(of) * static_cast<double>(part) /
                                    static_cast<double>(whole));
  };
  int64_t records = is_shorter(change)
                        ? std::clamp<int64_t>(span.at_timestamp.value_or(span.end) - span.start, 0, held)
                        : 0;
  if (is_smaller(change) && size)
    records = std::max<int64_t>(records, share(held, *size - change.after.bytes, *size));
  if (is_smaller(change) && !size && records < held) ++loss.uncounted;
  loss.held += held;
  loss.records += records;
  if (records == 0) return;
  loss.bytes = loss.bytes && size ? std::optional(*loss.bytes + share(*size, records, held)) : std::nullopt;
  doomed[id] = {span.start, span.start + records, is_smaller(change) ? span.end : span.start + records};
}

std::string loss_text(const std::string& topic, const RetentionChange& change, const Loss& loss) {
  std::vector<std::string> limits;
  if (is_shorter(change))
    limits.push_back("older than " + config::with_unit(change.after.ms, config::Unit::kMilliseconds));
  if (is_smaller(change))
    limits.push_back(
        fmt::format("beyond {} in a partition", config::with_unit(change.after.bytes, config::Unit::kBytes)));
  std::string text = fmt::format("topic {}: records {} would be deleted", topic, fmt::join(limits, " or "));
  if (loss.records > 0) {
    text += fmt::format(
        "; this currently affects {} {} of {}, {}", is_smaller(change) ? "about" : "up to", loss.records,
        number_of(loss.held, "record"),
        loss.bytes ? "about " + config::with_unit(*loss.bytes, config::Unit::kBytes) : "of unknown size");
    if (is_smaller(change)) text += ", if records are of equal size";
  } else if (loss.uncounted == 0) {
    text += "; the topic currently has no such records";
  }
  if (loss.uncounted > 0)
    text += fmt::format("; for {1}, it is unknown how many {0} would be deleted",
                        loss.records > 0 ? "more" : "records", number_of(loss.uncounted, "partition"));
  return text;
}

// ListOffsets looks up one time, so the topics are asked by their new retention.
Spans spans_by_age(Session& session, const Metadata& topics,
                   const std::map<std::string, RetentionChange>& changes) {
  std::map<int64_t, Metadata> by_age;
  for (const TopicInfo& topic : topics.topics) {
    const RetentionChange& change = changes.at(topic.name);
    by_age[is_shorter(change) ? change.after.ms : -1].topics.push_back(topic);
  }
  Spans spans;
  for (const auto& [age, its_topics] : by_age) {
    const OffsetBound bound =
        age < 0 ? OffsetBound{}
                : OffsetBound{OffsetBound::Kind::kTimestamp, std::max<int64_t>(0, session.now() - age)};
    spans.merge(list_spans(session.cluster(), its_topics, bound).value_or(Spans()));
  }
  return spans;
}

Loss loss_of(const TopicInfo& topic, const RetentionChange& change, const Spans& spans, const Sizes& sizes,
             DoomedRecords& doomed) {
  Loss loss;
  for (const PartitionInfo& partition : topic.partitions) {
    const PartitionId id{topic.name, partition.index};
    const auto span = spans.find(id);
    const auto size = sizes.find(id);
    if (span == spans.end() || span->second.error != wire::ErrorCode::kNone) {
      ++loss.uncounted;
      continue;
    }
    const bool has_size = size != sizes.end() && !span->second.has_old_records;
    add_loss(change, id, span->second.span, has_size ? std::optional(size->second) : std::nullopt, loss,
             doomed);
  }
  return loss;
}

}  // namespace
}  // namespace losses

bool RetentionChange::keeps_less() const {
  return losses::is_shorter(*this) || losses::is_smaller(*this) || (after.compacts && !before.compacts);
}

void note_unread_records(Session& session, const DoomedRecords& doomed) {
  if (std::ranges::none_of(doomed, [](const auto& one) { return one.second.start < one.second.end; })) return;
  Session side = losses::side_session(session);
  const auto groups = list_groups(side, {});
  bool is_complete = groups && !side.report.failed();
  std::vector<std::string> lines;
  for (const ListedGroup& group : groups.value_or(std::vector<ListedGroup>())) {
    const auto unread = losses::unread_by(side.cluster(), group, doomed);
    is_complete = is_complete && unread;
    if (!unread && ends_the_run(unread.error())) break;
    for (const auto& [topic, records] : unread.value_or(std::map<std::string, losses::Unread>()))
      lines.push_back(losses::unread_text(printable(group.name), topic, records));
  }
  add_warnings(session.report, lines);
  if (!is_complete)
    session.report.warn_last(
        "not all groups could be queried, so other groups may not have read these records either");
}

void note_retention_losses(Session& session, Metadata topics,
                           const std::map<std::string, RetentionChange>& changes) {
  using namespace losses;
  std::vector<std::string> compacted;
  for (const auto& [topic, change] : changes) {
    if (change.after.compacts && !change.before.compacts)
      compacted.push_back(
          fmt::format("topic {}: compaction would delete every record that has a later record with the same "
                      "key; their number is unknown",
                      topic));
  }
  add_warnings(session.report, compacted);
  if (!compacted.empty()) session.report.expect_loss();
  const auto note_mirrors = [&] {
    session.report.footnote(
        "mirrors in other clusters would follow this change and delete the same records, unless they have "
        "their own retention settings");
  };
  std::erase_if(topics.topics, [&](const TopicInfo& topic) {
    const auto change = changes.find(topic.name);
    return change == changes.end() || (!is_shorter(change->second) && !is_smaller(change->second));
  });
  if (topics.topics.empty()) return compacted.empty() ? void() : note_mirrors();
  Session side = side_session(session);
  const Spans spans = spans_by_age(side, topics, changes);
  const Sizes sizes = sizes_of(side.cluster(), topics);
  DoomedRecords doomed;
  std::multimap<std::pair<int64_t, int64_t>, std::string, std::greater<>> worst_first;
  int64_t records = 0, uncounted = 0;
  for (const TopicInfo& topic : topics.topics) {
    const Loss loss = loss_of(topic, changes.at(topic.name), spans, sizes, doomed);
    worst_first.emplace(std::pair(loss.records, loss.uncounted),
                        loss_text(topic.name, changes.at(topic.name), loss));
    records += loss.records;
    uncounted += loss.uncounted;
  }
  if (records + uncounted > 0) session.report.expect_loss();
  std::vector<std::string> lines;
  if (worst_first.size() > 1)
    lines.push_back(fmt::format("{} topics would retain less data; about {} would be deleted now{}",
                                worst_first.size(), number_of(records, "record"),
                                uncounted > 0 ? ", and an unknown number more" : ""));
  for (const auto& [loss, text] : worst_first) lines.push_back(text);
  add_warnings(session.report, lines);
  note_unread_records(session, doomed);
  note_mirrors();
}

}  // namespace tributary::ops
