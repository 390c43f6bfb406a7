#include "scalars.h"

#include <fmt/format.h>
#include <simdjson.h>

#include <algorithm>
#include <charconv>
#include <cmath>

#include "tributary/base/hex.h"
#include "tributary/formats/avro_encoding.h"
#include "tributary/schema/numbers.h"

namespace tributary::schema::avro {
namespace {

bool is_ascii(std::string_view text) {
  uint8_t all = 0;
  for (const char c : text) all |= static_cast<uint8_t>(c);
  return all < 0x80;
}

template <typename Real>
Real real_in(std::string_view bytes) {
  static_assert(std::endian::native == std::endian::little);
  Real value = 0;
  std::memcpy(&value, bytes.data(), sizeof value);
  return value;
}

template <typename Number>
std::optional<Number> number_in(std::string_view text) {
  Number number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc() && end == text.data() + text.size() ? std::optional(number) : std::nullopt;
}

// A float counts as its shortest digits, so that the float 4.9 equals the 4.9 of a filter.
double widened(float value) {
  if (!std::isfinite(value)) return value;
  char text[32];
  return *number_in<double>(
      {text, std::to_chars(text, std::end(text), value, std::chars_format::scientific).ptr});
}

FieldValue real_value(double value) {
  if (std::isfinite(value)) return value;
  return std::string_view(std::isnan(value) ? "NaN" : (value < 0 ? "-Infinity" : "Infinity"));
}

// `bytes` are a number in two's complement, the highest first. Returns its digits without the sign.
std::string digits_of(std::string_view bytes, bool is_negative) {
  std::vector<uint8_t> rest(bytes.begin(), bytes.end());
  unsigned carry = 1;
  for (size_t i = rest.size(); is_negative && i-- > 0; carry >>= 8) {
    carry += static_cast<uint8_t>(~rest[i]);
    rest[i] = static_cast<uint8_t>(carry);
  }
  constexpr uint64_t kDivisor = 10'000'000'000'000'000;
  std::string digits;
  while (std::ranges::any_of(rest, std::identity())) {
    uint64_t remainder = 0;
    for (uint8_t& byte : rest) {
      remainder = remainder << 8 | byte;
      byte = static_cast<uint8_t>(remainder / kDivisor);
      remainder %= kDivisor;
    }
    digits.insert(0, fmt::format("{:016}", remainder));
  }
  return digits.erase(0, digits.find_first_not_of('0'));
}

std::string decimal_text(std::string_view bytes, size_t scale) {
  const bool is_negative = !bytes.empty() && (bytes[0] & 0x80) != 0;
  std::string text = digits_of(bytes, is_negative);
  if (text.size() <= scale) text.insert(0, scale + 1 - text.size(), '0');
  if (scale > 0) text.insert(text.size() - scale, ".");
  if (is_negative) text.insert(0, "-");
  if (scale == 0 && !number_in<int64_t>(text)) text += ".0";  // some readers refuse such an integer
  return text;
}

FieldValue decimal_value(std::string_view bytes, int32_t scale, std::forward_list<std::string>& texts) {
  // The quotient of two doubles that are exact is the double nearest to the decimal.
  constexpr size_t kExactBytes = 6;
  constexpr int32_t kExactPower = 22;
  if (!bytes.empty() && bytes.size() <= kExactBytes && scale <= kExactPower) {
    int64_t whole = (bytes[0] & 0x80) != 0 ? -1 : 0;
    for (const char byte : bytes) whole = whole * 256 + static_cast<uint8_t>(byte);
    double power = 1;
    for (int32_t i = 0; i < scale; ++i) power *= 10;
    return scale == 0 ? FieldValue(whole) : FieldValue(static_cast<double>(whole) / power);
  }
  return number_of_text(texts.emplace_front(decimal_text(bytes, static_cast<size_t>(scale))));
}

std::string_view bytes_text(const Node& type, std::string_view bytes, std::forward_list<std::string>& texts) {
  if (type.logical != Logical::kUuid)
    return is_ascii(bytes) ? bytes : texts.emplace_front(as_text(formats::latin1_to_utf8(as_bytes(bytes))));
  return texts.emplace_front(to_uuid_text(bytes));
}

struct ValueWriter {
  std::string& out;

  void operator()(std::string_view text) const { append_string(text, out); }
  void operator()(bool value) const { out += value ? "true" : "false"; }
  void operator()(int64_t value) const { out += fmt::format_int(value).c_str(); }
  void operator()(double value) const {
    const size_t begin = out.size();
    fmt::format_to(std::back_inserter(out), "{}", value);
    if (out.find_first_of(".e", begin) == std::string::npos) out += ".0";
  }
  void operator()(auto) const { out += "null"; }
};

}  // namespace

std::string_view as_utf8(std::string_view text, std::forward_list<std::string>& texts) {
  if (is_ascii(text) || simdjson::validate_utf8(text)) return text;
  std::string& mended = texts.emplace_front();
  while (!text.empty()) {
    const std::string_view letter =
        text.substr(0, std::max(1, std::countl_one(static_cast<uint8_t>(text[0]))));
    const bool is_valid = is_ascii(letter) || simdjson::validate_utf8(letter);
    mended += is_valid ? letter : "\xef\xbf\xbd";
    text.remove_prefix(is_valid ? letter.size() : 1);
  }
  return mended;
}

FieldValue value_of(const Node& type, const Scalar& value, std::forward_list<std::string>& texts) {
  switch (type.kind) {
    case Kind::kBoolean:
      return value.number != 0;
    case Kind::kInt:
    case Kind::kLong:
      return value.number;
    case Kind::kFloat:
      return real_value(widened(real_in<float>(value.bytes)));
    case Kind::kDouble:
      return real_value(real_in<double>(value.bytes));
    case Kind::kString:
      return as_utf8(value.bytes, texts);
    case Kind::kEnum:
      return std::string_view(type.symbols[static_cast<size_t>(value.number)]);
    case Kind::kBytes:
    case Kind::kFixed:
      if (type.logical == Logical::kDecimal) return decimal_value(value.bytes, type.scale, texts);
      return bytes_text(type, value.bytes, texts);
    default:
      return {};
  }
}

void append_scalar(const Node& type, const Scalar& value, std::string& out) {
  if (type.logical == Logical::kDecimal) {
    out += decimal_text(value.bytes, static_cast<size_t>(type.scale));
    return;
  }
  std::forward_list<std::string> texts;
  std::visit(ValueWriter{out}, value_of(type, value, texts));
}

}  // namespace tributary::schema::avro
