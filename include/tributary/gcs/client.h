// A client for a bucket of Google Cloud Storage that uses the JSON API.
#pragma once
#include <string>

#include "tributary/cloud/client.h"
#include "tributary/cloud/identity.h"

namespace tributary::gcs {

struct ClientOptions : cloud::TransportOptions {
  std::string bucket;
  std::string endpoint;        // http(s)://host[:port]
  std::string encryption_key;  // name of a key of Cloud KMS; empty: the bucket's default
  cloud::TokenSource tokens;
};

class Client : public cloud::Client {
 public:
  explicit Client(const ClientOptions& options);
};

}  // namespace tributary::gcs
