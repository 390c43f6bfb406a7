#include "protobuf/field_list.h"

#include "tributary/base/varint.h"

namespace tributary::schema::protobuf {
namespace {

std::pair<int, size_t> place_of(const FieldList::Value& value) {
  const Field& field = *value.field;
  return {field.is_extension() ? field.containing_type()->field_count() + field.number() : field.index(),
          value.arrival};
}

}  // namespace

Wire wire_of(const Field& field) {
  switch (field.type()) {
    case Field::TYPE_DOUBLE:
    case Field::TYPE_FIXED64:
    case Field::TYPE_SFIXED64:
      return Wire::kFixed64;
    case Field::TYPE_FLOAT:
    case Field::TYPE_FIXED32:
    case Field::TYPE_SFIXED32:
      return Wire::kFixed32;
    case Field::TYPE_STRING:
    case Field::TYPE_BYTES:
    case Field::TYPE_MESSAGE:
      return Wire::kBytes;
    case Field::TYPE_GROUP:
      return Wire::kGroup;
    default:
      return Wire::kVarint;
  }
}

WireValue default_of(const Field& field) {
  const auto number = [](auto value) { return WireValue{.number = static_cast<uint64_t>(value)}; };
  if (field.type() == Field::TYPE_SINT32) return number(zigzag32(field.default_value_int32()));
  if (field.type() == Field::TYPE_SINT64) return number(zigzag64(field.default_value_int64()));
  switch (field.cpp_type()) {
    case Field::CPPTYPE_INT32:
      return number(field.default_value_int32());
    case Field::CPPTYPE_INT64:
      return number(field.default_value_int64());
    case Field::CPPTYPE_UINT32:
      return number(field.default_value_uint32());
    case Field::CPPTYPE_UINT64:
      return number(field.default_value_uint64());
    case Field::CPPTYPE_FLOAT:
      return number(std::bit_cast<uint32_t>(field.default_value_float()));
    case Field::CPPTYPE_DOUBLE:
      return number(std::bit_cast<uint64_t>(field.default_value_double()));
    case Field::CPPTYPE_BOOL:
      return number(field.default_value_bool());
    case Field::CPPTYPE_ENUM:
      return number(field.default_value_enum()->number());
    default:
      return {.bytes = as_bytes(field.default_value_string())};
  }
}

FieldList::FieldList(const pb::DescriptorPool& types, ByteView bytes)
    : pool(types), limit_(longest_json(bytes.size())) {
  values.reserve(24);
  values.push_back({nullptr, {Wire::kBytes, 0, bytes}});
}

bool FieldList::list(const Message& type, Run pieces, Run& listed) {
  listed.begin = values.size();
  for (size_t piece = pieces.begin; piece < pieces.end; ++piece) {
    WireField found;
    for (ByteView in = values[piece].wire.bytes; !in.empty();) {
      if (!take_field(in, found)) return fault("a field is malformed or cut short");
      const Field* field = type.FindFieldByNumber(found.number);
      if (field == nullptr) field = pool.FindExtensionByNumber(&type, found.number);
      if (field == nullptr) continue;
      if (found.value.wire != wire_of(*field) &&
          !(field->is_packable() && found.value.wire == Wire::kBytes)) {
        fault(fmt::format("field {} is not encoded as {}", found.number, field->type_name()));
        return fault_in(*field);
      }
      values.push_back({field, found.value, values.size()});
    }
  }
  visits_ += type.field_count();
  if (type.real_oneof_decl_count() > 0) drop_replaced(type, listed.begin);
  listed.end = values.size();
  const auto is_before = [](const Value& a, const Value& b) { return place_of(a) < place_of(b); };
  const auto first = values.begin() + static_cast<ptrdiff_t>(listed.begin);
  if (!std::is_sorted(first, values.end(), is_before)) std::sort(first, values.end(), is_before);
  return has_room(0);
}

// A member of a oneof replaces all that came before it from other members.
void FieldList::drop_replaced(const Message& type, size_t begin) {
  std::vector<std::pair<const Field*, bool>> last(static_cast<size_t>(type.real_oneof_decl_count()));
  size_t kept = values.size();
  for (size_t i = values.size(); i-- > begin;) {
    if (const pb::OneofDescriptor* oneof = values[i].field->real_containing_oneof()) {
      auto& [member, is_replaced] = last[oneof->index()];
      if (member == nullptr) member = values[i].field;
      is_replaced = is_replaced || member != values[i].field;
      if (is_replaced) continue;
    }
    values[--kept] = values[i];
  }
  values.erase(values.begin() + static_cast<ptrdiff_t>(begin), values.begin() + static_cast<ptrdiff_t>(kept));
}

bool FieldList::fault(std::string why, Errc code) {
  fault_ = std::move(why);
  code_ = code;
  return false;
}

bool FieldList::fault_in(const Field& field) {
  path_.insert(0, '.' + field.name());
  return false;
}

bool FieldList::fault_of_size() {
  return fault(
      fmt::format("the record is too large to decode: it has more than {} fields or bytes of JSON", limit_),
      Errc::kTooLarge);
}

Error FieldList::error(const Message& type) const {
  return {code_, fmt::format("{}{}: {}", type.full_name(), path_, fault_)};
}

}  // namespace tributary::schema::protobuf
