// A store of immutable objects under names, such as a bucket with the S3 API. Calls block, and any thread
// may make them.
//
// Errors: kNotFound (no such object), kInvalidArgument (the store refuses this, and will until somebody
// changes the configuration), kIo (try again later), kCancelled.
#pragma once
#include <string>
#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/base/result.h"

namespace tributary::archive {

struct ListRequest {
  std::string prefix;
  std::string after;      // only keys that sort behind this one
  std::string delimiter;  // keys that have it behind the prefix appear once, up to there, in `prefixes`
};

struct Listing {
  struct Object {
    std::string key;
    uint64_t size = 0;
  };
  std::vector<Object> objects;        // by key
  std::vector<std::string> prefixes;  // in order
  std::string next;                   // empty: complete; otherwise the rest is listed with this as `after`
};

class FileStore {
 public:
  virtual ~FileStore() = default;
  // Whatever is stored under one name must always be the same bytes.
  virtual Status put(const std::string& key, ByteView content) = 0;
  // For messages, such as "s3://backup/kafka/ at https://s3.example".
  virtual std::string name() const { return "the object store"; }
  // A call repeats its request for a while before it fails. Returns why the last attempt of such a call has
  // failed, with bucket and key. Empty: no call is repeating its request.
  virtual std::string delay() const { return {}; }
};

// Everything that was asked of a store since the start.
struct Traffic {
  uint64_t requests = 0, failures = 0;
  uint64_t sent_bytes = 0, received_bytes = 0;
};

class ObjectStore : public FileStore {
 public:
  // Fails with kExists if there is an object with this key.
  virtual Status put_new(const std::string& key, ByteView content) = 0;
  // For the one kind of object that changes: archive/progress.h.
  virtual Status replace(const std::string& key, ByteView content) { return put(key, content); }
  // Returns `size` bytes from `position` on, or fewer if the object ends before.
  virtual Result<std::vector<uint8_t>> get(const std::string& key, uint64_t position, uint64_t size) = 0;
  // A listing that is not complete has at least two entries, however short the pages of the store are.
  virtual Result<Listing> list(const ListRequest& request) = 0;
  // Succeeds also if there is no such object.
  virtual Status remove(const std::string& key) = 0;
  // Returns keys below the prefix of which a versioned bucket keeps an earlier content; not all if they are
  // very many. remove() and replace() delete those contents too, but only if they can.
  virtual Result<std::vector<std::string>> list_old_versions(const std::string& /*prefix*/) { return {}; }
  virtual Status remove_old_versions(const std::string& /*key*/) { return {}; }
  virtual Traffic traffic() const { return {}; }
  // Returns what query engines put before a key to name its object, such as "s3://backup/kafka/".
  virtual Result<std::string> url() { return "store://"; }
};

// Lists everything that `request` asks for, with as many calls as that takes, and passes each part to
// `visit`.
Status list_all(ObjectStore& store, ListRequest request, const std::function<void(const Listing&)>& visit);

// Reads an object of `size` bytes in ranges of 4 MiB, so that a connection that breaks costs only one of
// them.
Result<std::vector<uint8_t>> get_in_ranges(ObjectStore& store, const std::string& key, uint64_t size);

}  // namespace tributary::archive
