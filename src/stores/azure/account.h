// The storage account of a client, and how requests to it are signed with its shared key.
#pragma once
#include <string>

#include "tributary/azure/client.h"

namespace tributary::azure {

struct Account {
  std::string name;
  std::string origin;  // http(s)://host[:port]
  std::string path;    // empty, or "/NAME" for an emulator

  bool operator==(const Account&) const = default;
};

// Combines what the options and the credentials say.
Result<Account> find_account(const ClientOptions& options, const Credentials& credentials);

// Returns the header `authorization` for a request that has all its other headers, and `query` as its query.
std::string shared_key_authorization(const http::Request& request, const http::Parameters& query,
                                     const std::string& account, const std::string& key);

}  // namespace tributary::azure
