#include <fmt/format.h>

#include "steps.h"
#include "tributary/base/text.h"

namespace tributary::platform {
namespace {

constexpr Form kSubjectForm{R"(\w[\w./-]{0,254})", "use up to 255 letters, digits and _./-"};
constexpr Form kSchemaTypeForm{"(?i)avro|protobuf|json", "use avro, protobuf or json"};
constexpr Form kLevelForm{"(?i)none|(backward|forward|full)(_transitive)?",
                          "use none, backward, forward or full; the last three also with _transitive"};

using ParsedSchemas = std::map<std::string, schema::SchemaPtr>;  // by subject; null if it is invalid

// Returns null if one of them has an error.
std::optional<std::vector<schema::Import>> read_references(Reader& reader, const YamlNode& fields,
                                                           const ParsedSchemas& earlier,
                                                           DescribedSchema& described) {
  std::vector<schema::Import> imports;
  for (const auto& [name, subject] : reader.entries(field_of(fields, "references"))) {
    const auto found = earlier.find(subject.text);
    if (found == earlier.end())
      reader.error(subject.position,
                   fmt::format("the subject {:?} is not declared before this one", subject.text));
    if (found == earlier.end() || !found->second) return std::nullopt;
    described.references[name] = subject.text;
    imports.push_back({name, found->second});
  }
  return imports;
}

}  // namespace

std::vector<DescribedSchema> read_schemas(Reader& reader, const YamlNode& schemas) {
  std::vector<DescribedSchema> all;
  ParsedSchemas parsed;
  for (const auto& [subject, fields] : reader.entries(&schemas)) {
    reader.check(subject, kSubjectForm, fields.position);
    reader.allow_only(fields, {"schema", "type", "references", "compatibility"});
    DescribedSchema& described = all.emplace_back(DescribedSchema{subject});
    const std::string type = to_upper(reader.text(field_of(fields, "type"), kSchemaTypeForm));
    described.type = schema::type_named(type).value_or(schema::Type::kAvro);
    described.compatibility = to_upper(reader.text(field_of(fields, "compatibility"), kLevelForm));
    auto imports = read_references(reader, fields, parsed, described);
    schema::SchemaPtr& result = parsed[subject];
    const YamlNode* text = reader.required(fields, "schema");
    if (text == nullptr || !imports) continue;
    described.text = text->text;
    const auto schema =
        text->kind == YamlNode::Kind::kScalar
            ? schema::parse(described.type, described.text, std::move(*imports))
            : fail(Errc::kInvalidArgument, "write the schema as a string, in quotes or after |");
    if (!schema)
      reader.error(text->position,
                   fmt::format("the schema of {} is invalid: {}", subject, schema.error().message));
    result = schema.value_or(nullptr);
  }
  return all;
}

}  // namespace tributary::platform
