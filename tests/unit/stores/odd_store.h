// A bucket with the S3 API in memory, with the habits of the stores that people use.
#pragma once
#include "opened_store.h"
#include "tributary/base/random.h"
#include "tributary/http/uri.h"
#include "unit/cloud/fake_surroundings.h"
#include "unit/http/fake_server.h"

namespace tributary::stores {

struct Habits {
  bool is_minio = false;             // drops leading slashes when it stores, and refuses "//", "./" and "../"
  bool lists_without_slash = false;  // drops leading slashes from the prefix of a listing, too
  bool is_read_only = false;
  bool ignores_start = false;
  bool gives_tokens = true;
  std::function<size_t()> page_size = [] { return size_t{1000}; };
};

class OddStore {
 public:
  explicit OddStore(Habits habits, std::set<std::string> keys = {})
      : habits_(std::move(habits)), keys_(std::move(keys)) {}

  std::unique_ptr<archive::ObjectStore> open(std::vector<std::string> settings = {}) const {
    settings.insert(settings.end(), {"s3.bucket=b", "s3.endpoint=" + server_.url()});
    return opened(settings,
                  cloud::surroundings_of({{"AWS_ACCESS_KEY_ID", "AK"}, {"AWS_SECRET_ACCESS_KEY", "SK"}}));
  }
  bool has(const std::string& key) {
    const std::scoped_lock lock(mutex_);
    return keys_.contains(key);
  }

 private:
  static std::string refusal(std::string_view status, std::string_view code) {
    return http::answer_text(status, fmt::format("<Error><Code>{}</Code></Error>", code));
  }

  std::string answer(const std::string& line) {
    const std::scoped_lock lock(mutex_);
    const size_t begin = line.find("/b/") + 3;
    const std::string target = line.substr(begin, line.rfind(' ') - begin);
    std::map<std::string, std::string> query;
    if (target.starts_with('?')) {
      const http::Parameters parameters = *http::parse_query(target.substr(1));
      query.insert(parameters.begin(), parameters.end());
    }
    std::string key = query.empty() ? *http::decode_uri(target) : query["prefix"];
    if (habits_.is_minio) key.erase(0, key.find_first_not_of('/'));
    if (habits_.is_minio && (key.find("//") != key.npos || key.find("./") != key.npos))
      return refusal("400 Bad Request", "XMinioInvalidObjectName");
    if (!query.empty() && habits_.lists_without_slash) query["prefix"] = key;
    if (!query.empty()) return page(query);
    if (line.starts_with("PUT") && habits_.is_read_only) return refusal("403 Forbidden", "AccessDenied");
    if (line.starts_with("PUT")) keys_.insert(key);
    return keys_.contains(key) ? http::answer_text("200 OK", "", "ETag: e\r\n")
                               : refusal("404 Not Found", "NoSuchKey");
  }

  // A token is a number that makes it unique, and the first key of the next page.
  std::string page(std::map<std::string, std::string>& query) {
    const std::string &prefix = query["prefix"], &token = query["continuation-token"];
    auto at = token.empty()
                  ? keys_.upper_bound(std::max(prefix, habits_.ignores_start ? "" : query["start-after"]))
                  : keys_.lower_bound(token.substr(token.find(':') + 1));
    if (token.empty() && query["start-after"].empty()) at = keys_.lower_bound(prefix);
    const auto has_more = [&] { return at != keys_.end() && at->starts_with(prefix); };
    std::string xml;
    for (size_t left = std::min(habits_.page_size(), std::stoul(query["max-keys"])); left > 0 && has_more();
         --left)
      xml += fmt::format("<Contents><Key>{}</Key><Size>0</Size></Contents>", *at++);
    if (has_more()) xml += "<IsTruncated>true</IsTruncated>";
    if (has_more() && habits_.gives_tokens)
      xml += fmt::format("<NextContinuationToken>{}:{}</NextContinuationToken>", ++tokens_, *at);
    return http::answer_text("200 OK", "<ListBucketResult>" + xml + "</ListBucketResult>");
  }

  const Habits habits_;
  std::mutex mutex_;
  std::set<std::string> keys_;  // guarded by mutex_, as tokens_ is
  int tokens_ = 0;
  http::FakeServer server_{[this](const http::Recorded& request) { return answer(request.line()); }};
};

}  // namespace tributary::stores
