#include "tributary/registry/remote_schemas.h"

#include <fmt/format.h>

#include "tributary/base/text.h"
#include "tributary/http/uri.h"
#include "tributary/schema/names.h"
#include "tributary/schema/stored.h"

namespace tributary::registry {
namespace {

constexpr size_t kLongestRefusal = 8 << 10;
constexpr size_t kMostRemoteSchemas = 2000, kMostRemoteBytes = 16 << 20, kDeepestRemoteReference = 100;

Errc code_of_refusal(int status, int32_t error_code) {
  constexpr int32_t kNotPermitted = 42205, kStillReferenced = 42206;
  if (error_code == kNotPermitted || error_code == kStillReferenced) return Errc::kExists;
  if (status == 401 || status == 403) return Errc::kDenied;
  if (status == 404 && error_code >= 0) return Errc::kNotFound;  // else it is no registry that says so
  if (status == 400 || status == 409 || status == 413 || status == 422) return Errc::kInvalidArgument;
  return Errc::kBusy;
}

std::string target_of(const schema::SchemaName& name, std::string_view subject) {
  return fmt::format("/schemas/{}/{}{}{}", std::holds_alternative<int32_t>(name) ? "ids" : "guids",
                     schema::to_text(name),
                     subject.empty() ? "" : "?subject=", http::encode_component(subject));
}

}  // namespace

Result<nlohmann::json> ask_registry(schema::Service& registry, const schema::Call& call) {
  TRIBUTARY_ASSIGN(const schema::Reply reply, registry.call(call));
  nlohmann::json body = read_json(reply.body);
  if (reply.status / 100 == 2) {
    if (body.is_discarded()) return odd_answer();
    return body;
  }
  std::string message = printable(text_member(body, "message").substr(0, kLongestRefusal));
  if (message.empty())
    message = fmt::format("the schema registry responded with HTTP status {}", reply.status);
  return fail(code_of_refusal(reply.status, number_member(body, "error_code")), std::move(message));
}

tl::unexpected<Error> odd_answer() {
  return fail(Errc::kCorruption, "the response is not from a schema registry; check its URL");
}

std::string subject_path(std::string_view subject) { return "/subjects/" + http::encode_component(subject); }

std::string version_path(std::string_view subject, int32_t version) {
  return fmt::format("{}/versions/{}", subject_path(subject),
                     version == -1 ? "latest" : std::to_string(version));
}

int32_t number_in(const nlohmann::json& value) {
  return value.is_number_unsigned() && value.get<uint64_t>() <= INT32_MAX ? value.get<int32_t>() : -1;
}

int32_t number_member(const nlohmann::json& object, const std::string& name) {
  return object.contains(name) ? number_in(object[name]) : -1;
}

Result<schema::Definition> read_definition(const nlohmann::json& object) {
  const std::string type_name = text_member(object, "schemaType");
  const auto type = type_name.empty() ? schema::Type::kAvro : schema::type_named(type_name);
  if (!type)
    return fail(Errc::kInvalidArgument,
                fmt::format("the type of schema '{}' is unknown", printable(type_name.substr(0, 40))));
  if (!object.contains("schema")) return odd_answer();
  schema::Definition found{*type, text_member(object, "schema"), {}, {}, {}};
  if (object.contains("references")) {
    for (const nlohmann::json& one : object["references"])
      found.references.push_back(
          {text_member(one, "name"), text_member(one, "subject"), number_member(one, "version")});
  }
  return found;
}

schema::SchemaPtr RemoteSchemas::kept(const schema::SchemaName& name, std::string_view subject) const {
  const auto known = schemas_.find(target_of(name, subject));
  return known == schemas_.end() ? nullptr : known->second;
}

Result<schema::SchemaPtr> RemoteSchemas::fetch(const schema::SchemaName& name, std::string_view subject) {
  if (schemas_.size() >= kMostRemoteSchemas || bytes_ >= kMostRemoteBytes) {
    schemas_.clear();
    bytes_ = 0;
  }
  loads_ = 0;
  return load(target_of(name, subject), subject, 0);
}

// A reference stays in the context of the subject that has it, unless it names one.
Result<schema::SchemaPtr> RemoteSchemas::load(const std::string& target, std::string_view subject,
                                              size_t depth) {
  if (const auto known = schemas_.find(target); known != schemas_.end()) return known->second;
  if (depth > kDeepestRemoteReference || ++loads_ > kMostRemoteSchemas || bytes_ > 2 * kMostRemoteBytes)
    return fail(Errc::kInvalidArgument,
                "the schema's references are circular, or there are too many of them");
  TRIBUTARY_ASSIGN(const nlohmann::json object, ask_registry(registry_, {"GET", target}));
  TRIBUTARY_ASSIGN(const schema::Definition found, read_definition(object));
  const std::string own = text_member(object, "subject");
  std::vector<schema::Import> imports;
  for (const schema::Reference& reference : found.references) {
    const std::string other =
        schema::qualified(schema::context_of(own.empty() ? subject : own), reference.subject);
    TRIBUTARY_ASSIGN(schema::SchemaPtr imported,
                     load(version_path(other, reference.version) + "?deleted=true", other, depth + 1));
    imports.push_back({reference.name, std::move(imported)});
  }
  auto parsed = schema::parse_stored(found.type, found.text, std::move(imports));
  if (!parsed) return fail(Errc::kInvalidArgument, "the schema cannot be read: " + parsed.error().message);
  bytes_ += found.text.size();
  return schemas_[target] = std::move(*parsed);
}

}  // namespace tributary::registry
