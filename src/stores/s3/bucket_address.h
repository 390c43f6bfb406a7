// Where the requests for a bucket go.
#pragma once
#include <string>

#include "tributary/base/result.h"
#include "tributary/s3/client.h"

namespace tributary::s3 {

struct BucketAddress {
  std::string scheme;  // http or https
  std::string host;    // with the port if it is not the scheme's own
  std::string path;    // encoded, before the key: "/" or "/bucket/"
};

Result<BucketAddress> bucket_address(const ClientOptions& options, const std::string& region);
// Returns the configured endpoint, or else that of AWS in the region.
std::string endpoint_of(const ClientOptions& options, const std::string& region);

// Returns true for the endpoints of Google Cloud Storage.
bool is_googles(const std::string& endpoint);
// Returns true if `text` can be a part of a host name, as the name of a region must.
bool is_region_name(std::string_view text);

}  // namespace tributary::s3
