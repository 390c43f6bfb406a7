// The record versions for a metadata.version: the newest that every node at that level can read.
#pragma once
#include "tributary/control/metadata_version.h"

namespace tributary::control {

struct RecordVersions {
  int16_t register_broker;
  int16_t partition;  // also for PartitionChangeRecord
  bool directories;   // replicas have directories
  bool cordoned;      // brokers report their cordoned directories
};

RecordVersions record_versions(int16_t metadata_version);
// Returns true if a node at the lower level would miss something that is written at the higher one.
bool metadata_changed_between(int16_t low, int16_t high);

}  // namespace tributary::control
