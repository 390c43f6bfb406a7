#include "printer.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace tributary::schema::avro {
namespace {

class TypePrinter {
 public:
  TypePrinter(Style style, const NamedTypes& known) : style_(style), known_(known) {}

  std::string finish() && { return std::move(out_); }

  void put(const Node& node, const std::string& space) {
    if (node.kind == Kind::kUnion) return put_list(node.branches, [&](const Node* one) { put(*one, space); });
    if (node.is_named()) {
      const std::string full = node.name.full();
      if (known_.contains(full) || !printed_.insert(full).second) return put_reference(node.name, space);
    } else if (node.items == nullptr && node.properties.empty()) {
      return append_string(name_of(node.kind), out_);
    }
    out_ += "{\"type\":";
    append_string(node.is_error ? "error" : name_of(node.kind), out_);
    if (node.is_named()) put_definition(node, space);
    if (node.items != nullptr) {
      put_key(node.kind == Kind::kMap ? "values" : "items");
      put(*node.items, space);
    }
    put_properties(node.properties);
    put_aliases(node.aliases, [&](const Name& alias) { put_reference(alias, node.name.space); });
    out_ += '}';
  }

 private:
  void put_key(std::string_view key) {
    out_ += ',';
    append_string(key, out_);
    out_ += ':';
  }

  void put_member(std::string_view key, std::string_view text) {
    put_key(key);
    append_string(text, out_);
  }

  template <typename Item, typename Put>
  void put_list(const std::vector<Item>& items, Put put_one) {
    out_ += '[';
    for (const Item& item : items) {
      if (&item != items.data()) out_ += ',';
      put_one(item);
    }
    out_ += ']';
  }

  void put_reference(const Name& name, const std::string& space) {
    const bool is_short =
        style_ == Style::kJava && name.space == space && std::ranges::count(kKindNames, name.simple) == 0;
    append_string(is_short ? name.simple : name.full(), out_);
  }

  void put_definition(const Node& node, const std::string& space) {
    const Name& name = node.name;
    put_member("name", style_ == Style::kJava ? name.simple : name.full());
    if (name.space != space && (style_ == Style::kJava || name.space.empty()))
      put_member("namespace", name.space);
    if (node.doc) put_member("doc", *node.doc);
    if (node.kind == Kind::kRecord) {
      put_key("fields");
      put_list(node.fields, [&](const Field& field) { put_field(field, name.space); });
    } else if (node.kind == Kind::kEnum) {
      put_key("symbols");
      put_list(node.symbols, [&](const std::string& symbol) { append_string(symbol, out_); });
      if (node.default_symbol) put_member("default", *node.default_symbol);
    } else {
      put_key("size");
      out_ += std::to_string(node.size);
    }
  }

  void put_field(const Field& field, const std::string& space) {
    out_ += "{\"name\":";
    append_string(field.name, out_);
    put_key("type");
    put(*field.type, space);
    if (field.doc) put_member("doc", *field.doc);
    if (field.default_value) {
      put_key("default");
      append_tree(*field.default_value, out_);
    }
    if (!field.order.empty()) put_member("order", field.order);
    put_aliases(field.aliases, [&](const std::string& alias) { append_string(alias, out_); });
    put_properties(field.properties);
    out_ += '}';
  }

  template <typename Alias, typename Put>
  void put_aliases(std::vector<Alias> aliases, Put put_one) {
    if (aliases.empty()) return;
    if (style_ == Style::kNormalized) std::ranges::sort(aliases);
    put_key("aliases");
    put_list(aliases, put_one);
  }

  void put_properties(const std::vector<JsonTree>& properties) {
    std::vector<const JsonTree*> ordered;
    ordered.reserve(properties.size());
    for (const JsonTree& property : properties) ordered.push_back(&property);
    if (style_ == Style::kNormalized) std::ranges::sort(ordered, {}, &JsonTree::key);
    for (const JsonTree* property : ordered) {
      put_key(property->key);
      append_tree(style_ == Style::kNormalized ? with_sorted_members(*property) : *property, out_);
    }
  }

  static JsonTree with_sorted_members(JsonTree json) {
    if (json.is == JsonTree::Is::kObject) std::ranges::sort(json.parts, {}, &JsonTree::key);
    for (JsonTree& part : json.parts) part = with_sorted_members(std::move(part));
    return json;
  }

  const Style style_;
  const NamedTypes& known_;
  std::set<std::string> printed_;
  std::string out_;
};

// Goes the printer's way. `room` is the number of levels that are left.
class DepthCheck {
 public:
  bool fits(const Node& node, int room) {
    if (node.is_named() && !printed_.insert(node.name.full()).second) return true;
    if (node.kind <= Kind::kString && node.properties.empty()) return true;
    const bool has_list = node.kind == Kind::kRecord || node.kind == Kind::kEnum || !node.aliases.empty();
    return room >= (has_list ? 2 : 1) && fit(node.properties, room - 1) &&
           (node.items == nullptr || fits(*node.items, room - 1)) &&
           std::ranges::all_of(node.branches, [&](const Node* branch) { return fits(*branch, room - 1); }) &&
           std::ranges::all_of(node.fields, [&](const Field& field) { return fits(field, room - 2); });
  }

 private:
  bool fits(const Field& field, int room) {
    return room >= (field.aliases.empty() ? 1 : 2) && fits(*field.type, room - 1) &&
           fit(field.properties, room - 1) &&
           (!field.default_value || fit({&*field.default_value, 1}, room - 1));
  }

  static bool fit(std::span<const JsonTree> values, int room) {
    return std::ranges::all_of(values, [&](const JsonTree& value) {
      return value.is < JsonTree::Is::kArray || (room > 0 && fit(value.parts, room - 1));
    });
  }

  std::set<std::string> printed_;
};

bool are_same_values(const JsonTree& a, const JsonTree& b);

bool are_same_members(const std::vector<JsonTree>& a, const std::vector<JsonTree>& b) {
  if (a.size() != b.size()) return false;
  std::map<std::string_view, const JsonTree*> members;
  for (const JsonTree& member : a) members.emplace(member.key, &member);
  return std::ranges::all_of(b, [&](const JsonTree& member) {
    const auto other = members.find(member.key);
    return other != members.end() && are_same_values(*other->second, member);
  });
}

bool are_same_values(const JsonTree& a, const JsonTree& b) {
  if (a.is != b.is) return false;
  if (a.is == JsonTree::Is::kObject) return are_same_members(a.parts, b.parts);
  if (a.is == JsonTree::Is::kFraction) return a.number() == b.number();
  return a.text == b.text && std::ranges::equal(a.parts, b.parts, are_same_values);
}

bool is_same_use(const Node* a, const Node* b) {
  return a->is_named() || b->is_named() ? a->name == b->name : is_same_definition(*a, *b);
}

bool is_same_field(const Field& a, const Field& b) {
  return a.name == b.name && a.order == b.order && is_same_use(a.type, b.type) &&
         a.default_value.has_value() == b.default_value.has_value() &&
         (!a.default_value || are_same_values(*a.default_value, *b.default_value)) &&
         are_same_members(a.properties, b.properties);
}

}  // namespace

std::string print_types(const Node& root, Style style, const NamedTypes& known) {
  TypePrinter printer(style, known);
  printer.put(root, "");
  return std::move(printer).finish();
}

Status check_depth(const Node& root, size_t deepest) {
  if (DepthCheck().fits(root, static_cast<int>(deepest))) return {};
  return fail(
      Errc::kTooLarge,
      fmt::format("the schema has more than {} levels when each type is written where it is first used",
                  deepest));
}

bool is_same_definition(const Node& a, const Node& b) {
  return a.kind == b.kind && a.size == b.size && a.symbols == b.symbols &&
         (a.items == nullptr || is_same_use(a.items, b.items)) &&
         std::ranges::equal(a.branches, b.branches, is_same_use) &&
         std::ranges::equal(a.fields, b.fields, is_same_field) &&
         are_same_members(a.properties, b.properties);
}

std::string describe(const Node& type) {
  constexpr size_t kMostBranches = 8;
  if (type.is_named()) return fmt::format("{} {:.100}", name_of(type.kind), type.name.simple);
  if (type.kind != Kind::kUnion) return type.label();
  std::vector<std::string> branches;
  for (const Node* branch : std::span(type.branches).first(std::min(kMostBranches, type.branches.size())))
    branches.push_back(describe(*branch));
  return fmt::format("[{}{}]", fmt::join(branches, ", "), type.branches.size() > kMostBranches ? ", …" : "");
}

}  // namespace tributary::schema::avro
