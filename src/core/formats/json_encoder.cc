#include "tributary/formats/json_encoder.h"

#include <fmt/format.h>

#include <cmath>

#include "tributary/base/large_buffer.h"
#include "tributary/formats/avro_encoding.h"
#include "tributary/formats/json_numbers.h"
#include "tributary/formats/logical_values.h"

namespace tributary::formats {
namespace {

using simdjson::dom::element;

constexpr size_t kMostGrowth = 64 << 20;  // by what stands for missing fields

// Encodes one value with all that it contains. Functions return false if something does not fit.
class JsonWalk {
 public:
  // Unions within unions could try a number of ways that is exponential in the size of the text.
  // With `numbers`, each double of the JSON is an index into them.
  JsonWalk(const ValueSchema& schema, JsonRules rules, size_t text_size,
           const std::vector<std::string_view>* numbers, std::vector<uint8_t>& out)
      : schema_(schema),
        numbers_(numbers),
        rules_(rules),
        tries_left_(1000 + 10 * text_size),
        longest_(out.size() + sizeof(double) * text_size + kMostGrowth),
        out_(out) {}

  // Returns whether it has met a decimal or JSON text, which must keep digits that the parser may have
  // rounded.
  bool needs_all_digits() const { return needs_all_digits_; }
  bool has_left_out() const { return has_left_out_; }

  bool put(ValueSchema::Use use, const element& json) {
    const ValueSchema::Type& type = schema_.types[use.type];
    const bool is_far =
        type.logical != Logical::kNone && rules_ == JsonRules::kValue && is_far_time(type, json);
    if (use.null_at >= 0) {
      const int branch = json.is_null() || is_far ? use.null_at : 1 - use.null_at;
      if (branch > 0 && rules_ == JsonRules::kDefault) return false;
      put_long(out_, branch);
      has_left_out_ |= is_far;
      if (branch == use.null_at) return true;
    }
    return type.logical == Logical::kNone ? put_plain(type, json) : !is_far && put_logical(type, json);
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
        return put_number<float>(json);
      case Kind::kDouble:
        return put_number<double>(json);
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

  static std::optional<int64_t> time_in(const ValueSchema::Type& type, const element& json) {
    if (json.is_int64()) return json.get_int64().value_unsafe();
    std::string_view text;
    const bool may_be_far =
        json.get(text) == simdjson::SUCCESS && (text.starts_with("000") || text.starts_with("9999"));
    return may_be_far ? read_time(text, type.logical, type.scale) : std::nullopt;
  }
  static bool is_far_time(const ValueSchema::Type& type, const element& json) {
    const auto time = time_in(type, json);
    return time && nearest_in_calendar(type, *time) != *time;
  }

  // Defaults are often "" for a decimal, or the largest number for a time.
  bool put_logical_default(const ValueSchema::Type& type, const element& json) {
    if (is_far_time(type, json) && json.is_int64()) {
      put_long(out_, nearest_in_calendar(type, json.get_int64().value_unsafe()));
      return true;
    }
    std::string_view text;
    if (type.logical != Logical::kDecimal || json.get(text) != simdjson::SUCCESS)
      return put_plain(type, json);
    if (text.empty()) return put_decimal(type, "0");
    const auto number = utf8_to_latin1(text);
    return number && has_at_most_digits(*number, type.precision) && put_plain(type, json);
  }

  // Readers give up a file at a value that its logical type does not allow.
  bool put_logical(const ValueSchema::Type& type, const element& json) {
    std::string_view text;
    const bool is_text = json.get(text) == simdjson::SUCCESS;
    if (type.logical == Logical::kUuid && type.kind == Kind::kString)
      return read_uuid(text) && put_string(json);
    if (type.logical == Logical::kTimeOfDay && !is_text)
      return put_integer(json, 0, units_per_day(type.scale) - 1);
    if (rules_ == JsonRules::kDefault) return put_logical_default(type, json);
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

  std::optional<std::string_view> set_aside(const element& json) const {
    if (numbers_ == nullptr || json.type() != simdjson::dom::element_type::DOUBLE) return std::nullopt;
    return numbers_->at(static_cast<size_t>(json.get_double().value_unsafe()));
  }

  template <typename Part>
  std::string text_of(const Part& part) {
    needs_all_digits_ = true;
    return numbers_ != nullptr ? put_numbers_back(simdjson::minify(part), *numbers_) : simdjson::minify(part);
  }

  // Returns an empty text if it is no number.
  std::string digits_of(const element& json) {
    if (const auto number = set_aside(json)) return std::string(*number);
    if (json.is_int64()) return std::to_string(json.get_int64().value_unsafe());
    if (json.is_uint64()) return std::to_string(json.get_uint64().value_unsafe());
    double value = 0;
    if (json.get(value) != simdjson::SUCCESS) return {};
    needs_all_digits_ = true;
    return fmt::format("{:.{}e}", value, kDigitsOfDouble - 1);
  }

  bool put_decimal(const ValueSchema::Type& type, std::string_view text) {
    const auto bytes = read_decimal(text, type.precision, type.scale);
    if (bytes)
      formats::put_decimal(out_, *bytes, static_cast<size_t>(type.size));  // the precision makes them fit
    return bytes.has_value();
  }

  bool put_union(const ValueSchema::Type& type, const element& json) {
    const size_t before = out_.size(), branches = rules_ == JsonRules::kDefault ? 1 : type.fields.size();
    const bool had_left_out = has_left_out_;
    for (size_t branch = 0; branch < branches && tries_left_ > 0; ++branch) {
      --tries_left_;
      has_left_out_ = had_left_out;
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

  // A fraction is rounded to the type, but a double must keep all digits of an integer.
  template <typename Number>
  bool put_number(const element& json) {
    double value = 0;
    if (json.get(value) != simdjson::SUCCESS) return false;
    const std::optional<std::string_view> exact = set_aside(json);
    if (exact) value = std::strtod(std::string(*exact).c_str(), nullptr);
    put_real(out_, static_cast<Number>(value));
    if (std::is_same_v<Number, float> || !std::isfinite(value))
      return std::isfinite(static_cast<Number>(value));
    if (exact)
      return exact->find_first_of(".eE") != std::string_view::npos || fmt::format("{:.0f}", value) == *exact;
    if (json.is_int64()) return static_cast<__int128_t>(value) == json.get_int64().value_unsafe();
    return !json.is_uint64() || static_cast<__int128_t>(value) == json.get_uint64().value_unsafe();
  }

  bool put_text(const element& json, JsonForm form) {
    if (form == JsonForm::kUsual) return put_string(json);
    const std::string text = text_of(json);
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
    size_t taken = 0;
    for (const ValueSchema::Field& field : type.fields) {
      if (schema_.types[field.use.type].json_form == JsonForm::kOthers) return put_others(type, object);
      if (find(object, field.name, member)) {
        const size_t before = out_.size();
        ++taken;
        if (put(field.use, (member++).value())) continue;
        if (!field.is_lenient) return false;
        has_left_out_ = true;
        out_.resize(before);
      }
      if (field.missing) out_.insert(out_.end(), field.missing->begin(), field.missing->end());
      if (!field.missing || out_.size() > longest_) return false;
    }
    has_left_out_ |= taken < object.size();
    return true;
  }

  // They are the last field, which is null if there are none.
  bool put_others(const ValueSchema::Type& record, const simdjson::dom::object& object) {
    const auto named = std::span(record.fields).first(record.fields.size() - 1);
    std::string text;
    for (const simdjson::dom::key_value_pair member : object) {
      if (std::ranges::count(named, member.key, &ValueSchema::Field::name) == 0)
        (text += text.empty() ? '{' : ',') += text_of(member);
    }
    put_nullable_bytes(out_, text.empty() ? std::nullopt : std::optional(as_bytes(text += '}')));
    return true;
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
  const std::vector<std::string_view>* numbers_;
  const JsonRules rules_;
  bool needs_all_digits_ = false, has_left_out_ = false;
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
  const simdjson::error_code error = parser_.parse(padded_.data(), text.size(), false).get(root);
  const size_t before = out.size();
  JsonWalk walk(schema, rules, text.size(), nullptr, out);
  bool fits = error == simdjson::SUCCESS && walk.put(use, root), has_left_out = walk.has_left_out();
  if (is_number_error(error) || (walk.needs_all_digits() && may_have_long_numbers(as_text(text)))) {
    out.resize(before);
    std::vector<std::string_view> numbers;
    JsonWalk exact(schema, rules, text.size(), &numbers, out);
    fits = parser_.parse(set_numbers_aside(as_text(text), numbers)).get(root) == simdjson::SUCCESS &&
           exact.put(use, root);
    has_left_out = exact.has_left_out();
  }
  if (fits && has_left_out) ++incomplete_values_;
  if (!fits) out.resize(before);
  free_if_large(padded_);
  if (padded_.empty()) parser_ = simdjson::dom::parser();
  return fits;
}

}  // namespace tributary::formats
