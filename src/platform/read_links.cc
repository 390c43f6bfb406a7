#include <fmt/format.h>

#include "steps.h"

namespace tributary::platform {
namespace {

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

void add_link(Reader& reader, const YamlNode& link, const Cluster& source, Cluster& target) {
  if (std::ranges::count(target.links, source.name, &Declaration::name) != 0)
    return reader.error(
        link.position,
        fmt::format("there is a link from {} to {} already; add the flows to it", source.name, target.name));
  const std::string credentials =
      fmt::format("${{LINK_CREDENTIALS:-}}${{{}:+{}}}", link_variable(source.name), source.name);
  std::vector<Declaration> fields = {{"bootstrap", list_node(source.bootstrap)},
                                     {"credentials", text_node(credentials)}};
  for (Declaration& field : reader.entries(&link)) {
    if (field.name == "bootstrap" || field.name == "credentials")
      reader.error(field.fields.position, field.name + " follows from the source cluster; remove it here");
    if (field.name != "from" && field.name != "to") fields.push_back(std::move(field));
  }
  target.links.push_back({source.name, map_node(std::move(fields), link.position)});
}

// Walks from each cluster to its sources, depth first.
class LoopSearch {
 public:
  LoopSearch(Reader& reader, const Description& description) : reader_(reader), description_(description) {}

  void visit(const Cluster& cluster) {
    if (!seen_.insert(cluster.name).second) return;
    path_.insert(path_.begin(), cluster.name);
    for (const auto& [source, link] : cluster.links) {
      if (const auto found = std::ranges::find(path_, source); found != path_.end())
        reader_.error(link.position, fmt::format("the links form a loop: {} -> {}; remove one of them",
                                                 source, fmt::join(path_.begin(), found + 1, " -> ")));
      visit(*description_.find(source));
    }
    path_.erase(path_.begin());
  }

 private:
  Reader& reader_;
  const Description& description_;
  std::set<std::string_view> seen_;
  std::vector<std::string_view> path_;  // in the direction of the records
};

}  // namespace

void read_links(Reader& reader, const YamlNode& root, const Members& members, Description& description) {
  for (const YamlNode& link : Reader::items(field_of(root, "links"))) {
    const auto sources = selected_clusters(reader, reader.required(link, "from"), members);
    for (const size_t target : selected_clusters(reader, reader.required(link, "to"), members)) {
      for (const size_t source : sources)
        add_link(reader, link, description.clusters[source], description.clusters[target]);
    }
  }
  LoopSearch search(reader, description);
  for (const Cluster& cluster : description.clusters) search.visit(cluster);
}

}  // namespace tributary::platform
