#include "columns.h"

#include <fmt/format.h>

#include <ranges>
#include <set>

#include "parser.h"
#include "printer.h"
#include "tributary/base/text.h"
#include "tributary/base/text_input.h"
#include "tributary/formats/avro_encoding.h"
#include "tributary/formats/json_encoder.h"
#include "tributary/formats/row_writer.h"

namespace tributary::schema {
namespace avro {
namespace {

using formats::ValueSchema;

constexpr int32_t kLargestFixedColumn = 1 << 20;

// Spark, Hive, Trino and DuckDB ignore case. So of the fields e and E, the second gets the column E_2.
std::vector<std::string> column_names(const Node& record) {
  std::set<std::string> declared, given;
  for (const Field& field : record.fields) declared.insert(to_lower(field.name));
  std::vector<std::string> names;
  int number = 1;
  for (const Field& field : record.fields) {
    std::string name = field.name;
    while ((name != field.name && declared.contains(to_lower(name))) || !given.insert(to_lower(name)).second)
      name = fmt::format("{}_{}", field.name, ++number);
    names.push_back(std::move(name));
  }
  return names;
}

// The depth of the printed schema limits the recursion.
class TypeCopier {
 public:
  // With `reads_defaults`, fields say what to write if a JSON object lacks them.
  explicit TypeCopier(bool reads_defaults) : reads_defaults_(reads_defaults) {}

  Result<ValueSchema> copy_all(const Node& root) {
    TRIBUTARY_ASSIGN(schema_.root, copy(root));
    return std::move(schema_);
  }

  // Those that fit only by the rules for values. They are used, but readers must not get to see them.
  std::set<const Field*> unusual_defaults;

 private:
  Result<ValueSchema::Use> use_of(const Node& node) {
    if (node.kind != Kind::kUnion) {
      TRIBUTARY_ASSIGN(const uint32_t type, copy(node));
      return ValueSchema::Use{type};
    }
    if (node.branches.empty()) return fail(Errc::kInvalidArgument, "a union has no types");
    std::vector<uint32_t> branches;
    for (const Node* branch : node.branches) {
      TRIBUTARY_ASSIGN(branches.emplace_back(), copy(*branch));
    }
    return schema_.add_union(branches);
  }

  // A record can contain itself. Until it is complete, it is an enum without symbols, which no default fits.
  Result<uint32_t> copy(const Node& node) {
    if (node.size > kLargestFixedColumn)
      return fail(Errc::kInvalidArgument, fmt::format("a fixed has more than {} bytes", kLargestFixedColumn));
    const auto index = static_cast<uint32_t>(schema_.types.size());
    if (node.is_named())
      if (const auto [known, is_new] = named_.emplace(node.name, index); !is_new) return known->second;
    schema_.add({});
    ValueSchema::Type type{.kind = node.kind,
                           .symbols = node.symbols,
                           .logical = node.logical,
                           .size = node.size,
                           .precision = node.precision,
                           .scale = node.scale,
                           .name = node.name.full()};
    if (node.items != nullptr) {
      TRIBUTARY_ASSIGN(type.items, use_of(*node.items));
    }
    for (const Field& field : node.fields) {
      auto copied = copy_field(field);
      if (!copied)
        return fail(Errc::kInvalidArgument,
                    fmt::format("field '{:.100}': {:.500}", field.name, copied.error().message));
      copied->identities = field.aliases;
      if (!field.aliases.empty()) copied->identities.insert(copied->identities.begin(), field.name);
      type.fields.push_back(std::move(*copied));
    }
    if (reads_defaults_) {
      for (auto [field, column] : std::views::zip(type.fields, column_names(node)))
        if (column != field.name) field.column = column;
    }
    schema_.types[index] = std::move(type);
    return index;
  }

  Result<ValueSchema::Field> copy_field(const Field& field) {
    TRIBUTARY_ASSIGN(const ValueSchema::Use use, use_of(*field.type));
    if (!reads_defaults_) return ValueSchema::Field{field.name, use};
    if (!field.default_value) return ValueSchema::Field{field.name, use, schema_.null_of(use)};
    std::string json;
    append_tree(*field.default_value, json);
    std::vector<uint8_t> bytes;
    if (!encoder_.encode(as_bytes(json), schema_, use, formats::JsonRules::kDefault, bytes)) {
      if (!encoder_.encode(as_bytes(json), schema_, use, formats::JsonRules::kValue, bytes))
        return fail(Errc::kInvalidArgument, "the default does not fit the type");
      unusual_defaults.insert(&field);
    }
    return ValueSchema::Field{field.name, use, std::move(bytes)};
  }

  const bool reads_defaults_;
  ValueSchema schema_;
  std::map<Name, uint32_t> named_;
  formats::JsonEncoder encoder_;
};

class AvroColumns final : public Columns {
 public:
  AvroColumns(ValueSchema types, const Seeker& seeker) : Columns(std::move(types)), seeker_(seeker) {}
  std::optional<ByteView> read(ByteView data, Scratch&) const override { return data; }
  bool fits(ByteView data, Scratch&) const override { return seeker_.fits(data); }

 private:
  const Seeker& seeker_;
};

// Returns whether it has changed a name.
bool rename_to_columns(Types& types) {
  bool has_renamed = false;
  for (Node& node : types.nodes) {
    for (auto [field, column] : std::views::zip(node.fields, column_names(node)))
      has_renamed |= std::exchange(field.name, column) != column;
  }
  return has_renamed;
}

Result<ValueSchema> read_for_files(std::string_view text, bool is_of_values) {
  Types types;
  TRIBUTARY_TRY(parse_types(text, {}, Origin::kFile, types));
  if (types.root->kind != Kind::kRecord) return fail(Errc::kInvalidArgument, "it is not one of a record");
  for (const std::string_view name : formats::kRowTypes) {
    if (is_of_values && types.named.contains(name))
      return fail(Errc::kInvalidArgument,
                  fmt::format("the name '{}' is used twice: each file defines it", name));
  }
  TypeCopier copier(is_of_values);
  TRIBUTARY_ASSIGN(ValueSchema schema, copier.copy_all(*types.root));
  const bool has_renamed =
      is_of_values && rename_to_columns(types);  // defaults of records have the old names
  for (Node& node : types.nodes) {
    for (Field& field : node.fields)
      if (has_renamed || copier.unusual_defaults.contains(&field)) field.default_value.reset();
  }
  schema.text = is_of_values ? print_types(*types.root, Style::kJava) : std::string(text);
  return schema;
}

}  // namespace

Result<std::unique_ptr<Columns>> columns_of(const Node& root, const Seeker& seeker) {
  if (root.kind != Kind::kRecord)
    return fail(Errc::kUnsupported, fmt::format("the schema is {}, not a record", describe(root)));
  auto types = TypeCopier(false).copy_all(root);
  if (!types) return fail(Errc::kUnsupported, types.error().message);
  return std::make_unique<AvroColumns>(std::move(*types), seeker);
}

}  // namespace avro

Result<formats::ValueSchema> read_schema_file(std::string_view bytes) {
  TRIBUTARY_ASSIGN(const std::string text, decode_text(as_bytes(bytes)));
  // The rows add levels, and their schema must still be readable.
  constexpr size_t kDeepestOfValues = 400;
  const auto json = avro::read_tree(text, kDeepestOfValues);
  if (!json) return fail(Errc::kInvalidArgument, "the Avro schema " + json.error().message);
  auto schema = avro::read_for_files(text, true);
  if (schema) return schema;
  return fail(Errc::kInvalidArgument, "the Avro schema cannot be used: " + schema.error().message);
}

Result<formats::ValueSchema> read_file_head(std::string_view text) {
  return avro::read_for_files(text, false);
}

}  // namespace tributary::schema
