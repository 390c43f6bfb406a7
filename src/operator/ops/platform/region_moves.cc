#include "tributary/ops/region_moves.h"

#include <fmt/format.h>

#include "common/wording.h"
#include "topics/declared_facts.h"
#include "tributary/base/name_patterns.h"
#include "tributary/base/time_text.h"
#include "tributary/ops/link_verbs.h"
#include "tributary/ops/topics.h"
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
  bool accepts_writes(const std::string& topic) const {
    const link::FailbackOrder* order = failbacks->order_of(topic);
    return is_writable(topic) && (order == nullptr || !order->blocks_writes());
  }
  bool is_handing_over(const std::string& topic) const {
    const link::FailbackOrder* order = failbacks->order_of(topic);
    return order != nullptr && order->is_handover && order->is_running();
  }
  bool has_handed_over(const std::string& topic) const {
    return is_handing_over(topic) && failbacks->order_of(topic)->is_closed();
  }
  bool is_mirror(const std::string& topic) const {
    return is_in(topic, {State::kMirror, State::kPaused, State::kReturning});
  }
};

struct Direction {
  const RegionMove& move;
  const Side &giver, &receiver;

  bool is_back() const { return &receiver == &move.region; }
};

struct Moves {
  std::vector<MovedTopic> topics;
  std::map<std::string, std::string> left_out = {};  // with the reasons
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

bool is_described_mirror(const link::LinkDefinition& link, const std::string& topic,
                         const std::string& name) {
  return std::ranges::any_of(link.flows, [&](const link::FlowDefinition& flow) {
    const auto patterns = NamePatterns::compile(flow.topics, flow.exclude);
    return flow.mode == link::FlowMode::kMirror && patterns && patterns->match(topic) &&
           link::destination_of(link, flow, topic) == name;
  });
}

// Returns the region's name for the topic with this record, or an empty text. A recovery may have restored
// the copy. A topic that has only been in the region during a failover of its own is no copy. After a
// failback, a lineage no longer tells which topic came first, so the platform file decides.
std::string original_of(const std::string& name, const link::MirrorTopic& record, const RegionMove& move) {
  const bool is_restored = record.link == link::kArchiveLink && record.cluster_id == move.central.id;
  if (!is_restored && record.link != move.region.name) return "";
  link::Lineage lineage = record.ancestors;
  if (!is_restored) lineage.insert(lineage.begin(), {move.region.id, record.topic, record.topic_id});
  for (const link::Ancestor& one : lineage)
    if (one.cluster_id == move.region.id && is_described_mirror(move.way_in, one.topic, name))
      return one.topic;
  if (!is_restored) return lineage.back().cluster_id == move.central.id ? "" : record.topic;
  return !lineage.empty() && lineage.back().cluster_id == move.region.id ? lineage.back().topic : "";
}

// Returns the region's topics, each with its copy in the central cluster.
Result<std::vector<MovedTopic>> find_copies(const RegionMove& move, const Roles& central) {
  TRIBUTARY_ASSIGN(const Metadata metadata, read_checked_topics(move.central));
  std::vector<MovedTopic> topics;
  central.mirrors->for_each([&](const std::string& name, const link::MirrorTopic& record) {
    const std::string original = original_of(name, record, move);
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

// A topic that stays where it is, with the reason.
using Obstacles = std::map<std::string, std::string>;

// A link learns within seconds what its source has done.
Result<Obstacles> await_counterparts(const Side& side, const std::string& name, const Names& topics,
                                     bool needs_offer) {
  const Deadline end = side.session.cluster().deadline();
  for (WaitNotes notes(side.session.report);;) {
    std::optional<Error> unreached;
    const auto link = find_link(side.session, name, &unreached);
    if (!link && link.error().code != Errc::kNotFound) return tl::unexpected(link.error());
    if (!link || link->state == "deleted")
      return fail(Errc::kNotFound, fmt::format("{} has no link from {}; run 'tributary platform apply', or "
                                               "render the platform file and deploy it",
                                               side.name, name));
    std::map<std::string_view, const LinkReturn*> offers;
    for (const LinkReturn& offer : link->returns) offers[offer.topic] = &offer;
    Obstacles obstacles;
    std::string unknown;
    for (const std::string& topic : topics) {
      const LinkReturn* offer = offers[topic];
      if (offer != nullptr && offer->is_blocked && (needs_offer || !offer->is_writable)) {
        obstacles[topic] = offer->reason;
      } else if (offer == nullptr || !offer->is_writable || (needs_offer && offer->is_mirrored)) {
        obstacles[topic] = unknown =
            fmt::format("the link from {} is {} and does not know its copy{}{}", name, link->state,
                        link->reason.empty() ? "" : ": ", link->reason);
      } else if (needs_offer && !offer->obstacle.empty()) {
        obstacles[topic] = offer->obstacle;
      }
    }
    if (unknown.empty() || !Cluster::pause(end)) return obstacles;
    notes.say(fmt::format("waiting for {}: {}", side.name, unknown));
  }
}

// The other topics move all the same.
Status leave_out_blocked(const Side& side, const Side& other, bool needs_offer,
                         std::string MovedTopic::* name, Names& names, Moves& moves) {
  if (names.empty()) return {};
  TRIBUTARY_ASSIGN(const Obstacles obstacles, await_counterparts(side, other.name, names, needs_offer));
  std::erase_if(names, [&](const std::string& one) { return obstacles.contains(one); });
  std::erase_if(moves.topics, [&](const MovedTopic& one) { return obstacles.contains(one.*name); });
  for (const auto& [topic, why] : obstacles) moves.left_out[fmt::format("{} of {}", topic, side.name)] = why;
  return {};
}

Status give(const Direction& way, Names topics, Moves& moves) {
  TRIBUTARY_TRY(leave_out_blocked(way.giver, way.receiver, false, &MovedTopic::from, topics, moves));
  if (topics.empty()) return {};
  TRIBUTARY_TRY(link_hand_over(way.giver.session,
                               {.name = way.receiver.name, .topics = topics, .dry_run = way.move.dry_run}));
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

// A mirror that has failed never catches up by itself.
Status check_mirror(const Side& receiver, const std::string& name, const std::string& topic) {
  std::optional<Error> unreached;
  const auto link = find_link(receiver.session, name, &unreached);
  if (!link) return {};
  for (const LinkPartition& one : link->partitions) {
    if (one.state == "failed" && one.topic == topic)
      return fail(Errc::kDenied, fmt::format("{}-{} cannot catch up in {}: {}. Repair link {} there, and run "
                                             "this command again to see which topics have moved",
                                             one.topic, one.partition, receiver.name, one.reason, name));
  }
  return {};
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
      return !here->accepts_writes(one.to) || (giver != nullptr && !there->is_in(one.from, {State::kMirror}));
    });
    if (open == topics.end()) break;
    const std::string refusal = giver != nullptr ? refusal_of(*there, open->from) : "";
    if (refusal.empty()) unrefused = std::chrono::steady_clock::now();
    if (std::chrono::steady_clock::now() > unrefused + kTimeToAppear)
      return fail(Errc::kDenied, fmt::format("{} stays in {}: {}", open->from, giver->name, refusal));
    if (!notes.is_due()) continue;
    if (giver != nullptr && !here->is_writable(open->to))
      TRIBUTARY_TRY(check_mirror(receiver, link, open->to));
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
  if (patterns.empty()) return;
  move.central.session.report.warn_last(fmt::format(
      "the aggregation of {} has no failover: send these producers to another region. The remaining records "
      "are aggregated when {} returns, or when you replay what its failback has saved. Hourly files wait "
      "until then or until 'tributary link waive {}'",
      in_words(patterns), move.region.name, move.region.name));
}

// The copy may have the last records of a topic that the region has deleted.
Status leave_out_deleted(const Direction& way, Moves& moves) {
  const RegionMove& move = way.move;
  const auto original = way.is_back() ? &MovedTopic::to : &MovedTopic::from,
             copy = way.is_back() ? &MovedTopic::from : &MovedTopic::to;
  TRIBUTARY_ASSIGN(const Metadata metadata, read_checked_topics(move.region));
  std::erase_if(moves.topics, [&](const MovedTopic& one) {
    if (metadata.find(one.*original) != nullptr) return false;
    move.central.session.report.warn_last(
        fmt::format("{} stays in {} as it is, because {} has no topic {} any more", one.*copy,
                    move.central.name, move.region.name, one.*original));
    return true;
  });
  return {};
}

// By the names in the receiver: how many offsets lie between the common end and the start of the giver's log.
Result<std::map<std::string, int64_t>> count_passed_offsets(
    const Side& giver, const std::vector<FailbackCut>& cuts,
    const std::map<std::string_view, MovedTopic*>& by_name) {
  std::map<std::string, int64_t> passed;
  if (cuts.empty()) return passed;
  TRIBUTARY_ASSIGN(Metadata copies, giver.session.cluster().whole_metadata());
  std::set<std::string_view> names;
  for (const auto& [name, topic] : by_name) names.insert(topic->from);
  std::erase_if(copies.topics, [&](const TopicInfo& one) { return !names.contains(one.name); });
  TRIBUTARY_ASSIGN(const OffsetList starts, list_offsets(giver.session.cluster(), copies, kEarliest));
  for (const FailbackCut& cut : cuts) {
    const auto start = starts.find({by_name.at(cut.topic)->from, cut.tail.partition});
    if (start != starts.end() && start->second.offset > cut.tail.common)
      passed[cut.topic] += start->second.offset - cut.tail.common;
  }
  return passed;
}

// Turns the topics of one side into mirrors. Those of the receiver wait for a hand-over then.
Status fail_back(const Direction& way, const Side& side, Names names, Moves& moves) {
  const bool is_receiver = &side == &way.receiver;
  const Side& other = is_receiver ? way.giver : way.receiver;
  const auto name = is_receiver ? &MovedTopic::to : &MovedTopic::from;
  TRIBUTARY_TRY(leave_out_blocked(side, other, true, name, names, moves));
  if (names.empty()) return {};
  TRIBUTARY_ASSIGN(const auto cuts, link_failback(side.session, {.name = other.name,
                                                                 .topics = names,
                                                                 .dry_run = way.move.dry_run,
                                                                 .force = way.move.force,
                                                                 .waits = true,
                                                                 .settles_doubts = false,
                                                                 .takes_back = is_receiver}));
  std::map<std::string_view, MovedTopic*> by_name;
  for (MovedTopic& one : moves.topics) by_name[one.*name] = &one;
  for (const FailbackCut& cut : cuts.value_or(std::vector<FailbackCut>())) {
    MovedTopic& topic = *by_name.at(cut.topic);
    topic.saved_records = topic.saved_records.value_or(0) + cut.tail.saved_records();
    if (cut.saved_topic.empty()) continue;
    topic.saved_topic = cut.saved_topic;
    topic.saved_cluster = side.name;
  }
  if (!cuts || !is_receiver) return {};
  const auto passed = count_passed_offsets(other, *cuts, by_name);
  if (!passed)
    way.move.central.session.report.warn_last(
        fmt::format("cannot check whether records have expired in {} since the failover: {}", other.name,
                    passed.error().message));
  for (const auto& [topic, offsets] : passed.value_or(std::map<std::string, int64_t>()))
    way.move.central.session.report.warn_last(
        fmt::format("{} lacks {} that had expired or were trimmed in {}. An aggregation flow that reads it "
                    "does not get them either, and may stop until it has lost: gap",
                    topic, number_of(offsets, "offset"), other.name));
  return {};
}

// Returns whether the receiver has promoted the topic last. If that is not known, the central cluster has.
bool has_arrived(const Direction& way, const MovedTopic& topic, const Roles& giver, const Roles& receiver) {
  if (!receiver.is_writable(topic.to)) return false;
  if (!giver.is_writable(topic.from)) return true;
  const link::MirrorTopic *here = receiver.mirrors->find(topic.to), *there = giver.mirrors->find(topic.from);
  const auto leads = [](const link::MirrorTopic* region, const link::MirrorTopic* central) {
    return region != nullptr && region->link != link::kArchiveLink &&
           region->generation > central->generation;
  };
  return way.is_back() ? leads(here, there) : !leads(there, here);
}

// If both clusters have a writable topic, the one that has missed a promotion fails back first.
Status submit(const Direction& way, const Roles& giver, const Roles& receiver, Moves& moves) {
  const auto in = [&](std::string MovedTopic::* name, const auto& is_meant) {
    return names_of(moves.topics, name, is_meant);
  };
  const auto is_to_give = [&](const MovedTopic& one) {
    return giver.is_writable(one.from) && !has_arrived(way, one, giver, receiver);
  };
  const auto is_left_behind = [&](const MovedTopic& one) {
    return giver.is_writable(one.from) && !is_to_give(one) && !giver.has_handed_over(one.from);
  };
  const auto is_in_the_way = [&](const MovedTopic& one) {
    return is_to_give(one) && receiver.is_writable(one.to);
  };
  TRIBUTARY_TRY(fail_back(way, way.giver, in(&MovedTopic::from, is_left_behind), moves));
  if (has_failed(way.move)) return {};
  TRIBUTARY_TRY(fail_back(way, way.receiver, in(&MovedTopic::to, is_in_the_way), moves));
  if (has_failed(way.move)) return {};
  TRIBUTARY_ASSIGN(const Roles now, read_roles(way.receiver));
  TRIBUTARY_TRY(give(way, in(&MovedTopic::from, is_to_give), moves));
  const Names mirrors =
      in(&MovedTopic::to, [&](const MovedTopic& one) { return is_to_give(one) && now.is_mirror(one.to); });
  if (has_failed(way.move) || mirrors.empty()) return {};
  TRIBUTARY_TRY(link_promote(way.receiver.session, {way.giver.name, mirrors, way.move.dry_run, true}));
  return {};
}

// An earlier run may have been interrupted before it could name the side topics, and the brokers also make
// one if both clusters have accepted writes during a hand-over.
Status add_side_topics(const Side& side, std::string MovedTopic::* name, Report& report,
                       std::vector<MovedTopic>& topics) {
  TRIBUTARY_ASSIGN(const Metadata metadata, read_checked_topics(side));
  TRIBUTARY_ASSIGN(const Roles roles, read_roles(side));
  for (MovedTopic& topic : topics) {
    const link::Cut* cut = roles.failbacks->cut_of(topic.*name);
    if (cut == nullptr || metadata.find(cut->saved_topic) == nullptr || topic.saved_cluster == side.name)
      continue;
    int64_t records = 0;
    for (const link::Tail& tail : cut->tails) records += tail.saved_records();
    report.warn_last(fmt::format("{} that only {} had in {}: saved there in {} at {}",
                                 number_of(records, "record"), side.name, topic.*name, cut->saved_topic,
                                 to_rfc3339(cut->time_ms)));
    if (!topic.saved_topic.empty()) continue;
    topic.saved_topic = cut->saved_topic;
    topic.saved_cluster = side.name;
    topic.saved_records = records;
  }
  return {};
}

// A link never mirrors a topic again whose promoted copy was deleted, unless somebody says so.
Status mirror_deleted_copies_again(const RegionMove& move, const Roles& central) {
  TRIBUTARY_ASSIGN(const Metadata copies, read_checked_topics(move.central));
  TRIBUTARY_ASSIGN(const Roles region, read_roles(move.region));
  std::vector<ConfigChange> records, marks;
  std::vector<MovedTopic> read_only;  // a hand-over has made them mirrors of the deleted topics
  central.mirrors->for_each([&](const std::string& name, const link::MirrorTopic& record) {
    if (record.link != move.region.name || record.state != State::kPromoted || copies.find(name) != nullptr ||
        original_of(name, record, move).empty())
      return;
    records.push_back({ConfigOperation::kDelete, mirror_key(name), {}});
    marks.push_back({ConfigOperation::kDelete, link::failback_key(record.topic), {}});
    if (region.is_mirror(record.topic)) read_only.push_back({name, record.topic, ""});
    move.central.session.report.warn_last(
        fmt::format("{} was deleted in {}, so {} {} with the records that {} has", name, move.central.name,
                    record.topic, move.dry_run ? "would continue" : "continues", move.region.name));
  });
  if (records.empty()) return {};
  if (!read_only.empty() && !move.dry_run) {
    const Names names = names_of(read_only, &MovedTopic::to, [](const MovedTopic&) { return true; });
    TRIBUTARY_TRY(link_failover(move.region.session, {.name = move.central.name, .topics = names}));
    if (has_failed(move)) return {};
    TRIBUTARY_TRY(
        await_move(nullptr, move.region, move.central.name, move.central.session.report, read_only));
  }
  TRIBUTARY_TRY(change_records(move.region.session, move.central.name, marks, move.dry_run));
  TRIBUTARY_TRY(change_records(move.central.session, move.region.name, records, move.dry_run));
  return {};
}

// Another move that is under way would go on after this command has ended.
Status check_settled(const Direction& way, const std::vector<MovedTopic>& topics, const Roles& giver,
                     const Roles& receiver) {
  const char* opposite = way.is_back() ? "failover --handover" : "failback";
  for (const MovedTopic& one : topics) {
    if (receiver.is_handing_over(one.to) ||
        (!way.is_back() && giver.is_in(one.from, {State::kPromoting, State::kDetaching})))
      return fail(Errc::kBusy,
                  fmt::format("the hand-over of {} has not finished; run 'tributary platform {}' again first",
                              one.to, opposite));
    if (giver.is_in(one.from, {State::kPromoting, State::kDetaching}))
      return fail(Errc::kBusy,
                  fmt::format("the failover of {} has not finished; run 'tributary platform failover' again",
                              one.to));
    if (!giver.is_writable(one.from) &&
        !receiver.is_in(one.to, {State::kPromoting, State::kDetaching, State::kPromoted}))
      return fail(Errc::kDenied, fmt::format("{} is a mirror in both clusters; run 'tributary link failover' "
                                             "in the one with the newer records",
                                             one.to));
  }
  return {};
}

// Both clusters run, and the giver accepts writes until the receiver has caught up.
Result<std::vector<MovedTopic>> hand_over(const Direction& way, Moves moves) {
  const RegionMove& move = way.move;
  Report& report = move.central.session.report;
  TRIBUTARY_TRY(leave_out_deleted(way, moves));
  TRIBUTARY_ASSIGN(const Roles giver, read_roles(way.giver));
  TRIBUTARY_ASSIGN(const Roles receiver, read_roles(way.receiver));
  if (way.is_back())
    std::erase_if(moves.topics, [&](const MovedTopic& one) {
      return giver.is_in(one.from, {State::kPaused, State::kRejoining});
    });
  TRIBUTARY_TRY(check_settled(way, moves.topics, giver, receiver));
  TRIBUTARY_TRY(submit(way, giver, receiver, moves));
  if (!move.dry_run && !has_failed(move))
    TRIBUTARY_TRY(await_move(&way.giver, way.receiver, way.giver.name, report, moves.topics));
  if (!move.dry_run) {
    TRIBUTARY_TRY(add_side_topics(way.receiver, &MovedTopic::to, report, moves.topics));
    TRIBUTARY_TRY(add_side_topics(way.giver, &MovedTopic::from, report, moves.topics));
  }
  for (const auto& [topic, why] : moves.left_out) report.failure(topic + " has not moved", why);
  return std::move(moves.topics);
}

}  // namespace

Json to_json(const MovedTopic& topic) {
  return {{"old_topic", topic.from},
          {"new_topic", topic.to},
          {"state", topic.state},
          {"saved_records", or_null(topic.saved_records)},
          {"saved_topic", topic.saved_topic.empty() ? Json() : Json(topic.saved_topic)},
          {"saved_cluster", topic.saved_cluster.empty() ? Json() : Json(topic.saved_cluster)}};
}

Result<std::vector<MovedTopic>> fail_region_over(const RegionMove& move) {
  TRIBUTARY_ASSIGN(const Roles central, read_roles(move.central));
  TRIBUTARY_ASSIGN(auto topics, find_copies(move, central));
  if (move.handover) return hand_over({move, move.region, move.central}, {std::move(topics)});
  TRIBUTARY_TRY(
      link_failover(move.central.session,
                    {.name = move.region.name, .topics = {}, .dry_run = move.dry_run, .replaces = true}));
  if (!move.dry_run && !has_failed(move))
    TRIBUTARY_TRY(await_move(nullptr, move.central, move.region.name, move.central.session.report, topics));
  note_aggregated_topics(move);
  return topics;
}

Result<std::vector<MovedTopic>> fail_region_back(const RegionMove& move) {
  TRIBUTARY_ASSIGN(const Roles central, read_roles(move.central));
  TRIBUTARY_TRY(read_checked_topics(move.region));
  TRIBUTARY_TRY(mirror_deleted_copies_again(move, central));
  TRIBUTARY_ASSIGN(auto topics, find_copies(move, central));
  for (MovedTopic& one : topics) std::swap(one.from, one.to);
  return hand_over({move, move.central, move.region}, {std::move(topics)});
}

}  // namespace tributary::ops
