#include "json/columns.h"

#include "json/facts.h"
#include "tributary/formats/json_encoder.h"

namespace tributary::schema::json_schema {
namespace {

using formats::ValueSchema;

// A part that has no fixed shape, or is beyond these limits, is one column with its JSON text.
constexpr size_t kMostColumns = 2000, kDeepestColumn = 32;

constexpr size_t kColumnSteps = 200'000;

class ColumnFinder {
  using Kind = ValueSchema::Kind;
  using Use = ValueSchema::Use;

 public:
  explicit ColumnFinder(ColumnStyle style) : is_stable_(style == ColumnStyle::kStable) {}

  Result<ValueSchema> run(const Node& root) && {
    const Use use = column_of({Facts().with(&root, effort_).only(kObject)}, {}, false);
    if (!effort_.status()) return none(effort_.status().error().message);
    if (use.null_at >= 0 || schema_.types[use.type].kind != Kind::kRecord)
      return none("it is not one object with properties");
    schema_.root = use.type;
    return std::move(schema_);
  }

 private:
  static tl::unexpected<Error> none(std::string_view why) {
    return fail(Errc::kUnsupported, fmt::format("the schema cannot become columns: {}", why));
  }

  // Returns the kinds of value that are possible. Splits the unions into `ways`, unless they only add rules.
  Kinds split(const Facts& facts, std::vector<Facts>& ways) {
    if (facts.kinds == 0 || !effort_.descend()) return 0;
    Kinds kinds = 0;
    const bool is_record = facts.kinds == kObject && !names_of(facts.nodes).empty();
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

  std::set<std::string_view> names_of(const Nodes& nodes) {
    std::set<std::string_view> names;
    for (const Node* node : nodes)
      for (const auto& [name, schema] : node->properties)
        if (effort_.spend(1 + name.size() / kBytesPerStep)) names.insert(name);
    return names;
  }

  // Returns the schemas that apply to the value only under a condition: `maybe`, and those beside the facts.
  Nodes conditional_nodes(const Facts& facts, const Nodes& maybe) {
    std::set<const Node*> known(facts.nodes.begin(), facts.nodes.end());
    Nodes found;
    for (const Nodes* nodes : {&facts.nodes, &maybe})
      for (const Node* node : *nodes)
        for (const Node* member : family_of(*node, effort_))
          if (known.insert(member).second) found.push_back(member);
    return found;
  }

  uint32_t add_text(ValueSchema::JsonForm form) {
    return schema_.add({.kind = Kind::kString, .json_form = form});
  }

  // The value fits one of the `choices`, and perhaps some of `maybe`.
  Use column_of(const std::vector<Facts>& choices, const Nodes& maybe, bool is_optional) {
    std::vector<Facts> ways;
    Kinds kinds = ++columns_ > kMostColumns ? kAnyKind : 0;
    for (size_t i = 0; columns_ <= kMostColumns && i < choices.size(); ++i) kinds |= split(choices[i], ways);
    std::vector<uint32_t> types;
    if (is_optional || (kinds & kNull) != 0 || kinds == 0) types.push_back(schema_.add({Kind::kNull}));
    const std::optional<uint32_t> shape = shape_of(ways, maybe, kinds);
    if ((kinds & (kObject | kArray)) != 0 && !shape) {
      types.push_back(add_text(ValueSchema::JsonForm::kText));
    } else {
      if ((kinds & kBoolean) != 0) types.push_back(schema_.add({Kind::kBoolean}));
      if ((kinds & kNumber) != 0)
        types.push_back(schema_.add({(kinds & kFraction) != 0 ? Kind::kDouble : Kind::kLong}));
      if ((kinds & kString) != 0 || (kinds & ~kNull) == 0) types.push_back(schema_.add({Kind::kString}));
      if (shape) types.push_back(*shape);
    }
    return types.size() == 1 ? Use{types.front()} : schema_.add_union(types);
  }

  // These return null if the array or object has no fixed shape. Several objects with properties share a
  // record.
  std::optional<uint32_t> shape_of(const std::vector<Facts>& ways, Nodes maybe, Kinds kinds) {
    if (ways.empty() || (kinds & (kObject | kArray)) == (kObject | kArray)) return std::nullopt;
    const auto has_names = [&](const Facts& way) { return !names_of(way.nodes).empty(); };
    if (ways.size() > 1 && (!is_stable_ || (kinds & kArray) != 0 || !std::ranges::all_of(ways, has_names)))
      return std::nullopt;
    Nodes shaping;  // without references, which differ from place to place
    for (const Facts& way : ways) shaping.insert(shaping.end(), way.nodes.begin(), way.nodes.end());
    if (ways.size() > 1) maybe.insert(maybe.end(), shaping.begin(), shaping.end());
    std::erase_if(shaping, [](const Node* node) {
      return node->properties.empty() && node->other_properties == nullptr && node->other_items == nullptr;
    });
    if (open_.size() == kDeepestColumn || std::ranges::count(open_, shaping) > 0) return std::nullopt;
    open_.push_back(std::move(shaping));
    const Facts facts = ways.size() == 1 ? ways.front() : Facts{kObject};
    maybe = conditional_nodes(facts, maybe);
    const std::optional<uint32_t> shape =
        (kinds & kArray) != 0 ? array_of(facts, maybe) : object_of(facts, maybe);
    open_.pop_back();
    return shape;
  }

  std::optional<uint32_t> array_of(const Facts& facts, const Nodes& maybe) {
    if (std::ranges::any_of(facts.nodes, [](const Node* node) { return !node->first_items.empty(); }))
      return std::nullopt;
    Nodes items;
    for (const Node* node : maybe) {
      items.insert(items.end(), node->first_items.begin(), node->first_items.end());
      if (node->other_items != nullptr) items.push_back(node->other_items);
    }
    return schema_.add({.kind = Kind::kArray, .items = column_of({facts.item(0, effort_)}, items, false)});
  }

  ValueSchema::Field field_of(std::string_view name, const Facts& facts, const Nodes& maybe,
                              bool is_conditional) {
    Nodes declared;
    std::vector<Facts> choices;
    for (const Node* node : maybe)
      if (effort_.spend(1) && node->properties.contains(name)) declared.push_back(node->properties.at(name));
    const Facts always = facts.property(name, effort_);
    for (size_t i = 0; is_conditional && i < declared.size(); ++i)
      choices.push_back(always.with(declared[i], effort_));
    std::ranges::sort(choices, {},
                      [](const Facts& one) { return one.nodes.empty() ? 0 : one.nodes.back()->number; });
    choices.erase(std::ranges::unique(choices).begin(), choices.end());
    if (!is_conditional) choices = {always};
    const Use use = column_of(choices, declared, is_conditional || !facts.requires_property(name, effort_));
    // Older folders had no such columns, so a value of another type must not cost a row its other ones.
    return {std::string(name), use, schema_.null_of(use), is_conditional && !is_stable_};
  }

  // Properties that a pattern or additionalProperties describes have no names of their own.
  static bool describes_others(const Node* node) {
    const Node* others =
        node->other_properties != nullptr ? node->other_properties : node->unevaluated_properties;
    return !node->pattern_properties.empty() || (others != nullptr && others->kinds != 0);
  }

  std::optional<uint32_t> object_of(const Facts& facts, const Nodes& maybe) {
    const std::set<std::string_view> names = names_of(facts.nodes), conditional = names_of(maybe);
    if (names.empty() && (!is_stable_ || conditional.empty())) return map_of(facts, maybe);
    ValueSchema::Type record{Kind::kRecord};
    for (const std::string_view name : names) record.fields.push_back(field_of(name, facts, maybe, false));
    record.name = is_stable_ ? "Object" : fmt::format("Object_{}", ++records_);
    for (const std::string_view name : conditional)
      if (!names.contains(name)) record.fields.push_back(field_of(name, facts, maybe, true));
    if (std::ranges::any_of(facts.nodes, describes_others) || std::ranges::any_of(maybe, describes_others)) {
      std::string name = "additionalProperties";
      while (names.contains(name) || conditional.contains(name)) name += '_';
      record.fields.push_back({name, {add_text(ValueSchema::JsonForm::kOthers), 0}});
    }
    return schema_.add(std::move(record));
  }

  std::optional<uint32_t> map_of(const Facts& facts, const Nodes& maybe) {
    Facts others;
    for (const Node* node : facts.nodes) {
      if (!node->pattern_properties.empty()) return std::nullopt;
      others = others.with(node->other_properties, effort_);
    }
    Nodes values;
    for (const Node* node : maybe) {
      for (const auto& [name, schema] : node->properties) values.push_back(schema);
      if (node->other_properties != nullptr) values.push_back(node->other_properties);
    }
    const Use use = column_of({others}, values, false);
    if (use.null_at >= 0 && schema_.types[use.type].json_form == ValueSchema::JsonForm::kText)
      return std::nullopt;  // it is free-form
    return schema_.add({.kind = Kind::kMap, .items = use});
  }

  const bool is_stable_;
  ValueSchema schema_;
  std::vector<Nodes> open_;  // what shapes each array or object around the column
  Effort effort_{kColumnSteps};
  size_t columns_ = 0, records_ = 0;
};

class JsonColumns final : public Columns {
 public:
  explicit JsonColumns(ValueSchema types) : Columns(std::move(types)) {}

  std::optional<ByteView> read(ByteView data, Scratch& scratch) const override {
    scratch.bytes.clear();
    return scratch.json.encode(data, types(), scratch.bytes) ? std::optional<ByteView>(scratch.bytes)
                                                             : std::nullopt;
  }
};

}  // namespace

Result<std::unique_ptr<Columns>> columns_of(const Node& root, ColumnStyle style) {
  TRIBUTARY_ASSIGN(ValueSchema types, ColumnFinder(style).run(root));
  return std::make_unique<JsonColumns>(std::move(types));
}

}  // namespace tributary::schema::json_schema
