// Each cluster's registry gives a schema another id, and a key begins with that id. So one key has different
// bytes in each region, and compaction would take it for several keys. A partition of a table therefore uses
// one id for each schema: the first that it has seen. Its positions store these. One thread.
#pragma once
#include <map>

#include "tributary/link/filter.h"
#include "tributary/link/position.h"
#include "tributary/schema/schema.h"

namespace tributary::link {

// Returns the key without what may be a schema id. The record must have a key.
ByteView key_without_id(const wire::RecordView& record);

class KeyIds {
 public:
  // Returns the id that the key must get, or null if it stays as it is. Fails if the catalog cannot tell now.
  Result<std::optional<int32_t>> replacement_for(const wire::RecordView& record, const TopicSchemas& schemas);
  // To be called before each batch, because an id can mean another schema in the next source.
  void forget_schemas() { found_.clear(); }

  std::vector<KeySchema> in_use;

 private:
  struct Found {
    schema::SchemaPtr schema;  // null: the bytes only look like an id
    uint32_t checksum = 0;
  };
  Result<const Found*> find(int32_t id, const TopicSchemas& schemas);

  std::map<int32_t, Found> found_;
};

}  // namespace tributary::link
