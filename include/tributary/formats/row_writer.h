// Turns Kafka's records into the rows of hourly files, in Avro's binary encoding. One thread.
#pragma once
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "tributary/formats/json_encoder.h"
#include "tributary/formats/value_schema.h"
#include "tributary/wire/record_batch.h"

namespace tributary::formats {

// The names of Avro types that every file defines.
inline constexpr std::string_view kRowName = "KafkaRecord", kHeaderName = "KafkaHeader";
inline constexpr std::string_view kRowTypes[] = {kRowName, kHeaderName};

// Returns what the column `timestamp` has: the nearest time within the years 1 to 9999.
TimestampMs row_time(TimestampMs of_record);

// Appends the column `headers`.
void put_headers(std::vector<uint8_t>& out, const wire::RecordView& record);

// Returns the rows' Avro schema. `values` says what the values are; null: bytes.
std::string row_schema(const ValueSchema* values, bool has_key_json);
ValueSchema row_types(const ValueSchema* values, bool has_key_json);  // the same, without the text

// How much of a value its typed columns hold.
enum class Fit : uint8_t { kNothing, kPart, kAll };

class RowWriter {
 public:
  // Appends the value of a record in the values' schema. If it does not fit, it appends nothing.
  using Encode = std::function<Fit(const wire::RecordView&, std::vector<uint8_t>&)>;

  using KeyJson = std::function<std::optional<std::string_view>(const wire::RecordView&)>;

  // Without `encode`, values with a schema are JSON. With `key_json`, rows end in a column of that name.
  RowWriter(std::string_view topic, int32_t partition, const ValueSchema* values, Encode encode = {},
            KeyJson key_json = {});

  // Appends one row to `out`.
  void write(const wire::BatchView& batch, const wire::RecordView& record, std::vector<uint8_t>& out);
  uint64_t unparsed() const { return unparsed_; }  // how many values did not fit the schema

 private:
  void put_value_and_headers(const wire::RecordView& record, std::vector<uint8_t>& out);
  Fit put_value(const wire::RecordView& record, std::vector<uint8_t>& out);

  const ValueSchema* values_;
  JsonEncoder encoder_;
  Encode encode_;
  KeyJson key_json_;
  std::vector<uint8_t> place_;  // topic and partition, which all rows begin with
  uint64_t unparsed_ = 0;
};

}  // namespace tributary::formats
