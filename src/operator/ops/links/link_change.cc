#include <fmt/format.h>

#include <algorithm>

#include "common/wording.h"
#include "links/link_effects.h"
#include "links/link_store.h"
#include "topics/declared_facts.h"
#include "tributary/base/crc32c.h"
#include "tributary/base/text.h"
#include "tributary/link/account.h"
#include "tributary/link/definition.h"
#include "tributary/ops/archives.h"
#include "tributary/ops/link_verbs.h"
#include "tributary/ops/links.h"
#include "tributary/ops/typed_json.h"

namespace tributary::ops {
namespace {

constexpr int8_t kDefaultOfBrokers = 3, kStaticConfig = 4;
constexpr size_t kLongestValue = 32'000;  // Apache Kafka cannot read longer settings

Result<LinkChanges> alter_link(Session& session, const std::string& link,
                               const std::vector<ConfigChange>& changes, bool dry_run) {
  std::vector<ConfigOutcome> outcomes;
  TRIBUTARY_TRY(change_configs(session.cluster(), {{ConfigResource::Type::kBroker, ""}}, changes,
                               dry_run ? Commitment::kDryRun : Commitment::kReally, outcomes));
  LinkChanges done;
  for (const ConfigOutcome& outcome : outcomes) {
    if (outcome.error != wire::ErrorCode::kNone) session.report.failure(link, outcome.error, outcome.message);
    done.links.push_back({link, outcome.error, outcome.message});
  }
  return done;
}

// `pause` and `resume` store a copy of the files' definition. This record has the checksum of that copy,
// which tells it from a definition that an operator has stored.
std::string copy_key(const std::string& link) { return "tributary.link-copy." + link; }
std::string copy_mark(const std::string& stored) { return std::to_string(crc32c(as_bytes(stored))); }

// Null deletes the definition.
std::vector<ConfigChange> changes_to(const std::string& link, const Json& definition, bool is_copy = false) {
  const ConfigChange no_copy{ConfigOperation::kDelete, copy_key(link), {}};
  if (definition.is_null()) return {{ConfigOperation::kDelete, link_key(link), {}}, no_copy};
  const std::string text = json_text(definition);
  return {{ConfigOperation::kSet, link_key(link), text},
          is_copy ? ConfigChange{ConfigOperation::kSet, copy_key(link), copy_mark(text)} : no_copy};
}

Result<LinkChanges> store(Session& session, const std::string& link, const Json& definition, bool dry_run) {
  return alter_link(session, link, changes_to(link, definition), dry_run);
}

Result<Json> definition_of(const LinkDefineOptions& options) {
  if (!options.definition.is_null()) return with_plain_numbers(options.definition);
  if (options.source.empty() || options.topics.empty())
    return fail(Errc::kInvalidArgument, "a link needs --source and --topic, or --file");
  Json flow = {{"topics", options.topics}, {"mode", options.mode}};
  if (!options.exclude.empty()) flow["exclude"] = options.exclude;
  if (!options.into.empty()) flow["into"] = options.into;
  if (!options.filter.empty()) flow["filter"] = options.filter;
  if (!options.start.empty()) flow["start"] = options.start;
  Json definition = {{"bootstrap", options.source}, {"flows", Json::array({flow})}};
  if (!options.credentials.empty()) definition["credentials"] = options.credentials;
  if (!options.groups.empty()) definition["groups"] = options.groups;
  return definition;
}

// Returns the definitions in the configuration files of the brokers, each once. Brokers return all values
// that a setting has.
Result<Json> definitions_in_files(Session& session, const std::string& link) {
  TRIBUTARY_ASSIGN(const auto brokers, every_broker(session));
  TRIBUTARY_ASSIGN(const auto lists, describe_configs(session, brokers, {link_key(link)}));
  Json definitions = Json::array();
  for (const ConfigEntries& list : lists) {
    const auto text = link_texts_in(list, link).in_file;
    if (!text) continue;
    Json definition = read_json<Json>(*text);
    if (std::find(definitions.begin(), definitions.end(), definition) == definitions.end())
      definitions.push_back(std::move(definition));
  }
  return definitions;
}

// Brokers still report a deleted link if some of its mirrors are left.
bool is_defined(const std::vector<LinkStatus>& links, const std::string& name) {
  const auto link = std::ranges::find(links, name, &LinkStatus::name);
  return link != links.end() && link->state != "deleted";
}

// A link ignores a topic that it has promoted, also after the topic is deleted. Once the link is deleted too,
// the record of that would only keep a new link from copying the topic.
Result<std::vector<ConfigChange>> removal_of_spent_records(Session& session) {
  constexpr size_t kMostAtOnce = 5000;  // a controller accepts 10,000 changes at once
  TRIBUTARY_ASSIGN(const auto lists, describe_configs(session, {{ConfigResource::Type::kBroker, ""}}, {}));
  const std::string prefix = mirror_key("");
  std::vector<std::string> topics;
  std::map<std::string, std::string> link_of;
  for (const ConfigEntry& entry : lists.front()) {
    const Json record = entry.name.starts_with(prefix) ? read_json<Json>(entry.value.value_or("")) : Json();
    if (!record.is_object() || text_in(record, "link").starts_with('@')) continue;
    // If the topic is deleted during the last step of its promotion, the record stays at that step.
    if (const auto state = text_in(record, "state"); state != "promoted" && state != "detaching") continue;
    link_of[topics.emplace_back(entry.name.substr(prefix.size()))] = text_in(record, "link");
  }
  std::vector<ConfigChange> changes;
  if (topics.empty()) return changes;
  TRIBUTARY_ASSIGN(Metadata gone, session.cluster().metadata(topics));
  std::erase_if(gone.topics, [](const TopicInfo& topic) {
    return topic.error != wire::ErrorCode::kUnknownTopicOrPartition;
  });
  if (gone.topics.empty()) return changes;
  std::optional<Error> unreached;
  TRIBUTARY_ASSIGN(const auto links, read_links(session, &unreached));
  for (const TopicInfo& topic : gone.topics) {
    if (!is_defined(links, link_of[topic.name]) && changes.size() < kMostAtOnce)
      changes.push_back({ConfigOperation::kDelete, mirror_key(topic.name), {}});
  }
  return changes;
}

// Returns each value of a definition by its path, with the defaults of what it leaves out.
std::map<std::string, std::string> link_values(const std::string& name, const Json& definition) {
  const auto parsed = link::parse_link(name, json_text(definition));
  const Json flat = (parsed ? read_json<Json>(link::to_json(*parsed)) : definition).flatten();
  std::map<std::string, std::string> values;
  for (auto field = flat.begin(); field != flat.end(); ++field) {
    if (!field->is_null() && !field.key().empty()) values[field.key().substr(1)] = json_text(*field);
  }
  return values;
}

// A new definition replaces the whole old one, so what it leaves out changes, too.
void note_link_changes(Report& report, const LinkStatus& link, const Json& definition) {
  std::map<std::string, std::pair<std::string, std::string>> values;
  for (const auto& [path, value] : link_values(link.name, link.definition)) values[path].first = value;
  for (const auto& [path, value] : link_values(link.name, definition)) values[path].second = value;
  std::vector<std::string> lines;
  for (const auto& [path, value] : values) {
    const auto& [before, after] = value;
    if (before == after) continue;
    lines.push_back(
        printable(fmt::format("link {}: {} would change from {} to {}", link.name, path,
                              before.empty() ? "not set" : before, after.empty() ? "not set" : after)));
  }
  add_footnotes(report, lines);
}

void note_deleted_records(Session& session, const std::string& name, const Json& definition) {
  if (const auto parsed = link::parse_link(name, json_text(definition)))
    note_shortened_mirrors(session, *parsed);
}

// To be called when the link is deleted, so that its coordinator does not write them again.
Status remove_accounts(Session& session, const std::string& link) {
  constexpr size_t kMostAtOnce = 5000;  // a controller accepts 10,000 changes at once
  TRIBUTARY_ASSIGN(const control::ConfigMap defaults, read_broker_defaults(session));
  std::vector<std::vector<ConfigChange>> requests;
  for (const auto& [key, value] : defaults) {
    if (!link::is_account_key(key, link)) continue;
    if (requests.empty() || requests.back().size() == kMostAtOnce) requests.emplace_back();
    requests.back().push_back({ConfigOperation::kDelete, key, {}});
  }
  for (const auto& changes : requests) TRIBUTARY_TRY(change_records(session, link, changes));
  return {};
}

// Tells whether only the name is given.
bool names_only(const LinkDefineOptions& options) {
  return options.definition.is_null() && options.source.empty() && options.topics.empty();
}

Status require_definition(Session& session, const LinkStatus& link) {
  return session.preview.require("the definition of link " + link.name, json_text(link.definition));
}

// A link that a configuration file defines would come back at the next start, so its definition is hidden.
Result<LinkChanges> remove_link(Session& session, const LinkStatus& link, bool dry_run) {
  TRIBUTARY_ASSIGN(const Json in_files, definitions_in_files(session, link.name));
  if (in_files.empty()) {
    std::vector<ConfigChange> changes = removal_of(link);
    changes.push_back({ConfigOperation::kDelete, copy_key(link.name), {}});
    TRIBUTARY_ASSIGN(LinkChanges done, alter_link(session, link.name, changes, dry_run));
    if (!dry_run && !session.report.failed()) TRIBUTARY_TRY(remove_accounts(session, link.name));
    return done;
  }
  session.report.warn(
      fmt::format("link {0} is also defined in a configuration file; it {1} deleted until you run 'link "
                  "create {0}' or change that definition",
                  link.name, dry_run ? "would stay" : "stays"));
  Json deletion{{"deleted", true}, {"definitions", in_files}};
  if (json_text(deletion).size() > kLongestValue) deletion.erase("definitions");  // without them it hides any
  return store(session, link.name, deletion, dry_run);
}

Json with_paused(Json definition, bool paused) {
  if (definition.is_object()) definition["paused"] = paused;
  return definition;
}

// Returns false if an operator has stored a definition of their own.
Result<bool> follows_files(Session& session, const std::string& link, const Json& in_files) {
  TRIBUTARY_ASSIGN(const auto lists, describe_configs(session, {{ConfigResource::Type::kBroker, ""}},
                                                      {link_key(link), copy_key(link)}));
  const auto stored = link_texts_in(lists.front(), link).stored;
  const auto mark = std::ranges::find(lists.front(), copy_key(link), &ConfigEntry::name);
  if (!stored || link::is_deleted(*stored)) return true;
  if (mark != lists.front().end() && mark->value == copy_mark(*stored)) return true;
  const Json running = with_paused(read_json<Json>(*stored), false);
  return std::any_of(in_files.begin(), in_files.end(),
                     [&](const Json& one) { return with_paused(one, false) == running; });
}

Result<std::vector<ConfigChange>> changes_to_pause(Session& session, const LinkStatus& link, bool paused) {
  TRIBUTARY_ASSIGN(const Json in_files, definitions_in_files(session, link.name));
  if (in_files.empty()) return changes_to(link.name, with_paused(link.definition, paused));
  TRIBUTARY_ASSIGN(const bool follows, follows_files(session, link.name, in_files));
  if (!follows) {
    session.report.warn_last(
        fmt::format("link {0} was changed at run time, so the definition in the brokers' configuration files "
                    "is not used; to return to that definition, run 'link delete {0}' and 'link create {0}'",
                    link.name));
    return changes_to(link.name, with_paused(link.definition, paused));
  }
  const bool files_say_so = std::all_of(in_files.begin(), in_files.end(), [&](const Json& one) {
    return one.is_object() && one.value("paused", Json(false)) == paused;
  });
  return changes_to(link.name, files_say_so ? Json() : with_paused(in_files.front(), paused), true);
}

}  // namespace

const std::string* LinkTexts::in_effect() const {
  if (stored && !link::is_deleted(*stored)) return &*stored;
  return in_file && !(stored && link::hides(*stored, *in_file)) ? &*in_file : nullptr;
}

LinkTexts link_texts_in(const ConfigEntries& settings, const std::string& link) {
  LinkTexts texts;
  const auto entry = std::ranges::find(settings, link_key(link), &ConfigEntry::name);
  if (entry == settings.end()) return texts;
  for (const ConfigSynonym& synonym : entry->synonyms) {
    if (synonym.source == kStaticConfig) texts.in_file = synonym.value;
    if (synonym.source == kDefaultOfBrokers) texts.stored = synonym.value;
  }
  return texts;
}

Result<LinkChanges> store_link(Session& session, const std::string& link, const Json& definition,
                               bool dry_run) {
  TRIBUTARY_ASSIGN(auto changes, removal_of_spent_records(session));
  std::ranges::move(changes_to(link, definition), std::back_inserter(changes));
  return alter_link(session, link, changes, dry_run);
}

Json to_json(const LinkOutcome& outcome) {
  Json json{{"name", outcome.name}};
  put_error(json, outcome.error, outcome.message);
  return json;
}

Json to_json(const MirrorChange& change) { return {{"topic", change.topic}, {"state", change.state}}; }

Json to_json(const LinkChanges& changes) {
  return changes.mirrors.empty() ? to_json(changes.links) : to_json(changes.mirrors);
}

Result<LinkChanges> link_create(Session& session, const LinkDefineOptions& options) {
  TRIBUTARY_ASSIGN(const auto links, read_links(session, nullptr, options.name));
  if (is_defined(links, options.name))
    return fail(Errc::kExists,
                fmt::format("link {} already exists; change it with 'link alter'", options.name));
  if (names_only(options)) {  // restores what a configuration file defines
    TRIBUTARY_ASSIGN(const Json in_files, definitions_in_files(session, options.name));
    if (!in_files.empty()) return store_link(session, options.name, nullptr, options.dry_run);
  }
  TRIBUTARY_ASSIGN(const Json definition, definition_of(options));
  note_deleted_records(session, options.name, definition);
  return store_link(session, options.name, definition, options.dry_run);
}

Result<LinkChanges> link_alter(Session& session, const LinkDefineOptions& options) {
  TRIBUTARY_ASSIGN(const Json definition, definition_of(options));
  TRIBUTARY_ASSIGN(const LinkStatus link, find_link(session, options.name));
  TRIBUTARY_TRY(require_definition(session, link));
  if (options.dry_run) note_link_changes(session.report, link, definition);
  note_deleted_records(session, options.name, definition);
  return store(session, options.name, definition, options.dry_run);
}

Result<LinkChanges> link_put(Session& session, const LinkDefineOptions& options) {
  TRIBUTARY_ASSIGN(const Json definition, definition_of(options));
  if (options.dry_run) {
    if (const auto link = find_link(session, options.name))
      note_link_changes(session.report, *link, definition);
  }
  note_deleted_records(session, options.name, definition);
  return store_link(session, options.name, definition, options.dry_run);
}

Result<LinkChanges> set_link_paused(Session& session, const LinkNameOptions& options, bool paused) {
  TRIBUTARY_ASSIGN(LinkStatus link, find_link(session, options.name));
  if (!link.definition.is_object() && !link.definition.is_null())
    return fail(Errc::kCorruption,
                fmt::format("the definition of link {} is not a JSON object; replace it with 'link alter'",
                            link.name));
  if (link.state == "deleted")
    return fail(Errc::kNotFound,
                fmt::format("link {} is deleted; 'link create' defines it again", link.name));
  if (link.definition.is_null()) link.definition = Json::object();
  TRIBUTARY_ASSIGN(const auto records, changes_to_pause(session, link, paused));
  TRIBUTARY_ASSIGN(LinkChanges changes, alter_link(session, link.name, records, options.dry_run));
  if (options.dry_run && !session.report.failed())
    session.report.footnote(
        fmt::format("link {} would {}", link.name,
                    paused ? "copy nothing until it is resumed"
                           : "continue where it stopped, if its source still has those records"));
  return changes;
}

Result<LinkChanges> link_delete(Session& session, const LinkNameOptions& options) {
  TRIBUTARY_ASSIGN(const LinkStatus link, find_link(session, options.name));
  if (link.state == "deleted")
    return fail(Errc::kNotFound, fmt::format("link {} is already deleted: {}", options.name, link.reason));
  TRIBUTARY_TRY(require_definition(session, link));
  TRIBUTARY_ASSIGN(LinkChanges changes, remove_link(session, link, options.dry_run));
  if (options.dry_run && !session.report.failed())
    session.report.footnote(
        fmt::format("link {} would be deleted; the copied topics would stay, and mirrors would be read-only "
                    "until 'link failover'",
                    link.name));
  return changes;
}

}  // namespace tributary::ops
