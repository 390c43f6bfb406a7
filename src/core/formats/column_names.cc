#include "tributary/formats/column_names.h"

#include <algorithm>

#include "logical_types.h"
#include "merged_graph.h"
#include "tributary/base/json.h"
#include "tributary/formats/logical_values.h"

namespace tributary::formats {
namespace {

int32_t stored_number(const nlohmann::json& object, const char* name) {
  const bool is_number =
      object.contains(name) && object[name].is_number_unsigned() && object[name] <= INT32_MAX;
  return is_number ? object[name].get<int32_t>() : 0;
}

std::optional<ColumnNames::Node> read_stored_node(const nlohmann::json& json, size_t nodes) {
  using Kind = ValueSchema::Kind;
  const auto* kind = std::ranges::find(kKindNames, text_member(json, "type"));
  if (kind == std::end(kKindNames)) return std::nullopt;
  ColumnNames::Node node{{.kind = static_cast<Kind>(kind - kKindNames), .name = text_member(json, "name")}};
  if (node.type.kind == Kind::kEnum || node.type.kind == Kind::kFixed || node.type.kind == Kind::kNull ||
      (node.type.kind == Kind::kRecord ? node.type.name != cleaned_name(node.type.name)
                                       : !node.type.name.empty()) ||
      !set_logical_type(text_member(json, "logicalType"), stored_number(json, "precision"),
                        stored_number(json, "scale"), node.type))
    return std::nullopt;
  if (const auto fields = json.find("fields"); fields != json.end() && fields->is_object()) {
    for (const auto& entry : fields->items()) node.fields[entry.key()] = text_member(*fields, entry.key());
  }
  if (!json.contains("columns")) return node;
  for (const nlohmann::json& one : json["columns"]) {
    const ColumnNames::Column& column = node.columns.emplace_back(
        ColumnNames::Column{text_member(one, "field"), text_member(one, "label"), text_member(one, "name"),
                            static_cast<uint32_t>(stored_number(one, "node"))});
    if (column.node >= nodes || column.name != cleaned_name(column.name)) return std::nullopt;
  }
  const bool has_items = node.type.kind == Kind::kArray || node.type.kind == Kind::kMap;
  const bool may_have_many = node.type.kind == Kind::kRecord || node.type.kind == Kind::kUnion;
  return may_have_many || node.columns.size() <= (has_items ? 1 : 0) ? std::optional(std::move(node))
                                                                     : std::nullopt;
}

}  // namespace

Result<ColumnNames> ColumnNames::parse(std::string_view json) {
  const auto malformed = fail(Errc::kCorruption, "it is not a list of columns");
  const nlohmann::json all = read_json(json);
  if (!all.is_array()) return malformed;
  ColumnNames names;
  for (const nlohmann::json& one : all) {
    auto node = read_stored_node(one, all.size());
    if (!node) return malformed;
    names.nodes.push_back(std::move(*node));
  }
  for (const Node& node : names.nodes) {
    const auto is_group = [&](const Column& one) {
      return names.nodes[one.node].type.kind == ValueSchema::Kind::kUnion;
    };
    if (node.type.kind == ValueSchema::Kind::kUnion && std::ranges::any_of(node.columns, is_group))
      return malformed;
  }
  if (!names.nodes.empty() && names.nodes[0].type.kind != ValueSchema::Kind::kRecord) return malformed;
  return names;
}

std::string ColumnNames::to_json() const {
  nlohmann::json all = nlohmann::json::array();
  for (const auto& [type, columns, fields] : nodes) {
    nlohmann::json& node = all.emplace_back(nlohmann::json{{"type", name_of(type.kind)}});
    if (!type.name.empty()) node["name"] = type.name;
    if (type.logical != ValueSchema::Logical::kNone) node["logicalType"] = logical_name(type);
    if (type.precision > 0) node.update({{"precision", type.precision}, {"scale", type.scale}});
    if (!fields.empty()) node["fields"] = fields;
    for (const Column& one : columns)
      node["columns"].push_back(
          {{"field", one.field}, {"label", one.label}, {"name", one.name}, {"node", one.node}});
  }
  return json_text(all);
}

size_t ColumnNames::count() const {
  size_t all = 0;
  for (const Node& node : nodes) all += node.columns.size();
  return all;
}

}  // namespace tributary::formats
