// A client for object stores with the S3 API. Calls wait for the response; several threads may use one
// client.
//
// Requests that may succeed later (no connection, 429, 5xx, SlowDown) are repeated with growing random
// pauses. Every Error names the bucket, the key and the cause, and what to do about it where that is known:
// kNotFound (no such key), kInvalidArgument (the store refuses it, and will do so again until somebody
// changes the configuration: wrong keys, no permission, no such bucket, a clock that is wrong), kIo (it did
// not work in time; try again later), kCancelled.
#pragma once
#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/base/metrics.h"
#include "tributary/base/result.h"
#include "tributary/s3/credentials.h"

namespace tributary::s3 {

struct ClientOptions {
  std::string bucket;
  std::string region = "us-east-1";
  std::string endpoint;        // http(s)://host[:port]; empty: AWS
  bool path_style = false;     // the bucket stands in the path instead of the host name
  bool signs_payload = true;   // only matters without TLS
  std::string ca_file;         // PEM; empty: the system's
  std::string encryption;      // x-amz-server-side-encryption: AES256, aws:kms; empty: the bucket's default
  std::string encryption_key;  // id of the KMS key
  std::string owner;           // id of the account that must own the bucket; empty: any
  CredentialSource credentials;
  std::chrono::milliseconds patience{60'000};  // for one call with all its repetitions
  // For one attempt: the longest time to connect, and without progress (less than 1 KiB per second).
  std::chrono::milliseconds connect_timeout{5'000};
  std::chrono::milliseconds stall_timeout{10'000};
  // Once this is true, calls end with kCancelled. May be null.
  const std::atomic<bool>* cancelled = nullptr;
};

struct ClientProbe {
  Counter requests;  // every attempt
  Counter failures;  // attempts that failed
  Counter sent_bytes;
  Counter received_bytes;
};

struct ListRequest {
  std::string prefix;
  std::string after;      // only keys that sort behind this one
  std::string delimiter;  // e.g. "/": keys with it behind the prefix are shown as one of `prefixes`
  int32_t max_keys = 1000;
};

struct StoredObject {
  std::string key;
  uint64_t size = 0;
};

struct Listing {
  std::vector<StoredObject> objects;  // sorted by key
  std::vector<std::string> prefixes;
  bool is_complete = true;  // false: continue with `after` set to the last key or prefix
};

class Client {
 public:
  explicit Client(ClientOptions options);
  ~Client();

  // Stores an object. The store checks that it received the same bytes.
  Status put(const std::string& key, ByteView content);
  // Fails with kExists if there is an object with this key. The store must support If-None-Match.
  Status put_new(const std::string& key, ByteView content);
  // Reads `size` bytes from `position` on, or up to the end of the object if it has fewer.
  Result<std::vector<uint8_t>> get(const std::string& key, uint64_t position = 0, uint64_t size = UINT64_MAX);
  Result<Listing> list(const ListRequest& request);
  // Succeeds also if there is no such object.
  Status remove(const std::string& key);

  const ClientProbe& probe() const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace tributary::s3
