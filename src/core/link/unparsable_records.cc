#include <fmt/format.h>

#include "tributary/link/filter.h"
#include "tributary/schema/catalog.h"
#include "tributary/schema/framing.h"

namespace tributary::link {

std::string why_unparsable(const wire::RecordView& record, const TopicSchemas& schemas) {
  const auto& [catalog, topic] = schemas;
  if (const auto key = catalog != nullptr ? schema::unframe(record, schema::Part::kKey) : std::nullopt) {
    const auto found = catalog->find(key->schema, schema::subject_of(topic, schema::Part::kKey));
    if (!found && found.error().code == Errc::kInvalidArgument)
      return fmt::format("the key refers to schema {}, which cannot be used: {:.500}",
                         schema::to_text(key->schema), found.error().message);
  }
  const auto framed = schema::unframe(record, schema::Part::kValue);
  if (!framed) return "the value is not valid JSON";
  const auto because = [&](std::string_view what, std::string_view reason) {
    return fmt::format("the value refers to schema {}, which {}: {:.500}", schema::to_text(framed->schema),
                       what, reason);
  };
  if (catalog == nullptr) return because("is unknown", "there is no schema registry to ask");
  const auto found = catalog->find(framed->schema, schema::subject_of(topic, schema::Part::kValue));
  if (!found)
    return because(found.error().code == Errc::kNotFound ? "is unknown" : "cannot be used",
                   found.error().message);
  std::vector<uint8_t> joined;
  std::string json;
  const Status decoded = (*found)->to_json(framed->data(joined), json);
  if (!decoded) return because("does not decode it", decoded.error().message);
  return because("decodes it", "the filter could not read it");
}

void UnparsableRecords::add(const FilteredRecord& record) {
  if (count++ > 0) return;
  partition = record.partition;
  offset = record.offset;
  why = why_unparsable(*record.record, record.schemas);
}

void UnparsableRecords::add(const UnparsableRecords& others) {
  if (count == 0) {
    *this = others;
  } else {
    count += others.count;
  }
}

std::string UnparsableRecords::example() const {
  return count == 0 ? "" : fmt::format("partition {}, offset {}: {}", partition, offset, why);
}

}  // namespace tributary::link
