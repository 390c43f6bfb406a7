#include "json/facts.h"

#include "json/validator.h"

namespace tributary::schema::json_schema {
namespace {

// Appends what `next` leads to from the nodes behind `from`, and from those.
template <typename Next>
void close_over(Nodes& nodes, size_t from, Next next, Effort& effort) {
  std::set<const Node*> known(nodes.begin(), nodes.end());
  for (size_t i = from; i < nodes.size(); ++i) {
    const Nodes& others = std::invoke(next, *nodes[i]);
    if (!effort.spend(1 + nodes[i]->weight + others.size())) return;
    for (const Node* other : others)
      if (known.insert(other).second) nodes.push_back(other);
  }
}

}  // namespace

Facts Facts::with(const Node* node, Effort& effort) const {
  if (!effort.spend(nodes.size()) || node == nullptr || std::ranges::count(nodes, node) > 0) return *this;
  Facts more = *this;
  more.nodes.push_back(node);
  close_over(more.nodes, nodes.size(), &Node::all_of, effort);
  for (const Node* fact : more.nodes) more.kinds &= fact->kinds;
  // The order decides which union is split first, so it must not depend on addresses.
  std::ranges::sort(more.nodes, {}, &Node::number);
  return more;
}

Facts Facts::item(size_t index, Effort& effort) const {
  Facts facts;
  if (index >= count(&Node::item_count).most) facts.kinds = 0;
  for (const Node* node : nodes) facts = facts.with(node->item(index), effort);
  return facts;
}

Facts Facts::property(std::string_view name, Effort& effort) const {
  Facts facts;
  for (size_t i = 0; i < nodes.size() && effort.spend(1 + name.size() / kBytesPerStep); ++i) {
    const Node& node = *nodes[i];
    for (const Node* schema : schemas_of_property(node, name, effort)) facts = facts.with(schema, effort);
    if (node.unevaluated_properties != nullptr && !may_evaluate(node, name, effort))
      facts = facts.with(node.unevaluated_properties, effort);
  }
  return facts;
}

Count Facts::count(Count Node::* which) const {
  Count all;
  for (const Node* node : nodes)
    all = {std::max(all.least, (node->*which).least), std::min(all.most, (node->*which).most)};
  return all;
}

bool Facts::requires_property(std::string_view name, Effort& effort) const {
  return effort.spend(nodes.size()) &&
         std::ranges::any_of(nodes, [&](const Node* node) { return node->required.contains(name); });
}

const Nodes* Facts::open_union(Effort& effort) const {
  const std::set<const Node*> known(nodes.begin(), nodes.end());
  for (const Node* node : nodes) {
    for (const Nodes* branches : {&node->any_of, &node->one_of}) {
      if (!branches->empty() && effort.spend(branches->size()) &&
          std::ranges::none_of(*branches, [&](const Node* branch) { return known.contains(branch); }))
        return branches;
    }
  }
  return nullptr;
}

std::optional<std::vector<const Json*>> Facts::values(Effort& effort) const {
  static const Json kFew[] = {nullptr, false, true};
  const auto listing = std::ranges::find_if(nodes, [](const Node* node) { return node->values.has_value(); });
  if (listing == nodes.end() && (kinds & ~(kNull | kBoolean)) != 0) return std::nullopt;
  auto all = listing != nodes.end() ? *(*listing)->values : std::vector{&kFew[0], &kFew[1], &kFew[2]};
  effort.spend(all.size());
  std::erase_if(all, [&](const Json* value) {
    return (kind_of(*value) & kinds) == 0 ||
           !std::ranges::all_of(nodes, [&](const Node* node) { return accepts(*node, *value, effort); });
  });
  return all;
}

Nodes family_of(const Node& node, Effort& effort) {
  Nodes family = {&node};
  close_over(family, 0, &Node::beside, effort);
  return family;
}

bool may_evaluate(const Node& node, std::string_view name, Effort& effort) {
  return std::ranges::any_of(family_of(node, effort), [&](const Node* member) {
    return (member != &node && member->unevaluated_properties != nullptr) ||
           !schemas_of_property(*member, name, effort).empty();
  });
}

}  // namespace tributary::schema::json_schema
