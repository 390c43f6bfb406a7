#include <fmt/format.h>

#include "steps.h"

namespace tributary::platform {
namespace {

constexpr Form kFlagForm{"true|false", "write true or false"};

std::set<size_t> selected_clusters(Reader& reader, const YamlNode* list, const Members& members) {
  std::set<size_t> selected;
  for (const YamlNode& name : Reader::items(list)) {
    if (const auto found = members.find(name.text); found != members.end()) {
      if (found->second.empty())
        reader.error(name.position, fmt::format("no cluster has the kind {:?}", name.text));
      selected.insert(found->second.begin(), found->second.end());
      continue;
    }
    std::vector<std::string_view> names;
    for (const auto& [known, clusters] : members) names.push_back(known);
    reader.error(name.position,
                 fmt::format("there is no cluster or kind {:?}{}", name.text, suggestion(name.text, names)));
  }
  return selected;
}

void add_link(Reader& reader, YamlNode link, const Cluster& source, Cluster& target) {
  if (std::ranges::count(target.links, source.name, &Declaration::name) != 0)
    return reader.error(
        link.position, fmt::format("there is already a link from {} to {}; add the flows to it", source.title,
                                   target.title));
  put_cluster_name(link, target.name);
  const std::string credentials =
      fmt::format("${{LINK_CREDENTIALS:-}}${{{}:+{}}}", link_variable(source.name), source.name);
  std::vector<Declaration> fields = {{"bootstrap", list_node(source.bootstrap)},
                                     {"credentials", text_node(credentials)}};
  if (field_of(link, "cluster_id") == nullptr) fields.push_back({"cluster_id", text_node(source.id)});
  for (Declaration& field : reader.entries(&link)) {
    if (field.name == "bootstrap" || field.name == "credentials")
      reader.error(field.fields.position, field.name + " is derived from the source cluster; remove it here");
    if (field.name == "stand_in" && reader.text(&field.fields, kFlagForm) == "true")
      target.stands_in_for.insert(source.name);
    if (field.name != "from" && field.name != "to" && field.name != "stand_in")
      fields.push_back(std::move(field));
  }
  target.links.push_back({source.name, map_node(std::move(fields), link.position)});
}

}  // namespace

void read_links(Reader& reader, const YamlNode& root, const Members& members, Description& description) {
  for (const YamlNode& link : Reader::items(field_of(root, "links"))) {
    const auto sources = selected_clusters(reader, reader.required(link, "from"), members);
    const auto targets = selected_clusters(reader, reader.required(link, "to"), members);
    if (sources.size() == 1 && sources == targets)
      reader.error(link.position,
                   fmt::format("the link forms a loop: {0} -> {0}; a cluster cannot copy from itself",
                               description.clusters[*sources.begin()].title));
    for (const size_t target : targets) {
      for (const size_t source : sources) {
        if (source != target)
          add_link(reader, link, description.clusters[source], description.clusters[target]);
      }
    }
  }
}

}  // namespace tributary::platform
