#include <fmt/format.h>

#include <algorithm>

#include "tributary/ops/link_verbs.h"
#include "tributary/ops/links.h"
#include "tributary/ops/text_file.h"

namespace tributary::ops {
namespace {

constexpr int8_t kStaticConfig = 4;
constexpr size_t kLongestValue = 32'000;  // Apache Kafka cannot read longer settings

Status alter_link(Session& session, const std::string& link, const std::vector<ConfigChange>& changes,
                  Commitment commitment = Commitment::kReally) {
  std::vector<ConfigOutcome> outcomes;
  TRIBUTARY_TRY(change_configs(session.cluster(), {{ConfigResource::Type::kBroker, ""}}, changes, commitment,
                               outcomes));
  Table table({"LINK", "STATUS"});
  Json json = Json::array();
  for (const ConfigOutcome& outcome : outcomes) {
    const bool ok = outcome.error == wire::ErrorCode::kNone;
    if (ok) table.add({link, commitment == Commitment::kDryRun ? "VALID" : "OK"});
    if (!ok) session.report.failure(link, outcome.error, outcome.message);
    put_error(json.emplace_back(Json{{"name", link}}), outcome.error, outcome.message);
  }
  session.out.show(table, json);
  return {};
}

// Stores the definition. Null deletes it.
Status store(Session& session, const std::string& link, const Json& definition,
             Commitment commitment = Commitment::kReally) {
  const ConfigChange one = definition.is_null()
                               ? ConfigChange{ConfigOperation::kDelete, link_key(link), {}}
                               : ConfigChange{ConfigOperation::kSet, link_key(link), json_text(definition)};
  return alter_link(session, link, {one}, commitment);
}

Result<Json> read_definition(const std::string& file) {
  TRIBUTARY_ASSIGN(const std::string text, read_text_file(file));
  auto definition = parse_object(text);
  if (!definition)
    return fail(Errc::kInvalidArgument, fmt::format("{}: {}", file, definition.error().message));
  return definition;
}

Result<Json> definition_of(const LinkDefineOptions& options) {
  if (!options.definition.is_null()) return options.definition;
  if (!options.file.empty() && !options.credentials.empty())
    return fail(Errc::kInvalidArgument, "with --file, write \"credentials\" into the definition");
  if (!options.file.empty()) return read_definition(options.file);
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

Commitment commitment_of(const LinkDefineOptions& options) {
  return options.dry_run ? Commitment::kDryRun : Commitment::kReally;
}

// Returns the definitions in the configuration files of the brokers, each once. Brokers return all values
// that a setting has.
Result<Json> definitions_in_files(Session& session, const std::string& link) {
  TRIBUTARY_ASSIGN(const auto brokers, every_broker(session));
  TRIBUTARY_ASSIGN(const auto lists, describe_configs(session, brokers, {link_key(link)}));
  Json definitions = Json::array();
  for (const ConfigEntries& list : lists) {
    for (const ConfigEntry& entry : list) {
      for (const ConfigSynonym& synonym : entry.synonyms) {
        if (synonym.source != kStaticConfig) continue;
        Json definition = read_json<Json>(synonym.value.value_or(""));
        if (std::find(definitions.begin(), definitions.end(), definition) == definitions.end())
          definitions.push_back(std::move(definition));
      }
    }
  }
  return definitions;
}

// Brokers still report a deleted link if some of its mirrors are left.
bool is_defined(const std::vector<LinkStatus>& links, const std::string& name) {
  const auto link = std::ranges::find(links, name, &LinkStatus::name);
  return link != links.end() && link->state != "deleted";
}

// Tells whether only the name is given.
bool names_only(const LinkDefineOptions& options) {
  return options.definition.is_null() && options.file.empty() && options.source.empty() &&
         options.topics.empty();
}

}  // namespace

Status link_create(Session& session, const LinkDefineOptions& options) {
  TRIBUTARY_ASSIGN(const auto links, read_links(session));
  if (is_defined(links, options.name))
    return fail(Errc::kExists,
                fmt::format("link {} exists already; change it with 'link alter'", options.name));
  if (names_only(options)) {  // restores what a configuration file defines
    TRIBUTARY_ASSIGN(const Json in_files, definitions_in_files(session, options.name));
    if (!in_files.empty()) return store(session, options.name, nullptr, commitment_of(options));
  }
  TRIBUTARY_ASSIGN(const Json definition, definition_of(options));
  return store(session, options.name, definition, commitment_of(options));
}

Status link_alter(Session& session, const LinkDefineOptions& options) {
  TRIBUTARY_ASSIGN(const Json definition, definition_of(options));
  TRIBUTARY_TRY(find_link(session, options.name));
  return store(session, options.name, definition, commitment_of(options));
}

Status link_put(Session& session, const LinkDefineOptions& options) {
  TRIBUTARY_ASSIGN(const Json definition, definition_of(options));
  return store(session, options.name, definition, commitment_of(options));
}

Status set_link_paused(Session& session, const std::string& name, bool paused) {
  TRIBUTARY_ASSIGN(LinkStatus link, find_link(session, name));
  link.definition["paused"] = paused;
  TRIBUTARY_ASSIGN(Json in_files, definitions_in_files(session, name));
  for (Json& definition : in_files) {  // if this equals a file's definition, the file counts again
    if (definition.is_object() && !definition.contains("paused")) definition["paused"] = false;
    if (definition == link.definition) return store(session, name, nullptr);
  }
  return store(session, name, link.definition);
}

// A link that a configuration file defines would come back at the next start, so its definition is hidden.
Status link_delete(Session& session, const LinkNameOptions& options) {
  TRIBUTARY_ASSIGN(const LinkStatus link, find_link(session, options.name));
  if (link.state == "deleted")
    return fail(Errc::kNotFound, fmt::format("link {} is deleted already: {}", options.name, link.reason));
  TRIBUTARY_ASSIGN(const Json in_files, definitions_in_files(session, options.name));
  if (in_files.empty()) return alter_link(session, options.name, removal_of(link));
  session.report.note(fmt::format(
      "link {0} is also defined in a configuration file; it stays deleted until 'link create {0}' or "
      "a change of that definition",
      options.name));
  Json deletion{{"deleted", true}, {"definitions", in_files}};
  if (json_text(deletion).size() > kLongestValue) deletion.erase("definitions");  // without them it hides any
  return store(session, options.name, deletion);
}

}  // namespace tributary::ops
