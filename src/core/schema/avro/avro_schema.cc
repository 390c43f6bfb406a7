#include "avro_schema.h"

#include <fmt/format.h>

#include <set>

#include "columns.h"
#include "compatibility.h"
#include "decoder.h"
#include "encoder.h"
#include "parser.h"
#include "printer.h"

namespace tributary::schema {
namespace avro {
namespace {

class AvroSchema final : public Schema {
 public:
  AvroSchema(Types types, std::vector<Import> imports)
      : Schema(std::move(imports)), types_(std::move(types)), seeker_(*types_.root) {}

  // Returns the named types of the imports, and of their imports.
  static Result<NamedTypes> types_of(const std::vector<Import>& imports) {
    NamedTypes all;
    std::set<const Schema*> seen;
    for (std::vector<const std::vector<Import>*> open{&imports}; !open.empty();) {
      const std::vector<Import>& next = *open.back();
      open.pop_back();
      for (const Import& import : next) {
        if (!seen.insert(import.schema.get()).second) continue;
        open.push_back(&import.schema->imports());
        for (const auto& [name, node] : static_cast<const AvroSchema&>(*import.schema).types_.named) {
          const auto [place, is_new] = all.emplace(name, node);
          if (!is_new && !is_same_definition(*place->second, *node))
            return fail(
                Errc::kInvalidArgument,
                fmt::format("the references have two different definitions of the type '{:.200}'", name));
        }
      }
    }
    return all;
  }

  Type type() const override { return Type::kAvro; }

  std::string print(Form form) const override {
    if (form == Form::kResolved) return print_types(*types_.root, Style::kJava);
    return print_types(*types_.root, form == Form::kNormalized ? Style::kNormalized : Style::kJava,
                       *types_of(imports()));
  }

  Status to_json(ByteView data, std::string& out) const override { return decode(*types_.root, data, out); }

  Status from_json(std::string_view json, std::string_view, std::vector<uint8_t>& data) const override {
    return encode(*types_.root, json, data);
  }

  Result<std::unique_ptr<Columns>> columns(ByteView, ColumnStyle) const override {
    return columns_of(*types_.root, seeker_);
  }

  const Seeker* seeker() const override { return &seeker_; }

 private:
  Result<std::vector<std::string>> compare(const Schema& writer, Policy) const override {
    return compare_types(*types_.root, *static_cast<const AvroSchema&>(writer).types_.root);
  }

  const Types types_;
  const FieldSeeker seeker_;
};

}  // namespace
}  // namespace avro

Result<SchemaPtr> parse_avro(std::string_view text, std::vector<Import> imports, bool is_stored) {
  TRIBUTARY_ASSIGN(const avro::NamedTypes imported, avro::AvroSchema::types_of(imports));
  avro::Types types;
  TRIBUTARY_TRY(
      avro::parse_types(text, imported, is_stored ? avro::Origin::kStored : avro::Origin::kNew, types));
  return std::make_shared<const avro::AvroSchema>(std::move(types), std::move(imports));
}

}  // namespace tributary::schema
