#include "tributary/s3/client.h"

#include <fmt/format.h>

#include "bucket_address.h"
#include "listing.h"
#include "signer.h"
#include "store_error.h"
#include "tributary/base/mutex.h"
#include "tributary/cloud/digest.h"
#include "tributary/cloud/key_cache.h"
#include "tributary/crypto/hash.h"

namespace tributary::s3 {
namespace {

constexpr const char* kCrcHeader = "x-amz-checksum-crc32c";

class S3Api final : public cloud::Api {
 public:
  explicit S3Api(const ClientOptions& options)
      : options_(options),
        is_google_(options.is_google || is_googles(options.endpoint)),
        keys_(options.credentials),
        region_(options.region),
        checksum_(options.checksum) {}

  std::string bucket_url() const override { return (is_google_ ? "gs://" : "s3://") + options_.bucket; }
  std::string endpoint() const override { return endpoint_of(options_, region()); }
  Result<cloud::SignedRequest> request_for(const cloud::Call& call, cloud::Time now) override;
  void forget_keys() override { keys_.forget(); }
  cloud::Failure explain(const cloud::Call& call, const http::Request& request, const http::Answer& answer,
                         cloud::Time now) override;
  Result<cloud::Page> parse_page(ByteView answer) const override { return parse_listing(answer); }
  bool shows_versioning(const http::Answer& answer) const override {
    return !is_google_ &&
           !(answer.header("x-amz-version-id").empty() && answer.header("x-amz-delete-marker") != "true");
  }
  Result<cloud::Versions> parse_versions(ByteView answer, const std::string& key) const override {
    return parse_version_listing(answer, key);
  }
  Result<cloud::Page> parse_old_versions(ByteView answer) const override {
    return s3::parse_old_versions(answer);
  }

 private:
  std::string region() const {
    const Lock lock(mutex_);
    return region_;
  }
  void add_amazon_headers(const cloud::Call& call, http::Headers& headers) const;
  void add_google_headers(const cloud::Call& call, http::Headers& headers) const;

  const ClientOptions options_;
  const bool is_google_;
  cloud::KeyCache<Credentials> keys_;
  mutable Mutex mutex_;
  std::string region_ GUARDED_BY(mutex_);
  std::atomic<Checksum> checksum_;
};

Result<cloud::SignedRequest> S3Api::request_for(const cloud::Call& call, cloud::Time now) {
  const SigningScope scope{region(), is_google_ ? "storage" : "s3", is_google_ ? kGoogle : kAmazon};
  TRIBUTARY_ASSIGN(const BucketAddress address, bucket_address(options_, scope.region));
  TRIBUTARY_ASSIGN(const Credentials keys, keys_.get(now));
  http::Request request = cloud::plain_request(call);
  request.origin = address.scheme + "://" + address.host;
  const bool lists_versions = call.verb == cloud::Verb::kListVersions;
  request.path = address.path + http::encode_path(lists_versions ? "" : call.key);
  if (lists_versions) request.query = http::encode_query(versions_query(call.key, call.token));
  if (!call.version.empty()) request.query = http::encode_query({{"versionId", call.version}});
  if (call.verb == cloud::Verb::kList)
    request.query = http::encode_query(listing_query(call.listing, call.token));
  request.headers["host"] = address.host;
  if (is_google_)
    add_google_headers(call, request.headers);
  else
    add_amazon_headers(call, request.headers);
  if (cloud::is_put(call.verb) && checksum_ == Checksum::kMd5)
    request.headers["content-md5"] = cloud::md5_base64(call.content);
  // TLS protects what is sent. Elsewhere the signature has to, which takes more CPU time than all else here.
  const bool signs = call.content.empty() || (address.scheme != "https" && options_.signs_payload);
  sign(request, signs ? crypto::sha256_hex(as_text(call.content)) : "UNSIGNED-PAYLOAD", keys, scope, now);
  return cloud::SignedRequest{
      std::move(request),
      std::hash<std::string>()(keys.access_key_id + keys.secret_access_key + keys.session_token)};
}

void S3Api::add_amazon_headers(const cloud::Call& call, http::Headers& headers) const {
  if (!options_.owner.empty()) headers["x-amz-expected-bucket-owner"] = options_.owner;
  if (!cloud::is_put(call.verb)) return;
  if (call.verb == cloud::Verb::kPutNew) headers["if-none-match"] = "*";
  if (checksum_ == Checksum::kAuto || checksum_ == Checksum::kCrc32c)
    headers[kCrcHeader] = cloud::crc32c_base64(call.content);
  if (!options_.encryption.empty()) headers["x-amz-server-side-encryption"] = options_.encryption;
  if (!options_.encryption_key.empty())
    headers["x-amz-server-side-encryption-aws-kms-key-id"] = options_.encryption_key;
}

// Google ignores If-None-Match in a PUT, and refuses requests that mix its own headers with Amazon's.
void S3Api::add_google_headers(const cloud::Call& call, http::Headers& headers) const {
  if (!cloud::is_put(call.verb)) return;
  if (call.verb == cloud::Verb::kPutNew) headers["x-goog-if-generation-match"] = "0";
  if (checksum_ == Checksum::kAuto || checksum_ == Checksum::kCrc32c)
    headers["x-goog-hash"] = "crc32c=" + cloud::crc32c_base64(call.content);
  if (!options_.encryption_key.empty()) headers["x-goog-encryption-kms-key-name"] = options_.encryption_key;
}

cloud::Failure S3Api::explain(const cloud::Call& call, const http::Request& request,
                              const http::Answer& answer, cloud::Time now) {
  const StoreError error(answer);
  const std::string asked_region = signed_region(request);
  cloud::Failure failure = error.failure({call.verb, asked_region, now, is_google_});
  // The store denies access to the bucket of another account in the same words as to keys that lack a right.
  if (answer.status == 403 && !options_.owner.empty())
    failure.error.message += fmt::format("; also check that account {} owns the bucket", options_.owner);
  if (const std::string right = error.right_region();
      options_.region_is_guess && !right.empty() && right != asked_region) {
    const Lock lock(mutex_);
    region_ = right;
    failure.remedy = cloud::Remedy::kOtherForm;
  } else if (request.headers.contains(kCrcHeader) && error.may_refuse_checksum()) {
    failure.error.message +=
        "; if the store does not support CRC32C, set tributary.archive.s3.checksum to md5";
    if (options_.checksum != Checksum::kAuto) return failure;
    checksum_ = Checksum::kMd5;
    failure.remedy = cloud::Remedy::kOtherForm;
  }
  return failure;
}

}  // namespace

Client::Client(const ClientOptions& options) : cloud::Client(std::make_unique<S3Api>(options), options) {}

}  // namespace tributary::s3
