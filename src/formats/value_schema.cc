#include "tributary/formats/value_schema.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <map>

#include "avro_encoding.h"
#include "tributary/formats/json_encoder.h"
#include "tributary/formats/row_writer.h"

namespace tributary::formats {
namespace {

using simdjson::dom::element;
using Kind = ValueSchema::Kind;
using Use = ValueSchema::Use;

constexpr std::pair<std::string_view, Kind> kSimpleTypes[] = {
    {"null", Kind::kNull},
    {"boolean", Kind::kBoolean},
    {"int", Kind::kInt},
    {"long", Kind::kLong},
    {"float", Kind::kFloat},
    {"double", Kind::kDouble},
    {"bytes", Kind::kBytes},
    {"string", Kind::kString},
    {"int date", Kind::kDate},
    {"long timestamp-millis", Kind::kTimestampMillis},
    {"long timestamp-micros", Kind::kTimestampMicros},
};

tl::unexpected<Error> refuse(std::string reason) { return fail(Errc::kInvalidArgument, std::move(reason)); }

// Returns an empty text if this is no text or not there.
template <typename Json>
std::string_view text_of(const Json& json) {
  std::string_view text;
  return json.get(text) == simdjson::SUCCESS ? text : std::string_view();
}

// Readers refuse a whole file for a fault in its schema, so what they check is checked here.
class SchemaReader {
 public:
  SchemaReader(ValueSchema& schema, std::span<const std::string_view> taken)
      : schema_(schema), taken_(taken) {}

  Result<uint32_t> read_type(const element& json) {
    const std::string_view type = json.is_string() ? text_of(json) : text_of(json["type"]);
    if (type == "record" || type == "enum") return read_named(json, type == "record");
    if (type == "array") return read_container(json["items"], Kind::kArray);
    if (type == "map") return read_container(json["values"], Kind::kMap);
    const std::string_view logical = text_of(json["logicalType"]);
    return find_type(logical.empty() ? std::string(type) : fmt::format("{} {}", type, logical));
  }

 private:
  Result<uint32_t> find_type(const std::string& name) {
    const auto* simple = std::ranges::find(kSimpleTypes, name, &std::pair<std::string_view, Kind>::first);
    if (simple != std::end(kSimpleTypes)) return add(simple->second);
    const auto known = names_.find(full_name(name));
    if (known == names_.end()) return refuse(fmt::format("the type '{}' is not supported", name));
    return known->second;
  }

  Result<Use> read_use(const simdjson::simdjson_result<element>& json) {
    element whole;
    if (json.get(whole) != simdjson::SUCCESS) return refuse("the type is missing");
    if (!whole.is_array()) {
      TRIBUTARY_ASSIGN(const uint32_t type, read_type(whole));
      return Use{type};
    }
    const int8_t null_at = text_of(whole.at(0)) == "null" ? 0 : 1;
    const auto other = whole.at(1 - null_at);
    if (whole.get_array().size() != 2 || text_of(whole.at(null_at)) != "null" || text_of(other) == "null" ||
        other.is_array())
      return refuse("only unions of null and one other type are supported");
    TRIBUTARY_ASSIGN(const uint32_t type, read_type(other.value_unsafe()));
    return Use{type, null_at};
  }

  Result<uint32_t> read_container(const simdjson::simdjson_result<element>& items, Kind kind) {
    TRIBUTARY_ASSIGN(const Use use, read_use(items));
    return add(kind, use);
  }

  // A record can contain itself, so its name is known before its fields are. Until then it is an enum without
  // symbols, which no default fits.
  Result<uint32_t> read_named(const element& json, bool is_record) {
    const std::string outer_space = space_;
    if (json["namespace"].error() == simdjson::SUCCESS) space_ = text_of(json["namespace"]);
    const std::string name = full_name(text_of(json["name"]));
    if (!re2::RE2::FullMatch(name, R"([A-Za-z_]\w*(\.[A-Za-z_]\w*)*)"))
      return refuse(fmt::format("'{}' cannot be the name of a type", name));
    const uint32_t index = add(Kind::kEnum);
    if (std::ranges::count(taken_, name) > 0 || !names_.emplace(name, index).second)
      return refuse(fmt::format("the name '{}' is used twice", name));
    space_ = name.substr(0, name.rfind('.') + 1);
    if (!space_.empty()) space_.pop_back();
    TRIBUTARY_TRY(is_record ? read_fields(json, index) : read_symbols(json, index));
    space_ = outer_space;
    return index;
  }

  Status read_fields(const element& json, uint32_t index) {
    ValueSchema::Type record{Kind::kRecord, {}, {}, {}};
    simdjson::dom::array fields;
    if (json["fields"].get(fields) != simdjson::SUCCESS) return refuse("a record has no fields");
    for (const element& field : fields) {
      const std::string_view name = text_of(field["name"]);
      TRIBUTARY_TRY(check_new(name, std::ranges::count(record.fields, name, &ValueSchema::Field::name)));
      auto read = read_field(field, std::string(name));
      if (!read) return refuse(fmt::format("field '{}': {}", name, read.error().message));
      record.fields.push_back(std::move(*read));
    }
    schema_.types[index] = std::move(record);
    return {};
  }

  Result<ValueSchema::Field> read_field(const element& json, std::string name) {
    TRIBUTARY_ASSIGN(const Use use, read_use(json["type"]));
    ValueSchema::Field field{std::move(name), use, std::nullopt};
    element value;
    if (json["default"].get(value) == simdjson::SUCCESS) {
      // Avro takes a default for the union's first type, and dates in defaults only as numbers.
      const Kind kind = schema_.types[use.type].kind;
      const bool is_date = kind == Kind::kDate || kind == Kind::kTimestampMillis;
      if (use.null_at >= 0 && value.is_null() != (use.null_at == 0))
        return refuse("the type of the default must come first in the union");
      if ((is_date && value.is_string()) || !encode_json(value, schema_, use, field.missing.emplace()))
        return refuse("the default does not fit the type");
    } else if (use.null_at >= 0) {
      put_long(field.missing.emplace(), use.null_at);
    }
    return field;
  }

  Status read_symbols(const element& json, uint32_t index) {
    simdjson::dom::array symbols;
    if (json["symbols"].get(symbols) != simdjson::SUCCESS) return refuse("an enum has no symbols");
    std::vector<std::string>& known = schema_.types[index].symbols;
    for (const element& symbol : symbols) {
      TRIBUTARY_TRY(check_new(text_of(symbol), std::ranges::count(known, text_of(symbol))));
      known.emplace_back(text_of(symbol));
    }
    return {};
  }

  static Status check_new(std::string_view name, ptrdiff_t times_known) {
    if (!re2::RE2::FullMatch(name, R"([A-Za-z_]\w*)"))
      return refuse(fmt::format("'{}' cannot be a name: only letters, digits and _ can be in it", name));
    if (times_known > 0) return refuse(fmt::format("the name '{}' is used twice", name));
    return {};
  }

  std::string full_name(std::string_view name) const {
    const bool is_full = space_.empty() || name.find('.') != std::string_view::npos;
    return is_full ? std::string(name) : fmt::format("{}.{}", space_, name);
  }
  uint32_t add(Kind kind, Use items = {}) {
    schema_.types.push_back({kind, {}, {}, items});
    return static_cast<uint32_t>(schema_.types.size() - 1);
  }

  ValueSchema& schema_;
  const std::span<const std::string_view> taken_;  // names that are defined elsewhere
  std::map<std::string, uint32_t, std::less<>> names_;
  std::string space_;  // the namespace of names without one
};

Result<ValueSchema> read_schema(std::string_view text, std::span<const std::string_view> taken) {
  simdjson::dom::parser parser;
  element json;
  if (const auto error = parser.parse(text.data(), text.size()).get(json); error != simdjson::SUCCESS)
    return refuse(fmt::format("the Avro schema is not JSON: {}", simdjson::error_message(error)));
  ValueSchema schema{simdjson::minify(json), {}, 0};
  auto root = SchemaReader(schema, taken).read_type(json);
  if (!root) return refuse("the Avro schema cannot be used: " + root.error().message);
  if (schema.types[*root].kind != Kind::kRecord) return refuse("the Avro schema is not one of a record");
  schema.root = *root;
  return schema;
}

}  // namespace

Result<ValueSchema> ValueSchema::read(std::string_view text) { return read_schema(text, kRowTypes); }

Result<ValueSchema> ValueSchema::read_rows(std::string_view text) { return read_schema(text, {}); }

}  // namespace tributary::formats
