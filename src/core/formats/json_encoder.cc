#include "tributary/formats/json_encoder.h"

#include <fmt/format.h>

#include <cmath>

#include "tributary/formats/avro_encoding.h"
#include "tributary/formats/logical_values.h"

namespace tributary::formats {
namespace {

using simdjson::dom::element;

constexpr int kExactDigits = 15;          // that a double always keeps
constexpr size_t kMostGrowth = 64 << 20;  // by what stands for missing fields

// Encodes one value with all that it contains. Functions return false if something does not fit.
class JsonWalk {
 public:
  // Unions within unions could try a number of ways that is exponential in the size of the text.
  JsonWalk(const ValueSchema& schema, JsonRules rules, size_t text_size, std::vector<uint8_t>& out)
      : schema_(schema),
        rules_(rules),
        tries_left_(1000 + 10 * text_size),
        longest_(out.size() + sizeof(double) * text_size + kMostGrowth),
        out_(out) {}

  bool put(ValueSchema::Use use, const element& json) {
    if (use.null_at >= 0) {
      const int branch = json.is_null() ? use.null_at : 1 - use.null_at;
      if (branch > 0 && rules_ == JsonRules::kDefault) return false;
      put_long(out_, branch);
      if (json.is_null()) return true;
    }
    const ValueSchema::Type& type = schema_.types[use.type];
    return type.logical == Logical::kNone ? put_plain(type, json) : put_logical(type, json);
  }

 private:
  using Kind = ValueSchema::Kind;
  using Logical = ValueSchema::Logical;
  using JsonForm = ValueSchema::JsonForm;

  bool put_plain(const ValueSchema::Type& type, const element& json) {
    switch (type.kind) {
      case Kind::kNull:
        return json.is_null();
      case Kind::kBoolean:
        return put_boolean(json);
      case Kind::kInt:
        return put_integer(json, INT32_MIN, INT32_MAX);
      case Kind::kLong:
        return put_integer(json, INT64_MIN, INT64_MAX);
      case Kind::kFloat:
        return put_number<float>(json, type.json_form);
      case Kind::kDouble:
        return put_number<double>(json, type.json_form);
      case Kind::kBytes:
      case Kind::kFixed:
        return put_latin1(type, json);
      case Kind::kString:
        return put_text(json, type.json_form);
      case Kind::kRecord:
        return put_record(type, json);
      case Kind::kEnum:
        return put_symbol(type, json);
      case Kind::kArray:
        return put_array(type, json);
      case Kind::kMap:
        return put_map(type, json);
      case Kind::kUnion:
        return put_union(type, json);
    }
    return false;
  }

  // Readers give up a file at a value that its logical type does not allow.
  bool put_logical(const ValueSchema::Type& type, const element& json) {
    std::string_view text;
    const bool is_text = json.get(text) == simdjson::SUCCESS;
    if (type.logical == Logical::kUuid && type.kind == Kind::kString)
      return read_uuid(text) && put_string(json);
    if (type.logical == Logical::kTimeOfDay && !is_text)
      return put_integer(json, 0, units_per_day(type.scale) - 1);
    if (rules_ == JsonRules::kDefault) return put_plain(type, json);
    if (type.logical == Logical::kDecimal)
      return put_decimal(type, is_text ? std::string(text) : digits_of(json));
    if (!is_text) return put_plain(type, json);
    if (type.logical != Logical::kUuid) return put_time(type, text);
    const auto bytes = read_uuid(text);
    if (bytes) out_.insert(out_.end(), bytes->begin(), bytes->end());
    return bytes.has_value();
  }

  bool put_time(const ValueSchema::Type& type, std::string_view text) {
    const std::optional<int64_t> time = read_time(text, type.logical, type.scale);
    if (time) put_long(out_, *time);
    return time.has_value();
  }

  // The parser has turned a fraction into a double. Returns an empty text if that may have changed a digit.
  static std::string digits_of(const element& json) {
    if (json.is_int64()) return std::to_string(json.get_int64().value_unsafe());
    if (json.is_uint64()) return std::to_string(json.get_uint64().value_unsafe());
    double value = 0;
    if (json.get(value) != simdjson::SUCCESS) return {};
    std::string text = fmt::format("{:.{}e}", value, kExactDigits - 1);
    return std::strtod(text.c_str(), nullptr) == value ? text : "";
  }

  bool put_decimal(const ValueSchema::Type& type, std::string_view text) {
    const auto bytes = read_decimal(text, type.precision, type.scale);
    if (!bytes) return false;
    if (type.kind == Kind::kBytes) {
      put_bytes(out_, *bytes);
    } else {  // the precision makes sure that they fit
      out_.insert(out_.end(), static_cast<size_t>(type.size) - bytes->size(),
                  bytes->front() < 0x80 ? 0 : 0xff);
      out_.insert(out_.end(), bytes->begin(), bytes->end());
    }
    return true;
  }

  bool put_union(const ValueSchema::Type& type, const element& json) {
    const size_t before = out_.size(), branches = rules_ == JsonRules::kDefault ? 1 : type.fields.size();
    for (size_t branch = 0; branch < branches && tries_left_ > 0; ++branch) {
      --tries_left_;
      put_long(out_, static_cast<int64_t>(branch));
      if (put(type.fields[branch].use, json)) return true;
      out_.resize(before);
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

  static std::optional<double> number_named(const element& json) {
    std::string_view name;
    if (json.get(name) != simdjson::SUCCESS) return std::nullopt;
    if (name == "NaN") return std::numeric_limits<double>::quiet_NaN();
    if (name == "Infinity") return std::numeric_limits<double>::infinity();
    if (name == "-Infinity") return -std::numeric_limits<double>::infinity();
    return std::nullopt;
  }

  template <typename Number>
  bool put_number(const element& json, JsonForm form) {
    static_assert(std::endian::native == std::endian::little,
                  "Avro has these numbers in little-endian order");
    const std::optional<double> named = form == JsonForm::kIeee ? number_named(json) : std::nullopt;
    double value = named.value_or(0);
    if (!named && json.get(value) != simdjson::SUCCESS) return false;
    const auto number = static_cast<Number>(value);
    const auto bytes = std::bit_cast<std::array<uint8_t, sizeof(Number)>>(number);
    out_.insert(out_.end(), bytes.begin(), bytes.end());
    return named.has_value() || std::isfinite(number);
  }

  bool put_text(const element& json, JsonForm form) {
    if (form == JsonForm::kUsual || (form == JsonForm::kSymbol && json.is_string())) return put_string(json);
    const std::string text = simdjson::minify(json);
    put_bytes(out_, as_bytes(text));
    return true;
  }

  bool put_string(const element& json) {
    std::string_view text;
    if (json.get(text) != simdjson::SUCCESS) return false;
    put_bytes(out_, as_bytes(text));
    return true;
  }

  bool put_latin1(const ValueSchema::Type& type, const element& json) {
    std::string_view text;
    if (json.get(text) != simdjson::SUCCESS) return false;
    const auto bytes = utf8_to_latin1(text);
    if (!bytes || (type.kind == Kind::kFixed && std::ssize(*bytes) != type.size)) return false;
    if (type.kind == Kind::kBytes) put_long(out_, std::ssize(*bytes));
    out_.insert(out_.end(), bytes->begin(), bytes->end());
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
      return field.missing && out_.size() <= longest_;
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
  const JsonRules rules_;
  size_t tries_left_;  // of branches of unions
  const size_t longest_;
  std::vector<uint8_t>& out_;
};

}  // namespace

bool JsonEncoder::encode(ByteView text, const ValueSchema& schema, ValueSchema::Use use, JsonRules rules,
                         std::vector<uint8_t>& out) {
  const size_t needed = text.size() + simdjson::SIMDJSON_PADDING;
  if (padded_.size() < needed) padded_.resize(needed);
  std::copy(text.begin(), text.end(), padded_.begin());
  element root;
  if (parser_.parse(padded_.data(), text.size(), false).get(root) != simdjson::SUCCESS) return false;
  const size_t before = out.size();
  if (JsonWalk(schema, rules, text.size(), out).put(use, root)) return true;
  out.resize(before);
  return false;
}

}  // namespace tributary::formats
