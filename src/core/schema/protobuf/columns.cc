#include "protobuf/built_in.h"
#include "protobuf/records.h"

namespace tributary::schema::protobuf {
namespace {

// A part that has no fixed shape, or is beyond these limits, is one column with its JSON text.
constexpr size_t kMostColumns = 2000, kDeepestColumn = 32;
constexpr std::string_view kJsonTextColumn = R"({"type":"string","jsonForm":"text"})";

std::string_view scalar_column(const Field& field) {
  switch (field.cpp_type()) {
    case Field::CPPTYPE_INT32:
      return R"("int")";
    case Field::CPPTYPE_UINT32:
    case Field::CPPTYPE_INT64:
      return R"("long")";
    case Field::CPPTYPE_UINT64:
      return R"({"type":"bytes","logicalType":"decimal","precision":20,"scale":0})";
    case Field::CPPTYPE_FLOAT:
      return R"({"type":"float","jsonForm":"ieee"})";
    case Field::CPPTYPE_DOUBLE:
      return R"({"type":"double","jsonForm":"ieee"})";
    case Field::CPPTYPE_ENUM:  // a record may have a number that the schema lacks
      return R"({"type":"string","jsonForm":"symbol"})";
    case Field::CPPTYPE_BOOL:
      return R"("boolean")";
    default:
      return R"("string")";
  }
}

class ColumnWriter {
 public:
  std::string record_of(const Message& type) {
    columns_ += type.field_count();
    open_.push_back(&type);
    // A message may be used in many places, but Avro defines each name once.
    std::string record =
        fmt::format(R"({{"type":"record","name":"{}_{}","fields":[)", type.name(), ++records_);
    for (int i = 0; i < type.field_count(); ++i) {
      const Field& field = *type.field(i);
      record +=
          fmt::format(R"({}{{"name":"{}","type":{}}})", i > 0 ? "," : "", field.name(), column_of(field));
    }
    open_.pop_back();
    return record + "]}";
  }

 private:
  bool can_be_record(const Message& type) const {
    return type.field_count() > 0 && std::ranges::count(open_, &type) == 0 && open_.size() < kDeepestColumn &&
           columns_ + type.field_count() <= kMostColumns;
  }

  std::string column_of(const Field& field) {
    std::string one = value_of(field.is_map() ? *field.message_type()->field(1) : field);
    if (field.is_map()) return fmt::format(R"({{"type":"map","values":{}}})", one);
    if (field.is_repeated()) return fmt::format(R"({{"type":"array","items":{}}})", one);
    return field.has_presence() ? fmt::format(R"(["null",{}])", one) : one;
  }

  std::string value_of(const Field& field) {
    const Message* type = field.message_type();
    if (type == nullptr) return std::string(scalar_column(field));
    switch (well_known(*type)) {
      case Message::WELLKNOWNTYPE_UNSPECIFIED:
        return can_be_record(*type) ? record_of(*type) : std::string(kJsonTextColumn);
      case Message::WELLKNOWNTYPE_TIMESTAMP:
        return R"({"type":"long","logicalType":"timestamp-micros"})";
      case Message::WELLKNOWNTYPE_DURATION:
      case Message::WELLKNOWNTYPE_FIELDMASK:
        return R"("string")";
      case Message::WELLKNOWNTYPE_ANY:
      case Message::WELLKNOWNTYPE_VALUE:
      case Message::WELLKNOWNTYPE_LISTVALUE:
      case Message::WELLKNOWNTYPE_STRUCT:
        return std::string(kJsonTextColumn);
      default:
        return std::string(scalar_column(*type->field(0)));
    }
  }

  std::vector<const Message*> open_;
  size_t columns_ = 0, records_ = 0;
};

}  // namespace

Result<std::string> columns_of(const Message& type) {
  if (type.field_count() == 0)
    return fail(Errc::kUnsupported,
                fmt::format("{} cannot become columns: it has no fields", type.full_name()));
  return ColumnWriter().record_of(type);
}

}  // namespace tributary::schema::protobuf
