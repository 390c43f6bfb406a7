#include <google/protobuf/util/field_mask_util.h>
#include <google/protobuf/util/time_util.h>

#include <cmath>

#include "protobuf/built_in.h"
#include "protobuf/records.h"
#include "tributary/base/json.h"
#include "tributary/base/parse_number.h"
#include "tributary/base/text.h"
#include "tributary/base/varint.h"

namespace tributary::schema::protobuf {
namespace {

using Json = nlohmann::json;

constexpr size_t kShownText = 60;
constexpr double kExactInteger = 1ULL << 53;

std::string shown(const Json& json) {
  if (json.is_structured()) return json.is_object() ? "an object" : "a list";
  return json_text(json.is_string() ? Json(json.get_ref<const std::string&>().substr(0, kShownText)) : json);
}

template <typename Integer>
std::optional<uint64_t> integer_in(const Json& json) {
  std::string digits;
  if (json.is_string()) digits = json.get<std::string>();
  if (json.is_number_integer()) digits = json_text(json);
  if (json.is_number_float() && std::abs(json.get<double>()) <= kExactInteger)
    digits = fmt::format("{}", json.get<double>());
  const auto number = parse_number<Integer>(digits);
  return number ? std::optional(static_cast<uint64_t>(*number)) : std::nullopt;
}

template <typename Fraction, typename Bits>
std::optional<uint64_t> fraction_in(const Json& json) {
  std::optional<double> number;
  if (json.is_number()) number = json.get<double>();
  if (json.is_string())
    number = parse_number<double>(json.get_ref<const std::string&>());  // also NaN, Infinity
  if (!number || std::isfinite(*number) != std::isfinite(static_cast<Fraction>(*number))) return std::nullopt;
  return std::bit_cast<Bits>(static_cast<Fraction>(*number));
}

std::optional<uint64_t> enum_in(const pb::EnumDescriptor& type, const Json& json) {
  if (json.is_null() && is_null_value(type)) return 0;
  const auto* value = json.is_string() ? type.FindValueByName(json.get<std::string>()) : nullptr;
  return value != nullptr ? static_cast<uint64_t>(value->number()) : integer_in<int32_t>(json);
}

// Returns the bits that stand for a number, a bool or an enum.
std::optional<uint64_t> bits_in(const Field& field, const Json& json) {
  switch (field.cpp_type()) {
    case Field::CPPTYPE_INT32:
    case Field::CPPTYPE_INT64: {
      const auto bits =
          field.cpp_type() == Field::CPPTYPE_INT32 ? integer_in<int32_t>(json) : integer_in<int64_t>(json);
      const bool is_zigzag = field.type() == Field::TYPE_SINT32 || field.type() == Field::TYPE_SINT64;
      return bits && is_zigzag ? zigzag64(static_cast<int64_t>(*bits)) : bits;
    }
    case Field::CPPTYPE_UINT32:
      return integer_in<uint32_t>(json);
    case Field::CPPTYPE_UINT64:
      return integer_in<uint64_t>(json);
    case Field::CPPTYPE_FLOAT:
      return fraction_in<float, uint32_t>(json);
    case Field::CPPTYPE_DOUBLE:
      return fraction_in<double, uint64_t>(json);
    case Field::CPPTYPE_ENUM:
      return enum_in(*field.enum_type(), json);
    default:
      return json.is_boolean() ? std::optional<uint64_t>(json.get<bool>()) : std::nullopt;
  }
}

std::optional<std::string> bytes_in(const Field& field, const Json& json) {
  if (!json.is_string()) return std::nullopt;
  const auto& text = json.get_ref<const std::string&>();
  if (field.type() == Field::TYPE_STRING) return text;
  std::string digits(trim(text, "="));
  std::ranges::replace(digits, '+', '-');
  std::ranges::replace(digits, '/', '_');
  return from_base64url(digits);
}

bool takes_null(const Field& field) {
  if (field.is_repeated()) return false;
  if (field.enum_type() != nullptr) return is_null_value(*field.enum_type());
  return field.message_type() != nullptr && well_known(*field.message_type()) == Message::WELLKNOWNTYPE_VALUE;
}

// The fields of a Value are null, number, string, bool, object and list.
int field_of_value(const Json& json) {
  if (json.is_structured()) return json.is_object() ? 4 : 5;
  if (json.is_boolean()) return 3;
  if (json.is_string()) return 2;
  return json.is_number() ? 1 : 0;
}

// The library checks neither the range nor the number of digits.
bool read_duration(const std::string& text, pb::Duration* span) {
  using pb::util::TimeUtil;
  constexpr size_t kLongestFraction = std::string_view(".123456789s").size();
  const size_t point = text.find('.');
  return (point == std::string::npos || text.size() - point <= kLongestFraction) &&
         TimeUtil::FromString(text, span) && span->seconds() >= TimeUtil::kDurationMinSeconds &&
         span->seconds() <= TimeUtil::kDurationMaxSeconds;
}

void put_bytes_field(int32_t number, std::string_view bytes, std::string& out) {
  put_tag(number, Wire::kBytes, out);
  put_varint(bytes.size(), out);
  out += bytes;
}

// Functions return false after fault().
class RecordWriter {
 public:
  explicit RecordWriter(const pb::DescriptorPool& pool) : pool_(pool) {}

  Status write(const Message& type, const Json& json, std::string& out) {
    if (put_message(type, json, out)) return {};
    return invalid(printable(fmt::format("{}{}: {}", type.full_name(), path_, fault_)));
  }

 private:
  bool fault(std::string why) {
    fault_ = std::move(why);
    return false;
  }
  bool misfit(const Json& json, std::string_view wanted) {
    return fault(fmt::format("{} is not a valid {}", shown(json), wanted));
  }
  bool fault_in(std::string_view step) {
    path_.insert(0, fmt::format(".{}", step.substr(0, kShownText)));
    return false;
  }

  // `skipped` names a member that is no field.
  bool put_message(const Message& type, const Json& json, std::string& out, const char* skipped = nullptr) {
    if (++depth_ > kDeepestValue / 2)
      return fault(fmt::format("the record has more than {} levels of messages", kDeepestValue / 2));
    const bool is_put = well_known(type) == Message::WELLKNOWNTYPE_UNSPECIFIED
                            ? put_members(type, json, skipped, out)
                            : put_special(type, json, out);
    --depth_;
    return is_put;
  }

  // What is looked up for each object of a type.
  struct Index {
    std::map<std::string_view, const Field*> by_json_name;
    std::vector<const Field*> required;
  };
  const Index& index_of(const Message& type) {
    const auto [found, is_new] = indexes_.try_emplace(&type);
    for (int i = 0; is_new && i < type.field_count(); ++i) {
      found->second.by_json_name.emplace(type.field(i)->json_name(), type.field(i));
      if (type.field(i)->is_required()) found->second.required.push_back(type.field(i));
    }
    return found->second;
  }

  const Field* find_field(const Message& type, const std::string& name) {
    if (const Field* field = type.FindFieldByName(name)) return field;
    const auto& others = index_of(type).by_json_name;
    if (const auto found = others.find(name); found != others.end()) return found->second;
    const Field* extension =
        name.starts_with('[') ? pool_.FindExtensionByName(std::string(trim(name, "[]"))) : nullptr;
    return extension != nullptr && extension->containing_type() == &type ? extension : nullptr;
  }

  bool put_members(const Message& type, const Json& json, const char* skipped, std::string& out) {
    if (!json.is_object()) return misfit(json, type.name());
    std::map<int32_t, std::pair<const Field*, const Json*>> members;
    std::set<const pb::OneofDescriptor*> oneofs;
    for (const auto& [name, value] : json.get_ref<const Json::object_t&>()) {
      if (skipped != nullptr && name == skipped) continue;
      const Field* field = find_field(type, name);
      if (field == nullptr) return fault(type.name() + " has no such field") || fault_in(name);
      if (value.is_null() && !takes_null(*field)) continue;
      if (!members.try_emplace(field->number(), field, &value).second)
        return fault("the field is given under two names") || fault_in(name);
      if (const auto* oneof = field->real_containing_oneof();
          oneof != nullptr && !oneofs.insert(oneof).second)
        return fault(fmt::format("another field of the oneof '{}' is set, too", oneof->name())) ||
               fault_in(name);
    }
    for (const Field* field : index_of(type).required)
      if (!members.contains(field->number()))
        return fault("this required field is missing") || fault_in(field->name());
    for (const auto& [number, member] : members)
      if (!put_field(*member.first, *member.second, out)) return fault_in(member.first->name());
    return true;
  }

  bool put_field(const Field& field, const Json& json, std::string& out) {
    if (field.is_map()) return put_map(field, json, out);
    if (!field.is_repeated()) return put_tagged(field, json, field.has_presence(), out);
    if (!json.is_array()) return misfit(json, "list");
    std::string packed;
    for (size_t i = 0; i < json.size(); ++i) {
      if (!(field.is_packed() ? put_bits(field, json[i], packed) : put_tagged(field, json[i], true, out)))
        return fault_in(std::to_string(i));
    }
    if (!packed.empty()) put_bytes_field(field.number(), packed, out);
    return true;
  }

  bool put_map(const Field& field, const Json& json, std::string& out) {
    if (!json.is_object()) return misfit(json, "map");
    const Field &key = *field.message_type()->field(0), &value = *field.message_type()->field(1);
    for (const auto& [name, member] : json.get_ref<const Json::object_t&>()) {
      const bool is_bool = key.type() == Field::TYPE_BOOL && (name == "true" || name == "false");
      std::string entry;
      if (!put_tagged(key, is_bool ? Json(name == "true") : Json(name), true, entry) ||
          !put_tagged(value, member, true, entry))
        return fault_in(name);
      put_bytes_field(field.number(), entry, out);
    }
    return true;
  }

  bool put_bits(const Field& field, const Json& json, std::string& out) {
    const std::optional<uint64_t> bits = bits_in(field, json);
    if (!bits)
      return misfit(json, field.enum_type() != nullptr ? field.enum_type()->name() : field.type_name());
    const Wire wire = wire_of(field);
    if (wire == Wire::kVarint) put_varint(*bits, out);
    for (int i = 0; wire != Wire::kVarint && i < (wire == Wire::kFixed32 ? 4 : 8); ++i)
      out += static_cast<char>(*bits >> (8 * i));
    return true;
  }

  bool put_tagged(const Field& field, const Json& json, bool also_default, std::string& out) {
    const Wire wire = wire_of(field);
    std::string value;
    if (field.message_type() != nullptr) {
      if (!put_message(*field.message_type(), json, value)) return false;
    } else if (wire == Wire::kBytes) {
      auto bytes = bytes_in(field, json);
      if (!bytes) return misfit(json, field.type() == Field::TYPE_BYTES ? "base64" : "string");
      value = std::move(*bytes);
    } else if (!put_bits(field, json, value)) {
      return false;
    }
    const bool is_default =
        wire == Wire::kBytes ? value.empty() : value.find_first_not_of('\0') == std::string::npos;
    if (is_default && !also_default) return true;
    put_tag(field.number(), wire, out);
    if (wire == Wire::kBytes) put_varint(value.size(), out);
    out += value;
    if (wire == Wire::kGroup) put_tag(field.number(), Wire::kGroupEnd, out);
    return true;
  }

  bool put_special(const Message& type, const Json& json, std::string& out) {
    const std::string text = json.is_string() ? json.get<std::string>() : "";
    const auto put_parsed = [&](auto special, bool (*parse)(const std::string&, decltype(special)*)) {
      return (json.is_string() && parse(text, &special) && special.AppendToString(&out)) ||
             misfit(json, type.name());
    };
    switch (type.well_known_type()) {
      case Message::WELLKNOWNTYPE_TIMESTAMP:
        return put_parsed(pb::Timestamp(), &pb::util::TimeUtil::FromString);
      case Message::WELLKNOWNTYPE_DURATION:
        return put_parsed(pb::Duration(), &read_duration);
      case Message::WELLKNOWNTYPE_FIELDMASK:
        return put_parsed(pb::FieldMask(), [](const std::string& paths, pb::FieldMask* mask) {
          return pb::util::FieldMaskUtil::FromJsonString(paths, mask);
        });
      case Message::WELLKNOWNTYPE_ANY:
        return put_any(type, json, out);
      case Message::WELLKNOWNTYPE_VALUE:
        return put_field(*type.field(field_of_value(json)), json, out);
      default:
        return put_field(*type.field(0), json, out);
    }
  }

  bool put_any(const Message& any, const Json& json, std::string& out) {
    if (json.is_object() && json.empty()) return true;
    if (!json.contains("@type")) return fault("an Any needs the member '@type'");
    if (!put_field(*any.field(0), json["@type"], out)) return fault_in("@type");
    const Message* type = message_of_url(pool_, text_member(json, "@type"));
    const bool is_inline = type != nullptr && well_known(*type) == Message::WELLKNOWNTYPE_UNSPECIFIED;
    if (!is_inline && (json.size() != 2 || !json.contains("value")))
      return fault(
          "an Any of this type has only '@type' and 'value'; for a type that the schema lacks, that is "
          "base64");
    if (type == nullptr) return put_field(*any.field(1), json["value"], out);
    std::string content;
    if (!(is_inline ? put_message(*type, json, content, "@type")
                    : put_message(*type, json["value"], content)))
      return false;
    if (!content.empty()) put_bytes_field(any.field(1)->number(), content, out);
    return true;
  }

  const pb::DescriptorPool& pool_;
  std::map<const Message*, Index> indexes_;
  size_t depth_ = 0;
  std::string fault_, path_;
};

}  // namespace

Status message_from_json(const pb::DescriptorPool& pool, const Message& type, std::string_view json,
                         std::string& out) {
  TRIBUTARY_ASSIGN(const Json parsed, parse_json(json));
  return RecordWriter(pool).write(type, parsed, out);
}

}  // namespace tributary::schema::protobuf
