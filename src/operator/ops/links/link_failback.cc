#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "common/wording.h"
#include "links/diverged_subjects.h"
#include "links/failback_orders.h"
#include "links/failback_preview.h"
#include "links/link_effects.h"
#include "tributary/ops/link_verbs.h"
#include "tributary/ops/links.h"
#include "tributary/ops/topics.h"

namespace tributary::ops {
namespace {

// A link that has not reached its source knows nothing of the topics there.
std::string doubt_about(const LinkStatus& link) {
  if (link.state == "running" || link.state == "degraded") return {};
  return fmt::format(", as far as is known. The link is {}{}{}", link.state, link.reason.empty() ? "" : ": ",
                     link.reason);
}

void report_blocked(Session& session, const LinkStatus& link) {
  for (const LinkReturn& offer : link.returns) {
    if (offer.is_blocked) session.report.failure(offer.topic + " is unchanged", offer.reason);
  }
}

Result<std::vector<LinkReturn>> choose(Session& session, const LinkStatus& link,
                                       const LinkFailbackOptions& options) {
  std::vector<LinkReturn> chosen;
  for (const std::string& topic : options.topics) {
    const auto offer = std::ranges::find(link.returns, topic, &LinkReturn::topic);
    const auto is_mirrored = [&](const LinkPartition& one) {
      return one.topic == topic && one.mode == "mirror" && one.state != "promoted";
    };
    if (offer == link.returns.end() && std::ranges::any_of(link.partitions, is_mirrored))
      return fail(Errc::kNotFound, fmt::format("{} is already a mirror of link {}", topic, link.name));
    if (offer == link.returns.end())
      return fail(Errc::kNotFound,
                  fmt::format("{} was not copied from this cluster by the source of link {}{}", topic,
                              link.name, doubt_about(link)));
    if (offer->record.text.empty() || !(offer->reason.empty() || options.settles_doubts))
      return fail(Errc::kInvalidArgument,
                  fmt::format("{} cannot become a mirror again: {}", topic, offer->reason));
    chosen.push_back(*offer);
  }
  for (const LinkReturn& offer : link.returns) {
    if (!options.topics.empty()) break;
    if (offer.reason.empty()) {
      chosen.push_back(offer);
    } else if (!offer.is_blocked) {
      session.report.note(fmt::format("{} is unchanged: {}", offer.topic, offer.reason));
    }
  }
  if (!chosen.empty()) return chosen;
  report_blocked(session, link);
  return fail(Errc::kNotFound, fmt::format("link {} has no topic that can become a mirror again{}", link.name,
                                           doubt_about(link)));
}

std::vector<std::string> topics_of(const std::vector<LinkReturn>& returns) {
  std::vector<std::string> names(returns.size());
  std::ranges::transform(returns, names.begin(), &LinkReturn::topic);
  return names;
}

// Waits until the coordinator has read the source's trims again. Those that it has read before this call
// lose their age.
Result<LinkStatus> find_link_with_trims(Session& session, const std::string& name) {
  const auto begin = std::chrono::steady_clock::now();
  for (;;) {
    const auto waited = std::chrono::steady_clock::now() - begin;
    TRIBUTARY_ASSIGN(LinkStatus link, find_link(session, name));
    // A broker that has just started has no offers, because it has not heard from the source yet.
    bool has_all = !link.returns.empty() || link.has_source || !doubt_about(link).empty();
    for (LinkReturn& offer : link.returns) {
      if (offer.trimmed_age_ms && std::chrono::milliseconds(*offer.trimmed_age_ms) > waited)
        offer.trimmed_age_ms.reset();
      has_all &= offer.record.text.empty() || offer.trimmed_age_ms;
    }
    if (has_all || !Cluster::pause(begin + std::chrono::seconds(8))) return link;
  }
}

// After a failback in its source, a link needs a few seconds to notice the new mirrors.
Result<LinkStatus> find_link_with_mirrors(Session& session, const std::string& name) {
  for (const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(8);;) {
    TRIBUTARY_ASSIGN(LinkStatus link, find_link(session, name));
    if (std::ranges::any_of(link.returns, &LinkReturn::is_mirrored) || !Cluster::pause(end)) return link;
  }
}

Status check_brokers(const LinkStatus& link) {
  if (link.no_failbacks == "") return {};
  return fail(Errc::kUnsupported,
              link.no_failbacks.value_or(
                  "the brokers run an earlier version, which cannot save records; upgrade them"));
}

// Without its source, the mirror would have nothing to copy.
Status check_source(Session& session, const LinkStatus& link, const LinkReturn& offer, bool dry_run) {
  if (!offer.obstacle.empty())
    return fail(Errc::kDenied,
                fmt::format("{} cannot become a mirror again: {}", offer.topic, offer.obstacle));
  if (offer.trimmed_age_ms) return {};
  const std::string fault = fmt::format(
      "cannot determine which records the copy of {} has, because the source of link {} is unreachable or a "
      "partition has no leader",
      offer.topic, link.name);
  if (!dry_run) return fail(Errc::kBusy, fault + ". Nothing was changed");
  session.report.warn_last(fault);
  return {};
}

Status check_lossless(const std::vector<FailbackCut>& cuts) {
  for (const FailbackCut& cut : cuts) {
    const link::Tail& tail = cut.tail;
    const std::string what = cut.has_open_transaction ? "an open transaction"
                             : tail.saved_records() > 0
                                 ? number_of(tail.saved_records(), "record") + " that the other cluster lacks"
                             : tail.keeps_some() ? "records that the other cluster has trimmed"
                                                 : "";
    if (!what.empty())
      return fail(Errc::kExists,
                  fmt::format("{}-{} has {}, so --lossless has changed nothing. Without it, the "
                              "failback saves such records in another topic",
                              cut.topic, tail.partition, what));
  }
  return {};
}

// Replaces the preview with what the brokers have done. Topics without a cut are left out.
void take_cuts(const std::map<std::string, link::Cut>& done, std::vector<FailbackCut>& cuts) {
  std::erase_if(cuts, [&](const FailbackCut& cut) { return !done.contains(cut.topic); });
  for (FailbackCut& cut : cuts) {
    const link::Cut& whole = done.at(cut.topic);
    const link::Tail* tail = whole.tail_of(cut.tail.partition);
    cut.tail = tail != nullptr
                   ? *tail
                   : link::Tail{cut.tail.partition, cut.tail.start, cut.tail.common, cut.tail.common};
    cut.knows_trims = true;
    cut.has_open_transaction = false;
    cut.saved_topic = cut.tail.saved_records() > 0 ? whole.saved_topic : "";
    cut.kept_topic = cut.tail.keeps_some() ? whole.kept_topic : "";
  }
}

void note_side_topics(Session& session, const std::vector<FailbackCut>& cuts, bool dry_run) {
  std::map<std::pair<std::string, std::string>, int64_t> saved, kept;
  for (const FailbackCut& cut : cuts) {
    if (!cut.saved_topic.empty()) saved[{cut.topic, cut.saved_topic}] += cut.tail.saved_records();
    if (!cut.kept_topic.empty()) ++kept[{cut.topic, cut.kept_topic}];
    if (cut.has_open_transaction)
      session.report.warn_last(fmt::format(
          "{}-{} has an open transaction. The failback waits for its end, unless --force aborts it",
          cut.topic, cut.tail.partition));
  }
  for (const auto& [names, records] : saved)
    session.report.warn_last(
        fmt::format("{0} that only this cluster had in {1}: {3}saved in {2}. When {1} is writable again, "
                    "'tributary replay {2} "
                    "--into {1}' sends them on",
                    number_of(records, "record"), names.first, names.second, dry_run ? "would be " : ""));
  for (const auto& [names, partitions] : kept)
    session.report.warn_last(
        fmt::format("older records of {} that the other cluster may not have any more: {}saved in {}",
                    names.first, dry_run ? "would be " : "", names.second));
}

void note_side_effects(Session& session, const LinkStatus& link, const std::vector<LinkReturn>& returns,
                       const std::vector<FailbackCut>& cuts) {
  std::set<std::string> shortened;
  for (const FailbackCut& cut : cuts)
    if (cut.tail.records > 0) shortened.insert(cut.topic);
  note_repeated_aggregation(session, shortened);
  note_uncopied_groups(session, link, topics_of(returns));
  SourceTopics sources;
  for (const LinkReturn& offer : returns)
    sources[offer.topic] = link::parse_mirror_topic(offer.record.text).value_or(link::MirrorTopic{}).topic;
  note_diverged_subjects(session, link, sources);
}

link::FailbackOrder order_for(const LinkFailbackOptions& options, link::FailbackStep step) {
  link::FailbackOrder order{{.link = options.name, .step = step}};
  order.is_handover = step == link::FailbackStep::kAwaiting;
  order.is_named = options.settles_doubts && !options.topics.empty();
  order.is_lossless = options.lossless;
  order.takes_back = options.takes_back;
  return order;
}

}  // namespace

Json to_json(const FailbackCut& cut) {
  const link::Tail& tail = cut.tail;
  const auto name = [](const std::string& topic) { return topic.empty() ? Json() : Json(topic); };
  return {
      {"topic", cut.topic},
      {"partition", tail.partition},
      {"common_end", tail.common},
      {"end", tail.end},
      {"cut_offsets", tail.end - tail.common},
      {"cut_records", tail.records},
      {"aborted_records", tail.split_records()},
      {"first_aborted", tail.split.empty() ? Json() : Json(tail.first())},
      {"trimmed_offsets", cut.knows_trims ? Json(std::max<Offset>(tail.kept_until - tail.start, 0)) : Json()},
      {"saved_records", tail.saved_records()},
      {"saved_topic", name(cut.saved_topic)},
      {"kept_topic", name(cut.kept_topic)}};
}

Result<std::optional<std::vector<FailbackCut>>> link_failback(Session& session,
                                                              const LinkFailbackOptions& options) {
  TRIBUTARY_ASSIGN(const LinkStatus link, find_link_with_trims(session, options.name));
  TRIBUTARY_ASSIGN(const auto returns, choose(session, link, options));
  TRIBUTARY_TRY(session.preview.require("the set of topics to fail back", topics_of(returns)));
  TRIBUTARY_TRY(check_brokers(link));
  for (const LinkReturn& offer : returns) TRIBUTARY_TRY(check_source(session, link, offer, options.dry_run));
  TRIBUTARY_ASSIGN(auto cuts, find_cuts(session, returns));
  if (options.dry_run || options.lossless) TRIBUTARY_TRY(survey_cuts(session, returns, cuts));
  if (options.lossless) TRIBUTARY_TRY(check_lossless(cuts));
  if (!options.dry_run) {
    const std::vector<std::string> topics = topics_of(returns);
    TRIBUTARY_ASSIGN(const auto orders,
                     submit_orders(session, topics, order_for(options, link::FailbackStep::kClosing)));
    if (!orders) return std::nullopt;
    session.report.note(fmt::format(
        "blocking writes to {}; the brokers continue if this command is interrupted", in_words(topics)));
    TRIBUTARY_ASSIGN(const auto done, await_cuts(session, *orders, options));
    take_cuts(done, cuts);
  }
  if (options.topics.empty()) report_blocked(session, link);
  note_side_topics(session, cuts, options.dry_run);
  note_side_effects(session, link, returns, cuts);
  return cuts;
}

// A named topic need not be mirrored yet, because its order waits for that.
Result<std::optional<LinkChanges>> link_hand_over(Session& session, const LinkFailbackOptions& options) {
  if (options.force || options.lossless)
    return fail(Errc::kInvalidArgument,
                "a hand-over waits for open transactions and loses nothing, so it takes neither --force nor "
                "--lossless");
  TRIBUTARY_ASSIGN(const LinkStatus link, options.topics.empty()
                                              ? find_link_with_mirrors(session, options.name)
                                              : find_link(session, options.name));
  std::vector<std::string> topics = options.topics;
  for (const LinkReturn& offer : link.returns)
    if (options.topics.empty() && offer.is_mirrored) topics.push_back(offer.topic);
  if (topics.empty())
    return fail(Errc::kNotFound, fmt::format("the source of link {} mirrors no topic of this cluster{}",
                                             link.name, doubt_about(link)));
  LinkChanges changes;
  for (const std::string& topic : topics) {
    const auto offer = std::ranges::find(link.returns, topic, &LinkReturn::topic);
    if (offer == link.returns.end() || !offer->is_writable)
      return fail(Errc::kNotFound,
                  fmt::format("{} is not a writable topic of which the source of link {} has a copy{}", topic,
                              link.name, doubt_about(link)));
    changes.mirrors.push_back({topic, std::string(name_of(link::FailbackStep::kAwaiting))});
  }
  TRIBUTARY_TRY(check_brokers(link));
  TRIBUTARY_TRY(session.preview.require("the set of topics to hand over", topics));
  if (options.dry_run) return changes;
  TRIBUTARY_ASSIGN(const auto orders,
                   submit_orders(session, topics, order_for(options, link::FailbackStep::kAwaiting)));
  return orders ? std::optional(changes) : std::nullopt;
}

}  // namespace tributary::ops
