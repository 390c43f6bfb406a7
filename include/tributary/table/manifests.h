// Iceberg's manifests, which list data files, and manifest lists. Both are Avro files. Pure.
#pragma once
#include "tributary/table/metadata.h"

namespace tributary::table {

// Both ends are included.
struct Bounds {
  int64_t lower = INT64_MAX, upper = INT64_MIN;

  void add(int64_t value) { add({value, value}); }
  void add(const Bounds& other) { *this = {std::min(lower, other.lower), std::max(upper, other.upper)}; }
  bool overlaps(const Bounds& other) const { return lower <= other.upper && other.lower <= upper; }
  bool operator==(const Bounds&) const = default;
};

struct DataFile {
  std::string name;
  int32_t part = 0;  // the value of the table's partition field: a day, or a Kafka partition
  int64_t rows = 0, bytes = 0;
  int64_t snapshot = 0, version = 0;  // that have added it
  Bounds partitions = {}, offsets = {}, times = {};
  std::string first_key = {}, last_key = {};  // only in tables of the kind kLatest
  bool operator==(const DataFile&) const = default;
};

struct Manifest {
  std::string name;
  int64_t bytes = 0;
  int64_t snapshot = 0, version = 0;               // that have written it
  int64_t oldest_version = 0;                      // of its files
  Amount added = {}, existing = {}, deleted = {};  // without bytes
  Bounds parts = {};
  bool operator==(const Manifest&) const = default;

  int64_t live_files() const { return added.files + existing.files; }
};

// Both are for the current snapshot of `table`. `manifest` has a name, and gets all else.
std::vector<uint8_t> write_manifest(const Metadata& table, std::span<const DataFile> live,
                                    std::span<const DataFile> deleted, Manifest& manifest);
std::vector<uint8_t> write_manifest_list(const Metadata& table, std::span<const Manifest> manifests);

// Both read only what the functions above write, and fail with kCorruption. Deleted files are left out.
Result<std::vector<DataFile>> read_manifest(ByteView content);
Result<std::vector<Manifest>> read_manifest_list(ByteView content);

}  // namespace tributary::table
