// The object store that all clusters share. Daemons get it in place of the client that the settings name.
#pragma once
#include "unit/archive/memory_store.h"

namespace tributary::sim::daemon {

struct Bucket {
  enum class Mood {
    kWorking,
    kDown,
    kFlaky,  // requests fail before they have taken effect, or afterwards; or they take effect late
  };

  archive::test::MemoryStore objects;
  Mood mood = Mood::kWorking;
};

Bucket& bucket();

}  // namespace tributary::sim::daemon
