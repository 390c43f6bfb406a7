// The schemas that a thread's filters have used. A catalog takes a lock, so it is not asked for each record.
#pragma once
#include <vector>

#include "tributary/link/filter.h"
#include "tributary/schema/catalog.h"

namespace tributary::link {

class FilterSchemas {
 public:
  // Fails as the catalog does. The schema lives until keep_few() or clear().
  Result<const schema::Schema*> find(const TopicSchemas& of, schema::Part part,
                                     const schema::SchemaName& name) {
    if (of.catalog != catalog_ || of.topic != topic_) {
      clear();
      catalog_ = of.catalog;
      topic_ = of.topic;
    }
    for (const Found& found : found_)
      if (found.part == part && found.name == name) return found.schema.get();
    TRIBUTARY_ASSIGN(schema::SchemaPtr schema, catalog_->find(name, schema::subject_of(topic_, part)));
    return found_.emplace_back(Found{name, part, std::move(schema)}).schema.get();
  }

  void keep_few() {
    if (found_.size() > kMost) clear();
  }
  void clear() { found_.clear(); }

 private:
  static constexpr size_t kMost = 64;

  struct Found {
    schema::SchemaName name;
    schema::Part part;
    schema::SchemaPtr schema;
  };

  schema::Catalog* catalog_ = nullptr;
  std::string topic_;
  std::vector<Found> found_;
};

}  // namespace tributary::link
