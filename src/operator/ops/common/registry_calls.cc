#include "common/registry_calls.h"

#include "tributary/base/text.h"
#include "tributary/http/uri.h"
#include "tributary/ops/record.h"

namespace tributary::ops {
namespace {

constexpr size_t kLongestRefusal = 8 << 10;
constexpr int32_t kNotPermitted = 42205, kStillReferenced = 42206;

Errc code_of_refusal(int status, int32_t error_code) {
  if (error_code == kNotPermitted || error_code == kStillReferenced) return Errc::kExists;
  if (status == 401 || status == 403) return Errc::kDenied;
  if (status == 404 && error_code >= 0) return Errc::kNotFound;  // else it is no registry that says so
  if (status == 400 || status == 409 || status == 413 || status == 422) return Errc::kInvalidArgument;
  return Errc::kBusy;
}

int32_t number_or_none(const nlohmann::json& number) {
  return number.is_number_unsigned() && number.get<uint64_t>() <= INT32_MAX ? number.get<int32_t>() : -1;
}

}  // namespace

Result<nlohmann::json> ask_registry(schema::Service& registry, const schema::Call& call) {
  TRIBUTARY_ASSIGN(const schema::Reply reply, registry.call(call));
  nlohmann::json body = read_json(reply.body);
  if (reply.status / 100 == 2) {
    if (body.is_discarded()) return odd_registry_answer();
    return body;
  }
  std::string message = printable(std::string(beginning_of(text_member(body, "message"), kLongestRefusal)));
  if (message.empty())
    message = fmt::format("the schema registry answers with the HTTP status {}", reply.status);
  return fail(code_of_refusal(reply.status, number_member(body, "error_code")), std::move(message));
}

tl::unexpected<Error> odd_registry_answer() {
  return fail(Errc::kCorruption, "the answer is not that of a schema registry; check its URL");
}

std::string subject_path(std::string_view subject) { return "/subjects/" + http::encode_component(subject); }

std::string version_path(std::string_view subject, int32_t version) {
  return fmt::format("{}/versions/{}", subject_path(subject),
                     version == kLatestVersion ? "latest" : std::to_string(version));
}

int32_t number_member(const nlohmann::json& object, const std::string& name) {
  return object.contains(name) ? number_or_none(object[name]) : -1;
}

Result<SchemaVersion> read_schema_version(const nlohmann::json& object) {
  const std::string type_name = text_member(object, "schemaType");
  const auto type = type_name.empty() ? schema::Type::kAvro : schema::type_named(type_name);
  if (!type)
    return fail(Errc::kInvalidArgument,
                fmt::format("the type of schema '{}' is unknown", printable(type_name.substr(0, 40))));
  if (!object.contains("schema")) return odd_registry_answer();
  SchemaVersion found{text_member(object, "subject"), number_member(object, "version"),
                      number_member(object, "id"), *type, text_member(object, "schema")};
  if (object.contains("references")) {
    for (const nlohmann::json& one : object["references"])
      found.references.push_back(
          {text_member(one, "name"), text_member(one, "subject"), number_member(one, "version")});
  }
  return found;
}

Result<SchemaVersion> ask_schema_version(schema::Service& registry, const std::string& target) {
  TRIBUTARY_ASSIGN(const nlohmann::json object, ask_registry(registry, {"GET", target}));
  return read_schema_version(object);
}

Result<std::vector<int32_t>> ask_numbers(schema::Service& registry, const std::string& target) {
  TRIBUTARY_ASSIGN(const nlohmann::json list, ask_registry(registry, {"GET", target}));
  std::vector<int32_t> numbers(list.size());
  std::transform(list.begin(), list.end(), numbers.begin(), number_or_none);
  if (!list.is_array() || std::ranges::count(numbers, -1) > 0) return odd_registry_answer();
  std::ranges::sort(numbers);
  return numbers;
}

}  // namespace tributary::ops
