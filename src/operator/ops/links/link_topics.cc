#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "links/diverged_subjects.h"
#include "links/link_effects.h"
#include "links/link_rejoin.h"
#include "topics/declared_facts.h"
#include "transactions/transactions.h"
#include "tributary/ops/archives.h"
#include "tributary/ops/configs.h"
#include "tributary/ops/link_verbs.h"
#include "tributary/ops/links.h"

namespace tributary::ops {
namespace {

using State = link::MirrorTopicState;

// A change of a mirror's state from one of `from` to `to`.
struct Move {
  std::initializer_list<State> from;
  State to;
  std::string_view effect;  // what the mirrors would do
};
constexpr Move kPromote{{State::kMirror, State::kPaused},
                        State::kPromoting,
                        "copy what the source has now, and then become permanently writable"};
constexpr Move kTakeOver{{State::kMirror, State::kPaused, State::kReturning},
                         State::kMirror,
                         "become writable when the source has handed its topics over"};
constexpr Move kFailover{
    {State::kMirror, State::kPaused, State::kPromoting, State::kReturning, State::kRejoining},
    State::kDetaching,
    "become permanently writable, without the records that have not been copied yet"};
constexpr Move kPause{{State::kMirror}, State::kPaused, "copy nothing until they are resumed"};
constexpr Move kResume{{State::kPaused, State::kPromoting}, State::kMirror, "continue where they stopped"};

std::string names_of(std::initializer_list<State> states) {
  std::vector<std::string_view> names;
  for (const State state : states) names.push_back(name_of(state));
  return fmt::format("{}", fmt::join(names, " or "));
}

bool awaits_handover(const link::MirrorTopic& mirror) {
  return mirror.handover.step == link::HandoverStep::kCatchingUp ||
         mirror.handover.step == link::HandoverStep::kReady;
}

std::string why_not_moved(const std::string& topic, const link::MirrorTopic& mirror, const Move& move) {
  if (mirror.state == State::kMirror)
    return fmt::format(
        "{} is an active mirror that is not paused, so there is nothing to resume; 'tributary link describe' "
        "shows its partitions",
        topic);
  return fmt::format("{} is in state {}, but this command needs state {}", topic, name_of(mirror.state),
                     names_of(move.from));
}

// The topics of a link that a command names, and the changes to their settings.
struct LinkTopics {
  control::ConfigMap defaults;
  std::map<std::string, link::MirrorTopic> mirrors = {};
  std::map<std::string, link::FailbackOrder> orders = {};
  link::SettingsStep step = {};
  LinkChanges done = {};

  void store(const std::string& topic, const link::MirrorTopic& record, std::string_view state) {
    step.emplace_back(mirror_key(topic), to_json(record));
    done.mirrors.push_back({topic, std::string(state)});
  }
};

Result<LinkTopics> read_topics(Session& session, const LinkTopicsOptions& options) {
  std::vector<std::string> topics = options.topics;
  if (topics.empty()) {
    TRIBUTARY_ASSIGN(const Metadata metadata, session.cluster().whole_metadata());
    for (const TopicInfo& topic : metadata.topics) topics.push_back(topic.name);
  }
  LinkTopics found;
  TRIBUTARY_ASSIGN(found.defaults, read_broker_defaults(session));
  const auto mirrors = link::MirrorTopics::read(&found.defaults, {});
  const link::FailbacksPtr failbacks = link::Failbacks::read(&found.defaults);
  for (const std::string& topic : topics) {
    const link::MirrorTopic* record = mirrors->find(topic);
    const link::FailbackOrder* order = failbacks->order_of(topic);
    if (record != nullptr && record->link == options.name) found.mirrors.emplace(topic, *record);
    if (order != nullptr && order->link == options.name && (order->is_running() || order->blocks_writes()))
      found.orders.emplace(topic, *order);
    if (!options.topics.empty() && !found.mirrors.contains(topic) && !found.orders.contains(topic))
      return fail(Errc::kNotFound, fmt::format("{} is not a mirror of link {}", topic, options.name));
  }
  return found;
}

// Returns false if the move does not apply to the mirror.
bool move_mirror(link::MirrorTopic& mirror, const Move& move, const LinkTopicsOptions& options,
                 TimestampMs now) {
  const bool cancels = awaits_handover(mirror) && (&move == &kPause || &move == &kResume);
  const bool only_marks = options.replaces && has_left_its_source(mirror.state);
  if (only_marks) return mirror.replaces = true;
  if (std::ranges::count(move.from, mirror.state) == 0 && !(cancels && mirror.state == State::kMirror))
    return false;
  if (cancels) mirror.handover.step = link::HandoverStep::kCancelled;
  if (&move == &kTakeOver && !awaits_handover(mirror))
    mirror.handover = {std::max(now, mirror.handover.id + 1), link::HandoverStep::kCatchingUp};
  mirror.replaces = options.replaces || (&move == &kFailover && mirror.replaces);
  if (&move != &kTakeOver || mirror.state != State::kReturning) mirror.state = move.to;
  return true;
}

// A failover ends the orders of its topics. Where the source has taken over, or may have, the topic needs a
// later generation than that of the source, or it would be blocked again.
void end_orders(Session& session, const LinkTopicsOptions& options, LinkTopics& topics) {
  if (topics.orders.empty()) return;
  std::optional<Error> unreached;
  const auto offers = find_link(session, options.name, &unreached).value_or(LinkStatus{}).returns;
  for (const auto& [topic, order] : topics.orders) {
    link::set_long_value(topics.step, &topics.defaults, link::failback_key(topic), std::nullopt);
    const auto own = topics.mirrors.find(topic);
    if (own != topics.mirrors.end() && !has_left_its_source(own->second.state)) continue;
    const auto offer = std::ranges::find(offers, topic, &LinkReturn::topic);
    auto record = link::parse_mirror_topic(offer == offers.end() ? "" : offer->record.text);
    if (record && !order.replaced_by.empty()) {
      record->replaces = options.replaces;
      // Detaching would abort the open transactions, but they are those of this cluster's own clients.
      record->state = State::kPromoted;
      record->promoted_at = session.now();
      topics.store(topic, *record, name_of(record->state));
    } else if (own != topics.mirrors.end()) {
      own->second.generation += order.is_handover && order.is_closed() ? 2 : 0;
      own->second.replaces |= options.replaces;
      topics.store(topic, own->second, name_of(own->second.state));
    } else {
      topics.done.mirrors.push_back({topic, "writable"});
    }
    topics.mirrors.erase(topic);
  }
}

// Whoever runs this in the wrong cluster would turn the next failback against the records of the outage.
Status check_not_replaced(const LinkTopicsOptions& options, const LinkTopics& topics) {
  for (const auto& [topic, order] : topics.orders) {
    if (order.replaced_by.empty() || options.replaces) continue;
    return fail(
        Errc::kDenied,
        fmt::format(
            "{0} has failed over to {1} in the source of link {2}, which has the newer records. 'tributary "
            "platform failback' or 'tributary link failback {2}' returns it with them. To continue here "
            "without "
            "them, add --replace",
            topic, order.replaced_by, options.name));
  }
  return {};
}

// Mirrors that were paused one by one continue with their link.
Status resume_topics(Session& session, const LinkTopicsOptions& options) {
  TRIBUTARY_ASSIGN(LinkTopics all, read_topics(session, options));
  std::vector<std::string> topics;
  for (auto& [topic, mirror] : all.mirrors) {
    if (mirror.state != State::kPaused) continue;
    topics.push_back(topic);
    mirror.state = State::kMirror;
    all.store(topic, mirror, name_of(mirror.state));
  }
  if (topics.empty()) return {};
  TRIBUTARY_TRY(change_records(session, options.name, changes_of(all.step, all.defaults), options.dry_run));
  session.report.warn_last(fmt::format("these topics were paused individually, and {} too: {}",
                                       options.dry_run ? "would be resumed" : "are resumed",
                                       fmt::join(topics, " ")));
  return {};
}

// A failover must not wait for this, so it asks only briefly.
std::string describe_open_transactions(Session& session, const LinkChanges& leaving) {
  std::vector<std::string> names;
  names.reserve(leaving.mirrors.size());
  for (const auto& mirror : leaving.mirrors)
    if (mirror.state != "writable" && mirror.state != name_of(State::kPromoted))
      names.push_back(mirror.topic);
  Cluster cluster = session.cluster().until(std::chrono::steady_clock::now() + std::chrono::seconds(2));
  const auto open = cluster.metadata(names).and_then(
      [&](const Metadata& topics) { return find_known_open_transactions(cluster, topics); });
  if (!open || open->empty()) return {};
  const OpenTransaction& first = *open->begin();
  std::set<int64_t> producers;
  for (const OpenTransaction& one : *open) producers.insert(one.producer_id);
  return fmt::format(
      "{} transaction(s) are open, the first in {}-{} at offset {}; those that are open at the end of the "
      "copy are aborted in this cluster, even if they commit at the source",
      producers.size(), first.partition.first, first.partition.second, first.first_offset);
}

// A source that does not answer may have more than it has last told.
std::string describe_uncopied_records(Session& session, const std::string& name, const LinkChanges& leaving) {
  std::optional<Error> unreached;
  const auto link = find_link(session, name, &unreached);
  std::set<std::string> unheard;
  for (const auto& mirror : leaving.mirrors) unheard.insert(mirror.topic);
  const std::set<std::string> topics = unheard;
  bool is_known = link && !unreached;
  int64_t records = 0;
  for (const LinkPartition& partition : link ? link->partitions : std::vector<LinkPartition>()) {
    if (!topics.contains(partition.topic)) continue;
    unheard.erase(partition.topic);
    is_known = is_known && partition.lag;
    records += partition.lag.value_or(0);
  }
  if (!is_known || !unheard.empty()) return "the number of records that have not been copied yet is unknown";
  return fmt::format(
      "records that had not been copied when the source last responded: {}; the source may have received "
      "more since then",
      records);
}

Result<std::optional<LinkChanges>> change_once(Session& session, const LinkTopicsOptions& options,
                                               const Move& move) {
  TRIBUTARY_ASSIGN(LinkTopics topics, read_topics(session, options));
  if (&move == &kFailover) {
    TRIBUTARY_TRY(check_not_replaced(options, topics));
    end_orders(session, options, topics);
  }
  for (auto& [topic, mirror] : topics.mirrors) {
    if (move_mirror(mirror, move, options, session.now())) {
      topics.store(topic, mirror, &move == &kTakeOver ? "awaiting" : name_of(mirror.state));
    } else if (!options.topics.empty()) {
      return fail(Errc::kInvalidArgument, why_not_moved(topic, mirror, move));
    }
  }
  if (topics.step.empty() && topics.mirrors.empty() && !topics.defaults.contains(link_key(options.name))) {
    std::optional<Error> unreached;
    TRIBUTARY_TRY(find_link(session, options.name, &unreached));
  }
  if (topics.step.empty())
    return fail(Errc::kNotFound,
                fmt::format("link {} has no topic in state {}", options.name, names_of(move.from)));
  std::set<std::string> chosen;
  for (const MirrorChange& mirror : topics.done.mirrors) chosen.insert(mirror.topic);
  TRIBUTARY_TRY(session.preview.require("the set of mirrors of link " + options.name, chosen));
  const std::string open =
      &move == &kPromote || &move == &kFailover ? describe_open_transactions(session, topics.done) : "";
  TRIBUTARY_ASSIGN(
      const bool changed,
      change_records(session, options.name, changes_of(topics.step, topics.defaults), options.dry_run));
  if (!changed) return std::nullopt;
  if (!open.empty()) session.report.warn(open);
  return std::move(topics.done);
}

Result<std::optional<LinkChanges>> change(Session& session, const LinkTopicsOptions& options,
                                          const Move& move) {
  TRIBUTARY_ASSIGN(auto done, until_current([&] { return change_once(session, options, move); }));
  if (!done || !options.dry_run) return done;
  session.report.footnote(fmt::format("{} mirror(s) would {}", done->mirrors.size(), move.effect));
  if (&move != &kFailover) return done;
  session.report.warn_last(describe_uncopied_records(session, options.name, *done));
  session.report.footnote(
      "consumer groups continue from the offsets that were last copied, so they may process some records "
      "again");
  return done;
}

Result<std::optional<LinkChanges>> change_whole_link(Session& session, const LinkTopicsOptions& options,
                                                     bool paused) {
  TRIBUTARY_ASSIGN(LinkChanges changes, set_link_paused(session, {options.name, options.dry_run}, paused));
  return changes;
}

// A mirror that has failed needs no other state.
Result<std::optional<LinkChanges>> resume(Session& session, LinkTopicsOptions options,
                                          const std::set<std::string>& forked) {
  if (options.topics.empty()) {
    TRIBUTARY_TRY(until_current([&] { return resume_topics(session, options); }));
    return change_whole_link(session, options, false);
  }
  TRIBUTARY_ASSIGN(const LinkTopics named, read_topics(session, options));
  for (const auto& [topic, mirror] : named.mirrors)
    if (mirror.state == State::kMirror && forked.contains(topic)) std::erase(options.topics, topic);
  return options.topics.empty() ? LinkChanges{} : change(session, options, kResume);
}

SourceTopics sources_of(const LinkStatus& link, const LinkChanges& changes) {
  std::set<std::string_view> topics;
  for (const MirrorChange& mirror : changes.mirrors) topics.insert(mirror.topic);
  SourceTopics sources;
  for (const LinkPartition& one : link.partitions)
    if (topics.contains(one.topic)) sources[one.topic] = one.source_topic;
  return sources;
}

}  // namespace

Result<std::optional<LinkChanges>> link_promote(Session& session, const LinkTopicsOptions& options) {
  TRIBUTARY_ASSIGN(const LinkStatus link, find_link(session, options.name));
  if (link.state == "deleted")
    return fail(
        Errc::kNotFound,
        fmt::format("link {} is deleted, so its mirrors cannot catch up; 'link failover' makes them writable",
                    link.name));
  if (link.state != "running" && link.state != "degraded")
    session.report.warn(fmt::format("link {} is {}; promotion waits for the source, 'link failover' does not",
                                    link.name, link.state));
  if (link.state == "running" && !link.reason.empty())
    session.report.warn(fmt::format("link {}: {}", link.name, link.reason));
  TRIBUTARY_ASSIGN(auto done, change(session, options, options.handover ? kTakeOver : kPromote));
  if (!done) return done;
  std::vector<std::string> topics;
  for (const MirrorChange& mirror : done->mirrors) topics.push_back(mirror.topic);
  for (const LinkTopic& stuck : link.topics) {
    if (std::ranges::count(topics, stuck.name) > 0)
      session.report.warn_last(
          fmt::format("the promotion of {} waits until this is resolved: {}. A waiver does not end that "
                      "wait; 'link failover' does",
                      stuck.name, stuck.reason));
  }
  note_uncopied_groups(session, link, topics);
  note_diverged_subjects(session, link, sources_of(link, *done));
  return done;
}

Result<std::optional<LinkChanges>> link_failover(Session& session, const LinkTopicsOptions& options) {
  TRIBUTARY_ASSIGN(auto done, change(session, options, kFailover));
  if (!done) return done;
  std::optional<Error> unreached;
  if (const auto link = find_link(session, options.name, &unreached)) {
    note_diverged_subjects(session, *link, sources_of(*link, *done));
  } else {
    session.report.warn_last("cannot compare the schemas of both clusters: " + link.error().message);
  }
  return done;
}

Result<std::optional<LinkChanges>> link_pause(Session& session, const LinkTopicsOptions& options) {
  return options.topics.empty() ? change_whole_link(session, options, true)
                                : change(session, options, kPause);
}

Result<std::optional<LinkChanges>> link_resume(Session& session, const LinkTopicsOptions& options) {
  TRIBUTARY_ASSIGN(const auto forked, find_forked_mirrors(session, options));
  TRIBUTARY_ASSIGN(auto done, resume(session, options, forked));
  if (!done || session.report.failed()) return done;
  TRIBUTARY_ASSIGN(const auto rejoined, rejoin_mirrors(session, options, forked));
  done->mirrors.insert(done->mirrors.end(), rejoined.begin(), rejoined.end());
  return done;
}

}  // namespace tributary::ops
