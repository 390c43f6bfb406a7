#include "tributary/ops/region_moves.h"

#include <fmt/format.h>

#include "common/wording.h"
#include "topics/declared_facts.h"
#include "tributary/ops/link_verbs.h"
#include "tributary/ops/wait_notes.h"

namespace tributary::ops {
namespace {

using State = link::MirrorTopicState;
using Side = RegionMove::Side;
using Names = std::vector<std::string>;

// The roles of a cluster's topics.
struct Roles {
  std::shared_ptr<const link::MirrorTopics> mirrors;
  link::FailbacksPtr failbacks;

  bool is_in(const std::string& topic, std::initializer_list<State> states) const {
    const link::MirrorTopic* record = mirrors->find(topic);
    return std::ranges::count(states, record != nullptr ? record->state : State::kPromoted) > 0;
  }
  bool is_writable(const std::string& topic) const { return is_in(topic, {State::kPromoted}); }
  bool is_mirror(const std::string& topic) const {
    return is_in(topic, {State::kMirror, State::kPaused, State::kReturning});
  }
};

Result<Roles> read_roles(const Side& side) {
  TRIBUTARY_ASSIGN(const control::ConfigMap defaults, read_broker_defaults(side.session));
  return Roles{link::MirrorTopics::read(&defaults, {}), link::Failbacks::read(&defaults)};
}

Result<Metadata> read_checked_topics(const Side& side) {
  auto metadata = side.session.cluster().whole_metadata();
  if (!metadata)
    return fail(metadata.error().code, fmt::format("{}: {}", side.name, metadata.error().message));
  if (metadata->cluster_id == side.id) return metadata;
  return fail(Errc::kDenied,
              fmt::format("the brokers of {} belong to the cluster {}, but the platform file has {}",
                          side.name, metadata->cluster_id, side.id));
}

// Returns the region's name for the topic with this record, or an empty text. A recovery may have restored
// the copy. A topic that has only been in the region during a failover of its own is no copy.
std::string original_of(const link::MirrorTopic& record, const RegionMove& move) {
  const link::Ancestor* first = record.ancestors.empty() ? nullptr : &record.ancestors.back();
  if (record.link == move.region.name)
    return first && first->cluster_id == move.central.id ? "" : record.topic;
  const bool is_restored = record.link == link::kArchiveLink && record.cluster_id == move.central.id;
  return is_restored && first && first->cluster_id == move.region.id ? first->topic : "";
}

// Returns the region's topics, each with its copy in the central cluster.
Result<std::vector<MovedTopic>> find_copies(const RegionMove& move, const Roles& central) {
  TRIBUTARY_ASSIGN(const Metadata metadata, read_checked_topics(move.central));
  std::vector<MovedTopic> topics;
  central.mirrors->for_each([&](const std::string& name, const link::MirrorTopic& record) {
    const std::string original = original_of(record, move);
    const bool is_aside = record.link == link::kArchiveLink && record.topic != name;
    if (!original.empty() && !is_aside && metadata.find(name) != nullptr)
      topics.push_back({original, name, std::string(name_of(record.state))});
  });
  if (!topics.empty()) return topics;
  return fail(Errc::kNotFound,
              fmt::format("{} has no mirror of a topic of {}; see 'tributary platform status'",
                          move.central.name, move.region.name));
}

Names names_of(const std::vector<MovedTopic>& topics, std::string MovedTopic::* name, const auto& is_meant) {
  Names names;
  for (const MovedTopic& one : topics)
    if (is_meant(one)) names.push_back(one.*name);
  return names;
}

// A link learns within seconds what its source has done.
Status await_counterparts(const Side& side, const std::string& name, const Names& topics, bool needs_offer) {
  const Deadline end = side.session.cluster().deadline();
  for (;;) {
    std::optional<Error> unreached;
    const auto link = find_link(side.session, name, &unreached);
    if (!link && link.error().code == Errc::kNotFound)
      return fail(
          Errc::kNotFound,
          fmt::format("{} has no link from {}; render the platform file, and deploy it", side.name, name));
    TRIBUTARY_TRY(link);
    const auto is_known = [&](const std::string& topic) {
      const auto offer = std::ranges::find(link->returns, topic, &LinkReturn::topic);
      return offer != link->returns.end() && offer->is_writable && !(needs_offer && offer->is_mirrored);
    };
    if (std::ranges::all_of(topics, is_known) || !Cluster::pause(end)) return {};
  }
}

Status give(const RegionMove& move, const Side& giver, const Side& receiver, const Names& topics) {
  if (topics.empty()) return {};
  TRIBUTARY_TRY(await_counterparts(giver, receiver.name, topics, false));
  TRIBUTARY_TRY(
      link_hand_over(giver.session, {.name = receiver.name, .topics = topics, .dry_run = move.dry_run}));
  return {};
}

Status receive(const RegionMove& move, const Side& giver, const Side& receiver, const Names& topics) {
  if (topics.empty()) return {};
  TRIBUTARY_TRY(link_promote(receiver.session, {giver.name, topics, move.dry_run, true}));
  return {};
}

bool has_failed(const RegionMove& move) {
  return move.region.session.report.failed() || move.central.session.report.failed();
}

// Returns why the giver's order has ended without a hand-over.
std::string refusal_of(const Roles& giver, const std::string& topic) {
  const link::FailbackOrder* order = giver.failbacks->order_of(topic);
  if (!giver.is_writable(topic) || (order != nullptr && order->is_running())) return {};
  return order != nullptr && !order->refusal.empty() ? order->refusal : "its hand-over was cancelled";
}

// Waits until the topics are writable in the receiver. In a hand-over, they must also be mirrors in the
// giver.
Status await_move(const Side* giver, const Side& receiver, const std::string& link, Report& report,
                  std::vector<MovedTopic>& topics) {
  constexpr std::chrono::seconds kTimeToAppear{5};  // a broker may not show an order at once
  auto unrefused = std::chrono::steady_clock::now();
  for (WaitNotes notes(report);; Cluster::pause(Deadline::max())) {
    const auto here = read_roles(receiver), there = giver != nullptr ? read_roles(*giver) : here;
    const Error* fault = !here ? &here.error() : !there ? &there.error() : nullptr;
    if (fault != nullptr && fault->code != Errc::kIo) return tl::unexpected(*fault);
    if (fault != nullptr) {
      notes.say("waiting: " + fault->message);
      continue;
    }
    const auto open = std::ranges::find_if(topics, [&](const MovedTopic& one) {
      return !here->is_writable(one.to) || (giver != nullptr && !there->is_in(one.from, {State::kMirror}));
    });
    if (open == topics.end()) break;
    const std::string refusal = giver != nullptr ? refusal_of(*there, open->from) : "";
    if (refusal.empty()) unrefused = std::chrono::steady_clock::now();
    if (std::chrono::steady_clock::now() > unrefused + kTimeToAppear)
      return fail(Errc::kDenied, fmt::format("{} stays in {}: {}", open->from, giver->name, refusal));
    if (!notes.is_due()) continue;
    const link::FailbackOrder* order = giver != nullptr ? there->failbacks->order_of(open->from) : nullptr;
    const bool giver_acts =
        giver != nullptr &&
        (here->is_writable(open->to) || (order != nullptr && order->step == link::FailbackStep::kClosing));
    notes.say(giver_acts ? describe_failbacks(giver->session, receiver.name)
                         : describe_failbacks(receiver.session, link));
  }
  for (MovedTopic& one : topics) one.state = "writable";
  return {};
}

void note_aggregated_topics(const RegionMove& move) {
  std::optional<Error> unreached;
  const auto link = find_link(move.central.session, move.region.name, &unreached);
  const auto definition =
      link ? link::parse_link(link->name, json_text(link->definition)) : tl::unexpected(link.error());
  Names patterns;
  for (const link::FlowDefinition& flow :
       definition ? definition->flows : std::vector<link::FlowDefinition>())
    if (flow.mode == link::FlowMode::kGather)
      patterns.insert(patterns.end(), flow.topics.begin(), flow.topics.end());
  if (patterns.empty() || move.handover) return;
  move.central.session.report.warn_last(fmt::format(
      "the aggregation of {} has no failover: send these producers to another region. The remaining records "
      "are "
      "aggregated when {} returns, and hourly files wait until then or until 'tributary link waive {}'",
      in_words(patterns), move.region.name, move.region.name));
}

Status hand_over_to_central(const RegionMove& move, const Roles& central,
                            const std::vector<MovedTopic>& topics) {
  TRIBUTARY_TRY(read_checked_topics(move.region));
  TRIBUTARY_ASSIGN(const Roles region, read_roles(move.region));
  TRIBUTARY_TRY(give(move, move.region, move.central,
                     names_of(topics, &MovedTopic::from,
                              [&](const MovedTopic& one) { return region.is_writable(one.from); })));
  if (has_failed(move)) return {};
  return receive(
      move, move.region, move.central,
      names_of(topics, &MovedTopic::to, [&](const MovedTopic& one) { return central.is_mirror(one.to); }));
}

// The region has taken a topic back already if it has promoted it after the central cluster did.
bool must_fail_back(const MovedTopic& topic, const Roles& region, const Roles& central) {
  if (!region.is_writable(topic.to) || !central.is_writable(topic.from)) return false;
  const link::MirrorTopic* own = region.mirrors->find(topic.to);
  return own == nullptr || own->link == link::kArchiveLink ||
         own->generation <= central.mirrors->find(topic.from)->generation;
}

Status fail_back(const RegionMove& move, const Names& names, std::vector<MovedTopic>& topics) {
  if (names.empty()) return {};
  TRIBUTARY_TRY(await_counterparts(move.region, move.central.name, names, true));
  TRIBUTARY_ASSIGN(const auto cuts, link_failback(move.region.session, {.name = move.central.name,
                                                                        .topics = names,
                                                                        .dry_run = move.dry_run,
                                                                        .force = move.force,
                                                                        .waits = true,
                                                                        .settles_doubts = false,
                                                                        .takes_back = true}));
  std::map<std::string_view, MovedTopic*> by_name;
  for (MovedTopic& one : topics) by_name[one.to] = &one;
  for (const FailbackCut& cut : cuts.value_or(std::vector<FailbackCut>())) {
    MovedTopic& topic = *by_name.at(cut.topic);
    topic.saved_records = topic.saved_records.value_or(0) + cut.tail.saved_records();
    if (!cut.saved_topic.empty()) topic.saved_topic = cut.saved_topic;
  }
  return {};
}

// An earlier run may have been interrupted before it could name the side topics.
Status add_side_topics(const RegionMove& move, std::vector<MovedTopic>& topics) {
  TRIBUTARY_ASSIGN(const Metadata metadata, read_checked_topics(move.region));
  TRIBUTARY_ASSIGN(const Roles region, read_roles(move.region));
  for (MovedTopic& topic : topics) {
    const link::Cut* cut = region.failbacks->cut_of(topic.to);
    if (topic.saved_records || cut == nullptr || metadata.find(cut->saved_topic) == nullptr) continue;
    topic.saved_topic = cut->saved_topic;
    topic.saved_records = 0;
    for (const link::Tail& tail : cut->tails) *topic.saved_records += tail.saved_records();
  }
  return {};
}

}  // namespace

Json to_json(const MovedTopic& topic) {
  return {{"old_topic", topic.from},
          {"new_topic", topic.to},
          {"state", topic.state},
          {"saved_records", or_null(topic.saved_records)},
          {"saved_topic", topic.saved_topic.empty() ? Json() : Json(topic.saved_topic)}};
}

Result<std::vector<MovedTopic>> fail_region_over(const RegionMove& move) {
  TRIBUTARY_ASSIGN(const Roles central, read_roles(move.central));
  TRIBUTARY_ASSIGN(auto topics, find_copies(move, central));
  if (move.handover) {
    TRIBUTARY_TRY(hand_over_to_central(move, central, topics));
  } else {
    TRIBUTARY_TRY(
        link_failover(move.central.session,
                      {.name = move.region.name, .topics = {}, .dry_run = move.dry_run, .replaces = true}));
  }
  if (!move.dry_run && !has_failed(move))
    TRIBUTARY_TRY(await_move(move.handover ? &move.region : nullptr, move.central, move.region.name,
                             move.central.session.report, topics));
  note_aggregated_topics(move);
  return topics;
}

Result<std::vector<MovedTopic>> fail_region_back(const RegionMove& move) {
  TRIBUTARY_ASSIGN(const Roles central, read_roles(move.central));
  TRIBUTARY_ASSIGN(auto topics, find_copies(move, central));
  TRIBUTARY_TRY(read_checked_topics(move.region));
  TRIBUTARY_ASSIGN(const Roles region, read_roles(move.region));
  for (MovedTopic& one : topics) {
    std::swap(one.from, one.to);
    if (central.is_in(one.from, {State::kPromoting, State::kDetaching}))
      return fail(Errc::kBusy,
                  fmt::format("the failover of {} has not finished; run 'tributary platform failover' again",
                              one.to));
    if (!central.is_writable(one.from) && !region.is_writable(one.to))
      return fail(Errc::kDenied, fmt::format("{} is a mirror in both clusters; run 'tributary link failover' "
                                             "in the one with the newer records",
                                             one.to));
  }
  std::erase_if(topics, [&](const MovedTopic& one) {
    return central.is_in(one.from, {State::kPaused, State::kRejoining});
  });
  const auto in = [&](std::string MovedTopic::* name, const auto& is_meant) {
    return names_of(topics, name, is_meant);
  };
  TRIBUTARY_TRY(fail_back(
      move, in(&MovedTopic::to, [&](const MovedTopic& one) { return must_fail_back(one, region, central); }),
      topics));
  if (!has_failed(move))
    TRIBUTARY_TRY(receive(move, move.central, move.region, in(&MovedTopic::to, [&](const MovedTopic& one) {
                            return region.is_mirror(one.to);
                          })));
  if (!has_failed(move))
    TRIBUTARY_TRY(give(move, move.central, move.region, in(&MovedTopic::from, [&](const MovedTopic& one) {
                         return central.is_writable(one.from);
                       })));
  if (!move.dry_run && !has_failed(move))
    TRIBUTARY_TRY(
        await_move(&move.central, move.region, move.central.name, move.central.session.report, topics));
  TRIBUTARY_TRY(add_side_topics(move, topics));
  return topics;
}

}  // namespace tributary::ops
