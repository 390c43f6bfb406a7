#include "rest/exchange.h"

#include <set>

#include "protobuf/utf8_escapes.h"
#include "rest/configs.h"
#include "tributary/base/parse_number.h"
#include "tributary/base/text.h"
#include "tributary/schema/adoption.h"

namespace tributary::schema::rest {
namespace {

constexpr int kDeepestBody = 50;

// The JSON library copies and prints by recursion.
bool is_too_deep(std::string_view json) {
  int depth = 0;
  bool is_in_string = false;
  for (size_t i = 0; i < json.size() && depth <= kDeepestBody; ++i) {
    if (json[i] == '\\') {
      ++i;
    } else if (json[i] == '"') {
      is_in_string = !is_in_string;
    } else if (!is_in_string) {
      depth += (json[i] == '[' || json[i] == '{') - (json[i] == ']' || json[i] == '}');
    }
  }
  return depth > kDeepestBody;
}

std::string name_of_scope(const std::string& scope) {
  if (split_subject(scope).name.empty()) return fmt::format("The context '{}'", context_of(scope));
  return fmt::format("Subject '{}'", scope);
}

// A resolved schema shows the text of all that it refers to.
Answer<void> need_references(const Exchange& exchange, const Version& version) {
  std::vector<const Version*> open{&version};
  std::set<VersionPtr> seen;
  while (!open.empty()) {
    const Version& from = *open.back();
    open.pop_back();
    for (const Reference& reference : from.definition->references) {
      REST_TRY(exchange.need(Right::kRead, from.subject_of(reference)));
      const VersionPtr target = exchange.store.resolve(from, reference);
      if (target && seen.insert(target).second) open.push_back(target.get());
    }
  }
  return {};
}

}  // namespace

tl::unexpected<Refusal> invalid_schema(const Error& error) {
  return refuse(error.code == Errc::kTooLarge ? kTooLarge : kInvalidSchema, "Invalid schema: {}",
                error.message);
}

tl::unexpected<Refusal> invalid_level() {
  return refuse(kInvalidLevel,
                "Invalid compatibility level: set 'compatibility' to NONE, BACKWARD, FORWARD, FULL, "
                "BACKWARD_TRANSITIVE, FORWARD_TRANSITIVE or FULL_TRANSITIVE");
}

const Json* member_of(const Json& object, const char* name) {
  const auto found = object.find(name);
  return found == object.end() || found->is_null() ? nullptr : &*found;
}

Answer<std::optional<std::string>> text_member_of(const Json& object, const char* name, int code) {
  const Json* found = member_of(object, name);
  if (found == nullptr) return std::nullopt;
  if (!found->is_string()) return refuse(code, "'{}' must be a string", name);
  return found->get<std::string>();
}

std::vector<VersionPtr> live_ones(std::vector<VersionPtr> versions) {
  std::erase_if(versions, [](const VersionPtr& version) { return version->is_deleted; });
  return versions;
}

Json property_of(const Definition& definition, const std::string& name) {
  const Json metadata = read_json<Json>(definition.metadata);
  const Json* properties = member_of(metadata, "properties");
  const Json* found = properties != nullptr ? member_of(*properties, name.c_str()) : nullptr;
  return found != nullptr ? *found : Json();
}

std::string_view Exchange::option(std::string_view name) const {
  const auto found = request.query.find(name);
  return found == request.query.end() ? std::string_view() : found->second;
}

bool Exchange::flag(std::string_view name) const { return to_lower(option(name)) == "true"; }

// An ordered object searches its members for each new one, so the body is first read without an order.
Answer<Json> Exchange::body() const {
  constexpr size_t kMostMembers = 20'000;
  if (!is_utf8(request.body) || request.body.find('\0') != std::string_view::npos)
    return refuse(kBadRequest, "The body is not UTF-8");
  if (is_too_deep(request.body)) return refuse(kBadRequest, "The body has more than {} levels", kDeepestBody);
  const auto json = parse_json(request.body);
  if (!json) return refuse(kBadRequest, "The body is {}", json.error().message);
  if (!json->is_object()) return refuse(kBadRequest, "The body is not a JSON object");
  size_t members = 0;
  for (std::vector<const nlohmann::json*> open = {&*json}; !open.empty();) {
    const nlohmann::json* next = open.back();
    open.pop_back();
    if (!next->is_structured()) continue;
    if ((members += next->size()) > kMostMembers)
      return refuse(kTooLarge, "The body has more than {} values", kMostMembers);
    for (const nlohmann::json& child : *next) open.push_back(&child);
  }
  return parse_json<Json>(request.body).value_or(Json::object());
}

std::string Exchange::here(std::string_view subject) const {
  return qualified(context.empty() ? kDefaultContext : context, subject);
}

Answer<void> Exchange::need(Right right, std::string_view subject) const {
  if (rights.has(right, subject)) return {};
  return refuse(kDenied, "{}", rights.deny(right, subject));
}

Answer<std::string> Exchange::subject(Right right) const {
  std::string subject = here(names.front());
  const std::string alias = store.config(subject).value_or(Config()).alias.value_or("");
  if (!alias.empty()) subject = qualified(context_of(subject), alias);
  REST_TRY(need(right, subject));
  return subject;
}

std::vector<std::string> Exchange::stand_ins(const std::string& subject) const {
  if (!split_subject(subject).context.empty()) return {};
  std::vector<std::string> found = sources_of(store, subject, site.origins_of);
  for (const std::string& other : store.contexts()) {
    std::string namesake = qualified(other, subject);
    if (!store.versions(namesake).empty() && std::ranges::count(found, namesake) == 0 &&
        rights.has(Right::kRead, namesake))
      found.push_back(std::move(namesake));
  }
  for (const auto& [source, is_adopted] : linked_sources(subject))
    if (is_adopted) std::erase(found, source.subject);
  return found;
}

// A promoted topic also has this cluster among its origins.
std::vector<std::pair<Exchange::Source, bool>> Exchange::linked_sources(const std::string& subject) const {
  const std::string_view topic = topic_of(subject);
  const std::vector<Origin> origins = topic.empty() ? std::vector<Origin>() : site.origins_of(topic);
  std::vector<std::pair<Source, bool>> sources;
  for (const Origin& origin : origins) {
    if (origin.topic.empty()) continue;
    const bool is_adopted =
        origins.back().link.empty() &&
        !store.adoption(Promotion{origin.link, origin.topic, std::string(topic)}.name()).empty();
    sources.emplace_back(
        Source{origin.link, linked_subject(origin.link, origin.topic + subject.substr(topic.size()))},
        is_adopted);
  }
  return sources;
}

std::optional<Exchange::Source> Exchange::source_of(const std::string& subject) const {
  for (auto& [source, is_adopted] : linked_sources(subject)) {
    if (is_adopted) break;
    if (!store.versions(source.subject).empty()) return std::move(source);
  }
  return std::nullopt;
}

// The source's versions get the numbers that an adoption would give them now.
std::vector<VersionPtr> Exchange::all_versions(const std::string& subject) const {
  std::vector<VersionPtr> all = store.versions(subject);
  const std::optional<Source> source = source_of(subject);
  if (!source) return all;
  std::map<int32_t, VersionPtr> by_number;
  std::set<int32_t> own_ids;
  for (const VersionPtr& own : all) {
    by_number[own->number] = own;
    own_ids.insert(own->id);
  }
  const auto add_last = [&](const Version& theirs) {
    const int32_t highest = by_number.rbegin()->first;
    if (highest == INT32_MAX) return;
    const auto moved = std::make_shared<Version>(theirs);
    moved->number = highest + 1;
    moved->renumbered_by = subject;
    by_number[moved->number] = moved;
  };
  const std::vector<VersionPtr> of_source = store.versions(source->subject);
  for (const VersionPtr& theirs : of_source) {
    if (!own_ids.contains(theirs->id) && !by_number.try_emplace(theirs->number, theirs).second)
      add_last(*theirs);
  }
  if (const VersionPtr latest = find_overtaken_latest(by_number, of_source)) add_last(*latest);
  all.clear();
  for (auto& [number, version] : by_number) all.push_back(std::move(version));
  return all;
}

Config Exchange::config_of(const std::string& subject) const {
  const std::optional<Source> source = store.config(subject) ? std::nullopt : source_of(subject);
  return source ? config_in_force(store, source->subject, source->link) : config_in_force(store, subject);
}

Answer<std::vector<VersionPtr>> Exchange::versions(const std::string& subject, bool with_deleted) const {
  std::vector<VersionPtr> all = with_deleted ? all_versions(subject) : live_ones(all_versions(subject));
  if (all.empty()) return refuse(kNoSubject, "Subject '{}' not found.", subject);
  return all;
}

Answer<VersionPtr> Exchange::version(const std::string& subject, std::string_view number,
                                     bool with_deleted) const {
  const int32_t wanted = number == "latest" ? -1 : parse_number<int32_t>(number).value_or(0);
  if (wanted == 0 || wanted < -1)
    return refuse(kInvalidVersion, "'{}' is not a valid version: use a positive number, or latest", number);
  VersionPtr found = store.find(subject, wanted);
  if (found && (with_deleted || !found->is_deleted)) return found;
  REST_ASSIGN(const auto all, versions(subject, with_deleted));
  if (wanted == -1) return all.back();
  if (const auto inherited = std::ranges::find(all, wanted, &Version::number); inherited != all.end())
    return *inherited;
  return refuse(kNoVersion, "Version {} not found.", wanted);
}

Mode Exchange::mode_of(const std::string& scope) const {
  if (store.is_linked(context_of(scope))) return Mode::kReadOnly;
  std::optional<Mode> mode;
  for (const std::string& wider : scopes_of(scope)) {
    const std::optional<Mode> own = store.mode(wider);
    if (!mode || own == Mode::kReadOnlyOverride) mode = own;
  }
  return mode.value_or(Mode::kReadWrite);
}

Answer<void> Exchange::check_writable(const std::string& scope) const {
  if (store.is_linked(context_of(scope)))
    return refuse(kNotPermitted, "{} is copied from another cluster by a link; change it there",
                  name_of_scope(scope));
  const Mode mode = mode_of(scope);
  if (mode != Mode::kReadOnly && mode != Mode::kReadOnlyOverride) return {};
  return refuse(kNotPermitted, "{} is in read-only mode", name_of_scope(scope));
}

// Clients ask for the references by the names that they get here.
Answer<Json> Exchange::show_schema(const Version& version) const {
  Definition shown = *version.definition;
  for (Reference& reference : shown.references) {
    reference.subject = version.subject_of(reference);
    if (context_of(version.subject) != kDefaultContext && split_subject(reference.subject).context.empty())
      reference.subject.insert(0, ":.:");
  }
  const bool is_serialized = option("format") == "serialized" && shown.type == Type::kProtobuf;
  if (is_serialized || (option("format") == "resolved" && shown.type == Type::kAvro)) {
    const auto schema = cache.parsed(store, version);
    if (!schema) return invalid_schema(schema.error());
    if (!is_serialized) REST_TRY(need_references(*this, version));
    shown.text = (*schema)->print(is_serialized ? Form::kSerialized : Form::kResolved);
  }
  if (shown.type == Type::kProtobuf && shown.text.contains('\\'))
    shown.text = protobuf::without_utf8_escapes(shown.text);
  Json json{{"guid", to_text(version.guid)}};
  add_members(shown, json);
  return json;
}

Answer<Json> Exchange::show_version(const Version& version) const {
  REST_ASSIGN(const Json schema, show_schema(version));
  const std::string& subject = version.renumbered_by.empty() ? version.subject : version.renumbered_by;
  Json json{{"subject", subject}, {"version", version.number}, {"id", version.id}};
  json.update(schema);
  if (version.is_deleted) json["deleted"] = true;
  return json;
}

std::pair<size_t, size_t> Exchange::page(size_t size, size_t most) const {
  const size_t first = std::min(size, parse_number<size_t>(option("offset")).value_or(0));
  const size_t limit = parse_number<size_t>(option("limit")).value_or(0);
  return {first, first + std::min({size - first, limit == 0 ? most : limit, most})};
}

Json Exchange::paged(const Json& list) const {
  const auto [first, end] = page(list.size());
  Json part = Json::array();
  for (size_t i = first; i < end; ++i) part.push_back(list[i]);
  return part;
}

void Exchange::append(std::vector<Record> records) {
  std::ranges::move(records, std::back_inserter(outcome.records));
}

}  // namespace tributary::schema::rest
