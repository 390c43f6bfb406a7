#include "tributary/link/promotion.h"

#include "tributary/link/plan.h"

namespace tributary::link {
namespace {

using State = MirrorTopicState;

template <typename Visit>
void for_each_on_its_way(const PromotionView& here, Visit visit) {
  here.mirrors.for_each_unsettled([&](const std::string& name, const MirrorTopic& mirror) {
    if (awaits_leaders(mirror) && coordinator_of(mirror.link, here.image) == here.self)
      visit(name, mirror, here.image.find_topic(name));
  });
}

}  // namespace

bool awaits_leaders(const MirrorTopic& mirror) {
  return is_on_its_way(mirror.state) ||
         (mirror.state == State::kMirror && mirror.handover.step == HandoverStep::kCatchingUp);
}

std::set<NodeId> leaders_to_ask(const PromotionView& here) {
  std::set<NodeId> leaders;
  for_each_on_its_way(here, [&](const auto&, const auto&, const control::TopicPtr& topic) {
    if (!topic) return;
    for (const auto& partition : topic->partitions) leaders.insert(partition.leader);
  });
  leaders.erase(kNoNode);
  return leaders;
}

namespace {

// Returns null if not all leaders have reported their end.
std::optional<std::vector<Offset>> all_ends(const std::string& name, const control::TopicPtr& topic,
                                            const LeadersEnds& ends) {
  std::vector<Offset> all;
  for (size_t i = 0; topic && i < topic->partitions.size(); ++i) {
    const auto end = ends.find({name, static_cast<int32_t>(i)});
    if (end == ends.end()) return std::nullopt;
    all.push_back(end->second);
  }
  return all;
}

std::string_view last_word_of(State state) {
  return state == State::kPromoting ? kCopied : state == State::kDetaching ? kPromoted : kCaughtUp;
}

// A restored mirror must not be promoted: that would abort the transactions that its source ends later.
void end_step(MirrorTopic& mirror, bool exists) {
  auto resumed = parse_mirror_topic(mirror.resumes);
  if (resumed && exists && mirror.state == State::kPromoting) {
    resumed->own_id = mirror.own_id;
    resumed->predecessor = mirror.predecessor_of(mirror.own_id);
    resumed->is_restored = true;
    mirror = std::move(*resumed);
    return;
  }
  if (mirror.state == State::kMirror) {
    mirror.handover.step = HandoverStep::kReady;
    return;
  }
  mirror.resumes.clear();
  mirror.state = mirror.state == State::kPromoting ? State::kDetaching : State::kPromoted;
}

// The records of the transactions that the mirror has aborted do not count as copied.
void note_departure(MirrorTopic::FormerSource& source, const std::string& name, std::vector<Offset> ends,
                    const LeadersEnds& aborted) {
  for (int32_t partition = 0; Offset& end : ends) {
    if (const auto some = aborted.find({name, partition}); some != aborted.end()) end -= some->second;
    if (const auto shifts = source.shifts.find(partition++); shifts != source.shifts.end())
      end = shifts->second.there(end);
  }
  source.lineage = cut(std::move(source.lineage), ends);
}

void rejoin(MirrorTopic& mirror, const std::vector<Offset>& log_ends) {
  for (size_t i = 0; i < log_ends.size(); ++i)
    mirror.shifts[static_cast<int32_t>(i)].rejoin(common_end(mirror, static_cast<int32_t>(i)), log_ends[i]);
  std::erase_if(mirror.shifts, [](const auto& one) { return one.second.all.empty(); });
  if (mirror.shifts.empty()) mirror.former_sources.clear();
  mirror.ends.clear();
  mirror.state = State::kMirror;
}

}  // namespace

// If a topic has been deleted, its next step does not wait for any leader.
std::map<std::string, MirrorTopic> next_steps(const PromotionView& here, const LeadersWords& said,
                                              const LeadersEnds& ends, const LeadersEnds& aborted) {
  std::map<std::string, MirrorTopic> steps;
  for_each_on_its_way(here, [&](const std::string& name, MirrorTopic mirror, const control::TopicPtr& topic) {
    const std::string done(last_word_of(mirror.state));
    bool all_done = mirror.state != State::kRejoining;
    for (size_t i = 0; topic && i < topic->partitions.size(); ++i)
      all_done &= said.contains({name, static_cast<int32_t>(i), done});
    const bool needs_ends =
        mirror.state == State::kRejoining || (mirror.state == State::kDetaching && mirror.ends.empty());
    auto known = needs_ends ? all_ends(name, topic, ends) : std::nullopt;
    if (all_done) {
      end_step(mirror, topic != nullptr);
      if (mirror.state == State::kPromoted) mirror.promoted_at = here.image.offset();
    } else if (!known) {
      return;
    } else if (mirror.state == State::kRejoining) {
      if (!mirror.former_sources.empty())
        note_departure(mirror.former_sources.front(), name, *known, aborted);
      rejoin(mirror, *known);
    } else {
      mirror.ends = std::move(*known);
      if (mirror.link != kArchiveLink) mirror.own_id = topic->id;
    }
    steps.emplace(name, std::move(mirror));
  });
  return steps;
}

}  // namespace tributary::link
