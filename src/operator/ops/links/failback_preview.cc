#include "links/failback_preview.h"

#include <fmt/format.h>

#include "tributary/link/failback_plan.h"
#include "tributary/ops/batches.h"

namespace tributary::ops {
namespace {

Result<Offset> offset_in(const OffsetList& list, const PartitionId& id, std::string_view which) {
  const auto found = list.find(id);
  if (found != list.end() && found->second.error == wire::ErrorCode::kNone) return found->second.offset;
  return fail(Errc::kBusy, fmt::format("{} partition {}: the {} offset is unknown, because its leader does "
                                       "not answer; see 'tributary cluster health'",
                                       id.first, id.second, which));
}

Offset entry_of(const std::vector<Offset>& offsets, int32_t partition) {
  return std::cmp_less(partition, offsets.size()) ? offsets[static_cast<size_t>(partition)] : 0;
}

Status survey(Session& session, FailbackCut& cut) {
  link::TailSurvey survey(cut.tail);
  const auto take = [&](const wire::BatchView& batch) {
    survey.take(batch);
    return Status{};
  };
  for (; survey.range(); survey.end_range()) {
    const auto [from, until] = *survey.range();
    TRIBUTARY_TRY(
        read_batches(session.cluster(), {{cut.topic, cut.tail.partition}, cut.leader, from, until}, take));
  }
  cut.tail = survey.tail();
  return {};
}

}  // namespace

Result<std::vector<FailbackCut>> find_cuts(Session& session, const std::vector<LinkReturn>& returns) {
  std::vector<std::string> names(returns.size());
  std::ranges::transform(returns, names.begin(), &LinkReturn::topic);
  TRIBUTARY_ASSIGN(const Metadata metadata, existing_topics(session.cluster(), names));
  TRIBUTARY_ASSIGN(const OffsetList ends, list_offsets(session.cluster(), metadata, kLatest));
  TRIBUTARY_ASSIGN(const OffsetList stable_ends,
                   list_offsets(session.cluster(), metadata, kLatest, Isolation::kReadCommitted));
  TRIBUTARY_ASSIGN(const OffsetList starts, list_offsets(session.cluster(), metadata, kEarliest));
  std::vector<FailbackCut> cuts;
  for (const LinkReturn& offer : returns) {
    TRIBUTARY_ASSIGN(const link::MirrorTopic record, link::parse_mirror_topic(offer.record.text));
    for (const PartitionInfo& partition : metadata.find(offer.topic)->partitions) {
      const PartitionId id{offer.topic, partition.index};
      FailbackCut& cut = cuts.emplace_back(FailbackCut{offer.topic, partition.leader, {partition.index}});
      link::Tail& tail = cut.tail;
      TRIBUTARY_ASSIGN(tail.start, offset_in(starts, id, "start"));
      TRIBUTARY_ASSIGN(tail.end, offset_in(ends, id, "end"));
      TRIBUTARY_ASSIGN(const Offset stable, offset_in(stable_ends, id, "last stable"));
      cut.has_open_transaction = stable < tail.end;
      tail.common = std::min(common_end(record, partition.index), tail.end);
      cut.knows_trims = offer.trimmed && offer.trimmed_age_ms;
      if (cut.knows_trims)
        tail.kept_until =
            link::kept_until(tail.common, tail.is_cut(), entry_of(*offer.trimmed, partition.index),
                             entry_of(offer.lacking, partition.index));
    }
  }
  return cuts;
}

Status survey_cuts(Session& session, const std::vector<LinkReturn>& returns, std::vector<FailbackCut>& cuts) {
  TRIBUTARY_ASSIGN(const Metadata all, session.cluster().metadata(std::nullopt));
  std::map<std::string_view, int64_t> generations;
  for (const LinkReturn& offer : returns)
    generations[offer.topic] = link::parse_mirror_topic(offer.record.text)->generation;
  for (FailbackCut& cut : cuts) {
    TRIBUTARY_TRY(survey(session, cut));
    const auto name = [&](std::string_view kind) {
      return link::side_topic_name(cut.topic, kind, generations[cut.topic],
                                   [&](const std::string& one) { return all.find(one) != nullptr; });
    };
    if (cut.tail.saved_records() > 0) cut.saved_topic = name("saved");
    if (cut.tail.keeps_some()) cut.kept_topic = name("kept");
  }
  return {};
}

}  // namespace tributary::ops
