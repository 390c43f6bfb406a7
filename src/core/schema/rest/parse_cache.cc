#include "tributary/schema/parse_cache.h"

#include <fmt/format.h>

#include "tributary/crypto/hash.h"
#include "tributary/schema/stored.h"

namespace tributary::schema {
namespace {

constexpr size_t kMostParsedSchemas = 4096, kMostParsedBytes = 8 << 20;  // of their texts

tl::unexpected<Error> bad_reference(const Reference& reference, std::string_view why) {
  return fail(Errc::kInvalidArgument, fmt::format("the reference '{}' to version {} of the subject '{}' {}",
                                                  reference.name, reference.version, reference.subject, why));
}

}  // namespace

Result<SchemaPtr> ParseCache::parsed(const Store& store, const Version& version) {
  if (auto known = kept(version.definition)) return std::move(*known);
  Walk walk{store};
  return parsed(walk, version);
}

Result<std::vector<Import>> ParseCache::imports(const Store& store, const Version& version) {
  Walk walk{store};
  return imports(walk, version);
}

std::optional<Result<SchemaPtr>> ParseCache::kept(const DefinitionPtr& definition) {
  const Lock lock(mutex_);
  const auto known = kept_.find(definition);
  if (known == kept_.end()) return std::nullopt;
  return known->second.schema;
}

// It also follows the references of a kept schema, so the limits do not depend on what is kept. A reference
// that is missing may come later, so that failure is not kept.
Result<SchemaPtr> ParseCache::parsed(Walk& walk, const Version& version) {
  const DefinitionPtr& definition = version.definition;
  TRIBUTARY_ASSIGN(std::vector<Import> resolved, imports(walk, version));
  if (auto known = kept(definition)) return std::move(*known);
  Result<SchemaPtr> schema = parse_stored(definition->type, definition->text, std::move(resolved));
  if (!schema)
    schema =
        fail(Errc::kInvalidArgument, fmt::format("version {} of the subject '{}' cannot be parsed: {}",
                                                 version.number, version.subject, schema.error().message));
  keep(definition, schema);
  return schema;
}

Result<std::vector<Import>> ParseCache::imports(Walk& walk, const Version& version) {
  std::vector<Import> found;
  walk.path.push_back(version.definition);
  for (const Reference& reference : version.definition->references) {
    const VersionPtr target = walk.store.resolve(version, reference);
    if (!target) return bad_reference(reference, "leads to no schema");
    if (!walk.done.contains(target->definition)) {
      if (std::ranges::count(walk.path, target->definition) > 0)
        return bad_reference(reference, "forms a cycle");
      if (walk.path.size() > kDeepestReference || walk.done.size() >= kMostReferences)
        return bad_reference(reference, fmt::format("is beyond the limit of {} references on {} levels",
                                                    kMostReferences, kDeepestReference));
      TRIBUTARY_ASSIGN(SchemaPtr schema, parsed(walk, *target));
      walk.done.emplace(target->definition, std::move(schema));
    }
    found.push_back({reference.name, walk.done.at(target->definition)});
  }
  walk.path.pop_back();
  return found;
}

void ParseCache::keep(const DefinitionPtr& definition, const Result<SchemaPtr>& schema) {
  std::map<DefinitionPtr, Kept> dropped;  // after the lock is released
  const Lock lock(mutex_);
  if (kept_.size() >= kMostParsedSchemas || bytes_ >= kMostParsedBytes) {
    dropped.swap(kept_);
    bytes_ = 0;
  }
  if (kept_.emplace(definition, Kept{schema}).second) bytes_ += definition->text.size();
}

std::string ParseCache::fingerprint(const Schema& schema, Form form) {
  return crypto::digest(crypto::Hash::kSha256, schema.print(form));
}

Result<std::string> ParseCache::fingerprint(const Store& store, const Version& version, Form form) {
  Lock lock(mutex_);
  if (const auto known = kept_.find(version.definition);
      known != kept_.end() && known->second.fingerprints.contains(form))
    return known->second.fingerprints.at(form);
  lock.unlock();
  TRIBUTARY_ASSIGN(const SchemaPtr schema, parsed(store, version));
  std::string hash = fingerprint(*schema, form);
  lock.lock();
  if (const auto known = kept_.find(version.definition); known != kept_.end())
    known->second.fingerprints[form] = hash;
  return hash;
}

}  // namespace tributary::schema
