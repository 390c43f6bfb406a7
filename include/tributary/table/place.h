// Where the tables of a cluster are in the archive's store:
//
//   tables/CLUSTER/@names/TOPIC                               the list; empty unless it is dropped
//   tables/CLUSTER/TOPIC/metadata/VERSION.metadata.json       the highest counts; if empty, there is no table
//   tables/CLUSTER/TOPIC/UUID/metadata/VERSION-TOKEN-N.avro   manifests and manifest lists
//   tables/CLUSTER/TOPIC/UUID/data/VERSION-TOKEN-N.parquet
//
// The tables that follow each other under one name share the versions, and each has its own UUID. Only the
// commit of that version can add a file to a table. Calls wait for the store.
#pragma once
#include "tributary/archive/object_store.h"
#include "tributary/table/metadata.h"

namespace tributary::table {

inline constexpr std::string_view kTablesFolder = "tables";

struct Place {
  archive::ObjectStore& store;
  std::string cluster_id, topic;

  std::string folder() const;
  std::string versions_folder() const { return folder() + "metadata/"; }
  std::string version_key(int64_t version) const { return versions_folder() + version_name(version); }
  std::string name_key() const;
};

// A dropped table keeps its name until nothing is left of it, so that any broker can finish that work.
enum class Dropped : uint8_t { kOmitted, kListed };
Result<std::vector<std::string>> list_tables(archive::ObjectStore& store, const std::string& cluster_id,
                                             Dropped dropped = Dropped::kListed);

struct Head {
  int64_t version = 0;
  std::string text;  // empty: there is no table
};
// Returns the newest version. If it is not above `known`, the text is not read.
Result<Head> read_head(const Place& place, int64_t known = 0);
// Fails with kNotFound if there is no table.
Result<Metadata> parse_head(const Place& place, const Head& head);

// Returns the keys of the last metadata files of the tables that have lost this name.
Result<std::vector<std::string>> find_former_tables(const Place& place, const std::string& current_uuid,
                                                    size_t most);

// Takes the table from the catalog, whatever state its metadata is in. Its writer then deletes the files.
Status drop_table(const Place& place);
// Deletes all that was written for the versions before `dropped`.
Status purge_table(const Place& place, int64_t dropped);
// The last step: deletes its name, and the files without which an outside catalog cannot even drop it.
Status forget_table(const Place& place, int64_t dropped);
// Deletes the objects below `prefix` that were written for a version up to this one, and are not in use.
Status remove_files(const Place& place, const std::string& prefix, int64_t version,
                    const std::function<bool(const std::string& key)>& is_in_use);

}  // namespace tributary::table
