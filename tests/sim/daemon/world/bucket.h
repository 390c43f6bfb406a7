// The object store that all clusters share. Daemons get it in place of the client that the settings name.
#pragma once
#include "os/network.h"
#include "unit/archive/memory_store.h"

namespace tributary::sim::daemon {

// What a repeated restore says if the archive has grown. Few seeds get there, so a scenario checks the words.
inline constexpr const char* kRestoreIsOutdated = "is from an earlier restore";

struct Bucket {
  enum class Mood {
    kWorking,
    kDown,
    kFlaky,  // requests fail before they have taken effect, or afterwards; or they take effect late
  };

  archive::test::MemoryStore objects;
  Mood mood = Mood::kWorking;
  std::optional<os::Line> line;  // that the contents of objects have to pass
  // Sees each request first, and may wait or refuse it: PUT, GET, DELETE, or LIST with a prefix.
  std::function<Status(std::string_view method, const std::string& key)> gate =
      [](std::string_view, const std::string&) { return Status(); };
};

Bucket& bucket();

}  // namespace tributary::sim::daemon
