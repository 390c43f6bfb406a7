// Reads the answers of Azure Blob Storage.
#pragma once
#include "tributary/cloud/api.h"

namespace tributary::azure {

Result<cloud::Page> parse_blobs(ByteView xml);
Result<cloud::Versions> parse_blob_versions(ByteView xml, const std::string& key);
Result<cloud::Page> parse_old_blobs(ByteView xml);

// Explains an answer whose status is not a success. The remedy is kOtherForm if the store does not know the
// version of the API.
cloud::Failure explain_error(cloud::Verb verb, const http::Answer& answer);

}  // namespace tributary::azure
