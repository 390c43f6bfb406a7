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

// Fields may come in any order, and more than once. So it first lists the values of a message, and then
// writes them in the order of the declarations. Functions return false after fault().
class RecordReader {
 public:
  RecordReader(const pb::DescriptorPool& pool, size_t limit, std::string& out)
      : pool_(pool), out_(out), begin_(out.size()), limit_(limit) {}

  Status read(const Message& type, ByteView bytes) {
    values_.reserve(32);
    values_.push_back({nullptr, {Wire::kBytes, 0, bytes}});
    if (put_message(type, {0, 1})) return {};
    return fail(code_, fmt::format("{}{}: {}", type.full_name(), path_, fault_));
  }

 private:
  struct Value {
    const Field* field;
    WireValue wire;
    size_t arrival = 0;
  };
  struct Run {  // in `values_`
    size_t begin, end;
    bool empty() const { return begin == end; }
  };

  bool fault(std::string why, Errc code = Errc::kCorruption) {
    fault_ = std::move(why);
    code_ = code;
    return false;
  }
  bool fault_in(const Field& field) {
    path_.insert(0, '.' + field.name());
    return false;
  }
  bool has_room() {
    return std::max(out_.size() - begin_, visits_) <= limit_ ||
           fault(fmt::format("the record is too large to decode: it has more than {} fields or bytes of JSON",
                             limit_),
                 Errc::kTooLarge);
  }

  static std::pair<int, size_t> place_of(const Value& value) {
    const Field& field = *value.field;
    return {field.is_extension() ? field.containing_type()->field_count() + field.number() : field.index(),
            value.arrival};
  }

  // Lists the values in the pieces of a message, which count as one.
  bool list(const Message& type, Run pieces, Run& listed) {
    listed.begin = values_.size();
    for (size_t piece = pieces.begin; piece < pieces.end; ++piece) {
      WireField found;
      for (ByteView in = values_[piece].wire.bytes; !in.empty();) {
        if (!take_field(in, found)) return fault("a field is malformed or cut short");
        const Field* field = type.FindFieldByNumber(found.number);
        if (field == nullptr) field = pool_.FindExtensionByNumber(&type, found.number);
        if (field == nullptr) continue;
        if (found.value.wire != wire_of(*field) &&
            !(field->is_packable() && found.value.wire == Wire::kBytes)) {
          fault(fmt::format("field {} is not encoded as {}", found.number, field->type_name()));
          return fault_in(*field);
        }
        values_.push_back({field, found.value, values_.size()});
      }
    }
    visits_ += type.field_count();
    if (type.real_oneof_decl_count() > 0) drop_replaced(type, listed.begin);
    listed.end = values_.size();
    const auto is_before = [](const Value& a, const Value& b) { return place_of(a) < place_of(b); };
    const auto first = values_.begin() + static_cast<ptrdiff_t>(listed.begin);
    if (!std::is_sorted(first, values_.end(), is_before)) std::sort(first, values_.end(), is_before);
    return has_room();
  }

  // A member of a oneof replaces all that came before it from other members.
  void drop_replaced(const Message& type, size_t begin) {
    std::vector<std::pair<const Field*, bool>> last(static_cast<size_t>(type.real_oneof_decl_count()));
    size_t kept = values_.size();
    for (size_t i = values_.size(); i-- > begin;) {
      if (const pb::OneofDescriptor* oneof = values_[i].field->real_containing_oneof()) {
        auto& [member, is_replaced] = last[oneof->index()];
        if (member == nullptr) member = values_[i].field;
        is_replaced = is_replaced || member != values_[i].field;
        if (is_replaced) continue;
      }
      values_[--kept] = values_[i];
    }
    values_.erase(values_.begin() + static_cast<ptrdiff_t>(begin),
                  values_.begin() + static_cast<ptrdiff_t>(kept));
  }

  Run take_run(Run& listed, const Field* field) const {
    const size_t begin = listed.begin;
    while (!listed.empty() && values_[listed.begin].field == field) ++listed.begin;
    return {begin, listed.begin};
  }
  WireValue last_of(Run run) const { return run.empty() ? WireValue{} : values_[run.end - 1].wire; }

  // With `members_only`, the caller has opened the object.
  bool put_message(const Message& type, Run pieces, bool members_only = false) {
    if (++depth_ > kDeepestValue / 2)  // each may add a list and an object
      return fault(fmt::format("the record has more than {} levels of messages", kDeepestValue / 2),
                   Errc::kTooLarge);
    const size_t before = values_.size();
    Run listed{};
    if (!list(type, pieces, listed)) return false;
    if (well_known(type) != Message::WELLKNOWNTYPE_UNSPECIFIED) {
      if (!put_special(type, pieces, listed)) return false;
    } else {
      if (!members_only) out_ += '{';
      if (!put_members(type, listed)) return false;
      out_ += '}';
    }
    values_.resize(before);
    --depth_;
    return true;
  }

  void put_comma() {
    if (out_.back() != '{' && out_.back() != '[') out_ += ',';
  }

  bool put_members(const Message& type, Run listed) {
    for (int i = 0; i < type.field_count() || !listed.empty(); ++i) {
      const Field& field = i < type.field_count() ? *type.field(i) : *values_[listed.begin].field;
      const Run run = take_run(listed, &field);
      if (run.empty() && field.is_required())
        return fault("this required field is missing") || fault_in(field);
      if (run.empty() && field.has_presence()) continue;
      put_comma();
      out_ += '"';
      out_ += field.is_extension() ? '[' + field.full_name() + ']' : field.name();
      out_ += "\":";
      if (!put_field(field, run)) return fault_in(field);
    }
    return true;
  }

  bool put_field(const Field& field, Run run) {
    if (field.is_map()) return put_map(*field.message_type(), run);
    if (!field.is_repeated()) return put_single(field, run);
    out_ += '[';
    for (size_t i = run.begin; i < run.end; ++i) {
      if (values_[i].wire.wire == wire_of(field)) {
        put_comma();
        if (!put_single(field, {i, i + 1})) return false;
        continue;
      }
      WireValue packed;
      for (ByteView in = values_[i].wire.bytes; !in.empty();) {
        if (!take_value(in, wire_of(field), packed)) return fault("a packed value is malformed or cut short");
        put_comma();
        if (!put_scalar(field, packed)) return false;
      }
    }
    out_ += ']';
    return true;
  }

  bool put_single(const Field& field, Run run) {
    return field.message_type() != nullptr ? put_message(*field.message_type(), run)
                                           : put_scalar(field, last_of(run));
  }

  // Of entries with the same key, the last one counts.
  bool put_map(const Message& entry, Run run) {
    std::map<std::string, Run> entries;
    for (size_t i = run.begin; i < run.end; ++i) {
      Run listed{};
      const size_t start = out_.size();
      if (!list(entry, {i, i + 1}, listed) || !put_single(*entry.field(0), take_run(listed, entry.field(0))))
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
          return fault("the string is not UTF-8");
        }
    }
    return has_room();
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
        return put_field(listed.empty() ? *type.field(0) : *values_[listed.begin].field, listed);
    }
  }

  template <typename Special>
  bool put_as_text(const Message& type, Run pieces) {
    std::string bytes;
    for (size_t i = pieces.begin; i < pieces.end; ++i) bytes += as_text(values_[i].wire.bytes);
    Special special;
    const auto text = special.ParseFromString(bytes) ? special_text(special) : std::nullopt;
    if (!text) return fault(fmt::format("this is no valid {}", type.name()));
    put_json_string(*text, out_);
    return true;
  }

  bool put_any(const Message& any, Run listed) {
    const std::string_view url = as_text(last_of(take_run(listed, any.field(0))).bytes);
    const Run content = {listed.empty() ? listed.end : listed.end - 1, listed.end};
    out_ += "{\"@type\":";
    put_json_string(url, out_);
    const Message* type = message_of_url(pool_, url);
    if (type != nullptr && well_known(*type) == Message::WELLKNOWNTYPE_UNSPECIFIED)
      return put_message(*type, content, true);
    out_ += ",\"value\":";
    if (!(type != nullptr ? put_message(*type, content) : put_single(*any.field(1), content))) return false;
    out_ += '}';
    return true;
  }

  const pb::DescriptorPool& pool_;
  std::string& out_;
  const size_t begin_, limit_;
  std::vector<Value> values_;  // of all open messages
  size_t depth_ = 0;
  size_t visits_ = 0;  // of declared fields: those that are absent cost time, too
  Errc code_ = Errc::kCorruption;
  std::string fault_, path_;
};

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

Status message_to_json(const pb::DescriptorPool& pool, const Message& type, ByteView bytes,
                       std::string& out) {
  return RecordReader(pool, longest_json(bytes.size()), out).read(type, bytes);
}

}  // namespace tributary::schema::protobuf
