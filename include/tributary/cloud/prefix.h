// Finds out under which name a store keeps the objects of a prefix such as "/kafka/", "a//b/" or "./a/".
//
// AWS and Ceph keep such names as they are. MinIO drops a leading slash when it stores an object but not when
// it lists, and refuses the other forms. Objects must stay where earlier versions, which sent the prefix as
// it was typed, have put them. So the prefix stays as it is if the store keeps it, and is cleaned otherwise.
// That depends only on the store, so all brokers come to the same result.
#pragma once
#include <optional>
#include <string>

#include "tributary/base/mutex.h"
#include "tributary/cloud/client.h"

namespace tributary::cloud {

// Removes leading and doubled slashes, and resolves "." and "..": "/a//b/./c" becomes "a/b/c". What follows
// the last slash is only the beginning of a name, and stays.
std::string cleaned_prefix(std::string_view prefix);

// Any thread.
class Prefix {
 public:
  // The name of the empty object that shows what a store does with a prefix. Hadoop skips such names.
  static constexpr std::string_view kMark = "_tributary";

  Prefix(Client& client, std::string typed);

  // Both return the prefix as the store has it. A clean prefix costs no request.
  Result<std::string> for_writing() { return resolve(true); }
  Result<std::string> for_reading() { return resolve(false); }
  // Sends no request. Returns the prefix as it was typed until the store has been asked.
  std::string known() const;

 private:
  struct Place {
    std::string prefix;
    bool is_proved = true;  // false: the keys may only read, and have found objects here
  };

  Result<std::string> resolve(bool writes);
  Result<Place> ask_store();
  Result<Place> find(std::string_view name, bool is_proof, const Error& otherwise);
  Result<bool> has_objects(const std::string& prefix);
  Status put_mark(const std::string& prefix) { return client_.put(prefix + std::string(kMark), {}); }

  Client& client_;
  const std::string typed_;
  mutable Mutex mutex_;
  std::optional<Place> place_ GUARDED_BY(mutex_);
};

}  // namespace tributary::cloud
