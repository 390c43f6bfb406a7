// Gives each field of a source its stable column, and adds the columns that it uses to the graph. So a file
// has the same columns, however many others the topic has had.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "logical_types.h"
#include "merged_graph.h"
#include "renamed_fields.h"
#include "tributary/base/text.h"

namespace tributary::formats {
namespace {

constexpr int32_t kStablePrecision = 38;  // the most that readers of Parquet take
constexpr std::string_view kGroupLabel = "union", kRecordLabel = "record";

// record:shop.Refund becomes Refund.
std::string_view last_part_of_label(std::string_view label) {
  return label.substr(label.find_last_of(":.") + 1);
}

// The types and labels of a source's columns.
class StableTypes {
  using Kind = ValueSchema::Kind;
  using Logical = ValueSchema::Logical;

 public:
  explicit StableTypes(const ValueSchema& source) : source_(source), has_values_(source.types.size()) {}

  std::vector<uint32_t> values_of(ValueSchema::Use use) const {
    std::vector<uint32_t> types;
    for (const std::optional<uint32_t> type : source_.branches_of(use))
      if (type) types.push_back(*type);
    return types;
  }

  // A record without values, such as a marker in a union, is true where it occurs.
  ValueSchema::Type type_of(uint32_t index) {
    const ValueSchema::Type& from = source_.types[index];
    if (from.kind == Kind::kRecord) return {has_values(index) ? Kind::kRecord : Kind::kBoolean};
    const bool is_binary = from.kind == Kind::kFixed || from.kind == Kind::kBytes;
    if (from.logical == Logical::kDecimal)
      return {.kind = Kind::kBytes,
              .logical = from.logical,
              .precision = std::max(from.precision, kStablePrecision),
              .scale = from.scale};
    if (from.logical != Logical::kNone && from.logical != Logical::kUuid)
      return {.kind = from.kind, .logical = from.logical, .scale = from.scale};
    if (from.kind == Kind::kInt) return {Kind::kLong};
    if (from.kind == Kind::kFloat) return {Kind::kDouble};
    return {from.kind == Kind::kEnum ? Kind::kString : (is_binary ? Kind::kBytes : from.kind)};
  }

  std::string label_of(uint32_t index) {
    if (source_.types[index].kind != Kind::kRecord) return plain_label(index);
    return fmt::format("{}:{}", has_values(index) ? kRecordLabel : "marker", source_.types[index].name);
  }

  // `others` are the types of its union.
  bool has_namesake(uint32_t index, const std::vector<uint32_t>& others) const {
    return std::ranges::count_if(
               others, [&](uint32_t other) { return simple_name(other) == simple_name(index); }) > 1;
  }

  std::string_view simple_name(uint32_t index) const {
    const std::string_view name = source_.types[index].name;
    return name.substr(name.rfind('.') + 1);
  }

 private:
  bool has_values(uint32_t record) {
    if (!has_values_[record])
      has_values_[record] =
          std::ranges::any_of(source_.types[record].fields,
                              [&](const ValueSchema::Field& field) { return !values_of(field.use).empty(); });
    return *has_values_[record];
  }

  std::string plain_label(uint32_t index) {
    const ValueSchema::Type type = type_of(index);
    if (type.kind == Kind::kArray || type.kind == Kind::kMap) {
      const std::vector<uint32_t> items = values_of(source_.types[index].items);
      return fmt::format(
          "{}_of_{}", name_of(type.kind),
          items.size() == 1 ? plain_label(items[0]) : std::string(items.empty() ? "null" : kGroupLabel));
    }
    if (source_.types[index].kind == Kind::kRecord && type.kind != Kind::kRecord) return "marker";
    if (source_.types[index].json_form != ValueSchema::JsonForm::kUsual) return "json";
    if (type.logical == Logical::kDecimal) return fmt::format("decimal_{}_{}", type.precision, type.scale);
    return cleaned_name(type.logical == Logical::kNone ? name_of(type.kind) : logical_name(type));
  }

  const ValueSchema& source_;
  std::vector<std::optional<bool>> has_values_;
};

// Finds the columns of fields, and adds those that are missing.
class ColumnFinder {
 public:
  // A column of a node, and perhaps one of its members.
  struct Place {
    size_t column = 0;
    std::optional<size_t> member = {};
  };
  using NewNode = std::function<uint32_t()>;

  explicit ColumnFinder(ColumnNames& names) : names_(names) {}

  const ColumnNames::Column& at(uint32_t node, size_t column) const {
    return names_.nodes[node].columns[column];
  }

  // `is_one_of_many`: the field has other types too. `has_namesake`: one of them differs only in its
  // namespace.
  Place place(uint32_t node, const std::string& field, const std::string& label, ValueSchema::Kind kind,
              bool is_one_of_many, bool has_namesake, const NewNode& new_node) {
    if (const auto known = find(node, field, label)) return {*known};
    std::optional<size_t> group = find(node, field, kGroupLabel);
    if (!group && is_one_of_many && !index_of(node).by_field.contains(field))
      group = add(node, field, std::string(kGroupLabel), add_node({ValueSchema::Kind::kUnion}));
    const uint32_t members = group ? at(node, *group).node : 0;
    if (const auto known = group ? find(members, "", label) : std::nullopt) return {*group, known};
    if (!has_namesake) {
      if (const auto moved = find_renamed(node, field, label, true)) return {*moved};
      if (const auto moved = group ? find_renamed(members, "", label, true) : std::nullopt)
        return {*group, moved};
    }
    if (const auto renamed = is_one_of_many ? std::nullopt : find_renamed(node, field, label, false))
      return {*renamed};
    if (group && has_room(members, kind)) return {*group, add(members, "", label, new_node())};
    return {add(node, field, label, new_node())};
  }

  uint32_t add_node(ValueSchema::Type type) {
    if (type.kind == ValueSchema::Kind::kRecord) {
      if (type_names_.empty())
        for (const ColumnNames::Node& node : names_.nodes) type_names_.insert(to_lower(node.type.name));
      type.name = free_name(type.name, type_names_);
    }
    names_.nodes.push_back({std::move(type)});
    return static_cast<uint32_t>(names_.nodes.size() - 1);
  }

  // Keeps cleaned names from taking that of a field which comes later.
  void reserve(uint32_t node, const std::string& field) {
    Index& index = index_of(node);
    if (field == cleaned_name(field) && !index.by_field.contains(field) &&
        index.taken.insert(to_lower(field)).second)
      index.reserved.insert(field);
  }

  // Gives the first column of each field its new name, unless a column that is not renamed has it.
  void rename(uint32_t node, const std::map<std::string, std::string>& wanted) {
    std::vector<ColumnNames::Column>& columns = names_.nodes[node].columns;
    std::set<std::string>& taken = index_of(node).taken;
    for (const auto& [field, given] : wanted) {
      const auto column = std::ranges::find(columns, field, &ColumnNames::Column::field);
      if (column == columns.end()) continue;
      const std::string name = cleaned_name(given), folded = to_lower(name);
      const auto holder =
          std::ranges::find(columns, folded, [](const auto& one) { return to_lower(one.name); });
      if (holder == columns.end()) {
        taken.erase(to_lower(column->name));
        taken.insert(folded);
      } else if (wanted.contains(holder->field)) {
        holder->name = column->name;  // until its own turn
      } else {
        continue;
      }
      column->name = name;
    }
  }

 private:
  struct Index {
    std::map<std::string, std::map<std::string, size_t, std::less<>>> by_field;  // and by label
    std::set<std::string> taken;  // in lower case, because queries ignore it
    std::set<std::string> reserved;
  };

  // A union of Avro can have several records, but only one type of each other kind.
  bool has_room(uint32_t group, ValueSchema::Kind kind) const {
    return kind == ValueSchema::Kind::kRecord ||
           std::ranges::none_of(names_.nodes[group].columns, [&](const ColumnNames::Column& member) {
             return names_.nodes[member.node].type.kind == kind;
           });
  }

  Index& index_of(uint32_t node) {
    const auto [found, is_new] = indexes_.try_emplace(node);
    for (size_t i = 0; is_new && i < names_.nodes[node].columns.size(); ++i) {
      found->second.by_field[at(node, i).field].emplace(at(node, i).label, i);
      found->second.taken.insert(to_lower(at(node, i).name));
    }
    return found->second;
  }

  // A list of unions also has room for a list of one type.
  std::optional<size_t> find(uint32_t node, const std::string& field, std::string_view label) {
    const Index& index = index_of(node);
    const auto labels = index.by_field.find(field);
    if (labels == index.by_field.end()) return std::nullopt;
    if (const auto same = labels->second.find(label); same != labels->second.end()) return same->second;
    if (!label.starts_with("array_of_") && !label.starts_with("map_of_")) return std::nullopt;
    const auto wider =
        labels->second.find(fmt::format("{}_of_{}", label.substr(0, label.find('_')), kGroupLabel));
    return wider != labels->second.end() ? std::optional(wider->second) : std::nullopt;
  }

  // Returns the field's first column for a record of another name, or only of another namespace.
  std::optional<size_t> find_renamed(uint32_t node, const std::string& field, std::string_view label,
                                     bool only_moved) {
    const size_t colon = label.find(':');
    const Index& index = index_of(node);
    if (colon == std::string_view::npos || !index.by_field.contains(field)) return std::nullopt;
    std::optional<size_t> first;
    for (const auto& [other, column] : index.by_field.at(field))
      if (other.starts_with(label.substr(0, colon + 1)) &&
          (!only_moved || last_part_of_label(other) == last_part_of_label(label)))
        first = std::min(first.value_or(column), column);
    return first;
  }

  std::string free_name(std::string_view wanted, std::set<std::string>& taken) {
    const std::string clean = cleaned_name(wanted);
    std::string name = clean;
    int& repeats = repeats_[{&taken, to_lower(clean)}];
    while (!taken.insert(to_lower(name)).second) name = fmt::format("{}_{}", clean, 2 + repeats++);
    return name;
  }

  size_t add(uint32_t node, const std::string& field, std::string label, uint32_t type) {
    Index& index = index_of(node);
    std::string name = field;
    if (index.reserved.erase(field) == 0) {
      const bool is_member = names_.nodes[node].type.kind != ValueSchema::Kind::kRecord;
      if (is_member || index.by_field.contains(field)) {
        const std::string prefix = is_member ? "" : field + "__";
        name = prefix + std::string(last_part_of_label(label));
        if (index.taken.contains(to_lower(name))) name = prefix + label.substr(label.find(':') + 1);
      }
      name = free_name(name, index.taken);
    }
    std::vector<ColumnNames::Column>& columns = names_.nodes[node].columns;
    index.by_field[field].emplace(label, columns.size());
    columns.push_back({field, std::move(label), std::move(name), type});
    return columns.size() - 1;
  }

  ColumnNames& names_;
  std::map<uint32_t, Index> indexes_;
  std::set<std::string> type_names_;
  std::map<std::pair<const void*, std::string>, int> repeats_;  // of a name within a set
};

size_t column_for(MergedGraph& graph, const ColumnNames& names, uint32_t node) {
  const auto [found, is_new] = graph.of_nodes.emplace(node, graph.columns.size());
  if (is_new) graph.columns.push_back({names.nodes[node].type});
  return found->second;
}

// Returns the place of the slot with this name.
size_t place_for(MergedGraph& graph, size_t column, const std::string& name) {
  MergedGraph::Column& merged = graph.columns[column];
  const auto [place, is_new] = merged.places.emplace(name, merged.slots.size());
  if (is_new) {
    merged.slots.push_back(graph.slots.size());
    graph.slots.push_back({name, {}, true});
  }
  return place->second;
}

// Returns the branch of the slot for one of the node's columns, or for a member of that.
size_t branch_for(MergedGraph& graph, const ColumnNames& names, size_t slot_index,
                  const ColumnNames::Column& leaf, bool is_member) {
  const size_t column = column_for(graph, names, leaf.node);
  MergedGraph::Slot& slot = graph.slots[slot_index];
  const auto branch = static_cast<size_t>(std::ranges::find(slot.columns, column) - slot.columns.begin());
  if (branch < slot.columns.size()) return branch;
  slot.columns.push_back(column);
  if (is_member) slot.members.push_back(leaf.name);
  return branch;
}

class StableMerge {
  using Kind = ValueSchema::Kind;

 public:
  StableMerge(MergedGraph& graph, const ValueSchema& source, ColumnNames& names)
      : graph_(graph),
        source_(source),
        names_(names),
        types_(source),
        finder_(names),
        parts_(names.count()) {}

  Result<std::vector<MergedGraph::Move>> run() && {
    if (types_.type_of(source_.root).kind != Kind::kRecord)
      return fail(Errc::kUnsupported, "it is a record without fields");
    if (names_.nodes.empty()) new_node(source_.root);
    TRIBUTARY_TRY(merge(source_.root, 0));
    for (const auto& [node, wanted] : renames_) finder_.rename(node, wanted);
    return std::move(moves_);
  }

 private:
  // A record that the source uses in several places, or within itself, has one node.
  uint32_t new_node(uint32_t index) {
    if (const auto copy = copies_.find(index); copy != copies_.end()) return copy->second;
    ValueSchema::Type type = types_.type_of(index);
    const bool is_record = type.kind == Kind::kRecord;
    if (is_record) type.name = types_.simple_name(index);
    const uint32_t node = finder_.add_node(std::move(type));
    if (is_record) copies_[index] = node;
    return node;
  }

  // Returns the place of the move.
  Result<size_t> merge(uint32_t index, uint32_t node) {
    const auto [known, is_new] = pairs_.emplace(std::pair(index, node), moves_.size());
    if (!is_new) return known->second;
    const ValueSchema::Type& type = source_.types[index];
    ++parts_;
    for (const ValueSchema::Field& field : type.fields) parts_ += field.name.size() / kBytesOfPart;
    if (parts_ + type.fields.size() > 2 * kMostMergedParts || depth_ == kDeepestMerge)
      return fail(Errc::kUnsupported, "the schemas have too many types");
    if (types_.type_of(index).kind != names_.nodes[node].type.kind)
      return fail(Errc::kUnsupported, "the topic's list of columns has another type for a column");
    moves_.emplace_back();
    MergedGraph::Move move{&type, column_for(graph_, names_, node)};
    ++depth_;
    if (type.kind == Kind::kRecord) TRIBUTARY_TRY(merge_fields(node, move));
    if (type.kind == Kind::kArray || type.kind == Kind::kMap) {
      place_for(graph_, move.column, "");
      TRIBUTARY_ASSIGN(move.routes.emplace_back(), route(node, "", type.items));
    }
    --depth_;
    moves_[known->second] = std::move(move);
    return known->second;
  }

  Status merge_fields(uint32_t node, MergedGraph::Move& move) {
    const std::vector<ValueSchema::Field>& fields = move.from->fields;
    const std::vector<KnownField> known = recognize_fields(names_, node, fields);
    for (const KnownField& one : known) finder_.reserve(node, one.field);
    for (size_t i = 0; i < fields.size(); ++i) {
      TRIBUTARY_ASSIGN(move.routes.emplace_back(), route(node, known[i].field, fields[i].use));
      if (known[i].is_renamed) renames_[node][known[i].field] = fields[i].name;
      std::set<size_t> places;
      for (const MergedGraph::Route::Way& way : move.routes.back().ways)
        if (way.branch) places.insert(way.place);
      move.is_in_order &= places.size() == 1;
      move.places.insert(move.places.end(), places.begin(), places.end());
    }
    move.is_in_order &= std::ranges::is_sorted(move.places);
    return {};
  }

  Result<MergedGraph::Route> route(uint32_t node, const std::string& field, ValueSchema::Use use) {
    const std::vector<uint32_t> values = types_.values_of(use);
    const bool is_item = names_.nodes[node].type.kind != Kind::kRecord;
    parts_ += 1 + values.size() * values.size() / kBytesOfPart;
    if (parts_ > 2 * kMostMergedParts) return fail(Errc::kUnsupported, "the schemas have too many types");
    MergedGraph::Route found{source_.types[use.type].kind == Kind::kUnion || use.null_at >= 0};
    for (const std::optional<uint32_t> index : source_.branches_of(use)) {
      MergedGraph::Route::Way& way = found.ways.emplace_back();
      if (!index) continue;
      const ColumnFinder::Place place =
          finder_.place(node, field, types_.label_of(*index), types_.type_of(*index).kind, values.size() > 1,
                        types_.has_namesake(*index, values), [&] { return new_node(*index); });
      if (is_item && place.column > 0) return fail(Errc::kUnsupported, "the items of a list have two types");
      const ColumnNames::Column column = finder_.at(node, place.column);
      const ColumnNames::Column leaf = place.member ? finder_.at(column.node, *place.member) : column;
      const size_t owner = column_for(graph_, names_, node);
      way.place = place_for(graph_, owner, is_item ? "" : column.name);
      way.branch =
          branch_for(graph_, names_, graph_.columns[owner].slots[way.place], leaf, place.member.has_value());
      TRIBUTARY_ASSIGN(way.move, merge(*index, leaf.node));
    }
    return found;
  }

  MergedGraph& graph_;
  const ValueSchema& source_;
  ColumnNames& names_;
  StableTypes types_;
  ColumnFinder finder_;
  std::vector<MergedGraph::Move> moves_;
  std::map<uint32_t, uint32_t> copies_;                             // the nodes that were made for records
  std::map<std::pair<uint32_t, uint32_t>, size_t> pairs_;           // the moves of types into nodes
  std::map<uint32_t, std::map<std::string, std::string>> renames_;  // new names, by node and field
  size_t parts_, depth_ = 0;
};

}  // namespace

Status merge_by_names(MergedGraph& graph, std::shared_ptr<const ValueSchema> source, ColumnNames& names) {
  TRIBUTARY_ASSIGN(std::vector<MergedGraph::Move> moves, StableMerge(graph, *source, names).run());
  graph.sources.push_back(
      std::make_shared<MergedGraph::Source>(MergedGraph::Source{std::move(source), std::move(moves)}));
  return {};
}

MergedGraph graph_of(const ColumnNames& names) {
  MergedGraph graph;
  for (uint32_t node = 0; node < names.nodes.size(); ++node) {
    const ValueSchema::Kind kind = names.nodes[node].type.kind;
    if (kind == ValueSchema::Kind::kUnion) continue;
    const size_t owner = column_for(graph, names, node);
    const bool has_items = kind == ValueSchema::Kind::kArray || kind == ValueSchema::Kind::kMap;
    if (has_items) place_for(graph, owner, "");
    for (const ColumnNames::Column& column : names.nodes[node].columns) {
      const size_t place = place_for(graph, owner, has_items ? "" : column.name),
                   slot = graph.columns[owner].slots[place];
      const ColumnNames::Node& inner = names.nodes[column.node];
      const bool is_group = inner.type.kind == ValueSchema::Kind::kUnion;
      if (!graph.slots[slot].columns.empty()) continue;
      for (const ColumnNames::Column& leaf : is_group ? std::span(inner.columns) : std::span(&column, 1))
        branch_for(graph, names, slot, leaf, is_group);
    }
  }
  return graph;
}

}  // namespace tributary::formats
