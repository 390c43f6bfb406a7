#include "protobuf/wire_format.h"

#include "tributary/base/json.h"
#include "tributary/base/text.h"
#include "tributary/base/varint.h"

namespace tributary::schema::protobuf {
namespace {

constexpr size_t kMostIndexes = 100, kDeepestGuess = 16;

bool put_raw_fields(ByteView in, size_t depth, std::string& out);

void put_raw_value(const WireValue& value, size_t depth, std::string& out) {
  const std::string_view text = as_text(value.bytes);
  if (value.wire == Wire::kVarint) {
    out += std::to_string(static_cast<int64_t>(value.number));
  } else if (value.wire == Wire::kFixed32 || value.wire == Wire::kFixed64) {  // an integer or a fraction
    out += fmt::format("\"0x{:0{}x}\"", value.number, value.wire == Wire::kFixed32 ? 8 : 16);
  } else if (is_plain_text(text) && !text.starts_with('\n')) {  // which is also the tag of field 1
    put_json_string(text, out);
  } else if (depth == kDeepestGuess || !put_raw_fields(value.bytes, depth + 1, out)) {
    put_json_string(is_plain_text(text) ? std::string(text) : "base64:" + to_base64(text), out);
  }
}

bool put_raw_fields(ByteView in, size_t depth, std::string& out) {
  std::map<int32_t, std::vector<WireValue>> fields;
  for (WireField field; !in.empty(); fields[field.number].push_back(field.value))
    if (!take_field(in, field)) return false;
  if (fields.empty()) return false;
  char before = '{';
  for (const auto& [number, values] : fields) {
    out += fmt::format("{}\"{}\":{}", std::exchange(before, ','), number, values.size() > 1 ? "[" : "");
    for (const WireValue& value : values) {
      if (&value != values.data()) out += ',';
      put_raw_value(value, depth, out);
    }
    if (values.size() > 1) out += ']';
  }
  out += '}';
  return true;
}

}  // namespace

bool take_indexes(ByteView& in, std::vector<int32_t>& indexes) {
  const auto take = [&](uint64_t& number) {  // zigzag, and not negative
    const bool is_valid = proto::take_varint(in, number) && number % 2 == 0 && number <= UINT32_MAX;
    number /= 2;
    return is_valid;
  };
  uint64_t count = 0, index = 0;
  if (!take(count) || count > kMostIndexes) return false;
  indexes.assign(std::max<uint64_t>(count, 1), 0);
  for (size_t i = 0; i < count; ++i) {
    if (!take(index)) return false;
    indexes[i] = static_cast<int32_t>(index);
  }
  return true;
}

void put_varint(uint64_t number, std::string& out) {
  uint8_t bytes[kMaxVarint64];
  out += as_text(ByteView(bytes, write_varint(bytes, number)));
}

void put_tag(int32_t number, Wire wire, std::string& out) {
  put_varint(static_cast<uint64_t>(number) << 3 | static_cast<uint8_t>(wire), out);
}

void put_json_string(std::string_view text, std::string& out) {
  const auto is_plain = [](unsigned char c) { return c >= ' ' && c < 0x80 && c != '"' && c != '\\'; };
  if (std::ranges::all_of(text, is_plain)) {
    ((out += '"') += text) += '"';
  } else {
    out += json_text(nlohmann::json(text));
  }
}

bool is_plain_text(std::string_view text) {
  const auto is_control = [](unsigned char c) { return c < ' ' && c != '\n' && c != '\r' && c != '\t'; };
  return std::ranges::none_of(text, is_control) && is_utf8(text);
}

std::optional<std::string> raw_fields(ByteView message) {
  std::string json;
  return put_raw_fields(message, 0, json) ? std::optional(std::move(json)) : std::nullopt;
}

}  // namespace tributary::schema::protobuf
