// The steps of parse_description(), in their order. Each runs only if those before it found no error.
#pragma once
#include <map>

#include "reader.h"
#include "tributary/link/definition.h"

namespace tributary::platform {

// For the name of a cluster or a kind, the indexes of the clusters that it stands for.
using Members = std::map<std::string, std::vector<size_t>, std::less<>>;

Members read_clusters(Reader& reader, const YamlNode& root, Description& description);
// Is called by read_clusters(). Each schema must parse.
std::vector<DescribedSchema> read_schemas(Reader& reader, const YamlNode& schemas);
void read_links(Reader& reader, const YamlNode& root, const Members& members, Description& description);
// Also gives each link a user with the rights that it needs at its source.
void read_secrets(Reader& reader, const YamlNode& root, Description& description);
// Loads the cluster's files as a broker would. Returns its links, in their order.
std::vector<link::LinkDefinition> check_cluster_files(Reader& reader, const Description& description,
                                                      const Cluster& cluster);
using Links = std::map<std::string, std::vector<link::LinkDefinition>>;  // by the name of their target
// By the name of a cluster, the topics that it declares or gets from its links. True for mirrors.
using Topics = std::map<std::string, std::map<std::string, bool>>;
// Refuses loops, and mirrors with two sources. Notes which topics the links copy.
Topics follow_flows(Reader& reader, Description& description, const Links& links);
void warn_of_mistakes(Reader& reader, const Description& description, const Links& links,
                      const Topics& topics);

// The user as which `cluster` logs in at its sources, and the variable with its password for one of them.
inline constexpr std::string_view kLinkUserPrefix = "link-to-";
inline std::string link_user(const Cluster& cluster) { return std::string(kLinkUserPrefix) + cluster.name; }
inline std::string link_variable(const std::string& source) {
  return password_variable("link-from-" + source);
}

// Returns true if the regular expression is just the name of a topic or group.
bool is_plain_name(std::string_view expression);

}  // namespace tributary::platform
