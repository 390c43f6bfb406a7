#include "tributary/formats/row_writer.h"

#include <fmt/format.h>

#include "tributary/formats/avro_encoding.h"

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

}  // namespace

std::string row_schema(const ValueSchema* values) {
  constexpr std::string_view kUnparsed = R"(,{"name":"unparsed","type":["null","bytes"],"default":null})";
  return fmt::format(
      R"({{"type":"record","name":"{}","fields":[{{"name":"topic","type":"string"}},)"
      R"({{"name":"partition","type":"int"}},{{"name":"offset","type":"long"}},)"
      R"({{"name":"timestamp","type":{{"type":"long","logicalType":"timestamp-millis"}}}},)"
      R"({{"name":"key","type":["null","bytes"]}},{{"name":"value","type":["null",{}]}},)"
      R"({{"name":"headers","type":{{"type":"array","items":{{"type":"record","name":"{}","fields":[)"
      R"({{"name":"key","type":"string"}},{{"name":"value","type":["null","bytes"]}}]}}}}}}{}]}})",
      kRowName, values ? values->text : R"("bytes")", kHeaderName, values ? kUnparsed : "");
}

RowWriter::RowWriter(std::string_view topic, int32_t partition, const ValueSchema* values, Encode encode)
    : values_(values), encode_(std::move(encode)) {
  put_bytes(place_, as_bytes(topic));
  put_long(place_, partition);
}

void RowWriter::write(const wire::BatchView& batch, const wire::RecordView& record,
                      std::vector<uint8_t>& out) {
  out.insert(out.end(), place_.begin(), place_.end());
  put_long(out, batch.base_offset() + record.offset_delta);
  put_long(out, wire::timestamp_of(batch, record));
  put_nullable_bytes(out, record.key);
  if (!values_) {
    put_nullable_bytes(out, record.value);
    return put_headers(out, record);
  }
  put_long(out, record.value ? 1 : 0);
  const bool fits =
      !record.value || (encode_ ? encode_(record, out) : encoder_.encode(*record.value, *values_, out));
  if (!fits) out.back() = 0;  // null after all
  put_headers(out, record);
  put_nullable_bytes(out, fits ? std::nullopt : record.value);
  if (!fits) ++unparsed_;
}

}  // namespace tributary::formats
