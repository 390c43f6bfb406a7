// The typed fields that hourly files have for the records of a schema.
#pragma once
#include "tributary/formats/json_encoder.h"
#include "tributary/schema/schema.h"

namespace tributary::schema {

enum class ColumnStyle : uint8_t {
  kStable,
  // As earlier versions had them. Protobuf's bytes are in base64, its times end at microseconds, and defaults
  // of proto2 are null. In JSON Schema, a choice of several objects is JSON text.
  kPositional,
};

class Columns {
 public:
  // Memory that is reused from record to record, also among several schemas. One thread.
  struct Scratch {
    std::vector<uint8_t> bytes;
    formats::JsonEncoder json;
  };

  virtual ~Columns() = default;
  const formats::ValueSchema& types() const { return *types_; }
  const std::shared_ptr<const formats::ValueSchema>& shared_types() const { return types_; }

  // Returns the value in Avro's encoding by types(), which may be in `scratch`. `data` is as for
  // Schema::to_json(). The result need not be valid: formats::MergedColumns checks it.
  virtual std::optional<ByteView> read(ByteView data, Scratch& scratch) const = 0;
  virtual bool fits(ByteView data, Scratch& scratch) const { return read(data, scratch).has_value(); }

 protected:
  explicit Columns(formats::ValueSchema types)
      : types_(std::make_shared<const formats::ValueSchema>(std::move(types))) {}

 private:
  const std::shared_ptr<const formats::ValueSchema> types_;
};

// Reads an Avro schema of a record that somebody has saved (base/text_input.h), for values that are JSON. Its
// text lacks the attributes for which a reader could refuse a file. Fails with kInvalidArgument and names the
// field if something cannot be used.
Result<formats::ValueSchema> read_schema_file(std::string_view bytes);
// Reads a schema as it stands in the head of an Avro file.
Result<formats::ValueSchema> read_file_head(std::string_view text);

}  // namespace tributary::schema
