#include "erasures/cluster_survey.h"

#include "archive/hold_watch.h"
#include "archive/hourly_writer.h"
#include "erasures/erasure_peers.h"

namespace tributary::broker {
namespace {

using reports::ErasureCall;
using reports::ErasurePlace;
using reports::ErasureSelector;
using reports::ErasureSurvey;

// A replica that catches up, or that comes during a round, could get records from one that is searched later.
void check_replicas(const control::TopicPtr& before, const control::TopicPtr& after, ErasureSurvey& survey) {
  for (size_t index = 0; after && index < after->partitions.size(); ++index) {
    const control::PartitionImage& now = after->partitions[index];
    const control::PartitionImage* was =
        before && index < before->partitions.size() ? &before->partitions[index] : nullptr;
    for (const NodeId replica : now.replicas) {
      const bool is_settled = was != nullptr && std::ranges::contains(was->isr, replica) &&
                              std::ranges::contains(now.isr, replica) && now.leader != kNoNode &&
                              was->directories == now.directories;
      if (is_settled) continue;
      auto place = std::ranges::find(survey.places, place_of_broker(replica), &ErasurePlace::name);
      if (place == survey.places.end()) place = survey.places.insert(place, {place_of_broker(replica)});
      place->hold(fmt::format("its replica of partition {} is not in sync, or is being moved", index));
    }
  }
}

void add_earlier_archives(const control::Image& image, const std::string& archive, ErasureSurvey& survey) {
  const auto earlier =
      erasure::earlier_archives(image.find_config(control::ResourceType::kBroker, ""), archive);
  for (const auto& [key, name] : earlier)
    survey.places.emplace_back("earlier archive")
        .give_up(fmt::format("brokers have also stored records in {}, which they cannot search now. It may "
                             "have the only copy of tiered "
                             "records and backups, so move the objects to the present archive, unless you no "
                             "longer need them. When none is left there, confirm that with "
                             "'tributary config unset --broker-defaults {}', and repeat the erasure",
                             name, key));
}

std::set<std::string> sources_in_platform(const control::Image& image, const reports::Erasure& erasure) {
  std::set<std::string> clusters;
  for (const std::string& link : erasure.links) {
    const auto accounts =
        link::LinkAccounts::read(link, image.find_config(control::ResourceType::kBroker, ""));
    for (const auto& [name, account] : accounts.topics)
      if (!account.generations.empty() && account.generations.back().gone_ms == 0)
        clusters.insert(account.generations.back().cluster_id);
  }
  return clusters;
}

}  // namespace

Result<ErasureSurvey> ClusterSurvey::ask_disks(std::string_view ask, const ErasureSelector& selector) {
  ErasureSurvey all;
  for (const auto& [id, reply] : service_.peers->ask_all({std::string(ask), {}, {selector}}, goes_on_)) {
    if (!reply && (reply.error().code == Errc::kCancelled || reply.error().code == Errc::kTooLarge))
      return tl::unexpected(reply.error());
    if (!reply) {
      all.places.emplace_back(place_of_broker(id)).hold(reply.error().message);
      continue;
    }
    const ErasureSurvey& one = reply->survey;
    all.places.append_range(one.places);
    all.searched += one.searched;
    all.found += one.found;
    all.is_compacted |= one.is_compacted;
    all.copies.append_range(one.copies);
    all.leftovers.append_range(one.leftovers);
    all.ends.resize(std::max(all.ends.size(), one.ends.size()), -1);
    for (size_t i = 0; i < one.ends.size(); ++i) all.ends[i] = std::max(all.ends[i], one.ends[i]);
    TRIBUTARY_TRY(erasure::add_keys(all.keys, one.keys));
  }
  return all;
}

Status ClusterSurvey::visit_store(const ErasureSelector& selector, bool erases, erasure::CleanObjects& clean,
                                  ErasureSurvey& survey) {
  ArchiveService& archive = service_.archive;
  const control::ImagePtr image = service_.image();
  add_earlier_archives(*image, archive.store ? archive.store->name() : "", survey);
  if (!archive.store) return {};
  if (const Status allowed = erases ? archive.hold_watch->allow_writes() : Status(); !allowed) {
    survey.places.emplace_back("archive").hold(allowed.error().message);
    return {};
  }
  TRIBUTARY_ASSIGN(const auto sieve, erasure::Sieve::make(selector, {.catalog = service_.node.schemas.asking,
                                                                     .goes_on = goes_on_}));
  sieve->notes_keys = survey.is_compacted && !erases;
  Random random = Random::from_system();
  const control::TopicPtr present = image->find_topic(selector.topic);
  const erasure::StoreTerms terms{
      archive.hourly_writer->target(),
      service_.node.cluster_id,
      erases,
      topics_,
      random,
      service_.node.clock.wall_ms(),
      erasure::former_clusters(image->find_config(control::ResourceType::kBroker, ""),
                               present && selector.scope.takes(present->id)),
      sources_in_platform(*image, erasure_),
      erasure_.names};
  TRIBUTARY_ASSIGN(const auto places, erasure::visit_stored_copies(*sieve, terms, clean));
  for (const ErasurePlace& place : places) {
    if (std::tie(place.found, place.searched) > std::tie(survey.found, survey.searched))
      std::tie(survey.found, survey.searched) = std::tie(place.found, place.searched);
  }
  survey.places.append_range(places);
  return erasure::add_keys(survey.keys, sieve->noted_keys());
}

Result<ErasureSurvey> ClusterSurvey::search_once(ErasureSelector& selector) {
  TRIBUTARY_ASSIGN(ErasureSurvey survey, ask_disks(ErasureCall::kSearchDisks, selector));
  const control::TopicPtr topic = service_.image()->find_topic(selector.topic);
  if (topic && selector.ends.empty()) {
    survey.ends.resize(topic->partitions.size(), -1);
    if (const auto unknown = std::ranges::find(survey.ends, -1); unknown != survey.ends.end())
      return fail(
          Errc::kBusy,
          fmt::format("no leader has answered for {}-{}; try again when 'tributary cluster health' passes",
                      selector.topic, unknown - survey.ends.begin()));
    selector.ends = survey.ends;
  }
  erasure::CleanObjects clean;
  TRIBUTARY_TRY(visit_store(selector, false, clean, survey));
  return survey;
}

// The second search counts the earlier records of the keys.
Result<ErasureSurvey> ClusterSurvey::search(ErasureSelector& selector) {
  const control::TopicPtr topic = service_.image()->find_topic(selector.topic);
  if (topic) selector.topic_id = topic->id, selector.ends.clear();
  if (topic && !selector.scope.takes(topic->id)) selector.ends.resize(topic->partitions.size(), 0);
  // No topic has this ID, so all that have had the name count as earlier ones.
  if (selector.topic_id == Uuid()) selector.topic_id.bytes.fill(0xff);
  ++selector.revision;
  TRIBUTARY_ASSIGN(ErasureSurvey survey, search_once(selector));
  if (survey.keys.empty()) return survey;
  TRIBUTARY_TRY(erasure::add_keys(selector.keys, survey.keys));
  TRIBUTARY_ASSIGN(survey, search_once(selector));
  survey.keys.clear();
  return survey;
}

Result<ErasureSurvey> ClusterSurvey::erase(const ErasureSelector& selector, erasure::CleanObjects& clean) {
  const control::ImagePtr before = service_.image();
  TRIBUTARY_ASSIGN(ErasureSurvey survey, ask_disks(ErasureCall::kEraseDisks, selector));
  {
    const Lock lock(service_.store_work);
    TRIBUTARY_TRY(visit_store(selector, true, clean, survey));
  }
  check_replicas(before->find_topic(selector.topic), service_.image()->find_topic(selector.topic), survey);
  for (ErasurePlace& place : survey.places)
    if (place.found > 0) place.hold("it has just erased records, and checks that in the next round");
  return survey;
}

}  // namespace tributary::broker
