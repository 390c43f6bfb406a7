// The routes that take a schema: to register it, to look it up, and to test it.
#include <fmt/ranges.h>

#include "rest/candidate.h"
#include "rest/configs.h"
#include "tributary/base/crc32c.h"

namespace tributary::schema::rest {
namespace {

constexpr size_t kLongestSubject = 1000, kMostVersions = 10'000, kMostStoredBytes = 512 << 20;
constexpr int64_t kLeastSkippedIds = 10'000, kMostSkippedIds = 1'000'000;

Answer<void> check_name(const std::string& subject) {
  const std::string_view name = split_subject(subject).name;
  const bool has_control =
      std::ranges::any_of(subject, [](char c) { return std::iscntrl(static_cast<uint8_t>(c)); });
  if (name.empty() || subject.size() > kLongestSubject || has_control || subject.starts_with(":*:") ||
      name == "__GLOBAL" || name == "__EMPTY" || context_of(subject) == ".__GLOBAL")
    return refuse(
        kInvalidSubject,
        "The subject is not valid: it needs a name of up to {} bytes without control characters, and "
        "__GLOBAL and __EMPTY are reserved",
        kLongestSubject);
  return {};
}

constexpr uint32_t kSharedStarts = 36'000'000;  // it leaves ten million ids for later

// A restored topic may lack the last ids that were given, and other clusters may have records with them. So
// does an empty topic after the loss of a region. Then the ids go on at a distance that depends on the topic.
Answer<int32_t> next_id(Exchange& exchange) {
  const int64_t range = exchange.site.id_range;
  const auto [highest, noted_in] = exchange.store.highest_id(exchange.site.id_range);
  int64_t id = std::max<int64_t>(highest, range * kIdsInRange) + 1;
  const bool is_shared = range == kSharedIdRange;
  if (is_shared && noted_in.empty()) id += crc32c(as_bytes(exchange.site.cluster_id)) % kSharedStarts;
  if (noted_in != exchange.topic_id && (range > 0 || !noted_in.empty()))
    id += kLeastSkippedIds + crc32c(as_bytes(exchange.topic_id)) % (kMostSkippedIds - kLeastSkippedIds);
  while (is_shared && id <= INT32_MAX && !exchange.store.in_each_context(static_cast<int32_t>(id)).empty())
    ++id;
  if (id > std::min<int64_t>((range + 1) * kIdsInRange, INT32_MAX))
    return refuse(kNotPermitted,
                  "The ids of range {} are used up; set schema.registry.id.range to a free one", range);
  exchange.append({highest_id_record(static_cast<int32_t>(id), exchange.topic_id)});
  return static_cast<int32_t>(id);
}

void take_identity(const Version& same, Version& version) {
  version.id = same.id;
  version.guid = same.guid;
  version.definition = same.definition;
  version.is_normalized = same.is_normalized;
}

// Sets the id. A schema that the context has already keeps its id, and its text.
Answer<void> identify(Exchange& exchange, const Candidate& candidate, const std::vector<VersionPtr>& earlier,
                      Version& version) {
  const std::string_view context = context_of(version.subject);
  std::vector<VersionPtr> same;
  if (const VersionPtr deleted = candidate.find_among(earlier); deleted && deleted->link.empty())
    same.push_back(deleted);
  for (const Definition& definition : {candidate.definition, candidate.as_sent()}) {
    for (const Guid& guid : {definition.guid(), definition.digest()})
      if (VersionPtr other = candidate.find_among(exchange.store.in_context(guid, context, 1)))
        same.push_back(std::move(other));
  }
  if (!same.empty()) {
    take_identity(*same.front(), version);
    return {};
  }
  REST_ASSIGN(version.id, next_id(exchange));
  return {};
}

Answer<void> import_version(Exchange& exchange, const Candidate& candidate, Version& version) {
  if (candidate.id == 0)
    return refuse(kNotPermitted, "Subject '{}' is in import mode, so the request needs an id",
                  version.subject);
  version.id = candidate.id;
  if (candidate.number > 0) version.number = candidate.number;
  if (!candidate.is_normalized())
    version.definition = std::make_shared<const Definition>(candidate.as_sent());
  version.guid = candidate.guid.value_or(version.definition->guid());
  const auto with_guid = exchange.store.in_each_context(version.guid);
  if (candidate.guid && !with_guid.empty() && with_guid.front()->definition->text != version.definition->text)
    return refuse(kNotPermitted, "Another schema has the GUID {}", to_text(version.guid));
  const auto with_id = exchange.store.in_context(version.id, context_of(version.subject), 1);
  if (!with_id.empty() && !candidate.find_among(with_id))
    return refuse(kNotPermitted, "Another schema has the id {}", version.id);
  if (!with_id.empty()) take_identity(*with_id.front(), version);
  if (const VersionPtr taken = exchange.store.find(version.subject, version.number);
      taken && taken->id != version.id)
    return refuse(kNotPermitted, "Version {} of the subject has another schema, with the id {}",
                  taken->number, taken->id);
  const int32_t range = (version.id - 1) / kIdsInRange;
  const auto [highest, noted_in] = exchange.store.highest_id(range);
  if (version.id > highest && range != kSharedIdRange)
    exchange.append({highest_id_record(version.id, noted_in)});
  return {};
}

Answer<void> add_version(Exchange& exchange, const Candidate& candidate,
                         const std::vector<VersionPtr>& earlier, Version& version) {
  if (candidate.id > 0)
    return refuse(kNotPermitted, "Subject '{}' is not in import mode, so the request cannot name an id",
                  version.subject);
  if (candidate.number > 0 && candidate.number != version.number)
    return refuse(kInvalidSchema, "The next version is {}, not {}", version.number, candidate.number);
  REST_ASSIGN(const auto conflicts, candidate.conflicts_with(live_ones(earlier)));
  if (!conflicts.empty())
    return refuse(exchange.site.incompatible_code,
                  "The schema is incompatible with the subject '{}', whose level is {}. {}", version.subject,
                  name_of(*candidate.config().level), fmt::join(conflicts, "; "));
  return identify(exchange, candidate, earlier, version);
}

Answer<void> check_room(const Exchange& exchange, const std::vector<VersionPtr>& earlier) {
  if (earlier.size() >= kMostVersions || (!earlier.empty() && earlier.back()->number == INT32_MAX))
    return refuse(kTooLarge, "A subject has at most {} versions; delete some permanently", kMostVersions);
  if (exchange.store.totals().bytes >= kMostStoredBytes)
    return refuse(kTooLarge, "The registry has reached its limit of {} MiB; delete schemas permanently",
                  kMostStoredBytes >> 20);
  return {};
}

// Returns the live version that the request means, or null if it asks for a new one.
Answer<VersionPtr> find_registered(const Candidate& candidate, std::vector<VersionPtr> live, bool is_import) {
  if (candidate.must_be_latest && !live.empty()) live = {live.back()};
  const auto named = std::ranges::find(live, candidate.number, &Version::number);
  VersionPtr known = named != live.end() ? candidate.find_among({*named}) : nullptr;
  if (!known) known = candidate.find_among(live);
  if (!known) return nullptr;
  const bool has_id = candidate.id == 0 || candidate.id == known->id;
  if (!has_id && !is_import)
    return refuse(kOtherId, "The schema has the id {}, not {}", known->id, candidate.id);
  return has_id && (candidate.number == 0 || candidate.number == known->number) ? known : nullptr;
}

// The version may have got metadata and rules from the config.
Answer<VersionPtr> look_up_in(const Exchange& exchange, const std::string& subject) {
  REST_ASSIGN(const auto versions, exchange.versions(subject, exchange.flag("deleted")));
  REST_ASSIGN(Candidate candidate, Candidate::read(exchange, subject));
  VersionPtr found = candidate.find_among(versions);
  if (!found && has_defaults_or_overrides(candidate.config())) {
    candidate.inherit(versions.back().get());
    found = candidate.find_among(versions);
  }
  if (!found) return refuse(kNoSchema, "Schema not found");
  return found;
}

}  // namespace

// To hear the id of a schema that the subject has already, the right to read is enough.
Answer<Json> register_version(Exchange& exchange) {
  REST_ASSIGN(const std::string subject, exchange.subject(Right::kRead));
  REST_TRY(check_name(subject));
  const std::vector<VersionPtr> earlier = exchange.all_versions(subject), live = live_ones(earlier);
  const bool is_import = exchange.mode_of(subject) == Mode::kImport;
  const Version* previous = live.empty() || is_import ? nullptr : live.back().get();
  REST_ASSIGN(Candidate candidate, Candidate::read(exchange, subject, previous));
  // A change of the config's metadata or rules makes a new version of an old schema.
  const bool is_annotated = !is_import && has_defaults_or_overrides(candidate.config());
  if (is_annotated) candidate.inherit(previous);
  REST_ASSIGN(const VersionPtr known, find_registered(candidate, live, is_import));
  if (known) return exchange.show_version(*known);
  REST_TRY(exchange.need(Right::kWrite, subject));
  REST_TRY(exchange.check_writable(subject));
  REST_TRY(candidate.check_references_stay());
  REST_TRY(check_room(exchange, earlier));
  const int32_t next = earlier.empty() ? 1 : earlier.back()->number + 1;
  if (!is_import) {
    if (!is_annotated) candidate.inherit(previous);
    candidate.note_number(next);
    REST_TRY(check_applicable(candidate.config(), subject));
    REST_TRY(candidate.check_valid());
  }
  Version version{.subject = subject,
                  .number = next,
                  .guid = candidate.definition.guid(),
                  .definition = std::make_shared<const Definition>(candidate.definition),
                  .since = INT64_MAX,
                  .is_normalized = candidate.is_normalized()};
  REST_TRY(is_import ? import_version(exchange, candidate, version)
                     : add_version(exchange, candidate, earlier, version));
  exchange.append({record_of(version)});
  exchange.outcome.change =
      fmt::format("registered version {} of {:?} with the id {}", version.number, subject, version.id);
  return exchange.show_version(version);
}

Answer<Json> look_up(Exchange& exchange) {
  REST_ASSIGN(const std::string subject, exchange.subject(Right::kRead));
  Answer<VersionPtr> found = look_up_in(exchange, subject);
  for (const std::string& other : found ? std::vector<std::string>() : exchange.stand_ins(subject)) {
    auto there = look_up_in(exchange, other);
    if (there || there.error().code == kDenied) found = std::move(there);
    if (found) break;
  }
  if (!found) return tl::unexpected(std::move(found).error());
  return exchange.show_version(**found);
}

Answer<Json> test_compatibility(Exchange& exchange) {
  REST_ASSIGN(const std::string subject, exchange.subject(Right::kRead));
  std::vector<VersionPtr> versions = live_ones(exchange.all_versions(subject));
  const bool names_version = exchange.names.size() > 1;
  if (names_version && !(versions.empty() && (exchange.names[1] == "latest" || exchange.names[1] == "-1"))) {
    REST_ASSIGN(const VersionPtr version, exchange.version(subject, exchange.names[1], false));
    versions = {version};
  }
  REST_ASSIGN(Candidate candidate, Candidate::read(exchange, subject));
  if (!candidate.find_among(versions)) REST_TRY(candidate.check_valid());
  candidate.inherit(versions.empty() ? nullptr : versions.back().get());
  REST_ASSIGN(const auto conflicts, candidate.conflicts_with(std::move(versions)));
  Json json{{"is_compatible", conflicts.empty()}};
  if (exchange.flag("verbose")) json["messages"] = conflicts;
  return json;
}

}  // namespace tributary::schema::rest
