#include "tributary/link/key_ids.h"

#include <algorithm>

#include "tributary/base/crc32c.h"
#include "tributary/schema/catalog.h"

namespace tributary::link {
namespace {

constexpr size_t kMostKeySchemas = 64;  // each position has them

uint32_t checksum_of(const schema::Schema& schema, uint32_t before, std::set<const schema::Schema*>& seen) {
  uint32_t checksum = crc32c_extend(before, as_bytes(schema.print(schema::Form::kNormalized)));
  for (const schema::Import& one : schema.imports()) {
    if (seen.insert(one.schema.get()).second) checksum = checksum_of(*one.schema, checksum, seen);
  }
  return checksum;
}

}  // namespace

ByteView key_without_id(const wire::RecordView& record) {
  const auto framed = schema::unframe(*record.key);
  return framed ? framed->rest : *record.key;
}

Result<const KeyIds::Found*> KeyIds::find(int32_t id, const TopicSchemas& schemas) {
  if (const auto known = found_.find(id); known != found_.end()) return &known->second;
  const auto schema = schemas.catalog->find(id, schema::subject_of(schemas.topic, schema::Part::kKey));
  if (!schema && !schema::is_verdict(schema.error())) return tl::unexpected(schema.error());
  std::set<const schema::Schema*> seen;
  return &(found_[id] = schema ? Found{*schema, checksum_of(**schema, 0, seen)} : Found{});
}

Result<std::optional<int32_t>> KeyIds::replacement_for(const wire::RecordView& record,
                                                       const TopicSchemas& schemas) {
  const auto framed = schemas.catalog != nullptr ? schema::unframe(record, schema::Part::kKey) : std::nullopt;
  if (!framed || framed->rest.size() == record.key->size()) return std::nullopt;  // or a header has the id
  const int32_t id = std::get<int32_t>(framed->schema);
  TRIBUTARY_ASSIGN(const Found* found, find(id, schemas));
  if (!found->schema) return std::nullopt;
  const auto first = std::ranges::find(in_use, found->checksum, &KeySchema::checksum);
  if (first != in_use.end() && first->id == id) return std::nullopt;
  // A binary key can begin like an id by chance.
  if (std::string json; !found->schema->to_json(framed->rest, json)) return std::nullopt;
  if (first != in_use.end()) return first->id;
  if (in_use.size() < kMostKeySchemas) in_use.push_back({found->checksum, id});
  return std::nullopt;
}

}  // namespace tributary::link
