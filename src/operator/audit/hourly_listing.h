// The hourly files of a topic, as brokers list and read them for an audit.
#pragma once
#include "side.h"
#include "tributary/archive/hourly_group.h"

namespace tributary::audit {

struct HourlyFile {
  std::string key;
  uint64_t size = 0;
  archive::Hour hour;      // of its folder
  int32_t partition = -1;  // -1: its name does not tell
  Range offsets;
  std::optional<uint32_t> tag = {};  // in its name
  Offset cut_at = INT64_MAX;         // its rows from here on are those of a log that was cut
};

// Sets `cut_at` in the files of one partition.
void find_cuts(std::span<HourlyFile> files, const Uuid& topic_id);

// Takes the part of the key behind the topic's folder. Returns null for names that Hadoop skips.
std::optional<HourlyFile> parse_hourly_file(std::string_view path, std::string_view topic);

// Leaves out the folders before the hour `first`.
Result<std::vector<HourlyFile>> list_hourly_files(Side& side, const std::string& folder,
                                                  const std::string& topic,
                                                  std::optional<archive::Hour> first);

// Returns the notes of the groups that have offsets from `from` on.
Result<std::vector<archive::FilesNote>> list_file_notes(Side& side, const std::string& folder, Offset from);

struct FileContent {
  std::string damage;              // why it cannot be read
  std::map<int32_t, Range> spans;  // of all its rows, by partition
};
// Visits the offset and the timestamp of the rows within `offsets` of the file's partition.
Result<FileContent> read_hourly_file(Side& side, const HourlyFile& file, Range offsets,
                                     const std::function<void(Offset, TimestampMs)>& visit);

}  // namespace tributary::audit
