// The queries and answers of ListObjectsV2 and ListObjectVersions.
#pragma once
#include "tributary/cloud/api.h"
#include "tributary/http/uri.h"

namespace tributary::s3 {

http::Parameters listing_query(const cloud::ListRequest& request, const std::string& token);
Result<cloud::Page> parse_listing(ByteView xml);

http::Parameters versions_query(const std::string& prefix, const std::string& token);
Result<cloud::Page> parse_old_versions(ByteView xml);
// Leaves out the versions of other keys.
Result<cloud::Versions> parse_version_listing(ByteView xml, const std::string& key);

}  // namespace tributary::s3
