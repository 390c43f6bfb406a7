#include "parser.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <cstring>
#include <set>

#include "defaults.h"
#include "printer.h"
#include "tributary/base/parse_number.h"
#include "tributary/base/text.h"
#include "tributary/formats/logical_values.h"
#include "tributary/schema/schema.h"

namespace tributary::schema::avro {
namespace {

using Is = JsonTree::Is;

constexpr std::string_view kTypeAttributes[] = {"type",  "name",   "namespace", "doc",     "aliases",
                                                "items", "values", "fields",    "symbols", "size"};
constexpr std::string_view kFieldAttributes[] = {"name", "type", "doc", "default", "order", "aliases"};
constexpr int32_t kLargestSize = INT32_MAX - 8;  // of an array in Java
constexpr size_t kDeepestFile = 1000;  // levels of JSON; those of the rows and of merged columns add up
constexpr size_t kLongestSpace = 255;  // each type in a namespace has a copy of it

std::optional<Kind> kind_named(std::string_view name) {
  const auto* found = std::ranges::find(kKindNames, name == "error" ? "record" : name);
  if (found == std::end(kKindNames) || *found == "union") return std::nullopt;
  return static_cast<Kind>(found - kKindNames);
}

bool is_primitive(std::optional<Kind> kind) { return kind && *kind <= Kind::kString; }

bool is_name(std::string_view name, Origin origin) {
  static const re2::RE2 kByOrigin[] = {R"([\pL_][\pL\p{Nd}_]*)", R"([\pL\p{Nd}_$@# -]+)", R"([A-Za-z_]\w*)"};
  return re2::RE2::FullMatch({name.data(), name.size()}, kByOrigin[static_cast<size_t>(origin)]);
}

Name name_in(const std::string& space, const std::string& name) {
  const size_t dot = name.rfind('.');
  return dot == std::string::npos ? Name{space, name} : Name{name.substr(0, dot), name.substr(dot + 1)};
}

std::optional<std::string> doc_of(const JsonTree& json) {
  const std::string* doc = json.find_string("doc");
  return doc != nullptr ? std::optional(*doc) : std::nullopt;
}

std::vector<JsonTree> properties_of(const JsonTree& json, std::span<const std::string_view> attributes) {
  std::vector<JsonTree> properties;
  for (const JsonTree& member : json.parts)
    if (std::ranges::count(attributes, member.key) == 0) properties.push_back(member);
  return properties;
}

// Returns -1 unless it is a whole number from 0 to 2^31-1.
int32_t count_of(const JsonTree* json) {
  const bool is_integer = json != nullptr && json->is == Is::kInteger;
  return is_integer ? std::max(-1, parse_number<int32_t>(json->text).value_or(-1)) : -1;
}

// Other libraries know more logical types, and accept more. A local timestamp counts like a timestamp.
std::string unit_of(std::string_view logical_type, const JsonTree* scale) {
  if (logical_type == "decimal") return fmt::format("decimal with scale {:.20}", scale ? scale->text : "0");
  if (logical_type.starts_with("local-timestamp-")) logical_type.remove_prefix(std::strlen("local-"));
  return fmt::format("{:.100}", logical_type);
}

// Some readers refuse a file for a logical type that is known and invalid. And the bytes of a big-decimal
// have a structure that JSON values would not follow.
void take_logical_type(const JsonTree& json, Origin origin, Node& node) {
  const std::string* found = json.find_string("logicalType");
  const std::string name = found != nullptr ? *found : "";
  formats::ValueSchema::Type type{.kind = node.kind, .size = node.size};
  const JsonTree* scale = json.find("scale");
  node.unit = unit_of(name, scale);
  const bool is_valid =
      formats::set_logical_type(name, count_of(json.find("precision")), scale ? count_of(scale) : 0, type);
  if (origin != Origin::kFile && (type.precision > kMostDecimalDigits || node.size > kLongestDecimal)) return;
  if (origin == Origin::kFile && (!is_valid || name.empty() || name == "big-decimal"))
    std::erase_if(node.properties, [](const JsonTree& property) { return property.key == "logicalType"; });
  node.logical = type.logical;
  node.precision = type.precision;
  node.scale = type.scale;
}

bool has_huge_integer(const JsonTree& json) {
  return (json.is == Is::kInteger && !parse_number<int64_t>(json.text)) ||
         std::ranges::any_of(json.parts, has_huge_integer);
}

template <typename T>
void drop_repeated(std::vector<T>& all) {
  std::set<T> seen;
  std::erase_if(all, [&](const T& one) { return !seen.insert(one).second; });
}

class TypeReader {
 public:
  TypeReader(const NamedTypes& imported, Origin origin, Types& types)
      : imported_(imported), origin_(origin), is_file_(origin == Origin::kFile), types_(types) {}

  bool uses_names_early() const { return uses_names_early_; }

  Status read_all(const JsonTree& json) {
    TRIBUTARY_ASSIGN(types_.root, read(json, ""));
    if (awaited_.empty()) return {};
    path_ = first_uses_[awaited_.begin()->first];
    return refuse(
        fmt::format("the type '{:.200}' is not one of Avro's, and neither this schema nor its "
                    "references define it",
                    awaited_.begin()->first));
  }

 private:
  tl::unexpected<Error> refuse(std::string_view reason) const {
    if (path_.empty()) return fail(Errc::kInvalidArgument, std::string(reason));
    return fail(Errc::kInvalidArgument, fmt::format("field /{:.100}: {}", fmt::join(path_, "/"), reason));
  }

  Status check_name(std::string_view name, std::string_view of) const {
    if (is_name(name, origin_)) return {};
    return refuse(fmt::format(
        "'{:.100}' cannot be {}: it must begin with a letter or _, and continue with letters, digits or _",
        name, of));
  }

  Result<const Node*> read(const JsonTree& json, const std::string& space) {
    if (json.is == Is::kString) return find(json.text, space);
    if (json.is == Is::kArray) return read_union(json, space);
    const std::string* type = json.find_string("type");
    if (type == nullptr) return refuse("a type must be a name, a union, or an object whose 'type' is a name");
    const std::optional<Kind> kind = kind_named(*type);
    if (!kind) return find(*type, space);
    if (kind == Kind::kRecord || kind == Kind::kEnum || kind == Kind::kFixed)
      return read_named(json, *kind, space);
    Node& node = add(*kind);
    if (!is_primitive(kind)) {
      const std::string_view attribute = kind == Kind::kMap ? "values" : "items";
      const JsonTree* items = json.find(attribute);
      if (items == nullptr) return refuse(fmt::format("the {} has no '{}'", *type, attribute));
      TRIBUTARY_ASSIGN(node.items, read(*items, space));
    }
    TRIBUTARY_TRY(read_properties(json, node));
    take_logical_type(json, origin_, node);
    return &node;
  }

  const Node* defined(const std::string& name) const {
    for (const NamedTypes* all : {&imported_, &std::as_const(types_.named)})
      if (const auto found = all->find(name); found != all->end()) return found->second;
    return nullptr;
  }

  // A name may be used before its definition has ended, or even begun.
  const Node* find(const std::string& name, const std::string& space) {
    if (const auto kind = kind_named(name); is_primitive(kind)) {
      const Node*& shared = primitives_[*kind];
      if (shared == nullptr) shared = &add(*kind);
      return shared;
    }
    const std::string full = name.find('.') == std::string::npos ? Name{space, name}.full() : name;
    if (const Node* node = defined(full)) return node;
    if (const Node* node = is_file_ ? nullptr : defined(name)) return node;  // only Java's library does that
    uses_names_early_ |= !begun_.contains(full);
    first_uses_.try_emplace(full, path_);
    return &await(full);
  }

  Node& await(const std::string& full) {
    Node*& node = awaited_[full];
    if (node == nullptr) {
      node = &add(Kind::kRecord);
      node->name = name_in("", full);
    }
    return *node;
  }

  Result<const Node*> read_union(const JsonTree& json, const std::string& space) {
    Node& node = add(Kind::kUnion);
    std::set<std::string> labels;
    for (const JsonTree& part : json.parts) {
      if (part.is == Is::kArray) return refuse("a union cannot contain a union");
      TRIBUTARY_ASSIGN(const Node* branch, read(part, space));
      if (!labels.insert(branch->label()).second)
        return refuse(fmt::format("the union has the type '{:.200}' twice", branch->label()));
      node.branches.push_back(branch);
    }
    return &node;
  }

  Result<Name> read_name(const JsonTree& json, Kind kind, const std::string& outer_space) const {
    const std::string *text = json.find_string("name"), *space = json.find_string("namespace");
    if (text == nullptr) return refuse(fmt::format("the {} has no 'name'", name_of(kind)));
    Name name = name_in(space != nullptr ? *space : outer_space, *text);
    TRIBUTARY_TRY(check_name(name.simple, "the name of a type"));
    if (name.space.size() > kLongestSpace && !is_file_)
      return refuse(fmt::format("a namespace has more than {} bytes", kLongestSpace));
    for (size_t begin = 0, end = 0; end < name.space.size(); begin = end + 1) {
      end = std::min(name.space.find('.', begin), name.space.size());
      TRIBUTARY_TRY(check_name(name.space.substr(begin, end - begin), "a part of a namespace"));
    }
    if (is_primitive(kind_named(name.full())))
      return refuse(fmt::format("'{}' is the name of a primitive type", name.simple));
    return name;
  }

  Result<const Node*> read_named(const JsonTree& json, Kind kind, const std::string& outer_space) {
    TRIBUTARY_ASSIGN(Name name, read_name(json, kind, outer_space));
    const std::string full = name.full();
    const Node* earlier = defined(full);
    if (earlier == nullptr && !begun_.insert(full).second)
      return refuse(
          fmt::format("the type '{:.200}' is defined within itself; write only its name there", full));
    Node& node = earlier != nullptr ? add(kind) : await(full);
    node.kind = kind;
    node.name = std::move(name);
    node.doc = doc_of(json);
    TRIBUTARY_TRY(read_properties(json, node));
    TRIBUTARY_TRY(kind == Kind::kRecord
                      ? read_record(json, node)
                      : (kind == Kind::kEnum ? read_enum(json, node) : read_fixed(json, node)));
    take_logical_type(json, origin_, node);
    TRIBUTARY_ASSIGN(const std::vector<std::string> aliases, read_aliases(json));
    for (const std::string& alias : aliases) {
      node.aliases.push_back(name_in(node.name.space, alias));
      if (!is_file_) TRIBUTARY_TRY(check_name(node.aliases.back().simple, "an alias"));
    }
    drop_repeated(node.aliases);
    if (earlier == nullptr) {
      awaited_.erase(full);
      types_.named.emplace(full, &node);
    } else if (!is_same_definition(*earlier, node)) {
      return refuse(fmt::format("the type '{:.200}' has two different definitions", full));
    }
    return &node;
  }

  Status read_properties(const JsonTree& json, Node& node) const {
    node.properties = properties_of(json, kTypeAttributes);
    const bool has_parts = node.kind == Kind::kRecord || node.items != nullptr;
    if (!has_parts || origin_ != Origin::kNew || std::ranges::none_of(node.properties, has_huge_integer))
      return {};
    return refuse("a property has an integer of more than 64 bits, which Java's clients cannot read there");
  }

  Result<std::vector<std::string>> read_aliases(const JsonTree& json) const {
    std::vector<std::string> aliases;
    const JsonTree* all = json.find("aliases");
    if (all == nullptr) return aliases;
    for (const JsonTree& alias : all->parts)
      if (alias.is == Is::kString) aliases.push_back(alias.text);
    if (all->is != Is::kArray || aliases.size() != all->parts.size()) {
      if (!is_file_) return refuse("'aliases' must be an array of strings");
      aliases.clear();
    }
    drop_repeated(aliases);
    return aliases;
  }

  Status read_record(const JsonTree& json, Node& node) {
    const JsonTree* fields = json.find("fields");
    if (fields == nullptr || fields->is != Is::kArray)
      return refuse(fmt::format("the record '{:.200}' has no array 'fields'", node.label()));
    node.is_error = !is_file_ && *json.find_string("type") == "error";
    node.outer = std::exchange(record_, &node);
    for (const JsonTree& field : fields->parts) {
      const std::string* name = field.find_string("name");
      if (name == nullptr) return refuse(fmt::format("a field of '{:.200}' has no 'name'", node.label()));
      TRIBUTARY_TRY(check_name(*name, "the name of a field"));
      path_.push_back(*name);
      if (!node.places.emplace(*name, node.fields.size()).second) return refuse("the record has it twice");
      node.fields.emplace_back().name = *name;
      TRIBUTARY_TRY(read_field(field, node.name.space, node.fields.back()));
      path_.pop_back();
    }
    record_ = node.outer;
    return {};
  }

  Status read_field(const JsonTree& json, const std::string& space, Field& field) {
    const JsonTree* type = json.find("type");
    if (type == nullptr) return refuse("it has no 'type'");
    TRIBUTARY_ASSIGN(field.type, read(*type, space));
    field.doc = doc_of(json);
    if (const JsonTree* order = json.find("order")) {
      field.order = to_lower(order->text);
      const bool is_unusual = field.order == "descending" || field.order == "ignore";
      if (!is_unusual && field.order != "ascending" && !is_file_)
        return refuse("'order' must be ascending, descending or ignore");
      if (!is_unusual) field.order.clear();
    }
    if (const JsonTree* value = json.find("default")) field.default_value = as_default(*field.type, *value);
    field.properties = properties_of(json, kFieldAttributes);
    TRIBUTARY_ASSIGN(field.aliases, read_aliases(json));
    return {};
  }

  Status read_enum(const JsonTree& json, Node& node) const {
    const JsonTree* symbols = json.find("symbols");
    if (symbols == nullptr || symbols->is != Is::kArray)
      return refuse(fmt::format("the enum '{:.200}' has no array 'symbols'", node.label()));
    for (const JsonTree& symbol : symbols->parts) {
      if (symbol.is != Is::kString) return refuse("the symbols of an enum must be strings");
      TRIBUTARY_TRY(check_name(symbol.text, "a symbol"));
      if (!node.places.emplace(symbol.text, node.symbols.size()).second)
        return refuse(fmt::format("the enum has the symbol '{:.100}' twice", symbol.text));
      node.symbols.push_back(symbol.text);
    }
    std::erase_if(node.properties, [](const JsonTree& property) { return property.key == "default"; });
    if (const std::string* symbol = json.find_string("default")) {
      if (node.places.contains(*symbol)) node.default_symbol = *symbol;
      if (!node.default_symbol && origin_ == Origin::kNew)
        return refuse(fmt::format("the default '{:.100}' is not a symbol of the enum", *symbol));
    }
    return {};
  }

  Status read_fixed(const JsonTree& json, Node& node) const {
    node.size = count_of(json.find("size"));
    if (node.size >= 0 && node.size <= kLargestSize) return {};
    return refuse(fmt::format("the 'size' of a fixed must be a number from 0 to {}", kLargestSize));
  }

  Node& add(Kind kind) {
    types_.nodes.emplace_back().kind = kind;
    return types_.nodes.back();
  }

  const NamedTypes& imported_;
  const Origin origin_;
  const bool is_file_;
  Types& types_;
  std::map<Kind, const Node*> primitives_;  // without properties
  std::map<std::string, Node*> awaited_;    // their definitions have not ended
  std::set<std::string> begun_;
  bool uses_names_early_ = false;                                    // before their definition has begun
  std::vector<std::string_view> path_;                               // of the field that is read
  std::map<std::string, std::vector<std::string_view>> first_uses_;  // the paths at which names were awaited
  const Node* record_ = nullptr;                                     // which has that field
};

// As JSON, two records with the same field names look alike, and so do a map and any record.
void mark_wrapped_branches(Node& type) {
  const auto names_of = [](const Node& record) {
    std::vector<std::string_view> names;
    names.reserve(record.places.size());
    for (const auto& [name, place] : record.places) names.push_back(name);
    return names;
  };
  std::map<std::vector<std::string_view>, int> records;
  bool has_map = false;
  for (const Node* branch : type.branches) {
    if (branch->kind == Kind::kRecord) ++records[names_of(*branch)];
    has_map |= branch->kind == Kind::kMap;
  }
  for (const Node* branch : type.branches)
    type.is_wrapped.push_back(branch->kind == Kind::kRecord ? has_map || records.at(names_of(*branch)) > 1
                                                            : branch->kind == Kind::kMap && !records.empty());
}

}  // namespace

Status parse_types(std::string_view text, const NamedTypes& imported, Origin origin, Types& types) {
  const size_t deepest = origin == Origin::kFile ? kDeepestFile : kDeepestSchema;
  const auto json = read_tree(text, deepest);
  if (!json) return fail(json.error().code, "the schema " + json.error().message);
  TypeReader reader(imported, origin, types);
  TRIBUTARY_TRY(reader.read_all(*json));
  TRIBUTARY_TRY(check_depth(*types.root, deepest));
  for (Node& type : types.nodes) mark_wrapped_branches(type);
  if (origin != Origin::kNew) return {};
  TRIBUTARY_TRY(check_defaults(types));
  if (!reader.uses_names_early()) return {};
  // The registry stores the printed text, in which definitions have moved to their first use.
  Types again;
  TypeReader second(imported, origin, again);
  if (second.read_all(
          read_tree(print_types(*types.root, Style::kJava, imported), kDeepestSchema).value_or(JsonTree())) &&
      check_defaults(again))
    return {};
  return fail(Errc::kInvalidArgument,
              "the schema is invalid when each type is defined where it is first used; write it that way");
}

}  // namespace tributary::schema::avro
