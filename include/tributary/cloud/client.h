// A client for one bucket of any kind of object store. Calls wait for the response; several threads may use
// one client.
//
// Requests that may succeed later (no connection, 429, 5xx) are repeated with growing random pauses. After an
// authentication error the keys are read again. Every Error names the bucket, the key and the cause, and what
// to do about it where that is known: kNotFound (no such key), kInvalidArgument (the store refuses the call,
// and will do so again until somebody changes the configuration: wrong keys, no permission, no such bucket, a
// wrong clock), kIo (the call did not succeed in time; try again later), kCancelled.
#pragma once
#include <atomic>
#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "tributary/base/metrics.h"
#include "tributary/cloud/api.h"

namespace tributary::cloud {

struct TransportOptions {
  std::string ca_file;  // PEM; empty: the system's
  // For one call with all its repetitions. It ends no transfer that makes progress.
  std::chrono::milliseconds call_timeout{60'000};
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

class Client {
 public:
  Client(std::unique_ptr<Api> api, const TransportOptions& options);
  Client(Client&&) noexcept;
  ~Client();

  // Stores an object. The store checks that it received the same bytes.
  Status put(const std::string& key, ByteView content);
  // The same for a key that may have an object. A versioned bucket does not keep the old one, as in remove().
  Status replace(const std::string& key, ByteView content);
  // Fails with kExists if there is an object with this key, unless an attempt of this call has stored it.
  Status put_new(const std::string& key, ByteView content);
  // Reads `size` bytes from `position` on, or up to the end of the object if it has fewer.
  Result<std::vector<uint8_t>> get(const std::string& key, uint64_t position = 0, uint64_t size = UINT64_MAX);
  // Objects and prefixes are sorted. A listing that is not complete has at least 100 of them, or `max_keys`
  // if that is less, however short the store's pages are. Continue with `after` set to the last of them.
  Result<Listing> list(const ListRequest& request);
  // Succeeds also if there is no such object. In a versioned bucket, the object's versions are deleted too,
  // if the store allows that.
  Status remove(const std::string& key);
  // Returns up to 100,000 keys of which a versioned bucket keeps an earlier content.
  Result<std::vector<std::string>> list_old_versions(const std::string& prefix);
  Status remove_old_versions(const std::string& key);

  // For messages, such as "s3://backup/PREFIX at https://s3.example".
  std::string name(const std::string& prefix) const;
  // As query engines name the object. Only after a request, which may tell the account.
  std::string url(const std::string& key) const;
  // Returns why the oldest call that is repeating its request does so. Empty: there is no such call.
  std::string delay() const;
  const ClientProbe& probe() const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace tributary::cloud
