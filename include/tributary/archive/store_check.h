// Tries whether a store can do what the archive needs. Blocks.
#pragma once
#include <string>
#include <vector>

#include "tributary/archive/object_store.h"

namespace tributary::archive {

enum class Ability : uint8_t { kWrite, kList, kReadRange, kConditionalWrite, kDelete };
std::string_view name_of(Ability ability);  // "write", "list", "read a range" and so on

// Writing, listing and reading are always tried.
struct CheckOptions {
  bool conditional_write = false;
  bool remove = false;  // not in a write-once bucket
  int64_t now_ms = 0;
};

struct CheckedAbility {
  Ability ability;
  std::string fault;           // empty: the store has passed
  bool is_write_once = false;  // of kWrite: the store takes new objects, but replaces none
};
// Replaces the object `key` with content that depends on `unique`, and looks for it. Only one check at a time
// may use a key. If the store cannot write, nothing else is tried.
std::vector<CheckedAbility> check_store(ObjectStore& store, const std::string& key, uint64_t unique,
                                        const CheckOptions& options);

// Returns whether records that this store has accepted can be found and read again.
bool keeps_records(const std::vector<CheckedAbility>& checked);

}  // namespace tributary::archive
