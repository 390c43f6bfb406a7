#include "json/columns.h"

#include "json/facts.h"

namespace tributary::schema::json_schema {
namespace {

constexpr size_t kMostColumns = 2000, kDeepestColumn = 32, kColumnSteps = 200'000;

class ColumnFinder {
 public:
  Result<std::string> run(const Node& root) {
    auto record = column_of(Facts().with(&root, effort_).only(kObject), false, "#", 0);
    if (!effort_.status()) return none("#", effort_.status().error().message);
    if (record && !record->starts_with(R"({"type":"record")"))
      return none("#", "it is no object with properties");
    return record;
  }

 private:
  static tl::unexpected<Error> none(std::string_view path, std::string_view why) {
    return fail(Errc::kUnsupported, fmt::format("{} cannot become a column: {}", path, why));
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
        if (effort_.spend(1)) names.insert(name);
    return names;
  }

  Result<std::string> column_of(const Facts& facts, bool is_optional, const std::string& path, size_t depth) {
    if (depth > kDeepestColumn)
      return none(path, fmt::format("it contains itself, or more than {} levels", kDeepestColumn));
    if (++columns_ > kMostColumns) return none(path, fmt::format("the limit is {} columns", kMostColumns));
    std::vector<Facts> ways;
    const Kinds kinds = split(facts, ways);
    if (ways.size() > 1 || (kinds & (kObject | kArray)) == (kObject | kArray))
      return none(path, "it may hold values of different shapes");
    std::vector<std::string> types;
    if (is_optional || (kinds & kNull) != 0 || kinds == 0) types.emplace_back(R"("null")");
    if ((kinds & kBoolean) != 0) types.emplace_back(R"("boolean")");
    if ((kinds & kNumber) != 0) types.emplace_back((kinds & kFraction) != 0 ? R"("double")" : R"("long")");
    if ((kinds & kString) != 0 || (kinds & ~kNull) == 0) types.emplace_back(R"("string")");
    if (!ways.empty()) {
      TRIBUTARY_ASSIGN(types.emplace_back(), (kinds & kArray) != 0 ? array_of(ways.front(), path, depth)
                                                                   : object_of(ways.front(), path, depth));
    }
    return types.size() == 1 ? types.front() : fmt::format("[{}]", fmt::join(types, ","));
  }

  Result<std::string> array_of(const Facts& facts, const std::string& path, size_t depth) {
    if (std::ranges::any_of(facts.nodes, [](const Node* node) { return !node->first_items.empty(); }))
      return none(path, "it is a tuple");
    TRIBUTARY_ASSIGN(const std::string items,
                     column_of(facts.item(0, effort_), false, path + "/*", depth + 1));
    return fmt::format(R"({{"type":"array","items":{}}})", items);
  }

  Result<std::string> object_of(const Facts& facts, const std::string& path, size_t depth) {
    static const re2::RE2 kColumnName(R"([A-Za-z_]\w*)");
    std::vector<std::string> fields;
    for (const std::string_view name : names_of(facts)) {
      const std::string place = path + '/' + shown_name(name);
      if (!re2::RE2::FullMatch({name.data(), name.size()}, kColumnName))
        return none(place, "a name may have only letters, digits and _");
      TRIBUTARY_ASSIGN(const std::string type, column_of(facts.property(name, effort_),
                                                         !facts.requires_property(name), place, depth + 1));
      fields.push_back(fmt::format(R"({{"name":"{}","type":{}}})", name, type));
    }
    if (!fields.empty())
      return fmt::format(R"({{"type":"record","name":"Object_{}","fields":[{}]}})", ++records_,
                         fmt::join(fields, ","));
    Facts others;
    for (const Node* node : facts.nodes) others = others.with(node->other_properties, effort_);
    TRIBUTARY_ASSIGN(const std::string values, column_of(others, false, path + "/*", depth + 1));
    return fmt::format(R"({{"type":"map","values":{}}})", values);
  }

  Effort effort_{kColumnSteps};
  size_t columns_ = 0, records_ = 0;
};

}  // namespace

Result<std::string> columns_of(const Node& root) { return ColumnFinder().run(root); }

}  // namespace tributary::schema::json_schema
