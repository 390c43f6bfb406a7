// Where the tokens and keys for Google Cloud Storage come from. Files are read each time. If `file` is empty,
// the environment is asked.
#pragma once
#include <string>

#include "tributary/cloud/identity.h"
#include "tributary/cloud/surroundings.h"
#include "tributary/s3/credentials.h"

namespace tributary::gcs {

// The service account whose key is in `file`, or else in the file GOOGLE_APPLICATION_CREDENTIALS.
cloud::TokenSource service_account_tokens(std::string file, cloud::Surroundings surroundings);

// The service account of the machine or the Kubernetes workload. The metadata server is asked at
// GCE_METADATA_HOST, or else at `metadata_service`.
cloud::TokenSource metadata_tokens(std::string metadata_service, cloud::Surroundings surroundings);

// The HMAC key in `file`, as `gcloud storage hmac create --format=json` prints it, or else that in
// GS_ACCESS_KEY_ID and GS_SECRET_ACCESS_KEY. Only the XML API accepts such keys: use them with s3::Client.
s3::CredentialSource hmac_credentials(std::string file, cloud::Surroundings surroundings);

}  // namespace tributary::gcs
