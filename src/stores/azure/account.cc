#include "account.h"

#include <fmt/format.h>

#include "tributary/base/text.h"
#include "tributary/crypto/hash.h"

namespace tributary::azure {

Result<Account> find_account(const ClientOptions& options, const Credentials& credentials) {
  if (!options.account.empty() && !credentials.account.empty() && options.account != credentials.account)
    return fail(Errc::kInvalidArgument, fmt::format("the connection string is for the account {}, not for {}",
                                                    credentials.account, options.account));
  const std::string name = options.account.empty() ? credentials.account : options.account;
  std::string endpoint = options.endpoint.empty() ? credentials.endpoint : options.endpoint;
  if (endpoint.empty() && name.empty())
    return fail(Errc::kInvalidArgument,
                "no storage account is configured: set tributary.archive.azure.account");
  if (endpoint.empty()) endpoint = fmt::format("https://{}.blob.core.windows.net", name);
  auto url = http::parse_url(endpoint);
  // The error does not show the endpoint, which may have a signature in it.
  if (!url || !url->query.empty() || http::encode_path(url->path) != url->path)
    return fail(Errc::kInvalidArgument,
                "the blob endpoint is not of the form http(s)://host[:port][/account]");
  if (url->path.ends_with('/')) url->path.pop_back();
  const std::string in_endpoint =
      url->path.empty() ? url->host.substr(0, url->host.find('.')) : url->path.substr(1);
  return Account{name.empty() ? in_endpoint : name, url->origin(), url->path};
}

std::string shared_key_authorization(const http::Request& request, const http::Parameters& query,
                                     const std::string& account, const std::string& key) {
  http::Headers headers = request.headers;
  if (!request.content.empty()) headers["content-length"] = std::to_string(request.content.size());
  std::string text = request.method + "\n";
  for (const char* name :
       {"content-encoding", "content-language", "content-length", "content-md5", "content-type", "date",
        "if-modified-since", "if-match", "if-none-match", "if-unmodified-since", "range"})
    text += headers[name] + "\n";
  for (const auto& [name, value] : request.headers)
    if (name.starts_with("x-ms-")) text += fmt::format("{}:{}\n", name, value);
  text += fmt::format("/{}{}", account, request.path);
  std::map<std::string, std::string> sorted;
  for (const auto& [name, value] : query) sorted[to_lower(name)] = value;
  for (const auto& [name, value] : sorted) text += fmt::format("\n{}:{}", name, value);
  return fmt::format("SharedKey {}:{}", account, to_base64(crypto::hmac(crypto::Hash::kSha256, key, text)));
}

}  // namespace tributary::azure
