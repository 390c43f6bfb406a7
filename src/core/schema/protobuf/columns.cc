#include "protobuf/built_in.h"
#include "protobuf/records.h"

namespace tributary::schema::protobuf {
namespace {

constexpr size_t kMostColumns = 2000, kDeepestColumn = 32;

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
      return R"("float")";
    case Field::CPPTYPE_DOUBLE:
      return R"("double")";
    case Field::CPPTYPE_BOOL:
      return R"("boolean")";
    default:
      return R"("string")";
  }
}

class ColumnWriter {
 public:
  Result<std::string> record_of(const Message& type) {
    if (std::ranges::count(open_, &type) > 0) return none(type, "it contains itself");
    columns_ += type.field_count();
    if (open_.size() == kDeepestColumn || columns_ > kMostColumns)
      return none(type, fmt::format("the limits are {} columns and {} levels", kMostColumns, kDeepestColumn));
    open_.push_back(&type);
    // A message may be used in many places, but Avro defines each name once.
    std::string record =
        fmt::format(R"({{"type":"record","name":"{}_{}","fields":[)", type.name(), ++records_);
    for (int i = 0; i < type.field_count(); ++i) {
      const Field& field = *type.field(i);
      TRIBUTARY_ASSIGN(const std::string column, column_of(field));
      record += fmt::format(R"({}{{"name":"{}","type":{}}})", i > 0 ? "," : "", field.name(), column);
    }
    open_.pop_back();
    return record + "]}";
  }

 private:
  static tl::unexpected<Error> none(const Message& type, std::string_view why) {
    return fail(Errc::kUnsupported, fmt::format("{} cannot become columns: {}", type.full_name(), why));
  }

  Result<std::string> column_of(const Field& field) {
    TRIBUTARY_ASSIGN(std::string one, value_of(field.is_map() ? *field.message_type()->field(1) : field));
    if (field.is_map()) return fmt::format(R"({{"type":"map","values":{}}})", one);
    if (field.is_repeated()) return fmt::format(R"({{"type":"array","items":{}}})", one);
    return field.has_presence() ? fmt::format(R"(["null",{}])", one) : one;
  }

  Result<std::string> value_of(const Field& field) {
    const Message* type = field.message_type();
    if (type == nullptr) return std::string(scalar_column(field));
    switch (well_known(*type)) {
      case Message::WELLKNOWNTYPE_UNSPECIFIED:
        return record_of(*type);
      case Message::WELLKNOWNTYPE_TIMESTAMP:
        return R"({"type":"long","logicalType":"timestamp-micros"})";
      case Message::WELLKNOWNTYPE_DURATION:
      case Message::WELLKNOWNTYPE_FIELDMASK:
        return R"("string")";
      case Message::WELLKNOWNTYPE_ANY:
      case Message::WELLKNOWNTYPE_VALUE:
      case Message::WELLKNOWNTYPE_LISTVALUE:
      case Message::WELLKNOWNTYPE_STRUCT:
        return none(*field.containing_type(), fmt::format("'{}' may hold values of any type", field.name()));
      default:
        return std::string(scalar_column(*type->field(0)));
    }
  }

  std::vector<const Message*> open_;
  size_t columns_ = 0, records_ = 0;
};

}  // namespace

Result<std::string> columns_of(const Message& type) { return ColumnWriter().record_of(type); }

}  // namespace tributary::schema::protobuf
