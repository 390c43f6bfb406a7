#include "tributary/azure/client.h"

#include <fmt/chrono.h>

#include "account.h"
#include "answers.h"
#include "tributary/base/mutex.h"
#include "tributary/cloud/digest.h"
#include "tributary/cloud/key_cache.h"

namespace tributary::azure {
namespace {

// The first version in which a listing can begin at a name, and one that older stores know.
constexpr const char *kVersion = "2026-02-06", *kOldVersion = "2021-08-06";

class BlobApi final : public cloud::Api {
 public:
  explicit BlobApi(const ClientOptions& options) : options_(options), keys_(options.credentials) {}

  std::string bucket_url() const override { return "az://" + options_.container; }
  std::string endpoint() const override;
  std::string engine_url() const override;
  Result<cloud::SignedRequest> request_for(const cloud::Call& call, cloud::Time now) override;
  void forget_keys() override { keys_.forget(); }
  cloud::Failure explain(const cloud::Call& call, const http::Request&, const http::Answer& answer,
                         cloud::Time) override {
    cloud::Failure failure = explain_error(call.verb, answer);
    if (failure.remedy == cloud::Remedy::kOtherForm) is_old_ = true;
    return failure;
  }
  Result<cloud::Page> parse_page(ByteView answer) const override { return parse_blobs(answer); }
  // Only the response to an upload shows that the account keeps versions.
  Status check(const cloud::Call& call, const http::Answer& answer) const override {
    if (cloud::is_put(call.verb)) has_versions_ = !answer.header("x-ms-version-id").empty();
    return Api::check(call, answer);
  }
  bool shows_versioning(const http::Answer&) const override { return has_versions_; }
  Result<cloud::Versions> parse_versions(ByteView answer, const std::string& key) const override {
    return parse_blob_versions(answer, key);
  }
  Result<cloud::Page> parse_old_versions(ByteView answer) const override { return parse_old_blobs(answer); }

 private:
  Result<Account> account_for(const Credentials& credentials);
  Account known_account() const;
  http::Parameters listing_query(const cloud::Call& call) const;

  const ClientOptions options_;
  cloud::KeyCache<Credentials> keys_;
  std::atomic<bool> is_old_ = false;  // The store has refused kVersion.
  mutable std::atomic<bool> has_versions_ = false;
  mutable Mutex mutex_;
  std::optional<Account> account_ GUARDED_BY(mutex_);  // of the first request
};

Account BlobApi::known_account() const {
  const Lock lock(mutex_);
  return account_ ? *account_ : find_account(options_, {}).value_or(Account{});
}

std::string BlobApi::endpoint() const {
  const Account account = known_account();
  return account.origin + account.path;
}

// Government clouds have their own domains.
std::string BlobApi::engine_url() const {
  constexpr std::string_view kService = ".blob.";
  const Account account = known_account();
  const size_t service = account.origin.find(kService);
  const std::string domain =
      service == std::string::npos ? "core.windows.net" : account.origin.substr(service + kService.size());
  return fmt::format("abfss://{}@{}.dfs.{}", options_.container, account.name, domain);
}

// A new connection string may bring a new key, but it must not move the archive.
Result<Account> BlobApi::account_for(const Credentials& credentials) {
  TRIBUTARY_ASSIGN(Account account, find_account(options_, credentials));
  const Lock lock(mutex_);
  if (!account_) account_ = account;
  if (account == *account_) return account;
  return fail(
      Errc::kInvalidArgument,
      fmt::format(
          "the connection string now specifies {}{} instead of {}{}: restart the broker if that is intended",
          account.origin, account.path, account_->origin, account_->path));
}

http::Parameters BlobApi::listing_query(const cloud::Call& call) const {
  if (call.verb == cloud::Verb::kListVersions) {
    http::Parameters query{
        {"restype", "container"}, {"comp", "list"}, {"include", "versions"}, {"prefix", call.key}};
    if (!call.token.empty()) query.emplace_back("marker", call.token);
    return query;
  }
  const cloud::ListRequest& listing = call.listing;
  http::Parameters query{
      {"restype", "container"}, {"comp", "list"}, {"maxresults", std::to_string(listing.max_keys)}};
  for (const auto& [name, value] : {std::pair("prefix", listing.prefix),
                                    {"delimiter", listing.delimiter},
                                    {"marker", call.token},
                                    {"startFrom", is_old_ ? "" : cloud::start_from(listing)}})
    if (!value.empty()) query.emplace_back(name, value);
  return query;
}

Result<cloud::SignedRequest> BlobApi::request_for(const cloud::Call& call, cloud::Time now) {
  TRIBUTARY_ASSIGN(const Credentials keys, keys_.get(now));
  TRIBUTARY_ASSIGN(const Account account, account_for(keys));
  const bool lists = call.verb == cloud::Verb::kList || call.verb == cloud::Verb::kListVersions;
  http::Request request = cloud::plain_request(call);
  request.origin = account.origin;
  request.path = account.path + http::encode_path("/" + options_.container + (lists ? "" : "/" + call.key));
  http::Parameters query = lists ? listing_query(call) : http::Parameters();
  if (!call.version.empty()) query.emplace_back("versionid", call.version);
  query.insert(query.end(), keys.signature.begin(), keys.signature.end());
  request.query = http::encode_query(query);
  request.headers["x-ms-version"] = is_old_ ? kOldVersion : kVersion;
  request.headers["x-ms-date"] =
      fmt::format("{:%a, %d %b %Y %H:%M:%S} GMT", fmt::gmtime(std::chrono::system_clock::to_time_t(now)));
  if (cloud::is_put(call.verb)) {
    request.headers["x-ms-blob-type"] = "BlockBlob";
    request.headers["content-type"] = "application/octet-stream";
    request.headers["content-md5"] = cloud::md5_base64(call.content);
  }
  if (call.verb == cloud::Verb::kPutNew) request.headers["if-none-match"] = "*";
  if (!keys.token.empty()) request.headers["authorization"] = "Bearer " + keys.token;
  if (!keys.key.empty())
    request.headers["authorization"] = shared_key_authorization(request, query, account.name, keys.key);
  return cloud::SignedRequest{
      std::move(request),
      std::hash<std::string>()(keys.key + keys.token + http::encode_query(keys.signature))};
}

}  // namespace

Client::Client(const ClientOptions& options) : cloud::Client(std::make_unique<BlobApi>(options), options) {}

}  // namespace tributary::azure
