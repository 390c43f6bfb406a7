// Turns records into rows, and adds columns for the schemas that it meets. One thread.
#pragma once
#include "rows.h"
#include "tributary/archive/registered_keys.h"
#include "tributary/formats/merged_columns.h"
#include "tributary/schema/columns.h"

namespace tributary::table {

class RowEncoder {
 public:
  // `catalog` may be null. `of_json` is the schema of values that name none.
  RowEncoder(std::string topic, schema::Catalog* catalog, std::optional<formats::ValueSchema> of_json,
             formats::ColumnNames names);

  // Appends the record's row. If the record has changed names(), it appends nothing and returns false: rows
  // from then on have the new columns. Fails if the catalog cannot tell now.
  Result<bool> encode(const Identity& identity, LeaderEpoch epoch, const wire::RecordView& record,
                      std::vector<uint8_t>& out);

  const formats::ColumnNames& names() const { return names_; }
  // Returns how many values have not fitted their schemas since the last call.
  int64_t take_unparsed() { return std::exchange(unparsed_, 0); }

 private:
  // The columns of one schema, or of one message in Protobuf.
  struct Layout {
    std::unique_ptr<schema::Columns> columns;
    std::string fault = {};             // why the table cannot have them
    std::optional<size_t> source = {};  // in `merged_`
  };
  struct KnownSchema {
    schema::SchemaPtr schema;
    std::string fault = {};  // why there is none
    std::map<std::string_view, Layout> layouts = {};
  };
  // What has become of a value. Its typed form is in `typed_`.
  struct Decoded {
    std::optional<int32_t> schema_id = {};
    bool is_typed = false;
    std::string_view error = {};
    bool has_json = false;  // in `json_`
  };

  Result<Decoded> decode(const wire::RecordView& record);
  Decoded decode_json(ByteView value);
  Decoded decode_registered(KnownSchema& known, ByteView data);
  Decoded convert(size_t source, ByteView value, bool is_incomplete);
  Result<KnownSchema*> find_schema(const schema::SchemaName& name);
  bool join(Layout& layout, const std::shared_ptr<const formats::ValueSchema>& types);
  Result<size_t> add_source(const std::shared_ptr<const formats::ValueSchema>& types);
  void put_value(const std::optional<ByteView>& value, const Decoded& decoded, std::vector<uint8_t>& out);

  const std::string topic_;
  schema::Catalog* const catalog_;
  const std::shared_ptr<const formats::ValueSchema> of_json_;
  formats::ColumnNames names_;
  formats::MergedColumns merged_;  // has all columns of `names_`
  bool has_changed_ = false;
  std::map<schema::SchemaName, KnownSchema> schemas_;
  Layout json_layout_;
  archive::RegisteredKeys keys_;
  int64_t unparsed_ = 0;

  schema::Columns::Scratch scratch_;
  std::vector<uint8_t> joined_, typed_;
  std::string json_;
};

}  // namespace tributary::table
