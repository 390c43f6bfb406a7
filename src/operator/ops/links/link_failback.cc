#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "common/wording.h"
#include "links/diverged_subjects.h"
#include "links/failback_block.h"
#include "links/failback_fencing.h"
#include "links/failback_groups.h"
#include "links/failback_losses.h"
#include "links/link_effects.h"
#include "tributary/link/mirror_topic.h"
#include "tributary/ops/configs.h"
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
    if (offer->record.text.empty())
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

// Waits until the coordinator has read the source's trims again. Those that it has read before this call
// lose their age.
Result<LinkStatus> find_link_with_trims(Session& session, const std::string& name) {
  const auto begin = std::chrono::steady_clock::now();
  for (;;) {
    const auto waited = std::chrono::steady_clock::now() - begin;
    TRIBUTARY_ASSIGN(LinkStatus link, find_link(session, name));
    bool has_all = true;
    for (LinkReturn& offer : link.returns) {
      if (offer.trimmed_age_ms && std::chrono::milliseconds(*offer.trimmed_age_ms) > waited)
        offer.trimmed_age_ms.reset();
      has_all &= offer.record.text.empty() || offer.trimmed_age_ms;
    }
    if (has_all || !Cluster::pause(begin + std::chrono::seconds(8))) return link;
  }
}

struct Trims {
  int64_t deleted = 0;  // offsets that this cluster still has
  int64_t missing = 0;  // offsets after the common end, which the link cannot fetch
};

Trims count_trims(const LinkReturn& offer, const std::vector<FailbackCut>& cuts) {
  Trims trims;
  for (const FailbackCut& cut : cuts) {
    if (cut.topic != offer.topic || !cut.trimmed_until) continue;
    trims.deleted += *cut.trimmed_offsets();
    trims.missing += std::max<Offset>(*cut.trimmed_until - cut.common, 0);
  }
  return trims;
}

std::string describe_trims(const std::string& topic, const Trims& trims) {
  std::string text = fmt::format("the copy of {} was trimmed in the other cluster", topic);
  if (trims.deleted > 0)
    text += fmt::format(", so the failback also deletes up to {} from its start",
                        number_of(trims.deleted, "record"));
  if (trims.missing > 0)
    text += fmt::format(
        ". The trim included up to {} after COMMON-END, which this cluster never had; the mirror fails "
        "unless its flow has archive: true or lost: gap",
        number_of(trims.missing, "record"));
  return text;
}

struct TrimRisk {
  std::string loss, remedy;
};

// A mirror follows the trims of its source, including those that were only meant to free the copy's disks.
std::optional<TrimRisk> risk_of_trims(const LinkReturn& offer, const std::vector<FailbackCut>& cuts) {
  if (!offer.trimmed_age_ms)
    return TrimRisk{
        fmt::format("cannot determine whether the copy of {} was trimmed in the other cluster; if "
                    "so, the failback deletes the same records here",
                    offer.topic),
        "If that cluster is unreachable or a partition of the copy has no leader, repair that and repeat "
        "the command. Otherwise, compare the start offsets with 'tributary topic describe' before you use "
        "--force"};
  const Trims trims = count_trims(offer, cuts);
  if (trims.deleted == 0 && trims.missing == 0) return std::nullopt;
  return TrimRisk{
      describe_trims(offer.topic, trims),
      fmt::format("Save this cluster's records with 'tributary replay {} --into TOPIC', and accept "
                  "the loss with --force",
                  offer.topic)};
}

Status check_trims(Session& session, const LinkReturn& offer, const std::vector<FailbackCut>& cuts,
                   const LinkFailbackOptions& options) {
  const auto risk = risk_of_trims(offer, cuts);
  if (!risk) return {};
  if (options.force || options.dry_run) {
    session.report.warn_last(options.force ? risk->loss : risk->loss + ". The failback requires --force");
    return {};
  }
  session.report.offer_force();
  return fail(
      Errc::kDenied,
      fmt::format("{}. Nothing was changed. {}{}", risk->loss, risk->remedy,
                  options.topics.empty() ? ". To fail back only other topics, name them with --topic" : ""));
}

Result<Offset> offset_in(const OffsetList& list, const PartitionId& id, std::string_view which) {
  const auto found = list.find(id);
  if (found != list.end() && found->second.error == wire::ErrorCode::kNone) return found->second.offset;
  return fail(Errc::kBusy,
              fmt::format("{} partition {}: the {} offset is unknown", id.first, id.second, which));
}

std::optional<Offset> trim_of(const LinkReturn& offer, size_t partition) {
  if (!offer.trimmed || !offer.trimmed_age_ms) return std::nullopt;
  return partition < offer.trimmed->size() ? (*offer.trimmed)[partition] : 0;
}

std::vector<std::string> topics_of(const std::vector<LinkReturn>& returns) {
  std::vector<std::string> names(returns.size());
  std::ranges::transform(returns, names.begin(), &LinkReturn::topic);
  return names;
}

Result<std::vector<FailbackCut>> cuts_of(Session& session, const std::vector<LinkReturn>& returns) {
  TRIBUTARY_ASSIGN(const Metadata metadata, existing_topics(session.cluster(), topics_of(returns)));
  TRIBUTARY_ASSIGN(const OffsetList ends, list_offsets(session.cluster(), metadata, kLatest));
  TRIBUTARY_ASSIGN(const OffsetList stable_ends,
                   list_offsets(session.cluster(), metadata, kLatest, Isolation::kReadCommitted));
  TRIBUTARY_ASSIGN(const OffsetList starts, list_offsets(session.cluster(), metadata, kEarliest));
  std::vector<FailbackCut> cuts;
  for (const LinkReturn& offer : returns) {
    const auto common = link::parse_mirror_topic(offer.record.text).value_or(link::MirrorTopic{}).ends;
    if (common.empty())
      return fail(Errc::kCorruption, fmt::format("a broker returned a malformed report on {}", offer.topic));
    const TopicInfo* topic = metadata.find(offer.topic);
    for (size_t i = 0; i < topic->partitions.size(); ++i) {
      const PartitionInfo& partition = topic->partitions[i];
      TRIBUTARY_ASSIGN(const Offset until, offset_in(ends, {offer.topic, partition.index}, "end"));
      TRIBUTARY_ASSIGN(const Offset start, offset_in(starts, {offer.topic, partition.index}, "start"));
      cuts.push_back({offer.topic,
                      partition.index,
                      partition.leader,
                      start,
                      std::min(i < common.size() ? common[i] : 0, until),
                      until,
                      {},
                      trim_of(offer, static_cast<size_t>(partition.index))});
      TRIBUTARY_ASSIGN(cuts.back().stable,
                       offset_in(stable_ends, {offer.topic, partition.index}, "last stable"));
    }
  }
  return cuts;
}

// Reads only the partitions that have grown since the `earlier` count. A failback must remain possible if the
// records that it deletes are unreadable.
Status count_all_losses(Session& session, std::vector<FailbackCut>& cuts,
                        const std::vector<FailbackCut>& earlier, const LinkFailbackOptions& options) {
  std::map<PartitionId, const FailbackCut*> known;
  for (const FailbackCut& cut : earlier) known[{cut.topic, cut.partition}] = &cut;
  for (FailbackCut& cut : cuts) {
    if (const FailbackCut* before = known[{cut.topic, cut.partition}]; before && before->end == cut.end) {
      cut.records = before->records;
      cut.aborted = before->aborted;
      continue;
    }
    const Status counted = count_losses(session, cut);
    if (counted) continue;
    if (options.dry_run || options.lossless || counted.error().code == Errc::kCancelled) return counted;
    session.report.warn_last("cannot determine which records the failback deletes or aborts: " +
                             counted.error().message);
    break;
  }
  return {};
}

Status check_lossless(const std::vector<FailbackCut>& cuts) {
  for (const FailbackCut& cut : cuts) {
    if (cut.stable < cut.end)
      return fail(Errc::kDenied,
                  fmt::format("{}-{} has an open transaction, so --lossless has changed nothing. Stop its "
                              "producer, and wait until it times out or end it with 'tributary txn abort'",
                              cut.topic, cut.partition));
    const int64_t records = cut.records.value() + cut.aborted.value().records;
    if (records == 0) continue;
    return fail(
        Errc::kDenied,
        fmt::format("{}-{} has {} that the other cluster lacks, so --lossless has changed nothing. In "
                    "the last step of a failback, complete the failback and the promotion in that cluster "
                    "first. Otherwise, stop the producers, save the records of all partitions that --dry-run "
                    "counts, and omit --lossless",
                    cut.topic, cut.partition, number_of(records, "record")));
  }
  return {};
}

void note_open_transactions(Session& session, const std::vector<FailbackCut>& cuts) {
  for (const FailbackCut& cut : cuts) {
    if (cut.stable >= cut.end || cut.end == cut.common) continue;
    session.report.warn_last(fmt::format(
        "{}-{} has an open transaction at offset {}, so neither --read-committed nor an aggregation flow can "
        "read "
        "the records after it. Before you save records or fail back, wait until it times out, or end it with "
        "'tributary txn abort'",
        cut.topic, cut.partition, cut.stable));
  }
}

void note_compacted_topics(Session& session, const std::vector<FailbackCut>& cuts) {
  std::set<std::string> topics;
  for (const FailbackCut& cut : cuts)
    if (cut.end > cut.common || cut.stable < cut.end) topics.insert(cut.topic);
  for (const std::string& topic : topics) {
    const auto policy =
        read_config(session.cluster(), {ConfigResource::Type::kTopic, topic}, "cleanup.policy");
    if (policy && policy->find("compact") != std::string::npos)
      session.report.note(
          fmt::format("{} is compacted: a failback deletes all records of each partition that it truncates, "
                      "and the link copies them again",
                      topic));
  }
}

Status count_again(Session& session, const std::vector<LinkReturn>& returns, std::vector<FailbackCut>& cuts,
                   const LinkFailbackOptions& options) {
  TRIBUTARY_ASSIGN(auto now, cuts_of(session, returns));
  TRIBUTARY_TRY(count_all_losses(session, now, cuts, options));
  cuts = std::move(now);
  return options.lossless ? check_lossless(cuts) : Status{};
}

// A transaction can still commit until it is fenced. The second confirmation is for a block that somebody
// else has ended.
Status prepare_while_blocked(Session& session, FailbackBlock& block, const std::vector<LinkReturn>& returns,
                             std::vector<FailbackCut>& cuts, const LinkFailbackOptions& options) {
  TRIBUTARY_TRY(block.confirm());
  TRIBUTARY_TRY(count_again(session, returns, cuts, options));
  note_compacted_topics(session, cuts);
  TRIBUTARY_TRY(fence_open_transactions(session, cuts, options));
  if (std::ranges::any_of(cuts, [](const FailbackCut& cut) { return cut.stable < cut.end; }))
    TRIBUTARY_TRY(count_again(session, returns, cuts, options));
  TRIBUTARY_TRY(rewind_groups(session, cuts));
  return block.confirm();
}

// Returns false if a broker has refused.
Result<bool> start_failback(Session& session, const std::vector<LinkReturn>& returns,
                            std::vector<FailbackCut>& cuts, const LinkFailbackOptions& options) {
  FailbackBlock block(session, options, topics_of(returns));
  if (auto begun = block.begin(); !begun.value_or(false)) return begun;
  if (const Status ready = prepare_while_blocked(session, block, returns, cuts, options); !ready) {
    block.cancel(ready.error());
    return tl::unexpected(ready.error());
  }
  return block.replace_with(returns, cuts);
}

void note_side_effects(Session& session, const LinkStatus& link, const std::vector<LinkReturn>& returns,
                       const std::vector<FailbackCut>& cuts) {
  std::set<std::string> shortened;
  for (const FailbackCut& cut : cuts) {
    note_aborted_records(session, cut);
    if (cut.end > cut.common && cut.records != 0) shortened.insert(cut.topic);
  }
  note_repeated_aggregation(session, shortened);
  note_uncopied_groups(session, link, topics_of(returns));
  SourceTopics sources;
  for (const LinkReturn& offer : returns)
    sources[offer.topic] = link::parse_mirror_topic(offer.record.text).value_or(link::MirrorTopic{}).topic;
  note_diverged_subjects(session, link, sources);
}

}  // namespace

std::optional<int64_t> FailbackCut::trimmed_offsets() const {
  if (!trimmed_until) return std::nullopt;
  return std::max<Offset>(std::min(*trimmed_until, common) - start, 0);
}

Json to_json(const FailbackCut& cut) {
  return {{"topic", cut.topic},
          {"partition", cut.partition},
          {"common_end", cut.common},
          {"end", cut.end},
          {"cut_offsets", cut.end - cut.common},
          {"cut_records", or_null(cut.records)},
          {"aborted_records", cut.aborted ? Json(cut.aborted->records) : Json()},
          {"first_aborted", cut.aborted ? or_null(cut.aborted->first) : Json()},
          {"trimmed_offsets", or_null(cut.trimmed_offsets())}};
}

Result<std::optional<std::vector<FailbackCut>>> link_failback(Session& session,
                                                              const LinkFailbackOptions& options) {
  TRIBUTARY_ASSIGN(const LinkStatus link, find_link_with_trims(session, options.name));
  TRIBUTARY_ASSIGN(const auto returns, choose(session, link, options));
  note_earlier_blocks(session, link, topics_of(returns));
  TRIBUTARY_ASSIGN(auto cuts, cuts_of(session, returns));
  for (const LinkReturn& offer : returns) TRIBUTARY_TRY(check_trims(session, offer, cuts, options));
  TRIBUTARY_TRY(count_all_losses(session, cuts, {}, options));
  if (options.lossless) TRIBUTARY_TRY(check_lossless(cuts));
  TRIBUTARY_TRY(check_groups(session, cuts, options));
  if (options.dry_run) {
    note_open_transactions(session, cuts);
    note_compacted_topics(session, cuts);
    TRIBUTARY_TRY(fence_open_transactions(session, cuts, options));
  } else {
    TRIBUTARY_ASSIGN(const bool started, start_failback(session, returns, cuts, options));
    if (!started) return std::nullopt;
  }
  if (options.topics.empty()) report_blocked(session, link);
  note_side_effects(session, link, returns, cuts);
  return cuts;
}

}  // namespace tributary::ops
