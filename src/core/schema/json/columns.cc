#include "json/columns.h"

#include "json/facts.h"

namespace tributary::schema::json_schema {
namespace {

// A part that has no fixed shape, or is beyond these limits, is one column with its JSON text.
constexpr size_t kMostColumns = 2000, kDeepestColumn = 32;
constexpr std::string_view kJsonTextColumn = R"({"type":"string","jsonForm":"text"})";

constexpr size_t kColumnSteps = 200'000;

class ColumnFinder {
 public:
  Result<std::string> run(const Node& root) {
    std::string record = column_of(Facts().with(&root, effort_).only(kObject), false);
    if (!effort_.status()) return none(effort_.status().error().message);
    if (!record.starts_with(R"({"type":"record")")) return none("it is not one object with properties");
    return record;
  }

 private:
  static tl::unexpected<Error> none(std::string_view why) {
    return fail(Errc::kUnsupported, fmt::format("the schema cannot become columns: {}", why));
  }

  // Returns the kinds of value that are possible. Splits the unions into `ways`, unless they only add rules.
  Kinds split(const Facts& facts, std::vector<Facts>& ways) {
    if (facts.kinds == 0 || !effort_.descend()) return 0;
    Kinds kinds = 0;
    const bool is_record = facts.kinds == kObject && !names_of(facts).empty();
    if (const Nodes* branches = is_record ? nullptr : facts.open_union(effort_)) {
      for (const Node* branch : *branches) kinds |= split(facts.with(branch, effort_), ways);
    } else {
      const auto values = facts.values(effort_);
      if (!values) kinds = facts.kinds;
      for (const Json* value : values.value_or(std::vector<const Json*>())) kinds |= kind_of(*value);
      if ((kinds & (kObject | kArray)) != 0) ways.push_back(facts);
    }
    effort_.ascend();
    return kinds;
  }

  std::set<std::string_view> names_of(const Facts& facts) {
    std::set<std::string_view> names;
    for (const Node* node : facts.nodes)
      for (const auto& [name, schema] : node->properties)
        if (effort_.spend(1 + name.size() / kBytesPerStep)) names.insert(name);
    return names;
  }

  std::string column_of(const Facts& facts, bool is_optional) {
    std::vector<Facts> ways;
    const Kinds kinds = ++columns_ > kMostColumns ? kAnyKind : split(facts, ways);
    std::vector<std::string> types;
    if (is_optional || (kinds & kNull) != 0 || kinds == 0) types.emplace_back(R"("null")");
    const bool has_parts = (kinds & (kObject | kArray)) != 0;
    std::optional<std::string> shape = ways.size() == 1 ? shape_of(ways.front(), kinds) : std::nullopt;
    if (has_parts && !shape) {
      types.emplace_back(kJsonTextColumn);
    } else {
      if ((kinds & kBoolean) != 0) types.emplace_back(R"("boolean")");
      if ((kinds & kNumber) != 0) types.emplace_back((kinds & kFraction) != 0 ? R"("double")" : R"("long")");
      if ((kinds & kString) != 0 || (kinds & ~kNull) == 0) types.emplace_back(R"("string")");
      if (shape) types.push_back(std::move(*shape));
    }
    return types.size() == 1 ? types.front() : fmt::format("[{}]", fmt::join(types, ","));
  }

  // These return null if the array or object has no fixed shape.
  std::optional<std::string> shape_of(const Facts& facts, Kinds kinds) {
    if ((kinds & (kObject | kArray)) == (kObject | kArray)) return std::nullopt;
    Nodes shaping = facts.nodes;  // without references, which differ from place to place
    std::erase_if(shaping, [](const Node* node) {
      return node->properties.empty() && node->other_properties == nullptr && node->other_items == nullptr;
    });
    if (open_.size() == kDeepestColumn || std::ranges::count(open_, shaping) > 0) return std::nullopt;
    open_.push_back(std::move(shaping));
    std::optional<std::string> shape = (kinds & kArray) != 0 ? array_of(facts) : object_of(facts);
    open_.pop_back();
    return shape;
  }

  std::optional<std::string> array_of(const Facts& facts) {
    if (std::ranges::any_of(facts.nodes, [](const Node* node) { return !node->first_items.empty(); }))
      return std::nullopt;
    return fmt::format(R"({{"type":"array","items":{}}})", column_of(facts.item(0, effort_), false));
  }

  std::optional<std::string> object_of(const Facts& facts) {
    const std::set<std::string_view> names = names_of(facts);
    if (names.empty()) return map_of(facts);
    std::vector<std::string> fields;
    fields.reserve(names.size());
    for (const std::string_view name : names) {
      const std::string type =
          column_of(facts.property(name, effort_), !facts.requires_property(name, effort_));
      fields.push_back(fmt::format(R"({{"name":{},"type":{}}})", json_text(Json(std::string(name))), type));
    }
    return fmt::format(R"({{"type":"record","name":"Object_{}","fields":[{}]}})", ++records_,
                       fmt::join(fields, ","));
  }

  std::optional<std::string> map_of(const Facts& facts) {
    Facts others;
    for (const Node* node : facts.nodes) {
      if (!node->pattern_properties.empty()) return std::nullopt;
      others = others.with(node->other_properties, effort_);
    }
    const std::string values = column_of(others, false);
    if (values == fmt::format(R"(["null",{}])", kJsonTextColumn)) return std::nullopt;  // it is free-form
    return fmt::format(R"({{"type":"map","values":{}}})", values);
  }

  std::vector<Nodes> open_;  // what shapes each array or object around the column
  Effort effort_{kColumnSteps};
  size_t columns_ = 0, records_ = 0;
};

}  // namespace

Result<std::string> columns_of(const Node& root) { return ColumnFinder().run(root); }

}  // namespace tributary::schema::json_schema
