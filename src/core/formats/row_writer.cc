#include "tributary/formats/row_writer.h"

#include <fmt/format.h>

#include "tributary/formats/avro_encoding.h"
#include "tributary/formats/logical_values.h"

namespace tributary::formats {
namespace {

// Kafka's records and Avro write lengths alike.
std::optional<ByteView> take_sized(ByteView& in) {
  uint32_t length = 0;
  in = in.subspan(read_varint32(in, length));
  if (unzigzag32(length) < 0) return std::nullopt;
  const ByteView taken = in.first(static_cast<size_t>(unzigzag32(length)));
  in = in.subspan(taken.size());
  return taken;
}

// A reader gives up a file with a string that is not UTF-8, but Kafka's clients can write any bytes.
void put_header_key(std::vector<uint8_t>& out, ByteView key) {
  if (simdjson::validate_utf8(as_text(key))) return put_bytes(out, key);
  put_bytes(out, latin1_to_utf8(key));
}

// The columns behind the headers. They have the value's bytes unless they stand beside those.
std::vector<std::string> last_columns(const ValueSchema* values) {
  if (values == nullptr) return {};
  if (values->is_beside_bytes) return {"typed_value"};
  return {"unparsed", "original"};
}

}  // namespace

// The sizes within `record.headers` were checked when the record was read.
void put_headers(std::vector<uint8_t>& out, const wire::RecordView& record) {
  if (record.header_count > 0) put_long(out, record.header_count);
  ByteView rest = record.headers;
  for (int32_t i = 0; i < record.header_count; ++i) {
    put_header_key(out, *take_sized(rest));
    put_nullable_bytes(out, take_sized(rest));
  }
  put_long(out, 0);
}

TimestampMs row_time(TimestampMs of_record) { return nearest_in_calendar(of_record, units_per_day(3)); }

std::string row_schema(const ValueSchema* values, bool has_key_json) {
  constexpr std::string_view kBytes = R"("bytes")";
  const bool is_beside = values != nullptr && values->is_beside_bytes;
  std::string last;
  for (const std::string& name : last_columns(values))
    last += fmt::format(R"(,{{"name":"{}","type":["null",{}],"default":null}})", name,
                        is_beside ? values->text : kBytes);
  if (has_key_json) last += R"(,{"name":"key_json","type":["null","string"],"default":null})";
  return fmt::format(
      R"({{"type":"record","name":"{}","fields":[{{"name":"topic","type":"string"}},)"
      R"({{"name":"partition","type":"int"}},{{"name":"offset","type":"long"}},)"
      R"({{"name":"timestamp","type":{{"type":"long","logicalType":"timestamp-millis"}}}},)"
      R"({{"name":"key","type":["null","bytes"]}},{{"name":"value","type":["null",{}]}},)"
      R"({{"name":"headers","type":{{"type":"array","items":{{"type":"record","name":"{}","fields":[)"
      R"({{"name":"key","type":"string"}},{{"name":"value","type":["null","bytes"]}}]}}}}}}{}]}})",
      kRowName, values != nullptr && !is_beside ? values->text : kBytes, kHeaderName, last);
}

ValueSchema row_types(const ValueSchema* values, bool has_key_json) {
  using Kind = ValueSchema::Kind;
  using Use = ValueSchema::Use;
  ValueSchema rows{.types = values != nullptr ? values->types : std::vector<ValueSchema::Type>()};
  const Use text{rows.add({Kind::kString})}, bytes{rows.add({Kind::kBytes}), 0};
  const Use typed = values != nullptr ? Use{values->root, 0} : bytes;
  const bool is_beside = values != nullptr && values->is_beside_bytes;
  const Use header{rows.add({Kind::kRecord, {{"key", text}, {"value", bytes}}})};
  ValueSchema::Type row{
      Kind::kRecord,
      {{"topic", text},
       {"partition", {rows.add({Kind::kInt})}},
       {"offset", {rows.add({Kind::kLong})}},
       {"timestamp",
        {rows.add({.kind = Kind::kLong, .logical = ValueSchema::Logical::kTimestamp, .scale = 3})}},
       {"key", bytes},
       {"value", is_beside ? bytes : typed},
       {"headers", {rows.add({.kind = Kind::kArray, .items = header})}}}};
  for (const std::string& name : last_columns(values))
    row.fields.push_back({name, is_beside ? typed : bytes});
  if (has_key_json) row.fields.push_back({"key_json", {text.type, 0}});
  rows.root = rows.add(std::move(row));
  return rows;
}

RowWriter::RowWriter(std::string_view topic, int32_t partition, const ValueSchema* values, Encode encode,
                     KeyJson key_json)
    : values_(values), encode_(std::move(encode)), key_json_(std::move(key_json)) {
  put_bytes(place_, as_bytes(topic));
  put_long(place_, partition);
}

void RowWriter::write(const wire::BatchView& batch, const wire::RecordView& record,
                      std::vector<uint8_t>& out) {
  out.insert(out.end(), place_.begin(), place_.end());
  put_long(out, batch.base_offset() + record.offset_delta);
  put_long(out, row_time(wire::timestamp_of(batch, record)));
  put_nullable_bytes(out, record.key);
  put_value_and_headers(record, out);
  if (key_json_)
    put_nullable_bytes(out, key_json_(record).transform([](auto json) { return as_bytes(json); }));
}

void RowWriter::put_value_and_headers(const wire::RecordView& record, std::vector<uint8_t>& out) {
  if (!values_ || values_->is_beside_bytes) {
    put_nullable_bytes(out, record.value);
    put_headers(out, record);
    if (!values_) return;
  }
  put_long(out, record.value ? 1 : 0);
  const Fit fit = record.value ? put_value(record, out) : Fit::kAll;
  if (fit == Fit::kNothing) out.back() = 0;  // null after all
  if (values_->is_beside_bytes) return;
  put_headers(out, record);
  put_nullable_bytes(out, fit == Fit::kNothing ? record.value : std::nullopt);
  put_nullable_bytes(out, fit == Fit::kPart ? record.value : std::nullopt);
  if (fit == Fit::kNothing) ++unparsed_;
}

Fit RowWriter::put_value(const wire::RecordView& record, std::vector<uint8_t>& out) {
  if (encode_) return encode_(record, out);
  const uint64_t incomplete = encoder_.incomplete_values();
  if (!encoder_.encode(*record.value, *values_, out)) return Fit::kNothing;
  return encoder_.incomplete_values() > incomplete ? Fit::kPart : Fit::kAll;
}

}  // namespace tributary::formats
