// Asks a registry for the schemas that records name, and keeps them. Unlike other catalogs, it is for one
// thread.
//
// Each record may name another id, and a registry may be slow to fail. So for a few seconds it does not ask
// again for what it has missed, and it does not ask at all after a failure or many misses.
#pragma once
#include <functional>
#include <map>

#include "tributary/registry/remote_schemas.h"
#include "tributary/schema/catalog.h"

namespace tributary::ops {

class RegistryCatalog final : public schema::Catalog {
 public:
  static constexpr TimestampMs kPauseMs = 5000;
  static constexpr size_t kMostMisses = 100;

  RegistryCatalog(schema::Service& registry, std::function<TimestampMs()> now)
      : remote_(registry), now_(std::move(now)) {}

  Result<schema::SchemaPtr> find(const schema::SchemaName& name, std::string_view subject) override;

 private:
  registry::RemoteSchemas remote_;
  const std::function<TimestampMs()> now_;
  std::map<std::pair<schema::SchemaName, std::string>, Error> misses_;  // with the subject
  std::optional<Error> failure_;
  TimestampMs forget_at_ = 0;  // `misses_` and `failure_`
};

}  // namespace tributary::ops
