#include "listing.h"

#include <fmt/format.h>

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

}  // namespace tributary::s3
