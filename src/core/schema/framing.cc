#include "tributary/schema/framing.h"

#include <algorithm>

#include "tributary/base/hex.h"

namespace tributary::schema {
namespace {

constexpr uint8_t kIdFollows = 0, kGuidFollows = 1;
constexpr size_t kFrameWithId = 1 + sizeof(int32_t), kFrameWithGuid = 1 + sizeof(Guid);

}  // namespace

std::string to_text(const SchemaName& name) {
  if (const auto* id = std::get_if<int32_t>(&name)) return std::to_string(*id);
  return to_uuid_text(as_text(std::get<Guid>(name)));
}

std::optional<Guid> parse_guid(std::string_view text) {
  std::string digits(text);
  std::erase(digits, '-');
  Guid guid{};
  const auto bytes = from_hex(digits);
  if (!bytes || bytes->size() != guid.size()) return std::nullopt;
  std::ranges::copy(as_bytes(*bytes), guid.begin());
  return guid;
}

std::string subject_of(std::string_view topic, Part part) {
  return std::string(topic) + (part == Part::kKey ? "-key" : "-value");
}

std::string_view header_of(Part part) { return part == Part::kKey ? "__key_schema_id" : "__value_schema_id"; }

ByteView Framed::data(std::vector<uint8_t>& joined) const {
  if (indexes.empty()) return rest;
  joined.assign(indexes.begin(), indexes.end());
  joined.insert(joined.end(), rest.begin(), rest.end());
  return joined;
}

std::optional<Framed> unframe(ByteView bytes) {
  if (bytes.size() < kFrameWithId || bytes[0] != kIdFollows) return std::nullopt;
  const auto id = load_be<int32_t>(bytes.data() + 1);
  if (id <= 0) return std::nullopt;
  return Framed{id, {}, bytes.subspan(kFrameWithId)};
}

std::optional<Framed> unframe(ByteView header, ByteView bytes) {
  if (const auto with_id = unframe(header)) return Framed{with_id->schema, with_id->rest, bytes};
  if (header.size() < kFrameWithGuid || header[0] != kGuidFollows) return std::nullopt;
  Guid guid{};
  std::ranges::copy(header.subspan(1, guid.size()), guid.begin());
  return Framed{guid, header.subspan(kFrameWithGuid), bytes};
}

std::optional<Framed> unframe(const wire::RecordView& record, Part part) {
  const std::optional<ByteView>& bytes = part == Part::kKey ? record.key : record.value;
  if (!bytes) return std::nullopt;
  // To search the bytes is much cheaper than to decode the headers.
  if (as_text(record.headers).find(header_of(part)) == std::string_view::npos) return unframe(*bytes);
  std::optional<Framed> found;
  for (const wire::Header& header : wire::decode_headers(record).value_or(std::vector<wire::Header>())) {
    if (header.key == header_of(part) && header.value) found = unframe(*header.value, *bytes);
  }
  return found ? found : unframe(*bytes);
}

void append_id(int32_t id, std::vector<uint8_t>& out) {
  out.resize(out.size() + kFrameWithId, kIdFollows);
  store_be(out.data() + out.size() - sizeof(id), id);
}

}  // namespace tributary::schema
