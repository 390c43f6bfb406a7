#include "erasures/erasure_origins.h"

#include "erasures/missed_orders.h"
#include "tributary/link/recovery_order.h"

namespace tributary::broker {
namespace {

using reports::Erasure;
using reports::ErasurePlace;

ErasurePlace place_of_source(const erasure::Source& source, const Erasure& erasure) {
  ErasurePlace place{fmt::format("source {} of link {}", source.name.topic, source.name.link)};
  if (!erasure.follows_links) {
    place.give_up(
        "this cluster cannot prove that the source lacks the records; 'tributary platform erase' erases them "
        "in all clusters");
  } else if (!std::ranges::contains(erasure.links, source.name.link)) {
    place.give_up("it is not in the platform file, and may be Apache Kafka; delete the records there");
  }
  return place;
}

// For a source that has no part in the erasure. A named topic is then not in its cluster.
void note_left_out(const erasure::Source& source, const Erasure& erasure, ErasurePlace& place) {
  if (!source.is_optional && !std::ranges::contains(erasure.names, source.name.topic))
    place.give_up("that topic was not named, so it keeps its records");
}

// Decides whether a topic may take its next pass.
struct Pass {
  const Erasure& erasure;
  int64_t taken = 0;
  bool have_all_ended = true;

  bool waits_for(const Erasure& origin) {
    if (origin.step != Erasure::kErasing) return false;
    have_all_ended = false;
    return !erasure.follows_links || origin.clean_passes <= taken;
  }
  // A record comes to each cluster once, and may be copied within it.
  bool is_last() const { return have_all_ended || taken + 1 >= 2 * std::ssize(erasure.links); }
};

// The command gives the order to one cluster after the other.
Result<reports::ErasureReply> erasure_at(ErasureService& service, const std::string& link,
                                         const Erasure& erasure, const std::string& filter,
                                         const GoesOn& goes_on) {
  constexpr TimestampMs kLongestOrderMs = 20'000;
  const reports::ErasureCall status{std::string(reports::ErasureCall::kStatus), {erasure.id, {}}};
  auto there = service.peers->ask_source(link, status, goes_on);
  if (!there || !there->erasures.empty()) return there;
  if (std::abs(service.node.clock.wall_ms() - erasure.begun_ms) < kLongestOrderMs)
    return fail(Errc::kBusy, "its cluster has not got this erasure yet");
  TRIBUTARY_ASSIGN(const bool has_part, pass_on_order(service, link, erasure, filter, goes_on));
  return has_part ? fail(Errc::kBusy, "its cluster has just got this erasure") : there;
}

void check_source(const erasure::Source& source, const Result<reports::ErasureReply>& there, Pass& pass,
                  ErasurePlace& place) {
  if (!there) {
    const Errc code = there.error().code;
    const bool lasts = code == Errc::kUnsupported || code == Errc::kDenied || code == Errc::kTooLarge;
    return lasts ? place.give_up(there.error().message) : place.hold(there.error().message);
  }
  const auto own = std::ranges::find(there->erasures, source.name.topic, &Erasure::topic);
  if (own == there->erasures.end()) {
    note_left_out(source, pass.erasure, place);
  } else if (own->is_cancelled) {
    place.give_up("the erasure was cancelled there");
  } else if (!source.is_left && pass.waits_for(*own)) {
    place.hold("the erasure is still running there");
  }
}

// Records that the link had fetched before the source was erased may still be on their way.
void check_copies(const std::string& link, const std::vector<reports::ErasureCopy>& copies,
                  std::map<std::string, Offset>& goals, ErasurePlace& place) {
  for (const reports::ErasureCopy& copy : copies) {
    if (copy.link != link) continue;
    const std::string name = fmt::format("{}/{}", link, copy.name);
    const bool is_new = copy.source_end >= 0 && goals.try_emplace(name, copy.source_end).second;
    if (is_new || copy.source_end < 0 || copy.position < std::min(goals[name], copy.source_end))
      place.hold(fmt::format("the link has to catch up, or to be failed back: {}", copy.name));
  }
}

void check_replays(const std::vector<erasure::Source>& sources,
                   const std::vector<reports::ErasureCopy>& copies, std::map<std::string, Offset>& goals,
                   std::vector<ErasurePlace>& places) {
  std::set<std::string> links;
  for (const reports::ErasureCopy& copy : copies) links.insert(copy.link);
  for (const erasure::Source& source : sources) links.erase(source.name.link);
  for (const std::string& link : links) {
    ErasurePlace place{"records from link " + link};
    check_copies(link, copies, goals, place);
    if (place.state != ErasurePlace::kDone) places.push_back(std::move(place));
  }
}

// The copies wait for this topic's end, so it waits only until each has been found clean once.
void check_returns(const control::Image& image, const Erasure& erasure, std::vector<ErasurePlace>& places) {
  if (link::is_closed(image, erasure.topic))
    places.emplace_back("records set aside").hold("the restore of the topic has not ended");
  for (const Erasure& other : erasure::read_erasures(image, erasure.id)) {
    if (other.topic != erasure.topic && other.step == Erasure::kErasing && other.clean_passes == 0)
      places.emplace_back("records from " + other.topic).hold("some may return until that topic is erased");
  }
}

Result<std::vector<erasure::Source>> find_sources(ErasureService& service, const Erasure& erasure) {
  const control::ImagePtr image = service.image();
  TRIBUTARY_ASSIGN(const auto cluster, describe_topics(service, *image, false));
  return erasure::sources_of(cluster, erasure);
}

}  // namespace

Result<Origins> check_origins(ErasureService& service, const Erasure& erasure,
                              const reports::ErasureSelector& selector,
                              const std::vector<reports::ErasureCopy>& copies,
                              std::map<std::string, Offset>& goals, const GoesOn& goes_on) {
  Origins origins;
  Pass pass{erasure, selector.passes};
  const bool has_local_origins = !selector.origins.empty() || selector.scope.gets_records_back;
  bool has_awaited = has_local_origins;
  for (const Erasure& other : erasure::read_erasures(*service.image(), erasure.id)) {
    if (!selector.is_final && std::ranges::contains(selector.origins, other.topic) && pass.waits_for(other))
      origins.places.emplace_back("records from " + other.topic)
          .hold("more may come until that topic is erased");
  }
  if (!selector.is_final && selector.scope.gets_records_back && origins.places.empty())
    check_returns(*service.image(), erasure, origins.places);
  TRIBUTARY_ASSIGN(const auto sources, find_sources(service, erasure));
  for (const erasure::Source& source : sources) {
    ErasurePlace& place = origins.places.emplace_back(place_of_source(source, erasure));
    if (place.state != ErasurePlace::kDone) continue;
    const bool has_ended_there = selector.is_final;
    const auto there = erasure_at(service, source.name.link, erasure, selector.filter, goes_on);
    if (!there && there.error().code == Errc::kCancelled) return tl::unexpected(there.error());
    if (there) origins.elsewhere.append_range(there->topics());
    check_source(source, there, pass, place);
    if (source.is_left && place.state == ErasurePlace::kDone) origins.places.pop_back();
    if (source.is_left) continue;
    has_awaited = true;
    // The source may be down again, but it has had its erasure.
    if (has_ended_there && place.state == ErasurePlace::kPending) place = {place.name};
    if (!has_ended_there && place.state == ErasurePlace::kDone)
      check_copies(source.name.link, copies, goals, place);
  }
  if (!selector.is_final && has_local_origins && !has_pending(origins.places))
    check_replays(sources, copies, goals, origins.places);
  origins.have_passed = has_awaited && !selector.is_final && !has_pending(origins.places);
  origins.is_last_pass = pass.is_last();
  return origins;
}

Result<std::vector<ErasurePlace>> unreached_sources(ErasureService& service, const Erasure& erasure,
                                                    const std::vector<reports::ErasedTopic>& elsewhere) {
  TRIBUTARY_ASSIGN(const auto sources, find_sources(service, erasure));
  std::vector<ErasurePlace> places;
  for (const erasure::Source& source : sources) {
    ErasurePlace place = place_of_source(source, erasure);
    if (!std::ranges::contains(elsewhere, source.name.topic, &reports::ErasedTopic::topic))
      note_left_out(source, erasure, place);
    if (place.state != ErasurePlace::kDone) places.push_back(std::move(place));
  }
  return places;
}

}  // namespace tributary::broker
