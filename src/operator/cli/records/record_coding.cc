#include "records/record_coding.h"

#include "tributary/base/parse_number.h"

namespace tributary::cli {
namespace {

constexpr size_t kMostDecodingNotes = 10;

std::optional<ByteView> optional_bytes(const std::optional<std::string_view>& text) {
  return text ? std::optional(as_bytes(*text)) : std::nullopt;
}

}  // namespace

wire::RecordView encoded_view(const RecordView& record, std::vector<uint8_t>& storage) {
  wire::RecordView view;
  if (!record.headers.empty()) {
    std::vector<wire::Header> headers;
    headers.reserve(record.headers.size());
    for (const auto& [name, value] : record.headers) headers.push_back({name, optional_bytes(value)});
    wire::BatchBuilder builder({});
    builder.append(0, std::nullopt, std::nullopt, headers);
    storage = builder.build();
    view = wire::RecordIterator(ByteView(storage).subspan(wire::kBatchHeaderSize), 1).next().value();
  }
  view.key = optional_bytes(record.key);
  view.value = optional_bytes(record.value);
  return view;
}

void RecordDecoding::decode(RecordView& record) {
  std::vector<uint8_t> storage;
  const wire::RecordView view = encoded_view(record, storage);
  const auto part = [&](schema::Part which, std::string_view name) -> std::optional<schema::Decoded> {
    if (!guesses_ && !schema::unframe(view, which)) return std::nullopt;
    return noted(schema::decode(view, which, record.topic, &session_.catalog()), name, record);
  };
  record.decoded_key = part(schema::Part::kKey, "key");
  record.decoded_value = part(schema::Part::kValue, "value");
  if (!guesses_) return;
  for (const auto& [name, value] : record.headers)
    record.decoded_headers.push_back(noted(schema::decode({name, optional_bytes(value)}), "header", record));
}

std::optional<schema::Decoded> RecordDecoding::noted(std::optional<schema::Decoded> decoded,
                                                     std::string_view part, const RecordView& record) {
  using By = schema::Decoded::By;
  if (!decoded || decoded->by == By::kSchema) return decoded;
  const auto note = [&](const std::string& text, std::string_view detail) {
    if (noted_.size() == kMostDecodingNotes || !noted_.insert(text).second) return;
    session_.report.note(fmt::format("{} partition {} offset {}, and maybe others: {}{}", record.topic,
                                     record.partition, record.offset, text, detail));
  };
  if (!decoded->why_not.empty())
    note(fmt::format("schema {} cannot decode the {}: ", schema::to_text(*decoded->name), part),
         decoded->why_not);
  if (guesses_ && decoded->by != By::kNothing)
    note(fmt::format("the {} is shown as {}, which is a guess", part,
                     decoded->by == By::kInteger ? "an integer" : "raw Protobuf fields"),
         "; --no-decode prints the bytes");
  return decoded;
}

Result<RecordEncoding> RecordEncoding::open(Session& session, const SchemaChoice& choice,
                                            const std::string& topic, schema::Part part) {
  RecordEncoding encoding;
  EncodingOptions options{.subject = choice.subject, .message = choice.message};
  if (choice.subject.empty() && choice.id.empty()) {
    if (choice.message.empty()) return encoding;
    return fail(Errc::kInvalidArgument, "a Protobuf message type needs a subject or a schema ID");
  }
  if (choice.subject.empty() && !topic.empty()) options.subject = schema::subject_of(topic, part);
  if (!choice.id.empty() && choice.id != "topic") {
    options.id = parse_number<int32_t>(choice.id).value_or(-1);
    if (options.id <= 0)
      return fail(Errc::kInvalidArgument, fmt::format("'{}' is neither a schema ID nor 'topic'", choice.id));
  }
  TRIBUTARY_ASSIGN(encoding.encoder_, SchemaEncoder::open(session, options));
  return encoding;
}

Status RecordEncoding::encode(std::optional<std::string>& text) const {
  if (!encoder_ || !text) return {};
  TRIBUTARY_ASSIGN(text, encoder_->encode(*text));
  return {};
}

}  // namespace tributary::cli
