// Makes an outside catalog show the current version of a table, or no table if it was dropped. The bucket
// stays authoritative, and nothing is remembered: each call compares the two. Waits for both.
#pragma once
#include "tributary/table/outside_catalog.h"
#include "tributary/table/table.h"

namespace tributary::table {

// What the catalog has under the table's name.
struct Published {
  std::string uuid, location;
  std::map<std::string, std::string> properties;
  int64_t schema_id = 0, last_version = 0, current = -1;
  TimestampMs updated = 0;
  std::map<int64_t, std::string> manifest_lists;  // by snapshot
};

Result<Published> read_published(const std::string& response);

// Changes nothing that another program or cluster has put there, and fails instead.
Status publish(const Table& table, OutsideCatalog& catalog);

}  // namespace tributary::table
