// The queries and answers of ListObjectsV2.
#pragma once
#include "tributary/cloud/api.h"
#include "tributary/http/uri.h"

namespace tributary::s3 {

http::Parameters listing_query(const cloud::ListRequest& request, const std::string& token);
Result<cloud::Page> parse_listing(ByteView xml);

}  // namespace tributary::s3
