#include "tributary/formats/value_schema.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <map>
#include <set>

#include "logical_types.h"
#include "tributary/base/text_input.h"
#include "tributary/formats/avro_encoding.h"
#include "tributary/formats/json_encoder.h"
#include "tributary/formats/row_writer.h"

namespace tributary::formats {
namespace {

using Json = nlohmann::ordered_json;
using Kind = ValueSchema::Kind;
using Use = ValueSchema::Use;

constexpr int32_t kLargestFixed = 1 << 20;
constexpr size_t kDeepestSchema = 400;  // levels of JSON

std::optional<Kind> primitive_of(std::string_view name) {
  const auto kind = static_cast<Kind>(std::ranges::find(kKindNames, name) - kKindNames);
  return kind <= Kind::kString ? std::optional(kind) : std::nullopt;
}

ValueSchema::JsonForm json_form_named(std::string_view name) {
  using enum ValueSchema::JsonForm;
  if (name == "text") return kText;
  if (name == "symbol") return kSymbol;
  return name == "ieee" ? kIeee : kUsual;
}

tl::unexpected<Error> refuse(std::string reason) { return fail(Errc::kInvalidArgument, std::move(reason)); }

// These return an empty text if there is none.
std::string text_of(const Json& json) { return json.is_string() ? json.get<std::string>() : ""; }
std::string text_of(const Json& json, const char* attribute) {
  return json.contains(attribute) ? text_of(json[attribute]) : "";
}

// A schema file goes into the heads of files as it is. The columns of a registered schema get there only
// through MergedColumns, which cleans the names of fields and drops namespaces.
enum class SchemaOrigin : uint8_t { kFile, kProgram };

Status check_name(const std::string& name, std::set<std::string>& known, bool may_be_any = false) {
  static const re2::RE2 kName(R"([A-Za-z_]\w*)");
  if (!may_be_any && !re2::RE2::FullMatch(name, kName))
    return refuse(fmt::format("'{}' cannot be a name: only letters, digits and _ can be in it", name));
  if (!known.insert(name).second) return refuse(fmt::format("the name '{}' is used twice", name));
  return {};
}

// These attributes do not change the values. Readers refuse a file in which they are malformed.
void drop_malformed_attributes(Json& json) {
  const auto drop_unless = [&](const char* name, auto is_valid) {
    if (json.contains(name) && !is_valid(json[name])) json.erase(name);
  };
  const auto is_text = [](const Json& value) { return value.is_string(); };
  drop_unless("doc", is_text);
  drop_unless("namespace", is_text);
  drop_unless("aliases", [&](const Json& all) {
    return all.is_array() && std::all_of(all.begin(), all.end(), is_text);
  });
  drop_unless("order", [](const Json& order) {
    const std::string text = text_of(order);
    return text == "ascending" || text == "descending" || text == "ignore";
  });
}

// Readers refuse a whole file for a fault in its schema. So this class checks what they check, and changes
// the JSON where only some of them accept it.
class SchemaReader {
 public:
  SchemaReader(ValueSchema& schema, SchemaOrigin origin)
      : schema_(schema), is_file_(origin == SchemaOrigin::kFile) {}

  Result<Use> read_use(Json& json) {
    if (json.is_array()) return read_union(json);
    TRIBUTARY_ASSIGN(const uint32_t type, read_type(json));
    return Use{type};
  }

 private:
  Result<uint32_t> read_type(Json& json) {
    const std::string name = json.is_string() ? text_of(json) : text_of(json, "type");
    if (name.empty()) return refuse("a type must be a name, a union, or an object whose 'type' is a name");
    if (json.is_object() && (name == "record" || name == "enum" || name == "fixed"))
      return read_named(json, name);
    ValueSchema::Type type;
    if (const auto primitive = primitive_of(name)) {
      type.kind = *primitive;
      if (!is_file_) type.json_form = json_form_named(text_of(json, "jsonForm"));
    } else if (json.is_object() && (name == "array" || name == "map")) {
      type.kind = name == "map" ? Kind::kMap : Kind::kArray;
      TRIBUTARY_ASSIGN(type.items, read_part(json, name == "map" ? "values" : "items"));
    } else {
      const auto known = names_.find(full_name(name));
      if (known == names_.end())
        return refuse(
            fmt::format("the type '{}' is not one of Avro's, and is not defined before this place", name));
      json = name;
      return known->second;
    }
    take_logical_type(json, type);
    return add(std::move(type));
  }

  Result<Use> read_part(Json& json, const char* attribute) {
    if (!json.contains(attribute)) return refuse(fmt::format("'{}' is missing", attribute));
    return read_use(json[attribute]);
  }

  Result<Use> read_union(Json& json) {
    ValueSchema::Type all{Kind::kUnion};
    std::set<std::pair<Kind, uint32_t>> seen;  // only named types can share a kind
    for (Json& branch : json) {
      if (branch.is_array()) return refuse("a union cannot contain a union");
      TRIBUTARY_ASSIGN(const uint32_t type, read_type(branch));
      const Kind kind = schema_.types[type].kind;
      const bool is_named = kind == Kind::kRecord || kind == Kind::kEnum || kind == Kind::kFixed;
      if (!seen.emplace(kind, is_named ? type : 0).second) return refuse("a union has the same type twice");
      all.fields.push_back({fmt::format("member{}", all.fields.size()), {type}, std::nullopt});
    }
    if (all.fields.empty()) return refuse("a union has no types");
    const int8_t null_at = all.fields.size() == 2 ? null_branch(all) : int8_t{-1};
    return null_at < 0 ? Use{add(std::move(all))} : Use{all.fields[1 - null_at].use.type, null_at};
  }

  // Returns -1 if the type is no union with null.
  int8_t null_branch(const ValueSchema::Type& type) const {
    for (size_t i = 0; type.kind == Kind::kUnion && i < std::min<size_t>(type.fields.size(), INT8_MAX); ++i)
      if (schema_.types[type.fields[i].use.type].kind == Kind::kNull) return static_cast<int8_t>(i);
    return -1;
  }

  // A record can contain itself, so its name is known before its fields are. Until then it is an enum without
  // symbols, which no default fits.
  Result<uint32_t> read_named(Json& json, const std::string& kind) {
    static const re2::RE2 kFullName(R"((?:[A-Za-z_]\w*\.)*([A-Za-z_]\w*))");
    static const re2::RE2 kInAnySpace(R"((?:.*\.)?([A-Za-z_]\w*))");
    drop_malformed_attributes(json);
    const std::string outer_space = space_;
    if (json.contains("namespace")) space_ = text_of(json, "namespace");
    const std::string name = full_name(text_of(json, "name"));
    std::string last_part;
    if (!re2::RE2::FullMatch(name, is_file_ ? kFullName : kInAnySpace, &last_part) || primitive_of(last_part))
      return refuse(fmt::format("'{}' cannot be the name of a type", name));
    const uint32_t index = add({});
    if ((is_file_ && std::ranges::count(kRowTypes, name) > 0) || !names_.emplace(name, index).second)
      return refuse(fmt::format("the name '{}' is used twice", name));
    space_ = name.substr(0, name.size() - std::min(name.size(), last_part.size() + 1));
    TRIBUTARY_ASSIGN(ValueSchema::Type type, kind == "record"
                                                 ? read_record(json)
                                                 : (kind == "enum" ? read_enum(json) : read_fixed(json)));
    take_logical_type(json, type);
    type.name = name;
    schema_.types[index] = std::move(type);
    space_ = outer_space;
    return index;
  }

  Result<ValueSchema::Type> read_record(Json& json) {
    if (!json.contains("fields") || !json["fields"].is_array()) return refuse("a record has no fields");
    ValueSchema::Type record{Kind::kRecord};
    std::set<std::string> names;
    for (Json& field : json["fields"]) {
      const std::string name = text_of(field, "name");
      TRIBUTARY_TRY(check_name(name, names, !is_file_));
      auto read = read_field(field, name);
      if (!read) return refuse(fmt::format("field '{}': {}", name, read.error().message));
      record.fields.push_back(std::move(*read));
    }
    return record;
  }

  Result<ValueSchema::Field> read_field(Json& json, const std::string& name) {
    drop_malformed_attributes(json);
    TRIBUTARY_ASSIGN(const Use use, read_part(json, "type"));
    ValueSchema::Field field{name, use, std::nullopt};
    if (!json.contains("default")) {
      const int8_t null_at = use.null_at >= 0 ? use.null_at : null_branch(schema_.types[use.type]);
      if (null_at >= 0) put_long(field.missing.emplace(), null_at);
      return field;
    }
    // A default that only fits by the rules for values is used, but readers do not get to see it.
    const std::string value = json_text(json["default"]);
    if (encoder_.encode(as_bytes(value), schema_, use, JsonRules::kDefault, field.missing.emplace()))
      return field;
    if (!encoder_.encode(as_bytes(value), schema_, use, JsonRules::kValue, *field.missing))
      return refuse("the default does not fit the type");
    json.erase("default");
    return field;
  }

  static Result<ValueSchema::Type> read_enum(Json& json) {
    if (!json.contains("symbols") || !json["symbols"].is_array()) return refuse("an enum has no symbols");
    ValueSchema::Type type{Kind::kEnum};
    std::set<std::string> symbols;
    for (const Json& symbol : json["symbols"])
      TRIBUTARY_TRY(check_name(type.symbols.emplace_back(text_of(symbol)), symbols));
    if (!symbols.contains(text_of(json, "default"))) json.erase("default");  // only readers use it
    return type;
  }

  static Result<ValueSchema::Type> read_fixed(const Json& json) {
    const int32_t size = count_in(json, "size");
    if (size < 0 || size > kLargestFixed)
      return refuse(fmt::format("the size of a fixed must be a number from 0 to {}", kLargestFixed));
    return ValueSchema::Type{.kind = Kind::kFixed, .size = size};
  }

  std::string full_name(const std::string& name) const {
    const bool is_full = space_.empty() || name.find('.') != std::string::npos;
    return is_full ? name : fmt::format("{}.{}", space_, name);
  }
  uint32_t add(ValueSchema::Type type) {
    schema_.types.push_back(std::move(type));
    return static_cast<uint32_t>(schema_.types.size() - 1);
  }

  ValueSchema& schema_;
  const bool is_file_;
  std::map<std::string, uint32_t> names_;
  std::string space_;  // the namespace of names without one
  JsonEncoder encoder_;
};

// The functions that walk through JSON would overflow the stack if it had no limit.
bool is_too_deep(std::string_view text, size_t deepest) {
  simdjson::dom::parser parser;
  return !text.empty() && parser.allocate(text.size(), deepest) == simdjson::SUCCESS &&
         parser.parse(text.data(), text.size()).error() == simdjson::DEPTH_ERROR;
}

Result<ValueSchema> read_schema(std::string_view text, SchemaOrigin origin) {
  const size_t deepest = origin == SchemaOrigin::kFile ? kDeepestSchema : 2 * kDeepestSchema;
  if (is_too_deep(text, deepest))
    return refuse(fmt::format("the Avro schema has more than {} levels", deepest));
  auto json = parse_json<Json>(text);
  if (!json) return refuse("the Avro schema is " + json.error().message);
  ValueSchema schema;
  const auto root = SchemaReader(schema, origin).read_use(*json);
  if (!root) return refuse("the Avro schema cannot be used: " + root.error().message);
  if (root->null_at >= 0 || schema.types[root->type].kind != Kind::kRecord)
    return refuse("the Avro schema is not one of a record");
  schema.root = root->type;
  schema.text = json_text(*json);
  return schema;
}

}  // namespace

Result<ValueSchema> ValueSchema::read(std::string_view bytes) {
  TRIBUTARY_ASSIGN(const std::string text, decode_text(as_bytes(bytes)));
  if (simdjson::validate_utf8(text)) return read_schema(text, SchemaOrigin::kFile);
  return read_schema(as_text(latin1_to_utf8(as_bytes(text))), SchemaOrigin::kFile);
}

Result<ValueSchema> ValueSchema::read_rows(std::string_view text) {
  return read_schema(text, SchemaOrigin::kProgram);
}

}  // namespace tributary::formats
