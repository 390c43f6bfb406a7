// The routes that take a schema: to register it, to look it up, and to test it.
#include <fmt/ranges.h>

#include "rest/candidate.h"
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

// A restored topic may lack the last ids that were given, and other clusters may have records with them. So
// does an empty topic after the loss of a region. Then the ids go on at a distance that depends on the topic.
Answer<int32_t> next_id(Exchange& exchange) {
  const int64_t range = exchange.site.id_range;
  const auto [highest, noted_in] = exchange.store.highest_id(exchange.site.id_range);
  int64_t id = std::max<int64_t>(highest, range * kIdsInRange) + 1;
  if (noted_in != exchange.topic_id && (range > 0 || !noted_in.empty()))
    id += kLeastSkippedIds + crc32c(as_bytes(exchange.topic_id)) % (kMostSkippedIds - kLeastSkippedIds);
  if (id > (range + 1) * kIdsInRange)
    return refuse(kNotPermitted,
                  "The ids of range {} are used up; set schema.registry.id.range to a free one", range);
  exchange.append({highest_id_record(static_cast<int32_t>(id), exchange.topic_id)});
  return static_cast<int32_t>(id);
}

// Sets the id. A schema that the context has already keeps its id, and its text.
Answer<void> identify(Exchange& exchange, const Candidate& candidate, const std::vector<VersionPtr>& earlier,
                      Version& version) {
  const std::string_view context = context_of(version.subject);
  Definition as_sent = candidate.definition;
  as_sent.text = candidate.sent_text;
  std::vector<VersionPtr> same;
  if (const VersionPtr deleted = candidate.find_among(earlier); deleted && deleted->link.empty())
    same.push_back(deleted);
  for (const Guid& guid : {candidate.definition.guid(), as_sent.guid()}) {
    for (const VersionPtr& other : exchange.store.in_context(guid, context, 1))
      if (other->definition->type == as_sent.type) same.push_back(other);
  }
  if (!same.empty()) {
    version.id = same.front()->id;
    version.definition = same.front()->definition;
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
  const auto with_id = exchange.store.in_context(version.id, context_of(version.subject), 1);
  if (!with_id.empty() && !candidate.find_among(with_id))
    return refuse(kNotPermitted, "Another schema has the id {}", version.id);
  if (!with_id.empty()) version.definition = with_id.front()->definition;
  if (const VersionPtr taken = exchange.store.find(version.subject, version.number);
      taken && taken->id != version.id)
    return refuse(kNotPermitted, "Version {} of the subject has another schema, with the id {}",
                  taken->number, taken->id);
  const auto [highest, noted_in] = exchange.store.highest_id((version.id - 1) / kIdsInRange);
  if (version.id > highest) exchange.append({highest_id_record(version.id, noted_in)});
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
    return refuse(kIncompatible, "The schema is incompatible with the subject '{}', whose level is {}. {}",
                  version.subject, name_of(*exchange.config_of(version.subject).level),
                  fmt::join(conflicts, "; "));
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

}  // namespace

// To hear the id of a schema that the subject has already, the right to read is enough.
Answer<Json> register_version(Exchange& exchange) {
  REST_ASSIGN(const std::string subject, exchange.subject(Right::kRead));
  REST_TRY(check_name(subject));
  REST_ASSIGN(Candidate candidate, Candidate::read(exchange, subject));
  const std::vector<VersionPtr> earlier = exchange.all_versions(subject), live = live_ones(earlier);
  const bool is_import = exchange.mode_of(subject) == Mode::kImport;
  if (const VersionPtr known = candidate.find_among(live)) {
    const bool has_id = candidate.id == 0 || candidate.id == known->id;
    if (has_id && (candidate.number == 0 || candidate.number == known->number))
      return exchange.show_version(*known);
    if (!has_id && !is_import)
      return refuse(kOtherId, "The schema has the id {}, not {}", known->id, candidate.id);
  }
  REST_TRY(exchange.need(Right::kWrite, subject));
  REST_TRY(exchange.check_writable(subject));
  if (!is_import) REST_TRY(candidate.check_valid());
  REST_TRY(candidate.check_references_stay());
  REST_TRY(check_room(exchange, earlier));
  if (!live.empty() && !is_import) candidate.inherit(*live.back()->definition);
  Version version{.subject = subject,
                  .number = earlier.empty() ? 1 : earlier.back()->number + 1,
                  .definition = std::make_shared<const Definition>(candidate.definition),
                  .since = INT64_MAX};
  REST_TRY(is_import ? import_version(exchange, candidate, version)
                     : add_version(exchange, candidate, earlier, version));
  version.guid = version.definition->guid();
  exchange.append({record_of(version)});
  exchange.outcome.change =
      fmt::format("registered version {} of {:?} with the id {}", version.number, subject, version.id);
  return exchange.show_version(version);
}

Answer<Json> look_up(Exchange& exchange) {
  REST_ASSIGN(const std::string subject, exchange.subject(Right::kRead));
  REST_ASSIGN(const auto versions, exchange.versions(subject, exchange.flag("deleted")));
  REST_ASSIGN(const Candidate candidate, Candidate::read(exchange, subject));
  const VersionPtr found = candidate.find_among(versions);
  if (!found) return refuse(kNoSchema, "Schema not found");
  return exchange.show_version(*found);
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
  if (!versions.empty()) candidate.inherit(*versions.back()->definition);
  REST_ASSIGN(const auto conflicts, candidate.conflicts_with(std::move(versions)));
  Json json{{"is_compatible", conflicts.empty()}};
  if (exchange.flag("verbose")) json["messages"] = conflicts;
  return json;
}

}  // namespace tributary::schema::rest
