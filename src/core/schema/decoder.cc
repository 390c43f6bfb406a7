#include "tributary/schema/decoder.h"

#include "protobuf/wire_format.h"

namespace tributary::schema {
namespace {

constexpr size_t kLongestGuess = 1 << 20;

bool guess_integer(ByteView bytes, Decoded& decoded) {
  if (bytes.size() != 2 && bytes.size() != 4 && bytes.size() != 8) return false;
  decoded.by = Decoded::By::kInteger;
  decoded.json = std::to_string(bytes.size() == 2   ? load_be<int16_t>(bytes.data())
                                : bytes.size() == 4 ? load_be<int32_t>(bytes.data())
                                                    : load_be<int64_t>(bytes.data()));
  return true;
}

bool guess_fields(ByteView message, Decoded& decoded) {
  auto json = message.size() <= kLongestGuess ? protobuf::raw_fields(message) : std::nullopt;
  if (!json) return false;
  decoded.by = Decoded::By::kFields;
  decoded.json = std::move(*json);
  return true;
}

Status decode_by_schema(ByteView data, std::string_view subject, Catalog* catalog, Decoded& decoded) {
  if (catalog == nullptr) return fail(Errc::kUnsupported, "there is no schema registry to ask");
  TRIBUTARY_ASSIGN(const SchemaPtr schema, catalog->find(*decoded.name, subject));
  decoded.type = schema->type();
  TRIBUTARY_TRY(schema->to_json(data, decoded.json));
  decoded.by = Decoded::By::kSchema;
  return {};
}

}  // namespace

std::optional<Decoded> decode(const wire::RecordView& record, Part part, std::string_view topic,
                              Catalog* catalog) {
  const std::optional<ByteView>& bytes = part == Part::kKey ? record.key : record.value;
  if (!bytes) return std::nullopt;
  Decoded decoded;
  const std::optional<Framed> framed = unframe(record, part);
  if (!framed) {
    const bool is_guessed =
        !protobuf::is_plain_text(as_text(*bytes)) &&
        ((part == Part::kKey && guess_integer(*bytes, decoded)) || guess_fields(*bytes, decoded));
    return is_guessed ? std::optional(std::move(decoded)) : std::nullopt;
  }
  decoded.name = framed->schema;
  std::vector<uint8_t> joined;
  ByteView data = framed->data(joined);
  const Status status = decode_by_schema(data, subject_of(topic, part), catalog, decoded);
  if (status) return decoded;
  decoded.why_not = status.error().message;
  // A long such as a time begins like an id.
  if (!decoded.type && part == Part::kKey && guess_integer(*bytes, decoded)) return decoded;
  std::vector<int32_t> indexes;
  if (decoded.type.value_or(Type::kProtobuf) == Type::kProtobuf && protobuf::take_indexes(data, indexes))
    guess_fields(data, decoded);
  return decoded;
}

std::optional<Decoded> decode(const wire::Header& header) {
  if (!header.value) return std::nullopt;
  Decoded decoded;
  if (header.key == header_of(Part::kKey) || header.key == header_of(Part::kValue)) {
    if (const auto framed = unframe(*header.value, {})) return Decoded{.name = framed->schema};
  }
  if (protobuf::is_plain_text(as_text(*header.value)) || !guess_integer(*header.value, decoded))
    return std::nullopt;
  return decoded;
}

}  // namespace tributary::schema
