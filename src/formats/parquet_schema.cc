#include "parquet_schema.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "parquet_thrift.h"
#include "tributary/formats/row_writer.h"

namespace tributary::formats {
namespace {

constexpr size_t kMostColumns = 10'000;  // types that are used again and again could make any number

enum class Repetition : int32_t { kRequired, kOptional, kRepeated };

// How a type of the Avro schema is described.
struct Form {
  std::optional<ParquetSchema::Type> type;  // null: a group
  int32_t converted = -1;                   // ConvertedType, for readers that do not know the other
  int logical = 0;                          // the field in the union LogicalType
  int unit = 0;                             // of a timestamp: the field in the union TimeUnit
};

Form form_of(ValueSchema::Kind kind) {
  using Kind = ValueSchema::Kind;
  using Type = ParquetSchema::Type;
  switch (kind) {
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
      return {Type::kByteArray};
    case Kind::kString:
    case Kind::kEnum:  // as ENUM, some readers would return bytes
      return {Type::kByteArray, 0, 1};
    case Kind::kDate:
      return {Type::kInt32, 6, 6};
    case Kind::kTimestampMillis:
      return {Type::kInt64, 9, 8, 1};
    case Kind::kTimestampMicros:
      return {Type::kInt64, 10, 8, 2};
    case Kind::kArray:
      return {{}, 3, 3};
    case Kind::kMap:
      return {{}, 1, 2};
    case Kind::kRecord:
      break;
  }
  return {};
}

class SchemaWalk {
 public:
  explicit SchemaWalk(ParquetSchema& schema) : schema_(schema), is_open_(schema.rows.types.size()) {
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
    const Form form = form_of(type.kind);
    const bool is_record = type.kind == ValueSchema::Kind::kRecord;
    if (is_record && type.fields.empty()) return refuse("a record without fields");
    put_element(path_.back(), repetition, form, is_record ? type.fields.size() : 1);
    if (is_record) return add_fields(type.fields);
    if (!form.type) return add_items(type);
    return add_column(*form.type);
  }

  Status add_fields(const std::vector<ValueSchema::Field>& fields) {
    for (const ValueSchema::Field& field : fields) TRIBUTARY_TRY(add(field.name, field.use));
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
      put_element("key", Repetition::kRequired, form_of(ValueSchema::Kind::kString), 0);
      TRIBUTARY_TRY(add_column(ParquetSchema::Type::kByteArray));
      path_.pop_back();
    }
    TRIBUTARY_TRY(add(is_map ? "value" : "element", type.items));
    --repetition_;
    --definition_;
    path_.pop_back();
    return {};
  }

  Status add_column(ParquetSchema::Type type) {
    if (schema_.columns.size() == kMostColumns)
      return refuse(fmt::format("more than {} columns", kMostColumns));
    schema_.columns.push_back({type, path_, repetition_, definition_});
    return {};
  }

  void put_element(std::string_view name, std::optional<Repetition> repetition, const Form& form,
                   size_t children) {
    ThriftStruct element(schema_.elements);
    if (form.type) element.put_int32(1, static_cast<int32_t>(*form.type));
    if (repetition) element.put_int32(3, static_cast<int32_t>(*repetition));
    element.put_binary(4, as_bytes(name));
    if (!form.type) element.put_int32(5, static_cast<int32_t>(children));
    if (form.converted >= 0) element.put_int32(6, form.converted);
    if (form.logical > 0) put_logical_type(element, form);
    ++schema_.element_count;
  }

  static void put_logical_type(ThriftStruct& element, const Form& form) {
    ThriftStruct logical = element.put_struct(10);
    ThriftStruct type = logical.put_struct(form.logical);
    if (form.unit == 0) return;
    type.put_flag(1, true);  // it is an instant, not local time
    ThriftStruct unit = type.put_struct(2);
    unit.put_struct(form.unit);
  }

  tl::unexpected<Error> refuse(std::string_view what) const {
    return fail(Errc::kUnsupported,
                fmt::format("Parquet cannot have the field '{}': {}", fmt::join(path_, "."), what));
  }

  ParquetSchema& schema_;
  std::vector<bool> is_open_;  // the types that contain the place where the walk is
  std::vector<std::string> path_;
  uint16_t repetition_ = 0;
  uint16_t definition_ = 0;
};

}  // namespace

Result<ParquetSchema> ParquetSchema::make(ValueSchema rows) {
  ParquetSchema schema;
  schema.rows = std::move(rows);
  TRIBUTARY_TRY(SchemaWalk(schema).add_root());
  return schema;
}

}  // namespace tributary::formats
