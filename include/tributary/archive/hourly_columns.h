// Typed columns for values that name a registered schema. A file has the columns of the schemas in its
// records, under the names that the topic's list gives them (archive/topic_columns.h). So the same records
// give the same files at any time. A file without such records has all columns of the list.
//
// One thread.
#pragma once
#include <map>

#include "tributary/archive/registered_keys.h"
#include "tributary/archive/topic_columns.h"
#include "tributary/formats/merged_columns.h"
#include "tributary/formats/row_writer.h"
#include "tributary/schema/catalog.h"
#include "tributary/schema/columns.h"

namespace tributary::archive {

class RegisteredColumns {
 public:
  static constexpr size_t kMostSchemas = 1000;  // records with further ones are not decoded

  // Asks options.catalog for the schemas of the records, and adds their columns to the topic's list. Fails if
  // the catalog cannot tell now. With options.values, it asks only for the schemas of keys.
  Status find(const HourlyTarget& target, const HourlyTopic& topic, ByteView batches,
              const HourlyOptions& options);

  // Null: the values are bytes.
  const formats::ValueSchema* schema() const { return schema_ ? &*schema_ : nullptr; }
  // Why the first schema that was left out gives no columns, and which new columns a query may miss.
  const std::vector<std::string>& warnings() const { return warnings_; }
  // Appends the record's value in that schema, if it fits.
  formats::Fit encode(const wire::RecordView& record, std::vector<uint8_t>& out);
  RegisteredKeys& keys() { return keys_; }

 private:
  // The columns of one schema, or of one message in Protobuf.
  struct Layout {
    schema::SchemaPtr schema;
    std::unique_ptr<schema::Columns> columns;  // null: there are none
    bool is_used = false;                      // a record fits them
    std::optional<size_t> source = {};         // in `merged_`
  };
  using LayoutKey = std::pair<schema::SchemaName, std::string_view>;  // with Schema::message_of()

  Status look_at(ByteView batches, std::string_view topic, const HourlyOptions& options);
  Status look_at(const wire::RecordView& record, std::string_view topic, schema::Catalog& catalog);
  Layout* find_layout(const schema::SchemaName& name, ByteView data);
  Status add_layout(const schema::SchemaName& name, ByteView data, std::string_view topic,
                    schema::Catalog& catalog);
  Status decide(TopicColumns& columns, std::string_view topic, const HourlyOptions& options) const;
  Status merge(Layout& layout, TopicColumns& columns, const HourlyOptions& options);
  void stand_in(const TopicColumns& columns, const HourlyOptions& options);
  void warn_of_new_columns(const TopicColumns& before, const TopicColumns& after);
  void leave_out(const schema::SchemaName& name, const Error& why);
  Status pass_over(const schema::SchemaName& name);

  schema::ColumnStyle style_ = schema::ColumnStyle::kStable;
  std::map<schema::SchemaName, schema::SchemaPtr> schemas_;  // null: there is no such schema
  std::map<LayoutKey, Layout> layouts_;
  std::pair<const LayoutKey, Layout>* last_found_ = nullptr;  // most records are like the one before
  size_t values_ = 0;                                         // that are not null
  formats::MergedColumns merged_;
  std::optional<formats::ValueSchema> schema_;
  std::vector<std::string> warnings_;
  RegisteredKeys keys_;

  schema::Columns::Scratch scratch_;
  std::vector<uint8_t> joined_;
};

}  // namespace tributary::archive
