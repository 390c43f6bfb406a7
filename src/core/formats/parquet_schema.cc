#include "parquet_schema.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cmath>

#include "parquet_thrift.h"
#include "tributary/formats/row_writer.h"

namespace tributary::formats {
namespace {

constexpr size_t kMostColumns = 10'000;      // types that are used again and again could make any number
constexpr size_t kLongestPath = 1000;        // and any depth
constexpr size_t kMostPathBytes = 32 << 20;  // each column has the names of all fields around it

enum class Repetition : int32_t { kRequired, kOptional, kRepeated };

// How a type of the Avro schema is described.
struct Form {
  std::optional<ParquetSchema::Type> type;  // null: a group
  int32_t converted = -1;                   // ConvertedType, for readers that do not know the other
  int logical = 0;                          // the field in the union LogicalType
  int unit = 0;                             // of a timestamp: the field in the union TimeUnit
  bool is_instant = true;                   // of a timestamp; false: local time
  int32_t precision = 0, scale = 0;         // of a decimal
  uint8_t size = 0;                         // of kFixedBytes
};

// Spark refuses a decimal of up to 18 digits that has a variable length.
Form form_of_decimal(int32_t precision, int32_t scale) {
  using Type = ParquetSchema::Type;
  if (precision <= 18)
    return {precision <= 9 ? Type::kInt32 : Type::kInt64, 5, 5, 0, false, precision, scale};
  const auto size = static_cast<uint8_t>(std::ceil((precision * std::log2(10.0) + 1) / 8));
  return {Type::kFixedBytes, 5, 5, 0, false, precision, scale, size};
}

// Spark and Hive refuse files with times of day, nanoseconds or more than 38 digits. So these have the form
// of their underlying types.
std::optional<Form> logical_form_of(const ValueSchema::Type& type) {
  using Logical = ValueSchema::Logical;
  using Type = ParquetSchema::Type;
  const int unit = type.scale / 3;
  if (type.logical == Logical::kDate) return Form{Type::kInt32, 6, 6};
  if (type.logical == Logical::kTimestamp && unit < 3) return Form{Type::kInt64, 8 + unit, 8, unit};
  if (type.logical == Logical::kLocalTimestamp && unit < 3) return Form{Type::kInt64, -1, 8, unit, false};
  if (type.logical == Logical::kDecimal && type.precision <= ParquetSchema::kMostPrecision)
    return form_of_decimal(type.precision, type.scale);
  return std::nullopt;
}

Form form_of(const ValueSchema::Type& type) {
  using Kind = ValueSchema::Kind;
  using Type = ParquetSchema::Type;
  if (const auto form = logical_form_of(type)) return *form;
  switch (type.kind) {
    case Kind::kNull:
    case Kind::kInt:
      return {Type::kInt32};
    case Kind::kBoolean:
      return {Type::kBoolean};
    case Kind::kLong:
      return {Type::kInt64};
    case Kind::kFloat:
      return {Type::kFloat};
    case Kind::kDouble:
      return {Type::kDouble};
    case Kind::kBytes:
    case Kind::kFixed:
      return {Type::kByteArray};
    case Kind::kString:
    case Kind::kEnum:  // as ENUM, some readers would return bytes
      return {Type::kByteArray, 0, 1};
    case Kind::kArray:
      return {{}, 3, 3};
    case Kind::kMap:
      return {{}, 1, 2};
    case Kind::kRecord:
    case Kind::kUnion:
      break;
  }
  return {};
}

class SchemaWalk {
 public:
  SchemaWalk(ParquetSchema& schema, std::span<const int32_t> field_ids)
      : schema_(schema), ids_(field_ids), is_open_(schema.rows.types.size()) {
    schema.widths.resize(schema.rows.types.size());
  }

  Status add_root() {
    const auto& fields = schema_.rows.types[schema_.rows.root].fields;
    put_element(kRowName, std::nullopt, {}, fields.size());
    return add_fields(fields);
  }

 private:
  Status add(const std::string& name, ValueSchema::Use use) {
    const ValueSchema::Type& type = schema_.rows.types[use.type];
    const bool is_optional = use.null_at >= 0 || type.kind == ValueSchema::Kind::kNull;
    path_.push_back(name);
    definition_ += is_optional;
    if (is_open_[use.type]) return refuse("a record that contains itself");
    if (path_.size() > kLongestPath) return refuse(fmt::format("more than {} levels", kLongestPath));
    const size_t before = schema_.columns.size();
    is_open_[use.type] = true;
    TRIBUTARY_TRY(add_type(type, is_optional ? Repetition::kOptional : Repetition::kRequired));
    is_open_[use.type] = false;
    schema_.widths[use.type] = static_cast<uint32_t>(schema_.columns.size() - before);
    definition_ -= is_optional;
    path_.pop_back();
    return {};
  }

  Status add_type(const ValueSchema::Type& type, Repetition repetition) {
    const bool is_rescaled = !ids_.empty() && form_of(type).unit == 1;
    const Form form = form_of(
        is_rescaled ? ValueSchema::Type{.kind = type.kind, .logical = type.logical, .scale = 6} : type);
    if (type.kind == ValueSchema::Kind::kUnion) return add_members(type, repetition);
    const bool is_record = type.kind == ValueSchema::Kind::kRecord;
    if (is_record && type.fields.empty()) return refuse("a record without fields");
    put_element(path_.back(), repetition, form, is_record ? type.fields.size() : 1);
    if (is_record) return add_fields(type.fields);
    if (!form.type) return add_items(type);
    return add_column(*form.type, form.size, is_rescaled ? 1000 : 1);
  }

  Status add_fields(const std::vector<ValueSchema::Field>& fields) {
    for (const ValueSchema::Field& field : fields)
      TRIBUTARY_TRY(add(field.column.empty() ? field.name : field.column, field.use));
    return {};
  }

  // A union is a group with an optional field for each of its types.
  Status add_members(const ValueSchema::Type& type, Repetition repetition) {
    put_element(path_.back(), repetition, {}, type.fields.size());
    for (const ValueSchema::Field& member : type.fields)
      TRIBUTARY_TRY(add(member.name, {member.use.type, 0}));
    return {};
  }

  Status add_items(const ValueSchema::Type& type) {
    const bool is_map = type.kind == ValueSchema::Kind::kMap;
    path_.emplace_back(is_map ? "key_value" : "list");
    put_element(path_.back(), Repetition::kRepeated, {}, is_map ? 2 : 1);
    ++repetition_;
    ++definition_;
    if (is_map) {
      path_.emplace_back("key");
      put_element("key", Repetition::kRequired, form_of({ValueSchema::Kind::kString}), 0);
      TRIBUTARY_TRY(add_column(ParquetSchema::Type::kByteArray));
      path_.pop_back();
    }
    TRIBUTARY_TRY(add(is_map ? "value" : "element", type.items));
    --repetition_;
    --definition_;
    path_.pop_back();
    return {};
  }

  Status add_column(ParquetSchema::Type type, uint8_t size = 0, uint16_t factor = 1) {
    if (schema_.columns.size() == kMostColumns)
      return refuse(fmt::format("more than {} columns", kMostColumns));
    for (const std::string& step : path_) path_bytes_ += sizeof(std::string) + step.size();
    if (path_bytes_ > kMostPathBytes) return refuse("so many columns with such long paths");
    schema_.columns.push_back({type, path_, repetition_, definition_, size, last_id_, factor});
    return {};
  }

  void put_element(std::string_view name, std::optional<Repetition> repetition, const Form& form,
                   size_t children) {
    ThriftStruct element(schema_.elements);
    if (form.type) element.put_int32(1, static_cast<int32_t>(*form.type));
    if (form.size > 0) element.put_int32(2, form.size);
    if (repetition) element.put_int32(3, static_cast<int32_t>(*repetition));
    element.put_binary(4, as_bytes(name));
    if (!form.type) element.put_int32(5, static_cast<int32_t>(children));
    if (form.converted >= 0) element.put_int32(6, form.converted);
    if (form.precision > 0) {
      element.put_int32(7, form.scale);
      element.put_int32(8, form.precision);
    }
    if (!ids_.empty() && repetition && repetition != Repetition::kRepeated)
      element.put_int32(9, last_id_ = ids_[next_id_++]);
    if (form.logical > 0) put_logical_type(element, form);
    ++schema_.element_count;
  }

  static void put_logical_type(ThriftStruct& element, const Form& form) {
    ThriftStruct logical = element.put_struct(10);
    ThriftStruct type = logical.put_struct(form.logical);
    if (form.precision > 0) {
      type.put_int32(1, form.scale);
      type.put_int32(2, form.precision);
    }
    if (form.unit == 0) return;
    type.put_flag(1, form.is_instant);
    ThriftStruct unit = type.put_struct(2);
    unit.put_struct(form.unit);
  }

  tl::unexpected<Error> refuse(std::string_view what) const {
    return fail(Errc::kUnsupported, fmt::format("Parquet cannot have the field '{:.300}': {}",
                                                fmt::to_string(fmt::join(path_, ".")), what));
  }

  ParquetSchema& schema_;
  const std::span<const int32_t> ids_;
  size_t next_id_ = 0;
  int32_t last_id_ = 0;
  std::vector<bool> is_open_;  // the types that contain the place where the walk is
  std::vector<std::string> path_;
  size_t path_bytes_ = 0;  // of all columns
  uint16_t repetition_ = 0;
  uint16_t definition_ = 0;
};

}  // namespace

Result<ParquetSchema> ParquetSchema::make(ValueSchema rows, std::span<const int32_t> field_ids) {
  ParquetSchema schema;
  schema.rows = std::move(rows);
  TRIBUTARY_TRY(SchemaWalk(schema, field_ids).add_root());
  return schema;
}

}  // namespace tributary::formats
