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
    if (field.name != "from" && field.name != "to" && field.name != "stand_in" && field.name != "failback")
      fields.push_back(std::move(field));
  }
  target.links.push_back({source.name, map_node(std::move(fields), link.position)});
}

// Returns regular expressions for the names of the link's mirrors.
std::vector<std::string> mirror_patterns(const Declaration& link) {
  std::vector<std::string> patterns;
  for (const YamlNode& flow : Reader::items(field_of(link.fields, "flows"))) {
    const YamlNode *mode = field_of(flow, "mode"), *into = field_of(flow, "into");
    if (mode != nullptr && mode->text != "mirror") continue;
    const std::string name =
        replaced(replaced(into ? into->text : link::kTopicMark, "{link}", link.name), ".", "[.]");
    for (const YamlNode& topic : Reader::items(field_of(flow, "topics"))) {
      std::string pattern =
          replaced(name, link::kTopicMark, is_plain_name(topic.text) ? topic.text : "(" + topic.text + ")");
      if (std::ranges::count(patterns, pattern) == 0) patterns.push_back(std::move(pattern));
    }
  }
  return patterns;
}

// By this link, a region learns that its mirrors have taken over, and fails back.
void add_link_back(Reader& reader, const Cluster& holder, Cluster& region) {
  const Declaration forth = *std::ranges::find(holder.links, region.name, &Declaration::name);
  const Position position = forth.fields.position;
  if (std::ranges::count(region.links, holder.name, &Declaration::name) == 0) {
    std::vector<Declaration> inherited;
    for (const char* name : {"metadata_refresh_ms", "group_sync_ms", "exclude_groups", "schemas"})
      if (const YamlNode* value = field_of(forth.fields, name)) inherited.push_back({name, *value});
    add_link(reader, map_node(std::move(inherited), position), holder, region);
  }
  YamlNode& back = std::ranges::find(region.links, holder.name, &Declaration::name)->fields;
  std::vector<Declaration> fields = reader.entries(&back);
  fields.push_back({"failback", list_node(mirror_patterns(forth), position)});
  back = map_node(std::move(fields), back.position);
}

}  // namespace

void read_links(Reader& reader, const YamlNode& root, const Members& members, Description& description) {
  std::set<std::pair<size_t, size_t>> ways_back;  // the holder of mirrors, and their source
  for (const YamlNode& link : Reader::items(field_of(root, "links"))) {
    const auto sources = selected_clusters(reader, reader.required(link, "from"), members);
    const auto targets = selected_clusters(reader, reader.required(link, "to"), members);
    if (sources.size() == 1 && sources == targets)
      reader.error(link.position,
                   fmt::format("the link forms a loop: {0} -> {0}; a cluster cannot copy from itself",
                               description.clusters[*sources.begin()].title));
    for (const size_t target : targets) {
      for (const size_t source : sources) {
        if (source == target) continue;
        Cluster &from = description.clusters[source], &to = description.clusters[target];
        add_link(reader, link, from, to);
        to.copies_from.insert(from.name);
        if (reader.has_errors() || mirror_patterns(to.links.back()).empty()) continue;
        to.mirrors.insert(from.name);
        if (reader.text(field_of(link, "failback"), kFlagForm) != "false") ways_back.emplace(target, source);
      }
    }
  }
  for (const auto& [holder, region] : ways_back)
    add_link_back(reader, description.clusters[holder], description.clusters[region]);
}

}  // namespace tributary::platform
