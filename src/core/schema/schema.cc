#include "tributary/schema/schema.h"

#include <fmt/format.h>

#include <algorithm>

#include "avro/avro_schema.h"
#include "json/json_schema.h"
#include "protobuf/protobuf_schema.h"
#include "tributary/schema/stored.h"

namespace tributary::schema {
namespace {

constexpr std::string_view kTypeNames[] = {"AVRO", "PROTOBUF", "JSON"};

Result<SchemaPtr> parse_as(Type type, std::string_view text, std::vector<Import> imports, bool is_stored) {
  if (text.size() > kLongestSchema)
    return fail(Errc::kTooLarge,
                fmt::format("the schema has {} bytes, and the limit is {}; split it with references",
                            text.size(), kLongestSchema));
  for (const Import& import : imports) {
    if (import.schema->type() != type)
      return fail(Errc::kInvalidArgument,
                  fmt::format("the reference '{}' is of the type {}, not {}", import.name,
                              name_of(import.schema->type()), name_of(type)));
  }
  switch (type) {
    case Type::kAvro:
      return parse_avro(text, std::move(imports), is_stored);
    case Type::kProtobuf:
      return protobuf::parse(text, std::move(imports), is_stored);
    case Type::kJson:
      return json_schema::parse(text, std::move(imports), is_stored);
  }
  return fail(Errc::kUnsupported, "this type of schema is unknown");
}

}  // namespace

std::string_view name_of(Type type) { return kTypeNames[static_cast<size_t>(type)]; }

std::optional<Type> type_named(std::string_view name) {
  const auto* found = std::ranges::find(kTypeNames, name);
  if (found == std::end(kTypeNames)) return std::nullopt;
  return static_cast<Type>(found - kTypeNames);
}

Result<SchemaPtr> parse(Type type, std::string_view text, std::vector<Import> imports) {
  return parse_as(type, text, std::move(imports), false);
}

Result<SchemaPtr> parse_stored(Type type, std::string_view text, std::vector<Import> imports) {
  return parse_as(type, text, std::move(imports), true);
}

}  // namespace tributary::schema
