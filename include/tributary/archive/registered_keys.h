// Keys that name a registered schema, as JSON. A tombstone has nothing else by which a query could apply it.
// One thread.
#pragma once
#include <map>

#include "tributary/schema/catalog.h"

namespace tributary::archive {

class RegisteredKeys {
 public:
  // Asks for the schema of the record's key. Fails if the catalog cannot tell now.
  Status look_at(const wire::RecordView& record, std::string_view topic, schema::Catalog& catalog);
  // Returns whether one of those keys can be decoded.
  bool has_any() const { return has_any_; }
  // The result is valid until the next call.
  std::optional<std::string_view> json_of(const wire::RecordView& record);

 private:
  std::map<schema::SchemaName, schema::SchemaPtr> schemas_;  // null: there is no such schema
  size_t misses_ = 0;
  bool has_any_ = false;
  std::vector<uint8_t> joined_;
  std::string json_;
};

}  // namespace tributary::archive
