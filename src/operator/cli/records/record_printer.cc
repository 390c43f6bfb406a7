#include <fmt/format.h>

#include "records/format.h"
#include "tributary/base/hex.h"
#include "tributary/base/text.h"
#include "tributary/base/time_text.h"
#include "tributary/ops/record.h"

namespace tributary::cli {
namespace {

void print_number(const FormatToken& token, int64_t number, std::string& out) {
  if (token.form == TextForm::kPlain) {
    fmt::format_to(std::back_inserter(out), "{}", number);
    return;
  }
  const auto bits = static_cast<uint64_t>(number);
  for (size_t i = 0; i < token.width; ++i) {
    const size_t shift = token.form == TextForm::kBig ? token.width - 1 - i : i;
    out += static_cast<char>(bits >> (8 * shift));
  }
}

void print_bytes(const FormatToken& token, std::string_view bytes,
                 const std::optional<schema::Decoded>& decoded, std::string& out) {
  if (token.form == TextForm::kHex) {
    out += to_hex(bytes);
  } else if (token.form == TextForm::kBase64) {
    out += to_base64(bytes);
  } else {
    out += decoded && !decoded->json.empty() ? decoded->json : bytes;
  }
}

int64_t size_of(const std::optional<std::string_view>& bytes) {
  return bytes ? static_cast<int64_t>(bytes->size()) : 0;
}

void print_time(const FormatToken& token, TimestampMs time, std::string& out) {
  if (token.form == TextForm::kRfc3339) {
    out += to_rfc3339(time);
  } else {
    print_number(token, time, out);
  }
}

void print_headers(const FormatToken& token, const RecordView& record, std::string& out) {
  RecordView header;
  for (size_t i = 0; i < record.headers.size(); ++i) {
    header.key = record.headers[i].first;
    header.value = record.headers[i].second;
    if (!record.decoded_headers.empty()) header.decoded_value = record.decoded_headers[i];
    print_record(token.inner, header, out);
  }
}

void print_field(const FormatToken& token, const RecordView& record, std::string& out) {
  switch (token.field) {
    case 't':
      return void(out += record.topic);
    case 'k':
      return print_bytes(token, record.key.value_or(""), record.decoded_key, out);
    case 'v':
      return print_bytes(token, record.value.value_or(""), record.decoded_value, out);
    case 'T':
      return print_number(token, static_cast<int64_t>(record.topic.size()), out);
    case 'K':
      return print_number(token, size_of(record.key), out);
    case 'V':
      return print_number(token, size_of(record.value), out);
    case 'H':
      return print_number(token, static_cast<int64_t>(record.headers.size()), out);
    case 'p':
      return print_number(token, record.partition, out);
    case 'o':
      return print_number(token, record.offset, out);
    case 'i':
      return print_number(token, static_cast<int64_t>(record.number), out);
    case 'd':
      return print_time(token, record.timestamp, out);
    case 'h':
      return print_headers(token, record, out);
    default:
      return void(out += token.literal);
  }
}

std::optional<ops::Field> whole_field(const std::optional<std::string_view>& bytes,
                                      const std::optional<schema::Decoded>& decoded = {}) {
  if (!bytes) return std::nullopt;
  return ops::Field{std::string(*bytes), bytes->size(), decoded};
}

}  // namespace

void print_record(const Format& format, const RecordView& record, std::string& out) {
  for (const FormatToken& token : format) print_field(token, record, out);
}

void print_json_record(const RecordView& record, std::string& out) {
  ops::Record whole{record.partition, record.offset, record.timestamp,
                    whole_field(record.key, record.decoded_key),
                    whole_field(record.value, record.decoded_value)};
  for (const auto& [name, value] : record.headers)
    whole.headers.emplace_back(ops::Field{std::string(name), name.size()}, whole_field(value));
  out += to_json_line(record.topic, whole);
}

}  // namespace tributary::cli
