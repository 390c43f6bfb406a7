// A client for a container of Azure Blob Storage. Objects are block blobs.
#pragma once
#include <string>

#include "tributary/azure/credentials.h"
#include "tributary/cloud/client.h"

namespace tributary::azure {

struct ClientOptions : cloud::TransportOptions {
  std::string container;
  std::string account;   // empty: that of the credentials, or of the endpoint
  std::string endpoint;  // http(s)://host[:port][/account]; empty: that of the credentials, or of the account
  CredentialSource credentials;
};

class Client : public cloud::Client {
 public:
  explicit Client(const ClientOptions& options);
};

}  // namespace tributary::azure
