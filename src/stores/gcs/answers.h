// Reads the answers of Google Cloud Storage's JSON API.
#pragma once
#include "tributary/cloud/api.h"

namespace tributary::gcs {

Result<cloud::Page> parse_objects(ByteView json);
Result<cloud::Versions> parse_generations(ByteView json, const std::string& key);
Result<cloud::Page> parse_old_generations(ByteView json);
// Checks that the object which the store describes after an upload has the bytes that were sent.
Status check_upload(ByteView json, ByteView content);
// Explains an answer whose status is not a success.
cloud::Failure explain_error(cloud::Verb verb, const http::Answer& answer);

}  // namespace tributary::gcs
