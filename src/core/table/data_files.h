// Writes, merges and searches the data files of a table. Calls wait for the store.
#pragma once
#include "sorted_runs.h"

namespace tributary::table {

// Collects rows of one part in a file, and adds it to a commit.
class FileBuilder {
 public:
  FileBuilder(Kind kind, formats::TableFormat& format) : kind_(kind), format_(format) {}

  // In a table of the kind kLatest, rows must come in the order of their keys.
  void add_row(ByteView row);
  Status add_file(const Table& table, const DataFile& file);
  int64_t rows() const { return described_.rows; }
  bool takes(int32_t part) const { return !file_ || described_.part == part; }
  size_t memory() const { return file_ ? file_->size() : 0; }
  // Stores the file unless it is empty. The next row begins another one.
  Status flush(Commit& commit);

 private:
  const Kind kind_;
  formats::TableFormat& format_;
  std::unique_ptr<formats::TableFile> file_;
  DataFile described_;
};

// Visits the rows of a file, and checks their number.
Status read_rows(const Table& table, const DataFile& file, const formats::TableFormat& format,
                 const std::function<Status(ByteView row)>& visit);

// Returns groups of small files of the same part that are worth merging. A group has at least `least_files`,
// unless it makes a file of half `file_bytes` or more.
std::vector<std::vector<DataFile>> plan_merges(std::vector<DataFile> files, size_t least_files,
                                               int64_t file_bytes);

// Applies rows to the `files` of one partition of a table of the kind kLatest. A file above `split_bytes` is
// split, and so is one that gets several times as many bytes of changes.
Status replace_keys(const Table& table, std::vector<DataFile> files, Changes changes, int64_t split_bytes,
                    formats::TableFormat& format, Commit& commit);

// Returns how many rows the table has for each of these records, which must be sorted.
Result<std::vector<int32_t>> count_rows(Table& table, std::span<const Identity> records);

}  // namespace tributary::table
