#include "erasures/erasure_rounds.h"

#include <spdlog/spdlog.h>

#include "erasures/cluster_survey.h"
#include "erasures/copy_notes.h"
#include "erasures/erasure_origins.h"
#include "erasures/selector_files.h"
#include "tributary/link/plan.h"

namespace tributary::broker {
namespace {

using reports::Erasure;
using reports::ErasureCall;
using reports::ErasurePlace;
using reports::ErasureSelector;

constexpr std::chrono::milliseconds kShortestRoundPause{2'000}, kLongestRoundPause{60'000};
// While an erasure only waits, its searches take no more than a tenth of the time.
constexpr int kRestOfIdleRounds = 9;

std::vector<std::string> topics_of(const control::Image& image, const std::string& id) {
  std::vector<std::string> topics;
  for (Erasure& one : erasure::read_erasures(image, id)) topics.push_back(std::move(one.topic));
  return topics;
}

std::vector<NodeId> unfenced_brokers(const control::Image& image) {
  std::vector<NodeId> ids;
  for (const auto& [id, broker] : image.brokers()) ids.push_back(broker->fenced ? NodeId{~raw(id)} : id);
  return ids;
}

// Changes when a topic that others may wait for has come further.
int64_t progress_of(const std::vector<Erasure>& erasures) {
  int64_t steps = 0;
  for (const Erasure& one : erasures) steps += one.clean_passes + (one.step != Erasure::kErasing);
  return steps;
}

// A broker that was not done stays in the proof, even if it is decommissioned.
void keep_unfinished_brokers(std::vector<ErasurePlace>& places, const std::vector<ErasurePlace>& earlier,
                             const control::Image& image, bool has_asked) {
  for (const ErasurePlace& before : earlier) {
    if (before.state == ErasurePlace::kDone || !before.name.starts_with("broker ") ||
        std::ranges::contains(places, before.name, &ErasurePlace::name))
      continue;
    if (!std::ranges::contains(image.brokers() | std::views::keys, before.name, place_of_broker)) {
      places.emplace_back(before.name)
          .give_up("it has left the cluster; wipe its disks, and repeat the erasure");
    } else if (!has_asked) {
      places.emplace_back(before.name).hold(before.why);
    }
  }
}

// A place that has nothing left, such as a dropped table, still says what was erased there.
std::vector<ErasurePlace> with_earlier_counts(std::vector<ErasurePlace> places,
                                              const std::vector<ErasurePlace>& earlier) {
  const bool is_pending = has_pending(places);
  const bool is_whole =
      std::ranges::all_of(places, [](const ErasurePlace& one) { return one.state == ErasurePlace::kDone; });
  for (const ErasurePlace& before : earlier) {
    auto now = std::ranges::find(places, before.name, &ErasurePlace::name);
    if (now == places.end() && before.erased > 0) {
      now = places.insert(now, {before.name});
      if (is_pending) now->hold("it was not searched in the last round");
      if (!is_whole) now->give_up("it was not searched in the last round");
    }
    if (now != places.end()) now->erased += before.erased;
  }
  return places;
}

}  // namespace

Status spread_selectors(ErasureService& service, std::vector<ErasureSelector> selectors,
                        const GoesOn& goes_on) {
  const auto replies =
      service.peers->ask_all({std::string(ErasureCall::kKeep), {}, std::move(selectors)}, goes_on);
  const auto refused = std::ranges::find_if(replies, [](const auto& one) { return !one.second; });
  if (refused == replies.end() ||
      std::ranges::count_if(replies, [](const auto& one) { return one.second.has_value(); }) >= 2)
    return {};
  return fail(Errc::kBusy, fmt::format("too few brokers can store the filter; broker {}: {}",
                                       raw(refused->first), refused->second.error().message));
}

void ErasureRounds::on_image(const control::Image* before, const control::Image& now) {
  const auto settings_of = [](const control::Image& image) {
    return image.find_config(control::ResourceType::kBroker, "");
  };
  const control::ConfigMap* settings = settings_of(now);
  if (settings == nullptr) return;
  const auto first = settings->lower_bound(std::string(erasure::kErasurePrefix));
  if (first == settings->end() || !first->first.starts_with(erasure::kErasurePrefix)) return;
  const bool has_other_brokers = before == nullptr || unfenced_brokers(*before) != unfenced_brokers(now);
  if (has_other_brokers) has_other_brokers_ = true;
  if (has_other_brokers || settings_of(*before) != settings) job_.run_after(std::chrono::milliseconds(100));
}

bool ErasureRounds::is_running(const Erasure& erasure) const {
  const control::ImagePtr image = service_.image();
  const auto is_it = [&](const Erasure& one) {
    return one.topic == erasure.topic && one.step == erasure.step;
  };
  return !service_.is_stopping() && link::coordinator_of("@erasures", *image) == service_.node.node_id &&
         std::ranges::any_of(erasure::read_erasures(*image, erasure.id), is_it);
}

void ErasureRounds::tell_of_delays(const std::vector<Erasure>& erasures, bool coordinates) {
  constexpr TimestampMs kLateMs = 3'600'000;
  const auto late = std::ranges::find_if(erasures, [&](const Erasure& one) {
    return coordinates && one.state() == ErasurePlace::kPending &&
           service_.node.clock.wall_ms() - one.begun_ms > kLateMs;
  });
  if (late == erasures.end()) return service_.node.problems.clear("erasure_pending");
  service_.node.problems.raise(
      {"erasure_pending", "",
       fmt::format(
           "an erasure of {} has been pending for more than an hour; see 'tributary erasure status {}'",
           late->topic, late->id),
       HealthProblem::Severity::kWarning});
}

void ErasureRounds::take_turn() {
  const Clock& clock = service_.node.clock;
  const control::ImagePtr image = service_.image();
  std::vector<Erasure> erasures = erasure::read_erasures(*image);
  if (service_.selectors->tidy(erasures, clock.monotonic_ns())) job_.run_after(kLongestRoundPause);
  const bool coordinates = link::coordinator_of("@erasures", *image) == service_.node.node_id;
  tell_of_delays(erasures, coordinates);
  const int64_t progress = progress_of(erasures);
  const bool has_progress = std::exchange(progress_, progress) != progress;
  const bool hurries = has_other_brokers_.exchange(false) || has_progress;
  std::map<std::string, Memory> memories;
  for (Erasure& one : erasures) {
    if (one.step == Erasure::kEnded || !is_running(one)) continue;
    const std::string key = erasure::erasure_key(one);
    Memory& memory = memories[key] = std::move(memories_[key]);
    const int64_t began_ns = clock.monotonic_ns();
    if (hurries)
      memory.idle_rounds = 0,
      memory.due_ns =
          std::min(memory.due_ns, began_ns + std::chrono::nanoseconds(kShortestRoundPause).count());
    if (began_ns >= memory.due_ns || one.step == Erasure::kClosing) {
      const Status advanced = advance(one, memory);
      if (!advanced && advanced.error().code != Errc::kCancelled)
        spdlog::warn("cannot store the progress of erasure {}, will retry: {}", one.id,
                     advanced.error().message);
      const std::chrono::nanoseconds taken(clock.monotonic_ns() - began_ns);
      const auto backoff =
          std::min(kShortestRoundPause * (1 << std::min(memory.idle_rounds / 2, 5)), kLongestRoundPause);
      const auto pause = std::max<std::chrono::nanoseconds>(
          backoff, memory.idle_rounds > 2 ? kRestOfIdleRounds * taken : taken.zero());
      memory.due_ns = clock.monotonic_ns() + pause.count();
    }
    job_.run_after(std::chrono::ceil<std::chrono::milliseconds>(
        std::chrono::nanoseconds(memory.due_ns - clock.monotonic_ns())));
  }
  memories_ = std::move(memories);
}

Status ErasureRounds::advance(Erasure& erasure, Memory& memory) {
  const control::ImagePtr image = service_.image();
  const auto stored = erasure::read_erasures(*image, erasure.id);
  const auto present = std::ranges::find(stored, erasure.topic, &Erasure::topic);
  if (present == stored.end() || present->step != erasure.step) return {};
  erasure = *present;
  ++memory.idle_rounds;
  if (erasure.step == Erasure::kClosing) {
    TRIBUTARY_TRY(close(erasure));
  } else {
    std::vector<ErasurePlace> places;
    const Status ran = run_round(erasure, memory, places);
    if (!ran && ran.error().code == Errc::kCancelled) return ran;
    if (!ran) places.emplace_back("coordinator").hold(ran.error().message);
    keep_unfinished_brokers(places, erasure.places, *service_.image(), ran.has_value());
    erasure.places = with_earlier_counts(std::move(places), erasure.places);
    if (!has_pending(erasure.places)) erasure.step = Erasure::kClosing;
  }
  const std::string text = erasure::to_setting(erasure);
  return text == erasure::to_setting(*present)
             ? Status()
             : service_.peers->store(*image, {{erasure::erasure_key(erasure), text}});
}

// A broker that is down deletes its copy when it starts. Only a cancelled erasure does not wait for that.
Status ErasureRounds::close(Erasure& erasure) {
  const ErasureCall forget{std::string(ErasureCall::kForget), {erasure.id, erasure.topic}};
  std::erase_if(erasure.places, [](const ErasurePlace& one) {
    return one.name == "filter" && one.state == ErasurePlace::kPending;
  });
  for (const auto& [id, reply] : service_.peers->ask_all(forget, [] { return true; })) {
    if (reply || erasure.is_cancelled) continue;
    erasure.places.emplace_back("filter").hold(
        fmt::format("broker {} still has it: {}", raw(id), reply.error().message));
    return {};
  }
  erasure.step = Erasure::kEnded;
  erasure.ended_ms = service_.node.clock.wall_ms();
  spdlog::info("erasure {} of {} has ended: {}", erasure.id, erasure.topic, erasure.state());
  return {};
}

// Returns null if no broker has it.
Result<std::optional<ErasureSelector>> ErasureRounds::recall(const Erasure& erasure, const GoesOn& goes_on) {
  std::optional<ErasureSelector> newest;
  Status all_told;
  for (auto& [id, reply] :
       service_.peers->ask_all({std::string(ErasureCall::kRecall), {erasure.id, erasure.topic}}, goes_on)) {
    if (!reply)
      all_told = fail(Errc::kBusy,
                      fmt::format("only broker {} may have the filter: {}", raw(id), reply.error().message));
    if (reply && !reply->selectors.empty() && (!newest || newest->revision < reply->selectors[0].revision))
      newest = std::move(reply->selectors[0]);
  }
  if (!newest) TRIBUTARY_TRY(all_told);
  return newest;
}

Status ErasureRounds::search_again(const Erasure& erasure, ErasureSelector& selector, const GoesOn& goes_on) {
  TRIBUTARY_TRY(
      ClusterSurvey(service_, erasure, topics_of(*service_.image(), erasure.id), goes_on).search(selector));
  return spread_selectors(service_, {selector}, goes_on);
}

// Adds a topic to the erasure, or makes it take more of one. That can begin a part anew that has ended.
Status ErasureRounds::extend(const control::Image& image, Erasure part, ErasureSelector selector,
                             const GoesOn& goes_on) {
  part.topic = selector.topic;
  part.scope = selector.scope;
  part.places.clear();
  part.clean_passes = 0;
  const auto parts = erasure::read_erasures(image, part.id);
  const auto earlier = std::ranges::find(parts, part.topic, &Erasure::topic);
  if (earlier != parts.end()) {
    part.scope.widen(earlier->scope);
    selector.scope = part.scope;
    part.places = earlier->places;
    for (ErasurePlace& place : part.places) place.hold("the erasure has just found more that belongs to it");
    TRIBUTARY_ASSIGN(const auto kept, recall(part, goes_on));
    selector.revision = kept ? kept->revision + 1 : 0;
  }
  TRIBUTARY_TRY(spread_selectors(service_, {selector}, goes_on));
  TRIBUTARY_TRY(service_.peers->store(image, {{erasure::erasure_key(part), erasure::to_setting(part)}}));
  // Brokers delete the selector of a part that has ended.
  return earlier != parts.end() ? spread_selectors(service_, {selector}, goes_on) : Status();
}

// A restore, a replay or a failback may have copied the records to another topic meanwhile, and a source may
// have copies that were not known at first. Returns places for those that it must not erase.
Result<std::vector<ErasurePlace>> ErasureRounds::add_new_copies(
    const Erasure& erasure, const ErasureSelector& selector,
    const std::vector<reports::ErasedTopic>& elsewhere, const std::vector<std::string>& leftovers,
    const GoesOn& goes_on) {
  TRIBUTARY_TRY(service_.notes->catch_up());
  const control::ImagePtr image = service_.image();
  TRIBUTARY_ASSIGN(auto cluster, describe_topics(service_, *image, true));
  cluster.names.insert_range(leftovers);
  TRIBUTARY_ASSIGN(auto found, erasure::find_topics(cluster, erasure, elsewhere));
  const std::vector<Erasure> parts = erasure::read_erasures(*image, erasure.id);
  std::vector<ErasurePlace> refused;
  bool has_grown = false;
  for (ErasureSelector& one : found) {
    const auto known = std::ranges::find(parts, one.topic, &Erasure::topic);
    if (one.is_gone || (known != parts.end() && !reports::ErasureScope(known->scope).widen(one.scope)))
      continue;
    if (!one.objection.empty()) {
      refused.emplace_back("copies in " + one.topic).give_up(one.objection);
      continue;
    }
    std::tie(one.id, one.filter) = std::tie(selector.id, selector.filter);
    TRIBUTARY_TRY(extend(*image, erasure, std::move(one), goes_on));
    has_grown = true;
  }
  if (has_grown) return fail(Errc::kBusy, "it has just found more copies");
  return refused;
}

Status ErasureRounds::run_round(Erasure& erasure, Memory& memory, std::vector<ErasurePlace>& places) {
  const GoesOn goes_on = [&, checked_ns = int64_t{0}, result = true]() mutable {
    const int64_t now_ns = service_.node.clock.monotonic_ns();
    if (now_ns - checked_ns > 100'000'000) checked_ns = now_ns, result = is_running(erasure);
    return result;
  };
  TRIBUTARY_ASSIGN(std::optional<ErasureSelector> selector, recall(erasure, goes_on));
  if (!selector) {
    places.emplace_back("filter").give_up(
        "no broker has it any more, because their disks were lost; erase the records again");
    return {};
  }
  const control::TopicPtr topic = service_.image()->find_topic(erasure.topic);
  if (topic ? topic->id != selector->topic_id : selector->topic_id.is_zero()) {
    selector->is_final &= !selector->scope.gets_records_back;
    TRIBUTARY_TRY(search_again(erasure, *selector, goes_on));
  }
  if (std::exchange(memory.revision, selector->revision) != selector->revision) memory.clean.clear();
  TRIBUTARY_ASSIGN(auto survey,
                   ClusterSurvey(service_, erasure, topics_of(*service_.image(), erasure.id), goes_on)
                       .erase(*selector, memory.clean));
  places = std::move(survey.places);
  if (std::ranges::any_of(places, [](const ErasurePlace& one) { return one.erased > 0; }))
    memory.idle_rounds = 0;
  if (!has_pending(places)) erasure.clean_passes = selector->passes + 1;
  TRIBUTARY_ASSIGN(const auto origins,
                   check_origins(service_, erasure, *selector, survey.copies, memory.goals, goes_on));
  places.append_range(origins.places);
  TRIBUTARY_ASSIGN(const auto refused,
                   add_new_copies(erasure, *selector, origins.elsewhere, survey.leftovers, goes_on));
  places.append_range(refused);
  if (origins.have_passed) {
    selector->is_final = origins.is_last_pass;
    ++selector->passes;
    memory.goals.clear();
    memory.idle_rounds = 0;
    TRIBUTARY_TRY(search_again(erasure, *selector, goes_on));
    return fail(Errc::kBusy, "the next round takes the records that have been copied meanwhile");
  }
  return {};
}

}  // namespace tributary::broker
