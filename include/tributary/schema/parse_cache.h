// Parses stored schemas with their references when they are first needed, and keeps some. Any thread.
#pragma once
#include <map>

#include "tributary/schema/store.h"

namespace tributary::schema {

// Of all references of a schema, direct or not.
inline constexpr size_t kMostReferences = 1000, kDeepestReference = 50;

class ParseCache {
 public:
  // Fails with kInvalidArgument if the schema or one of its references is missing or invalid.
  Result<SchemaPtr> parsed(const Store& store, const Version& version);
  // Returns the parsed references of a version, which need not be stored.
  Result<std::vector<Import>> imports(const Store& store, const Version& version);
  // Returns a hash of the schema as it is printed here. Another registry may have printed the stored text.
  Result<std::string> fingerprint(const Store& store, const Version& version, Form form);
  static std::string fingerprint(const Schema& schema, Form form);

 private:
  using DefinitionPtr = std::shared_ptr<const Definition>;
  struct Kept {
    Result<SchemaPtr> schema;
    std::map<Form, std::string> fingerprints = {};
  };
  // The references that one call has followed.
  struct Walk {
    const Store& store;
    std::map<DefinitionPtr, SchemaPtr> done = {};
    std::vector<DefinitionPtr> path = {};
  };

  Result<SchemaPtr> parsed(Walk& walk, const Version& version);
  Result<std::vector<Import>> imports(Walk& walk, const Version& version);
  std::optional<Result<SchemaPtr>> kept(const DefinitionPtr& definition);
  void keep(const DefinitionPtr& definition, const Result<SchemaPtr>& schema);

  Mutex mutex_;
  std::map<DefinitionPtr, Kept> kept_ GUARDED_BY(mutex_);
  size_t bytes_ GUARDED_BY(mutex_) = 0;
};

}  // namespace tributary::schema
