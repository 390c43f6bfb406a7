// Turns merged columns into types, and into the text for the head of an Avro file.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <bit>
#include <set>

#include "logical_types.h"
#include "merged_graph.h"
#include "tributary/formats/row_writer.h"

namespace tributary::formats {
namespace {

constexpr size_t kLongestMergedSchema = 4 << 20;  // it is in each file

// A field whose name needs no cleaning keeps it.
std::vector<std::string> field_names(const MergedGraph& graph, const MergedGraph::Column& record) {
  std::vector<std::string> names;
  std::set<std::string> given;
  int repeats = 1;
  for (const size_t index : record.slots) {
    const std::string &wanted = graph.slots[index].name, clean = cleaned_name(wanted);
    std::string name = clean;
    while (name != wanted && (record.places.contains(name) || !given.insert(name).second))
      name = fmt::format("{}_{}", clean, ++repeats);
    names.push_back(std::move(name));
  }
  return names;
}

// Each column is the type with its number.
ValueSchema::Use use_of(const MergedGraph::Slot& slot, ValueSchema& schema) {
  std::vector<uint32_t> branches(slot.columns.begin(), slot.columns.end());
  if (slot.members.empty()) {
    if (slot.is_nullable || branches.empty())
      branches.insert(branches.begin(), schema.add({ValueSchema::Kind::kNull}));
    return branches.size() == 1 ? ValueSchema::Use{branches[0]} : schema.add_union(branches);
  }
  ValueSchema::Type group{ValueSchema::Kind::kUnion};
  for (size_t i = 0; i < branches.size(); ++i) group.fields.push_back({slot.members[i], {branches[i]}});
  return {schema.add(std::move(group)), 0};
}

// Writes the Avro schema. Its names are without namespaces, and have a number if they would repeat.
class ColumnPrinter {
 public:
  explicit ColumnPrinter(const ValueSchema& schema)
      : schema_(schema), names_(schema.types.size()), taken_(std::begin(kRowTypes), std::end(kRowTypes)) {
    for (const std::string_view primitive :
         std::span(kKindNames, static_cast<size_t>(ValueSchema::Kind::kFixed)))
      taken_.emplace(primitive);
  }

  Result<std::string> run() && {
    std::string text = print_type(schema_.root, 0);
    if (has_twins_) return fail(Errc::kUnsupported, "a type has two meanings");
    if (!is_too_large_ && text.size() <= kLongestMergedSchema) return text;
    return fail(Errc::kUnsupported,
                fmt::format("the schema of the columns has more than {} levels or {} bytes", kDeepestMerge,
                            kLongestMergedSchema));
  }

 private:
  // An array or a map is written wherever it is used, so the text can be far larger than the types.
  std::string print_type(uint32_t index, size_t depth) {
    const ValueSchema::Type& type = schema_.types[index];
    size_ += std::max(names_[index].size(), name_of(type.kind).size());
    is_too_large_ |= depth > kDeepestMerge || size_ > kLongestMergedSchema;
    if (is_too_large_) return {};
    if (!names_[index].empty()) return fmt::format(R"("{}")", names_[index]);
    std::string text = fmt::format(R"({{"type":"{}")", name_of(type.kind));
    if (!type.name.empty()) {
      names_[index] = free_name(cleaned_name(type.name.substr(type.name.rfind('.') + 1)));
      text += fmt::format(R"(,"name":"{}")", names_[index]);
    }
    if (type.kind == ValueSchema::Kind::kRecord)
      text += R"(,"fields":[)" + print_fields(type, depth + 1) + ']';
    if (type.kind == ValueSchema::Kind::kMap) text += R"(,"values":)" + print_use(type.items, depth + 1);
    if (type.kind == ValueSchema::Kind::kArray) text += R"(,"items":)" + print_use(type.items, depth + 1);
    if (type.kind == ValueSchema::Kind::kEnum)
      text += type.symbols.empty() ? R"(,"symbols":[])"
                                   : fmt::format(R"(,"symbols":["{}"])", fmt::join(type.symbols, R"(",")"));
    if (type.kind == ValueSchema::Kind::kFixed) text += fmt::format(R"(,"size":{})", type.size);
    if (type.logical != ValueSchema::Logical::kNone)
      text += fmt::format(R"(,"logicalType":"{}")", logical_name(type));
    if (type.logical == ValueSchema::Logical::kDecimal)
      text += fmt::format(R"(,"precision":{},"scale":{})", type.precision, type.scale);
    return text + '}';
  }

  std::string free_name(const std::string& wanted) {
    std::string name = wanted;
    while (!taken_.insert(name).second) name = fmt::format("{}_{}", wanted, ++repeats_);
    return name;
  }

  std::string print_fields(const ValueSchema::Type& record, size_t depth) {
    std::string text;
    for (const ValueSchema::Field& field : record.fields) {
      const bool is_nullable = !schema_.branches_of(field.use).front();
      text += fmt::format(R"({}{{"name":"{}","type":{}{}}})", text.empty() ? "" : ",", field.name,
                          print_use(field.use, depth), is_nullable ? R"(,"default":null)" : "");
    }
    return text;
  }

  // Only named types can share their kind in a union.
  std::string print_use(ValueSchema::Use use, size_t depth) {
    std::vector<std::string> branches;
    std::set<ValueSchema::Kind> kinds;
    for (const std::optional<uint32_t> type : schema_.branches_of(use)) {
      branches.push_back(type ? print_type(*type, depth) : R"("null")");
      has_twins_ |=
          type && schema_.types[*type].name.empty() && !kinds.insert(schema_.types[*type].kind).second;
    }
    return branches.size() > 1 ? fmt::format("[{}]", fmt::join(branches, ",")) : branches[0];
  }

  const ValueSchema& schema_;
  std::vector<std::string> names_;  // of the named types that were printed
  std::set<std::string> taken_;
  int repeats_ = 1;
  size_t size_ = 0;  // of the names of types so far
  bool is_too_large_ = false, has_twins_ = false;
};

}  // namespace

// Characters beyond ASCII keep their numbers, or most words of other scripts
// would get the same name.
std::string cleaned_name(std::string_view name) {
  std::string clean = name.empty() || (name[0] >= '0' && name[0] <= '9') ? "_" : "";
  for (size_t i = 0; i < name.size();) {
    const char c = name[i++];
    const int size = std::countl_one(static_cast<uint8_t>(c));
    if (size == 0) {
      const bool is_kept = (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z');
      clean += is_kept ? c : '_';
      continue;
    }
    uint32_t code = static_cast<uint8_t>(c) & (0x7fU >> size);
    for (int taken = 1; taken < size && i < name.size(); ++taken)
      code = code << 6 | (static_cast<uint8_t>(name[i++]) & 0x3fU);
    clean += fmt::format("_u{:04x}", code);
  }
  return clean;
}

Result<ValueSchema> schema_of(const MergedGraph& graph) {
  if (graph.columns.empty()) return fail(Errc::kInvalidArgument, "there are no columns");
  ValueSchema schema;
  for (const MergedGraph::Column& column : graph.columns) schema.add(column.type);
  for (size_t index = 0; index < graph.columns.size(); ++index) {
    const MergedGraph::Column& column = graph.columns[index];
    const bool is_record = column.type.kind == ValueSchema::Kind::kRecord;
    std::vector<std::string> names = field_names(graph, column);
    for (size_t place = 0; place < column.slots.size(); ++place) {
      const ValueSchema::Use use = use_of(graph.slots[column.slots[place]], schema);
      is_record ? schema.types[index].fields.push_back({std::move(names[place]), use})
                : void(schema.types[index].items = use);
    }
  }
  TRIBUTARY_ASSIGN(schema.text, ColumnPrinter(schema).run());
  return schema;
}

}  // namespace tributary::formats
