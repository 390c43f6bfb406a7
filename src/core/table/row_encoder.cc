#include "row_encoder.h"

#include <fmt/format.h>

#include "tributary/formats/avro_encoding.h"
#include "tributary/formats/row_writer.h"

namespace tributary::table {
namespace {

using formats::put_long;
using formats::put_nullable_bytes;

// Binary values can begin like an ID by chance, and each unknown one makes the registry read its topic.
constexpr size_t kMostSchemasOfTurn = 1000;
constexpr std::string_view kMisfit = "the value does not fit its schema";

// What begins with a zero byte is a schema ID or a number.
bool is_text(ByteView bytes) {
  return bytes.empty() || (bytes[0] != 0 && simdjson::validate_utf8(as_text(bytes)));
}

void put_text(std::vector<uint8_t>& out, const std::optional<std::string_view>& text) {
  put_nullable_bytes(out, text ? std::optional(as_bytes(*text)) : std::nullopt);
}

// A reader gives up a file with a string that is not UTF-8, and a message may be cut within a character.
std::string readable(std::string message) {
  std::erase_if(message, [is_valid = simdjson::validate_utf8(message)](char c) {
    return !is_valid && static_cast<uint8_t>(c) >= 0x80;
  });
  return message;
}

}  // namespace

RowEncoder::RowEncoder(std::string topic, schema::Catalog* catalog,
                       std::optional<formats::ValueSchema> of_json, formats::ColumnNames names)
    : topic_(std::move(topic)),
      catalog_(catalog),
      of_json_(of_json ? std::make_shared<const formats::ValueSchema>(std::move(*of_json)) : nullptr),
      names_(std::move(names)),
      merged_(formats::MergedColumns::all_of(names_)) {
  names_.follows_renames = true;
}

Result<bool> RowEncoder::encode(const Identity& identity, LeaderEpoch epoch, const wire::RecordView& record,
                                std::vector<uint8_t>& out) {
  if (catalog_ != nullptr) TRIBUTARY_TRY(keys_.look_at(record, topic_, *catalog_));
  TRIBUTARY_ASSIGN(const Decoded decoded, decode(record));
  if (std::exchange(has_changed_, false)) return false;
  put_long(out, identity.partition);
  put_long(out, identity.offset);
  put_long(out, identity.timestamp);
  put_long(out, identity.checksum);
  put_nullable_bytes(out, record.key);
  out.push_back(record.value ? 0 : 1);
  put_long(out, raw(epoch));
  auto key = keys_.has_any() ? keys_.json_of(record) : std::nullopt;
  if (!key && record.key && is_text(*record.key)) key = as_text(*record.key);
  put_text(out, key);
  formats::put_headers(out, record);
  put_value(record.value, decoded, out);
  return true;
}

// The bytes are kept unless the typed columns have all of the value.
void RowEncoder::put_value(const std::optional<ByteView>& value, const Decoded& decoded,
                           std::vector<uint8_t>& out) {
  put_long(out, decoded.schema_id ? 1 : 0);
  if (decoded.schema_id) put_long(out, *decoded.schema_id);
  const bool is_kept = value && (!decoded.is_typed || !decoded.error.empty());
  const bool is_kept_as_text = is_kept && is_text(*value);
  if (is_kept_as_text || decoded.has_json) {
    put_text(out, is_kept_as_text ? as_text(*value) : std::string_view(json_));
  } else {
    put_long(out, 0);
  }
  put_nullable_bytes(out, is_kept && !is_kept_as_text ? value : std::nullopt);
  put_text(out, decoded.error.empty() ? std::nullopt : std::optional(decoded.error));
  if (!decoded.error.empty()) ++unparsed_;
  if (names_.nodes.empty()) return;
  put_long(out, decoded.is_typed ? 1 : 0);
  if (decoded.is_typed) out.insert(out.end(), typed_.begin(), typed_.end());
}

Result<RowEncoder::Decoded> RowEncoder::decode(const wire::RecordView& record) {
  if (!record.value) return Decoded{};
  const auto framed = schema::unframe(record, schema::Part::kValue);
  if (!framed) return of_json_ ? decode_json(*record.value) : Decoded{};
  TRIBUTARY_ASSIGN(KnownSchema* const known, find_schema(framed->schema));
  Decoded decoded{.error = catalog_ == nullptr
                               ? "the value names a schema, but the broker has no schema registry"
                               : "the records name too many schemas"};
  if (known != nullptr) decoded = decode_registered(*known, framed->data(joined_));
  if (const auto* id = std::get_if<int32_t>(&framed->schema)) decoded.schema_id = *id;
  return decoded;
}

RowEncoder::Decoded RowEncoder::decode_json(ByteView value) {
  const uint64_t incomplete = scratch_.json.incomplete_values();
  scratch_.bytes.clear();
  if (!scratch_.json.encode(value, *of_json_, scratch_.bytes)) return {.error = kMisfit};
  if (!join(json_layout_, of_json_)) return {.error = json_layout_.fault};
  return convert(*json_layout_.source, scratch_.bytes, scratch_.json.incomplete_values() > incomplete);
}

RowEncoder::Decoded RowEncoder::decode_registered(KnownSchema& known, ByteView data) {
  if (!known.schema) return {.error = known.fault};
  const auto [at, is_new] = known.layouts.try_emplace(known.schema->message_of(data));
  Layout& layout = at->second;
  if (is_new) {
    auto columns = known.schema->columns(data, schema::ColumnStyle::kStable);
    columns ? void(layout.columns = std::move(*columns))
            : void(layout.fault = readable(columns.error().message));
  }
  // Only a value that fits adds columns.
  Decoded decoded{.error = kMisfit};
  if (layout.columns && (layout.source || layout.columns->fits(data, scratch_)) &&
      join(layout, layout.columns->shared_types())) {
    const uint64_t incomplete = scratch_.json.incomplete_values();
    if (const std::optional<ByteView> value = layout.columns->read(data, scratch_))
      decoded = convert(*layout.source, *value, scratch_.json.incomplete_values() > incomplete);
  }
  if (decoded.is_typed && decoded.error.empty()) return decoded;
  json_.clear();
  return {.is_typed = decoded.is_typed,
          .error = layout.fault.empty() ? decoded.error : std::string_view(layout.fault),
          .has_json = known.schema->to_json(data, json_) && simdjson::validate_utf8(json_)};
}

RowEncoder::Decoded RowEncoder::convert(size_t source, ByteView value, bool is_incomplete) {
  typed_.clear();
  bool has_left_out = false;
  if (!merged_.convert(source, value, typed_, &has_left_out)) return {.error = kMisfit};
  return {.is_typed = true,
          .error = is_incomplete  ? "the value has fields that its schema lacks"
                   : has_left_out ? "the value has a time outside the years 1 to 9999"
                                  : ""};
}

// Returns null without a registry, or if there are too many schemas.
Result<RowEncoder::KnownSchema*> RowEncoder::find_schema(const schema::SchemaName& name) {
  if (const auto known = schemas_.find(name); known != schemas_.end()) return &known->second;
  if (catalog_ == nullptr || schemas_.size() == kMostSchemasOfTurn) return nullptr;
  const auto found = catalog_->find(name, schema::subject_of(topic_, schema::Part::kValue));
  if (!found && !schema::is_verdict(found.error()))
    return fail(Errc::kBusy,
                fmt::format("waiting for the schema {}: {}", schema::to_text(name), found.error().message));
  KnownSchema& known = schemas_[name];
  known.schema = found.value_or(nullptr);
  if (!found)
    known.fault = found.error().code == Errc::kNotFound ? "the registry has no schema with this ID"
                                                        : readable(found.error().message);
  return &known;
}

// Returns whether the table has columns for the layout.
bool RowEncoder::join(Layout& layout, const std::shared_ptr<const formats::ValueSchema>& types) {
  if (layout.source || !layout.fault.empty()) return layout.source.has_value();
  const auto source = add_source(types);
  source ? void(layout.source = *source) : void(layout.fault = readable(source.error().message));
  return source.has_value();
}

Result<size_t> RowEncoder::add_source(const std::shared_ptr<const formats::ValueSchema>& types) {
  formats::ColumnNames more = names_;
  TRIBUTARY_ASSIGN(formats::MergedColumns wider, merged_.with(types, more));
  if (more.to_json() != names_.to_json()) {
    TRIBUTARY_TRY(format_of(more, {}));
    // Rows must have their columns in the order of all_of().
    TRIBUTARY_ASSIGN(wider, formats::MergedColumns::all_of(more).with(types, more));
    names_ = std::move(more);
    has_changed_ = true;
    json_layout_.source.reset();
    for (auto& [name, known] : schemas_)
      for (auto& [message, layout] : known.layouts) layout.source.reset();
  }
  merged_ = std::move(wider);
  return merged_.sources() - 1;
}

}  // namespace tributary::table
