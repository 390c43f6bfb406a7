// What differs between the kinds of object stores: how a call becomes an HTTP request, and what the answers
// mean. An Api sends nothing to the store; cloud::Client does that. Any thread may use an Api.
#pragma once
#include <chrono>
#include <string>
#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/base/result.h"
#include "tributary/http/connection.h"

namespace tributary::cloud {

using Time = std::chrono::system_clock::time_point;

struct ListRequest {
  std::string prefix;
  std::string after;      // only keys that sort behind this one
  std::string delimiter;  // such as "/": keys that have it behind the prefix appear once, in `prefixes`
  int32_t max_keys = 1000;
};

struct StoredObject {
  std::string key;
  uint64_t size = 0;
};

struct Listing {
  std::vector<StoredObject> objects;
  std::vector<std::string> prefixes;
  bool is_complete = true;
};

// One answer of a store. A page may be short or empty although more follows.
struct Page : Listing {
  std::string token;  // asks for the next page
};

// U+10FFFF, which sorts behind every other character.
constexpr std::string_view kLastCharacter = "\xF4\x8F\xBF\xBF";

// Returns the key behind which a store must begin its listing. If `after` is one of the prefixes of an
// earlier listing, that is a key behind all keys with this prefix.
std::string start_after(const ListRequest& request);
// Returns the same place for stores that begin at the key they are given.
std::string start_from(const ListRequest& request);

// A versioned bucket keeps an object that was replaced or deleted.
struct Version {
  std::string id;
  bool is_current = false;
  bool is_deletion = false;  // it only hides the earlier ones
};
struct Versions {
  std::vector<Version> newest_first;
  bool is_complete = true;
};

enum class Verb { kPut, kPutNew, kGet, kList, kRemove, kListVersions };

inline bool is_put(Verb verb) { return verb == Verb::kPut || verb == Verb::kPutNew; }

struct Call {
  Verb verb;
  std::string key{};      // of all verbs but kList
  ByteView content{};     // of kPut and kPutNew
  uint64_t position = 0;  // of kGet
  uint64_t size = UINT64_MAX;
  ListRequest listing{};  // of kList
  std::string token{};    // of the page before
  std::string version{};  // of kRemove; empty: the object
};

// Returns the part of a call's request that all stores share: method, content, range, and the largest answer.
http::Request plain_request(const Call& call);

struct SignedRequest {
  http::Request request;
  size_t keys_hash = 0;  // tells whether another request was made with the same keys
};

enum class Remedy {
  kNone,       // Somebody has to change something.
  kWait,       // A later attempt may succeed.
  kNewKeys,    // The source of the keys may have newer ones.
  kOtherForm,  // The Api has learned from the answer, and makes the next request differently.
};

struct Failure {
  Error error;
  Remedy remedy;
};

// Answers that are no faults of the store.
Failure no_such_object();
Failure object_exists();
Failure range_behind_end();

// Returns what helps against an error of which only the HTTP status is known.
Remedy remedy_for(long status);
// Returns the failure "the store answered STATUS CODE (DETAILS): ADVICE". Empty parts are left out.
Failure refusal(long status, std::string_view code, std::string_view details, std::string_view advice,
                Remedy remedy);

class Api {
 public:
  virtual ~Api() = default;

  virtual std::string bucket_url() const = 0;  // such as s3://backup
  virtual std::string endpoint() const = 0;    // such as https://s3.example; empty while it is unknown
  // The bucket as Spark, DuckDB and other query engines name it.
  virtual std::string engine_url() const { return bucket_url(); }

  virtual Result<SignedRequest> request_for(const Call& call, Time now) = 0;
  // The next request gets its keys from their source.
  virtual void forget_keys() = 0;

  // Explains an answer whose status is not a success.
  virtual Failure explain(const Call& call, const http::Request& request, const http::Answer& answer,
                          Time now) = 0;
  // Checks a successful answer to a read or write. Proxies may answer for the store, and not all of them
  // admit that by their status.
  virtual Status check(const Call& call, const http::Answer& answer) const;
  virtual Result<Page> parse_page(ByteView answer) const = 0;

  // Returns whether the answer to a write or a deletion shows that the bucket keeps versions. Only then is
  // the Api asked to list or delete any.
  virtual bool shows_versioning(const http::Answer& /*answer*/) const { return false; }
  virtual Result<Versions> parse_versions(ByteView /*answer*/, const std::string& /*key*/) const {
    return {};
  }
  // Takes the same answer. The page has the versions that are not current, without their sizes.
  virtual Result<Page> parse_old_versions(ByteView /*answer*/) const { return {}; }
};

}  // namespace tributary::cloud
