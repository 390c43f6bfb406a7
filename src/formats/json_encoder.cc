#include "tributary/formats/json_encoder.h"

#include <cmath>

#include "avro_encoding.h"
#include "tributary/base/time_text.h"

namespace tributary::formats {
namespace {

using simdjson::dom::element;

constexpr TimestampMs kDay = 86'400'000;

// Encodes one value with all that it contains. Functions return false if something does not fit.
class JsonWalk {
 public:
  JsonWalk(const ValueSchema& schema, std::vector<uint8_t>& out) : schema_(schema), out_(out) {}

  bool put(ValueSchema::Use use, const element& json) {
    if (use.null_at >= 0) {
      put_long(out_, json.is_null() ? use.null_at : 1 - use.null_at);
      if (json.is_null()) return true;
    }
    return put(schema_.types[use.type], json);
  }

 private:
  using Kind = ValueSchema::Kind;

  bool put(const ValueSchema::Type& type, const element& json) {
    switch (type.kind) {
      case Kind::kNull:
        return json.is_null();
      case Kind::kBoolean:
        return put_boolean(json);
      case Kind::kInt:
        return put_integer(json, INT32_MIN, INT32_MAX);
      case Kind::kLong:
      case Kind::kTimestampMicros:
        return put_integer(json, INT64_MIN, INT64_MAX);
      case Kind::kFloat:
        return put_number<float>(json);
      case Kind::kDouble:
        return put_number<double>(json);
      case Kind::kBytes:
        return put_latin1(json);
      case Kind::kString:
        return put_string(json);
      case Kind::kDate:
        return put_time(json, kDay) || put_integer(json, INT32_MIN, INT32_MAX);
      case Kind::kTimestampMillis:
        return put_time(json, 1) || put_integer(json, INT64_MIN, INT64_MAX);
      case Kind::kRecord:
        return put_record(type, json);
      case Kind::kEnum:
        return put_symbol(type, json);
      case Kind::kArray:
        return put_array(type, json);
      case Kind::kMap:
        return put_map(type, json);
    }
    return false;
  }

  bool put_boolean(const element& json) {
    bool value = false;
    if (json.get(value) != simdjson::SUCCESS) return false;
    out_.push_back(value ? 1 : 0);
    return true;
  }

  bool put_integer(const element& json, int64_t least, int64_t most) {
    int64_t value = 0;
    if (json.get(value) != simdjson::SUCCESS || value < least || value > most) return false;
    put_long(out_, value);
    return true;
  }

  template <typename Number>
  bool put_number(const element& json) {
    static_assert(std::endian::native == std::endian::little,
                  "Avro has these numbers in little-endian order");
    double value = 0;
    if (json.get(value) != simdjson::SUCCESS) return false;
    const auto number = static_cast<Number>(value);
    const auto bytes = std::bit_cast<std::array<uint8_t, sizeof(Number)>>(number);
    out_.insert(out_.end(), bytes.begin(), bytes.end());
    return std::isfinite(number);
  }

  bool put_string(const element& json) {
    std::string_view text;
    if (json.get(text) != simdjson::SUCCESS) return false;
    put_bytes(out_, as_bytes(text));
    return true;
  }

  bool put_latin1(const element& json) {
    std::string_view text;
    if (json.get(text) != simdjson::SUCCESS) return false;
    const auto size = std::ranges::count_if(text, [](char c) { return (c & 0xc0) != 0x80; });
    put_long(out_, size);
    for (size_t i = 0; i < text.size(); ++i) {
      const auto lead = static_cast<uint8_t>(text[i]);
      if (lead > 0xc3) return false;
      out_.push_back(lead < 0x80 ? lead : static_cast<uint8_t>((lead << 6) | (text[++i] & 0x3f)));
    }
    return true;
  }

  bool put_time(const element& json, TimestampMs unit) {
    std::string_view text;
    // Other forms that parse_timestamp() knows are for people, not for data.
    if (json.get(text) != simdjson::SUCCESS || text.size() < 10 || text[4] != '-') return false;
    const auto time = parse_timestamp(text, 0);
    if (!time || *time % unit != 0) return false;
    put_long(out_, *time / unit);
    return true;
  }

  bool put_symbol(const ValueSchema::Type& type, const element& json) {
    std::string_view text;
    if (json.get(text) != simdjson::SUCCESS) return false;
    const auto at = std::ranges::find(type.symbols, text);
    if (at == type.symbols.end()) return false;
    put_long(out_, at - type.symbols.begin());
    return true;
  }

  bool put_record(const ValueSchema::Type& type, const element& json) {
    simdjson::dom::object object;
    if (json.get(object) != simdjson::SUCCESS) return false;
    auto member = object.begin();
    return std::ranges::all_of(type.fields, [&](const ValueSchema::Field& field) {
      if (find(object, field.name, member)) return put(field.use, (member++).value());
      if (field.missing) out_.insert(out_.end(), field.missing->begin(), field.missing->end());
      return field.missing.has_value();
    });
  }

  // The search begins at `member` and goes round, because most objects have the order of the schema.
  static bool find(const simdjson::dom::object& object, std::string_view name,
                   simdjson::dom::object::iterator& member) {
    for (const auto& [begin, end] : {std::pair(member, object.end()), std::pair(object.begin(), member)}) {
      for (member = begin; member != end; ++member) {
        if (member.key_equals(name)) return true;
      }
    }
    return false;
  }

  // Arrays and maps are written as one block, and a block without items ends them. The items are counted,
  // because size() stops at 2^24.
  bool put_array(const ValueSchema::Type& type, const element& json) {
    simdjson::dom::array array;
    if (json.get(array) != simdjson::SUCCESS) return false;
    const size_t count = std::distance(array.begin(), array.end());
    if (count > 0) put_long(out_, count);
    for (const element& item : array) {
      if (!put(type.items, item)) return false;
    }
    put_long(out_, 0);
    return true;
  }

  bool put_map(const ValueSchema::Type& type, const element& json) {
    simdjson::dom::object object;
    if (json.get(object) != simdjson::SUCCESS) return false;
    const size_t count = std::distance(object.begin(), object.end());
    if (count > 0) put_long(out_, count);
    for (const auto& [name, item] : object) {
      put_bytes(out_, as_bytes(name));
      if (!put(type.items, item)) return false;
    }
    put_long(out_, 0);
    return true;
  }

  const ValueSchema& schema_;
  std::vector<uint8_t>& out_;
};

}  // namespace

bool encode_json(const element& json, const ValueSchema& schema, ValueSchema::Use use,
                 std::vector<uint8_t>& out) {
  const size_t before = out.size();
  if (JsonWalk(schema, out).put(use, json)) return true;
  out.resize(before);
  return false;
}

bool JsonEncoder::encode(ByteView text, const ValueSchema& schema, std::vector<uint8_t>& out) {
  const size_t needed = text.size() + simdjson::SIMDJSON_PADDING;
  if (padded_.size() < needed) padded_.resize(needed);
  std::copy(text.begin(), text.end(), padded_.begin());
  element root;
  return parser_.parse(padded_.data(), text.size(), false).get(root) == simdjson::SUCCESS &&
         encode_json(root, schema, {schema.root}, out);
}

}  // namespace tributary::formats
