#include <fmt/format.h>
#include <re2/re2.h>

#include "cluster_files.h"
#include "steps.h"
#include "tributary/config/archive_store.h"

namespace tributary::platform {
namespace {

void report(Reader& reader, const Cluster& cluster, const std::vector<TracedFile>& files,
            config::ConfigError error) {
  std::string path;
  size_t line = 0;
  RE2::PartialMatch(error.where, R"(^([^:]+):(\d+))", &path, &line);
  const auto file = std::ranges::find(files, path, &File::path);
  const bool is_traced = file != files.end() && line >= 1 && line <= file->origins.size();
  reader.error(is_traced ? file->origins[line - 1] : cluster.position, std::move(error.text));
}

// A broker notices these only when it runs.
std::vector<config::ConfigError> check_cluster_settings(const Cluster& cluster,
                                                        const config::Values& values) {
  std::vector<config::ConfigError> errors;
  const std::string super_users = ";" + replaced(values.get_string("super.users"), " ", "") + ";";
  for (const std::string& user : {cluster.node_user, std::string("admin")}) {
    if (cluster.is_closed() && super_users.find(fmt::format(";User:{};", user)) == std::string::npos)
      errors.push_back(
          {values.origin("super.users").where, fmt::format("super.users must include User:{}", user)});
  }
  if (values.get_int("min.insync.replicas") > cluster.replicas)
    errors.push_back({values.origin("min.insync.replicas").where,
                      fmt::format("min.insync.replicas is more than the {} replicas", cluster.replicas)});
  return errors;
}

void check_topic_names(Reader& reader, const Cluster& cluster) {
  std::map<std::string, std::string> names;
  for (const auto& [name, fields] : cluster.topics) {
    if (const auto [first, fresh] = names.emplace(replaced(name, ".", "_"), name); !fresh)
      reader.error(fields.position,
                   fmt::format("topic {} collides with {}: names must differ in more than . and _", name,
                               first->second));
  }
}

// The bucket may come from a variable, so only the name of the setting counts.
void check_tables(Reader& reader, const Cluster& cluster) {
  for (const auto& [setting, value] : cluster.settings)
    if (std::ranges::count(config::kArchiveStoreSettings, setting) > 0) return;
  for (const auto& [name, fields] : cluster.topics) {
    const YamlNode* kind =
        field_of(fields, "config") ? field_of(*field_of(fields, "config"), "tributary.table") : nullptr;
    if (kind != nullptr && kind->text != "none")
      reader.error(kind->position,
                   fmt::format("the table of topic {} needs an object store, but cluster {} has no archive",
                               name, cluster.name));
  }
}

void report_link(Reader& reader, const Declaration& link, const Error& error) {
  const auto flows = Reader::items(field_of(link.fields, "flows"));
  size_t index = flows.size();
  RE2::PartialMatch(error.message, R"(flows\[(\d+)\])", &index);
  reader.error(index < flows.size() ? flows[index].position : link.fields.position,
               replaced(error.message, fmt::format("link {}: ", link.name), ""));
}

}  // namespace

std::vector<link::LinkDefinition> check_cluster_files(Reader& reader, const Description& description,
                                                      const Cluster& cluster) {
  const auto files = traced_cluster_files(description, cluster);
  check_topic_names(reader, cluster);
  check_tables(reader, cluster);
  config::Declarations declarations;
  config::LoadResult loaded = load_files(cluster, files, declarations);
  if (loaded.errors.empty()) loaded.errors = check_cluster_settings(cluster, loaded.values);
  for (const config::ConfigError& error : loaded.errors) report(reader, cluster, files, error);
  if (!loaded.errors.empty()) return {};
  std::vector<link::LinkDefinition> links;
  for (const Declaration& described : cluster.links) {
    auto link = link_in(loaded.values, described.name);
    link ? links.push_back(*std::move(link)) : report_link(reader, described, link.error());
  }
  return links;
}

}  // namespace tributary::platform
