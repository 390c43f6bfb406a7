#include "tributary/platform/description.h"

#include "steps.h"
#include "tributary/base/assert.h"

namespace tributary::platform {
namespace {

constexpr Form kImageForm{R"(([a-z0-9][a-z0-9.-]*(:\d+)?/)?[a-z0-9][a-z0-9._-]*(/[a-z0-9][a-z0-9._-]*)*)",
                          "give the name of the image without a tag; the tag is \"version\""};
constexpr Form kVersionForm{R"(\w[\w.-]{0,62})", "use letters, digits, dots and dashes"};
constexpr Form kUrlForm{R"(https?://[\w.-]+(:\d+)?(/[\w.~-]+)*/?)",
                        "give a URL such as https://files.example/stream, without credentials or a query"};

void read_description(Reader& reader, const YamlNode& root, Description& description) {
  reader.allow_only(
      root, {"name", "image", "version", "artifacts", "clusters", "kinds", "links", "archive", "secrets"});
  description.name = reader.text(reader.required(root, "name"), kLabelForm);
  description.image = reader.text(reader.required(root, "image"), kImageForm);
  description.version = reader.text(reader.required(root, "version"), kVersionForm);
  description.artifacts = reader.text(reader.required(root, "artifacts"), kUrlForm);
  if (description.artifacts.ends_with('/')) description.artifacts.pop_back();
  const Members members = read_clusters(reader, root, description);
  if (!reader.has_errors()) read_links(reader, root, members, description);
  if (!reader.has_errors()) read_secrets(reader, root, description);
  if (reader.has_errors()) return;
  Links links;
  for (const Cluster& cluster : description.clusters)
    links[cluster.name] = check_cluster_files(reader, description, cluster);
  if (reader.has_errors()) return;
  warn_of_mistakes(reader, description, links, follow_flows(reader, description, links));
}

}  // namespace

std::string password_variable(std::string_view user) {
  std::string name;
  for (const unsigned char c : user) name += std::isalnum(c) != 0 ? static_cast<char>(std::toupper(c)) : '_';
  return name + "_PASSWORD";
}

const Secret& Cluster::secret(std::string_view variable) const {
  const auto found = std::ranges::find(secrets, variable, &Secret::variable);
  TRIBUTARY_ASSERT(found != secrets.end(), "cluster {} has no secret {}", name, variable);
  return *found;
}

const Cluster* Description::find(std::string_view cluster) const {
  const auto found = std::ranges::find_if(
      clusters, [&](const Cluster& one) { return one.name == cluster || one.title == cluster; });
  return found == clusters.end() ? nullptr : &*found;
}

tl::expected<Description, std::vector<config::ConfigError>> parse_description(std::string_view file,
                                                                              std::string_view text) {
  Reader reader;
  std::vector<config::YamlError> faults;
  const YamlNode root = config::parse_yaml(text, faults);
  for (config::YamlError& fault : faults) reader.error(fault.position, std::move(fault.text));
  Description description;
  if (!reader.has_errors()) read_description(reader, root, description);
  if (reader.has_errors()) return tl::unexpected(reader.errors(file));
  description.warnings = reader.warnings(file);
  return description;
}

}  // namespace tributary::platform
