#include "listing.h"

#include <fmt/format.h>

#include <algorithm>
#include <pugixml.hpp>

#include "tributary/base/parse_number.h"

namespace tributary::s3 {
namespace {

tl::unexpected<Error> no_listing(const std::string& why) {
  return fail(Errc::kIo, "the response is not a list of objects: " + why);
}

class ListingReader {
 public:
  explicit ListingReader(pugi::xml_node root)
      : root_(root), is_encoded_(std::string_view(root.child_value("EncodingType")) == "url") {}

  Result<cloud::Page> read() const {
    cloud::Page listing;
    for (const pugi::xml_node node : root_.children("Contents")) {
      TRIBUTARY_ASSIGN(std::string key, text(node, "Key"));
      const auto size = parse_number<uint64_t>(node.child_value("Size"));
      if (!size) return no_listing(fmt::format("'{}' has no size", key));
      listing.objects.push_back({std::move(key), *size});
    }
    for (const pugi::xml_node node : root_.children("CommonPrefixes")) {
      TRIBUTARY_ASSIGN(std::string prefix, text(node, "Prefix"));
      listing.prefixes.push_back(std::move(prefix));
    }
    listing.is_complete = std::string_view(root_.child_value("IsTruncated")) != "true";
    listing.token = root_.child_value("NextContinuationToken");
    return listing;
  }

  // The key itself sorts before all others that begin with it.
  Result<cloud::Versions> read_versions(const std::string& key) const {
    cloud::Versions versions{{}, std::string_view(root_.child_value("IsTruncated")) != "true"};
    for (const pugi::xml_node node : root_.children()) {
      const std::string_view kind = node.name();
      if (kind != "Version" && kind != "DeleteMarker") continue;
      TRIBUTARY_ASSIGN(const std::string found, text(node, "Key"));
      versions.is_complete |= found > key;
      if (found != key) continue;
      const std::string id = node.child_value("VersionId");
      if (id.empty()) return no_listing(fmt::format("a version of '{}' has no ID", key));
      versions.newest_first.push_back(
          {id, std::string_view(node.child_value("IsLatest")) != "false", kind == "DeleteMarker"});
    }
    // Some stores list the deletions after the other versions.
    auto& all = versions.newest_first;
    if (const auto current = std::ranges::find_if(all, &cloud::Version::is_current); current != all.end())
      std::rotate(all.begin(), current, current + 1);
    return versions;
  }

  Result<cloud::Page> read_old_versions() const {
    cloud::Page page;
    for (const pugi::xml_node node : root_.children("Version")) {
      if (std::string_view(node.child_value("IsLatest")) != "false") continue;
      TRIBUTARY_ASSIGN(page.objects.emplace_back().key, text(node, "Key"));
    }
    if (std::string_view(root_.child_value("IsTruncated")) != "true") return page;
    TRIBUTARY_ASSIGN(const std::string key, text(root_, "NextKeyMarker"));
    page.token = fmt::format("{} {}", root_.child_value("NextVersionIdMarker"), key);
    return page;
  }

 private:
  Result<std::string> text(pugi::xml_node node, const char* name) const {
    const std::string written = node.child_value(name);
    const auto decoded = is_encoded_ ? http::decode_uri(written) : written;
    if (!decoded || decoded->empty()) return no_listing(fmt::format("'{}' is not a valid {}", written, name));
    return *decoded;
  }

  const pugi::xml_node root_;
  const bool is_encoded_;
};

Result<pugi::xml_node> load_versions(ByteView xml, pugi::xml_document& document) {
  document.load_buffer(xml.data(), xml.size(), pugi::parse_default | pugi::parse_ws_pcdata_single);
  const pugi::xml_node root = document.child("ListVersionsResult");
  if (!root) return fail(Errc::kInvalidArgument, "the store does not list versions");
  return root;
}

}  // namespace

http::Parameters listing_query(const cloud::ListRequest& request, const std::string& token) {
  http::Parameters query{{"list-type", "2"},
                         {"encoding-type", "url"},  // XML cannot hold every character that a key may have
                         {"max-keys", std::to_string(request.max_keys)}};
  for (const auto& [name, value] : {std::pair("prefix", request.prefix),
                                    {"delimiter", request.delimiter},
                                    {"continuation-token", token},
                                    {"start-after", cloud::start_after(request)}})
    if (!value.empty()) query.emplace_back(name, value);
  return query;
}

Result<cloud::Page> parse_listing(ByteView xml) {
  pugi::xml_document document;
  const auto parsed =
      document.load_buffer(xml.data(), xml.size(), pugi::parse_default | pugi::parse_ws_pcdata_single);
  if (!parsed) return no_listing(fmt::format("{} at byte {}", parsed.description(), parsed.offset));
  const pugi::xml_node root = document.child("ListBucketResult");
  if (!root) return no_listing(fmt::format("it begins with <{}>", document.first_child().name()));
  return ListingReader(root).read();
}

http::Parameters versions_query(const std::string& prefix, const std::string& token) {
  http::Parameters query{
      {"encoding-type", "url"}, {"max-keys", "1000"}, {"prefix", prefix}, {"versions", ""}};
  const size_t blank = token.find(' ');
  if (!token.empty()) query.emplace_back("key-marker", token.substr(blank + 1));
  if (!token.empty() && blank > 0) query.emplace_back("version-id-marker", token.substr(0, blank));
  return query;
}

Result<cloud::Page> parse_old_versions(ByteView xml) {
  pugi::xml_document document;
  TRIBUTARY_ASSIGN(const pugi::xml_node root, load_versions(xml, document));
  return ListingReader(root).read_old_versions();
}

Result<cloud::Versions> parse_version_listing(ByteView xml, const std::string& key) {
  pugi::xml_document document;
  TRIBUTARY_ASSIGN(const pugi::xml_node root, load_versions(xml, document));
  return ListingReader(root).read_versions(key);
}

}  // namespace tributary::s3
