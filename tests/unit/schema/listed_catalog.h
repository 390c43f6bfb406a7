// A catalog with the schemas that a test gives it.
#pragma once
#include <gmock/gmock.h>

#include <map>

#include "tributary/schema/catalog.h"

namespace tributary::schema {

class ListedCatalog final : public Catalog {
 public:
  void add(int32_t id, Type type, std::string_view text) {
    const auto schema = parse(type, text, {});
    ASSERT_TRUE(schema) << schema.error().message;
    schemas_[id] = *schema;
  }

  // Returns a key or value that begins with the id.
  std::string value(int32_t id, std::string_view json) const {
    std::vector<uint8_t> bytes, data;
    append_id(id, bytes);
    const Status status = schemas_.at(id)->from_json(json, "", data);
    EXPECT_TRUE(status) << status.error().message;
    return std::string(as_text(bytes)).append(as_text(data));
  }

  Result<SchemaPtr> find(const SchemaName& name, std::string_view subject) override {
    asked.emplace_back(subject);
    if (!outage.empty()) return fail(Errc::kIo, outage);
    const auto found = schemas_.find(name);
    if (found == schemas_.end()) return fail(Errc::kNotFound, "there is no schema " + to_text(name));
    return found->second;
  }

  Result<SchemaPtr> latest(std::string_view subject) override {
    return latest_id ? find(*latest_id, subject) : Catalog::latest(subject);
  }

  std::optional<int32_t> latest_id;  // of every subject
  std::vector<std::string> asked;    // the subject of each call
  std::string outage;                // why it cannot tell; empty: it can

 private:
  std::map<SchemaName, SchemaPtr> schemas_;
};

}  // namespace tributary::schema
