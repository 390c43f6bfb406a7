// Typed columns for values that name a registered schema. They follow from the records alone, so the same
// records give the same files at any time. Several versions share merged columns (formats/merged_columns.h).
//
// Readers fail on a folder in which `value` has fields in one file and is bytes in another. So the first
// columns of a partition are noted, and later files have them if none of their records can be decoded:
//
//   CLUSTER/TOPIC/TOPIC-ID/columns-PARTITION   their Avro schema
//
// One thread.
#pragma once
#include <map>

#include "tributary/archive/hourly_files.h"
#include "tributary/archive/segment_object.h"
#include "tributary/formats/json_encoder.h"
#include "tributary/formats/merged_columns.h"
#include "tributary/schema/catalog.h"

namespace tributary::archive {

class RegisteredColumns {
 public:
  static constexpr size_t kMostSchemas = 1000;  // records with further ones are not decoded

  // Asks options.catalog for the schemas of the records. Fails if it cannot tell now.
  Status find(std::string_view topic, ByteView batches, const HourlyOptions& options);
  // Takes the noted columns, if find() has found none.
  Status recall(ObjectStore& store, const PartitionAddress& address, const HourlyOptions& options);
  // Notes what find() has found, unless the partition has a note.
  Status note(ObjectStore& store, const PartitionAddress& address) const;

  // Null: the values are bytes.
  const formats::ValueSchema* schema() const { return schema_ ? &*schema_ : nullptr; }
  // Why the first schema that was left out gives no columns. Empty: none was left out.
  const std::string& warning() const { return warning_; }
  // Appends the record's value in that schema. Returns false if it does not fit.
  bool encode(const wire::RecordView& record, std::vector<uint8_t>& out);

 private:
  // The columns of one schema, or of one message in Protobuf.
  struct Layout {
    schema::SchemaPtr schema;
    std::shared_ptr<const formats::ValueSchema> columns;  // null: there are none
    bool is_used = false;                                 // a record fits them
    std::optional<size_t> source = {};                    // in `merged_`
  };
  using LayoutKey = std::pair<schema::SchemaName, std::string_view>;  // with Schema::message_of()

  Status look_at(const wire::RecordView& record, std::string_view topic, schema::Catalog& catalog);
  // Returns the value in the encoding of the layout's columns.
  std::optional<ByteView> read(const Layout& layout, ByteView data);
  Status merge(Layout& layout, const HourlyOptions& options);
  void leave_out(const schema::SchemaName& name, const Error& why);
  Status pass_over(const schema::SchemaName& name);

  std::map<schema::SchemaName, schema::SchemaPtr> schemas_;  // null: there is no such schema
  std::map<LayoutKey, Layout> layouts_;
  formats::MergedColumns merged_;
  std::optional<formats::ValueSchema> schema_;
  std::string warning_;

  formats::JsonEncoder encoder_;
  std::string json_;
  std::vector<uint8_t> joined_, encoded_;
};

}  // namespace tributary::archive
