#include "records/record_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "tributary/base/hex.h"
#include "tributary/base/parse_number.h"
#include "tributary/base/text.h"
#include "tributary/base/time_text.h"
#include "tributary/ops/record.h"

namespace tributary::cli {
namespace {

bool is_length(const FormatToken& token) {
  return token.field == 'T' || token.field == 'K' || token.field == 'V';
}

// Returns the field whose length %T, %K or %V gives.
char measured_by(char length) { return static_cast<char>(length - 'A' + 'a'); }

// Tells whether the size of token `index` is known before it is read.
bool has_known_size(const Format& format, size_t index) {
  if (format[index].field == 0 || format[index].width > 0) return true;
  return std::any_of(
      format.begin(), format.begin() + static_cast<std::ptrdiff_t>(index),
      [&](const FormatToken& t) { return is_length(t) && measured_by(t.field) == format[index].field; });
}

Status check_readable(const Format& format) {
  const auto bad = [](std::string_view why) {
    return fail(Errc::kInvalidArgument, fmt::format("--format: {}", why));
  };
  if (std::ranges::none_of(format, [](const auto& t) { return t.field == 'v' || t.field == 'k'; })) {
    return bad("%k or %v is needed to read records");
  }
  for (size_t i = 0; i + 1 < format.size(); ++i) {
    if (!has_known_size(format, i) && format[i + 1].field != 0) {
      return bad(fmt::format("put a separator between %{} and %{}, such as \\t", format[i].field,
                             format[i + 1].field));
    }
  }
  return {};
}

std::string_view name_of(const FormatToken& token) {
  switch (token.field) {
    case 'k':
      return "key";
    case 'v':
      return "value";
    case 't':
      return "topic";
    case 'p':
      return "partition";
    case 'd':
      return "timestamp";
    case 'K':
      return "length of the key";
    case 'V':
      return "length of the value";
    case 'T':
      return "length of the topic";
    default:
      return "separator";
  }
}

std::string name_of(std::string_view literal) {
  if (literal == "\t") return "tab";
  if (literal == " ") return "space";
  if (literal == "\n") return "newline";
  if (printable(std::string(literal)) == literal) return fmt::format("'{}'", literal);
  return fmt::format("bytes {}", to_hex(literal));
}

size_t size_of(const std::optional<std::string>& field) { return field ? field->size() : 0; }

std::optional<int64_t> binary_number(const FormatToken& token, std::string_view bytes) {
  uint64_t number = 0;
  for (size_t i = 0; i < bytes.size(); ++i) {
    const size_t from = token.form == TextForm::kBig ? i : bytes.size() - 1 - i;
    number = number << 8 | static_cast<uint8_t>(bytes[from]);
  }
  return static_cast<int64_t>(number);
}

std::optional<int64_t> number_of(const FormatToken& token, std::string_view text) {
  return token.width > 0 ? binary_number(token, text) : parse_number<int64_t>(text);
}

std::optional<std::string> bytes_of(const FormatToken& token, std::string text) {
  if (token.form == TextForm::kHex) return from_hex(text);
  if (token.form == TextForm::kBase64) return from_base64(text);
  return text;
}

// Stores the text of a field in the record. Returns false if the text is not valid for the field.
bool store(const FormatToken& token, std::string text, InputRecord& record) {
  if (token.field == 'k') return (record.key = bytes_of(token, std::move(text))).has_value();
  if (token.field == 'v') return (record.value = bytes_of(token, std::move(text))).has_value();
  if (token.field == 't') return (record.topic = std::move(text)).has_value();
  if (token.form == TextForm::kRfc3339) {
    const auto time = parse_timestamp(text, 0);
    if (time) record.timestamp = *time;
    return time.has_value();
  }
  const auto number = number_of(token, text);
  if (token.field == 'd') return (record.timestamp = number).has_value();
  if (!number || *number < 0 || *number > INT32_MAX) return false;
  if (token.field == 'p') record.partition = static_cast<int32_t>(*number);
  return true;
}

}  // namespace

tl::unexpected<Error> RecordReader::bad(std::string_view why) const {
  return fail(Errc::kCorruption, fmt::format("{} {} does not match the format: {}", unit(), number_, why));
}

tl::unexpected<Error> RecordReader::too_long() const {
  return fail(Errc::kCorruption,
              fmt::format("{} {} is longer than the {} bytes that --max-message-bytes allows", unit(),
                          number_, max_bytes_));
}

Result<RecordReader> RecordReader::open(Format format, std::streambuf& in, size_t max_bytes) {
  TRIBUTARY_TRY(check_readable(format));
  RecordReader reader(std::move(format), in, max_bytes);
  reader.by_lengths_ = std::ranges::any_of(reader.format_, is_length);
  if (!reader.by_lengths_ && reader.format_.size() > 1) reader.read_as_text();
  return reader;
}

RecordReader RecordReader::open_json(std::streambuf& in, size_t max_bytes) {
  RecordReader reader({FormatToken{.literal = "\n", .inner = {}}}, in, max_bytes);
  reader.read_as_text();
  reader.json_ = true;
  return reader;
}

void RecordReader::read_as_text() {
  terminator_ = "\n";
  if (format_.back().field == 0) {
    terminator_ = std::move(format_.back().literal);
    format_.pop_back();
  }
  const bool lines = terminator_.ends_with('\n') && !terminator_.ends_with("\r\n");
  lines_ = lines && std::ranges::none_of(format_, [](const FormatToken& token) {
             return token.literal.find('\n') != std::string::npos;
           });
  text_ = std::make_unique<TextStream>(
      *in_, lines ? TextStream::LineEnds::kConvertCrlf : TextStream::LineEnds::kKeep);
  in_ = text_.get();
}

// Text that cannot be decoded also ends the stream.
Status RecordReader::end_of_input() const {
  if (text_ && !text_->status()) return fail(Errc::kCorruption, "input: " + text_->status().error().message);
  return {};
}

Result<std::optional<InputRecord>> RecordReader::next() {
  while (in_->sgetc() != std::streambuf::traits_type::eof()) {
    ++number_;
    TRIBUTARY_ASSIGN(auto record, read_record());
    if (!record) continue;
    if (size_of(record->key) + size_of(record->value) > max_bytes_) return too_long();
    record->number = number_;
    return record;
  }
  TRIBUTARY_TRY(end_of_input());
  return std::nullopt;
}

// Returns nothing for an empty line that is not a record.
Result<std::optional<InputRecord>> RecordReader::read_record() {
  if (by_lengths_) return read_fields();
  TRIBUTARY_ASSIGN(const std::string piece, read_until(terminator_, EndOfInput::kAllowed));
  TRIBUTARY_TRY(end_of_input());
  if (json_ ? trim(piece).empty() : piece.empty() && lines_ && format_.size() > 1) return std::nullopt;
  return json_ ? parse_json_line(piece) : parse_piece(piece);
}

Result<InputRecord> RecordReader::parse_json_line(std::string_view line) {
  auto parsed = ops::from_json_line(line);
  if (!parsed) return bad(parsed.error().message);
  const auto bytes_in = [](std::optional<ops::Field>& field) {
    return field ? std::optional(std::move(field->bytes)) : std::nullopt;
  };
  ops::Record& whole = parsed->record;
  // In reverse order, old values of a key would replace newer ones, and its tombstone.
  if (whole.offset >= 0 &&
      std::exchange(last_offsets_[{parsed->topic, whole.partition}], whole.offset) > whole.offset)
    return bad(
        "its offset is below that of an earlier line; export the oldest records first, or remove the "
        "offsets");
  InputRecord record;
  if (!parsed->topic.empty()) record.topic = parsed->topic;
  if (whole.partition >= 0) record.partition = whole.partition;
  if (whole.timestamp >= 0) record.timestamp = whole.timestamp;
  record.is_tombstone = !whole.value;
  record.key = bytes_in(whole.key);
  record.value = bytes_in(whole.value);
  for (auto& [name, value] : whole.headers)
    record.headers.emplace_back(std::move(name.bytes), bytes_in(value));
  return record;
}

Result<InputRecord> RecordReader::parse_piece(std::string_view piece) const {
  InputRecord record;
  for (size_t i = 0; i < format_.size(); ++i) {
    const FormatToken& token = format_[i];
    if (token.field == 0) {
      if (!piece.starts_with(token.literal)) {
        return bad(i == 0
                       ? fmt::format("no {} at the start", name_of(token.literal))
                       : fmt::format("no {} after the {}", name_of(token.literal), name_of(format_[i - 1])));
      }
      piece.remove_prefix(token.literal.size());
      continue;
    }
    size_t size = token.width > 0 ? token.width : piece.size();
    if (token.width == 0 && i + 1 < format_.size()) size = piece.find(format_[i + 1].literal);
    if (size == std::string_view::npos)
      return bad(fmt::format("no {} after the {}", name_of(format_[i + 1].literal), name_of(token)));
    if (size > piece.size()) return bad(fmt::format("the input ends within the {}", name_of(token)));
    if (!store(token, std::string(piece.substr(0, size)), record))
      return bad(
          fmt::format("'{}' is not a valid {}", piece.substr(0, std::min<size_t>(size, 40)), name_of(token)));
    piece.remove_prefix(size);
  }
  if (!piece.empty()) return bad(fmt::format("{} more bytes after the last field", piece.size()));
  return record;
}

Result<InputRecord> RecordReader::read_fields() {
  InputRecord record;
  std::array<std::optional<size_t>, 128> lengths;  // indexed by the letter of the field
  for (size_t i = 0; i < format_.size(); ++i) {
    const FormatToken& token = format_[i];
    if (token.field == 0) {
      TRIBUTARY_TRY(read_literal(token.literal));
      continue;
    }
    const auto length =
        token.width > 0 ? std::optional(token.width) : lengths[static_cast<uint8_t>(token.field)];
    const bool delimited = !length && i + 1 < format_.size();
    auto text = length      ? read_exactly(*length)
                : delimited ? read_until(format_[++i].literal, EndOfInput::kRefused)
                            : read_until("", EndOfInput::kAllowed);
    TRIBUTARY_TRY(text);
    if (is_length(token)) {
      const auto number = number_of(token, *text);
      if (!number || *number < 0) return bad(fmt::format("no valid {}", name_of(token)));
      lengths[static_cast<uint8_t>(measured_by(token.field))] = static_cast<size_t>(*number);
    } else if (!store(token, std::move(*text), record)) {
      return bad(fmt::format("no valid {}", name_of(token)));
    }
  }
  return record;
}

Result<std::string> RecordReader::read_exactly(size_t size) {
  if (size > max_bytes_) return too_long();
  std::string bytes(size, '\0');
  if (static_cast<size_t>(in_->sgetn(bytes.data(), static_cast<std::streamsize>(size))) != size)
    return bad("the input ends in the middle of the record");
  return bytes;
}

Result<std::string> RecordReader::read_until(std::string_view delimiter, EndOfInput end) {
  std::string bytes;
  for (;;) {
    const auto c = in_->sbumpc();
    if (c == std::streambuf::traits_type::eof()) {
      if (end == EndOfInput::kAllowed) return bytes;
      return bad("the input ends in the middle of the record");
    }
    bytes += static_cast<char>(c);
    if (!delimiter.empty() && bytes.back() == delimiter.back() && bytes.ends_with(delimiter)) {
      bytes.resize(bytes.size() - delimiter.size());
      return bytes;
    }
    if (bytes.size() > max_bytes_ + delimiter.size()) return too_long();
  }
}

Status RecordReader::read_literal(std::string_view literal) {
  TRIBUTARY_ASSIGN(const std::string found, read_exactly(literal.size()));
  if (found != literal) return bad(fmt::format("found {} instead of {}", name_of(found), name_of(literal)));
  return {};
}

}  // namespace tributary::cli
