#include <google/protobuf/util/field_mask_util.h>
#include <google/protobuf/util/time_util.h>

#include <cmath>

#include "protobuf/built_in.h"
#include "protobuf/records.h"
#include "tributary/base/text.h"
#include "tributary/base/varint.h"

namespace tributary::schema::protobuf {
namespace {

using pb::util::TimeUtil;

std::optional<std::string> special_text(const pb::Timestamp& time) {
  const bool is_valid = time.seconds() >= TimeUtil::kTimestampMinSeconds &&
                        time.seconds() <= TimeUtil::kTimestampMaxSeconds && time.nanos() >= 0 &&
                        time.nanos() < std::nano::den;
  return is_valid ? std::optional(TimeUtil::ToString(time)) : std::nullopt;
}

std::optional<std::string> special_text(const pb::Duration& span) {
  const bool is_valid = span.seconds() >= TimeUtil::kDurationMinSeconds &&
                        span.seconds() <= TimeUtil::kDurationMaxSeconds &&
                        span.nanos() > (span.seconds() > 0 ? -1 : -std::nano::den) &&
                        span.nanos() < (span.seconds() < 0 ? 1 : std::nano::den);
  return is_valid ? std::optional(TimeUtil::ToString(span)) : std::nullopt;
}

std::optional<std::string> special_text(const pb::FieldMask& mask) {
  std::string text;
  return pb::util::FieldMaskUtil::ToJsonString(mask, &text) ? std::optional(text) : std::nullopt;
}

// Functions return false after a fault.
class JsonPrinter {
  using Run = FieldList::Run;

 public:
  JsonPrinter(FieldList& fields, std::string& out) : fields_(fields), out_(out), begin_(out.size()) {}

  // With `members_only`, the caller has opened the object.
  bool put_message(const Message& type, Run pieces, bool members_only = false) {
    if (++depth_ > kDeepestValue / 2)  // each may add a list and an object
      return fields_.fault(fmt::format("the record has more than {} levels of messages", kDeepestValue / 2),
                           Errc::kTooLarge);
    const size_t before = fields_.values.size();
    Run listed{};
    if (!fields_.list(type, pieces, listed)) return false;
    if (well_known(type) != Message::WELLKNOWNTYPE_UNSPECIFIED) {
      if (!put_special(type, pieces, listed)) return false;
    } else {
      if (!members_only) out_ += '{';
      if (!put_members(type, listed)) return false;
      out_ += '}';
    }
    fields_.values.resize(before);
    --depth_;
    return fields_.has_room(out_.size() - begin_);
  }

 private:
  void put_comma() {
    if (out_.back() != '{' && out_.back() != '[') out_ += ',';
  }

  bool put_members(const Message& type, Run listed) {
    for (int i = 0; i < type.field_count() || !listed.empty(); ++i) {
      const Field& field = i < type.field_count() ? *type.field(i) : *fields_.values[listed.begin].field;
      const Run run = fields_.take_run(listed, &field);
      if (run.empty() && field.is_required())
        return fields_.fault("this required field is missing") || fields_.fault_in(field);
      if (run.empty() && field.has_presence() && !reads_as_default(field)) continue;
      put_comma();
      out_ += '"';
      out_ += field.is_extension() ? '[' + field.full_name() + ']' : field.name();
      out_ += "\":";
      if (!put_field(field, run)) return fields_.fault_in(field);
    }
    return true;
  }

  bool put_field(const Field& field, Run run) {
    if (field.is_map()) return put_map(*field.message_type(), run);
    if (!field.is_repeated()) return put_single(field, run);
    out_ += '[';
    const auto put_item = [&](const WireValue& value) {
      put_comma();
      return put_scalar(field, value);
    };
    if (field.message_type() == nullptr && !fields_.take_scalars(field, run, put_item)) return false;
    for (size_t i = run.begin; field.message_type() != nullptr && i < run.end; ++i) {
      put_comma();
      if (!put_single(field, {i, i + 1})) return false;
    }
    out_ += ']';
    return true;
  }

  bool put_single(const Field& field, Run run) {
    return field.message_type() != nullptr
               ? put_message(*field.message_type(), run)
               : put_scalar(field, run.empty() && field.has_default_value() ? default_of(field)
                                                                            : fields_.last_of(run));
  }

  // Of entries with the same key, the last one counts.
  bool put_map(const Message& entry, Run run) {
    std::map<std::string, Run> entries;
    for (size_t i = run.begin; i < run.end; ++i) {
      Run listed{};
      const size_t start = out_.size();
      if (!fields_.list(entry, {i, i + 1}, listed) ||
          !put_single(*entry.field(0), fields_.take_run(listed, entry.field(0))))
        return false;
      entries[out_[start] == '"' ? out_.substr(start) : '"' + out_.substr(start) + '"'] = listed;
      out_.resize(start);
    }
    out_ += '{';
    for (const auto& [key, value] : entries) {
      put_comma();
      (out_ += key) += ':';
      if (!put_single(*entry.field(1), value)) return false;
    }
    out_ += '}';
    return true;
  }

  template <typename Number>
  void put_number(Number number) {
    if constexpr (std::is_floating_point_v<Number>) {
      if (std::isnan(number)) return put_json_string("NaN", out_);
      if (std::isinf(number)) return put_json_string(number > 0 ? "Infinity" : "-Infinity", out_);
      fmt::format_to(std::back_inserter(out_), "{}", number);
    } else {
      const fmt::format_int digits(number);
      out_.append(digits.data(), digits.size());
    }
  }

  void put_enum(const pb::EnumDescriptor& type, int32_t number) {
    const pb::EnumValueDescriptor* value = type.FindValueByNumber(number);
    if (value == nullptr) return put_number(number);
    if (!is_null_value(type)) return put_json_string(value->name(), out_);
    out_ += "null";
  }

  bool put_scalar(const Field& field, const WireValue& value) {
    const auto low = static_cast<uint32_t>(value.number);
    const std::string_view text = as_text(value.bytes);
    switch (field.cpp_type()) {
      case Field::CPPTYPE_INT32:
        put_number(field.type() == Field::TYPE_SINT32 ? unzigzag32(low) : static_cast<int32_t>(low));
        break;
      case Field::CPPTYPE_INT64:
        put_number(field.type() == Field::TYPE_SINT64 ? unzigzag64(value.number)
                                                      : static_cast<int64_t>(value.number));
        break;
      case Field::CPPTYPE_UINT32:
        put_number(low);
        break;
      case Field::CPPTYPE_UINT64:
        put_number(value.number);
        break;
      case Field::CPPTYPE_FLOAT:
        put_number(std::bit_cast<float>(low));
        break;
      case Field::CPPTYPE_DOUBLE:
        put_number(std::bit_cast<double>(value.number));
        break;
      case Field::CPPTYPE_BOOL:
        out_ += value.number != 0 ? "true" : "false";
        break;
      case Field::CPPTYPE_ENUM:
        put_enum(*field.enum_type(), static_cast<int32_t>(low));
        break;
      default:
        if (field.type() == Field::TYPE_BYTES) {
          put_json_string(to_base64(text), out_);
        } else if (field.file()->syntax() == File::SYNTAX_PROTO2 || is_utf8(text)) {
          put_json_string(text, out_);
        } else {
          return fields_.fault("the string is not UTF-8");
        }
    }
    return fields_.has_room(out_.size() - begin_);
  }

  bool put_special(const Message& type, Run pieces, Run listed) {
    switch (type.well_known_type()) {
      case Message::WELLKNOWNTYPE_TIMESTAMP:
        return put_as_text<pb::Timestamp>(type, pieces);
      case Message::WELLKNOWNTYPE_DURATION:
        return put_as_text<pb::Duration>(type, pieces);
      case Message::WELLKNOWNTYPE_FIELDMASK:
        return put_as_text<pb::FieldMask>(type, pieces);
      case Message::WELLKNOWNTYPE_ANY:
        return put_any(type, listed);
      default:  // a Value, Struct, ListValue or wrapper stands for its one field
        return put_field(listed.empty() ? *type.field(0) : *fields_.values[listed.begin].field, listed);
    }
  }

  template <typename Special>
  bool put_as_text(const Message& type, Run pieces) {
    std::string bytes;
    for (size_t i = pieces.begin; i < pieces.end; ++i) bytes += as_text(fields_.values[i].wire.bytes);
    Special special;
    const auto text = special.ParseFromString(bytes) ? special_text(special) : std::nullopt;
    if (!text) return fields_.fault(fmt::format("this is not a valid {}", type.name()));
    put_json_string(*text, out_);
    return true;
  }

  bool put_any(const Message& any, Run listed) {
    const std::string_view url = as_text(fields_.last_of(fields_.take_run(listed, any.field(0))).bytes);
    const Run content = {listed.empty() ? listed.end : listed.end - 1, listed.end};
    out_ += "{\"@type\":";
    put_json_string(url, out_);
    const Message* type = message_of_url(fields_.pool, url);
    if (type != nullptr && well_known(*type) == Message::WELLKNOWNTYPE_UNSPECIFIED)
      return put_message(*type, content, true);
    out_ += ",\"value\":";
    if (!(type != nullptr ? put_message(*type, content) : put_single(*any.field(1), content))) return false;
    out_ += '}';
    return true;
  }

  FieldList& fields_;
  std::string& out_;
  const size_t begin_;
  size_t depth_ = 0;
};

}  // namespace

bool put_json(FieldList& fields, const Message& type, FieldList::Run pieces, std::string& out) {
  return JsonPrinter(fields, out).put_message(type, pieces);
}

Status message_to_json(const pb::DescriptorPool& pool, const Message& type, ByteView bytes,
                       std::string& out) {
  FieldList fields(pool, bytes);
  if (put_json(fields, type, FieldList::kRecord, out)) return {};
  return tl::unexpected(fields.error(type));
}

}  // namespace tributary::schema::protobuf
