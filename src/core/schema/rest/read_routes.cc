// The routes that find and list schemas.
#include "rest/exchange.h"
#include "tributary/base/parse_number.h"
#include "tributary/base/text.h"

namespace tributary::schema::rest {
namespace {

constexpr size_t kMostListedSchemas = 1000, kMostListedBytes = 32 << 20, kMostUsesOfId = 100'000;
constexpr std::string_view kAnyContext = ":*:";

Answer<VersionPtr> named_version(const Exchange& exchange) {
  REST_ASSIGN(const std::string subject, exchange.subject(Right::kRead));
  auto own = exchange.version(subject, exchange.names[1], exchange.flag("deleted"));
  if (own || own.error().code == kInvalidVersion || !exchange.all_versions(subject).empty()) return own;
  for (const std::string& other : exchange.stand_ins(subject))
    if (auto found = exchange.version(other, exchange.names[1], exchange.flag("deleted"))) return found;
  return own;
}

std::vector<VersionPtr> uses_of(const Exchange& exchange, const Version& version) {
  return exchange.store.in_context(version.id, context_of(version.subject), kMostUsesOfId);
}

// The right to one of its subjects is enough. Returns a version of such a subject.
Answer<VersionPtr> named_schema(const Exchange& exchange) {
  std::optional<SchemaName> name = parse_number<int32_t>(exchange.names.front());
  if (!name) name = parse_guid(exchange.names.front());
  if (!name) return refuse(kNoSchema, "Schema {} not found", exchange.names.front());
  const std::string_view asked = exchange.option("subject");
  const bool is_placed = !exchange.context.empty() && split_subject(asked).context.empty();
  const std::string subject = is_placed ? fmt::format(":{}:{}", exchange.context, asked) : std::string(asked);
  const auto choice = choose(exchange.store, *name, subject, exchange.site.origins_of);
  if (!choice) return refuse(kNoSchema, "{}", choice.error().message);
  const auto is_readable = [&](const VersionPtr& use) {
    return exchange.rights.has(Right::kRead, use->subject);
  };
  if (is_readable(choice->version) ||
      (choice->is_of_subject && exchange.rights.has(Right::kRead, exchange.here(subject))))
    return choice->version;
  const std::vector<VersionPtr> uses = uses_of(exchange, *choice->version);
  if (const auto readable = std::ranges::find_if(uses, is_readable); readable != uses.end()) return *readable;
  return refuse(kDenied, "{}", exchange.rights.deny(Right::kRead, choice->version->subject));
}

Answer<std::vector<VersionPtr>> listed_uses(const Exchange& exchange) {
  REST_ASSIGN(const VersionPtr version, named_schema(exchange));
  std::vector<VersionPtr> uses = uses_of(exchange, *version);
  std::erase_if(uses, [&, with_deleted = exchange.flag("deleted")](const VersionPtr& use) {
    return (use->is_deleted && !with_deleted) || !exchange.rights.has(Right::kList, use->subject);
  });
  return uses;
}

bool asks_for_all_contexts(const Exchange& exchange) {
  const std::string_view asked = exchange.option("subjectPrefix");
  return asked.starts_with(kAnyContext) || (asked.empty() && exchange.context.empty());
}

std::vector<Store::Subject> subjects_with_prefix(const Exchange& exchange, Right right) {
  const std::string_view asked = exchange.option("subjectPrefix");
  const bool is_anywhere = asks_for_all_contexts(exchange);
  const std::string prefix = is_anywhere ? "" : exchange.here(asked);
  const std::string_view start = asked.starts_with(kAnyContext) ? asked.substr(kAnyContext.size()) : "";
  std::vector<Store::Subject> subjects = exchange.store.subjects(prefix);
  std::erase_if(subjects, [&](const Store::Subject& subject) {
    const bool fits = is_anywhere ? split_subject(subject.name).name.starts_with(start)
                                  : context_of(subject.name) == context_of(prefix);
    return !fits || !exchange.rights.has(right, subject.name);
  });
  return subjects;
}

// Looks at whole contexts, so that the answer reveals no names.
Answer<void> check_nothing_is_hidden(const Exchange& exchange) {
  const std::string prefix = exchange.here(exchange.option("subjectPrefix"));
  for (const Store::Subject& subject : exchange.store.subjects("")) {
    if ((asks_for_all_contexts(exchange) || context_of(subject.name) == context_of(prefix)) &&
        !exchange.rights.has(Right::kList, subject.name))
      return refuse(kDenied,
                    "you may not list all subjects; that needs DESCRIBE on each '@schema:' resource");
  }
  return {};
}

bool is_listed(const Exchange& exchange, bool is_live) {
  if (exchange.flag("deletedOnly")) return !is_live;
  return is_live || exchange.flag("deleted") || exchange.flag("deletedAsNegative");
}

}  // namespace

Answer<Json> list_subjects(Exchange& exchange) {
  if (exchange.flag("complete")) REST_TRY(check_nothing_is_hidden(exchange));
  Json names = Json::array();
  for (const Store::Subject& subject : subjects_with_prefix(exchange, Right::kList)) {
    if (is_listed(exchange, subject.is_live)) names.push_back(subject.name);
  }
  return exchange.paged(names);
}

Answer<Json> list_contexts(Exchange& exchange) {
  std::set<std::string> contexts = {std::string(kDefaultContext)};
  for (const Store::Subject& subject : exchange.store.subjects(":.")) {
    if (exchange.rights.has(Right::kList, subject.name)) contexts.emplace(context_of(subject.name));
  }
  std::erase_if(contexts,
                [&](const std::string& one) { return !one.starts_with(exchange.option("contextPrefix")); });
  return exchange.paged(contexts);
}

Answer<Json> list_versions(Exchange& exchange) {
  REST_ASSIGN(const std::string subject, exchange.subject(Right::kRead));
  REST_ASSIGN(const auto versions, exchange.versions(subject, is_listed(exchange, false)));
  const bool marks_deleted = exchange.flag("deletedAsNegative");
  Json numbers = Json::array();
  for (const VersionPtr& version : versions) {
    if (is_listed(exchange, !version->is_deleted))
      numbers.push_back(version->is_deleted && marks_deleted ? -version->number : version->number);
  }
  return exchange.paged(numbers);
}

Answer<Json> list_schemas(Exchange& exchange) {
  const std::vector<Store::Subject> subjects = subjects_with_prefix(exchange, Right::kRead);
  std::vector<std::pair<std::string_view, VersionPtr>> all;  // a mirror's subject has versions of its source
  for (const Store::Subject& subject : subjects) {
    std::vector<VersionPtr> versions = exchange.all_versions(subject.name);
    if (!exchange.flag("deleted")) versions = live_ones(std::move(versions));
    if (!versions.empty() && exchange.flag("latestOnly")) versions = {versions.back()};
    for (VersionPtr& version : versions) all.emplace_back(subject.name, std::move(version));
  }
  Json shown = Json::array();
  size_t bytes = 0;
  for (auto [i, end] = exchange.page(all.size(), kMostListedSchemas); i < end; ++i) {
    REST_ASSIGN(Json version, exchange.show_version(*all[i].second));
    version["subject"] = all[i].first;
    if ((bytes += version["schema"].get_ref<const std::string&>().size()) > kMostListedBytes)
      return refuse(kTooLarge, "These schemas have more than {} bytes; ask with limit={} and an offset",
                    kMostListedBytes, shown.size());
    shown.push_back(std::move(version));
  }
  return shown;
}

Answer<Json> get_version(Exchange& exchange) {
  REST_ASSIGN(const VersionPtr version, named_version(exchange));
  return exchange.show_version(*version);
}

Answer<Json> get_version_text(Exchange& exchange) {
  REST_ASSIGN(const Json version, get_version(exchange));
  return version["schema"];
}

Answer<Json> list_referrers(Exchange& exchange) {
  REST_ASSIGN(const VersionPtr version, named_version(exchange));
  std::set<int32_t> ids;
  for (const VersionPtr& referrer : exchange.store.referrers(*version)) {
    if (!referrer->is_deleted || exchange.flag("deleted")) ids.insert(referrer->id);
  }
  return exchange.paged(ids);
}

// The request has the values of a repeated option in separate lines.
Answer<Json> find_by_metadata(Exchange& exchange) {
  REST_ASSIGN(const std::string subject, exchange.subject(Right::kRead));
  REST_ASSIGN(const auto versions, exchange.versions(subject, exchange.flag("deleted")));
  const auto keys = split(exchange.option("key"), '\n'), values = split(exchange.option("value"), '\n');
  if (keys.size() != values.size()) return refuse(kBadRequest, "Give one value for each key");
  for (auto version = versions.rbegin(); version != versions.rend(); ++version) {
    const auto has = [&](const std::string& key, const std::string& value) {
      return property_of(*(*version)->definition, key) == value;
    };
    if (std::ranges::equal(keys, values, has)) return exchange.show_version(**version);
  }
  return refuse(kNoSchema, "Schema not found");
}

Answer<Json> get_by_name(Exchange& exchange) {
  REST_ASSIGN(const VersionPtr version, named_schema(exchange));
  REST_ASSIGN(Json json, exchange.show_schema(*version));
  if (!parse_guid(exchange.names.front()))
    json.update({{"subject", version->subject}, {"version", version->number}});
  if (exchange.flag("fetchMaxId"))
    json["maxId"] = std::max(version->id, exchange.store.highest_id((version->id - 1) / kIdsInRange).id);
  return json;
}

Answer<Json> get_text_by_name(Exchange& exchange) {
  REST_ASSIGN(const Json schema, get_by_name(exchange));
  return schema["schema"];
}

Answer<Json> list_subjects_of_id(Exchange& exchange) {
  REST_ASSIGN(const auto uses, listed_uses(exchange));
  std::set<std::string> subjects;
  for (const VersionPtr& use : uses) subjects.insert(use->subject);
  return exchange.paged(subjects);
}

Answer<Json> list_versions_of_id(Exchange& exchange) {
  REST_ASSIGN(const auto uses, listed_uses(exchange));
  Json places = Json::array();
  for (const VersionPtr& use : uses) places.push_back({{"subject", use->subject}, {"version", use->number}});
  return exchange.paged(places);
}

Answer<Json> list_ids_of_guid(Exchange& exchange) {
  Json ids = Json::array();
  const std::optional<Guid> guid = parse_guid(exchange.names.front());
  for (const VersionPtr& first : guid ? exchange.store.in_each_context(*guid) : std::vector<VersionPtr>()) {
    const auto is_listed = [&](const VersionPtr& use) {
      return exchange.rights.has(Right::kList, use->subject);
    };
    if (std::ranges::any_of(uses_of(exchange, *first), is_listed))
      ids.push_back({{"context", context_of(first->subject)}, {"id", first->id}});
  }
  return ids;
}

}  // namespace tributary::schema::rest
