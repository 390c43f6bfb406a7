// A client for object stores with the S3 API, and for Google Cloud Storage's dialect of it.
#pragma once
#include <string>

#include "tributary/cloud/client.h"
#include "tributary/s3/credentials.h"

namespace tributary::s3 {

// With which checksum a store verifies an upload.
enum class Checksum {
  kAuto,  // CRC32C, and MD5 once the store has refused that
  kCrc32c,
  kMd5,
  kNone,
};

struct ClientOptions : cloud::TransportOptions {
  std::string bucket;
  std::string region = "us-east-1";
  bool region_is_guess = false;  // The client changes to the region that the store names.
  std::string endpoint;          // http(s)://host[:port]; empty: AWS
  bool is_google = false;        // An endpoint below googleapis.com implies this.
  bool path_style = false;       // The bucket stands in the path instead of the host name.
  bool signs_payload = true;     // only matters without TLS
  Checksum checksum = Checksum::kAuto;
  std::string encryption;      // x-amz-server-side-encryption: AES256, aws:kms; empty: the bucket's default
  std::string encryption_key;  // id of the KMS key
  std::string owner;           // id of the account that must own the bucket; empty: any
  CredentialSource credentials;
};

class Client : public cloud::Client {
 public:
  explicit Client(const ClientOptions& options);
};

}  // namespace tributary::s3
