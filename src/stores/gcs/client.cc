#include "tributary/gcs/client.h"

#include <fmt/format.h>

#include "answers.h"
#include "tributary/cloud/digest.h"
#include "tributary/cloud/key_cache.h"

namespace tributary::gcs {
namespace {

// No response shows that a bucket is versioned. If a deletion has left nothing behind, it is not.
constexpr int64_t kCallsWithoutAsking = 100;

class JsonApi final : public cloud::Api {
 public:
  explicit JsonApi(const ClientOptions& options) : options_(options), tokens_(options.tokens) {}

  std::string bucket_url() const override { return "gs://" + options_.bucket; }
  std::string endpoint() const override { return options_.endpoint; }
  Result<cloud::SignedRequest> request_for(const cloud::Call& call, cloud::Time now) override;
  void forget_keys() override { tokens_.forget(); }
  cloud::Failure explain(const cloud::Call& call, const http::Request&, const http::Answer& answer,
                         cloud::Time) override {
    return explain_error(call.verb, answer);
  }
  Status check(const cloud::Call& call, const http::Answer& answer) const override {
    if (cloud::is_put(call.verb)) return check_upload(answer.body, call.content);
    return answer.header("x-goog-generation").empty() ? Api::check(call, answer) : Status();
  }
  Result<cloud::Page> parse_page(ByteView answer) const override { return parse_objects(answer); }
  bool shows_versioning(const http::Answer&) const override { return unasked_.fetch_sub(1) <= 0; }
  Result<cloud::Versions> parse_versions(ByteView answer, const std::string& key) const override {
    auto versions = parse_generations(answer, key);
    if (versions && versions->newest_first.empty()) unasked_ = kCallsWithoutAsking;
    return versions;
  }
  Result<cloud::Page> parse_old_versions(ByteView answer) const override {
    return parse_old_generations(answer);
  }

 private:
  http::Parameters query_for(const cloud::Call& call) const;

  const ClientOptions options_;
  cloud::KeyCache<cloud::Token> tokens_;
  mutable std::atomic<int64_t> unasked_ = 0;
};

http::Parameters JsonApi::query_for(const cloud::Call& call) const {
  http::Parameters query;
  if (call.verb == cloud::Verb::kGet) query = {{"alt", "media"}};
  if (cloud::is_put(call.verb))
    query = {{"uploadType", "media"},
             {"name", call.key},
             {"kmsKeyName", options_.encryption_key},
             {"ifGenerationMatch", call.verb == cloud::Verb::kPutNew ? "0" : ""}};
  if (call.verb == cloud::Verb::kList)
    query = {{"prefix", call.listing.prefix},
             {"delimiter", call.listing.delimiter},
             {"startOffset", cloud::start_from(call.listing)},
             {"pageToken", call.token},
             {"maxResults", std::to_string(call.listing.max_keys)},
             {"fields", "kind,nextPageToken,prefixes,items(name,size)"}};
  if (call.verb == cloud::Verb::kListVersions)
    query = {{"prefix", call.key},
             {"versions", "true"},
             {"pageToken", call.token},
             {"fields", "kind,nextPageToken,items(name,generation,timeDeleted)"}};
  if (call.verb == cloud::Verb::kRemove) query = {{"generation", call.version}};
  std::erase_if(query, [](const auto& parameter) { return parameter.second.empty(); });
  return query;
}

Result<cloud::SignedRequest> JsonApi::request_for(const cloud::Call& call, cloud::Time now) {
  TRIBUTARY_ASSIGN(const http::Origin origin, http::parse_origin(options_.endpoint));
  TRIBUTARY_ASSIGN(const cloud::Token token, tokens_.get(now));
  http::Request request = cloud::plain_request(call);
  request.origin = origin.origin();
  request.path = fmt::format("/storage/v1/b/{}/o", http::encode_component(options_.bucket));
  request.query = http::encode_query(query_for(call));
  request.headers["authorization"] = "Bearer " + token.text;
  if (cloud::is_put(call.verb)) {
    request.method = "POST";
    request.path.insert(0, "/upload");
    request.headers["content-type"] = "application/octet-stream";
    request.headers["x-goog-hash"] = "crc32c=" + cloud::crc32c_base64(call.content);
  } else if (call.verb == cloud::Verb::kGet || call.verb == cloud::Verb::kRemove) {
    request.path += "/" + http::encode_component(call.key);
  }
  return cloud::SignedRequest{std::move(request), std::hash<std::string>()(token.text)};
}

}  // namespace

Client::Client(const ClientOptions& options) : cloud::Client(std::make_unique<JsonApi>(options), options) {}

}  // namespace tributary::gcs
