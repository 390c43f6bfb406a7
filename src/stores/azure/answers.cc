#include "answers.h"

#include <fmt/format.h>

#include <pugixml.hpp>

#include "tributary/base/parse_number.h"
#include "tributary/http/uri.h"

namespace tributary::azure {
namespace {

using cloud::Remedy;
using cloud::Verb;

tl::unexpected<Error> no_blobs(const std::string& why) {
  return fail(Errc::kIo, "the response is not a list of blobs: " + why);
}

// Names with characters that XML cannot hold are percent-encoded.
Result<std::string> name_in(pugi::xml_node entry) {
  const pugi::xml_node name = entry.child("Name");
  const std::string written = name.child_value();
  const auto decoded = name.attribute("Encoded").as_bool() ? http::decode_uri(written) : written;
  if (!decoded || decoded->empty()) return no_blobs(fmt::format("'{}' is not a valid name", written));
  return *decoded;
}

Result<pugi::xml_node> load_listing(ByteView xml, pugi::xml_document& document) {
  const auto parsed =
      document.load_buffer(xml.data(), xml.size(), pugi::parse_default | pugi::parse_ws_pcdata_single);
  if (!parsed) return no_blobs(fmt::format("{} at byte {}", parsed.description(), parsed.offset));
  const pugi::xml_node root = document.child("EnumerationResults");
  if (!root) return no_blobs(fmt::format("it begins with <{}>", document.first_child().name()));
  return root;
}

struct KnownError {
  std::string_view code;
  Remedy remedy;
  std::string_view advice = "";
};
constexpr KnownError kKnownErrors[] = {
    {"AccountRequiresHttps", Remedy::kNone, "use an https:// endpoint"},
    {"AuthenticationFailed", Remedy::kNewKeys,
     "check the account's name, the key or signature and its expiry, and this machine's clock"},
    {"AuthorizationFailure", Remedy::kNewKeys,
     "check the key or signature, and that the account's firewall allows this machine"},
    {"BlobArchived", Remedy::kNone,
     "the blob is in the archive tier; rehydrate it, and make sure that no lifecycle rule moves the archive "
     "to that tier"},
    {"BlobBeingRehydrated", Remedy::kNone, "wait until the blob has left the archive tier"},
    {"ContainerNotFound", Remedy::kNone, "create the container, or correct its name"},
    {"InvalidAuthenticationInfo", Remedy::kNewKeys,
     "check the key, or that the identity belongs to the account's tenant"},
    {"KeyBasedAuthenticationNotPermitted", Remedy::kNewKeys,
     "set tributary.archive.azure.credentials to identity"},
    {"Md5Mismatch", Remedy::kWait},
};

std::string advice_on_permission(Verb verb) {
  const char* const right = cloud::is_put(verb)     ? "write (w)"
                            : verb == Verb::kGet    ? "read (r)"
                            : verb == Verb::kRemove ? "delete (d)"
                                                    : "list (l)";
  return fmt::format(
      "give the identity the role Storage Blob Data Contributor, or the shared access signature the "
      "permission to {}",
      right);
}

}  // namespace

Result<cloud::Page> parse_blobs(ByteView xml) {
  pugi::xml_document document;
  TRIBUTARY_ASSIGN(const pugi::xml_node root, load_listing(xml, document));
  cloud::Page page;
  for (const pugi::xml_node entry : root.child("Blobs").children()) {
    const std::string_view kind = entry.name();
    if (kind != "Blob" && kind != "BlobPrefix") continue;
    TRIBUTARY_ASSIGN(std::string name, name_in(entry));
    const pugi::xml_node properties = entry.child("Properties");
    // Such an account lists "a/x" before "a-b/x", so a listing that goes on after a key would skip blobs.
    if (*properties.child_value("ResourceType") != '\0')
      return fail(
          Errc::kInvalidArgument,
          "the account has a hierarchical namespace (Data Lake Storage), which does not list blobs in the "
          "order of their names: use an account without one");
    if (kind == "BlobPrefix") {
      page.prefixes.push_back(std::move(name));
      continue;
    }
    const auto size = parse_number<uint64_t>(properties.child_value("Content-Length"));
    if (!size) return no_blobs(fmt::format("'{}' has no size", name));
    page.objects.push_back({std::move(name), *size});
  }
  page.token = root.child_value("NextMarker");
  page.is_complete = page.token.empty();
  return page;
}

// Azure lists the versions of a blob from the oldest on, and before all longer names.
Result<cloud::Versions> parse_blob_versions(ByteView xml, const std::string& key) {
  pugi::xml_document document;
  TRIBUTARY_ASSIGN(const pugi::xml_node root, load_listing(xml, document));
  cloud::Versions versions;
  for (const pugi::xml_node blob : root.child("Blobs").children("Blob")) {
    TRIBUTARY_ASSIGN(const std::string name, name_in(blob));
    if (std::string id = blob.child_value("VersionId"); name == key && !id.empty())
      versions.newest_first.push_back({std::move(id), blob.child("IsCurrentVersion").text().as_bool()});
  }
  std::ranges::reverse(versions.newest_first);
  return versions;
}

Result<cloud::Page> parse_old_blobs(ByteView xml) {
  pugi::xml_document document;
  TRIBUTARY_ASSIGN(const pugi::xml_node root, load_listing(xml, document));
  cloud::Page page;
  for (const pugi::xml_node blob : root.child("Blobs").children("Blob")) {
    if (*blob.child_value("VersionId") == '\0' || blob.child("IsCurrentVersion").text().as_bool()) continue;
    TRIBUTARY_ASSIGN(page.objects.emplace_back().key, name_in(blob));
  }
  page.token = root.child_value("NextMarker");
  return page;
}

cloud::Failure explain_error(Verb verb, const http::Answer& answer) {
  pugi::xml_document document;
  document.load_buffer(answer.body.data(), answer.body.size());
  const pugi::xml_node error = document.child("Error");
  std::string code = error.child_value("Code");
  if (code.empty()) code = answer.header("x-ms-error-code");
  if (code == "BlobNotFound" && (verb == Verb::kGet || verb == Verb::kRemove)) return cloud::no_such_object();
  if ((code == "BlobAlreadyExists" || code == "ConditionNotMet") && verb == Verb::kPutNew)
    return cloud::object_exists();
  if (answer.status == 416 && verb == Verb::kGet) return cloud::range_behind_end();

  const std::string_view details = error.child_value("Message");
  const auto* const known = std::ranges::find(kKnownErrors, code, &KnownError::code);
  if (known != std::end(kKnownErrors))
    return cloud::refusal(answer.status, code, details, known->advice, known->remedy);
  Remedy remedy = cloud::remedy_for(answer.status);
  std::string advice;
  if (code == "AuthorizationPermissionMismatch") advice = advice_on_permission(verb);
  if (code.empty() && remedy != Remedy::kWait) advice = "is the endpoint that of Azure Blob Storage?";
  const bool is_about_version = std::string_view(error.child_value("HeaderName")) == "x-ms-version" ||
                                details.find("API version") != std::string_view::npos;
  if (code == "InvalidHeaderValue" && is_about_version) remedy = Remedy::kOtherForm;
  return cloud::refusal(answer.status, code, details, advice, remedy);
}

}  // namespace tributary::azure
