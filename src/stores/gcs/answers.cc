#include "answers.h"

#include <fmt/format.h>

#include "tributary/base/json.h"
#include "tributary/base/parse_number.h"
#include "tributary/cloud/digest.h"

namespace tributary::gcs {
namespace {

using cloud::Verb;

tl::unexpected<Error> no_objects(const std::string& why) {
  return fail(Errc::kIo, "the response is not a list of objects: " + why);
}

// Returns null if there is no such member.
const nlohmann::json& member(const nlohmann::json& object, const char* name) {
  static const nlohmann::json kNull;
  const auto found = object.find(name);
  return found == object.end() ? kNull : *found;
}

// Google reports some limits of rates with 403.
bool has_passing_reason(const nlohmann::json& document) {
  constexpr std::string_view kReasons[] = {"rateLimitExceeded", "userRateLimitExceeded", "backendError",
                                           "internalError"};
  return std::ranges::any_of(member(member(document, "error"), "errors"), [&](const nlohmann::json& error) {
    return std::ranges::count(kReasons, text_or_number(error, "reason")) > 0;
  });
}

std::string_view advice_on(Verb verb, long status) {
  if (status == 401) return "check the service account and its key";
  if (status == 404) return "create the bucket, or correct its name or the endpoint";
  if (status != 403) return "";
  if (cloud::is_put(verb))
    return "allow the service account storage.objects.create and storage.objects.delete, and give a machine "
           "the "
           "access scope storage-rw";
  if (verb == Verb::kGet) return "allow the service account storage.objects.get";
  return verb == Verb::kRemove ? "allow the service account storage.objects.delete"
                               : "allow the service account storage.objects.list";
}

}  // namespace

Result<cloud::Page> parse_objects(ByteView json) {
  const nlohmann::json document = read_json(as_text(json));
  if (text_or_number(document, "kind") != "storage#objects")
    return no_objects("its kind is not storage#objects");
  cloud::Page page;
  for (const nlohmann::json& item : member(document, "items")) {
    std::string name = text_or_number(item, "name");
    const auto size = parse_number<uint64_t>(text_or_number(item, "size"));
    if (name.empty() || !size) return no_objects(fmt::format("'{}' lacks a name or a size", name));
    page.objects.push_back({std::move(name), *size});
  }
  for (const nlohmann::json& prefix : member(document, "prefixes")) {
    if (!prefix.is_string()) return no_objects("a prefix is not a string");
    page.prefixes.push_back(prefix.get<std::string>());
  }
  page.token = text_or_number(document, "nextPageToken");
  page.is_complete = page.token.empty();
  return page;
}

// Google lists the generations of an object from the oldest on, and before all longer names.
Result<cloud::Versions> parse_generations(ByteView json, const std::string& key) {
  const nlohmann::json document = read_json(as_text(json));
  if (text_or_number(document, "kind") != "storage#objects")
    return no_objects("its kind is not storage#objects");
  cloud::Versions versions;
  for (const nlohmann::json& item : member(document, "items")) {
    if (text_or_number(item, "name") != key) continue;
    std::string generation = text_or_number(item, "generation");
    if (generation.empty()) return no_objects(fmt::format("'{}' lacks a generation", key));
    versions.newest_first.push_back({std::move(generation), text_or_number(item, "timeDeleted").empty()});
  }
  std::ranges::reverse(versions.newest_first);
  return versions;
}

Result<cloud::Page> parse_old_generations(ByteView json) {
  const nlohmann::json document = read_json(as_text(json));
  if (text_or_number(document, "kind") != "storage#objects")
    return no_objects("its kind is not storage#objects");
  cloud::Page page;
  for (const nlohmann::json& item : member(document, "items"))
    if (!text_or_number(item, "timeDeleted").empty()) page.objects.push_back({text_or_number(item, "name")});
  page.token = text_or_number(document, "nextPageToken");
  return page;
}

Status check_upload(ByteView json, ByteView content) {
  const std::string stored = text_or_number(read_json(as_text(json)), "crc32c");
  if (stored == cloud::crc32c_base64(content)) return {};
  return fail(Errc::kIo, stored.empty()
                             ? "the response has no checksum, so it does not come from Google Cloud Storage"
                             : "the store received different bytes than were sent");
}

cloud::Failure explain_error(Verb verb, const http::Answer& answer) {
  const std::string_view body = as_text(answer.body);
  const nlohmann::json document = read_json(body);
  // The errors of downloads are plain text.
  const std::string details = document.is_object()    ? text_or_number(member(document, "error"), "message")
                              : body.starts_with('<') ? ""
                                                      : std::string(body);
  const bool is_about_object = (verb == Verb::kGet || verb == Verb::kRemove) && !details.empty() &&
                               !details.starts_with("The specified bucket");
  if (answer.status == 404 && is_about_object) return cloud::no_such_object();
  if (answer.status == 412 && verb == Verb::kPutNew) return cloud::object_exists();
  if (answer.status == 416 && verb == Verb::kGet) return cloud::range_behind_end();
  if (has_passing_reason(document))
    return cloud::refusal(answer.status, "", details, "", cloud::Remedy::kWait);
  return cloud::refusal(answer.status, "", details, advice_on(verb, answer.status),
                        cloud::remedy_for(answer.status));
}

}  // namespace tributary::gcs
