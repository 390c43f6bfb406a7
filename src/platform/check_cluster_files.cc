#include <fmt/format.h>
#include <re2/re2.h>

#include "cluster_files.h"
#include "steps.h"
#include "tributary/base/name_patterns.h"
#include "tributary/link/definition.h"

namespace tributary::platform {
namespace {

// The brokers' machines are not at hand. Their secrets and other files get a placeholder.
config::LoadResult load_files(const Cluster& cluster, const std::vector<TracedFile>& files) {
  config::Sources sources;
  for (const TracedFile& file : files) sources.yaml_files.push_back(file.path);
  std::set<std::string_view> variables;
  for (const Secret& secret : cluster.secrets) variables.insert(secret.variable);
  const auto read_file = [&](const std::string& path) -> Result<std::string> {
    const auto found = std::ranges::find(files, path, &File::path);
    return found == files.end() ? "placeholder" : found->text;
  };
  const auto environment = [&](const std::string& name) {
    return variables.contains(name) ? std::optional<std::string>("placeholder") : std::nullopt;
  };
  return config::load(sources, {read_file, environment});
}

void report(Reader& reader, const Cluster& cluster, const std::vector<TracedFile>& files,
            config::ConfigError error) {
  if (error.text.starts_with("the environment variable"))
    error.text += "; name it in secrets.variables, or give it a default: ${NAME:-VALUE}";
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
          {values.origin("super.users").where, fmt::format("super.users must have User:{}", user)});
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

// Checks the links into one cluster against the topics that both sides declare.
class FlowCheck {
 public:
  FlowCheck(Reader& reader, Cluster& target) : reader_(reader), target_(target) {
    for (const Declaration& topic : target.topics) is_mirror_[topic.name] = false;
  }

  void check(const Cluster& source, const YamlNode& fields, const std::string& json) {
    const auto flows = Reader::items(field_of(fields, "flows"));
    const auto link = link::parse_link(source.name, json);
    if (!link) {
      size_t index = flows.size();
      RE2::PartialMatch(link.error().message, R"(flows\[(\d+)\])", &index);
      return reader_.error(index < flows.size() ? flows[index].position : fields.position,
                           replaced(link.error().message, fmt::format("link {}: ", source.name), ""));
    }
    for (size_t i = 0; i < flows.size(); ++i) {
      check_names(source, link->flows[i], flows[i].position);
      check_destinations(source, *link, link->flows[i], flows[i].position);
    }
  }

 private:
  void check_names(const Cluster& source, const link::FlowDefinition& flow, Position position) {
    if (source.topics.empty() || !source.links.empty()) return;  // its topics come from elsewhere
    std::vector<std::string_view> names;
    names.reserve(source.topics.size());
    for (const Declaration& topic : source.topics) names.push_back(topic.name);
    for (const std::string& topic : flow.topics) {
      if (is_plain_name(topic) && std::ranges::count(names, topic) == 0)
        reader_.error(position, fmt::format("cluster {} declares no topic {:?}{}", source.name, topic,
                                            suggestion(topic, names)));
    }
  }

  void check_destinations(const Cluster& source, const link::LinkDefinition& link,
                          const link::FlowDefinition& flow, Position position) {
    const auto patterns = NamePatterns::compile(flow.topics, flow.exclude);
    const bool mirrors = flow.mode == link::FlowMode::kMirror;
    for (const Declaration& topic : source.topics) {
      if (!patterns->match(topic.name)) continue;
      target_.copied_topics[source.name][topic.name] |= flow.partitions.empty();
      const auto [first, fresh] = is_mirror_.emplace(link::destination_of(link, flow, topic.name), mirrors);
      if (!fresh && (mirrors || first->second))
        reader_.error(
            position,
            fmt::format("topic {} of cluster {} would be a mirror, but it is also declared "
                        "or has another source; do not declare it, and use into: '{{link}}.{{topic}}'",
                        first->first, target_.name));
    }
  }

  Reader& reader_;
  Cluster& target_;
  std::map<std::string, bool> is_mirror_;  // by topic of the target
};

}  // namespace

void check_cluster_files(Reader& reader, const Description& description, Cluster& cluster) {
  const auto files = traced_cluster_files(description, cluster);
  check_topic_names(reader, cluster);
  config::LoadResult loaded = load_files(cluster, files);
  if (loaded.errors.empty()) loaded.errors = check_cluster_settings(cluster, loaded.values);
  for (const config::ConfigError& error : loaded.errors) report(reader, cluster, files, error);
  if (!loaded.errors.empty()) return;
  FlowCheck flows(reader, cluster);
  for (const auto& [source, fields] : cluster.links)
    flows.check(*description.find(source), fields,
                loaded.values.get_string(fmt::format("{}{}", link::kLinkConfigPrefix, source)));
}

}  // namespace tributary::platform
