// Writes messages in Avro's encoding, with a field for each of their fields and extensions.
#include <google/protobuf/util/time_util.h>

#include "protobuf/built_in.h"
#include "protobuf/records.h"
#include "tributary/base/text.h"
#include "tributary/formats/avro_encoding.h"

namespace tributary::schema::protobuf {
namespace {

using formats::put_bytes;
using formats::put_long;
using formats::ValueSchema;

// A part that has no fixed shape, or is beyond these limits, is one column with its JSON text.
constexpr size_t kMostColumns = 2000, kDeepestColumn = 32;

// What becomes of one field.
struct FieldColumn {
  enum class Shape : uint8_t {
    kScalar,
    kRecord,
    kWrapped,  // the one field of the message
    kMicros,   // of a Timestamp
    kNanos,    // the rest of it; this follows the column of the same field
    kJson,
    kJsonString,  // without its quotes
  };
  const Field* field = nullptr;
  const Field* value = nullptr;  // the same, or the value of its map
  Shape shape = Shape::kScalar;
  bool is_optional = false;
  std::vector<FieldColumn> fields = {};  // of a record
};
using Shape = FieldColumn::Shape;

class ColumnPlanner {
  using Kind = ValueSchema::Kind;

 public:
  ColumnPlanner(const pb::DescriptorPool& pool, ColumnStyle style)
      : pool_(pool), is_stable_(style == ColumnStyle::kStable) {}

  ValueSchema schema;

  std::vector<const Field*> fields_of(const Message& type) const {
    std::vector<const Field*> fields, extensions;
    fields.reserve(static_cast<size_t>(type.field_count()));
    for (int i = 0; i < type.field_count(); ++i) fields.push_back(type.field(i));
    if (type.extension_range_count() > 0) pool_.FindAllExtensions(&type, &extensions);
    std::ranges::sort(extensions, {}, &Field::number);
    fields.insert(fields.end(), extensions.begin(), extensions.end());
    return fields;
  }

  uint32_t record_of(const Message& type, std::vector<FieldColumn>& columns) {
    columns_ += is_stable_ ? fields_of(type).size() : static_cast<size_t>(type.field_count());
    open_.push_back(&type);
    // A message may be used in many places, but Avro defines each name once.
    ValueSchema::Type record{
        .kind = Kind::kRecord,
        .name = is_stable_ ? type.name() : fmt::format("{}_{}", type.name(), ++records_)};
    std::set<std::string> names;
    for (const Field* field : fields_of(type)) {
      const bool is_taken = field->is_extension() && names.contains(field->name());
      const std::string name = is_taken ? '[' + field->full_name() + ']' : field->name();
      names.insert(name);
      FieldColumn column{field, field->is_map() ? field->message_type()->field(1) : field};
      column.is_optional =
          !field->is_repeated() && field->has_presence() && !(is_stable_ && reads_as_default(*field));
      const std::string number = fmt::format("{}#{}", type.name(), field->number());
      record.fields.push_back(
          {.name = name, .use = use_of(column, value_of(column)), .identities = {number, name}});
      columns.push_back(std::move(column));
      if (!is_stable_ || columns.back().shape != Shape::kMicros) continue;
      columns.push_back(columns.back());
      columns.back().shape = Shape::kNanos;
      std::string rest = name + "__nanos";
      if (type.FindFieldByName(rest) != nullptr) rest = name + "[nanos]";
      record.fields.push_back({.name = rest,
                               .use = use_of(columns.back(), schema.add({Kind::kInt})),
                               .identities = {number + "[nanos]", rest}});
    }
    open_.pop_back();
    return schema.add(std::move(record));
  }

 private:
  ValueSchema::Use use_of(const FieldColumn& column, uint32_t value) {
    if (!column.field->is_repeated()) return {value, static_cast<int8_t>(column.is_optional ? 0 : -1)};
    return {schema.add({.kind = column.field->is_map() ? Kind::kMap : Kind::kArray, .items = {value}})};
  }

  ValueSchema::Type scalar_of(const Field& field) const {
    switch (field.cpp_type()) {
      case Field::CPPTYPE_INT32:
        return {Kind::kInt};
      case Field::CPPTYPE_UINT32:
      case Field::CPPTYPE_INT64:
        return {Kind::kLong};
      case Field::CPPTYPE_UINT64:
        return {.kind = Kind::kBytes, .logical = ValueSchema::Logical::kDecimal, .precision = 20};
      case Field::CPPTYPE_FLOAT:
        return {Kind::kFloat};
      case Field::CPPTYPE_DOUBLE:
        return {Kind::kDouble};
      case Field::CPPTYPE_BOOL:
        return {Kind::kBoolean};
      default:  // an enum is a string, because a record may have a number that the schema lacks
        return {is_stable_ && field.type() == Field::TYPE_BYTES ? Kind::kBytes : Kind::kString};
    }
  }

  bool can_be_record(const Message& type) const {
    const size_t count = is_stable_ ? fields_of(type).size() : static_cast<size_t>(type.field_count());
    return count > 0 && std::ranges::count(open_, &type) == 0 && open_.size() < kDeepestColumn &&
           columns_ + count <= kMostColumns;
  }

  // Also sets the shape.
  uint32_t value_of(FieldColumn& column) {
    const Message* type = column.value->message_type();
    if (type == nullptr) return schema.add(scalar_of(*column.value));
    switch (well_known(*type)) {
      case Message::WELLKNOWNTYPE_UNSPECIFIED:
        if (!can_be_record(*type)) break;
        column.shape = Shape::kRecord;
        return record_of(*type, column.fields);
      case Message::WELLKNOWNTYPE_TIMESTAMP:
        column.shape = Shape::kMicros;
        return schema.add({.kind = Kind::kLong, .logical = ValueSchema::Logical::kTimestamp, .scale = 6});
      case Message::WELLKNOWNTYPE_DURATION:
      case Message::WELLKNOWNTYPE_FIELDMASK:
        column.shape = Shape::kJsonString;
        return schema.add({Kind::kString});
      case Message::WELLKNOWNTYPE_ANY:
      case Message::WELLKNOWNTYPE_VALUE:
      case Message::WELLKNOWNTYPE_LISTVALUE:
      case Message::WELLKNOWNTYPE_STRUCT:
        break;
      default:
        column.shape = Shape::kWrapped;
        return schema.add(scalar_of(*type->field(0)));
    }
    column.shape = Shape::kJson;
    return schema.add({.kind = Kind::kString, .json_form = ValueSchema::JsonForm::kText});
  }

  const pb::DescriptorPool& pool_;
  const bool is_stable_;
  std::vector<const Message*> open_;
  size_t columns_ = 0, records_ = 0;
};

// Functions return false if the data does not fit.
class ColumnWriter {
  using Run = FieldList::Run;

 public:
  ColumnWriter(const pb::DescriptorPool& pool, ByteView bytes, ColumnStyle style, std::vector<uint8_t>& out)
      : fields_(pool, bytes), is_stable_(style == ColumnStyle::kStable), out_(out) {}

  bool put_record(const Message& type, const std::vector<FieldColumn>& columns, Run pieces) {
    const size_t before = fields_.values.size();
    Run listed{}, run{};
    if (!fields_.list(type, pieces, listed)) return false;
    for (const FieldColumn& column : columns) {
      if (column.shape != Shape::kNanos) run = fields_.take_run(listed, column.field);
      if (!put_field(column, run)) return false;
    }
    fields_.values.resize(before);
    return fields_.has_room(out_.size());
  }

 private:
  bool put_field(const FieldColumn& column, Run run) {
    if (column.field->is_repeated()) {
      if (!run.empty() && !(column.field == column.value ? put_list(column, run) : put_map(column, run)))
        return false;
      out_.push_back(0);
      return true;
    }
    if (run.empty() && column.field->is_required()) return false;
    if (column.is_optional) put_long(out_, run.empty() ? 0 : 1);
    return (column.is_optional && run.empty()) || put_value(column, run);
  }

  bool put_list(const FieldColumn& column, Run run) {
    int64_t count = 0;
    if (column.shape == Shape::kScalar) {
      if (!fields_.take_scalars(*column.field, run, [&](const WireValue&) { return ++count > 0; }))
        return false;
      if (count > 0) put_long(out_, count);
      return fields_.take_scalars(*column.field, run,
                                  [&](const WireValue& value) { return put_scalar(*column.field, value); });
    }
    put_long(out_, static_cast<int64_t>(run.end - run.begin));
    for (size_t i = run.begin; i < run.end; ++i)
      if (!put_value(column, {i, i + 1})) return false;
    return true;
  }

  // Of entries with the same key, the last one counts.
  bool put_map(const FieldColumn& column, Run run) {
    const Message& entry = *column.field->message_type();
    std::map<std::string, Run> entries;
    for (size_t i = run.begin; i < run.end; ++i) {
      Run listed{};
      if (!fields_.list(entry, {i, i + 1}, listed)) return false;
      std::string key = key_of(*entry.field(0), fields_.last_of(fields_.take_run(listed, entry.field(0))));
      entries[std::move(key)] = listed;
    }
    put_long(out_, std::ssize(entries));
    return std::ranges::all_of(entries, [&](const auto& one) {
      put_bytes(out_, as_bytes(one.first));
      return put_value(column, one.second);
    });
  }

  static int64_t signed_of(const Field& field, uint64_t number) {
    const auto low = static_cast<uint32_t>(number);
    if (field.type() == Field::TYPE_SINT32) return unzigzag32(low);
    if (field.type() == Field::TYPE_SINT64) return unzigzag64(number);
    if (field.cpp_type() == Field::CPPTYPE_UINT32) return low;
    return field.cpp_type() == Field::CPPTYPE_INT64 ? static_cast<int64_t>(number)
                                                    : static_cast<int32_t>(low);
  }

  static std::string key_of(const Field& field, const WireValue& key) {
    if (field.cpp_type() == Field::CPPTYPE_STRING) return std::string(as_text(key.bytes));
    if (field.cpp_type() == Field::CPPTYPE_BOOL) return key.number != 0 ? "true" : "false";
    return field.cpp_type() == Field::CPPTYPE_UINT64 ? std::to_string(key.number)
                                                     : std::to_string(signed_of(field, key.number));
  }

  bool put_value(const FieldColumn& column, Run run) {
    const Field& field = *column.value;
    if (column.shape == Shape::kScalar)
      return put_scalar(field,
                        run.empty() && field.has_default_value() ? default_of(field) : fields_.last_of(run));
    const Message& type = *field.message_type();
    if (column.shape == Shape::kRecord) return put_record(type, column.fields, run);
    if (column.shape == Shape::kJson || column.shape == Shape::kJsonString) return put_text(column, run);
    Run listed{};
    if (!fields_.list(type, run, listed)) return false;
    const WireValue first = fields_.last_of(fields_.take_run(listed, type.field(0)));
    if (column.shape == Shape::kWrapped) return put_scalar(*type.field(0), first);
    return put_time(column.shape, static_cast<int64_t>(first.number),
                    static_cast<int32_t>(fields_.last_of(listed).number));
  }

  bool put_time(Shape shape, int64_t seconds, int32_t nanos) {
    using pb::util::TimeUtil;
    if (seconds < TimeUtil::kTimestampMinSeconds || seconds > TimeUtil::kTimestampMaxSeconds || nanos < 0 ||
        nanos >= std::nano::den)
      return false;
    put_long(out_, shape == Shape::kNanos ? nanos % 1000 : seconds * std::micro::den + nanos / 1000);
    return true;
  }

  bool put_text(const FieldColumn& column, Run run) {
    std::string json;
    if (!put_json(fields_, *column.value->message_type(), run, json)) return false;
    const bool is_string = column.shape == Shape::kJsonString;
    if (!is_stable_ && column.is_optional && json == "null") {
      out_.back() = 0;
    } else {
      put_bytes(out_, is_string ? as_bytes(json).subspan(1, json.size() - 2) : as_bytes(json));
    }
    return (!is_string || json.find('\\') == std::string::npos) && fields_.has_room(out_.size());
  }

  void put_unsigned(uint64_t number) {
    std::array<uint8_t, 1 + sizeof(number)> bytes{};
    store_be(bytes.data() + 1, number);
    put_bytes(out_, ByteView(bytes).last(static_cast<size_t>(std::bit_width(number)) / 8 + 1));
  }

  bool put_symbol(const pb::EnumDescriptor& type, int32_t number) {
    const pb::EnumValueDescriptor* value = type.FindValueByNumber(number);
    value != nullptr ? put_bytes(out_, as_bytes(value->name()))
                     : put_bytes(out_, as_bytes(std::to_string(number)));
    return fields_.has_room(out_.size());
  }

  bool put_scalar(const Field& field, const WireValue& value) {
    switch (field.cpp_type()) {
      case Field::CPPTYPE_UINT64:
        put_unsigned(value.number);
        break;
      case Field::CPPTYPE_FLOAT:
        formats::put_real(out_, std::bit_cast<float>(static_cast<uint32_t>(value.number)));
        break;
      case Field::CPPTYPE_DOUBLE:
        formats::put_real(out_, std::bit_cast<double>(value.number));
        break;
      case Field::CPPTYPE_BOOL:
        out_.push_back(value.number != 0 ? 1 : 0);
        break;
      case Field::CPPTYPE_ENUM:
        return put_symbol(*field.enum_type(), static_cast<int32_t>(value.number));
      case Field::CPPTYPE_STRING:
        is_stable_ || field.type() != Field::TYPE_BYTES
            ? put_bytes(out_, value.bytes)
            : put_bytes(out_, as_bytes(to_base64(as_text(value.bytes))));
        break;
      default:
        put_long(out_, signed_of(field, value.number));
    }
    return true;
  }

  FieldList fields_;
  const bool is_stable_;
  std::vector<uint8_t>& out_;
};

class MessageColumns final : public Columns {
 public:
  MessageColumns(ValueSchema types, const pb::DescriptorPool& pool, const Message& type, ColumnStyle style,
                 std::vector<FieldColumn> columns, std::function<bool(ByteView&)> skip_indexes)
      : Columns(std::move(types)),
        pool_(pool),
        type_(type),
        style_(style),
        columns_(std::move(columns)),
        skip_indexes_(std::move(skip_indexes)) {}

  std::optional<ByteView> read(ByteView data, Scratch& scratch) const override {
    scratch.bytes.clear();
    const bool fits =
        skip_indexes_(data) &&
        ColumnWriter(pool_, data, style_, scratch.bytes).put_record(type_, columns_, FieldList::kRecord);
    return fits ? std::optional<ByteView>(scratch.bytes) : std::nullopt;
  }

 private:
  const pb::DescriptorPool& pool_;
  const Message& type_;
  const ColumnStyle style_;
  const std::vector<FieldColumn> columns_;
  const std::function<bool(ByteView&)> skip_indexes_;
};

}  // namespace

Result<std::unique_ptr<Columns>> columns_of(const pb::DescriptorPool& pool, const Message& type,
                                            ColumnStyle style,
                                            std::function<bool(ByteView& data)> skip_indexes) {
  ColumnPlanner planner(pool, style);
  if (planner.fields_of(type).empty())
    return fail(Errc::kUnsupported,
                fmt::format("{} cannot become columns: it has no fields", type.full_name()));
  std::vector<FieldColumn> columns;
  planner.schema.root = planner.record_of(type, columns);
  return std::make_unique<MessageColumns>(std::move(planner.schema), pool, type, style, std::move(columns),
                                          std::move(skip_indexes));
}

}  // namespace tributary::schema::protobuf
