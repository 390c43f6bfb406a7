#include "tributary/archive/registered_keys.h"

#include <fmt/format.h>

namespace tributary::archive {

Status RegisteredKeys::look_at(const wire::RecordView& record, std::string_view topic,
                               schema::Catalog& catalog) {
  // Keys that are large numbers begin like ids, each like another one, and a miss makes the registry read.
  constexpr size_t kMostMisses = 50, kMostSchemas = 1000;
  const auto framed = schema::unframe(record, schema::Part::kKey);
  if (!framed) return {};
  if (!schemas_.contains(framed->schema) && misses_ < kMostMisses && schemas_.size() < kMostSchemas) {
    const auto found = catalog.find(framed->schema, schema::subject_of(topic, schema::Part::kKey));
    if (!found && !schema::is_verdict(found.error()))
      return fail(Errc::kBusy, fmt::format("waiting for the schema {} of a key: {}",
                                           schema::to_text(framed->schema), found.error().message));
    if (!found) ++misses_;
    schemas_.emplace(framed->schema, found.value_or(nullptr));
  }
  has_any_ = has_any_ || json_of(record);
  return {};
}

std::optional<std::string_view> RegisteredKeys::json_of(const wire::RecordView& record) {
  const auto framed = schema::unframe(record, schema::Part::kKey);
  const auto known = framed ? schemas_.find(framed->schema) : schemas_.end();
  json_.clear();
  if (known == schemas_.end() || !known->second || !known->second->to_json(framed->data(joined_), json_))
    return std::nullopt;
  return json_;
}

}  // namespace tributary::archive
